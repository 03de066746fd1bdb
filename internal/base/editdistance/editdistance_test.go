package editdistance

import "testing"

func TestDistancesDifferOnlyForSwaps(t *testing.T) {
	for _, c := range []struct {
		a, b                   string
		levenshtein, withSwaps int
	}{
		{"", "", 0, 0},
		{"", "task", 4, 4},
		{"task", "task", 0, 0},
		{"task", "tasks", 1, 1},
		{"kitten", "sitting", 3, 3},
		{"timeout", "tiemout", 2, 1},
		{"abcd", "badc", 3, 2},
		{"ca", "abc", 3, 3}, // nothing is inserted between swapped bytes
	} {
		for _, pair := range [][2]string{{c.a, c.b}, {c.b, c.a}} {
			if got := Levenshtein(pair[0], pair[1]); got != c.levenshtein {
				t.Errorf("Levenshtein of %q: got %d, want %d", pair, got, c.levenshtein)
			}
			if got := WithSwaps(pair[0], pair[1]); got != c.withSwaps {
				t.Errorf("WithSwaps of %q: got %d, want %d", pair, got, c.withSwaps)
			}
		}
	}
}
