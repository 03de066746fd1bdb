package settings

import (
	"io"
	"strings"
	"testing"

	"millrace/internal/cli/cmd/run/definitions"
	"millrace/test/util/require"
)

func TestAskForRunRepeatsTheQuestionAndLeavesLaterInput(t *testing.T) {
	choices := []definitions.Choice{{Name: "a", Kind: "Task", File: "a.yaml"}, {Name: "bb", Kind: "Task", File: "b.yaml"}}
	in, out := strings.NewReader("3\n\n2\nlater"), new(strings.Builder)
	choice, err := askForRun(in, out, choices)
	if rest, _ := io.ReadAll(in); choice.Name != "bb" || err != nil || string(rest) != "later" {
		t.Errorf("got %q and %v, and left %q", choice, err, rest)
	}
	require.Equal(t, out.String(), "The project has several runs:\n  1) a   # Task in a.yaml\n  2) bb  # Task in b.yaml\n"+
		strings.Repeat("Which one? [1-2] ", 3))
	if _, err := askForRun(in, out, choices); err == nil {
		t.Error("no error at the end of the input")
	}
}
