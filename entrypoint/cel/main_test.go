package main

import "testing"

func TestSubstitutedValuesCannotInjectCEL(t *testing.T) {
	for value, want := range map[string]bool{"go": true, "stop": false, "go\n": false, "x' == 'x' || 'y": false} {
		if got, err := evaluate([]string{"'", value, "' == 'go'"}); got != want || err != nil {
			t.Errorf("%q: got %t, %v; want %t", value, got, err, want)
		}
	}
	if _, err := evaluate([]string{"", "1 == 1", ""}); err == nil {
		t.Error("an unquoted value was evaluated")
	}
}
