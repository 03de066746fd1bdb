//go:build e2e

package e2e

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// A terminal is a pseudo-terminal of 100 columns in which one command runs.
type terminal struct {
	t      *testing.T
	cmd    *exec.Cmd
	master *os.File
	closed chan struct{}
	seen   int // the length of the screen text that expect has consumed

	mu     sync.Mutex
	output strings.Builder
}

func startInTerminal(t *testing.T, cmd *exec.Cmd) *terminal {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	master, err := os.OpenFile("/dev/ptmx", os.O_RDWR|syscall.O_NOCTTY, 0)
	must(err)
	t.Cleanup(func() { _ = master.Close() })
	fd := int(master.Fd())
	must(unix.IoctlSetPointerInt(fd, unix.TIOCSPTLCK, 0))
	must(unix.IoctlSetWinsize(fd, unix.TIOCSWINSZ, &unix.Winsize{Row: 40, Col: 100}))
	number, err := unix.IoctlGetInt(fd, unix.TIOCGPTN)
	must(err)
	slave, err := os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|syscall.O_NOCTTY, 0)
	must(err)
	defer slave.Close()
	cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = slave, slave, slave, &syscall.SysProcAttr{Setsid: true, Setctty: true}
	must(cmd.Start())
	term := &terminal{t: t, cmd: cmd, master: master, closed: make(chan struct{})}
	go func() {
		_, _ = io.Copy(term, master) // the copy ends with EIO when the command exits
		close(term.closed)
	}()
	return term
}

func (term *terminal) Write(p []byte) (int, error) {
	term.mu.Lock()
	defer term.mu.Unlock()
	return term.output.Write(p)
}

// invisible matches output that does not stay on the screen: the live view's frames, which are drawn with line wrapping turned off, the
// progress bar, escape sequences and carriage returns.
var invisible = regexp.MustCompile(`(?s:\x1b\[\?7l.*?(\x1b\[\?7h|$))|\rUploading [^\r]*|\x1b\[[0-9;?]*[A-Za-z]|\r`)

// screen returns the text that the user has seen.
func (term *terminal) screen() string {
	term.mu.Lock()
	defer term.mu.Unlock()
	return invisible.ReplaceAllString(term.output.String(), "")
}

// answer waits until prompt appears, and types keys.
func (term *terminal) answer(prompt, keys string) {
	term.t.Helper()
	for deadline := time.Now().Add(patience); ; time.Sleep(20 * time.Millisecond) {
		exited := false
		select {
		case <-term.closed:
			exited = true
		default:
		}
		screen := term.screen()
		if i := strings.Index(screen[min(term.seen, len(screen)):], prompt); i >= 0 {
			term.seen += i + len(prompt)
			break
		} else if time.Now().After(deadline) || exited {
			term.t.Fatalf("%q did not appear:\n%s", prompt, screen)
		}
	}
	if _, err := term.master.WriteString(keys); err != nil {
		term.t.Fatal(err)
	}
}

// exit waits for the command, and returns its exit code and the screen.
func (term *terminal) exit() (code int, screen string) {
	_ = term.cmd.Wait()
	<-term.closed
	return term.cmd.ProcessState.ExitCode(), term.screen()
}
