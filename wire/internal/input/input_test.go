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
