package main

import (
	"os"
	"path/filepath"
	"syscall"
	"time"
)

const (
	// pollInterval is how often files are checked if inotify is unavailable. At this rate, a
	// hundred waiting steps use a few percent of one core.
	pollInterval = 50 * time.Millisecond

	// recheckInterval is how often files are checked even with inotify, which misses changes made
	// by the host under Kata and gVisor.
	recheckInterval = 5 * time.Second
)

// watchMask includes IN_MOVED_TO because the downward API renames a symlink into place.
const watchMask = syscall.IN_CREATE | syscall.IN_MOVED_TO | syscall.IN_MODIFY | syscall.IN_ONLYDIR

// A fileWatcher signals that watched files may have changed. Its goroutine runs until Close.
type fileWatcher struct {
	fd       int      // the inotify file descriptor, saved because calling File.Fd would make it blocking
	inotify  *os.File // owns fd; nil if inotify is unavailable
	mustPoll bool     // a watch could not be added, so changes may be missed
	changed  chan struct{}
	done     chan struct{}
}

func newFileWatcher() *fileWatcher {
	w := &fileWatcher{changed: make(chan struct{}, 1), done: make(chan struct{})}
	fd, err := syscall.InotifyInit1(syscall.IN_CLOEXEC | syscall.IN_NONBLOCK)
	if err != nil {
		w.mustPoll = true
		close(w.done)
		return w
	}
	w.fd, w.inotify = fd, os.NewFile(uintptr(fd), "inotify")
	go w.readEvents()
	return w
}

// Changed receives a value after one or more inotify events.
func (w *fileWatcher) Changed() <-chan struct{} { return w.changed }

// PollInterval returns how long to wait for an event before checking the files anyway.
func (w *fileWatcher) PollInterval() time.Duration {
	if w.mustPoll {
		return pollInterval
	}
	return recheckInterval
}

// Watch watches the nearest existing parent directory of file. It is idempotent.
func (w *fileWatcher) Watch(file string) {
	for !w.mustPoll {
		missing := w.watchNearestDir(filepath.Dir(file))
		if missing == "" {
			return
		}
		// Retry if the missing directory was created before its parent was watched.
		if _, err := os.Lstat(missing); err != nil {
			return
		}
	}
}

// watchNearestDir watches dir or its nearest existing parent, and returns the first missing directory.
func (w *fileWatcher) watchNearestDir(dir string) (missing string) {
	for {
		_, err := syscall.InotifyAddWatch(w.fd, dir, watchMask)
		switch {
		case err == nil:
			return missing
		case err == syscall.ENOENT && dir != filepath.Dir(dir):
			missing, dir = dir, filepath.Dir(dir)
		default: // out of watches (ENOSPC), or permission denied
			w.mustPoll = true
			return ""
		}
	}
}

// Close stops the watcher and waits for its goroutine.
func (w *fileWatcher) Close() {
	if w.inotify != nil {
		_ = w.inotify.Close() // unblocks the reader
	}
	<-w.done
}

func (w *fileWatcher) readEvents() {
	defer close(w.done)
	events := make([]byte, 4096)
	for {
		if _, err := w.inotify.Read(events); err != nil {
			return // the watcher was closed
		}
		select {
		case w.changed <- struct{}{}:
		default: // a notification is already pending
		}
	}
}
