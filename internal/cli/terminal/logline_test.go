package terminal

import (
	"regexp"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"
)

func TestOnlyTheColoursOfAStepPass(t *testing.T) {
	for line, want := range map[string]string{
		"\x1b[2J\x1b]0;EVIL\a\r\x1b[K-- TaskRun has succeeded": "-- TaskRun has succeeded",
		"\x1b[1;31mred":                        "\x1b[1;31mred\x1b[m",
		"\x1b[8mhidden":                        "hidden",
		"\x1b[5;08;32mx":                       "\x1b[32mx\x1b[m",
		"\x1b[38;5;8;48;2;5;6;8;8mx":           "\x1b[38;5;8;48;2;5;6;8mx\x1b[m",
		"\x1b[38:2::1:2:3mx":                   "\x1b[38:2::1:2:3mx\x1b[m",
		"a\x1b(B\x1b[m":                        "a\x1b[m\x1b[m",
		"\x1b]8;;http://a\x1b\\text\x1b]8;;\a": "text",
		"\x1b]52;c;eA==\a":                     `\x1b]52;c;eA==\a`,
		"a\b\u009b2J\x9b2J\x1b[":               `a\b\u009b2J\x9b2J\x1b[`,
		"10%\r100%\r\x1b[K":                    "100%",
		"a\tb\u00a0c\r":                        "a\tb\u00a0c",
	} {
		if got := StepOutput(line, true); got != want {
			t.Errorf("%q becomes %q, want %q", line, got, want)
		}
	}
}

func FuzzStepOutput(f *testing.F) {
	for _, seed := range []string{"\x1b[38;5;1;8mx", "\x1b\x1b[K[2J", "\x1b]8;;\a\r", "\xc2\x1b[K\x9b", "\x1b[38;8m"} {
		f.Add(seed)
	}
	colour, colourValue := regexp.MustCompile(`\x1b\[([0-9;:]*)m`), regexp.MustCompile(`^[345]8;(5;\d+|2;\d+;\d+;\d+);`)
	f.Fuzz(func(t *testing.T, line string) {
		got := StepOutput(line, true)
		hidden := func(r rune) bool { return !unicode.IsGraphic(r) && r != '\t' }
		if text := colour.ReplaceAllString(got, ""); !utf8.ValidString(text) || strings.ContainsFunc(text, hidden) || text != StepOutput(line, false) {
			t.Errorf("%q becomes %q", line, got)
		}
		for _, match := range colour.FindAllStringSubmatch(got, -1) {
			for rest := match[1] + ";"; rest != ""; {
				if value := colourValue.FindString(rest); value != "" {
					rest = rest[len(value):]
					continue
				}
				var code string
				code, rest, _ = strings.Cut(rest, ";")
				if code = strings.TrimLeft(code, "0"); code == "5" || code == "6" || code == "8" || !strings.HasSuffix(got, "\x1b[m") {
					t.Errorf("%q becomes %q", line, got)
				}
			}
		}
	})
}
