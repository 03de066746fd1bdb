package main

import (
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"millrace/internal/files/layers"
	"millrace/internal/formats/cachespec"
)

// The steps may use none of the restored files, and write as many new ones. A cache therefore gets half of its volume's free space.

// measureRooms returns the space that each cache may take, by name. Caches in one volume get equal parts.
func measureRooms(jobs []cachespec.Job) map[string]layers.Space {
	rooms := map[string]layers.Space{}
	for _, job := range jobs {
		var neighbors int64
		for _, other := range jobs {
			if isSameFile(job.Volume, other.Volume) {
				neighbors++
			}
		}
		free := freeSpace(job.Volume).Over(max(1, neighbors))
		if job.Limit > 0 && !job.Shared {
			free.Bytes = min(free.Bytes, job.Limit-usedBytes(job.Volume))
		}
		rooms[job.Name] = free.Over(2)
	}
	return rooms
}

// percentOfFreeSpace returns how much of the free space, of which room was half, the files have taken.
func percentOfFreeSpace(used, room layers.Space) int {
	return int(max(50*used.Bytes/max(1, room.Bytes), 50*used.Files/max(1, room.Files)))
}

func isSameFile(a, b string) bool {
	first, _ := os.Stat(a)
	second, _ := os.Stat(b)
	return os.SameFile(first, second) // false after an error
}

// freeSpace takes a number that the file system does not report for unlimited.
func freeSpace(dir string) layers.Space {
	const unlimited = math.MaxInt64 / 2
	free := layers.Space{Bytes: unlimited, Files: unlimited}
	var stat unix.Statfs_t
	if unix.Statfs(dir, &stat) != nil {
		return free
	}
	if stat.Blocks > 0 {
		free.Bytes = int64(min(float64(stat.Bavail)*float64(stat.Frsize), unlimited))
	}
	if stat.Files > 0 {
		free.Files = int64(min(stat.Ffree, unlimited))
	}
	return free
}

func usedBytes(dir string) (used int64) {
	_ = filepath.WalkDir(dir, func(_ string, entry fs.DirEntry, err error) error { // an estimate is enough
		if err == nil {
			if info, err := entry.Info(); err == nil {
				used += layers.SpaceOf(info.Size()).Bytes
			}
		}
		return nil
	})
	return used
}

// becomesFull reports whether a volume is nearly full at some time until done is closed. A step may remove its files before it fails.
func becomesFull(volume string, room layers.Space, done <-chan struct{}) bool {
	isFull := func() bool { return room.Over(10).Exceeds(freeSpace(volume)) }
	for poll := time.Tick(100 * time.Millisecond); !isFull(); {
		select {
		case <-done:
			return isFull()
		case <-poll:
		}
	}
	return true
}
