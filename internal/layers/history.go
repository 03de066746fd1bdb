package layers

import (
	"archive/tar"
	"fmt"
	"hash"
	"math/big"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

// The annotations of a layer in a manifest.
const (
	annotationID      = "dev.millrace.id" // unique, because two tasks can produce the same bytes
	annotationTask    = "dev.millrace.task"
	annotationParents = "dev.millrace.parents" // the IDs of the newest layers that the task saw, separated by commas
)

// A history is the union of several manifests. It finds the conflicts between their layers.
type history struct {
	layers    []v1.Descriptor // ancestors first
	index     map[string]int  // by ID
	ancestors []*big.Int      // for each layer, the set of its ancestors' indexes
	changes   map[string][]change
}

func newHistory() *history { return &history{index: map[string]int{}, changes: map[string][]change{}} }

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
		ancestors := new(big.Int)
		for parent := range strings.FieldsFuncSeq(layer.Annotations[annotationParents], func(r rune) bool { return r == ',' }) {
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

// heads returns the IDs of the layers that are no other layer's ancestors.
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
	return ids
}

// parallel reports whether two layers differ and neither is an ancestor of the other.
func (h *history) parallel(a, b int) bool {
	return a != b && h.ancestors[a].Bit(b) == 0 && h.ancestors[b].Bit(a) == 0
}

// A change is what one layer did to one path. Times are left out, so that two tasks can write the same file.
type change struct {
	layer   int
	isDir   bool
	touched bool
	sum     checksum
}

// newChange describes an entry. content has received the entry's content.
func newChange(header *tar.Header, content hash.Hash) change {
	_, _ = fmt.Fprintf(content, "\x00%d %o %d %d %s %s", header.Typeflag, header.Mode, header.Uid, header.Gid, header.PAXRecords[changeRecord], header.Linkname)
	return change{isDir: header.Typeflag == tar.TypeDir, touched: header.PAXRecords[changeRecord] == touched, sum: checksumOf(content)}
}

func (c change) agreesWith(other change) bool {
	return c.sum == other.sum || c.isDir && other.isDir && (c.touched || other.touched)
}

// recorder returns the function that checks each change of a layer, or nil if no other layer is parallel to it.
// A task that adds to a directory also touches it, so that conflicts with a deletion of the directory.
func (h *history) recorder(layer int) func(string, change) error {
	alone := true
	for other := range h.layers {
		alone = alone && !h.parallel(layer, other)
	}
	if alone {
		return nil
	}
	return func(name string, c change) error {
		c.layer = layer
		for _, other := range h.changes[name] {
			if h.parallel(layer, other.layer) && !c.agreesWith(other) {
				return h.conflict(name, other.layer, layer)
			}
		}
		h.changes[name] = append(h.changes[name], c)
		return nil
	}
}

// A ConflictError means that parallel tasks changed a path differently.
type ConflictError struct{ Path, First, Second string }

func (e ConflictError) Error() string {
	return fmt.Sprintf("the parallel tasks %q and %q changed %q differently; order them with runAfter, or give each its own path", e.First, e.Second, e.Path)
}

func (h *history) conflict(name string, a, b int) error {
	return ConflictError{name, h.layers[a].Annotations[annotationTask], h.layers[b].Annotations[annotationTask]}
}
