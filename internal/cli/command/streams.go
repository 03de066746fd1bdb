// Package command holds what every command needs: its streams, its signals, and the errors that select its exit code.
package command

import (
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/term"

	"millrace/internal/cli/terminal"
)

// Streams connects a command to the user.
type Streams struct {
	In       io.Reader
	Out, Err io.Writer
	Getenv   func(string) string
}

// Printf prints a message on s.Err. It escapes control characters, because messages and file names can come from a pod.
func (s Streams) Printf(format string, args ...any) {
	_, _ = io.WriteString(s.Err, terminal.Plain(fmt.Sprintf(format, args...), "\n")) // there is nowhere else to report the error
}

// Println is like Printf, for one line of words.
func (s Streams) Println(words ...string) {
	s.Printf("%s\n", terminal.Plain(strings.Join(words, " "), ""))
}

// Warn prints each warning on its own line, after "millrace: warning:".
func (s Streams) Warn(warnings ...string) {
	for _, warning := range warnings {
		s.Println("millrace: warning:", warning)
	}
}

// Colour reports whether the output may be coloured.
func (s Streams) Colour() bool {
	return s.Getenv("NO_COLOR") == "" && s.Getenv("TERM") != "dumb" && IsTerminal(s.Out)
}

// Keyboard returns s.In if it is a terminal, and otherwise nil.
func (s Streams) Keyboard() *os.File {
	if file, ok := s.In.(*os.File); ok && IsTerminal(file) {
		return file
	}
	return nil
}

// IsTerminal reports whether out is a terminal. It is false for a writer that only wraps one.
func IsTerminal(out io.Writer) bool {
	file, ok := out.(*os.File)
	return ok && term.IsTerminal(int(file.Fd()))
}

// TerminalSize returns zeros if out is not a terminal.
func TerminalSize(out io.Writer) (width, height int) {
	if file, ok := out.(*os.File); ok {
		if width, height, err := term.GetSize(int(file.Fd())); err == nil {
			return width, height
		}
	}
	return 0, 0
}
