package edits

import (
	"encoding/binary"
	"os"
	"path"
	"strings"
	"syscall"
)

// watchAbsent watches the files that the user has deleted, because they have no modification time. The returned function ends the watch,
// and returns the paths that appeared and are gone again, as with git stash and git stash pop. It finds none if the node has no inotify instance left.
func watchAbsent(paths []string) (finish func() map[string]bool) {
	fd := -1
	if len(paths) > 0 {
		fd, _ = syscall.InotifyInit1(syscall.IN_CLOEXEC | syscall.IN_NONBLOCK) // -1 on an error
	}
	if fd < 0 {
		return func() map[string]bool { return nil }
	}
	entries := make([]entry, len(paths))
	for i, name := range paths {
		name = firstAbsent(name)
		watch, _ := syscall.InotifyAddWatch(fd, path.Dir(name), syscall.IN_CREATE|syscall.IN_MOVED_TO) // -1 matches no named event
		entries[i] = entry{uint32(watch), path.Base(name)}
	}
	return func() map[string]bool {
		created, appeared := readEvents(fd), map[string]bool{}
		_ = syscall.Close(fd)
		for i, name := range paths {
			appeared[name] = created[entries[i]] && path.Base(firstAbsent(name)) == entries[i].name
		}
		return appeared
	}
}

// An entry is a name in a watched directory.
type entry struct {
	watch uint32
	name  string
}

// firstAbsent returns the outermost missing directory above an absent file, or else the file.
func firstAbsent(name string) string {
	if _, err := os.Lstat(path.Dir(name)); err != nil && path.Dir(name) != name {
		return firstAbsent(path.Dir(name))
	}
	return name
}

// readEvents returns the entries of the queued events. It reads once, because a background process may keep adding more.
func readEvents(fd int) map[entry]bool {
	entries, buffer := map[entry]bool{}, make([]byte, 1<<20)
	n, _ := syscall.Read(fd, buffer) // -1 without events
	for events := buffer[:max(n, 0)]; len(events) > 0; {
		watch, end := binary.NativeEndian.Uint32(events), syscall.SizeofInotifyEvent+binary.NativeEndian.Uint32(events[12:]) // see inotify(7)
		entries[entry{watch, strings.TrimRight(string(events[syscall.SizeofInotifyEvent:end]), "\x00")}] = true
		events = events[end:]
	}
	return entries
}
