package hostedregistry

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// maxManifestBytes is the size that the distribution spec expects every registry to accept.
const maxManifestBytes = 4_000_000

// validate applies Quay's checks, which are the strictest that a profile's source shows: it has lists of media types and a schema for the config.
func (r *Registry) validate(request *http.Request) error {
	raw, err := io.ReadAll(request.Body)
	if err != nil {
		return err
	}
	request.Body = io.NopCloser(bytes.NewReader(raw))
	manifest, err := v1.ParseManifest(bytes.NewReader(raw))
	switch {
	case err != nil:
		return err
	case len(raw) > maxManifestBytes:
		return errors.New("the manifest is too large")
	case r.profile.MaxLayers > 0 && len(manifest.Layers) > r.profile.MaxLayers:
		return errors.New("the manifest has too many layers")
	case manifest.MediaType != types.OCIManifestSchema1, request.Header.Get("Content-Type") != string(manifest.MediaType),
		manifest.Config.MediaType != types.OCIConfigJSON:
		return errors.New("the manifest is not that of an OCI image")
	}
	for _, layer := range manifest.Layers {
		known := slices.Contains([]types.MediaType{types.OCIUncompressedLayer, types.OCILayer, types.OCILayerZStd}, layer.MediaType)
		if !known || int64(len(r.blob(layer))) != layer.Size {
			return fmt.Errorf("the layer %s is missing, or has a wrong size or media type", layer.Digest)
		}
	}
	config, err := v1.ParseConfigFile(bytes.NewReader(r.blob(manifest.Config)))
	if err == nil && (config.OS == "" || config.Architecture == "" || config.RootFS.Type != "layers" || len(config.RootFS.DiffIDs) != len(manifest.Layers)) {
		return errors.New("the config lacks a required field")
	}
	return err
}

func (r *Registry) blob(descriptor v1.Descriptor) []byte {
	return r.fetch("/v2/" + Path + "/blobs/" + descriptor.Digest.String())
}

// fetch returns a stored manifest or blob, or nil.
func (r *Registry) fetch(path string) []byte {
	recorded := httptest.NewRecorder()
	r.content.ServeHTTP(recorded, httptest.NewRequestWithContext(context.Background(), http.MethodGet, path, nil))
	if recorded.Code != http.StatusOK {
		return nil
	}
	return recorded.Body.Bytes()
}
