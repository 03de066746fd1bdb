// Package man implements the command millrace man.
package man

import (
	"io"

	"github.com/spf13/cobra"

	"millrace/internal/cli/command"
	"millrace/internal/controller/config"
)

// New returns "millrace man", which prints the manual page.
func New(streams command.Streams) *cobra.Command {
	return &cobra.Command{
		Use: "man", DisableFlagsInUseLine: true,
		Short: "print the manual page, for man(1)",
		Long: "millrace man prints this page as man(1) reads it:\n" +
			"millrace man > /usr/local/share/man/man1/millrace.1",
		Example: "  millrace man | man -l -",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			_, err := io.WriteString(streams.Out, manPage(c.Root()))
			return err
		},
	}
}

func manPage(root *cobra.Command) string {
	return page(root, []section{
		{Title: "FILES", Paragraphs: []string{
			"The file that --config names is YAML of apiVersion " + config.APIVersion + " and kind " + config.Kind + ". " +
				"Precedence, highest first: flag, environment variable, file, default. millrace config shows the source of each value.",
			"Settings for runs are in the ConfigMaps feature-flags and config-defaults, in the installation namespace. They use Tekton's keys.",
		}},
		{Title: "SIGNALS", Paragraphs: []string{
			"On SIGTERM or SIGINT the controller waits up to --drain-timeout for reconciles in flight, then releases its Lease. " +
				"A second signal exits immediately.",
		}},
		{Title: "EXIT STATUS", Paragraphs: []string{
			"0 on success, 1 on failure, 2 for an invalid flag, environment variable or config file, and 130 or 143 after a second SIGINT or SIGTERM.",
			"millrace run exits with 1 if the run fails, 2 if its input is invalid, 130 after SIGINT or SIGTERM, " +
				"129 after SIGHUP, and 141 if its output is a closed pipe.",
		}},
		{Title: "SHELL COMPLETION", Paragraphs: []string{
			"millrace completion bash (or zsh, fish, powershell) prints a script that completes commands, flags, run names and namespaces: " +
				"source <(millrace completion bash)",
		}},
		{Title: "SEE ALSO", Paragraphs: []string{"kubectl(1), https://tekton.dev/docs/pipelines/"}},
	})
}
