// Package testterminal runs a command in a pseudo-terminal, and interprets its output with a terminal emulator.
package testterminal

import (
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"charm.land/cvt"
	"github.com/charmbracelet/x/ansi"
	"github.com/creack/pty"
)

// patience is how long a test waits for the screen. It is long, so that a busy machine does not fail the test.
const patience = 3 * time.Minute

// A Terminal is the controlling terminal of one command.
type Terminal struct {
	tb     testing.TB
	cmd    *exec.Cmd
	master *os.File
	closed chan struct{} // closed when all output has been interpreted

	mu          sync.Mutex
	emulator    *cvt.Emulator
	raw         strings.Builder
	interpreted int // how many bytes of raw the emulator has received
}

// Start starts cmd in a terminal of the given size, which becomes each of cmd's standard streams that is nil. The command is killed when the test ends.
func Start(tb testing.TB, cmd *exec.Cmd, columns, rows int) *Terminal {
	tb.Helper()
	t := &Terminal{tb: tb, cmd: cmd, closed: make(chan struct{}), emulator: cvt.NewEmulator(columns, rows)}
	var err error
	t.master, err = pty.StartWithSize(cmd, &pty.Winsize{Cols: uint16(columns), Rows: uint16(rows)})
	t.must(err)
	go func() { _, _ = io.Copy(io.Discard, t.emulator) }() // the emulator blocks until its replies to queries are read
	go func() {
		defer close(t.closed)
		_, _ = io.Copy(output{t}, t.master) // the copy ends with EIO when the command exits
	}()
	tb.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		_ = t.master.Close()
		if replies, ok := t.emulator.InputPipe().(io.Closer); ok {
			_ = replies.Close()
		}
	})
	return t
}

type output struct{ *Terminal }

func (o output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.raw.Write(p)
	// The live view turns wrapping off while it draws a frame. Wait for the whole frame, so that a test never sees or resizes a part of it.
	pending := o.raw.String()[o.interpreted:]
	if strings.LastIndex(pending, ansi.ResetModeAutoWrap) > strings.LastIndex(pending, ansi.SetModeAutoWrap) {
		return len(p), nil
	}
	o.interpreted += len(pending)
	_, err := o.emulator.WriteString(pending)
	return len(p), err
}

func (t *Terminal) must(err error) {
	t.tb.Helper()
	if err != nil {
		t.tb.Fatal(err)
	}
}

// Text returns the scrollback and the screen, without colours and trailing spaces. It ends with a newline.
func (t *Terminal) Text() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	lines := make([]string, 0, t.emulator.ScrollbackLen()+t.emulator.Height())
	for _, line := range t.emulator.Scrollback().Lines() {
		lines = append(lines, line.String())
	}
	lines = append(lines, strings.Split(t.emulator.String(), "\n")...)
	for i := range lines {
		lines[i] = strings.TrimRight(lines[i], " ")
	}
	return strings.TrimRight(strings.Join(lines, "\n"), "\n") + "\n"
}

// Raw returns the bytes that the command has written.
func (t *Terminal) Raw() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.raw.String()
}

// Await waits until Text contains all the parts in order, and returns that text.
func (t *Terminal) Await(parts ...string) string {
	t.tb.Helper()
	for deadline, exited := time.After(patience), false; ; {
		text := t.Text()
		rest, found := text, true
		for i := 0; i < len(parts) && found; i++ {
			_, rest, found = strings.Cut(rest, parts[i])
		}
		if found {
			return text
		} else if exited {
			t.tb.Fatalf("the terminal does not show %q:\n%s", parts, text)
		}
		select {
		case <-time.After(25 * time.Millisecond):
		case <-t.closed:
			exited = true
		case <-deadline:
			exited = true
		}
	}
}

// Type sends keys to the command.
func (t *Terminal) Type(keys string) {
	t.tb.Helper()
	_, err := t.master.WriteString(keys)
	t.must(err)
}

// Resize changes the size of the window.
func (t *Terminal) Resize(columns, rows int) {
	t.tb.Helper()
	t.mu.Lock()
	defer t.mu.Unlock()
	t.emulator.Resize(columns, rows)
	t.must(pty.Setsize(t.master, &pty.Winsize{Cols: uint16(columns), Rows: uint16(rows)}))
}

// Wait waits for the command to exit, and returns its exit code and the final Text.
func (t *Terminal) Wait() (code int, text string) {
	t.tb.Helper()
	select {
	case <-t.closed:
	case <-time.After(patience):
		t.tb.Fatalf("the command has not exited:\n%s", t.Text())
	}
	_ = t.cmd.Wait()
	return t.cmd.ProcessState.ExitCode(), t.Text()
}
