package jsonscan

import "bytes"

// Members calls visit with each member of a validated JSON value. It returns false if the value is
// not an object, if a name has escapes or non-ASCII bytes, or if visit returns false.
//
// Members first calls expected with the member's name. It must return nil, or the valid JSON value that the member
// is likely to have. Comparing the input with an expected object or array is much faster than searching for its end.
func Members(data []byte, expected func(name []byte) []byte, visit func(value []byte) bool) bool {
	c := cursor{data: data}
	if c.peek() != '{' {
		return false
	}
	for more := c.enterContainer(); more; more = c.nextElement() {
		name, isPlain := c.readName()
		if !isPlain || !visit(c.readExpectedValue(expected(name))) {
			return false
		}
	}
	return true
}

func (c *cursor) readExpectedValue(expected []byte) []byte {
	if !isOpenBracket(c.peek()) || len(expected) == 0 || !bytes.HasPrefix(c.data[c.pos:], expected) {
		return c.readRawValue()
	}
	c.pos += len(expected)
	return expected
}
