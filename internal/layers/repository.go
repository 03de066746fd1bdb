package layers

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/partial"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

const layerType = types.OCILayerZStd

// attempts is how often a request is sent. The delay starts at a second and doubles, so they span about a minute.
const attempts = 7

// A Repository holds the layers of workspaces.
type Repository struct {
	name   name.Repository
	puller *remote.Puller
	opts   []remote.Option
	logf   func(format string, args ...any)
}

// NewRepository returns a client for a repository. logf receives each error that is retried.
func NewRepository(repository name.Repository, logf func(format string, args ...any), opts ...remote.Option) *Repository {
	// The library does not retry a download that breaks, and remembers a failed login. So retry starts over instead.
	opts = append([]remote.Option{
		remote.WithRetryBackoff(remote.Backoff{Steps: 1}), remote.WithRetryStatusCodes(),
		remote.WithTransport(newTransport((&net.Dialer{Timeout: 30 * time.Second}).DialContext)),
	}, opts...)
	return &Repository{name: repository, opts: opts, logf: logf}
}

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
		var manifest *v1.Manifest
		if err := r.retry(ctx, func() error {
			found, err := r.puller.Get(ctx, r.name.Digest(digest))
			if err == nil {
				manifest, err = v1.ParseManifest(bytes.NewReader(found.Manifest))
			}
			return err
		}); err != nil {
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

// download writes a layer to a file and verifies its digest. Extracting during the download would be faster, but the
// files from a response that fails verification would outlast the retry.
func (r *Repository) download(ctx context.Context, descriptor v1.Descriptor, file *os.File) error {
	layer, err := r.puller.Layer(ctx, r.name.Digest(descriptor.Digest.String()))
	if err != nil {
		return err
	}
	blob, err := layer.Compressed()
	if err != nil {
		return err
	}
	defer blob.Close()
	// The library verifies the digest at the end of the response, so the limit must lie beyond it.
	n, err := io.Copy(io.NewOffsetWriter(file, 0), io.LimitReader(blob, descriptor.Size+1))
	if err == nil && n != descriptor.Size {
		return fmt.Errorf("the response for layer %s does not have its size, %d bytes", descriptor.Digest, descriptor.Size)
	}
	return err
}

func (r *Repository) explain(err error, author, digest string) error {
	if conflict, ok := errors.AsType[ConflictError](err); ok {
		return conflict
	}
	if statusOf(err) == http.StatusNotFound {
		return fmt.Errorf("the files of %s are no longer in the registry, so run the whole pipeline again: %s@%s is missing", author, r.name, digest)
	}
	return fmt.Errorf("get the files of %s: %w", author, err)
}

// Push uploads what has changed in the workspace since the Pull, and returns the digest of the new manifest. It returns ""
// if the inputs still describe the workspace.
func (r *Repository) Push(ctx context.Context, state *State, w Workspace, task string) (digest string, _ error) {
	err := w.withTempFile(func(file *os.File) (err error) {
		var descriptor v1.Descriptor
		if err := r.retry(ctx, func() (err error) {
			if descriptor, err = pack(state, w.Dir, file); err != nil && !errors.Is(err, errStillChanging) {
				return permanentError{err}
			}
			return err
		}); err != nil {
			return err
		}
		if descriptor.Size == 0 {
			if state.Inputs > maxInputs {
				digest, err = r.upload(ctx, state.Layers)
			}
			return err
		}
		descriptor.Annotations = map[string]string{annotationID: rand.Text(), annotationTask: task, annotationParents: strings.Join(state.Heads, ",")}
		layer, err := partial.CompressedToLayer(layerFile{descriptor, file.Name()})
		if err == nil {
			digest, err = r.upload(ctx, append(slices.Clip(state.Layers), descriptor), layer)
		}
		return err
	})
	return digest, err
}

// pack replaces the content of file with the layer that turns before into dir. Its size is 0 if nothing has changed.
func pack(before *State, dir string, file *os.File) (none v1.Descriptor, _ error) {
	after, err := takeSnapshot(dir)
	if err != nil {
		return none, err
	}
	root, err := openTree(dir)
	if err != nil {
		return none, err
	}
	defer root.Close()
	restoreUnchanged(root, before, after)
	entries := diff(before.Files, after)
	if len(entries) == 0 {
		return none, nil
	}
	out, hash := io.NewOffsetWriter(file, 0), sha256.New()
	if err := writeLayer(io.MultiWriter(out, hash), root, entries); err != nil {
		return none, err
	}
	size, err := out.Seek(0, io.SeekCurrent)
	digest := v1.Hash{Algorithm: "sha256", Hex: hex.EncodeToString(hash.Sum(nil))}
	return v1.Descriptor{MediaType: layerType, Size: size, Digest: digest}, errors.Join(err, file.Truncate(size))
}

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
	sum := sha256.Sum256(manifest)
	// Some registries soon delete a manifest without a tag, and expiry policies select by tag.
	tag := r.name.Tag("workspace-" + hex.EncodeToString(sum[:16]))
	err = r.retry(ctx, func() error {
		pusher, err := remote.NewPusher(r.opts...)
		for _, blob := range append([]v1.Layer{config}, added...) {
			if err == nil {
				err = pusher.Upload(ctx, r.name, blob)
			}
		}
		if err != nil {
			return err
		}
		return pusher.Put(ctx, tag, rawManifest(manifest))
	})
	return "sha256:" + hex.EncodeToString(sum[:]), err
}

// A permanentError is an error that another attempt would repeat.
type permanentError struct{ error }

func (e permanentError) Unwrap() error { return e.error }

func (r *Repository) retry(ctx context.Context, try func() error) (err error) {
	for attempt, delay := 1, time.Second; ; attempt, delay = attempt+1, 2*delay {
		if r.puller == nil {
			if r.puller, err = remote.NewPuller(r.opts...); err != nil {
				return err
			}
		}
		err = try()
		switch status := statusOf(err); {
		case status == http.StatusUnauthorized || status == http.StatusForbidden:
			return fmt.Errorf("%w; list a Secret that can push to %s in the secrets of the run's ServiceAccount", err, r.name)
		case err == nil, attempt == attempts, ctx.Err() != nil, errors.As(err, new(permanentError)),
			status >= 400 && status < 500 && status != http.StatusRequestTimeout && status != http.StatusTooManyRequests:
			return err
		}
		r.logf("retrying in %s: %v", delay, err)
		r.puller = nil
		select {
		case <-time.After(delay):
		case <-ctx.Done():
			return err
		}
	}
}

func statusOf(err error) int {
	if failure, ok := errors.AsType[*transport.Error](err); ok {
		return failure.StatusCode
	}
	return 0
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

type rawManifest []byte

func (m rawManifest) RawManifest() ([]byte, error)      { return m, nil }
func (rawManifest) MediaType() (types.MediaType, error) { return types.OCIManifestSchema1, nil }
