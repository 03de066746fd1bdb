package layers

import (
	"fmt"
	"math/big"
	"slices"
	"strings"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

// The annotations of a layer in a manifest.
const (
	annotationID      = "dev.millrace.id" // a random ID, because two tasks can produce layers with the same digest
	annotationTask    = "dev.millrace.task"
	annotationParents = "dev.millrace.parents" // the comma-separated IDs of the newest layers that the task pulled; see heads
	annotationDiffID  = "dev.millrace.diff-id" // the digest before compression; Pull computes it if it is missing
)

// sameParents is a prefix for the value of annotationParents. The value "=abc" means "the same parents as the layer whose ID is abc".
const sameParents = "="

// A history is the union of several manifests.
type history struct {
	layers    []v1.Descriptor // ancestors first
	index     map[string]int  // by ID
	ancestors []*big.Int      // for each layer, the set of its ancestors' indexes
	created   time.Time       // of the newest manifest
	earlier   map[string]bool // the digests listed in annotationEarlier whose manifests have been added
}

func newHistory() *history { return &history{index: map[string]int{}, earlier: map[string]bool{}} }

func (h *history) add(manifest []v1.Descriptor) error {
	for _, layer := range manifest {
		id := layer.Annotations[annotationID]
		if _, known := h.index[id]; known {
			continue
		}
		if id == "" || layer.MediaType != layerType {
			return fmt.Errorf("layer %s is not a workspace layer", layer.Digest)
		}
		if len(h.layers) >= maxLayers {
			return fmt.Errorf("more than %d tasks and attempts have changed it; use a PVC", maxLayers)
		}
		if other, shared := strings.CutPrefix(layer.Annotations[annotationParents], sameParents); shared {
			if i, known := h.index[other]; known {
				layer.Annotations[annotationParents] = h.layers[i].Annotations[annotationParents]
			}
		}
		ancestors := new(big.Int)
		for _, parent := range splitList(layer.Annotations[annotationParents]) {
			i, known := h.index[parent]
			if !known {
				return fmt.Errorf("layer %s is listed before its parent", layer.Digest)
			}
			ancestors.SetBit(ancestors.Or(ancestors, h.ancestors[i]), i, 1)
		}
		h.index[id], h.layers, h.ancestors = len(h.layers), append(h.layers, layer), append(h.ancestors, ancestors)
	}
	return nil
}

// heads returns the IDs of the layers that have no descendants.
func (h *history) heads() (ids []string) {
	older := new(big.Int)
	for _, ancestors := range h.ancestors {
		older.Or(older, ancestors)
	}
	for i, layer := range h.layers {
		if older.Bit(i) == 0 {
			ids = append(ids, layer.Annotations[annotationID])
		}
	}
	slices.Sort(ids) // tasks with the same inputs then get equal lists, which shareParents deduplicates
	return ids
}

func (h *history) task(layer int) string { return h.layers[layer].Annotations[annotationTask] }

// parallel reports whether two layers differ and neither is an ancestor of the other.
func (h *history) parallel(a, b int) bool {
	return a != b && h.ancestors[a].Bit(b) == 0 && h.ancestors[b].Bit(a) == 0
}
