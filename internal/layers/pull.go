package layers

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

// State is what Push needs to know about an earlier Pull. It can be encoded with gob.
type State struct {
	Inputs    int // the number of manifests
	Layers    []v1.Descriptor
	Heads     []string
	Files     snapshot
	Checksums map[string]checksum
}

// A Workspace is the directory that Pull fills and Push reads.
type Workspace struct {
	Dir string
	// TempDir holds one compressed layer at a time.
	TempDir string
	Group   *FSGroup // nil if the pod has none
}

// Pull fills an empty workspace from the manifests with the given digests.
func (r *Repository) Pull(ctx context.Context, digests []string, w Workspace) (*State, error) {
	h := newHistory()
	for _, digest := range digests {
		manifest, err := r.getManifest(ctx, digest)
		if err != nil {
			return nil, r.explain(err, "an earlier task", digest)
		}
		if err := h.add(manifest.Layers); err != nil {
			return nil, err
		}
	}
	e, err := newExtractor(w)
	if err != nil {
		return nil, err
	}
	defer e.Close()
	for i, layer := range h.layers {
		if err := w.withTempFile(func(file *os.File) error {
			if err := r.retry(ctx, func() error { return r.download(ctx, layer, file) }); err != nil {
				return err
			}
			return e.apply(io.NewSectionReader(file, 0, layer.Size), h.recorder(i))
		}); err != nil {
			return nil, r.explain(err, fmt.Sprintf("task %q", layer.Annotations[annotationTask]), layer.Digest.String())
		}
	}
	if err := e.finish(); err != nil {
		return nil, err
	}
	files, err := takeSnapshot(w.Dir)
	files.awaitNextTick()
	return &State{Inputs: len(digests), Layers: h.layers, Heads: h.heads(), Files: files, Checksums: e.checksums}, err
}

func (w Workspace) withTempFile(use func(*os.File) error) error {
	file, err := os.CreateTemp(w.TempDir, "layer")
	if err != nil {
		return err
	}
	return errors.Join(use(file), file.Close(), os.Remove(file.Name()))
}
