package main

import (
	"context"
	"errors"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"millrace/internal/formats/cachespec"
)

// A cache is extracted straight into its directory, because parallel tasks would see a temporary one in a shared volume.
// There, a lock makes other restores wait for the extraction, and the directory's mode tells a retry that it was interrupted.

// A filling is one extraction into a cache's directory.
type filling struct {
	job     cachespec.Job
	turn    *sharing
	existed bool
	before  fs.FileInfo // the empty directory; nil until start has succeeded
}

func (f *filling) dir() string { return filepath.Join(f.job.Volume, f.job.Path) }

func (f *filling) start(ctx context.Context) (err error) {
	f.turn = awaitTurn(ctx, f.job)
	users := startSharing(f.job)
	defer users.stop()
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case hasFiles(f.dir()), errors.Is(users.checkAlone(), errParallelTask): // a parallel task has started during the download
		return errOccupied
	}
	if err := os.Mkdir(f.dir(), 0o777); errors.Is(err, fs.ErrExist) {
		f.existed = true
	} else if err != nil {
		return err
	}
	if f.before, err = os.Stat(f.dir()); err == nil && f.job.Shared {
		_ = os.Chmod(f.dir(), f.before.Mode()&^0o002|fs.ModeSticky) // some file systems have no modes
	}
	return err
}

// finish puts the directory back as it was, unless the extraction is complete.
func (f *filling) finish(complete bool) error {
	if f.turn != nil {
		defer f.turn.stop()
	}
	if f.before == nil {
		return nil
	}
	if !complete {
		if err := discard(f.dir(), !f.existed); err != nil || !f.existed {
			return err
		}
	}
	if f.job.Shared {
		_ = os.Chmod(f.dir(), f.before.Mode())
	}
	return nil
}

// isHalfFilled recognizes the mode that start sets. The sticky bit is otherwise used only where anyone can write.
func isHalfFilled(dir string) bool {
	info, err := os.Lstat(dir)
	return err == nil && info.IsDir() && info.Mode()&(fs.ModeSticky|0o002) == fs.ModeSticky
}

// awaitTurn waits until no other pod fills the directory, or until ctx ends. A directory allows only shared locks, so each pod
// takes one and backs off if it is not alone.
func awaitTurn(ctx context.Context, job cachespec.Job) *sharing {
	for {
		turn := lockByte(job.Volume, 1<<32+lockOffset(job))
		if !errors.Is(turn.checkAlone(), errParallelTask) || ctx.Err() != nil {
			return turn
		}
		turn.stop()
		<-time.After(rand.N(100 * time.Millisecond))
	}
}
