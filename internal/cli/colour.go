package cli

import (
	"io"
	"os"

	"golang.org/x/term"
)

// useColour reports whether output to out may be coloured.
func useColour(getenv func(string) string, out io.Writer) bool {
	return getenv("NO_COLOR") == "" && getenv("TERM") != "dumb" && isTerminal(out)
}

func isTerminal(out io.Writer) bool {
	file, ok := out.(*os.File)
	return ok && term.IsTerminal(int(file.Fd()))
}
