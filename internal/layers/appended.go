package layers

import "os"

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
	if was.Size == 0 {
		return hasEmptyMark(file)
	}
	return !createdAfter(file, was.Changed) && startsWith(file, was.Size, pulled)
}

func startsWith(file *os.File, size int64, want checksum) bool {
	sum, err := fileChecksum(file, size)
	return err == nil && sum == want
}
