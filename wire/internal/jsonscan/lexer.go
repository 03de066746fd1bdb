package jsonscan

import (
	"fmt"

	"millrace/wire/internal/input"
)

// maxDepth matches the nesting limit of the Kubernetes JSON decoder.
const maxDepth = 10000

// Lexer validates JSON in one pass and records positions instead of copying values.
type Lexer struct {
	input.Buffer

	depth           int      // number of open objects and arrays
	openBrackets    []byte   // stack of open brackets in skipValue
	openBracketsBuf [24]byte // initial storage for openBrackets
}

// NewLexer returns a Lexer for input that is completely in memory.
func NewLexer(data []byte) Lexer { return Lexer{Data: data} }

// rejectWrongType skips a value of the wrong type and marks the current object invalid.
func (l *Lexer) rejectWrongType(expectedType string) {
	if l.Invalid == nil { // Only the first error is kept, so do not format later ones.
		l.Invalid = fmt.Errorf("byte %d: want %s", l.Pos, expectedType)
	}
	l.skipValue()
}

// peek skips whitespace and returns the next byte without consuming it, or 0 at the end.
func (l *Lexer) peek() byte {
	if l.Pos < len(l.Data) && l.Data[l.Pos] > ' ' && l.Err == nil {
		return l.Data[l.Pos]
	}
	return l.peekSlow()
}

func (l *Lexer) peekSlow() byte {
	for l.Err == nil {
		for l.Pos < len(l.Data) {
			c := l.Data[l.Pos]
			if c > ' ' || (c != ' ' && c != '\n' && c != '\t' && c != '\r') {
				return c
			}
			l.Pos++
		}
		l.Fill()
	}
	return 0
}

// enterContainer consumes an opening bracket and reports whether the object or array has elements.
func (l *Lexer) enterContainer(bracket byte) bool {
	if l.peek() != bracket {
		l.FailJSON("want " + string(bracket))
		return false
	}
	if l.depth++; l.depth > maxDepth {
		l.FailJSON("nesting is too deep")
		return false
	}
	l.Pos++
	if l.peek() != closingBracket(bracket) {
		return l.Err == nil
	}
	l.Pos++
	l.depth--
	return false
}

// nextElement consumes a comma or closing bracket, and reports whether an element follows.
func (l *Lexer) nextElement(bracket byte) bool {
	switch l.peek() {
	case ',':
		l.Pos++
		return l.Err == nil
	case closingBracket(bracket):
		l.Pos++
		l.depth--
	default:
		l.FailJSON("want , or " + string(closingBracket(bracket)))
	}
	return false
}

func closingBracket(bracket byte) byte { return bracket + 2 } // In ASCII, } is { + 2 and ] is [ + 2.

// readKey consumes a member name and its colon.
func (l *Lexer) readKey() input.Span {
	if l.peek() != '"' {
		l.FailJSON("want a member name")
		return input.Span{}
	}
	s := l.readString()
	if l.peek() != ':' {
		l.FailJSON("want a colon")
		return input.Span{}
	}
	l.Pos++
	return s
}

// readString consumes a string. Pos must be at the opening quote.
func (l *Lexer) readString() input.Span {
	i := l.Pos + 1
	s := input.Span{From: i}
	for {
		data := l.Data
		for i = indexQuoteOrEscape(data, i); i < len(data); i = indexQuoteOrEscape(data, i) {
			switch c := data[i]; {
			case c == '"':
				s.To, l.Pos = i, i+1
				return s
			case c >= 0x80:
				s.Escaped = true
				i++
			case c == '\\':
				s.Escaped = true
				if i = l.checkEscape(i); l.Err != nil {
					return input.Span{}
				}
				data = l.Data
			default:
				l.Pos = i
				l.FailJSON("control character in a string")
				return input.Span{}
			}
		}
		if !l.Fill() {
			return input.Span{}
		}
	}
}

// checkEscape validates the escape sequence at i and returns the offset after it.
func (l *Lexer) checkEscape(i int) int {
	if !l.Ensure(i + 2) {
		return i
	}
	switch l.Data[i+1] {
	case '"', '\\', '/', 'b', 'f', 'n', 'r', 't':
		return i + 2
	case 'u':
		if !l.Ensure(i + 6) {
			return i
		}
		if _, ok := input.ParseHex4(l.Data[i+2:]); ok {
			return i + 6
		}
	}
	l.Pos = i
	l.FailJSON("unknown escape in a string")
	return i
}

func (l *Lexer) skipScalar() {
	switch c := l.peek(); {
	case c == 't':
		l.skipLiteral("true")
	case c == 'f':
		l.skipLiteral("false")
	case c == 'n':
		l.skipLiteral("null")
	case c == '-' || isDigit(c):
		l.readNumber()
	default:
		l.FailJSON("want a value")
	}
}

func (l *Lexer) skipLiteral(literal string) {
	if !l.Ensure(l.Pos + len(literal)) {
		return
	}
	if string(l.Data[l.Pos:l.Pos+len(literal)]) != literal {
		l.FailJSON("want " + literal)
		return
	}
	l.Pos += len(literal)
}

// readNumber consumes a number in the grammar of RFC 8259.
func (l *Lexer) readNumber() input.Span {
	s := input.Span{From: l.Pos}
	l.consumeEitherByte('-', '-')
	if !l.consumeEitherByte('0', '0') {
		l.skipDigits()
	}
	if l.consumeEitherByte('.', '.') {
		l.skipDigits()
	}
	if l.consumeEitherByte('e', 'E') {
		_ = l.consumeEitherByte('+', '-')
		l.skipDigits()
	}
	s.To = l.Pos
	return s
}

func (l *Lexer) consumeEitherByte(a, b byte) bool {
	if !l.Ensure(l.Pos + 1) {
		return false
	}
	if c := l.Data[l.Pos]; c != a && c != b {
		return false
	}
	l.Pos++
	return true
}

func (l *Lexer) skipDigits() {
	from := l.Pos
	for l.Ensure(l.Pos+1) && isDigit(l.Data[l.Pos]) {
		l.Pos++
	}
	if l.Pos == from {
		l.FailJSON("want a digit")
	}
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

func (l *Lexer) readRawValue() []byte {
	l.peek()
	from := l.Pos
	l.skipValue()
	return l.Data[from:l.Pos]
}

func unquote(value []byte) []byte {
	l := NewLexer(value)
	return l.Text(l.readString())
}
