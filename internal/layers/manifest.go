package layers

import (
	"context"
	"encoding/json"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/partial"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

const layerType = types.OCILayerZStd

// upload stores the new layers, and then a manifest that lists all of them.
func (r *Repository) upload(ctx context.Context, all []v1.Descriptor, added ...v1.Layer) (string, error) {
	config := static.NewLayer([]byte("{}"), types.OCIConfigJSON)
	configDescriptor, err := partial.Descriptor(config)
	if err != nil {
		return "", err
	}
	manifest, err := json.Marshal(v1.Manifest{SchemaVersion: 2, MediaType: types.OCIManifestSchema1, Config: *configDescriptor, Layers: all})
	if err != nil {
		return "", err
	}
	return r.put(ctx, manifest, append([]v1.Layer{config}, added...))
}
