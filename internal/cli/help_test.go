package cli

import (
	"strings"
	"testing"
	"unicode/utf8"

	"millrace/internal/cli/command"
	"millrace/test/util/require"
)

func TestHelpFitsTheTerminal(t *testing.T) {
	_, root, _ := runCLI(t, nil, "--help")
	if lines := strings.Count(root, "\n"); lines > 23 || strings.Contains(root, "leader-elect") {
		t.Errorf("millrace --help has %d lines, want at most 23 and no flags of the controller:\n%s", lines, root)
	}
	topics := []string{controllerTopic}
	for _, c := range (App{}).rootCommand(command.Streams{}).Commands() {
		require.Contains(t, root, " "+c.Name())
		topics = append(topics, c.Name())
	}
	for _, topic := range topics {
		_, out, _ := runCLI(t, nil, "help", topic)
		for line := range strings.SplitSeq(root+out, "\n") {
			if utf8.RuneCountInString(line) > 80 {
				t.Errorf("help %s: this line is wider than 80 columns: %s", topic, line)
			}
		}
	}
}

func TestHelpOfEveryCommandBeginsWithItsExamples(t *testing.T) {
	for _, c := range (App{}).rootCommand(command.Streams{}).Commands() {
		_, out, _ := runCLI(t, nil, c.Name(), "--help")
		if !strings.Contains(c.Example, c.CommandPath()) || !strings.HasPrefix(out, "examples:\n") {
			t.Errorf("%s has no example of its own", c.CommandPath())
		}
	}
}

func TestNarrowHelpKeepsSentencesAndCommandsIntact(t *testing.T) {
	p := &helpPage{width: 30}
	p.examples("  millrace list -l 'env in (a, b)' --status failed  # a comment that needs two lines of text")
	p.paragraphs("One sentence\ncontinues after a line break.\nAnother starts a line.")
	require.Equal(t, p.String(), `examples:
  # a comment that needs two
  # lines of text
  millrace list -l \
    'env in (a, b)' --status \
    failed

One sentence continues after a
line break.
Another starts a line.
`)
}

func TestCommandIsSuggestedOnce(t *testing.T) {
	_, _, errOut := runCLI(t, nil, "remove")
	require.Contains(t, errOut, "did you mean delete?")
	_, _, errOut = runCLI(t, nil, "get")
	require.Equal(t, strings.Count(errOut, "list"), 1)
}
