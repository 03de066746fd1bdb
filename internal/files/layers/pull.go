package layers

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

// State is what Push needs to know about an earlier Pull. It can be encoded with gob.
type State struct {
	Inputs    int       // the number of manifests that were pulled
	Created   time.Time // the creation time of the newest manifest
	Layers    []v1.Descriptor
	Heads     []string
	Files     snapshot
	Checksums map[string]checksum
	// Warning names a path to which parallel tasks wrote the same content, in layers that do not say how.
	// Conflict is the error that Workspace.AllowConflicts suppressed.
	Warning, Conflict string
}

// A Workspace is the directory that Pull fills and Push reads.
type Workspace struct {
	Dir string
	// TempDir holds one compressed layer at a time.
	TempDir string
	Group   *FSGroup // nil if the pod has none
	Exclude Exclusion
	// Withheld, if set, returns a test for the files whose changes Push leaves out. Push calls it after listing the files, so the test
	// covers every file that was declared before it was written.
	Withheld func() (func(name string) bool, error)
	// Identical lists the paths that the task writes without regard to their old content. A later Pull keeps one copy if a
	// parallel task has written the same content.
	Identical Exclusion
	// AllowConflicts makes Pull succeed when parallel tasks' changes to a path conflict. Pull then keeps one task's version.
	AllowConflicts bool
	// IgnoreOwners lets a non-root user pull files that belong to other users. The pulled files then belong to the current user.
	IgnoreOwners bool
}

// Pull fills an empty workspace from the manifests with the given digests.
func (r *Repository) Pull(ctx context.Context, digests []string, w Workspace) (*State, error) {
	h := newHistory()
	for _, digest := range digests {
		if err := r.addManifest(ctx, h, digest); err != nil {
			return nil, err
		}
	}
	e, err := newExtractor(w)
	if err != nil {
		return nil, err
	}
	defer e.Close()
	m := newMerge(h)
	for i, layer := range h.layers {
		if err := w.withTempFile(func(file *os.File) error {
			if err := r.retry(ctx, func() error { return r.download(ctx, layer, file) }); err != nil {
				return err
			}
			return e.apply(io.NewSectionReader(file, 0, layer.Size), layer.Annotations, m.recorder(i))
		}); err != nil {
			return nil, r.explain(err, fmt.Sprintf("task %q", layer.Annotations[annotationTask]), layer.Digest.String())
		}
	}
	state := &State{Inputs: len(digests), Created: h.created, Layers: h.layers, Heads: h.heads(), Checksums: e.checksums}
	if state.Warning, err = m.check(); w.AllowConflicts && errors.As(err, new(ConflictError)) {
		state.Conflict = err.Error()
	} else if err != nil {
		return nil, err
	}
	if err := e.Finish(); err != nil {
		return nil, err
	}
	state.Files, err = takeSnapshot(w.Dir, w.Exclude)
	state.Files.awaitNextTick()
	return state, err
}

func (w Workspace) withTempFile(use func(*os.File) error) error {
	file, err := os.CreateTemp(w.TempDir, "layer")
	if err != nil {
		return err
	}
	return errors.Join(use(file), file.Close(), os.Remove(file.Name()))
}
