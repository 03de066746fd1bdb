package describe

import (
	"io"
	"strings"
	"sync"

	"github.com/charmbracelet/x/ansi"
)

// A display draws frames on a terminal's alternate screen, which has no scrollback. It is safe for
// concurrent use.
type display struct {
	out io.Writer

	mu    sync.Mutex
	frame []string // the lines on the alternate screen; nil while the main screen is shown
}

// draw replaces the previous frame in a single write, to avoid flicker. It erases one line at a time, because erasing the whole
// screen makes tmux and some terminals copy the screen to the scrollback.
func (d *display) draw(lines []string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	var text strings.Builder
	if d.frame == nil {
		text.WriteString(ansi.SetModeAltScreenSaveCursor)
	}
	text.WriteString(ansi.CursorHomePosition)
	for _, line := range lines {
		text.WriteString(ansi.EraseEntireLine + line + "\n")
	}
	text.WriteString(ansi.EraseScreenBelow)
	d.frame = append([]string{}, lines...)
	_, err := io.WriteString(d.out, text.String())
	return err
}

// leave returns to the main screen until the next draw. It returns the frame that was shown, if any.
func (d *display) leave() (frame []string, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.leaveLocked()
}

func (d *display) leaveLocked() (frame []string, err error) {
	if frame, d.frame = d.frame, nil; frame != nil {
		_, err = io.WriteString(d.out, ansi.ResetModeAltScreenSaveCursor)
	}
	return frame, err
}
