package yamlread

import (
	"bytes"
	"regexp"
	"strconv"
	"strings"
)

var parserErrorPattern = regexp.MustCompile(`(?s)^(?:yaml: )?(?:line (\d+): )?(.{0,200})`)

// commonMistakes are causes of syntax errors that the parser's messages do not name.
var commonMistakes = []struct { //nolint:gochecknoglobals // a constant table
	linePattern *regexp.Regexp
	fix         string
}{
	{regexp.MustCompile("^```"), "remove the Markdown code fence"},
	{regexp.MustCompile(`^ *\t`), "indent with spaces, not tabs"},
	{regexp.MustCompile(`(^ *-?|:)\x{a0}`), "replace the no-break space with a plain space"},
}

func syntaxError(err error, text []byte) *Error {
	parts := parserErrorPattern.FindStringSubmatch(err.Error())
	line, _ := strconv.Atoi(parts[1])
	if strings.HasPrefix(parts[2], "exceeded max depth") {
		return tooDeepError(line)
	}
	e := &Error{Line: line, Message: "invalid YAML: " + parts[2], redactedMessage: "invalid YAML: check the syntax"}
	if at, fix := findMistakeNear(line, text); fix != "" {
		e.Line, e.Message = at, e.Message+": "+fix
	}
	return e
}

// findMistakeNear looks for one of commonMistakes on the reported line. It also checks the adjacent
// lines, because the parser's line number can be off by one.
func findMistakeNear(reported int, text []byte) (number int, fix string) {
	for line := range bytes.Lines(text) {
		if number++; number > reported+1 {
			break
		}
		for _, mistake := range commonMistakes {
			if number >= reported-1 && mistake.linePattern.Match(line[:min(len(line), 200)]) {
				return number, mistake.fix
			}
		}
	}
	return 0, ""
}
