// Package describe implements the command millrace describe.
package describe

import (
	"github.com/spf13/cobra"

	"millrace/internal/cli/command"
	"millrace/internal/cli/describe"
	"millrace/internal/cli/runarg"
	"millrace/internal/controller/config/option"
)

// New returns "millrace describe", which shows why a run failed, is waiting or was slow.
func New(streams command.Streams) *cobra.Command {
	var target runarg.Flags
	var watch bool
	var output string
	var tail int
	c := &cobra.Command{
		Use:   "describe RUN [flags]",
		Short: "show why a run failed, is waiting or was slow",
		Long: "millrace describe shows a run's tasks as a tree with states and a timeline. " +
			"It splits each task's time into queueing, pod start and steps, and marks the critical path. " +
			"It explains failures, waits and skips, and shows the CPU and memory that each step used. " +
			"It needs only read access, and exits with 0 even if the run failed.\n" + runarg.Help,
		Example: `  # Show why the latest run failed
  millrace describe --last

  # Update the table until the run completes
  millrace describe nightly --watch

  # Print the summary for a script
  millrace describe nightly -o json`,
		ValidArgsFunction: runarg.Complete,
		RunE: func(c *cobra.Command, args []string) error {
			if tail < 0 {
				return command.Usagef("--tail=%d is negative; use a number of lines, or 0 for none", tail)
			} else if watch && output == "yaml" {
				return command.Usagef("--watch prints one line for each change; use -o json")
			}
			ref, client, err := target.Open(c.Context(), streams, args)
			if err != nil {
				return err
			}
			out, run := streams.Out, describe.Target{Kind: ref.Kind, Namespace: ref.Key.Namespace, Name: ref.Key.Name}
			width, height := command.TerminalSize(out)
			opts := describe.Options{Colour: streams.Colour(), Width: width, LogLines: tail, Format: output, Usage: true, ClusterFlags: target.CommandLine()}
			if !watch {
				return describe.Print(c.Context(), client.API, run, opts, out)
			}
			ctx, screen := c.Context(), describe.Screen(nil)
			canRedraw := width > 0 && height > 0 && streams.Getenv("TERM") != "dumb"
			if output == "text" && canRedraw {
				screen = func() (int, int) { return command.TerminalSize(out) }
				var stop func()
				ctx, stop = command.SignalContext(ctx) // catch Ctrl-C, so that describe.Watch can restore the terminal before the process exits
				defer stop()
			}
			err = describe.Watch(ctx, client.API, run, opts, screen, out, streams.Err)
			if err != nil && ctx.Err() != nil {
				return command.Interruption(ctx)
			}
			return err
		},
	}
	c.Flags().BoolVarP(&watch, "watch", "w", false, "update the output until the run completes")
	c.Flags().VarP(option.Choice(&output, "text", "json", "yaml"), "output", "o", "output format: text, json or yaml")
	c.Flags().IntVar(&tail, "tail", describe.DefaultLogLines, "log lines to show for each failed step")
	target.AddFlags(c.Flags())
	return c
}
