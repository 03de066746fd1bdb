package imagelookup

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	corev1 "k8s.io/api/core/v1"

	"millrace/internal/network/registry"
)

// Digest returns the digest that an image has in its registry, or in the mirror. It caches nothing.
func (r *Registry) Digest(ctx context.Context, image string, secrets []corev1.Secret) (digest string, err error) {
	defer func() { // callers look up several images at once, outside the worker's panic recovery
		if cause := recover(); cause != nil {
			err = fmt.Errorf("internal error: %v", cause)
		}
	}()
	ref, err := name.ParseReference(image, name.WeakValidation)
	if err != nil {
		return "", err
	}
	var logins []authn.AuthConfig
	transport := r.transport
	if r.mirror == nil {
		logins = registry.Logins(secrets, ref.Context())
	} else {
		transport = withOrigin{transport, strings.Replace(ref.Context().RegistryStr(), name.DefaultRegistry, "docker.io", 1)}
	}
	descriptor, err := registry.Head(ctx, transport, r.mirrorReference(ref), logins)
	if err != nil {
		return "", registry.WithoutBody(err)
	}
	return descriptor.Digest.String(), nil
}

// withOrigin tells a mirror of several registries which one a manifest is from, as containerd does.
type withOrigin struct {
	next     http.RoundTripper
	registry string
}

func (t withOrigin) RoundTrip(req *http.Request) (*http.Response, error) {
	if strings.Contains(req.URL.Path, "/manifests/") {
		req = req.Clone(req.Context())
		query := req.URL.Query()
		query.Set("ns", t.registry)
		req.URL.RawQuery = query.Encode()
	}
	return t.next.RoundTrip(req)
}
