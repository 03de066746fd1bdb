package cli

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"millrace/internal/cli/command"
	"millrace/internal/controller/config"
)

// runHelp implements the help command. Unlike cobra's, it fails for an unknown command.
func runHelp(c *cobra.Command, name []string) error {
	target, rest, err := c.Root().Find(name)
	if err != nil || len(rest) > 0 {
		return command.Usagef("unknown command %q", strings.Join(name, " "))
	}
	return target.Help()
}

// helpText returns a command's usage, subcommands and flags, with each flag's environment variable.
func helpText(c *cobra.Command) string {
	var text strings.Builder
	text.WriteString(cmp.Or(c.Long, c.Short) + "\n\nusage: " + c.UseLine() + "\n")
	if c.HasAvailableSubCommands() {
		text.WriteString("\n")
		for _, sub := range c.Commands() {
			fmt.Fprintf(&text, "  %-11s %s\n", sub.Name(), sub.Short)
		}
	}
	text.WriteString("\n")
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if f.Name == "help" {
			return
		}
		text.WriteString("  ")
		if f.Shorthand != "" {
			text.WriteString("-" + f.Shorthand + ", ")
		}
		text.WriteString("--" + f.Name)
		if env := f.Annotations[config.EnvAnnotation]; len(env) > 0 {
			text.WriteString(" (" + env[0] + ")")
		}
		text.WriteString("\n        " + f.Usage)
		if f.DefValue != "" && !strings.Contains(f.Usage, "(default:") {
			text.WriteString(" (default " + f.DefValue + ")")
		}
		text.WriteString("\n")
	})
	return text.String()
}
