package layers

import (
	"archive/tar"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/partial"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"millrace/internal/files/archive"
)

// Push uploads the workspace's changes since the Pull, and returns the new manifest's digest. If nothing has changed, it returns "".
// But if Pull read more than maxInputs manifests, Push merges them into a new one even if nothing has changed.
func (r *Repository) Push(ctx context.Context, state *State, w Workspace, task string) (digest string, _ error) {
	err := w.withTempFile(func(file *os.File) (err error) {
		var descriptor v1.Descriptor
		if err := r.retry(ctx, func() (err error) {
			if descriptor, err = pack(state, w, file); err != nil && !errors.Is(err, errStillChanging) {
				return permanentError{err}
			}
			return err
		}); err != nil {
			return err
		}
		if descriptor.Size == 0 {
			if state.Inputs > maxInputs {
				digest, err = r.upload(ctx, state.Created, state.Layers) // merge the inputs into one manifest, with a deterministic digest
			}
			return err
		}
		maps.Copy(descriptor.Annotations, map[string]string{annotationID: rand.Text(), annotationTask: task, annotationParents: strings.Join(state.Heads, ",")})
		layer, err := partial.CompressedToLayer(layerFile{descriptor, file.Name()})
		if err == nil {
			digest, err = r.upload(ctx, time.Now(), append(slices.Clip(state.Layers), descriptor), layer)
		}
		return err
	})
	return digest, err
}

// pack overwrites file with a layer that holds the workspace's changes since the Pull. The descriptor's size is 0 if nothing
// has changed.
func pack(before *State, w Workspace, file *os.File) (none v1.Descriptor, _ error) {
	after, err := takeSnapshot(w.Dir, w.Exclude)
	if err == nil && w.Withheld != nil {
		err = withhold(w.Withheld, before.Files, after)
	}
	if err != nil {
		return none, err
	}
	root, err := archive.OpenDir(w.Dir)
	if err != nil {
		return none, err
	}
	defer root.Close()
	restoreUnchanged(root, before, after)
	entries := diff(before.Files, after)
	if len(entries) == 0 {
		return none, nil
	}
	for _, header := range entries {
		if is, exists := after[header.Name]; exists && header.Typeflag != tar.TypeDir {
			header.PAXRecords = map[string]string{changeRecord: contentRecord(root, header.Name, before, is, w.Identical)}
		}
	}
	out, hash := io.NewOffsetWriter(file, 0), sha256.New()
	diffID, err := writeLayer(io.MultiWriter(out, hash), root, entries)
	if err != nil {
		return none, err
	}
	size, err := out.Seek(0, io.SeekCurrent)
	annotations := map[string]string{annotationDiffID: diffID.String()}
	return v1.Descriptor{MediaType: layerType, Size: size, Digest: digestOf(hash), Annotations: annotations}, errors.Join(err, file.Truncate(size))
}

// withhold undoes the changes to the withheld files in after, so that later tasks get the version that was pulled, if there is one.
func withhold(newTest func() (func(name string) bool, error), before, after snapshot) error {
	isWithheld, err := newTest()
	if err != nil {
		return err
	}
	for name, is := range after {
		switch was := before[name]; {
		case is == was || !is.isRegular() || !isWithheld(name):
		case was.Mode == 0 || was.isDir():
			delete(after, name)
		default:
			after[name] = was
		}
	}
	return nil
}

// A layerFile is a compressed layer on disk.
type layerFile struct {
	descriptor v1.Descriptor
	name       string
}

func (f layerFile) Digest() (v1.Hash, error)            { return f.descriptor.Digest, nil }
func (f layerFile) Size() (int64, error)                { return f.descriptor.Size, nil }
func (f layerFile) MediaType() (types.MediaType, error) { return f.descriptor.MediaType, nil }
func (f layerFile) Compressed() (io.ReadCloser, error)  { return os.Open(f.name) }
