package layers

import (
	"os"
	"unsafe"

	"golang.org/x/sys/unix"
)

const markOffset = 1 << 40

// markUntruncated reserves a disk block far beyond the end of a file. Truncating the file frees that block, so its presence later shows
// that a step wrote the file with >> and not with >. If the mark cannot be set, an append counts as a rewrite, and equal
// appends are merged with a warning.
func markUntruncated(file *os.File) {
	_ = unix.Fallocate(int(file.Fd()), unix.FALLOC_FL_KEEP_SIZE, markOffset, 1)
}

// isUntruncated reports whether a file still has its mark.
func isUntruncated(file *os.File) bool {
	const fsIocFiemap = 0xc020660b // the same on every architecture that images are built for
	// This is struct fiemap. Without room for extents, the kernel only counts those in the range.
	query := struct {
		start, length          uint64
		_, mappedExtents, _, _ uint32
	}{start: markOffset, length: 1}
	//nolint:gosec // x/sys has no wrapper for this ioctl
	if _, _, errno := unix.Syscall(unix.SYS_IOCTL, file.Fd(), fsIocFiemap, uintptr(unsafe.Pointer(&query))); errno == 0 {
		return query.mappedExtents > 0
	}
	// tmpfs does not report extents. Its block count includes no metadata, so a block beyond the file's size must be the mark.
	var fs unix.Statfs_t
	var s unix.Stat_t
	return unix.Fstatfs(int(file.Fd()), &fs) == nil && fs.Type == unix.TMPFS_MAGIC &&
		unix.Fstat(int(file.Fd()), &s) == nil && s.Blocks*512-s.Size >= int64(s.Blksize) //nolint:unconvert // Blksize is int32 on arm64
}
