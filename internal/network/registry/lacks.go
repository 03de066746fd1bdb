package registry

import (
	"context"
	"errors"
	"net/http"

	"github.com/google/go-containerregistry/pkg/name"
	corev1 "k8s.io/api/core/v1"

	"millrace/internal/network/plainhttp"
)

// Lacks reports whether a repository answers "not found" for one of these manifests. It returns false after any other error.
func Lacks(ctx context.Context, next http.RoundTripper, policy plainhttp.Policy, secrets []corev1.Secret, repository string, digests []string) bool {
	parsed, err := name.NewRepository(repository)
	if err == nil && policy.Lists(parsed.RegistryStr()) {
		parsed, err = name.NewRepository(repository, name.Insecure)
	}
	for i := 0; err == nil && i < len(digests); i++ {
		_, err = Get(ctx, policyTransport{next, policy}, parsed.Digest(digests[i]), Logins(secrets, parsed))
	}
	return Status(err) == http.StatusNotFound
}

type policyTransport struct {
	next   http.RoundTripper
	policy plainhttp.Policy
}

func (t policyTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	if req.URL.Scheme == "http" && !t.policy.Lists(req.URL.Host) {
		return nil, errors.New("TLS is required")
	}
	return t.next.RoundTrip(req)
}
