package utf8text

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

func TestOnlyAByteOrderMarkChangesTheText(t *testing.T) {
	for _, c := range []struct{ name, content, want string }{
		{"empty", "", ""},
		{"shorter than a mark", "a", "a"},
		{"CRLF", "é\r\n", "é\r\n"},
		{"UTF-8 with a mark", "\ufeffé", "é"},
		{"UTF-16LE", "\xff\xfe\xe9\x00", "é"},
		{"UTF-16BE", "\xfe\xff\x00\xe9", "é"},
		{"truncated UTF-16", "\xff\xfea\x00b", "a\ufffd"},
		{"Latin-1", "caf\xe9", "caf\xe9"},
		{"Latin-1 after a mark", "\ufeffcaf\xe9", "caf\xe9"},
	} {
		if got := string(Decode([]byte(c.content))); got != c.want {
			t.Errorf("%s: Decode returned %q, want %q", c.name, got, c.want)
		}
		got, err := io.ReadAll(NewReader(iotest.OneByteReader(strings.NewReader(c.content))))
		if err != nil || string(got) != c.want {
			t.Errorf("%s: the reader returned %q and %v, want %q", c.name, got, err, c.want)
		}
	}
}
