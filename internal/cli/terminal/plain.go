// Package terminal escapes untrusted text before it is printed to a terminal, and handles the terminal's job control.
//
// Escape sequences in a run's task names or messages could otherwise hide or forge lines.
package terminal

import (
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/charmbracelet/x/ansi"
)

// Plain replaces control characters, bidirectional marks and invalid UTF-8 with Go escapes.
// Characters in allowed, such as "\n\t", are left unchanged.
func Plain(text, allowed string) string {
	var out strings.Builder
	for i := 0; i < len(text); {
		r, size := utf8.DecodeRuneInString(text[i:])
		raw := text[i : i+size]
		i += size
		if unicode.IsPrint(r) && !(r == utf8.RuneError && size == 1) || strings.Contains(allowed, raw) {
			out.WriteString(raw)
			continue
		}
		quoted := strconv.Quote(raw)
		out.WriteString(quoted[1 : len(quoted)-1])
	}
	return out.String()
}

var controlSequence = regexp.MustCompile(`\x1b\[[0-9;:?]*[A-Za-z]`)

// LogLine makes a log line safe to print. It drops the text that a carriage return overwrites, and control sequences, except
// for colours if colour is true. It escapes all other control characters.
func LogLine(line string, colour bool) string {
	line = strings.ReplaceAll(AfterCarriageReturn(line), "\t", "    ")
	var out strings.Builder
	end, reset := 0, ""
	for _, match := range controlSequence.FindAllStringIndex(line, -1) {
		out.WriteString(Plain(line[end:match[0]], ""))
		if sequence := line[match[0]:match[1]]; colour && strings.HasSuffix(sequence, "m") && !strings.Contains(sequence, "?") {
			out.WriteString(sequence)
			reset = ansi.ResetStyle
		}
		end = match[1]
	}
	return out.String() + Plain(line[end:], "") + reset
}

// AfterCarriageReturn returns the text of a line that a terminal would leave visible.
func AfterCarriageReturn(line string) string {
	line = strings.TrimRight(line, "\r")
	return line[strings.LastIndexByte(line, '\r')+1:]
}
