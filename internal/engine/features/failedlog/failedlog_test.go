package failedlog

import (
	"strings"
	"testing"
)

func TestKeptLogIsShortAndValidText(t *testing.T) {
	line := strings.Repeat("x", 999) + "\n"
	for name, c := range map[string]struct{ log, want string }{
		"binary":        {"a\x00b\xff\n", "a\uFFFDb\uFFFD\n"},
		"long lines":    {strings.Repeat(line, 9), strings.Repeat(line, 4)},
		"one long line": {strings.Repeat("€", 2000) + "\nend", strings.Repeat("€", 1364) + "\nend"},
	} {
		if got := lastLines([]byte(c.log)); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
