package describe

import (
	"fmt"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"

	"millrace/internal/cli/terminal"
)

// A colour holds the parameters of an SGR escape sequence.
type colour string

const (
	noColour colour = ""
	bold     colour = "1"
	dim      colour = "2"
	red      colour = "31"
	green    colour = "32"
	yellow   colour = "33"
	cyan     colour = "36"
)

// plain makes text from the cluster safe to print on one line.
func plain(text string) string {
	return terminal.Plain(strings.ReplaceAll(strings.ReplaceAll(strings.TrimSpace(text), "\n", " "), "\t", " "), "")
}

// columns returns the width of text on a terminal.
func columns(text string) int { return ansi.StringWidth(text) }

// splitAt splits text, which has no escape sequences, after at most n columns.
func splitAt(text string, n int) (head, tail string) {
	head = ansi.Truncate(text, max(n, 0), "")
	return head, text[len(head):]
}

func truncate(text string, n int) string { return ansi.Truncate(text, max(n, 1), "…") }

// truncateMiddle keeps both ends of a name, because similar names often differ only at the end.
func truncateMiddle(text string, n int) string {
	excess := columns(text) - n
	if excess <= 0 {
		return text
	}
	head, tail := splitAt(text, (n-1)/2)
	_, tail = splitAt(tail, excess+2)
	return truncate(head+"…"+tail, n)
}

func pad(text string, n int) string { return text + strings.Repeat(" ", max(0, n-columns(text))) }

// wrap breaks text at spaces into lines of at most n columns, and truncates it after maxLines.
func wrap(text string, n, maxLines int) []string {
	var lines []string
	for n = max(n, 2); text != ""; {
		if len(lines) == maxLines-1 {
			return append(lines, truncate(text, n))
		}
		head, tail := splitAt(text, n)
		if i := strings.LastIndex(head, " "); i > 0 && tail != "" && tail[0] != ' ' {
			head, tail = text[:i], text[i:]
		}
		lines, text = append(lines, strings.TrimRight(head, " ")), strings.TrimLeft(tail, " ")
	}
	return lines
}

// duration formats a number of seconds in at most two units.
func duration(seconds int64) string {
	const minute, hour, day = 60, 60 * 60, 24 * 60 * 60
	switch {
	case seconds < minute:
		return fmt.Sprintf("%ds", max(seconds, 0))
	case seconds < hour:
		return fmt.Sprintf("%dm%02ds", seconds/minute, seconds%minute)
	case seconds < day:
		return fmt.Sprintf("%dh%02dm", seconds/hour, seconds%hour/minute)
	case seconds < 100*day:
		return fmt.Sprintf("%dd%02dh", seconds/day, seconds%day/hour)
	default:
		return fmt.Sprintf("%dd", seconds/day)
	}
}

func between(start, end time.Time) string { return duration(end.Unix() - start.Unix()) }
