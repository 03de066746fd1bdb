// Package jsoncursor walks JSON that is known to be valid.
//
// The standard library validates each object once, when it arrives. The cache then reads the same bytes many
// times, and a Cursor does so without checking the syntax again. On invalid JSON, its methods may panic.
package jsoncursor

import (
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"iter"
)

// Lenient returns the options with which jsontext accepts the same syntax as Kubernetes' decoder.
func Lenient() jsontext.Options { return lenient }

//nolint:gochecknoglobals // constant
var lenient = jsonv2.JoinOptions(jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))

// Valid reports whether data is one JSON value, which a Cursor can read.
func Valid(data []byte) bool { return jsontext.Value(data).IsValid(lenient) }

// Cursor is a position in valid JSON.
type Cursor struct {
	Data []byte
	Pos  int
}

// Peek skips whitespace and returns the next byte without consuming it, or 0 at the end.
func (c *Cursor) Peek() byte {
	for ; c.Pos < len(c.Data); c.Pos++ {
		if b := c.Data[c.Pos]; b > ' ' {
			return b
		}
	}
	return 0
}

// Members consumes an object, and yields the name of each member. The loop's body must consume the member's value.
func (c *Cursor) Members() iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for more := c.Enter(); more && yield(c.Name()); {
			more = c.Next()
		}
	}
}

// Items consumes an array, and yields each index. The loop's body must consume the item.
func (c *Cursor) Items() iter.Seq[int] {
	return func(yield func(int) bool) {
		for i, more := 0, c.Enter(); more && yield(i); i++ {
			more = c.Next()
		}
	}
}

// Enter consumes an opening bracket. For an empty object or array, it also consumes the closing bracket and returns false.
func (c *Cursor) Enter() bool {
	c.Peek()
	c.Pos++
	if isCloseBracket(c.Peek()) {
		c.Pos++
		return false
	}
	return true
}

// Next consumes a comma or closing bracket, and reports whether an element follows.
func (c *Cursor) Next() bool {
	more := c.Peek() == ','
	c.Pos++
	return more
}

// Name consumes a member's name and its colon, and returns the name as Text does.
func (c *Cursor) Name() []byte {
	name := c.Text()
	c.Colon()
	return name
}

// Colon consumes the colon after a member's name.
func (c *Cursor) Colon() {
	c.Peek()
	c.Pos++
}

// Text consumes a string and returns its contents, which may be a part of Data.
func (c *Cursor) Text() []byte {
	quoted, isPlain := c.Quoted()
	if isPlain {
		return quoted[1 : len(quoted)-1]
	}
	return AppendUnquoted(make([]byte, 0, len(quoted)), quoted)
}

// Quoted consumes a string and returns it with its quotes. A plain string has only ASCII characters and no escapes.
func (c *Cursor) Quoted() (quoted []byte, isPlain bool) {
	c.Peek()
	from := c.Pos
	stop := indexQuoteOrEscape(c.Data, from+1)
	if isPlain = c.Data[stop] == '"'; isPlain {
		c.Pos = stop + 1
	} else {
		c.Pos = endOfString(c.Data, stop)
	}
	return c.Data[from:c.Pos], isPlain
}

// AppendUnquoted decodes a valid JSON string. Like Kubernetes' decoder, it replaces unpaired surrogates and invalid UTF-8 with U+FFFD.
func AppendUnquoted(dst, quoted []byte) []byte {
	dst, _ = jsontext.AppendUnquote(dst, quoted) // the error only reports such a replacement
	return dst
}

// Value consumes any value and returns its bytes.
func (c *Cursor) Value() []byte {
	first := c.Peek()
	from := c.Pos
	switch {
	case first == '"':
		c.Pos = endOfString(c.Data, from+1)
	case IsOpenBracket(first):
		c.Pos = endOfContainer(c.Data, from)
	default:
		for c.Pos < len(c.Data) && !isScalarEnd(c.Data[c.Pos]) {
			c.Pos++
		}
	}
	return c.Data[from:c.Pos]
}

// Null consumes the next value if it is null, and reports whether it was.
func (c *Cursor) Null() bool {
	if c.Peek() != 'n' {
		return false
	}
	c.Pos += len("null")
	return true
}

// endOfString returns the offset after the closing quote of the string that continues at i.
func endOfString(data []byte, i int) int {
	for {
		i = indexQuoteOrEscape(data, i)
		switch data[i] {
		case '"':
			return i + 1
		case '\\':
			i += 2
		default:
			i++
		}
	}
}

// endOfContainer returns the offset after the bracket that closes the one at i.
func endOfContainer(data []byte, i int) int {
	for open := 0; ; {
		c := data[i]
		i++
		switch {
		case c == '"':
			i = endOfString(data, i)
		case IsOpenBracket(c):
			open++
		case isCloseBracket(c):
			if open--; open == 0 {
				return i
			}
		}
	}
}

// IsOpenBracket matches { and [, which differ by one bit in ASCII.
func IsOpenBracket(c byte) bool { return c|0x20 == '{' }

func isCloseBracket(c byte) bool { return c|0x20 == '}' }

func isScalarEnd(c byte) bool { return c <= ' ' || c == ',' || isCloseBracket(c) }
