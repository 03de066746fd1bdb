// Package attach implements the command millrace attach.
package attach

import (
	"fmt"

	"github.com/spf13/cobra"

	"millrace/crds"
	"millrace/internal/cli/cmd/run/debugshell"
	"millrace/internal/cli/command"
	"millrace/internal/cli/logs"
	"millrace/internal/cli/runarg"
)

// New returns "millrace attach", which opens a shell in a paused step.
func New(streams command.Streams) *cobra.Command {
	var target runarg.Flags
	c := &cobra.Command{
		Use:   "attach RUN [flags]",
		Short: "open a shell in a step that millrace run --debug has paused",
		Long: "millrace attach continues a millrace run --debug that was killed or lost its connection. It\n" +
			"follows the logs, opens a shell in each step that is or becomes paused, and exits with 1 unless\n" +
			"the run succeeds. Ctrl-C outside the shell leaves the run as it is." + runarg.Help,
		Example:           "  millrace attach --last\n  millrace attach taskrun/test-x7k2p",
		ValidArgsFunction: runarg.Complete,
		RunE: func(c *cobra.Command, args []string) error {
			r, err := target.Get(c.Context(), streams, args)
			if err != nil {
				return err
			}
			switch argument := r.Client.Argument(r.Run); {
			case r.Run.IsDone():
				return fmt.Errorf("%s has completed, so no step is paused; to see its output, run millrace logs %s", r, argument)
			case r.Run.GetAnnotations()[crds.AnnotationDebug] != "true":
				return fmt.Errorf("%s was not started by millrace run --debug; to follow it, run millrace logs %s -f", r, argument)
			case streams.Keyboard() == nil:
				return command.Usagef("attach opens a shell, so standard input must be a terminal; remove the redirection")
			}
			ctx, streams, stop := streams.CatchSignals(c.Context()) // lets an open shell restore the terminal
			defer stop()
			shell := debugshell.New(r.Client, streams)
			follow := logs.Config{Kind: r.Kind, Follow: true, ExitStatus: true, Progress: shell.Share(streams.Err), Colour: streams.Colour()}
			follow.Terminal = command.IsTerminal(streams.Out)
			if err = logs.Print(ctx, shell.WatchLogs(logs.NewAPI(r.Client.API)), r.Key, follow, shell.Share(streams.Out)); err != nil && ctx.Err() != nil {
				streams.Printf("\n%s", r.Client.Farewell(ctx, r.Run, "To cancel:\n  millrace cancel "+r.Client.Argument(r.Run)+"\n"))
				return command.Interruption(ctx)
			}
			return err
		},
	}
	target.AddFlags(c.Flags())
	return c
}
