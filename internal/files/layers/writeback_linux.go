package layers

import (
	"os"

	"golang.org/x/sys/unix"
)

// startWriteback lets the disk store a file while the next ones are extracted. When a container exits, containerd unmounts its overlay
// file system, which waits until the node's whole disk is in sync. The steps would otherwise wait for that after the restore.
func startWriteback(file *os.File) {
	_ = unix.SyncFileRange(int(file.Fd()), 0, 0, unix.SYNC_FILE_RANGE_WRITE) // only a hint
}
