package childname_test

import (
	"strings"
	"testing"

	"millrace/internal/formats/childname"
)

// A shortened name contains the MD5 hash of the parent name. If the suffix is also too long, the hash covers
// parent and suffix.
func TestLongChildNameIsShortenedWithHash(t *testing.T) {
	for _, c := range []struct{ parent, suffix, want string }{
		{"short", "-pod", "short-pod"},
		{strings.Repeat("a", 59), "-pod", strings.Repeat("a", 59) + "-pod"},
		{strings.Repeat("a", 60), "-pod", strings.Repeat("a", 27) + "cc7ed669cf88f201c3297c6a91e1d18d-pod"},
		{"run", "-" + strings.Repeat("b", 61), "run" + "cafb24f7a06f88c853ce23f6b7943c9f" + "-" + strings.Repeat("b", 27)},
	} {
		got := childname.Of(c.parent, c.suffix)
		if got != c.want || len(got) > childname.MaxLength {
			t.Errorf("%s%s: %s, want %s", c.parent, c.suffix, got, c.want)
		}
	}
}

func TestShortenedChildNamesDoNotCollide(t *testing.T) {
	for _, suffix := range []string{"-pod", "-" + strings.Repeat("x", 40)} {
		a, b := strings.Repeat("a", 70)+"1", strings.Repeat("a", 70)+"2"
		if childname.Of(a, suffix) == childname.Of(b, suffix) {
			t.Error("different parents produce the same child name")
		}
	}
	if childname.Of("run", "-"+strings.Repeat("x", 62)+"1") == childname.Of("run", "-"+strings.Repeat("x", 62)+"2") {
		t.Error("different suffixes produce the same child name")
	}
}
