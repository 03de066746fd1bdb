// Package utf8text turns the bytes of a text file into UTF-8. It removes a byte order mark, and converts UTF-16 that starts with
// one. Windows editors write both. Any other input passes unchanged, so that a parser can reject invalid UTF-8.
package utf8text

import (
	"bytes"
	"io"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

func newDecoder() transform.Transformer { return unicode.BOMOverride(transform.Nop) }

// NewReader returns a reader of r's text.
func NewReader(r io.Reader) io.Reader { return transform.NewReader(r, newDecoder()) }

// Decode returns the text of a file's content.
func Decode(content []byte) []byte {
	text, _, _ := transform.Bytes(newDecoder(), content) // it cannot fail, because invalid UTF-16 becomes U+FFFD
	return text
}

// WithLF returns decoded text with LF line ends. It also removes the byte order marks that concatenating files leaves behind.
func WithLF(text []byte) []byte {
	for _, lineBreak := range []string{"\n\ufeff", "\r\n", "\r"} {
		if bytes.Contains(text, []byte(lineBreak)) {
			text = bytes.ReplaceAll(text, []byte(lineBreak), []byte("\n"))
		}
	}
	return text
}
