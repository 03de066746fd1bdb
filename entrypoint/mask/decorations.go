package main

import "bytes"

// A decoration is a control sequence, such as a colour code, or a run of NULs, as in UTF-16. A reader does not see it, so it must not
// keep a secret from matching. "grep --color" puts one in the middle of a token.
type decoration struct {
	at   int32 // the position, in the text without decorations, of the byte that follows it
	size int32
}

const (
	escape = 0x1b
	// maxSequenceBytes is more than any colour code needs.
	maxSequenceBytes = 64
	// maxHeldDecorationBytes bounds the memory for text that may start a secret, and is followed by nothing but decorations.
	maxHeldDecorationBytes = 8 << 10
)

// decorations holds those that a stream has read and not yet output.
type decorations struct {
	list    []decoration
	text    []byte // their bytes
	partial []byte // the end of the input, if it is the start of a control sequence
}

func hasDecorations(text []byte) bool {
	return bytes.IndexByte(text, escape) >= 0 || bytes.IndexByte(text, 0) >= 0
}

// split appends chunk to plain, without its decorations.
func (d *decorations) split(plain, chunk []byte, last bool) []byte {
	if len(d.partial) > 0 {
		chunk, d.partial = append(d.partial, chunk...), nil
	}
	if !hasDecorations(chunk) {
		return append(plain, chunk...)
	}
	for i := 0; i < len(chunk); {
		switch size, complete := decorationAt(chunk[i:]); {
		case size == 0, !complete && last:
			plain, i = append(plain, chunk[i]), i+1
		case !complete:
			d.partial = bytes.Clone(chunk[i:])
			return plain
		default:
			d.list, d.text = append(d.list, decoration{int32(len(plain)), int32(size)}), append(d.text, chunk[i:i+size]...)
			i += size
		}
	}
	return plain
}

// decorationAt returns the size of the decoration that text starts with, or 0. If text ends within a control sequence, complete is false.
func decorationAt(text []byte) (size int, complete bool) {
	switch {
	case text[0] == 0:
		return len(text) - len(bytes.TrimLeft(text, "\x00")), true
	case text[0] != escape, len(text) > 1 && text[1] != '[':
		return 0, true
	}
	for size = 2; size < min(len(text), maxSequenceBytes); size++ {
		if c := text[size]; isASCIILetter(rune(c)) {
			return size + 1, true
		} else if (c < '0' || c > ';') && c != '?' {
			return 0, true
		}
	}
	if len(text) >= maxSequenceBytes {
		return 0, true
	}
	return len(text), false
}

// appendText appends plain[start:end] to out, with the decorations up to end.
func (d *decorations) appendText(out, plain []byte, start, end int) []byte {
	for len(d.list) > 0 && int(d.list[0].at) <= end {
		next := d.list[0]
		out = append(append(out, plain[start:max(start, int(next.at))]...), d.text[:next.size]...)
		start, d.list, d.text = max(start, int(next.at)), d.list[1:], d.text[next.size:]
	}
	return append(out, plain[start:end]...)
}

// shift accounts for n bytes that were removed from the start of the text.
func (d *decorations) shift(n int) {
	for i := range d.list {
		d.list[i].at -= int32(n)
	}
}

// withoutDecorations returns text as a stream compares it with the patterns.
func withoutDecorations(text string) string {
	return string(new(decorations).split(nil, []byte(text), true))
}
