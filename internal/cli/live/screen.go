package live

import (
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"syscall"

	"github.com/charmbracelet/x/ansi"
	"golang.org/x/sys/unix"
	"golang.org/x/term"
)

// A Screen keeps a frame below the text that is written to a terminal. It is safe for concurrent use.
//
// Between writes, the cursor rests on an empty line above the frame. So the Screen need not know how the terminal has rewrapped
// the frame after a resize, and keys that the user types damage nothing. No terminal mode stays changed, and no input is read.
type Screen struct {
	out       *os.File
	suspended chan os.Signal

	mu    sync.Mutex
	frame []string
	shown bool // whether the frame is on the terminal
}

// NewScreen returns a Screen for the terminal out. Call Close before the process exits, and not earlier: Ctrl-Z has no effect afterwards.
func NewScreen(out *os.File) *Screen {
	s := &Screen{out: out, suspended: make(chan os.Signal, 1)}
	// Without a shell with job control, as under ssh -t, nothing would resume a suspended process.
	if session, err := unix.Getsid(0); err == nil && session != syscall.Getpgrp() && !signal.Ignored(syscall.SIGTSTP) {
		signal.Notify(s.suspended, syscall.SIGTSTP)
	}
	go func() {
		for range s.suspended {
			s.suspend()
		}
	}()
	return s
}

// Close removes the frame.
func (s *Screen) Close() {
	signal.Stop(s.suspended)
	close(s.suspended)
	s.draw(nil)
}

// suspend removes the frame, and stops the process until the shell resumes it.
func (s *Screen) suspend() {
	s.mu.Lock() // hold the lock until SIGCONT, because SIGSTOP is asynchronous
	defer s.mu.Unlock()
	s.frame = nil
	_ = s.update("") // there is nowhere to report a broken terminal
	continued := make(chan os.Signal, 1)
	signal.Notify(continued, syscall.SIGCONT)
	defer signal.Stop(continued)
	if syscall.Kill(os.Getpid(), syscall.SIGSTOP) == nil {
		<-continued
	}
}

// InBackground reports whether the process is a background job of the terminal. Such a job must not draw on the terminal or read from it.
func InBackground(terminal *os.File) bool {
	group, err := unix.IoctlGetInt(int(terminal.Fd()), unix.TIOCGPGRP)
	return err == nil && group != syscall.Getpgrp()
}

// Write prints whole lines above the frame, where they stay in the scrollback.
func (s *Screen) Write(text []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(text), s.update(string(text))
}

// size returns the room for a frame. It leaves out the cursor's line, one line of text, and the last column, where terminals disagree about wrapping.
func (s *Screen) size() (width, height int) {
	width, height, _ = term.GetSize(int(s.out.Fd())) // zeros leave no room
	return max(width-1, 0), max(height-2, 0)
}

// draw replaces the frame. Apart from colours, the lines must have no control characters.
func (s *Screen) draw(frame []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !slices.Equal(frame, s.frame) || s.shown != (len(frame) > 0) {
		s.frame = frame
		_ = s.update("") // a closed terminal also sends SIGHUP
	}
}

// update prints text and then the frame, in a single write to avoid flicker.
func (s *Screen) update(text string) error {
	width, height := s.size()
	frame := s.frame[:min(len(s.frame), height)]
	if InBackground(s.out) { // the shell owns the cursor
		frame, s.shown = nil, false
	}
	var out strings.Builder
	if s.shown && (text != "" || len(frame) == 0) {
		// Erase from the second column, because tmux copies the screen to the scrollback if it is erased from the top left corner.
		out.WriteString("\r" + ansi.EraseLineRight + ansi.CursorForward(1) + ansi.EraseScreenBelow + "\r")
		out.WriteString(ansi.SetModeAutoWrap) // Ctrl-C discards pending output, which may have been the end of a frame
	}
	out.WriteString(text)
	if s.shown = len(frame) > 0; s.shown {
		if text != "" && !strings.HasSuffix(text, "\n") {
			out.WriteString("\n")
		}
		// Turn wrapping off, because the terminal may draw a character wider than expected.
		out.WriteString(ansi.ResetModeAutoWrap + "\r" + ansi.EraseLineRight)
		for _, line := range frame {
			out.WriteString("\r\n" + ansi.EraseLineRight + ansi.Truncate(line, width, "…"))
		}
		out.WriteString(ansi.EraseScreenBelow + "\r" + ansi.CursorUp(len(frame)) + ansi.SetModeAutoWrap)
	}
	if out.Len() == 0 {
		return nil
	}
	_, err := io.WriteString(s.out, out.String())
	return err
}
