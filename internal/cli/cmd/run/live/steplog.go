package live

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"

	"millrace/internal/base/collect"
	"millrace/internal/cli/terminal"
	"millrace/internal/cli/worktree"
)

const (
	// keptLines is how many of a step's last lines are kept in memory, and keptLineBytes is how much of each.
	keptLines, keptLineBytes = 10, 2 << 10
	// batchBytes is how much text is collected before it is written to the terminal or to a file.
	batchBytes = 32 << 10
	// maxSpoolBytes keeps a step that prints without end from filling the disk.
	maxSpoolBytes = 256 << 20
)

// A stepLog stores a step's log until the step completes. Reading the log again would not do, because a timeout deletes the pod.
type stepLog struct {
	view            *View
	taskRun, prefix string
	spool           spool

	mu        sync.Mutex
	lines     int
	last      []string
	truncated bool // whether a line in last was ever truncated
}

func (s *stepLog) Line(text string) {
	s.spool.add(text)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.lines++; s.lines == 1 {
		s.view.noteActivity()
	}
	if text = terminal.AfterCarriageReturn(text); len(text) > keptLineBytes {
		text, s.truncated = strings.ToValidUTF8(text[:keptLineBytes], "")+"…", true
	}
	if len(s.last) == keptLines {
		s.last = slices.Delete(s.last, 0, 1)
	}
	s.last = append(s.last, strings.Clone(text)) // text may be a small part of a long line
}

// lastLines returns the lines that are kept in memory, safe to print.
func (s *stepLog) lastLines(colour bool) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return collect.Map(s.last, func(line string) string { return terminal.LogLine(line, colour) })
}

// Close prints the whole log of a failed step, and otherwise its last lines.
func (s *stepLog) Close(failed bool) {
	v := s.view
	defer s.spool.close()
	v.steps.Delete(s.taskRun)
	v.noteActivity()
	v.printing.Lock()
	defer v.printing.Unlock()
	defer v.flush()
	remaining := s.lines
	if failed {
		remaining -= s.printSpool()
	}
	last := s.lastLines(v.colour)
	last = last[max(len(last)-remaining, 0):]
	if hidden := remaining - len(last); hidden > 0 {
		v.queue(fmt.Sprintf("-- %searlier lines not shown: %d", s.prefix, hidden))
	}
	if remaining > len(last) || remaining > 0 && s.truncated {
		v.omitted.Store(true)
	}
	for _, line := range last {
		v.queue(s.prefix + line)
	}
}

// printSpool prints the stored lines until the user interrupts, and returns how many it has printed.
func (s *stepLog) printSpool() (printed int) {
	for reader := bufio.NewReader(s.spool.reader()); ; printed++ {
		line, err := reader.ReadString('\n')
		select {
		case <-s.view.done:
			return printed
		default:
		}
		if err != nil {
			return printed
		}
		s.view.queue(s.prefix + terminal.LogLine(strings.TrimSuffix(line, "\n"), s.view.colour))
	}
}

// An echoedLog prints a step's lines as they arrive.
type echoedLog struct {
	view   *View
	prefix string
}

func (e echoedLog) Line(text string) {
	e.view.printing.Lock()
	defer e.view.printing.Unlock()
	e.view.queue(e.prefix + terminal.LogLine(text, e.view.colour))
}

func (e echoedLog) Close(bool) {
	e.view.noteActivity()
	e.view.printing.Lock()
	defer e.view.printing.Unlock()
	e.view.flush()
}

// queue adds a line to the next write, because each write also redraws the frame. The caller holds v.printing.
func (v *View) queue(line string) {
	if v.queued = append(append(v.queued, line...), '\n'); len(v.queued) >= batchBytes {
		v.flush()
	}
}

func (v *View) flush() {
	if len(v.queued) > 0 {
		_, _ = v.screen.Write(v.queued) // a closed terminal also sends SIGHUP
		v.queued = v.queued[:0]
	}
}

// A spool stores the start of a log, as much as fits: a short log in memory, and a long one in a temporary file.
type spool struct {
	file   *os.File // already unlinked, so it disappears when the process exits
	size   int64    // of the file's valid content
	buffer []byte   // follows the file's content
	full   bool
}

func (s *spool) add(line string) {
	if s.full {
		return
	}
	if s.buffer = append(append(s.buffer, line...), '\n'); len(s.buffer) < batchBytes {
		return
	}
	if s.file == nil {
		s.file = worktree.UnlinkedFile()
	}
	if s.full = s.file == nil || s.size >= maxSpoolBytes; s.full {
		return
	}
	if _, err := s.file.Write(s.buffer); err != nil {
		s.full = true
		return
	}
	s.size, s.buffer = s.size+int64(len(s.buffer)), s.buffer[:0]
}

func (s *spool) reader() io.Reader {
	return io.MultiReader(io.NewSectionReader(s.file, 0, s.size), bytes.NewReader(s.buffer))
}

func (s *spool) close() {
	if s.file != nil {
		_ = s.file.Close() // its content is no longer needed
	}
}
