package uploads

import (
	"archive/tar"
	"bufio"
	"bytes"
	"cmp"
	"compress/flate"
	"crypto/sha256"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"millrace/internal/files/archive"
)

// This file is the receiving side of a sync. See sync.go.

// A volume is a directory that is being made equal to a request.
type volume struct {
	request

	dir     string
	index   map[string]int // the position of each name in Entries
	present []bool         // whether each regular file in Entries is complete
	kept    []string       // the elements of Keep that the volume has
	started time.Time
	fresh   attributes // what a directory that this process creates looks like
}

// Receive makes dir equal to the tree that Tree.Sync sends through r and w. It takes a file from dir itself, or else from the directory seed,
// if the file there has the right hash. It only reads seed, which may be "".
func Receive(r io.Reader, w io.Writer, dir, seed string) error {
	in := bufio.NewReader(r) // lets flate stop at the end of the request
	v, err := readRequest(in, dir)
	if err != nil {
		return err
	}
	v.setTimes(cmp.Or(seed, dir))
	if err := v.clean(seed == ""); err != nil {
		return err
	}
	e, err := archive.NewExtractor(dir, archive.Policy{Overwrite: true})
	if err != nil {
		return err
	}
	defer e.Close()
	answer, err := v.fill(e, seed)
	if err != nil {
		return err
	}
	replies := gob.NewEncoder(w)
	if err := replies.Encode(answer); err != nil {
		return err
	}
	if err := v.extract(e, in, answer.Missing); err != nil {
		return err
	}
	return replies.Encode(len(v.Entries))
}

func readRequest(in *bufio.Reader, dir string) (*volume, error) {
	v, decompressor := &volume{dir: dir, index: map[string]int{}, started: time.Now()}, flate.NewReader(in)
	err := gob.NewDecoder(decompressor).Decode(&v.request)
	if err == nil {
		_, err = io.Copy(io.Discard, io.LimitReader(decompressor, 1)) // reads the end of the compressed data
	}
	if err != nil {
		return nil, fmt.Errorf("read the list of files: %w", err)
	}
	for i, l := range v.Entries {
		v.index[l.Name] = i
	}
	v.present = make([]bool, len(v.Entries))
	// Keep no directory that would hide a listed file, or that is inside another kept directory.
	all := slices.Compact(slices.Sorted(slices.Values(v.Keep)))
	v.Keep = slices.DeleteFunc(slices.Clone(all), func(keep string) bool {
		return keep == "." || !filepath.IsLocal(keep) || slices.ContainsFunc(all, func(other string) bool { return other != keep && Within(keep, other) }) ||
			slices.ContainsFunc(v.Entries, func(l listed) bool { return !l.Mode.IsDir() && (Within(l.Name, keep) || Within(keep, l.Name)) })
	})
	return v, nil
}

// setTimes keeps tools such as make from taking a kept directory's files for newer than a changed source. origin is the volume that those
// directories come from. A file that differs from its copy there gets the next whole second, and no other file becomes older than its copy.
func (v *volume) setTimes(origin string) {
	if len(v.Keep) == 0 {
		return
	}
	_ = inParallel(len(v.Entries), func(i int, buffer []byte) error { // a copy that cannot be read differs
		l := &v.Entries[i]
		if !l.Mode.IsRegular() {
			return nil
		}
		earliest, file := v.started.Unix()+1, filepath.Join(origin, l.Name)
		if info, err := os.Lstat(file); err == nil && info.Mode().IsRegular() && info.Size() == l.Size {
			if sum, err := hashFile(file, l.Size, buffer); err == nil && bytes.Equal(sum[:], l.Sum) {
				earliest = info.ModTime().Add(time.Second - 1).Unix()
			}
		}
		l.Modified = max(l.Modified, earliest)
		return nil
	})
}

// Within reports whether name is dir or is below it. Both are clean, slash-separated paths.
func Within(name, dir string) bool {
	rest, ok := strings.CutPrefix(name, dir)
	return ok && (rest == "" || rest[0] == '/')
}

func (l *listed) header() *tar.Header {
	header := (&Entry{Name: l.Name, Mode: l.Mode, Size: l.Size, Link: l.Link}).header()
	header.ModTime = time.Unix(l.Modified, 0)
	return header
}

// fill creates the directories and symlinks, and copies what it can from seed.
func (v *volume) fill(e *archive.Extractor, seed string) (answer reply, _ error) {
	var from *archive.Dir
	if seed != "" {
		var err error
		if from, err = archive.OpenDir(seed); err == nil {
			defer from.Close()
			v.copyKept(from, seed)
		}
	}
	answer.Lost = slices.DeleteFunc(slices.Clone(v.Keep), func(name string) bool { return slices.Contains(v.kept, name) })
	for i := range v.Entries {
		switch l := &v.Entries[i]; {
		case v.present[i], slices.ContainsFunc(v.kept, func(kept string) bool { return Within(l.Name, kept) }):
		case !l.Mode.IsRegular():
			if err := e.Add(l.header(), nil); err != nil {
				return answer, fmt.Errorf("%s: %w", l.Name, err)
			}
		default:
			answer.Missing = append(answer.Missing, i)
		}
	}
	if from != nil {
		v.copyFiles(seed, answer.Missing)
	}
	answer.Missing = slices.DeleteFunc(answer.Missing, func(i int) bool { return v.present[i] })
	return answer, nil
}

// copyFiles copies the given entries from the seed where it can, and sets v.present. Each goroutine takes a batch of neighbouring
// files, because the kernel locks a directory to create a file in it.
func (v *volume) copyFiles(seed string, entries []int) {
	batches := slices.Collect(slices.Chunk(entries, 200))
	_ = inParallel(len(batches), func(batch int, _ []byte) error { // a file that is not copied is sent
		from, err := archive.OpenDir(seed)
		if err != nil {
			return err
		}
		defer from.Close()
		e, err := archive.NewExtractor(v.dir, archive.Policy{})
		if err != nil {
			return err
		}
		defer e.Close()
		for _, i := range batches[batch] {
			v.present[i] = copyFile(e, from, &v.Entries[i])
		}
		return nil
	})
}

// copyFile reports whether it has copied the right content. It hashes what it writes, because a cancelled run may still be changing the seed.
// After a failure the file is sent, which replaces a wrong copy or reports a lasting error.
func copyFile(e *archive.Extractor, from *archive.Dir, l *listed) bool {
	file, err := from.Open(l.Name)
	if err != nil {
		return false
	}
	defer file.Close()
	if info, err := file.Stat(); err != nil || !info.Mode().IsRegular() || info.Size() != l.Size {
		return false
	}
	hash := sha256.New()
	return e.Add(l.header(), io.TeeReader(io.LimitReader(file, l.Size), hash)) == nil && bytes.Equal(hash.Sum(nil), l.Sum)
}

// copyKept copies the directories in Keep from the seed where it can, and sets v.kept. A partial copy is deleted, because a
// tool may trust an incomplete cache.
func (v *volume) copyKept(from *archive.Dir, seed string) {
	for _, name := range v.Keep {
		dir, err := from.Open(name) // fails if the path has a symlink
		if err != nil {
			continue
		}
		info, err := dir.Stat()
		if err = cmp.Or(err, dir.Close()); err == nil && !info.IsDir() {
			continue
		}
		if err == nil && v.copyDir(from, seed, name) == nil {
			v.kept = append(v.kept, name)
		} else {
			_ = removeAll(filepath.Join(v.dir, name)) // this process has created all of it
		}
	}
}

// copyDir copies a directory from the seed. It keeps the owners if this process may set them, so that the same step can write there again.
func (v *volume) copyDir(from *archive.Dir, seed, top string) error {
	if err := os.MkdirAll(filepath.Join(v.dir, path.Dir(top)), 0o755); err != nil { // clean has removed every symlink on this path
		return err
	}
	e, err := archive.NewExtractor(v.dir, archive.Policy{AllAttributes: true, OwnerDenied: func(*tar.Header) error { return nil }})
	if err != nil {
		return err
	}
	defer e.Close()
	if err := filepath.Walk(filepath.Join(seed, top), func(file string, info fs.FileInfo, err error) error {
		if err != nil || info.Mode().Type()&^(fs.ModeDir|fs.ModeSymlink) != 0 {
			return err
		}
		name, _ := filepath.Rel(seed, file) // file is inside seed
		header, stat := (&Entry{Name: name, Mode: info.Mode()}).header(), statOf(info)
		header.ModTime, header.Uid, header.Gid = info.ModTime(), int(stat.Uid), int(stat.Gid)
		if header.ModTime.After(v.started) { // a cancelled run is still writing; see setTimes
			header.ModTime = v.started
		}
		switch header.Typeflag {
		case tar.TypeSymlink:
			if header.Linkname, err = from.Readlink(name); err != nil {
				return err
			}
		case tar.TypeReg:
			content, err := from.Open(name)
			if err != nil {
				return err
			}
			defer content.Close()
			return e.Add(header, content)
		}
		return e.Add(header, nil)
	}); err != nil {
		return err
	}
	return e.Finish()
}

func statOf(info fs.FileInfo) *syscall.Stat_t {
	return info.Sys().(*syscall.Stat_t) //nolint:forcetypeassert // package os returns this type on every Unix system
}

// extract reads a stream that must hold exactly the missing files, and then gives the directories their attributes.
func (v *volume) extract(e *archive.Extractor, in io.Reader, missing []int) error {
	stream, err := archive.NewReader(in, archive.Options{})
	if err != nil {
		return err
	}
	defer stream.Close()
	if err := stream.Each(func(header *tar.Header, content io.Reader) error {
		if len(missing) == 0 || header.Name != v.Entries[missing[0]].Name {
			return errors.New("the file was not requested")
		}
		header.ModTime, missing = time.Unix(v.Entries[missing[0]].Modified, 0), missing[1:]
		return e.Add(header, content)
	}); err != nil {
		return err
	}
	if len(missing) > 0 {
		return io.ErrUnexpectedEOF
	}
	return cmp.Or(e.Finish(), stream.Verify())
}
