package input

import (
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

func TestBufferStopsReadingOnceRequestedBytesAreAvailable(t *testing.T) {
	b := FromReader(iotest.OneByteReader(strings.NewReader("abcde")))
	if !b.Ensure(3) || string(b.Data) != "abc" {
		t.Fatalf("after Ensure(3): %q, %v", b.Data, b.Err)
	}
	b.Pos = 2
	b.Release()
	if b.Ensure(4) || string(b.Data) != "cde" || !errors.Is(b.Err, io.EOF) {
		t.Errorf("at the end: %q, %v", b.Data, b.Err)
	}
}

func TestAppendUnquotedDecodesEscapes(t *testing.T) {
	for quoted, want := range map[string]string{
		`a\n\"`: "a\n\"", `\u00e9`: "\u00e9", `\ud83d\ude00`: "\U0001F600", `\ud83dx`: "\uFFFDx", "\xff": "\uFFFD",
	} {
		if got := string(AppendUnquoted(nil, []byte(quoted))); got != want {
			t.Errorf("%q: got %q, want %q", quoted, got, want)
		}
	}
}
