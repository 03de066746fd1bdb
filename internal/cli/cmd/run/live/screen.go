package live

import (
	"io"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/charmbracelet/x/ansi"
	"golang.org/x/term"

	"millrace/internal/cli/terminal"
)

// A Screen keeps a frame below the text that is written to a terminal. It is safe for concurrent use.
//
// Between writes, the cursor rests on an empty line above the frame. So the Screen need not know how the terminal has rewrapped
// the frame after a resize, and keys that the user types damage nothing. No terminal mode stays changed, and no input is read.
type Screen struct {
	out         *os.File
	stopHandler func()

	mu    sync.Mutex
	frame []string
	shown bool // whether the frame is on the terminal
}

// NewScreen returns a Screen for the terminal out. Call Close before the process exits, and not earlier: Ctrl-Z has no effect afterwards.
func NewScreen(out *os.File) *Screen {
	s := &Screen{out: out}
	s.stopHandler = terminal.OnSuspend(&s.mu, func() {
		s.frame = nil
		_ = s.update("") // there is nowhere to report a broken terminal
	})
	return s
}

// Close erases the frame. The lines that Write has printed stay on the terminal.
func (s *Screen) Close() {
	s.stopHandler()
	s.draw(nil)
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
	if terminal.InBackground(s.out) { // the shell owns the cursor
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
