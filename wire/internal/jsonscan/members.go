package jsonscan

import "bytes"

// Members calls visit with the value of each member of a JSON object. The argument data must be valid JSON. Members returns
// false if data is not an object, if a member's name has escapes or non-ASCII bytes, or if visit returns false.
//
// Before each visit, Members passes the member's name to the callback "expected", which returns a guess at the member's value (valid JSON) or nil.
// A correct guess lets Members skip a nested object or array with one comparison of byte slices, which is much faster than parsing it.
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
