package edits

import (
	"os/exec"
	"testing"
)

func TestDeletedFileThatReturnsForAMomentIsReported(t *testing.T) {
	for script, want := range map[string]string{
		":":                                 Intact,
		"touch other; rm other":             Intact,
		"mkdir dir; touch dir/other":        Intact,
		"touch other a; rm a":               "rewritten during a",
		"touch other; mv other a; rm a":     "rewritten during a",
		"mkdir dir; touch dir/b; rm -r dir": "rewritten during dir/b",
	} {
		t.Chdir(t.TempDir())
		finish := Check([]File{{Path: "a"}, {Path: "dir/b"}})
		if err := exec.CommandContext(t.Context(), "sh", "-c", script).Run(); err != nil {
			t.Fatal(err)
		}
		if got := finish(); got != want {
			t.Errorf("%s: got %q, want %q", script, got, want)
		}
	}
}
