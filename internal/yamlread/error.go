package yamlread

import (
	"cmp"
	"fmt"
)

// An Error is a problem in a document, with its fix.
type Error struct {
	Line, Column int    // starting at 1, or 0 if unknown
	Field        string // such as spec.tasks[1].name, or empty
	Message      string

	redacted string // replaces a Message that quotes the input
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
func (e *Error) Redacted() string { return e.withLine(cmp.Or(e.redacted, e.Message)) }

func (e *Error) withLine(text string) string {
	if e.Line == 0 {
		return text
	}
	return fmt.Sprintf("line %d: %s", e.Line, text)
}
