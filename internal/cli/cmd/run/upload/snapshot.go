package upload

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"millrace/internal/cli/sleep"
	"millrace/internal/cli/worktree"
	"millrace/internal/files/uploads"
)

const (
	// snapshotAttempts limits the attempts to read a directory whose files keep changing. The pause between attempts starts at
	// firstPause and doubles, which adds up to about three seconds.
	snapshotAttempts = 7
	firstPause       = 50 * time.Millisecond
	// strictAttempts is how many attempts treat a growing file as an error, because an editor may still be saving it. Later attempts
	// assume that the file is a log, and accept it.
	strictAttempts = 4
)

// A snapshot holds a directory as it was at one moment, so that saving a file during the upload changes nothing.
type snapshot struct {
	source *source
	// hashOnly means that the snapshot holds only the files' hashes. A sync checks each file that it sends against its hash.
	hashOnly bool
	// listed is an earlier listing, which saves the first attempt from making one. The attempt fails if it is out of date.
	listed *uploads.Tree
	cancel context.CancelFunc
	done   chan struct{} // closed when the other fields may be used

	// spool is a temporary file that holds the compressed snapshot. It is already unlinked, so it disappears when the process exits.
	// If it could not be written, spool is nil and the upload reads straight from the directory.
	spool *os.File
	clone *worktree.Clone // nil without git=true
	tree  *uploads.Tree
	grown []string
	err   error

	warnings []string
}

// A snapshotError is a problem with the local files, which another PVC would not solve.
type snapshotError struct{ error }

func (e snapshotError) Unwrap() error { return e.error }

// prepareSnapshot returns the source's snapshot. If the source has none of the given kind, prepareSnapshot starts one in the background.
func (s *source) prepareSnapshot(ctx context.Context, hashOnly bool) *snapshot {
	if s.snapshot == nil || s.snapshot.hashOnly != hashOnly {
		s.snapshot.close()
		s.snapshot = startSnapshot(ctx, s, hashOnly)
	}
	return s.snapshot
}

func startSnapshot(ctx context.Context, source *source, hashOnly bool) *snapshot {
	ctx, cancel := context.WithCancel(ctx)
	s := &snapshot{source: source, hashOnly: hashOnly, cancel: cancel, done: make(chan struct{})}
	if hashOnly && source.snapshot == nil {
		s.listed = source.Tree
	}
	go func() {
		defer close(s.done)
		s.err = s.take(ctx)
	}()
	return s
}

func (s *snapshot) take(ctx context.Context) error {
	for attempt := 1; ; attempt++ {
		if s.closeSpool(); !s.hashOnly {
			if s.spool = worktree.UnlinkedFile(); s.spool == nil {
				return nil
			}
		}
		w := &spoolWriter{file: s.spool, cancelled: ctx.Err}
		err := s.read(ctx, w, attempt > strictAttempts)
		if w.failed {
			s.closeSpool()
			return nil
		}
		if _, changed := errors.AsType[*uploads.ChangedError](err); !changed {
			return err
		} else if attempt == snapshotAttempts {
			return fmt.Errorf("%w, in each of %d attempts; stop the program that writes it, or add it to .gitignore", err, attempt)
		}
		if sleep.For(ctx, firstPause<<(attempt-1)) != nil {
			return ctx.Err()
		}
	}
}

func (s *snapshot) read(ctx context.Context, w io.Writer, allowGrowth bool) (err error) {
	s.closeClone()
	list := func() (*uploads.Tree, error) {
		tree, err := s.source.List()
		if err == nil && s.clone != nil {
			tree = s.clone.Filter(tree)
		}
		return tree, err
	}
	if s.tree, s.listed = s.listed, nil; s.tree == nil {
		s.tree, err = list()
	}
	if err == nil && s.source.Git {
		if s.clone, err = s.source.Clone(ctx, s.tree); err == nil {
			s.tree, s.warnings = s.clone.Filter(s.tree), s.clone.Warnings
			err = s.clone.Complete(s.tree)
		}
	}
	if err == nil && s.hashOnly {
		s.grown, err = s.tree.HashSnapshot(ctx, list, allowGrowth)
	} else if err == nil {
		s.grown, err = s.tree.WriteSnapshot(w, list, allowGrowth)
	}
	return err
}

// send writes the compressed snapshot to w. It calls progress with the approximate number of uncompressed bytes sent so far.
func (s *snapshot) send(ctx context.Context, w io.Writer, progress func(bytes int64)) error {
	if s.spool == nil {
		err := s.read(ctx, w, true)
		if _, changed := errors.AsType[*uploads.ChangedError](err); changed {
			return fmt.Errorf("%w; try again, or make room for a compressed copy in %s", err, worktree.CacheDir())
		}
		return err
	}
	size, err := s.spool.Seek(0, io.SeekEnd)
	const chunk = 256 << 10
	buffer := make([]byte, chunk)
	for sent := int64(0); sent < size && err == nil; sent += chunk {
		progress(int64(float64(sent) / float64(size) * float64(s.tree.Bytes)))
		_, err = io.CopyBuffer(w, io.NewSectionReader(s.spool, sent, chunk), buffer)
	}
	return err
}

func (s *snapshot) close() {
	if s == nil {
		return
	}
	s.cancel()
	<-s.done
	s.closeSpool()
	s.closeClone()
}

func (s *snapshot) closeClone() {
	s.clone.Close()
	s.clone = nil
}

func (s *snapshot) closeSpool() {
	if s.spool != nil {
		_ = s.spool.Close() // its content is no longer needed
		s.spool = nil
	}
}

// A spoolWriter writes to the spool file, and fails after a cancellation. It records its own write errors, so that the caller can
// tell them from errors in reading the directory.
type spoolWriter struct {
	file      *os.File
	cancelled func() error
	failed    bool
}

func (w *spoolWriter) Write(p []byte) (int, error) {
	if err := w.cancelled(); err != nil {
		return 0, err
	}
	n, err := w.file.Write(p)
	w.failed = w.failed || err != nil
	return n, err
}
