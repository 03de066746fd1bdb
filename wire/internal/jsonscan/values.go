package jsonscan

import (
	"strconv"
	"time"

	"millrace/wire/internal/input"
)

// expectBracket reports whether bracket comes next. If not, it skips the value and marks the
// current object invalid.
func (s *Scanner) expectBracket(bracket byte, expectedType string) bool {
	if s.Peek() == bracket {
		return true
	}
	s.rejectWrongType(expectedType)
	return false
}

// readString consumes a string and returns the position of its contents.
func (s *Scanner) readString() input.Span {
	quoted, isPlain := s.Quoted()
	return input.Span{From: s.Pos - len(quoted) + 1, To: s.Pos - 1, Escaped: !isPlain}
}

// readStringField reads a string. A null leaves dst unchanged.
func (s *Scanner) readStringField(dst *input.Span) {
	switch {
	case s.Null():
	case s.Peek() == '"':
		*dst = s.readString()
	default:
		s.rejectWrongType("a string")
	}
}

func (s *Scanner) readIntField(dst *int64) {
	if s.Null() {
		return
	}
	if c := s.Peek(); c != '-' && !isDigit(c) {
		s.rejectWrongType("a number")
		return
	}
	n, err := strconv.ParseInt(string(s.Value()), 10, 64)
	s.In.Reject(err)
	*dst = n
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

// readBoolField reads an optional boolean. A null sets dst to false.
func (s *Scanner) readBoolField(dst *bool) {
	switch c := s.Peek(); c {
	case 'n', 't', 'f':
		s.Value()
		*dst = c == 't'
	default:
		s.rejectWrongType("true or false")
	}
}

// readTimeField validates a timestamp and records in isSet whether it is non-null.
func (s *Scanner) readTimeField(isSet *bool) {
	switch {
	case s.Null():
		*isSet = false
	case s.Peek() == '"':
		_, err := time.Parse(time.RFC3339, string(s.Text()))
		s.In.Reject(err)
		*isSet = true
	default:
		s.rejectWrongType("a time")
	}
}

// unquote returns the contents of a valid JSON string.
func unquote(value []byte) []byte {
	c := cursor{Data: value}
	return c.Text()
}
