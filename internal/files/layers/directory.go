package layers

import (
	"archive/tar"
	"cmp"
	"math"
	"slices"
)

// dirAttributes returns the attributes of a directory after a layer's entry for it. A mode and owner that a task set later override
// those from creating the directory. If parallel tasks created it, the first would decide on a shared volume. Here ranks decide, so
// the result does not depend on their order.
func (e *extractor) dirAttributes(entry *tar.Header) *tar.Header {
	dir, exists := e.AddedDir(entry.Name)
	was, is := e.dirChanges[entry.Name], entry.PAXRecords[changeRecord]
	if !exists || is == "" || is == created && was == touched && !isOpen(dir.Mode) {
		e.dirChanges[entry.Name] = is
		return entry
	}
	if was != "" && is == created {
		if e.dirChanges[entry.Name] = is; was == touched || slices.Compare(ownerRank(entry), ownerRank(&dir)) < 0 {
			dir.Uid, dir.Gid = entry.Uid, entry.Gid
		}
	}
	if was != "" && (is == created || isOpen(entry.Mode)) && modeRank(entry.Mode) < modeRank(dir.Mode) {
		dir.Mode = entry.Mode
	}
	dir.ModTime = entry.ModTime
	return &dir
}

// isOpen reports whether a directory has mode 777. Such a directory counts as touched even if it is new.
func isOpen(mode int64) bool { return mode&0o1777 == 0o777 }

// ownerRank puts root last, because root can also write to another user's directory.
func ownerRank(dir *tar.Header) []int { return []int{cmp.Or(dir.Uid, math.MaxInt), dir.Gid} }

// modeRank puts mkdir's usual mode last, and before it the mode of a new subPath or workingDir. A task has chosen any other.
func modeRank(mode int64) int64 {
	return int64(1+slices.Index([]int64{0o777, 0o755}, mode&0o1777))<<12 | mode
}
