package jsonscan

import (
	"strconv"
	"time"

	"millrace/wire/internal/input"
)

func (l *Lexer) acceptNull() bool {
	if l.peek() != 'n' {
		return false
	}
	l.skipLiteral("null")
	return true
}

// expectBracket reports whether bracket comes next. If not, it rejects and skips the value.
func (l *Lexer) expectBracket(bracket byte, want string) bool {
	if l.peek() == bracket {
		return true
	}
	l.rejectType(want)
	return false
}

// stringField reads a string. A null leaves dst unchanged.
func (l *Lexer) stringField(dst *input.Span) {
	switch {
	case l.acceptNull():
	case l.peek() == '"':
		*dst = l.readString()
	default:
		l.rejectType("a string")
	}
}

func (l *Lexer) intField(dst *int64) {
	if l.acceptNull() {
		return
	}
	if c := l.peek(); c != '-' && !isDigit(c) {
		l.rejectType("a number")
		return
	}
	s := l.readNumber()
	n, err := strconv.ParseInt(string(l.Data[s.From:s.To]), 10, 64)
	if err != nil && l.Invalid == nil {
		l.Invalid = err
	}
	*dst = n
}

// boolField reads an optional boolean. A null sets dst to false.
func (l *Lexer) boolField(dst *bool) {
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
		l.rejectType("true or false")
	}
}

// timeField validates a timestamp and records in dst whether it is non-null.
func (l *Lexer) timeField(dst *bool) {
	if l.acceptNull() {
		*dst = false
		return
	}
	if l.peek() != '"' {
		l.rejectType("a time")
		return
	}
	s := l.readString()
	if l.Err != nil {
		return
	}
	if _, err := time.Parse(time.RFC3339, string(l.Text(s))); err != nil && l.Invalid == nil {
		l.Invalid = err
	}
	*dst = true
}
