package manager

import (
	"cmp"
	"context"
	"crypto/x509"
	"net/http"
	"os"
	"path/filepath"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/klog/v2"

	"millrace/crds"
	"millrace/internal/network/egress"
	"millrace/internal/network/plainhttp"
	"millrace/internal/network/registry"
)

// publicRootsFile holds the public CAs in Millrace's image. The containers that pull and push workspace files already have these CAs.
const publicRootsFile = "/etc/ssl/certs/ca-certificates.crt"

// registryCertificates returns the private CAs that the controller trusts. The Deployment mounts the ConfigMap config-registry-cert
// at SSL_CERT_FILE. A missing file counts as empty, as it does in crypto/x509.
func registryCertificates(ctx context.Context) string {
	file := os.Getenv("SSL_CERT_FILE")
	bundle, _ := os.ReadFile(file)
	if keys, _ := filepath.Glob(filepath.Join(filepath.Dir(file), "..data", "*")); len(keys) > 0 && !x509.NewCertPool().AppendCertsFromPEM(bundle) {
		klog.FromContext(ctx).Info("Warning: the ConfigMap config-registry-cert has no effect; put the CA in its key cert, in PEM format")
	}
	if len(bundle) == 0 {
		return ""
	}
	publicRoots, _ := os.ReadFile(publicRootsFile)
	certificates, omitted := registry.PrivateCertificates(bundle, publicRoots)
	if omitted > 0 {
		klog.FromContext(ctx).Info("Warning: the ConfigMap config-registry-cert has more private CAs than pods can hold; "+
			"put the workspace registry's CA first", "limitBytes", registry.MaxCertificateBytes, "omitted", omitted)
	}
	return certificates
}

// guardLogins returns a transport that sends a login over plain HTTP only to the hosts in the current settings.
func (c *Clients) guardLogins(next http.RoundTripper) http.RoundTripper {
	return egress.LoginGuard{Next: next, PlainHTTP: func() plainhttp.Policy { return c.Settings.Now().WorkspacePlainHTTP }}
}

// RegistryLacks reports whether a run's workspace repository answers that it lacks one of these manifests. It uses the
// logins of the run's ServiceAccount. Any other error counts as false, because pods may reach a registry that the controller cannot.
func (s *Scope) RegistryLacks(ctx context.Context, run *crds.PipelineRun, digests []string) bool {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	values := s.API.Namespaces.Now(run.Namespace).Values
	var secrets []corev1.Secret
	accountName := cmp.Or(run.Spec.TaskRunTemplate.ServiceAccountName, values.DefaultServiceAccount, "default")
	if account, err := s.API.CoreV1.ServiceAccounts(run.Namespace).Get(ctx, accountName, metav1.GetOptions{}); err == nil {
		for _, ref := range account.Secrets {
			if secret, err := s.API.CoreV1.Secrets(run.Namespace).Get(ctx, ref.Name, metav1.GetOptions{}); err == nil {
				secrets = append(secrets, *secret)
			}
		}
	}
	transport := cmp.Or(s.process.host.Registry, http.DefaultTransport)
	repository := crds.ExpandRepository(crds.StoredRegistryWorkspaces(run).Repository, run.Namespace)
	return registry.Lacks(ctx, transport, values.WorkspacePlainHTTP, secrets, repository, digests)
}
