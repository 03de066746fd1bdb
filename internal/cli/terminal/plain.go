// Package terminal escapes untrusted text before it is printed to a terminal, and handles the terminal's job control.
//
// Escape sequences in a run's task names or messages could otherwise hide or forge lines.
package terminal

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Plain replaces control characters, bidirectional marks and invalid UTF-8 with Go escapes.
// Characters in allowed, such as "\n\t", are left unchanged.
func Plain(text, allowed string) string {
	var out strings.Builder
	for i := 0; i < len(text); {
		r, size := utf8.DecodeRuneInString(text[i:])
		raw := text[i : i+size]
		i += size
		isInvalid := r == utf8.RuneError && size == 1
		if unicode.IsPrint(r) && !isInvalid || strings.Contains(allowed, raw) {
			out.WriteString(raw)
			continue
		}
		quoted := strconv.Quote(raw)
		out.WriteString(quoted[1 : len(quoted)-1])
	}
	return out.String()
}
