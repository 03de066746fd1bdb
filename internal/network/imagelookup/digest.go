package imagelookup

import (
	"context"
	"fmt"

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
	if r.mirror == nil {
		logins = registry.Logins(secrets, ref.Context())
	}
	transport, ref := r.route(ref)
	descriptor, err := registry.Head(ctx, transport, ref, logins)
	if err != nil {
		return "", registry.WithoutBody(err)
	}
	return descriptor.Digest.String(), nil
}
