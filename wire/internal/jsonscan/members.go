package jsonscan

import (
	"bytes"

	"millrace/internal/base/jsoncursor"
)

// Members calls visit with the value of each member of a JSON object. The argument data must be valid JSON. Members returns
// false if data is not an object, or if visit returns false.
//
// Before each visit, Members passes the member's name to the callback "expected", which returns a guess at the member's value (valid JSON) or nil.
// A correct guess lets Members skip a nested object or array with one comparison of byte slices, which is much faster than parsing it.
func Members(data []byte, expected func(name []byte) []byte, visit func(value []byte) bool) bool {
	c := cursor{Data: data}
	if c.Peek() != '{' {
		return false
	}
	for name := range c.Members() {
		if !visit(readExpectedValue(&c, expected(name))) {
			return false
		}
	}
	return true
}

func readExpectedValue(c *cursor, expected []byte) []byte {
	if !jsoncursor.IsOpenBracket(c.Peek()) || len(expected) == 0 || !bytes.HasPrefix(c.Data[c.Pos:], expected) {
		return c.Value()
	}
	c.Pos += len(expected)
	return expected
}
