package layers

import (
	"os"

	"millrace/internal/files/archive"
)

// maxMarkedFiles is the number of files per layer that markUntruncated marks, because each mark costs time and a disk block.
// Empty files are marked even beyond this number.
const maxMarkedFiles = 1000

// wasAppendedTo reports whether a file has grown in place and still starts with what Pull wrote. The appends of two parallel
// tasks conflict even if they are equal, because a shared volume would hold the lines of both.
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
