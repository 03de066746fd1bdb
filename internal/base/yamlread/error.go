package yamlread

import (
	"cmp"
	"fmt"
)

// An Error describes a problem in a YAML or JSON document and how to fix it.
type Error struct {
	Line, Column int    // starting at 1, or 0 if unknown
	Field        string // the field path, such as spec.tasks[1].name; may be empty
	Message      string

	redactedMessage string // what Redacted returns instead of a Message that quotes the input
}

// Error returns the line, the field and the message. It may quote the input.
func (e *Error) Error() string {
	if e.Field == "" {
		return e.withLine(e.Message)
	}
	return e.withLine(e.Field + ": " + e.Message)
}

// Redacted is like Error, but quotes nothing from the input, not even a field name. Use
// it if the reader of the message may not be allowed to see the input.
func (e *Error) Redacted() string { return e.withLine(cmp.Or(e.redactedMessage, e.Message)) }

func (e *Error) withLine(text string) string {
	if e.Line == 0 {
		return text
	}
	return fmt.Sprintf("line %d: %s", e.Line, text)
}
