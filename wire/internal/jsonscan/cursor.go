package jsonscan

// cursor reads JSON that has already been validated. It omits error checks, so it is faster than
// Lexer.
type cursor struct {
	data []byte
	pos  int
}

func (c *cursor) peek() byte {
	for c.data[c.pos] <= ' ' {
		c.pos++
	}
	return c.data[c.pos]
}

// enterContainer consumes an opening bracket. For an empty object or array it also consumes the
// closing bracket and returns false.
func (c *cursor) enterContainer() bool {
	c.pos++
	if isCloseBracket(c.peek()) {
		c.pos++
		return false
	}
	return true
}

// nextElement consumes a comma or closing bracket, and reports whether an element follows.
func (c *cursor) nextElement() bool {
	last := isCloseBracket(c.peek())
	c.pos++
	return !last
}

// skipElements skips an array's remaining elements. more is false if the array has already ended.
func (c *cursor) skipElements(more bool) {
	for more {
		c.readRawValue()
		more = c.nextElement()
	}
}

// readName consumes a member name and colon. It fails on escapes and non-ASCII bytes.
func (c *cursor) readName() (name []byte, isPlain bool) {
	c.peek()
	from := c.pos + 1
	to := indexQuoteOrEscape(c.data, from)
	if c.data[to] != '"' {
		return nil, false
	}
	c.pos = to + 1
	c.peek()
	c.pos++
	return c.data[from:to], true
}

func (c *cursor) readRawValue() []byte {
	first := c.peek()
	from := c.pos
	switch {
	case first == '"':
		c.pos = endOfString(c.data, from+1)
	case isOpenBracket(first):
		c.pos = endOfContainer(c.data, from)
	default:
		for c.pos < len(c.data) && !isScalarEnd(c.data[c.pos]) {
			c.pos++
		}
	}
	return c.data[from:c.pos]
}

// endOfString returns the offset after the closing quote of the string whose text starts at i.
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
		case isOpenBracket(c):
			open++
		case isCloseBracket(c):
			if open--; open == 0 {
				return i
			}
		}
	}
}

// isOpenBracket matches { and [, which differ by one bit in ASCII.
func isOpenBracket(c byte) bool { return c|0x20 == '{' }

func isCloseBracket(c byte) bool { return c|0x20 == '}' }

func isScalarEnd(c byte) bool { return c <= ' ' || c == ',' || isCloseBracket(c) }
