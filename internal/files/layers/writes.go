package layers

import "millrace/internal/files/archive"

// Two parallel tasks that leave the same content in a file may each have added a line to it, or added one to a number in it. A shared
// volume would then hold something else. Push therefore records how each file got its content, and Pull merges equal
// content only if it is known to be safe.

// contentRecord returns the changeRecord of a file or symlink that a task has changed. is holds its attributes after the task.
func contentRecord(root *archive.Dir, name string, before *State, is stat, declared Exclusion) string {
	switch was := before.Files[name]; {
	case wasAppendedTo(root, name, was, is, before.Checksums[name]):
		return appended
	case was.isRegular() && is.isRegular() && was.Size == is.Size && hasChecksum(root, name, is.Size, before.Checksums[name]):
		return sameContent
	case is.Size == 0, declared.covers(name):
		return repeatable
	default:
		return written
	}
}

func hasChecksum(root *archive.Dir, name string, size int64, want checksum) bool {
	sum, err := readChecksum(root, name, size)
	return err == nil && sum == want
}

// parallelWrites finds two changes to one path, in parallel branches, of which a shared volume may have combined the content.
// It ignores content that a later task has replaced.
func (m *merge) parallelWrites(changes []change) (a, b change, found bool) {
	var writes []change
	for _, c := range m.lastChanges(changes, func(c change) bool { return c.record != sameContent }) {
		if c.record == written || c.record == appended {
			writes = append(writes, c)
		}
	}
	if len(writes) < 2 {
		return a, b, false
	}
	return writes[0], writes[1], true
}
