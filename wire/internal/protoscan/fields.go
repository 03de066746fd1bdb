package protoscan

// SplitFields splits a protobuf message by field number: fields[n] receives the encoded bytes of field n, including its tags. It returns
// false if the message is malformed, if a field number is len(fields) or more, or if the field numbers are not in ascending order.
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

// NestedMessage strips the tag and length from a field that SplitFields returned. ok is false unless the field holds exactly one message.
func NestedMessage(field []byte) (message []byte, ok bool) {
	w := newMessageReader(field)
	_, k, _ := w.nextField()
	s := w.readBytesField(k)
	return field[s.From:s.To], w.err == nil && s.To == len(field)
}
