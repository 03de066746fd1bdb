package jsonscan

import (
	"encoding/binary"
	"math/bits"
)

// expectedToken is the kind of token that must come next while skipping a value.
type expectedToken uint8

const (
	wantValue expectedToken = iota
	wantName
	wantSeparator // a comma or closing bracket, or the end if no bracket is open
)

// skipValue validates and skips one value; a scan spends most of its time here. It does not
// recurse, so deep nesting cannot grow the stack.
func (l *Lexer) skipValue() {
	if l.openBrackets == nil {
		l.openBrackets = l.openBracketsBuf[:0]
	}
	brackets := l.openBrackets[:0]
	for want := wantValue; l.Err == nil; {
		l.Pos, brackets, want = skipFast(l.Data, l.Pos, brackets, want, maxDepth-l.depth)
		if want == wantSeparator && len(brackets) == 0 {
			l.openBrackets = brackets
			return
		}
		brackets, want = l.skipToken(brackets, want)
	}
}

// skipToken skips one token. It is the slow path of skipValue: it handles all JSON syntax, reads
// more input and reports errors.
func (l *Lexer) skipToken(brackets []byte, want expectedToken) ([]byte, expectedToken) {
	c := l.peek()
	switch {
	case want == wantName:
		l.readKey()
		return brackets, wantValue
	case want == wantSeparator:
		return l.skipSeparator(brackets)
	case c == '{' || c == '[':
		return l.skipOpenBracket(brackets, c)
	case c == '"':
		l.readString()
	default:
		l.skipScalar()
	}
	return brackets, wantSeparator
}

// skipOpenBracket consumes an opening bracket, and also the closing one if it follows directly.
func (l *Lexer) skipOpenBracket(brackets []byte, bracket byte) ([]byte, expectedToken) {
	if l.depth+len(brackets) >= maxDepth {
		l.FailJSON("nesting is too deep")
		return brackets, wantSeparator
	}
	l.Pos++
	if l.peek() == closingBracket(bracket) {
		l.Pos++
		return brackets, wantSeparator
	}
	return append(brackets, bracket), expectedTokenInside(bracket)
}

// expectedTokenInside returns the token expected after the given opening bracket or a comma.
func expectedTokenInside(bracket byte) expectedToken {
	if bracket == '{' {
		return wantName
	}
	return wantValue
}

func (l *Lexer) skipSeparator(brackets []byte) ([]byte, expectedToken) {
	open := brackets[len(brackets)-1]
	switch l.peek() {
	case ',':
		l.Pos++
		return brackets, expectedTokenInside(open)
	case closingBracket(open):
		l.Pos++
		return brackets[:len(brackets)-1], wantSeparator
	default:
		l.FailJSON("want , or " + string(closingBracket(open)))
		return brackets, wantSeparator
	}
}

// skipFast is the fast path of skipValue, for the compact JSON that API servers write. It stops at
// anything that needs skipToken, such as whitespace, a fraction or an error. Each fastSkip function
// returns the offset after its token, or 0 if the token needs skipToken.
func skipFast(data []byte, i int, brackets []byte, want expectedToken, depthLimit int) (int, []byte, expectedToken) {
	for i < len(data) {
		c := data[i]
		end := 0 // offset after the token, or 0 if the fast path cannot handle it
		switch {
		case want == wantSeparator:
			if len(brackets) == 0 {
				return i, brackets, wantSeparator
			}
			switch open := brackets[len(brackets)-1]; c {
			case ',':
				i, want = i+1, expectedTokenInside(open)
				continue
			case closingBracket(open):
				i, brackets = i+1, brackets[:len(brackets)-1]
				continue
			}
		case want == wantName:
			if end = fastSkipName(data, i); end > 0 {
				i, want = end, wantValue
				continue
			}
		case c == '"':
			end = fastSkipString(data, i+1)
		case !isOpenBracket(c):
			end = fastSkipScalar(data, i)
		case len(brackets) < depthLimit && i+1 < len(data) && data[i+1] > ' ':
			if data[i+1] != closingBracket(c) {
				i, brackets, want = i+1, append(brackets, c), expectedTokenInside(c)
				continue
			}
			end = i + 2
		}
		if end == 0 {
			break
		}
		i, want = end, wantSeparator
	}
	return i, brackets, want
}

func fastSkipName(data []byte, i int) int {
	if data[i] != '"' {
		return 0
	}
	i = fastSkipString(data, i+1)
	if i == 0 || i == len(data) || data[i] != ':' {
		return 0
	}
	return i + 1
}

func fastSkipString(data []byte, i int) int {
	for i+8 <= len(data) {
		found := quoteOrEscapeMask(binary.LittleEndian.Uint64(data[i:]))
		if found == 0 {
			i += 8
			continue
		}
		i += bits.TrailingZeros64(found) / 8
		switch c := data[i]; {
		case c == '"':
			return i + 1
		case c >= 0x80:
			i++
		case c == '\\' && i+1 < len(data) && isSingleCharEscape(data[i+1]):
			i += 2
		default:
			return 0
		}
	}
	return 0
}

// isSingleCharEscape reports whether a backslash followed by c is a complete escape sequence.
func isSingleCharEscape(c byte) bool {
	switch c {
	case '"', '\\', '/', 'b', 'f', 'n', 'r', 't':
		return true
	default:
		return false
	}
}

func fastSkipScalar(data []byte, i int) int {
	if isDigit(data[i]) {
		return fastSkipInteger(data, i)
	}
	return fastSkipLiteral(data, i)
}

func fastSkipInteger(data []byte, i int) int {
	from := i
	for i < len(data) && isDigit(data[i]) {
		i++
	}
	if i == len(data) || data[from] == '0' && i > from+1 || data[i] != ',' && !isCloseBracket(data[i]) {
		return 0
	}
	return i
}

func fastSkipLiteral(data []byte, i int) int {
	rest := data[i:]
	switch {
	case len(rest) < len("false"):
		return 0
	case string(rest[:4]) == "true", string(rest[:4]) == "null":
		return i + 4
	case string(rest[:5]) == "false":
		return i + 5
	default:
		return 0
	}
}
