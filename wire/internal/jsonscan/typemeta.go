package jsonscan

// Type returns the apiVersion and kind of a scanned object, or nil for one that it lacks. It stops as soon as it has
// both, which the API server puts at the start.
func Type(object []byte) (apiVersion, kind []byte) {
	c := cursor{Data: object}
	if c.Peek() != '{' {
		return nil, nil
	}
	for more := c.Enter(); more && (apiVersion == nil || kind == nil); more = c.Next() {
		switch string(c.Name()) {
		case "apiVersion":
			apiVersion = stringValue(c.Value())
		case "kind":
			kind = stringValue(c.Value())
		default:
			c.Value()
		}
	}
	return apiVersion, kind
}

func stringValue(value []byte) []byte {
	if len(value) < 2 || value[0] != '"' {
		return nil
	}
	return unquote(value)
}
