package layers

import (
	"archive/tar"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"golang.org/x/sys/unix"

	"millrace/internal/files/archive"
)

// A stat holds the attributes that show whether a file has changed. The field Changed is the inode's ctime, which no program can set.
type stat struct {
	Mode, UID, GID          uint32
	Inode                   uint64
	Size, Modified, Changed int64
}

func statOf(s *unix.Stat_t) stat {
	return stat{uint32(s.Mode), s.Uid, s.Gid, s.Ino, s.Size, s.Mtim.Nano(), s.Ctim.Nano()} //nolint:unconvert // the type differs on macOS
}

func (s stat) isRegular() bool { return s.Mode&unix.S_IFMT == unix.S_IFREG }

func (s stat) isDir() bool { return s.Mode&unix.S_IFMT == unix.S_IFDIR }

func (s stat) sameAccess(other stat) bool {
	return s.Mode == other.Mode && s.UID == other.UID && s.GID == other.GID
}

// A snapshot holds the files, directories and symlinks of a workspace, by name. The root is ".".
type snapshot map[string]stat

func takeSnapshot(dir string, exclude Exclusion) (snapshot, error) {
	files := snapshot{}
	return files, filepath.WalkDir(dir, func(file string, _ fs.DirEntry, err error) error {
		var s unix.Stat_t
		if err == nil {
			err = unix.Lstat(file, &s)
		}
		switch kind := s.Mode & unix.S_IFMT; {
		case errors.Is(err, fs.ErrNotExist) && file != dir: // deleted during the walk, for example by a sidecar
			return nil
		case errors.Is(err, fs.ErrPermission):
			return fmt.Errorf("%w; make the directory readable, or run all tasks as its owner", err)
		case err != nil:
			return err
		case kind != unix.S_IFREG && kind != unix.S_IFDIR && kind != unix.S_IFLNK:
			return nil
		case len(files) >= maxFiles:
			return fmt.Errorf("it has more than %d files; delete or exclude some, or use a PVC", maxFiles)
		}
		name, err := filepath.Rel(dir, file)
		if isDir := s.Mode&unix.S_IFMT == unix.S_IFDIR; !exclude.matches(name, isDir) {
			files[name] = statOf(&s)
		} else if isDir {
			return fs.SkipDir
		}
		return err
	})
}

// awaitNextTick waits until the kernel's clock for file timestamps has passed every ctime in the snapshot, so that any later change gets a new ctime.
// That clock advances only every few milliseconds.
func (s snapshot) awaitNextTick() {
	var latest int64
	for _, file := range s {
		latest = max(latest, file.Changed)
	}
	<-time.After(min(time.Until(time.Unix(0, latest).Add(tick)), tick))
}

const tick = 11 * time.Millisecond

// diff returns the tar entries for the changes between two snapshots. Deletions come first. Among the other entries, each directory
// precedes its contents.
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
			// Mark the directory as "touched" if the task did not choose its mode and owner, so that a parallel task may set them.
			// A new directory with mode 777 counts too, because it was probably created automatically for a subPath or workingDir.
			if header.Typeflag = tar.TypeDir; was.sameAccess(is) || was == (stat{}) && isOpen(header.Mode) {
				header.PAXRecords = map[string]string{changeRecord: touched}
			} else if was == (stat{}) {
				header.PAXRecords = map[string]string{changeRecord: created}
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

// errStillChanging means that a file changed while the layer was written. Push retries, because the sidecar that changed it
// may stop soon.
var errStillChanging = errors.New("it was deleted or truncated after the last step; stop the sidecar that writes to it")

// exceedsLimit reports whether the entries hold more than maxLayerBytes of data, not counting the holes in sparse files.
// Finding holes means opening each file, so that is skipped if the files' full sizes are within the limit.
func exceedsLimit(root *archive.Dir, entries []*tar.Header) bool {
	var size, data int64
	for _, header := range entries {
		size += min(header.Size, maxLayerBytes+1)
	}
	for _, header := range entries {
		if size <= maxLayerBytes || header.Size == 0 {
			continue
		}
		if file, err := root.Open(header.Name); err == nil { // ignore the error here; writeEntry reports it later
			extents, length := extentsOf(file, header.Size)
			data += length + int64(len(extents)+1)*extentBytes
			_ = file.Close()
		}
	}
	return data > maxLayerBytes
}

// writeLayer writes the entries with their content from root, and returns the digest of the layer before compression.
func writeLayer(w io.Writer, root *archive.Dir, entries []*tar.Header) (none v1.Hash, _ error) {
	if exceedsLimit(root, entries) {
		return none, fmt.Errorf("the task changed more than %d GiB; delete or exclude what later tasks do not need, or use a PVC", maxLayerBytes>>30)
	}
	hash := sha256.New()
	err := archive.Write(w, archive.Options{Parallel: true, Uncompressed: hash}, func(stream *archive.Writer) error {
		for _, header := range entries {
			err := writeEntry(stream, root, header)
			if errors.Is(err, fs.ErrNotExist) || errors.Is(err, archive.ErrShortContent) {
				err = errStillChanging
			}
			if err != nil {
				return fmt.Errorf("%s: %w", header.Name, err)
			}
		}
		return nil
	})
	return digestOf(hash), err
}

func digestOf(h hash.Hash) v1.Hash {
	return v1.Hash{Algorithm: "sha256", Hex: hex.EncodeToString(h.Sum(nil))}
}

// writeEntry writes one entry. It follows no symlink, because a sidecar could replace a file with a link to this container's
// credentials.
func writeEntry(stream *archive.Writer, root *archive.Dir, header *tar.Header) error {
	if header.Typeflag == tar.TypeDir || header.PAXRecords[changeRecord] == deleted {
		return stream.WriteHeader(header)
	}
	if header.Typeflag == tar.TypeSymlink {
		target, err := root.Readlink(header.Name)
		if err != nil {
			return err
		}
		header.Linkname = target
		return stream.WriteHeader(header)
	}
	file, err := root.Open(header.Name)
	if errors.Is(err, syscall.EACCES) {
		return fmt.Errorf("%w; make it readable, or set runAsUser in the pod template to its owner, %d", err, header.Uid)
	} else if err != nil {
		return err
	}
	defer file.Close()
	return writeFile(stream, header, file)
}
