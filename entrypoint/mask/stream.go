package main

// replacement stands for one secret, or for several that overlap or touch.
const replacement = "***"

// maxReleaseBytes is the longest start of a secret that a pause in the output can reveal.
const maxReleaseBytes = 3

// A stream masks output that arrives in chunks. The result does not depend on where the chunks end.
type stream struct {
	held   []byte // the end of the input, without decorations, which is the start of a pattern
	done   int    // how many bytes of held have already been output or replaced
	masked bool   // the output ends with a replacement
	out    []byte

	decorations decorations // those within held
}

// mask returns the output for the next chunk, which is valid until the next call. After the last chunk, it holds nothing back.
func (s *stream) mask(m *matcher, chunk []byte, last bool) []byte {
	overfull := len(s.decorations.text) > maxHeldDecorationBytes
	text := s.decorations.split(s.held, chunk, last)
	hold := len(text)
	if !last && (!overfull || len(text) > len(s.held)) {
		hold = m.unfinished(text)
	}
	s.out = s.out[:0]
	for start, end := range m.matches(text) {
		if start > hold {
			break // the next call finds this match again
		}
		s.keep(text, start)
		if end > s.done {
			if !s.masked {
				s.out = append(s.out, replacement...)
			}
			s.done, s.masked = end, true
		}
	}
	s.keep(text, hold)
	s.held, s.done = text[:copy(text, text[hold:])], s.done-hold
	s.decorations.shift(hold)
	return s.out
}

// keep outputs text up to end, unchanged.
func (s *stream) keep(text []byte, end int) {
	s.out = s.decorations.appendText(s.out, text, s.done, max(s.done, end))
	if end > s.done {
		s.done, s.masked = end, false
	}
}

// canRelease reports whether the stream holds back bytes that are too few to give a secret away.
// Most progress lines end with such bytes, because the patterns start with many different characters.
func (s *stream) canRelease() bool { return s.done < len(s.held) && len(s.held) <= maxReleaseBytes }

// release returns the bytes that are held back. If they turn out to start a secret, the rest of it is still masked.
func (s *stream) release() []byte {
	s.out = s.out[:0]
	s.keep(s.held, len(s.held))
	return s.out
}
