// Package registry reads manifests from OCI registries, for bundles and entrypoint lookup.
package registry

import (
	"context"
	"errors"
	"net/http"
	"runtime"
	"slices"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"

	"millrace/internal/network/egress"
)

// maxResponseBytes limits manifests, image configurations and compressed bundle layers.
const maxResponseBytes = 4 << 20

// Get fetches the manifest of ref. It tries each login in order, and then the controller's own
// credentials, which are anonymous by default. It does not retry transient errors.
func Get(ctx context.Context, next http.RoundTripper, ref name.Reference, logins []authn.AuthConfig) (*remote.Descriptor, error) {
	return request(ctx, remote.Get, next, ref, logins)
}

// Head is like Get, but fetches only the manifest's digest and size.
func Head(ctx context.Context, next http.RoundTripper, ref name.Reference, logins []authn.AuthConfig) (*v1.Descriptor, error) {
	return request(ctx, remote.Head, next, ref, logins)
}

func request[T any](ctx context.Context, send func(name.Reference, ...remote.Option) (*T, error),
	next http.RoundTripper, ref name.Reference, logins []authn.AuthConfig,
) (*T, error) {
	get := func(auth authn.Authenticator) (*T, error) {
		return send(ref, options(ctx, next, auth)...)
	}
	var cause error // explains a failure better than the last attempt's error
	for _, login := range logins {
		descriptor, err := get(authn.FromConfig(login))
		switch status := Status(err); {
		case status == http.StatusUnauthorized, status == http.StatusForbidden:
		case status == http.StatusNotFound: // some registries return 404 for missing permission, so try the next login
			cause = err
		case errors.Is(err, egress.ErrPlainHTTP): // the image may be public
			cause = err
		default:
			return descriptor, err
		}
	}
	descriptor, err := get(controllerCredentials(ctx, ref.Context()))
	if errors.Is(err, egress.ErrPlainHTTP) {
		cause = err
		descriptor, err = get(authn.Anonymous)
	}
	if err != nil && cause != nil {
		return nil, cause
	}
	return descriptor, err
}

func options(ctx context.Context, next http.RoundTripper, auth authn.Authenticator) []remote.Option {
	if auth == authn.Anonymous {
		ctx = egress.Anonymously(ctx)
	}
	return []remote.Option{
		remote.WithContext(ctx), remote.WithAuth(auth), remote.WithTransport(sizeLimitedTransport{next}),
		remote.WithRetryBackoff(remote.Backoff{Steps: 1}), remote.WithRetryStatusCodes(0), // disables retries: no response has status 0
	}
}

// Status returns the HTTP status of a registry's error, or 0.
func Status(err error) int {
	if response, ok := errors.AsType[*transport.Error](err); ok {
		return response.StatusCode
	}
	return 0
}

// WithoutBody removes the HTTP response body from an error, unless the body is a registry's list of errors. A run's author can name
// any server as a registry, and must not be able to read that server's responses in an error message.
func WithoutBody(err error) error {
	if response, ok := errors.AsType[*transport.Error](err); ok && len(response.Errors) == 0 {
		return &transport.Error{StatusCode: response.StatusCode, Request: response.Request}
	}
	return err
}

// Image returns the image of a manifest. From an index it takes the Linux image for the
// controller's architecture, or else the first Linux image.
func Image(descriptor *remote.Descriptor) (v1.Image, error) {
	if !descriptor.MediaType.IsIndex() {
		return descriptor.Image()
	}
	index, linux, err := linuxImages(descriptor)
	if err != nil {
		return nil, err
	}
	return index.Image(linux[max(indexOfArchitecture(linux, runtime.GOARCH), 0)].Digest)
}

// ImageFor returns the Linux image for an architecture from an image index. It returns nil if descriptor is not an index, or has no such image.
func ImageFor(descriptor *remote.Descriptor, architecture string) (image v1.Image, err error) {
	if descriptor.MediaType.IsIndex() {
		index, linux, err := linuxImages(descriptor)
		if err != nil {
			return nil, err
		}
		if i := indexOfArchitecture(linux, architecture); i >= 0 {
			return index.Image(linux[i].Digest)
		}
	}
	return image, nil
}

func linuxImages(descriptor *remote.Descriptor) (v1.ImageIndex, []v1.Descriptor, error) {
	index, err := descriptor.ImageIndex()
	if err != nil {
		return nil, nil, err
	}
	manifest, err := index.IndexManifest()
	if err != nil {
		return nil, nil, err
	}
	linux := slices.DeleteFunc(manifest.Manifests, func(d v1.Descriptor) bool { return d.Platform != nil && d.Platform.OS != "linux" })
	if len(linux) == 0 {
		return nil, nil, egress.Errorf("the image index has no Linux image")
	}
	return index, linux, nil
}

func indexOfArchitecture(images []v1.Descriptor, architecture string) int {
	return slices.IndexFunc(images, func(d v1.Descriptor) bool { return d.Platform != nil && d.Platform.Architecture == architecture })
}

type sizeLimitedTransport struct{ next http.RoundTripper }

func (b sizeLimitedTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	resp, err := b.next.RoundTrip(req)
	if err == nil {
		resp.Body = egress.Limit(resp.Body, maxResponseBytes, "registry's response")
	}
	return resp, err
}
