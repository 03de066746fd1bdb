package layers

import "os"

// maxMarkedFiles limits the disk space and time that marks cost for one layer. Empty files are always marked.
const maxMarkedFiles = 1000

// wasAppendedTo reports whether a file has grown in place and still starts with what Pull wrote. Two such changes cannot be
// merged even if they are equal, because a shared volume would hold the lines of both.
func wasAppendedTo(root *tree, name string, was, is stat, pulled checksum) bool {
	if !was.isRegular() || !is.isRegular() || is.Inode != was.Inode || is.Size <= was.Size {
		return false
	}
	file, err := root.open(name)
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
