package resolver

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/klauspost/compress/zstd"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"millrace/crds"
	"millrace/internal/network/egress"
	"millrace/internal/network/registry"
)

const (
	maxLayers             = 20
	maxLayerBytes         = 2 << 20 // enough for the largest document plus tar headers
	layerAnnotationPrefix = "dev.tekton.image."
)

func (r *request) bundleDownloadSpec(ctx context.Context) (downloadSpec, error) {
	if err := r.requireParams("bundle", "name"); err != nil {
		return downloadSpec{}, err
	}
	ref, err := name.ParseReference(r.params["bundle"])
	if err != nil { // discard err: it quotes the reference, which may hold a password
		return downloadSpec{}, errors.New("invalid bundle reference: use REGISTRY/REPOSITORY:TAG or REGISTRY/REPOSITORY@DIGEST, without scheme or credentials")
	}
	secrets, missing, err := r.pullSecrets(ctx)
	logins := registry.Logins(secrets, ref.Context())
	_, immutable := ref.(name.Digest)
	return downloadSpec{immutable: immutable, credentials: hashOf(logins, missing), host: ref.Context().RegistryStr(),
		download: func(ctx context.Context) (fetchedDocument, error) {
			transport := &retryAfterRecorder{next: r.config.Transport}
			doc, err := r.readBundle(ctx, transport, ref, logins)
			if status := registry.Status(err); status != 0 {
				err = egress.StatusError(status, transport.header())
			}
			if err != nil {
				return doc, registry.NameMissing(fmt.Errorf("bundle %s: %w", ref, egress.Sanitize(err, "bundle")), missing)
			}
			return doc, nil
		}}, err
}

// retryAfterRecorder is a RoundTripper that saves the last Retry-After header, because the registry
// library's errors do not include it.
type retryAfterRecorder struct {
	next           http.RoundTripper
	lastRetryAfter atomic.Value // holds a string
}

func (t *retryAfterRecorder) RoundTrip(req *http.Request) (*http.Response, error) {
	resp, err := t.next.RoundTrip(req)
	if err == nil && resp.StatusCode >= http.StatusBadRequest {
		t.lastRetryAfter.Store(resp.Header.Get("Retry-After"))
	}
	return resp, err
}

func (t *retryAfterRecorder) header() http.Header {
	value, _ := t.lastRetryAfter.Load().(string)
	return http.Header{"Retry-After": {value}}
}

// pullSecrets returns the Secret that the secret param names, and the ServiceAccount's pull
// secrets. Like the kubelet, it skips missing Secrets, but it returns their names.
func (r *request) pullSecrets(ctx context.Context) (secrets []corev1.Secret, missing []string, err error) {
	refs := []corev1.LocalObjectReference{{Name: r.params["secret"]}}
	account, err := getObject(ctx, r, r.config.Core.ServiceAccounts(r.namespace).Get, "ServiceAccount", r.namespace,
		r.paramOrSetting("serviceAccount", "default-service-account", "default"))
	if err == nil {
		refs = append(refs, account.ImagePullSecrets...)
	} else if !apierrors.IsNotFound(err) {
		return nil, nil, err
	}
	for _, ref := range refs {
		switch secret, err := r.getSecret(ctx, r.namespace, ref.Name); {
		case err == nil:
			secrets = append(secrets, *secret)
		case apierrors.IsNotFound(err):
			missing = append(missing, r.namespace+"/"+ref.Name)
		case errors.Is(err, errAPIServer) || apierrors.IsForbidden(err):
			return nil, nil, err
		}
	}
	return secrets, missing, nil
}

func (r *request) readBundle(ctx context.Context, transport http.RoundTripper, ref name.Reference, logins []authn.AuthConfig) (fetchedDocument, error) {
	descriptor, err := registry.Get(ctx, transport, ref, logins)
	if err != nil {
		return fetchedDocument{}, err
	}
	image, err := registry.Image(descriptor)
	if err != nil {
		return fetchedDocument{}, err
	}
	layer, err := findLayer(image, r.kind, r.params["name"])
	if err != nil {
		return fetchedDocument{}, err
	}
	digest, err := image.Digest()
	if err != nil {
		return fetchedDocument{}, err
	}
	data, err := readLayer(layer)
	return fetchedDocument{data,
		&crds.RefSource{URI: ref.Context().Name(), Digest: map[string]string{digest.Algorithm: digest.Hex}, EntryPoint: r.params["name"]}}, err
}

func findLayer(image v1.Image, kind, object string) (v1.Layer, error) {
	manifest, err := image.Manifest()
	if err != nil {
		return nil, err
	}
	if len(manifest.Layers) > maxLayers {
		return nil, egress.Errorf("the bundle has %d layers and the limit is %d: split it", len(manifest.Layers), maxLayers)
	}
	for i, layer := range manifest.Layers {
		for _, key := range []string{"apiVersion", "kind", "name"} {
			if _, ok := layer.Annotations[layerAnnotationPrefix+key]; !ok {
				return nil, egress.Errorf("layer %d has no annotation %s: build the image with tkn bundle push", i, layerAnnotationPrefix+key)
			}
		}
		if k := layer.Annotations[layerAnnotationPrefix+"kind"]; k != strings.TrimSuffix(strings.ToLower(k), "s") {
			return nil, egress.Errorf("layer %d: annotation %skind must be lower case and singular", i, layerAnnotationPrefix)
		}
	}
	i := slices.IndexFunc(manifest.Layers, func(layer v1.Descriptor) bool {
		return layer.Annotations[layerAnnotationPrefix+"kind"] == kind && layer.Annotations[layerAnnotationPrefix+"name"] == object
	})
	if i < 0 {
		return nil, egress.Errorf("could not find object in image with kind: %s and name: %s", kind, object)
	}
	return image.LayerByDigest(manifest.Layers[i].Digest)
}

// readLayer returns the first file of a tar archive, or the whole layer if it is not an archive.
func readLayer(layer v1.Layer) ([]byte, error) {
	blob, err := layer.Compressed()
	if err != nil {
		return nil, err
	}
	defer blob.Close()
	data, err := io.ReadAll(blob) // read to EOF, which is when the digest is verified
	if err != nil {
		return nil, err
	}
	if data, err = decompress(data); err != nil {
		return nil, err
	}
	archive := tar.NewReader(bytes.NewReader(data))
	if _, err := archive.Next(); err == nil {
		return io.ReadAll(egress.Limit(io.NopCloser(archive), maxDocumentBytes, "document")) // a sparse file can be larger than its archive
	}
	return data, nil
}

// decompress decodes gzip or zstd data with bounded memory. Layer.Uncompressed is not used, because
// it lets a zstd header request a huge buffer.
func decompress(data []byte) ([]byte, error) {
	var reader io.ReadCloser
	switch {
	case bytes.HasPrefix(data, []byte("\x1f\x8b")):
		decoder, err := gzip.NewReader(bytes.NewReader(data))
		if err != nil {
			return nil, err
		}
		reader = decoder
	case bytes.HasPrefix(data, []byte("\x28\xb5\x2f\xfd")):
		decoder, err := zstd.NewReader(bytes.NewReader(data), zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(8<<20))
		if err != nil {
			return nil, err
		}
		reader = decoder.IOReadCloser()
	default:
		return data, nil
	}
	defer reader.Close()
	return io.ReadAll(egress.Limit(reader, maxLayerBytes, "decompressed layer"))
}
