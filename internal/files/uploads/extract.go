package uploads

import (
	"archive/tar"
	"io"
	"os"
	"path"
	"path/filepath"
	"strings"

	"millrace/internal/files/archive"
)

// Trust says whether Extract accepts every file mode and symlink target in a stream.
type Trust bool

const (
	Trusted Trust = true
	// Untrusted omits symlinks that point outside the directory. It also keeps directories writable by their owner, and
	// removes write permission for group and others.
	Untrusted Trust = false
)

// Extracted describes what Extract wrote.
type Extracted struct {
	Files   int      // regular files and symlinks
	Bytes   int64    // the size of the regular files
	Omitted []string // symlinks that point outside the directory
}

// Extract writes a stream's files into dir, which it creates if necessary. It replaces files of the same name, and
// deletes nothing else.
func Extract(r io.Reader, dir string, trust Trust) (Extracted, error) {
	return ExtractExcept(r, dir, trust, func(string, string) bool { return false })
}

// ExtractExcept is like Extract, but omits the entries for which skip returns true. skip receives each entry's name and, for a symlink,
// its target. If skip returns true for a directory, it must also return true for the directory's contents.
func ExtractExcept(r io.Reader, dir string, trust Trust, skip func(name, link string) bool) (extracted Extracted, _ error) {
	stream, err := archive.NewReader(r, archive.Options{})
	if err != nil {
		return extracted, err
	}
	defer stream.Close()
	e, err := newExtractor(dir)
	if err != nil {
		return extracted, err
	}
	defer e.Close()
	err = stream.Each(func(header *tar.Header, content io.Reader) error {
		switch {
		case header.Name == ".":
			return archive.ErrOutside
		case skip(header.Name, header.Linkname):
			return nil
		case trust == Untrusted && header.Typeflag == tar.TypeSymlink && !pointsInside(header):
			extracted.Omitted = append(extracted.Omitted, header.Name)
			return nil
		case trust == Untrusted:
			restrictMode(header)
		}
		extracted.count(header)
		return e.Add(header, content)
	})
	if err == nil {
		err = e.Finish()
	}
	if err == nil {
		err = stream.Verify()
	}
	return extracted, err
}

// newExtractor creates dir if necessary. The user has chosen dir, so it may be a symlink.
func newExtractor(dir string) (*archive.Extractor, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	return archive.NewExtractor(dir+"/.", archive.Policy{}) // "/." makes the kernel follow dir if it is a symlink
}

func (e *Extracted) count(header *tar.Header) {
	if header.Typeflag != tar.TypeDir {
		e.Files++
	}
	if header.Typeflag == tar.TypeReg {
		e.Bytes += header.Size
	}
}

func restrictMode(header *tar.Header) {
	if header.Mode &= 0o755; header.Typeflag == tar.TypeDir {
		header.Mode |= 0o700
	}
}

// pointsInside reports whether a symlink's target is inside the destination directory. It rejects a target such as "a/../b", because "a" may
// be a symlink, and "a/.." could then lead anywhere. It allows "../b" if that stays inside. The link's parents are real directories,
// because the extractor creates nothing below a symlink.
func pointsInside(link *tar.Header) bool {
	target := strings.TrimSuffix(strings.TrimPrefix(link.Linkname, "./"), "/")
	return !path.IsAbs(link.Linkname) && path.Clean(target) == target && filepath.IsLocal(path.Join(path.Dir(link.Name), target))
}
