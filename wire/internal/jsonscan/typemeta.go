package jsonscan

// Type returns the apiVersion and kind of a scanned object, or nil for one that it lacks. It stops as soon as it has
// both, which the API server puts at the start.
func Type(object []byte) (apiVersion, kind []byte) {
	l := NewLexer(object)
	if l.peek() != '{' {
		return nil, nil
	}
	for more := l.enterContainer('{'); more && (apiVersion == nil || kind == nil); more = l.nextElement('{') {
		switch string(l.Text(l.readKey())) {
		case "apiVersion":
			apiVersion = stringValue(l.readRawValue())
		case "kind":
			kind = stringValue(l.readRawValue())
		default:
			l.skipValue()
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
