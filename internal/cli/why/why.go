// Package why implements millrace why, which shows why a key was reconciled.
//
//	Leases ──▶ owning pod ──▶ TokenRequest ──▶ GET pods/NAME:6060/proxy/debug/key
//
// Guarantees:
//
//  1. It queries the leader, and then the shard that is assigned the key's namespace.
//  2. If the Leases name no pod or are forbidden, it queries every ready pod. It uses a
//     standby's response only if no active replica knows the key.
//  3. Errors include the fix.
//  4. The pod never sees the user's credentials. It gets a ten-minute token that is valid
//     only for /debug.
//  5. Control characters in a response are escaped.
package why

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	authentication "k8s.io/api/authentication/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"millrace/internal/base/kubetext"
	"millrace/internal/cli/terminal"
	"millrace/internal/controller/guard"
)

// A Question identifies the work queue key whose reconcile history is requested.
type Question struct {
	Key types.NamespacedName
	// Controllers are queried in order until one knows the key.
	Controllers []string
	// Format is "json" or "yaml". The default is text.
	Format string
}

// Install locates the controller in a cluster. All fields are required.
type Install struct {
	// Namespace is the controller's namespace, Lease is the name of the leader election Lease, and
	// Labels is the label selector of the controller's pods.
	Namespace, Lease, Labels string
	// Port is where the pods serve /debug.
	Port string
	// ServiceAccount is in Namespace and has permission to get /debug/*.
	ServiceAccount string
}

// In finds the controller replica that owns q.Key in a cluster, and writes its response to out.
func In(ctx context.Context, rc *rest.Config, install Install, q Question, out io.Writer) error {
	core, coreErr := typedcorev1.NewForConfig(rc)
	leases, leasesErr := coordination.NewForConfig(rc)
	if err := cmp.Or(coreErr, leasesErr); err != nil {
		return fmt.Errorf("create the API clients: %w", err)
	}
	pods, err := install.candidatePods(ctx, core, leases, q.Key.Namespace)
	if err != nil {
		return err
	}
	token, err := requestDebugToken(ctx, core, install, pods[0])
	if err != nil {
		return err
	}
	get := func(pod string, query url.Values) ([]byte, error) {
		request := core.RESTClient().Get().Namespace(install.Namespace).Resource("pods").Name("http:"+pod+":"+install.Port).SubResource("proxy").
			Suffix(debugPath).SetHeader("Accept", q.accept()).SetHeader(guard.TokenHeader, token)
		for name := range query {
			request.Param(name, query.Get(name))
		}
		body, err := request.DoRaw(ctx)
		if err != nil && isUnknownKey(body) {
			return nil, errUnknownKey
		}
		return body, install.explainError(pod, body, err)
	}
	return q.queryReplicas(pods, get, out)
}

// At queries the replica at a URL, such as that of kubectl port-forward.
func At(ctx context.Context, server string, q Question, out io.Writer) error {
	client := &http.Client{Timeout: 30 * time.Second}
	get := func(server string, query url.Values) ([]byte, error) {
		endpoint := strings.TrimSuffix(server, "/") + "/" + debugPath + "?" + query.Encode()
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, endpoint, nil)
		if err != nil {
			return nil, fmt.Errorf("--server=%s: %w", server, err)
		}
		request.Header.Set("Accept", q.accept())
		response, err := client.Do(request)
		if err != nil {
			return nil, fmt.Errorf("--server=%s: %w", server, err)
		}
		defer response.Body.Close()
		body, err := io.ReadAll(io.LimitReader(response.Body, maxResponseBytes))
		switch {
		case err != nil:
			return nil, fmt.Errorf("--server=%s: %w", server, err)
		case response.StatusCode == http.StatusNotFound && isUnknownKey(body):
			return nil, errUnknownKey
		case response.StatusCode != http.StatusOK:
			return nil, fmt.Errorf("--server=%s returned %s: %s",
				server, terminal.Plain(response.Status, ""), terminal.Plain(strings.TrimSpace(string(body)), "\n\t"))
		}
		return body, nil
	}
	return q.queryReplicas([]string{server}, get, out)
}

// maxResponseBytes limits the size of a response, because --server can be any URL.
const maxResponseBytes = 4 << 20

// requestDebugToken requests a token that is valid only for /debug.
func requestDebugToken(ctx context.Context, core typedcorev1.ServiceAccountsGetter, install Install, pod string) (string, error) {
	seconds := int64(600) // the shortest lifetime that the API server allows
	request := &authentication.TokenRequest{Spec: authentication.TokenRequestSpec{Audiences: []string{guard.Audience}, ExpirationSeconds: &seconds}}
	issued, err := core.ServiceAccounts(install.Namespace).CreateToken(ctx, install.ServiceAccount, request, metav1.CreateOptions{})
	if apierrors.IsNotFound(err) {
		return "", fmt.Errorf("there is no ServiceAccount %s/%s (single-namespace installs omit it); use port forwarding: %s",
			install.Namespace, install.ServiceAccount, install.portForwardHint(pod))
	}
	if err != nil {
		return "", fmt.Errorf("request a token for /debug (needs permission to create serviceaccounts/token of %s/%s): "+
			"%w; to connect without a token, use port forwarding: %s",
			install.Namespace, install.ServiceAccount, err, install.portForwardHint(pod))
	}
	return issued.Status.Token, nil
}

func (install Install) portForwardHint(pod string) string {
	return fmt.Sprintf("kubectl -n %s port-forward pod/%s %s, and in another terminal millrace why --server http://127.0.0.1:%s …",
		install.Namespace, pod, install.Port, install.Port)
}

// explainError adds the likely fix to an error from the proxy.
func (install Install) explainError(pod string, body []byte, err error) error {
	message := terminal.Plain(strings.TrimSpace(string(body)), "\n\t")
	switch {
	case err == nil:
		return nil
	case kubetext.ProxyCannotConnect(message):
		return fmt.Errorf("pod %s is unreachable on port %s: by default /debug listens on loopback only. Start the controller with --debug-bind-address=:%s, "+
			"or use port forwarding: %s (%s)", pod, install.Port, install.Port, install.portForwardHint(pod), message)
	case apierrors.IsForbidden(err):
		return fmt.Errorf("query controller pod %s: you need permission to get pods/proxy, and ServiceAccount %s needs permission to get /debug/*: %w (%s)",
			pod, install.ServiceAccount, err, message)
	}
	return fmt.Errorf("query controller pod %s: %w (%s)", pod, err, message)
}
