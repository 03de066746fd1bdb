package layers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// This file downloads a cache, and tells a stored cache that is bad from a download that has failed.

// A transfer may take slowGrace, plus the time that its bytes take at minRate. A build is usually faster than a slower transfer.
const (
	slowGrace = 30 * time.Second
	minRate   = 100 << 10 // bytes per second
)

var errTooSlow = fmt.Errorf("the registry is slower than %d KiB/s", minRate>>10)

func timeFor(bytes int64) time.Duration { return slowGrace + time.Duration(bytes/minRate)*time.Second }

// An UnavailableError means that a download failed because of the network or the registry's state. The stored cache may be good.
type UnavailableError struct{ error }

func (e UnavailableError) Unwrap() error { return e.error }

// ErrDamaged means that the registry returned other bytes than were saved.
var ErrDamaged = errors.New("it is damaged in the registry")

// classify converts the error of a request for a cache's manifest or layer.
func (r *Repository) classify(ctx context.Context, err error) error {
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return UnavailableError{context.Cause(ctx)}
	case isMissing(err):
		return errors.New("the registry no longer has it")
	case strings.HasPrefix(err.Error(), "error verifying "), strings.HasPrefix(err.Error(), "manifest digest: "): // these errors have no exported type
		return ErrDamaged
	default:
		return UnavailableError{diagnose(err, pull, r.name)}
	}
}

func (r *Repository) getCacheManifest(ctx context.Context, digest string) (*v1.Manifest, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, timeFor(0), errTooSlow)
	defer cancel()
	manifest, err := r.getManifest(ctx, digest)
	return manifest, r.classify(ctx, err)
}

// startPush uploads a blob of two bytes, and reports whether the registry took it. Quay denies a pull from a deleted repository
// as it does for a login without access. A push creates the repository again, and a pull then shows whether the cache is gone.
func (r *Repository) startPush(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, timeFor(0))
	defer cancel()
	return r.retryOperation(ctx, push, func() error {
		pusher, err := remote.NewPusher(r.opts...)
		if err != nil {
			return err
		}
		return pusher.Upload(ctx, r.name, static.NewLayer([]byte("{}"), types.OCIConfigJSON))
	}) == nil
}

// fetchLayer passes a layer's compressed bytes to use, and then verifies their digest.
func (r *Repository) fetchLayer(ctx context.Context, descriptor v1.Descriptor, use func(io.Reader) error) error {
	var blob io.ReadCloser
	err := r.retry(ctx, func() (err error) {
		blob, err = r.openLayer(ctx, descriptor)
		return err
	})
	if err != nil {
		return r.classify(ctx, err)
	}
	defer blob.Close()
	source := &pacedReader{source: io.LimitReader(blob, descriptor.Size+1)}
	if err = use(source); errors.Is(err, ErrNoRoom) {
		return err
	}
	// Only the rest shows whether bad bytes caused the error. zstd also takes some read errors for the end of the stream.
	if _, readErr := io.Copy(io.Discard, source); readErr == nil && source.bytes != descriptor.Size {
		return ErrDamaged
	} else if readErr != nil {
		return r.classify(ctx, readErr)
	}
	return err
}

// A pacedReader fails if its source is too slow. The time between reads does not count, because extraction may be slow too.
type pacedReader struct {
	source io.Reader
	bytes  int64
	waited time.Duration
	err    error // the first error, which every later read repeats
}

func (p *pacedReader) Read(buffer []byte) (n int, _ error) {
	if p.err == nil {
		start := time.Now()
		n, p.err = p.source.Read(buffer)
		if p.bytes, p.waited = p.bytes+int64(n), p.waited+time.Since(start); p.waited > timeFor(p.bytes) {
			p.err = cmp.Or(p.err, errTooSlow)
		}
	}
	return n, p.err
}
