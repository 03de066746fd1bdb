package wire

// lookup finds the value of one field in JSON that has been scanned before. Of
// a member that comes twice it finds the last one that leads there. It does not
// walk through lists.
func lookup(data []byte, p Path) (value []byte, ok bool) {
	l := lexer{data: data}
	if len(p) == 0 {
		return data, true
	}
	if l.peek() != '{' {
		return nil, false
	}
	for more := l.enter('{'); more; more = l.next('{') {
		here := string(l.bytes(l.key())) == p[0]
		inner := l.raw()
		if !here {
			continue
		}
		if v, found := lookup(inner, p[1:]); found {
			value, ok = v, true
		}
	}
	return value, ok
}

// Annotation returns the value of an annotation and whether it is set. It reads the
// object's bytes on each call, so it has no size limit and does not see an annotation
// that a transform has stripped.
func (o *Object) Annotation(key string) (string, bool) {
	if o.format == Protobuf {
		return o.protobufAnnotation(key)
	}
	value, ok := lookup(o.Bytes(), Path{"metadata", "annotations", key})
	if !ok || len(value) < 2 || value[0] != '"' {
		return "", false
	}
	return string(unquoted(value)), true
}

func (o *Object) protobufAnnotation(key string) (value string, found bool) {
	_, _, body := o.sealed()
	w := messageOf(body)
	for n, k, ok := w.next(); ok; n, k, ok = w.next() {
		if n != metadataField {
			w.skip(k)
			continue
		}
		inner := w.inner(k)
		for n, k, ok := inner.next(); ok; n, k, ok = inner.next() {
			if n != annotationsField {
				inner.skip(k)
			} else if e := inner.entry(k); string(body[e.key.from:e.key.to]) == key {
				value, found = string(body[e.value.from:e.value.to]), true
			}
		}
	}
	return value, found
}
