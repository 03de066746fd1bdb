package main

import (
	"errors"
	"hash/crc32"
	"hash/maphash"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"millrace/internal/formats/secretfiles"
)

// workspaces follows secrets through the volumes that a task shares with other tasks; see package secretfiles.
type workspaces struct {
	mounts   []mount
	earlier  []secretfiles.Location // from earlier tasks
	search   bool                   // report where the step leaves secrets
	allFiles bool                   // also search the files that the step has not changed

	present map[string]secretfiles.Location // those of earlier that had a secret when the filter started, by their file in this container
}

// A mount is a shared volume, or a part of it, in this container.
type mount struct{ dir, subPath string }

const (
	// maxSecretBytes is the size of the largest Secret.
	maxSecretBytes = 1 << 20
	// maxSpansInFile separates a file that has some secrets from a file of secrets, which gets one location for all.
	maxSpansInFile = 8
	// These limit a report, which must fit in a termination message. A further location of a reported secret matters only to a task
	// that mounts another part of the volume.
	maxReportBytes, maxRepeatedBytes = 1500, 400
)

// readEarlier adds the secrets that earlier tasks have left. The step could read them too.
func (w *workspaces) readEarlier(known *secrets) {
	w.present = map[string]secretfiles.Location{}
	for _, l := range w.earlier {
		for _, m := range w.mounts {
			name, err := filepath.Rel(path.Join("/", m.subPath), path.Join("/", l.Path))
			if err != nil || !filepath.IsLocal(name) {
				continue
			}
			file := filepath.Join(m.dir, name)
			if text := readLocation(file, l); text != "" {
				w.present[file] = l
				for _, reading := range withUnescaped([]string{text}) {
					known.addLocated(reading)
				}
			}
		}
	}
}

// openRegular does not block on a named pipe.
func openRegular(name string) (*os.File, error) {
	if info, err := os.Lstat(name); err != nil || !info.Mode().IsRegular() {
		return nil, errors.Join(err, fs.ErrInvalid)
	}
	return os.OpenFile(name, os.O_RDONLY|syscall.O_NONBLOCK, 0)
}

// readLocation returns the text at l, or "" if the file is gone or has been replaced.
func readLocation(name string, l secretfiles.Location) string {
	file, err := openRegular(name)
	if err != nil {
		return ""
	}
	defer file.Close()
	if checkBefore(file, l.Offset) != l.Check {
		return ""
	}
	return readSpan(file, span{l.Offset, l.Offset + min(l.Length, maxSecretBytes)})
}

func checkBefore(file *os.File, offset int64) uint8 {
	const contextBytes = 16
	return uint8(crc32.ChecksumIEEE([]byte(readSpan(file, span{max(0, offset-contextBytes), offset}))))
}

// A span is a part of a file.
type span struct{ start, end int64 }

// readSpan returns "" if the file ends within s.
func readSpan(file *os.File, s span) string {
	text := make([]byte, s.end-s.start)
	if _, err := file.ReadAt(text, s.start); err != nil {
		return ""
	}
	return string(text)
}

// report returns the locations of the secrets in the files that have changed since a time. Afterwards known cannot mask a log.
func (w *workspaces) report(known *secrets, since time.Time) string {
	for file, l := range w.present {
		if !slices.Contains(known.located, readLocation(file, l)) { // moving a directory does not change the times of its files
			w.allFiles = true
		}
	}
	if w.allFiles {
		since = time.Time{}
	}
	known.useForFiles()
	s := fileSearch{matcher: known.matcher(), buffer: make([]byte, maxPatternBytes+readSize), seed: maphash.MakeSeed(), seen: map[uint64]bool{}}
	for _, m := range w.mounts {
		if !errors.Is(unix.Access(m.dir, unix.W_OK), unix.EROFS) {
			s.searchMount(m, since.Add(-clockError(m.dir)))
		}
	}
	if report := strings.Join(slices.Concat(s.first, s.repeated), " "); report != "" {
		return report
	}
	return secretfiles.None
}

// clockError returns by how much the times in a file system may lag behind this node's clock.
func clockError(dir string) time.Duration {
	var volume unix.Statfs_t
	local := []uint32{unix.EXT4_SUPER_MAGIC, unix.XFS_SUPER_MAGIC, unix.BTRFS_SUPER_MAGIC, unix.TMPFS_MAGIC, unix.OVERLAYFS_SUPER_MAGIC}
	if unix.Statfs(dir, &volume) == nil && slices.Contains(local, uint32(volume.Type)) {
		return time.Second // some store whole seconds
	}
	return 24 * time.Hour // a file server has its own clock, which may even be set to local time
}

// A fileSearch collects the words of a report.
type fileSearch struct {
	matcher *matcher
	buffer  []byte
	seed    maphash.Seed

	seen            map[uint64]bool // the hashes of the reported texts
	first, repeated []string        // the first location of each text, and further ones
	size            int
}

func hasChangedSince(file string, since time.Time) bool {
	var stat unix.Stat_t
	return unix.Lstat(file, &stat) == nil && !time.Unix(stat.Ctim.Unix()).Before(since)
}

// searchMount skips what it cannot read, because the step has the same user.
func (s *fileSearch) searchMount(m mount, since time.Time) {
	_ = filepath.WalkDir(m.dir, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() || !hasChangedSince(name, since) {
			return nil
		}
		if file, err := openRegular(name); err == nil {
			defer file.Close()
			s.searchFile(file, path.Join("/", m.subPath, name[len(m.dir):])[1:])
		}
		if s.size > maxReportBytes {
			return fs.SkipAll
		}
		return nil
	})
}

func (s *fileSearch) searchFile(file *os.File, name string) {
	for _, found := range s.spansIn(file) {
		word := secretfiles.Location{Path: name, Offset: found.start, Length: found.end - found.start, Check: checkBefore(file, found.start)}.String()
		text, size := s.hashOf(file, found), s.size+len(word)+1
		switch {
		case s.size > maxReportBytes:
		case s.seen[text] && size <= maxRepeatedBytes:
			s.repeated, s.size = append(s.repeated, word), size
		case s.seen[text]:
		case size > maxReportBytes:
			s.first, s.size = append(s.first, secretfiles.Unknown), size
		default:
			s.first, s.size, s.seen[text] = append(s.first, word), size, true
		}
	}
}

func (s *fileSearch) hashOf(file *os.File, at span) uint64 {
	return maphash.String(s.seed, readSpan(file, at))
}

// spansIn returns the first span of each secret in a file. Secrets that only whitespace separates, such as the lines of a key, share one.
func (s *fileSearch) spansIn(file *os.File) (spans []span) {
	seen := map[uint64]bool{}
	var open span
	closeSpan := func() {
		if open.end == 0 {
			return
		}
		found := withBase64Around(file, open)
		if text := s.hashOf(file, found); !seen[text] {
			seen[text], spans = true, append(spans, found)
		}
	}
	_ = readInChunks(file, s.buffer, func(text []byte, offset int64) bool { // the step cannot read the rest either
		for start, end := range s.matcher.matches(text) {
			next := span{offset + int64(start), offset + int64(end)}
			isAdjacent := open.end >= next.start || open.end >= offset && strings.Trim(string(text[open.end-offset:start]), whitespace) == ""
			extendsOpenSpan := open.end != 0 && isAdjacent && next.end-open.start <= maxSecretBytes
			if next.end > open.end && !extendsOpenSpan {
				closeSpan()
				open = next
			}
			open.end = max(open.end, next.end)
		}
		return true
	})
	if closeSpan(); len(spans) > maxSpansInFile && spans[len(spans)-1].end-spans[0].start <= maxSecretBytes {
		return []span{{spans[0].start, spans[len(spans)-1].end}}
	}
	return spans
}

// withBase64Around extends s to the base64 text that contains it, if any. A later task can decode only the whole of that text.
func withBase64Around(file *os.File, s span) span {
	const reach, alphabet = 4 << 10, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"
	before, after := readSpan(file, span{max(0, s.start-reach), s.start}), make([]byte, reach)
	n, _ := file.ReadAt(after, s.end) // the file may end earlier
	whole := span{s.start - int64(len(before)-len(strings.TrimRight(before, alphabet))), s.end + int64(n-len(strings.TrimLeft(string(after[:n]), alphabet)))}
	if whole != s && isText(decodeBase64(readSpan(file, whole))) {
		return whole
	}
	return s
}
