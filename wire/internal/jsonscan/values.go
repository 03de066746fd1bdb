package jsonscan

import (
	"strconv"
	"time"

	"millrace/wire/internal/input"
)

func (l *Lexer) consumeIfNull() bool {
	if l.peek() != 'n' {
		return false
	}
	l.skipLiteral("null")
	return true
}

// expectBracket reports whether bracket comes next. If not, it skips the value and marks the
// current object invalid.
func (l *Lexer) expectBracket(bracket byte, expectedType string) bool {
	if l.peek() == bracket {
		return true
	}
	l.rejectWrongType(expectedType)
	return false
}

// readStringField reads a string. A null leaves dst unchanged.
func (l *Lexer) readStringField(dst *input.Span) {
	switch {
	case l.consumeIfNull():
	case l.peek() == '"':
		*dst = l.readString()
	default:
		l.rejectWrongType("a string")
	}
}

func (l *Lexer) readIntField(dst *int64) {
	if l.consumeIfNull() {
		return
	}
	if c := l.peek(); c != '-' && !isDigit(c) {
		l.rejectWrongType("a number")
		return
	}
	s := l.readNumber()
	n, err := strconv.ParseInt(string(l.Data[s.From:s.To]), 10, 64)
	if err != nil && l.Invalid == nil {
		l.Invalid = err
	}
	*dst = n
}

// readBoolField reads an optional boolean. A null sets dst to false.
func (l *Lexer) readBoolField(dst *bool) {
	switch l.peek() {
	case 'n':
		l.skipLiteral("null")
		*dst = false
	case 't':
		l.skipLiteral("true")
		*dst = true
	case 'f':
		l.skipLiteral("false")
		*dst = false
	default:
		l.rejectWrongType("true or false")
	}
}

// readTimeField validates a timestamp and records in dst whether it is non-null.
func (l *Lexer) readTimeField(isSet *bool) {
	if l.consumeIfNull() {
		*isSet = false
		return
	}
	if l.peek() != '"' {
		l.rejectWrongType("a time")
		return
	}
	s := l.readString()
	if l.Err != nil {
		return
	}
	if _, err := time.Parse(time.RFC3339, string(l.Text(s))); err != nil && l.Invalid == nil {
		l.Invalid = err
	}
	*isSet = true
}
