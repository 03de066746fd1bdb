package registry

import (
	"context"
	"errors"
	"net/http"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"
	corev1 "k8s.io/api/core/v1"

	"millrace/internal/network/plainhttp"
)

// Lacks reports whether a repository answers "not found" for one of these manifests, or is hidden from a valid login.
// It returns false after any other error.
func Lacks(ctx context.Context, next http.RoundTripper, policy plainhttp.Policy, secrets []corev1.Secret, repository string, digests []string) bool {
	parsed, err := name.NewRepository(repository)
	if err == nil && policy.Lists(parsed.RegistryStr()) {
		parsed, err = name.NewRepository(repository, name.Insecure)
	}
	if err != nil {
		return false
	}
	next, logins := policyTransport{next, policy}, Logins(secrets, parsed)
	for _, digest := range digests {
		_, err := Get(ctx, next, parsed.Digest(digest), logins)
		if Status(err) == http.StatusUnauthorized && len(logins) > 0 {
			return isHidden(ctx, next, parsed.Digest(digest), logins[0])
		} else if err != nil {
			return Status(err) == http.StatusNotFound
		}
	}
	return false
}

// isHidden reports whether a registry issues a token for a login, and then answers 401 to that token. Quay does so for a deleted repository.
func isHidden(ctx context.Context, next http.RoundTripper, ref name.Reference, login authn.AuthConfig) bool {
	_, err := remote.Head(ref, options(ctx, next, authn.FromConfig(login))...)
	response, ok := errors.AsType[*transport.Error](err)
	return ok && response.StatusCode == http.StatusUnauthorized && strings.HasPrefix(response.Request.Header.Get("Authorization"), "Bearer ")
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
