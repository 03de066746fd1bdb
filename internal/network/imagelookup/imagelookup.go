// Package imagelookup asks container registries for the default commands and the digests of images.
package imagelookup

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"runtime"
	"slices"
	"sync"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	corev1 "k8s.io/api/core/v1"

	"millrace/internal/base/imageconfig"
	"millrace/internal/network/egress"
	"millrace/internal/network/registry"
)

// maxCachedImages limits the image cache. An entry takes a few hundred bytes.
const maxCachedImages = 1024

// RegistryConfig configures image lookups. The zero value queries each image's own registry.
type RegistryConfig struct {
	// Mirror is an optional registry URL, http(s)://host:port. If set, all lookups go to it.
	Mirror string
	// Transport makes the requests. Default: http.DefaultTransport.
	Transport http.RoundTripper
}

// A Registry looks up images in container registries. It caches image configurations by
// digest. Each lookup still requests the manifest, so that the registry checks the run's pull
// secrets. That request is skipped if the same credentials have already fetched an image that is
// named by digest. A mirror gets no pull secrets.
type Registry struct {
	mirror      *name.Registry
	transport   http.RoundTripper
	slowLookups slowLookups

	mu         sync.Mutex
	imageCache map[v1.Hash]imageconfig.Image // cached image configurations, which are never modified
}

// NewRegistry returns a Registry, or an error if the mirror URL is invalid.
func NewRegistry(config RegistryConfig) (*Registry, error) {
	r := &Registry{imageCache: map[v1.Hash]imageconfig.Image{}, transport: cmp.Or(config.Transport, http.DefaultTransport)}
	if config.Mirror == "" {
		return r, nil
	}
	mirror, err := parseMirror(config.Mirror)
	if err != nil {
		return nil, fmt.Errorf("registry mirror %q: %w", config.Mirror, err)
	}
	r.mirror = &mirror
	return r, nil
}

// Entrypoint queries the image's registry, or the mirror. After five seconds it returns a transient
// error, and the lookup continues for the next call.
func (r *Registry) Entrypoint(ctx context.Context, image string, secrets []corev1.Secret) (imageconfig.Image, error) {
	ref, err := name.ParseReference(image, name.WeakValidation)
	if err != nil {
		return imageconfig.Image{}, fmt.Errorf("%w: %w", imageconfig.ErrNoImage, err)
	}
	var logins []authn.AuthConfig
	if r.mirror == nil { // pull secrets are not meant for the mirror
		logins = registry.Logins(secrets, ref.Context())
	}
	imageAndCredentialsHash := v1.Hash{Algorithm: "access", Hex: fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q %q", image, logins)))}
	if cached, ok := r.cachedImage(imageAndCredentialsHash); ok {
		return cached, nil
	}
	return r.slowLookups.startOrAwait(ctx, imageAndCredentialsHash.Hex, func(ctx context.Context) (imageconfig.Image, error) {
		return r.lookUpImage(ctx, ref, logins, imageAndCredentialsHash)
	})
}

func (r *Registry) lookUpImage(ctx context.Context, ref name.Reference, logins []authn.AuthConfig, imageAndCredentialsHash v1.Hash) (imageconfig.Image, error) {
	found, digest, err := r.fetchImageConfig(ctx, ref, logins)
	if err != nil {
		return imageconfig.Image{}, classifyLookupError(registry.WithoutBody(err))
	}
	found.Digest = digest.String()
	// Return a reference by digest only if no mirror is used. Nodes pull from the original
	// registry, which may not have the digest that the mirror reported.
	if r.mirror == nil {
		found.Pinned = ref.Context().Digest(digest.String()).String()
	}
	if _, pinned := ref.(name.Digest); pinned {
		r.cacheImage(imageAndCredentialsHash, found)
	}
	return found, nil
}

func (r *Registry) fetchImageConfig(ctx context.Context, ref name.Reference, logins []authn.AuthConfig) (imageconfig.Image, v1.Hash, error) {
	transport, ref := r.route(ref)
	descriptor, err := registry.Get(ctx, transport, ref, logins)
	if err != nil {
		return imageconfig.Image{}, v1.Hash{}, fmt.Errorf("get manifest: %w", err)
	}
	if cached, ok := r.cachedImage(descriptor.Digest); ok {
		return cached, descriptor.Digest, nil
	}
	image, err := registry.Image(descriptor)
	if err != nil {
		return imageconfig.Image{}, v1.Hash{}, fmt.Errorf("select the image for this platform: %w", err)
	}
	found, err := readImageConfig(image)
	if err == nil {
		found.Architectures, err = differingArchitectures(descriptor, found)
	}
	if err != nil {
		return imageconfig.Image{}, v1.Hash{}, fmt.Errorf("get image configuration: %w", err)
	}
	r.cacheImage(descriptor.Digest, found)
	return found, descriptor.Digest, nil
}

func readImageConfig(image v1.Image) (imageconfig.Image, error) {
	config, err := image.ConfigFile()
	if err != nil {
		return imageconfig.Image{}, err
	}
	return imageconfig.Image{Entrypoint: config.Config.Entrypoint, Cmd: config.Config.Cmd, StopSignal: config.Config.StopSignal}, nil
}

// differingArchitectures returns each image in a multi-platform index that differs from base in its command or stop signal. It checks only amd64
// and arm64, the architectures that the entrypoint supports. It skips an image that is missing from the registry, which can happen in a mirror.
func differingArchitectures(descriptor *remote.Descriptor, base imageconfig.Image) (images map[string]imageconfig.Image, err error) {
	for _, architecture := range []string{"amd64", "arm64"} {
		if architecture == runtime.GOARCH { // base is already the image for this architecture
			continue
		}
		found := base
		image, err := registry.ImageFor(descriptor, architecture)
		if err == nil && image != nil {
			found, err = readImageConfig(image)
		}
		switch {
		case errors.Is(classifyLookupError(err), imageconfig.ErrNoImage):
		case err != nil:
			return nil, err
		case !slices.Equal(found.Entrypoint, base.Entrypoint) || !slices.Equal(found.Cmd, base.Cmd) || found.StopSignal != base.StopSignal:
			if images == nil {
				images = map[string]imageconfig.Image{}
			}
			images[architecture] = found
		}
	}
	return images, nil
}

func (r *Registry) cachedImage(digest v1.Hash) (imageconfig.Image, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	image, ok := r.imageCache[digest]
	return image, ok
}

// cacheImage stores an image's configuration. If the cache is full, it evicts an arbitrary entry.
func (r *Registry) cacheImage(digest v1.Hash, image imageconfig.Image) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.imageCache) >= maxCachedImages {
		for other := range r.imageCache {
			delete(r.imageCache, other)
			break
		}
	}
	r.imageCache[digest] = image
}

// classifyLookupError wraps a permanent error in ErrNoImage, and returns other errors unchanged.
func classifyLookupError(err error) error {
	_, unusable := errors.AsType[*egress.Error](err)
	switch code := registry.Status(err); {
	case unusable, code == http.StatusNotFound, code == http.StatusBadRequest:
		return fmt.Errorf("%w: %w", imageconfig.ErrNoImage, err)
	case code == http.StatusUnauthorized, code == http.StatusForbidden:
		return fmt.Errorf("%w with the run's pull secrets: add a pull secret for this registry (%w)", imageconfig.ErrNoImage, err)
	default:
		return err
	}
}
