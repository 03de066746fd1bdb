package settings

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"millrace/internal/base/collect"
	"millrace/internal/cli/cmd/run/definitions"
	"millrace/internal/cli/command"
	"millrace/internal/cli/project"
	"millrace/internal/cli/terminal"
)

// chooseRun sets s.Chosen, and returns the names of all objects that can run, or nil if they are not known. If several match, it asks the user.
// typedFlags is added to the commands that it suggests.
func (s *Settings) chooseRun(ctx context.Context, streams command.Streams, typedFlags string) ([]string, error) {
	source, err := s.Definitions(ctx, streams.In)
	if err != nil {
		return nil, err
	}
	matching, all, err := definitions.Choices(source)
	switch {
	case err != nil:
	case len(matching) == 1:
		s.Chosen = matching[0]
	case streams.Keyboard() != nil && command.IsTerminal(streams.Err):
		s.Chosen, err = askForRun(streams.In, streams.Err, matching)
		s.choice = s.Chosen.Name
	default:
		err = fmt.Errorf("the project has %d runs; name one, and add --save to make it the default:%s", len(matching),
			choiceLines(matching, func(_ int, name string) string { return "millrace run " + command.ShellQuote(name) + typedFlags }))
	}
	if all == nil {
		return nil, err
	}
	return collect.Map(all, func(c definitions.Choice) string { return c.Name }), err
}

// quoteFlags returns the flags that are set, quoted for a shell and without secrets. Each starts with a space.
func quoteFlags(flags *pflag.FlagSet) string {
	var line strings.Builder
	flags.Visit(func(flag *pflag.Flag) {
		for _, value := range project.ValuesOf(flag) {
			switch value = command.ShellQuote(project.Redact(flag.Name, value)); {
			case value == flag.NoOptDefVal:
				line.WriteString(" --" + flag.Name)
			case flag.Shorthand != "":
				line.WriteString(" -" + flag.Shorthand + " " + value)
			default:
				line.WriteString(" --" + flag.Name + "=" + value)
			}
		}
	})
	return line.String()
}

func choiceLines(choices []definitions.Choice, label func(i int, name string) string) string {
	var list strings.Builder
	width := 0
	for i, choice := range choices {
		width = max(width, len(label(i, choice.Name)))
	}
	for i, choice := range choices {
		comment := choice.Kind + " in " + choice.File
		if choice.Problem != "" {
			comment = choice.Kind + " with an error: " + choice.Problem
		}
		list.WriteString("\n  " + terminal.Plain(fmt.Sprintf("%-*s  # %s", width, label(i, choice.Name), comment), ""))
	}
	return list.String()
}

// askForRun shows a numbered list, and repeats its question until the user types a number or a name from the list.
func askForRun(in io.Reader, out io.Writer, choices []definitions.Choice) (none definitions.Choice, _ error) {
	question := "The project has several runs:" + choiceLines(choices, func(i int, name string) string { return fmt.Sprintf("%d) %s", i+1, name) }) + "\n"
	for ; ; question = "" {
		if _, err := fmt.Fprintf(out, "%sWhich one? [1-%d] ", question, len(choices)); err != nil {
			return none, err
		}
		answer, err := readLine(in)
		for i, choice := range choices {
			if answer == strconv.Itoa(i+1) || answer == choice.Name {
				return choice, nil
			}
		}
		if err != nil {
			return none, errors.New("no run was chosen; name one as an argument")
		}
	}
}

// readLine reads one byte at a time, so that it leaves later input for the debug shell.
func readLine(in io.Reader) (string, error) {
	var line []byte
	for next := []byte{0}; ; line = append(line, next[0]) {
		if _, err := io.ReadFull(in, next); err != nil || next[0] == '\n' {
			return strings.TrimSpace(string(line)), err
		}
	}
}
