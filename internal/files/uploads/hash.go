package uploads

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"io/fs"
	"runtime"
	"sync"
	"sync/atomic"

	"golang.org/x/sys/unix"

	"millrace/internal/files/archive"
)

// HashSnapshot is like WriteSnapshot, but only sets each file's Sum.
func (t *Tree) HashSnapshot(ctx context.Context, rescan func() (*Tree, error), allowGrowth bool) (grown []string, err error) {
	var files []*Entry
	for e := range t.All {
		if e.Mode.IsRegular() {
			files = append(files, e)
		}
	}
	if err := inParallel(len(files), func(i int, buffer []byte) (err error) {
		files[i].Sum, err = t.hash(files[i], buffer)
		return cmp.Or(err, ctx.Err())
	}); err != nil {
		return nil, err
	}
	later, err := rescan()
	if err != nil {
		return nil, err
	}
	return t.compare(later, allowGrowth)
}

// hash returns the hash of a file's first e.Size bytes. It returns a *ChangedError if the file is gone or has become shorter.
func (t *Tree) hash(e *Entry, buffer []byte) ([sha256.Size]byte, error) {
	sum, err := hashFile(t.file(e), e.Size, buffer)
	if vanished(err) || errors.Is(err, archive.ErrShortContent) {
		err = &ChangedError{t.file(e)}
	}
	return sum, err
}

// hashFile returns the hash of a file's first size bytes. It avoids os.File, which needs twice as many system calls for a small file.
func hashFile(name string, size int64, buffer []byte) (sum [sha256.Size]byte, _ error) {
	var fd, n int
	if err := archive.IgnoringEINTR(func() (err error) {
		fd, err = unix.Open(name, unix.O_RDONLY|unix.O_NOFOLLOW|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
		return err
	}); err != nil {
		return sum, &fs.PathError{Op: "open", Path: name, Err: err}
	}
	defer func() { _ = unix.Close(fd) }() // the file was only read
	hash := sha256.New()
	for ; size > 0; size -= int64(n) {
		if err := archive.IgnoringEINTR(func() (err error) {
			n, err = unix.Read(fd, buffer[:min(size, int64(len(buffer)))])
			return err
		}); err != nil {
			return sum, &fs.PathError{Op: "read", Path: name, Err: err}
		} else if n == 0 {
			return sum, archive.ErrShortContent
		}
		hash.Write(buffer[:n])
	}
	return [sha256.Size]byte(hash.Sum(nil)), nil
}

// inParallel calls work for each index below n, from a few goroutines that each have their own buffer. It stops at an error.
func inParallel(n int, work func(i int, buffer []byte) error) error {
	var next atomic.Int64
	var workers sync.WaitGroup
	errs := make([]error, min(runtime.GOMAXPROCS(0), 4))
	for w := range errs {
		workers.Go(func() {
			buffer := make([]byte, archive.BufferSize)
			for i := next.Add(1) - 1; i < int64(n); i = next.Add(1) - 1 {
				if errs[w] = work(int(i), buffer); errs[w] != nil {
					next.Store(int64(n))
					return
				}
			}
		})
	}
	workers.Wait()
	return cmp.Or(errs...)
}
