package transcript

import (
	"slices"
	"strings"

	"github.com/cockroachdb/datadriven"
)

// A Command is a verb with its arguments and its lines of input.
type Command struct {
	Verb  string
	Args  []Arg
	Input string
}

// An Arg is a word, or key=value. The value of key=(one,two) is "one,two".
type Arg struct{ Key, Value string }

// Parse parses a command. Its first line has the verb and the arguments, and any other lines are its input.
func Parse(text string) (Command, error) {
	line, input, _ := strings.Cut(text, "\n")
	verb, args, err := datadriven.ParseLine(line)
	return newCommand(verb, args, input), err
}

func newCommand(verb string, args []datadriven.CmdArg, input string) Command {
	c := Command{Verb: verb, Input: input}
	for _, a := range args {
		c.Args = append(c.Args, Arg{Key: a.Key, Value: strings.Join(a.Vals, ",")})
	}
	return c
}

// Words returns the positional arguments, which are those not in the form key=value.
func (c Command) Words() (words []string) {
	for _, a := range c.Args {
		if a.Value == "" {
			words = append(words, a.Key)
		}
	}
	return words
}

// Word returns the nth positional argument, counted from zero, or "" if it is absent.
func (c Command) Word(n int) string {
	if words := c.Words(); n < len(words) {
		return words[n]
	}
	return ""
}

// Has reports whether the command has the argument "key" or "key=value".
func (c Command) Has(key string) bool {
	return slices.ContainsFunc(c.Args, func(a Arg) bool { return a.Key == key })
}

// Value returns the value of the argument key=value, or "" if it is absent.
func (c Command) Value(key string) string {
	for _, a := range c.Args {
		if a.Key == key {
			return a.Value
		}
	}
	return ""
}

// Values returns the values of the argument key=(one,two).
func (c Command) Values(key string) []string {
	return strings.FieldsFunc(c.Value(key), func(r rune) bool { return r == ',' })
}
