package jsonscan

// A cursor walks over the bytes of an Object. They have passed the lexer, so it
// checks nothing and has no error to return.
type cursor struct {
	data []byte
	pos  int
}

// peek passes over white space and returns the byte that follows.
func (c *cursor) peek() byte {
	for c.data[c.pos] <= ' ' {
		c.pos++
	}
	return c.data[c.pos]
}

// enter takes an opening bracket, before which the cursor stands, and says
// whether there is a first element. If there is none, it takes the closing one.
func (c *cursor) enter() bool {
	c.pos++
	if isCloseBracket(c.peek()) {
		c.pos++
		return false
	}
	return true
}

// nextElement follows an element: it takes a comma, or the closing bracket, and says
// whether there is another element.
func (c *cursor) nextElement() bool {
	last := isCloseBracket(c.peek())
	c.pos++
	return !last
}

// skipElements passes over the rest of a list; more says whether there is any.
func (c *cursor) skipElements(more bool) {
	for more {
		c.rawValue()
		more = c.nextElement()
	}
}

// readName takes the name of a member, and its colon. One with escapes or bytes
// beyond ASCII is not taken: it is not plain.
func (c *cursor) readName() (name []byte, isPlain bool) {
	c.peek()
	from := c.pos + 1
	to := indexSpecial(c.data, from)
	if c.data[to] != '"' {
		return nil, false
	}
	c.pos = to + 1
	c.peek()
	c.pos++
	return c.data[from:to], true
}

// rawValue takes a value and returns its bytes.
func (c *cursor) rawValue() []byte {
	first := c.peek()
	from := c.pos
	switch {
	case first == '"':
		c.pos = endOfString(c.data, from+1)
	case isOpenBracket(first):
		c.pos = endOfBrackets(c.data, from)
	default:
		for c.pos < len(c.data) && !isScalarEnd(c.data[c.pos]) {
			c.pos++
		}
	}
	return c.data[from:c.pos]
}

// endOfString is behind the closing quote of a string whose text begins at i.
func endOfString(data []byte, i int) int {
	for {
		i = indexSpecial(data, i)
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

// endOfBrackets is behind the bracket that closes the one at i.
func endOfBrackets(data []byte, i int) int {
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

// isOpenBracket and closes know { [ and } ], which are one bit apart.
func isOpenBracket(c byte) bool { return c|0x20 == '{' }

func isCloseBracket(c byte) bool { return c|0x20 == '}' }

func isScalarEnd(c byte) bool { return c <= ' ' || c == ',' || isCloseBracket(c) }
