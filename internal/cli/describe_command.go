package cli

import (
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"millrace/internal/cli/describe"
	"millrace/internal/controller/config/option"
)

func describeCommand(getenv func(string) string) *cobra.Command {
	var target runFlags
	var watch bool
	var output string
	var tail int
	c := &cobra.Command{
		Use:   "describe RUN [flags]",
		Short: "show why a run failed, is waiting or was slow",
		Long: "millrace describe shows a run's tasks as a tree with states and a timeline. It splits each\n" +
			"task's time into queueing, pod start and steps, and marks the critical path. It explains\n" +
			"failures, waits and skips. It needs only read access, and exits with 0 even if the run failed." + runArgumentHelp,
		ValidArgsFunction: completeRun,
		RunE: func(c *cobra.Command, args []string) error {
			if tail < 0 {
				return &usageError{fmt.Errorf("--tail=%d is negative; use a number of lines, or 0 for none", tail)}
			}
			ref, err := target.resolve(c, args)
			if err != nil {
				return err
			}
			rc, err := target.restConfig()
			if err != nil {
				return err
			}
			out, run := c.OutOrStdout(), describe.Target{Kind: ref.Kind, Namespace: ref.Key.Namespace, Name: ref.Key.Name}
			opts := describeOptions(getenv, out)
			opts.LogLines, opts.JSON, opts.ClusterFlags = tail, output == "json", target.commandLine()
			if !watch {
				return describe.Print(c.Context(), rc, run, opts, out)
			}
			var screen describe.Screen
			if width, height := terminalSize(out); width > 0 && height > 0 && getenv("TERM") != "dumb" {
				screen = func() (int, int) { return terminalSize(out) }
			}
			ctx := c.Context()
			if screen != nil && !opts.JSON { // catch Ctrl-C, so that describe.Watch can restore the terminal before the process exits
				var stop func()
				ctx, stop = signalContext(ctx)
				defer stop()
			}
			err = describe.Watch(ctx, rc, run, opts, screen, out, c.ErrOrStderr())
			if err != nil && ctx.Err() != nil {
				return interruption(ctx)
			}
			return err
		},
	}
	c.Flags().BoolVarP(&watch, "watch", "w", false, "update the output until the run completes")
	c.Flags().VarP(option.Choice(&output, "text", "json"), "output", "o", "output format: text or json")
	c.Flags().IntVar(&tail, "tail", describe.DefaultLogLines, "log lines to show for each failed step")
	target.addFlags(c.Flags())
	return c
}

// describeOptions returns the default options for a summary that is written to out.
func describeOptions(getenv func(string) string, out io.Writer) describe.Options {
	width, _ := terminalSize(out)
	return describe.Options{Colour: useColour(getenv, out), Width: width, LogLines: describe.DefaultLogLines}
}

// terminalSize returns zeros if out is not a terminal.
func terminalSize(out io.Writer) (width, height int) {
	if file, ok := out.(*os.File); ok {
		if width, height, err := term.GetSize(int(file.Fd())); err == nil {
			return width, height
		}
	}
	return 0, 0
}
