package failedlog

import (
	"strings"
	"testing"
)

func TestKeptLogIsShortAndValidText(t *testing.T) {
	line := strings.Repeat("x", 499) + "\n"
	for name, c := range map[string]struct{ log, want string }{
		"binary":        {"a\x00b\xff\n", "a\uFFFDb\uFFFD\n"},
		"long lines":    {strings.Repeat(line, 9), strings.Repeat(line, 8)},
		"many lines":    {strings.Repeat("a\n", 99), strings.Repeat("a\n", 50)},
		"one long line": {"cause\n" + strings.Repeat("€", 2000) + "\nend", "cause\n" + strings.Repeat("€", 83) + " … " + strings.Repeat("€", 83) + "\nend"},
	} {
		if got := lastLines([]byte(c.log)); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
