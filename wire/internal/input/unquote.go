package input

import (
	"unicode/utf16"
	"unicode/utf8"
)

// AppendUnquoted decodes the contents of a validated JSON string. Like Go's JSON decoders, it
// replaces unpaired surrogates and invalid UTF-8 with U+FFFD.
func AppendUnquoted(dst, s []byte) []byte {
	for len(s) > 0 {
		var n int
		switch c := s[0]; {
		case c == '\\' && s[1] == 'u':
			dst, n = appendUnicodeEscape(dst, s)
		case c == '\\':
			dst, n = append(dst, unescape(s[1])), 2
		case c < utf8.RuneSelf:
			dst, n = append(dst, c), 1
		default:
			var r rune
			r, n = utf8.DecodeRune(s)
			dst = utf8.AppendRune(dst, r)
		}
		s = s[n:]
	}
	return dst
}

// appendUnicodeEscape decodes the \u escape or surrogate pair that starts s, and returns its length.
func appendUnicodeEscape(dst, s []byte) ([]byte, int) {
	r, _ := ParseHex4(s[2:])
	if !utf16.IsSurrogate(r) {
		return utf8.AppendRune(dst, r), 6
	}
	if len(s) >= 12 && s[6] == '\\' && s[7] == 'u' {
		low, _ := ParseHex4(s[8:])
		if pair := utf16.DecodeRune(r, low); pair != utf8.RuneError {
			return utf8.AppendRune(dst, pair), 12
		}
	}
	return utf8.AppendRune(dst, utf8.RuneError), 6
}

func unescape(c byte) byte {
	switch c {
	case 'b':
		return '\b'
	case 'f':
		return '\f'
	case 'n':
		return '\n'
	case 'r':
		return '\r'
	case 't':
		return '\t'
	default:
		return c
	}
}

// ParseHex4 parses four hexadecimal digits.
func ParseHex4(s []byte) (rune, bool) {
	var r rune
	for _, c := range s[:4] {
		switch {
		case '0' <= c && c <= '9':
			c -= '0'
		case 'a' <= c && c <= 'f':
			c -= 'a' - 10
		case 'A' <= c && c <= 'F':
			c -= 'A' - 10
		default:
			return 0, false
		}
		r = r<<4 | rune(c)
	}
	return r, true
}
