package uploads

import (
	"crypto/sha256"
	"io"
	"os"
	"slices"
	"time"

	"millrace/internal/files/archive"
)

// timestampResolution is an upper bound on the granularity of file timestamps on common file systems. FAT, for example, rounds to two seconds.
const timestampResolution = 3 * time.Second

// WriteSnapshot streams the tree, and sets each file's Sum. After the last file it calls rescan, and returns a
// *ChangedError if any file has changed since it was listed.
//
// If allowGrowth is true, an append to a file is not an error. The stream omits the appended bytes, and
// WriteSnapshot returns the paths of the files that grew.
func (t *Tree) WriteSnapshot(w io.Writer, rescan func() (*Tree, error), allowGrowth bool) (grown []string, err error) {
	err = archive.Write(w, archive.Options{}, func(stream *archive.Writer) error {
		if err := t.writeEntries(stream, func(e *Entry, file *os.File) error {
			hash := sha256.New()
			err := stream.Copy(io.TeeReader(file, hash), e.Size)
			e.Sum = [sha256.Size]byte(hash.Sum(nil))
			return err
		}); err != nil {
			return err
		}
		later, err := rescan()
		if err == nil {
			grown, err = t.compare(later, allowGrowth)
		}
		return err
	})
	return grown, err
}

func (t *Tree) compare(later *Tree, allowGrowth bool) (grown []string, err error) {
	buffer := make([]byte, archive.BufferSize)
	for i := range t.Entries {
		e := &t.Entries[i]
		if i == len(later.Entries) || !slices.ContainsFunc(later.Entries[i:], func(l Entry) bool { return l.Name == e.Name }) {
			return nil, &ChangedError{t.file(e)} // deleted
		}
		now := &later.Entries[i]
		grew := allowGrowth && now.Size > e.Size
		switch {
		case now.Name != e.Name || now.Mode != e.Mode || now.Link != e.Link:
			return nil, &ChangedError{t.file(now)}
		case !e.Mode.IsRegular(): // ignore a directory's times: creating a file that Scan skips also changes them
			continue
		case now.inode != e.inode || !grew && (now.Size != e.Size || now.modified != e.modified || now.changed != e.changed):
			return nil, &ChangedError{t.file(e)}
		case grew:
			grown = append(grown, t.file(e))
		case !e.ChangedAfter(t.scanned.Add(-timestampResolution)):
			continue
		}
		// Two writes in quick succession can leave the same timestamps, so compare the content to detect the second write.
		if err := t.checkContent(e, buffer); err != nil {
			return nil, err
		}
	}
	if len(later.Entries) > len(t.Entries) {
		return nil, &ChangedError{t.file(&later.Entries[len(t.Entries)])}
	}
	return grown, nil
}

// checkContent returns a *ChangedError unless a file still starts with the bytes that were streamed.
func (t *Tree) checkContent(e *Entry, buffer []byte) error {
	sum, err := t.hash(e, buffer)
	if err == nil && sum != e.Sum {
		return &ChangedError{t.file(e)}
	}
	return err
}
