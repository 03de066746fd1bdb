package cli

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"millrace/internal/base/collect"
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

// suggestCommand rejects any argument of the root command.
func suggestCommand(root *cobra.Command, args []string) error {
	err := cobra.NoArgs(root, args)
	if err != nil && len(root.SuggestionsFor(args[0])) > 0 {
		return fmt.Errorf("%w; did you mean %s?", err, strings.Join(root.SuggestionsFor(args[0]), " or "))
	}
	return err
}

// printShortHelp answers a bare "millrace" outside a pod. Without a terminal it fails, because a script may have meant to start the controller.
func printShortHelp(root *cobra.Command, streams command.Streams) error {
	_, err := fmt.Fprintf(streams.Out, "usage: millrace COMMAND [flags]\n\n%s\nmillrace --help lists the controller's flags.\n", commandList(root))
	if err == nil && !command.IsTerminal(streams.Out) {
		return command.Usagef("name a command, or pass --entrypoint-image to run the controller outside a pod")
	}
	return err
}

func commandList(c *cobra.Command) string {
	return strings.Join(collect.Map(c.Commands(), func(sub *cobra.Command) string { return fmt.Sprintf("  %-11s %s\n", sub.Name(), sub.Short) }), "")
}

// helpText returns a command's usage, subcommands and flags, with each flag's environment variable.
func helpText(c *cobra.Command) string {
	var text strings.Builder
	text.WriteString(cmp.Or(c.Long, c.Short) + "\n\nusage: " + c.UseLine() + "\n")
	if c.HasAvailableSubCommands() {
		text.WriteString("\n" + commandList(c))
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
