package layers

import (
	"os"

	"millrace/internal/files/archive"
)

// maxMarkedFiles limits how many files per layer are passed to markUntruncated, because each call costs time
// and a disk block. Empty files are marked even beyond this limit.
const maxMarkedFiles = 1000

// wasAppendedTo reports whether a file has grown in place and still starts with the content that Pull wrote. Appends are tracked so that Pull
// can report a conflict if parallel tasks append the same lines, even to a file in Workspace.Identical. A shared volume would hold those lines twice.
func wasAppendedTo(root *archive.Dir, name string, was, is stat, pulled checksum) bool {
	if !was.isRegular() || !is.isRegular() || is.Inode != was.Inode || is.Size <= was.Size {
		return false
	}
	file, err := root.Open(name)
	if err != nil {
		return false // writeLayer reports it
	}
	defer file.Close()
	return isUntruncated(file) && (was.Size == 0 || startsWith(file, was.Size, pulled))
}

func startsWith(file *os.File, size int64, want checksum) bool {
	sum, err := fileChecksum(file, size)
	return err == nil && sum == want
}
