package live

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode"

	"millrace/internal/cli/terminal"
)

func TestPrintableKeepsOnlyTextAndColours(t *testing.T) {
	for line, want := range map[string]string{
		"a\tb\r":                    "a    b",
		"10%\r100%":                 "100%",
		"\x1b[1;31m\x1b[Kerror":     "\x1b[1;31merror\x1b[m",
		"\x1b[?1049h\x1b[2J\x1b[Hx": "x",
		"\x1bc\x1b]52;c;eA==\a\xff": `\x1bc\x1b]52;c;eA==\a\xff`,
	} {
		if got := terminal.LogLine(line, true); got != want {
			t.Errorf("%q: got %q, want %q", line, got, want)
		}
	}
}

func FuzzPrintableLeavesNoControlCharacter(f *testing.F) {
	f.Add("\x1b\x1b[0m[2J\u009b")
	f.Fuzz(func(t *testing.T, line string) {
		if got := terminal.LogLine(line, false); strings.ContainsFunc(got, unicode.IsControl) {
			t.Errorf("got %q", got)
		}
	})
}

func TestFailedLogWithoutDiskSpaceKeepsBothEndsAndSaysSo(t *testing.T) {
	out, err := os.Create(filepath.Join(t.TempDir(), "out"))
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	for _, variable := range []string{"XDG_CACHE_HOME", "HOME", "TMPDIR"} {
		t.Setenv(variable, out.Name()) // not a directory
	}
	view := NewView(&Screen{out: out}, false)
	step := &stepLog{view: view, prefix: "[s] "}
	for i := range 10000 {
		step.Line(fmt.Sprintf("%07d", i))
	}
	step.Close(true)
	text, err := os.ReadFile(out.Name())
	if err != nil || !view.Omitted() || !strings.HasPrefix(string(text), "[s] 0000000\n") || !strings.HasSuffix(string(text), "[s] 0009999\n") ||
		!strings.Contains(string(text), "[s] 0004095\n-- [s] earlier lines not shown: 5894\n[s] 0009990\n") {
		t.Errorf("%v, omitted = %t, and the output ends with:\n%s", err, view.Omitted(), text[max(len(text)-200, 0):])
	}
}
