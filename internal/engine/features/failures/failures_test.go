package failures

import (
	"slices"
	"strings"
	"testing"
)

func TestListIsShortAndAMessageCannotStartAnEntry(t *testing.T) {
	if got, want := entry("a", "Failed", "x\nb: Failed"), "a: Failed: x b: Failed"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	long := entry("a", "Failed", strings.Repeat("x", 9000))
	if got, want := joinWithinLimit(slices.Repeat([]string{long}, 256)), strings.Repeat(long+"\n", 16)+"(and 240 more)"; got != want {
		t.Errorf("got %q, want 16 entries of 500 characters, and the number of the others", got)
	}
}
