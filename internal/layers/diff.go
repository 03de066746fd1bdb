package layers

import (
	"archive/tar"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/klauspost/compress/zstd"
	"golang.org/x/sys/unix"
)

// A stat holds what shows that a file has changed. No program can set Changed, which is the inode's ctime.
type stat struct {
	Mode, UID, GID          uint32
	Inode                   uint64
	Size, Modified, Changed int64
}

func (s stat) sameAccess(other stat) bool {
	return s.Mode == other.Mode && s.UID == other.UID && s.GID == other.GID
}

// A snapshot holds the files, directories and symlinks of a workspace, by name. The root is ".".
type snapshot map[string]stat

func takeSnapshot(dir string) (snapshot, error) {
	files := snapshot{}
	return files, filepath.WalkDir(dir, func(file string, _ fs.DirEntry, err error) error {
		var s unix.Stat_t
		if err == nil {
			err = unix.Lstat(file, &s)
		}
		switch kind := s.Mode & unix.S_IFMT; {
		case errors.Is(err, fs.ErrNotExist) && file != dir: // a sidecar may still be running
			return nil
		case err != nil:
			return err
		case kind != unix.S_IFREG && kind != unix.S_IFDIR && kind != unix.S_IFLNK:
			return nil
		case len(files) >= maxFiles:
			return fmt.Errorf("it has more than %d files; delete some, or use a PVC", maxFiles)
		}
		name, err := filepath.Rel(dir, file)
		files[name] = stat{s.Mode, s.Uid, s.Gid, s.Ino, s.Size, s.Mtim.Nano(), s.Ctim.Nano()}
		return err
	})
}

// awaitNextTick waits until a change would get a later ctime than any file in the snapshot has. The kernel's clock for
// file times advances only every few milliseconds.
func (s snapshot) awaitNextTick() {
	var latest int64
	for _, file := range s {
		latest = max(latest, file.Changed)
	}
	<-time.After(min(time.Until(time.Unix(0, latest).Add(tick)), tick))
}

const tick = 11 * time.Millisecond

// diff returns the entries of the layer that turns before into after: first the deletions, and then the rest, parents first.
func diff(before, after snapshot) (entries []*tar.Header) {
	for _, name := range slices.Sorted(maps.Keys(before)) {
		if _, exists := after[name]; !exists {
			entries = append(entries, &tar.Header{Name: name, Typeflag: tar.TypeReg, PAXRecords: map[string]string{changeRecord: deleted}})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(after)) {
		was, is := before[name], after[name]
		if was == is || name == "." && was.sameAccess(is) {
			continue
		}
		header := &tar.Header{
			Name: name, Mode: int64(is.Mode &^ unix.S_IFMT), Uid: int(is.UID), Gid: int(is.GID), ModTime: time.Unix(0, is.Modified), Format: tar.FormatPAX,
		}
		switch is.Mode & unix.S_IFMT {
		case unix.S_IFDIR:
			// The directory for a subPath or workingDir is created with mode 777, unless a parallel task was first.
			if header.Typeflag = tar.TypeDir; was.sameAccess(is) || was == (stat{}) && is.Mode&0o1777 == 0o777 {
				header.PAXRecords = map[string]string{changeRecord: touched}
			}
		case unix.S_IFLNK:
			header.Typeflag = tar.TypeSymlink
		default:
			header.Typeflag, header.Size = tar.TypeReg, is.Size
		}
		entries = append(entries, header)
	}
	return entries
}

// errStillChanging is usually temporary, because a sidecar may stop while the layer is written.
var errStillChanging = errors.New("it was deleted or truncated after the last step; stop the sidecar that writes to it")

func writeLayer(w io.Writer, root *tree, entries []*tar.Header) error {
	var size int64
	for _, header := range entries {
		if size += header.Size; size > maxLayerBytes {
			return fmt.Errorf("the task changed more than %d GiB; delete what later tasks do not need, or use a PVC", maxLayerBytes>>30)
		}
	}
	compressor, err := zstd.NewWriter(w, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithWindowSize(windowSize), zstd.WithEncoderConcurrency(2))
	if err != nil {
		return err
	}
	defer compressor.Close()
	archive, buffer := tar.NewWriter(compressor), make([]byte, 128<<10)
	for _, header := range entries {
		if err := writeEntry(archive, root, header, buffer); errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("%s: %w", header.Name, errStillChanging)
		} else if err != nil {
			return fmt.Errorf("%s: %w", header.Name, err)
		}
	}
	return errors.Join(archive.Close(), compressor.Close())
}

// writeEntry follows no symlink, because a sidecar could swap a file for a link to the container's credentials.
func writeEntry(archive *tar.Writer, root *tree, header *tar.Header, buffer []byte) error {
	if header.Typeflag == tar.TypeDir || header.PAXRecords[changeRecord] == deleted {
		return archive.WriteHeader(header)
	}
	if header.Typeflag == tar.TypeSymlink {
		parent, name, err := root.parentOf(header.Name)
		if err != nil {
			return err
		}
		n, err := unix.Readlinkat(parent, name, buffer)
		if err != nil {
			return err
		}
		header.Linkname = string(buffer[:n])
		return archive.WriteHeader(header)
	}
	file, err := root.open(header.Name)
	if errors.Is(err, syscall.EACCES) {
		return fmt.Errorf("%w; make it readable, or set runAsUser in the pod template to its owner, %d", err, header.Uid)
	} else if err != nil {
		return err
	}
	defer file.Close()
	if err := archive.WriteHeader(header); err != nil {
		return err
	}
	// A file that is still growing, such as a sidecar's log, is copied as it was after the last step.
	if n, err := io.CopyBuffer(archive, io.LimitReader(file, header.Size), buffer); err != nil || n == header.Size {
		return err
	}
	return errStillChanging
}
