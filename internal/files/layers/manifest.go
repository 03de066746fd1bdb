package layers

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"runtime"
	"slices"
	"strings"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/partial"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

const layerType = types.OCILayerZStd

// maxManifestLayers keeps a manifest within the GitLab registry's limit of 200 referenced blobs. One of those is the image config.
const maxManifestLayers = 199

// The annotations of a manifest.
const (
	annotationCreated = "org.opencontainers.image.created"
	// annotationEarlier is set on the last manifest if a layer list is split over several. It holds the other manifests' digests, separated by commas.
	annotationEarlier = "dev.millrace.earlier"
)

// upload stores the new layers (added), and one or more manifests that together list every layer (all). It returns the digest of the
// last manifest. All manifests get the same creation time, so that a registry's retention rule expires them together.
func (r *Repository) upload(ctx context.Context, created time.Time, all []v1.Descriptor, added ...v1.Layer) (string, error) {
	all, created = shareParents(all), created.UTC()
	var earlier []string
	for ; len(all) > maxManifestLayers; all = all[maxManifestLayers:] {
		digest, err := r.putManifest(ctx, created, all[:maxManifestLayers], nil, nil)
		if err != nil {
			return "", err
		}
		earlier = append(earlier, digest)
	}
	return r.putManifest(ctx, created, all, earlier, added)
}

// putManifest stores a manifest and a valid OCI image config. Registries validate the config, and use the creation
// time in it to expire the manifest.
func (r *Repository) putManifest(ctx context.Context, created time.Time, layers []v1.Descriptor, earlier []string, added []v1.Layer) (string, error) {
	diffIDs := make([]string, len(layers))
	for i, layer := range layers {
		diffIDs[i] = layer.Annotations[annotationDiffID]
	}
	text, err := json.Marshal(map[string]any{
		"created": created, "os": "linux", "architecture": runtime.GOARCH, "config": struct{}{},
		"rootfs": map[string]any{"type": "layers", "diff_ids": diffIDs},
	})
	if err != nil {
		return "", err
	}
	config := static.NewLayer(text, types.OCIConfigJSON)
	descriptor, err := partial.Descriptor(config)
	if err != nil {
		return "", err
	}
	annotations := map[string]string{annotationCreated: created.Format(time.RFC3339)}
	if len(earlier) > 0 {
		annotations[annotationEarlier] = strings.Join(earlier, ",")
	}
	manifest, err := json.Marshal(v1.Manifest{
		SchemaVersion: 2, MediaType: types.OCIManifestSchema1, Config: *descriptor, Layers: layers, Annotations: annotations,
	})
	if err != nil {
		return "", err
	}
	return r.put(ctx, manifest, append([]v1.Layer{config}, added...))
}

// shareParents replaces a layer's long list of parents with a reference to an earlier layer that has the same list. Without this,
// two large matrices in a row would exceed a registry's limit on the size of a manifest.
func shareParents(layers []v1.Descriptor) []v1.Descriptor {
	layers, first := slices.Clone(layers), map[string]string{}
	for i, layer := range layers {
		parents := layer.Annotations[annotationParents]
		if id, known := first[parents]; known {
			layers[i].Annotations = maps.Clone(layer.Annotations)
			layers[i].Annotations[annotationParents] = sameParents + id
		} else if strings.Count(parents, ",") >= maxInputs {
			first[parents] = layer.Annotations[annotationID]
		}
	}
	return layers
}

// addManifest adds a manifest's layers to h. If the layer list is split over several manifests, it adds the earlier parts first.
func (r *Repository) addManifest(ctx context.Context, h *history, digest string) error {
	last, err := r.getManifest(ctx, digest)
	if err != nil {
		return r.explain(err, "an earlier task", digest)
	}
	created, err := time.Parse(time.RFC3339, last.Annotations[annotationCreated])
	if err != nil { // manifests of format version 4 have none
		created = time.Now()
	}
	if created.After(h.created) {
		h.created = created
	}
	digests := splitList(last.Annotations[annotationEarlier])
	if len(digests) > maxLayers/maxManifestLayers {
		return errors.New("the manifest " + digest + " refers to too many others")
	}
	for _, digest := range digests {
		if h.earlier[digest] { // already added: the manifests of a matrix's tasks refer to the same earlier parts
			continue
		}
		h.earlier[digest] = true
		earlier, err := r.getManifest(ctx, digest)
		if err != nil {
			return r.explain(err, "an earlier task", digest)
		}
		if err := h.add(earlier.Layers); err != nil {
			return err
		}
	}
	return h.add(last.Layers)
}

func splitList(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == ',' })
}
