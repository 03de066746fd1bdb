package archive

import (
	"io"
	"slices"
	"time"
)

// timestampResolution exceeds that of every common file system. FAT has two seconds.
const timestampResolution = 3 * time.Second

// WriteSnapshot streams the tree, and sets each file's Sum. After the last file it calls rescan, and returns a
// *ChangedError unless the result shows that the files still are as they were listed and read.
//
// If allowGrowth is true, a file that was only appended to is no error. The stream has the part that was listed, and grown
// has the file's path.
func (t *Tree) WriteSnapshot(w io.Writer, rescan func() (*Tree, error), allowGrowth bool) (grown []string, err error) {
	err = t.write(w, nil, func(content io.Writer, e *Entry, buffer []byte) (err error) {
		e.Sum, err = t.hashFile(content, e, buffer)
		return err
	}, func() error {
		later, err := rescan()
		if err == nil {
			grown, err = t.compare(later, allowGrowth)
		}
		return err
	})
	return grown, err
}

func (t *Tree) compare(later *Tree, allowGrowth bool) (grown []string, err error) {
	buffer := make([]byte, 128<<10)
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
		case !e.Mode.IsRegular(): // a directory's times also change with the files that are skipped
			continue
		case now.inode != e.inode || !grew && (now.Size != e.Size || now.modified != e.modified || now.changed != e.changed):
			return nil, &ChangedError{t.file(e)}
		case grew:
			grown = append(grown, t.file(e))
		case !e.ChangedAfter(t.scanned.Add(-timestampResolution)):
			continue
		}
		// Two writes in quick succession can leave the same timestamps, so only the content shows the second.
		if sum, err := t.hashFile(io.Discard, e, buffer); err != nil {
			return nil, err
		} else if sum != e.Sum {
			return nil, &ChangedError{t.file(e)}
		}
	}
	if len(later.Entries) > len(t.Entries) {
		return nil, &ChangedError{t.file(&later.Entries[len(t.Entries)])}
	}
	return grown, nil
}
