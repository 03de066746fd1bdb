package layers

import (
	"os"

	"golang.org/x/sys/unix"
)

// markEmpty reserves a block far beyond the end of an empty file. The content cannot show later whether a step wrote the
// file with > or >>, but the block can: truncation frees it. Without the mark, equal changes are merged with a warning.
func markEmpty(file *os.File) {
	_ = unix.Fallocate(int(file.Fd()), unix.FALLOC_FL_KEEP_SIZE, 1<<30, 1)
}

// hasEmptyMark reports whether a file occupies more blocks than its content needs.
func hasEmptyMark(file *os.File) bool {
	var s unix.Statx_t
	if unix.Statx(int(file.Fd()), "", unix.AT_EMPTY_PATH, unix.STATX_SIZE|unix.STATX_BLOCKS, &s) != nil {
		return false
	}
	return s.Blocks*512 >= s.Size+uint64(s.Blksize)
}

// createdAfter recognizes a new file that got the inode number of a deleted one, as after two runs of git config.
func createdAfter(file *os.File, nanoseconds int64) bool {
	var s unix.Statx_t
	err := unix.Statx(int(file.Fd()), "", unix.AT_EMPTY_PATH, unix.STATX_BTIME, &s)
	return err == nil && s.Mask&unix.STATX_BTIME != 0 && s.Btime.Sec*1e9+int64(s.Btime.Nsec) > nanoseconds
}
