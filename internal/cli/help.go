package cli

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"millrace/internal/base/collect"
	"millrace/internal/cli/command"
	"millrace/internal/controller/config"
)

// controllerTopic is the argument of the help command that shows the root command's own flags.
const controllerTopic = "controller"

// runHelp implements the help command. Unlike cobra's, it fails for an unknown command.
func runHelp(c *cobra.Command, name []string) error {
	if slices.Equal(name, []string{controllerTopic}) {
		_, err := io.WriteString(c.OutOrStdout(), controllerHelp(c.Root()))
		return err
	}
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
		return fmt.Errorf("%w; did you mean %s?", err, strings.Join(slices.Compact(root.SuggestionsFor(args[0])), " or "))
	}
	return err
}

// printShortHelp answers a bare "millrace" outside a pod. Without a terminal it fails, because a script may have meant to start the controller.
func printShortHelp(root *cobra.Command, streams command.Streams) error {
	_, err := io.WriteString(streams.Out, rootHelp(root))
	if err == nil && !command.IsTerminal(streams.Out) {
		return command.Usagef("name a command, or pass --entrypoint-image to run the controller outside a pod")
	}
	return err
}

// rootHelp fits on a screen of 80 by 24, so it only names the commands that a pipeline's author rarely needs.
func rootHelp(root *cobra.Command) string {
	rare := []string{"completion", "config", "help", "man", "preflight", "prune", "version", "why"}
	p := newHelpPage(root.OutOrStdout())
	p.examples(root.Example)
	p.WriteString("usage: millrace COMMAND [flags]\n")
	p.commands(collect.Filter(root.Commands(), func(c *cobra.Command) bool { return !slices.Contains(rare, c.Name()) }))
	p.WriteString("\n")
	p.paragraphs("More commands: " + strings.Join(rare, ", ") + ".\n" +
		"millrace help COMMAND describes a command and its flags.\n" +
		"millrace help " + controllerTopic + " lists the controller's flags.")
	return p.String()
}

func controllerHelp(root *cobra.Command) string {
	p := newHelpPage(root.OutOrStdout())
	p.examples("millrace --config millrace.yaml")
	p.WriteString("usage: " + root.UseLine() + "\n\n")
	p.paragraphs(root.Short + "\nWithout a command, it runs the controller. Each flag is followed by its environment variable.")
	p.flags(root.Flags())
	return p.String()
}

// helpText returns a command's examples, usage, description, subcommands and flags.
func helpText(c *cobra.Command) string {
	if !c.HasParent() {
		return rootHelp(c)
	}
	p := newHelpPage(c.OutOrStdout())
	p.examples(cmp.Or(c.Example, c.Parent().Example))
	p.wrap("usage: ", "       ", c.UseLine())
	p.WriteString("\n")
	p.paragraphs(cmp.Or(c.Long, c.Short))
	if c.HasAvailableSubCommands() {
		p.WriteString("\n")
		p.commands(c.Commands())
	}
	p.flags(c.Flags())
	return p.String()
}

func (p *helpPage) commands(commands []*cobra.Command) {
	for _, c := range commands {
		p.wrap(fmt.Sprintf("  %-11s ", c.Name()), strings.Repeat(" ", 14), c.Short)
	}
}

// flags writes each flag with its environment variable, its usage and its default.
func (p *helpPage) flags(flags *pflag.FlagSet) {
	separator := "\n"
	flags.VisitAll(func(f *pflag.Flag) {
		if f.Name == "help" || f.Hidden {
			return
		}
		heading, usage := "--"+f.Name, f.Usage
		if f.Shorthand != "" {
			heading = "-" + f.Shorthand + ", " + heading
		}
		if env := f.Annotations[config.EnvAnnotation]; len(env) > 0 {
			heading += " (" + env[0] + ")"
		}
		if f.DefValue != "" && !strings.Contains(usage, "(default:") {
			usage += " (default " + f.DefValue + ")"
		}
		p.WriteString(separator)
		separator = ""
		p.wrap("  ", "    ", heading)
		p.wrap("      ", "      ", usage)
	})
}
