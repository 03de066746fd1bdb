package layers

import (
	"archive/tar"
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"syscall"

	"millrace/internal/files/archive"
)

// An extractor applies layers to a directory, ancestors first. It extends archive.Extractor with deletions, sparse
// files and size limits. It also records checksums, which later show which files have changed.
type extractor struct {
	*archive.Extractor

	group          *FSGroup
	takesOwnership bool // makes the current user the owner of every file

	buffer     []byte
	checksums  map[string]checksum // the checksums of the regular files, by name
	dirChanges map[string]string   // for each directory, the changeRecord of the entry that set its mode and owner
	marked     int                 // the number of files of the current layer that markUntruncated has marked
}

func newExtractor(w Workspace) (*extractor, error) {
	files, err := archive.NewExtractor(w.Dir, archive.Policy{Overwrite: true, AllAttributes: true, OwnerDenied: ownerDenied})
	return &extractor{
		Extractor: files, group: w.Group, takesOwnership: w.IgnoreOwners && os.Geteuid() != 0,
		buffer: make([]byte, archive.BufferSize), checksums: map[string]checksum{}, dirChanges: map[string]string{},
	}, err
}

// ownerDenied decides whether a non-root user can continue after a chown has failed. It returns nil if only the file's group is wrong.
// It also returns nil for a directory that should belong to root, because the kubelet creates subPath directories as root.
func ownerDenied(header *tar.Header) error {
	if header.Uid == os.Geteuid() || header.Uid == 0 && header.Typeflag == tar.TypeDir {
		return nil
	}
	return fmt.Errorf("it belongs to user %d, and this container may not run as root; "+
		"chown the files to user %d in the task that writes them, or give all tasks one runAsUser", header.Uid, os.Geteuid())
}

// apply extracts one layer, and calls the function record for each change. If annotations lacks annotationDiffID, apply computes and adds it.
func (e *extractor) apply(layer io.Reader, annotations map[string]string, record func(name string, c change) error) error {
	options, hash := archive.Options{Parallel: true}, sha256.New()
	lacksDiffID := annotations[annotationDiffID] == ""
	if lacksDiffID {
		options.Uncompressed = hash
	}
	stream, err := archive.NewReader(layer, options)
	if err != nil {
		return err
	}
	defer stream.Close()
	e.marked = 0
	var entries, size int64
	err = stream.Each(func(header *tar.Header, content io.Reader) error {
		if size += header.Size; header.Size > maxLayerBytes || size > maxLayerBytes || entries > 2*maxFiles {
			return errors.New("the layer exceeds the size limits")
		}
		entries++
		if e.group.apply(header); e.takesOwnership {
			header.Uid = os.Geteuid()
		}
		c, err := e.changeFor(header, content)
		if err != nil {
			return err
		}
		return record(header.Name, c)
	})
	if lacksDiffID {
		annotations[annotationDiffID] = digestOf(hash).String()
	}
	return cmp.Or(e.Wait(), err)
}

// changeFor applies a tar entry and returns the resulting change. If the parent directory is missing, the error goes into c.err, not err.
// A parallel task may have removed that directory, and merge.check then reports a conflict.
func (e *extractor) changeFor(header *tar.Header, content io.Reader) (c change, err error) {
	delete(e.checksums, header.Name)
	missing := e.applyEntry(header, content)
	switch {
	case missing == nil:
		return newChange(header, e.checksums[header.Name]), nil
	case !isMissingDir(missing):
		return c, missing
	}
	var sum checksum
	if isFile(header) {
		sum, err = readFile(nil, header, content, e.buffer)
	}
	c = newChange(header, sum)
	c.err = missing
	return c, err
}

func isMissingDir(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
}

func (e *extractor) applyEntry(header *tar.Header, content io.Reader) error {
	switch {
	case header.PAXRecords[changeRecord] == deleted:
		if err := e.Remove(header.Name); !isMissingDir(err) { // a missing parent directory means that the entry is already gone
			return err
		}
		return nil
	case isFile(header):
		return e.createFile(header, content)
	case header.Typeflag == tar.TypeDir:
		header = e.dirAttributes(header)
	}
	return e.Add(header, content)
}

// maxSmallFileBytes is the size up to which a file's content is written in the background.
const maxSmallFileBytes = 64 << 10

func (e *extractor) createFile(header *tar.Header, content io.Reader) error {
	file, err := e.Create(header.Name)
	if err != nil {
		return err
	}
	if header.Size == 0 || e.marked < maxMarkedFiles {
		markUntruncated(file)
		e.marked++
	}
	if header.Typeflag == tar.TypeReg && header.Size <= maxSmallFileBytes && !isGitIndex(header.Name) {
		data := make([]byte, header.Size) // readFile reads through this buffer, which leaves the whole content in it
		e.checksums[header.Name], err = readFile(nil, header, content, data)
		return cmp.Or(err, e.CompleteLater(file, header, data))
	}
	e.checksums[header.Name], err = readFile(file, header, content, e.buffer)
	if isGitIndex(header.Name) {
		if sum, err := readChecksum(e.Dir, header.Name, header.Size); err == nil {
			e.checksums[header.Name] = sum
		}
	}
	return cmp.Or(err, e.Complete(file, header))
}
