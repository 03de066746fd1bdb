package local

import (
	"bufio"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"
)

func TestShellOpensOnceAfterAllOutputOfTheStep(t *testing.T) {
	const pause, shell, gap = "T no newline" + pauseMessage + " after exit code 2\n", "SHELL\n", 400 * time.Millisecond
	for name, c := range map[string]struct {
		writes []string // each is followed by gap
		want   string
	}{
		"in order":       {[]string{"T FAIL\n" + pause, "", "T resumed\n"}, "T FAIL\n" + pause + shell + "T resumed\n"},
		"overtaken":      {[]string{pause + "T 1\n", "T 2\nT FA", "IL\n", "", "T resumed\n"}, "T 1\nT 2\nT FAIL\n" + pause + shell + "T resumed\n"},
		"dropped stream": {[]string{pause + "T 1\nT par"}, "T 1\n" + pause + shell + "T par"},
		"never quiet": {
			strings.SplitAfter(pause+strings.Repeat("T tick\n", 10), "\n"),
			strings.Repeat("T tick\n", 8) + pause + shell + strings.Repeat("T tick\n", 2),
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			stream, container := io.Pipe()
			go func() {
				defer container.Close()
				for _, text := range c.writes {
					_, _ = io.WriteString(container, text)
					time.Sleep(gap)
				}
			}()
			var screen strings.Builder
			log := bufio.NewReader(iotest.HalfReader(newPauseReader(stream, func() { screen.WriteString(shell) })))
			for err := error(nil); err == nil; {
				var line string
				line, err = log.ReadString('\n')
				screen.WriteString(line)
			}
			if screen.String() != c.want {
				t.Errorf("%s: got\n%s\nwant\n%s", name, &screen, c.want)
			}
		})
	}
}
