package protoscan

// SplitFields sets fields[n] to the encoded bytes of field number n, including its tags. It returns false if the
// message is malformed, a number does not fit in fields, or the numbers are not in ascending order.
func SplitFields(message []byte, fields [][]byte) bool {
	w := newMessageReader(message)
	for last := int32(0); ; {
		from := w.pos
		number, k, ok := w.nextField()
		if !ok {
			return w.err == nil
		}
		if w.skipField(k); w.err != nil || number < last || int(number) >= len(fields) {
			return false
		}
		fields[number], last = message[from-len(fields[number]):w.pos], number
	}
}

// NestedMessage returns the content of a field from SplitFields, if the field holds exactly one message.
func NestedMessage(field []byte) (message []byte, ok bool) {
	w := newMessageReader(field)
	_, k, _ := w.nextField()
	s := w.readBytesField(k)
	return field[s.From:s.To], w.err == nil && s.To == len(field)
}
