package manager

import (
	"context"
	"fmt"
	"os"

	"github.com/google/go-containerregistry/pkg/name"
	"k8s.io/klog/v2"

	"millrace/internal/network/plainhttp"
	"millrace/internal/network/registry"
)

// publicRootsFile holds the public CAs in Millrace's image. The containers that pull and push workspace files already have these CAs.
const publicRootsFile = "/etc/ssl/certs/ca-certificates.crt"

// registryCertificates returns the private CAs that the controller trusts. The Deployment mounts the ConfigMap config-registry-cert
// at SSL_CERT_FILE. A missing file counts as empty, as it does in crypto/x509.
func registryCertificates(ctx context.Context) string {
	bundle, _ := os.ReadFile(os.Getenv("SSL_CERT_FILE"))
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

// plainHTTPWarning returns a warning if workspace files may go to their OCI registry over plain HTTP without the user having listed that host in policy.
func plainHTTPWarning(policy plainhttp.Policy, repository string) string {
	parsed, err := name.NewRepository(repository)
	if err != nil || parsed.Scheme() != "http" || !policy.IsAuto() || policy.Lists(parsed.RegistryStr()) {
		return ""
	}
	return fmt.Sprintf("workspace files and the login go to %s over plain HTTP if TLS fails; in the ConfigMap config-defaults, "+
		"set %s to none to require TLS, or to this host to accept that", parsed.RegistryStr(), plainhttp.Setting)
}
