package jsonscan

import (
	"encoding/binary"
	"math/bits"
)

// expectation is what has to come next, within a value that is passed over.
type expectation uint8

const (
	wantValue     expectation = iota
	wantName                  // of a member
	wantSeparator             // a comma or the bracket that closes; nothing if none is open
)

// skipValue takes one value of any kind, however deep, in one loop: hostile nesting
// must not become a deep Go stack.
//
// What is plain goes by in stride; the rest, of which there is little, is taken
// by the lexer's own methods, which know all of JSON, wait for what has not
// arrived, and say what is wrong.
func (l *Lexer) skipValue() {
	if l.brackets == nil {
		l.brackets = l.bracketsBuf[:0]
	}
	brackets := l.brackets[:0]
	for want := wantValue; l.Err == nil; {
		l.Pos, brackets, want = skipFast(l.Data, l.Pos, brackets, want, maxDepth-l.depth)
		if want == wantSeparator && len(brackets) == 0 {
			l.brackets = brackets
			return
		}
		brackets, want = l.skipToken(brackets, want)
	}
}

// skipToken takes what comes next, whatever it is.
func (l *Lexer) skipToken(brackets []byte, want expectation) ([]byte, expectation) {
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

// skipOpenBracket takes an opening bracket, and the closing one if nothing is between them.
func (l *Lexer) skipOpenBracket(brackets []byte, bracket byte) ([]byte, expectation) {
	if l.depth+len(brackets) >= maxDepth {
		l.FailJSON("too deep")
		return brackets, wantSeparator
	}
	l.Pos++
	if l.peek() == closingBracket(bracket) {
		l.Pos++
		return brackets, wantSeparator
	}
	return append(brackets, bracket), expectationInside(bracket)
}

// expectationInside is what comes first, and behind each comma, between such brackets.
func expectationInside(bracket byte) expectation {
	if bracket == '{' {
		return wantName
	}
	return wantValue
}

// skipSeparator takes what stands behind a value.
func (l *Lexer) skipSeparator(brackets []byte) ([]byte, expectation) {
	open := brackets[len(brackets)-1]
	switch l.peek() {
	case ',':
		l.Pos++
		return brackets, expectationInside(open)
	case closingBracket(open):
		l.Pos++
		return brackets[:len(brackets)-1], wantSeparator
	default:
		l.FailJSON("want , or " + string(closingBracket(open)))
		return brackets, wantSeparator
	}
}

// skipFast goes on from a step to the next one that needs a closer look, and says
// where that is. It knows how a server writes JSON: without white space, with
// whole numbers. It never fails.
func skipFast(data []byte, i int, brackets []byte, want expectation, depthLimit int) (int, []byte, expectation) {
	for i < len(data) {
		c := data[i]
		end := 0 // where what is taken ends; 0: it is not taken
		switch {
		case want == wantSeparator:
			if len(brackets) == 0 {
				return i, brackets, wantSeparator
			}
			switch open := brackets[len(brackets)-1]; c {
			case ',':
				i, want = i+1, expectationInside(open)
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
				i, brackets, want = i+1, append(brackets, c), expectationInside(c)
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

// fastSkipName is behind a name and its colon; 0 as below.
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

// fastSkipString is behind the quote that closes the string whose text begins at i;
// 0 if that is not at hand, or nothing to take without a closer look.
func fastSkipString(data []byte, i int) int {
	for i+8 <= len(data) {
		found := specialMask(binary.LittleEndian.Uint64(data[i:]))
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
		case c == '\\' && i+1 < len(data) && isShortEscape(data[i+1]):
			i += 2
		default:
			return 0
		}
	}
	return 0
}

// isShortEscape is true of what stands behind the backslash of an escape of two bytes.
func isShortEscape(c byte) bool {
	switch c {
	case '"', '\\', '/', 'b', 'f', 'n', 'r', 't':
		return true
	default:
		return false
	}
}

// fastSkipScalar is behind a number, true, false or null; 0 as above.
func fastSkipScalar(data []byte, i int) int {
	if isDigit(data[i]) {
		return fastSkipInteger(data, i)
	}
	return fastSkipLiteral(data, i)
}

// fastSkipInteger is behind a number that has nothing but digits; 0 if it has.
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

// fastSkipLiteral is behind true, false or null.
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
