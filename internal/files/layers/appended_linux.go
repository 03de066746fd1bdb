package layers

import (
	"os"
	"unsafe"

	"golang.org/x/sys/unix"
)

const markOffset = 1 << 40

// markUntruncated marks a file by reserving a disk block far beyond its end. A rewrite (>) truncates the file, which frees that block.
// An append (>>) keeps it. If the block cannot be reserved, an append looks like a rewrite, which
// conflicts with a parallel one unless the file is in Workspace.Identical.
func markUntruncated(file *os.File) {
	_ = unix.Fallocate(int(file.Fd()), unix.FALLOC_FL_KEEP_SIZE, markOffset, 1)
}

// isUntruncated reports whether a file still has the disk block that markUntruncated reserved.
func isUntruncated(file *os.File) bool {
	const fsIocFiemap = 0xc020660b // FS_IOC_FIEMAP has this value on every architecture that Millrace's images support
	// query is the kernel's struct fiemap. It has no room for extents, so the kernel only counts the extents in the range.
	query := struct {
		start, length          uint64
		_, mappedExtents, _, _ uint32
	}{start: markOffset, length: 1}
	//nolint:gosec // x/sys has no wrapper for this ioctl
	if _, _, errno := unix.Syscall(unix.SYS_IOCTL, file.Fd(), fsIocFiemap, uintptr(unsafe.Pointer(&query))); errno == 0 {
		return query.mappedExtents > 0
	}
	// tmpfs does not report extents. Its block count covers only data, so a block beyond what the file's size needs must be the reserved one.
	var fs unix.Statfs_t
	var s unix.Stat_t
	return unix.Fstatfs(int(file.Fd()), &fs) == nil && fs.Type == unix.TMPFS_MAGIC &&
		unix.Fstat(int(file.Fd()), &s) == nil && s.Blocks*512-s.Size >= int64(s.Blksize) //nolint:unconvert // Blksize is int32 on arm64
}
