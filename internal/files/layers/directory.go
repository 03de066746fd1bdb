package layers

import (
	"archive/tar"
	"cmp"
	"math"
	"slices"
)

// dirAttributes returns the attributes of a directory after a layer's entry for it. A mode and owner that a task set override those
// from creating the directory, which override those of a task that only touched it.
func (e *extractor) dirAttributes(entry *tar.Header) *tar.Header {
	existing, exists := e.AddedDir(entry.Name)
	switch was, is := e.dirChanges[entry.Name], entry.PAXRecords[changeRecord]; {
	case !exists, is == "", is == created && was == touched:
		e.dirChanges[entry.Name] = is
		return entry
	case is == created && was == created:
		// On a shared volume, the first of the parallel tasks would decide. The ranks make the result independent of their order.
		if slices.Compare(ownerRank(entry), ownerRank(&existing)) < 0 {
			existing.Uid, existing.Gid = entry.Uid, entry.Gid
		}
		if modeRank(entry.Mode) < modeRank(existing.Mode) {
			existing.Mode = entry.Mode
		}
	}
	existing.ModTime = entry.ModTime
	return &existing
}

// ownerRank puts root last, because root can also write to another user's directory.
func ownerRank(dir *tar.Header) []int { return []int{cmp.Or(dir.Uid, math.MaxInt), dir.Gid} }

// modeRank puts mkdir's usual mode last, because a task has probably chosen any other.
func modeRank(mode int64) int64 {
	if mode&0o1777 == 0o755 {
		return mode + 0o10000
	}
	return mode
}
