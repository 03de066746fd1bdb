package layers

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// A Repository is a client for the OCI repository that stores the layers of workspaces.
type Repository struct {
	name      name.Repository
	puller    *remote.Puller
	opts      []remote.Option
	logf      func(format string, args ...any)
	impatient bool
}

// NewRepository returns a client for a repository. logf receives each error that is retried.
func NewRepository(repository name.Repository, logf func(format string, args ...any), opts ...remote.Option) *Repository {
	// Turn off go-containerregistry's retries: they do not cover a broken download, and its client caches a failed login.
	// Instead, Repository.retry starts over with a new client.
	opts = append([]remote.Option{remote.WithRetryBackoff(remote.Backoff{Steps: 1}), remote.WithRetryStatusCodes()}, opts...)
	return &Repository{name: repository, opts: opts, logf: logf}
}

// Impatient returns a separate client that gives up sooner, for files that a task can do without.
func (r *Repository) Impatient() *Repository {
	return &Repository{name: r.name, opts: r.opts, logf: r.logf, impatient: true}
}

func (r *Repository) getManifest(ctx context.Context, digest string) (manifest *v1.Manifest, _ error) {
	err := r.retry(ctx, func() error {
		found, err := r.puller.Get(ctx, r.name.Digest(digest))
		if err == nil {
			manifest, err = v1.ParseManifest(bytes.NewReader(found.Manifest))
		}
		return err
	})
	return manifest, err
}

// download writes a layer to a file and verifies its digest. Extracting during the download would be faster, but
// files extracted from a corrupt response would stay in the workspace after the retry.
func (r *Repository) download(ctx context.Context, descriptor v1.Descriptor, file *os.File) error {
	blob, err := r.openLayer(ctx, descriptor)
	if err != nil {
		return err
	}
	defer blob.Close()
	// go-containerregistry verifies the digest only when it reaches EOF, so allow reading one byte more than the layer's size.
	n, err := io.Copy(io.NewOffsetWriter(file, 0), io.LimitReader(blob, descriptor.Size+1))
	if err == nil && n != descriptor.Size {
		return fmt.Errorf("the response for layer %s does not have its size, %d bytes", descriptor.Digest, descriptor.Size)
	}
	return err
}

func (r *Repository) explain(err error, author, digest string) error {
	if isMissing(err) {
		return fmt.Errorf("the files of %s are no longer in the registry, so run the whole pipeline again: %s@%s is missing", author, r.name, digest)
	}
	return fmt.Errorf("get the files of %s: %w", author, err)
}

// put stores blobs and then a manifest, and returns the manifest's digest.
func (r *Repository) put(ctx context.Context, manifest []byte, blobs []v1.Layer) (string, error) {
	sum := sha256.Sum256(manifest)
	// Tag the manifest, because some registries soon delete untagged manifests, and expiry policies select by tag.
	tag := r.name.Tag("workspace-" + hex.EncodeToString(sum[:16]))
	digest := "sha256:" + hex.EncodeToString(sum[:])
	return digest, r.retryOperation(ctx, push, func() error {
		pusher, err := remote.NewPusher(r.opts...)
		for _, blob := range blobs {
			if err == nil {
				err = pusher.Upload(ctx, r.name, blob)
			}
		}
		if err != nil {
			return r.withReason(ctx, tag, err)
		}
		if err = pusher.Put(ctx, tag, rawManifest(manifest)); !isRejection(statusOf(err)) {
			return err
		}
		// An earlier attempt may have succeeded and lost its response. A registry with immutable tags then rejects the retry,
		// with a status code that varies by registry. So check whether the tag already points to this manifest.
		stored, headErr := r.puller.Head(ctx, tag)
		switch {
		case headErr == nil && stored.Digest.String() == digest:
			return nil
		case headErr == nil || isRejection(statusOf(headErr)):
			return err
		default:
			return headErr
		}
	})
}

// withReason replaces the rejection of a HEAD request, which has no body, with the same rejection of a GET request.
// An upload starts with a HEAD request, and only the body says that a login has expired or that a project is missing.
func (r *Repository) withReason(ctx context.Context, tag name.Tag, err error) error {
	failure, ok := errors.AsType[*transport.Error](err)
	if ok && failure.Request.Method == http.MethodHead && isRejection(failure.StatusCode) {
		if _, explained := r.puller.Get(ctx, tag); statusOf(explained) == failure.StatusCode {
			return explained
		}
	}
	return err
}

func statusOf(err error) int {
	if failure, ok := errors.AsType[*transport.Error](err); ok {
		return failure.StatusCode
	}
	return 0
}

type rawManifest []byte

func (m rawManifest) RawManifest() ([]byte, error)      { return m, nil }
func (rawManifest) MediaType() (types.MediaType, error) { return types.OCIManifestSchema1, nil }
