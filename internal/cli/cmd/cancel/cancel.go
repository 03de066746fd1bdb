// Package cancel implements the command millrace cancel.
package cancel

import (
	"fmt"

	"github.com/spf13/cobra"

	"millrace/crds"
	"millrace/internal/cli/command"
	"millrace/internal/cli/runarg"
	"millrace/internal/cli/terminal"
)

// New returns "millrace cancel", which cancels a run.
func New(streams command.Streams) *cobra.Command {
	var target runarg.Flags
	var finally bool
	c := &cobra.Command{
		Use:   "cancel RUN [flags]",
		Short: "cancel a run",
		Long: "millrace cancel stops a run's tasks, and starts no more of them. It does not wait for the pods\n" +
			"to stop. A run that has already completed is left unchanged, which is not an error." + runarg.Help,
		Example:           "  millrace cancel --last\n  millrace cancel ci-x7k2p --finally",
		ValidArgsFunction: runarg.Complete,
		RunE: func(c *cobra.Command, args []string) error {
			r, err := target.Get(c.Context(), streams, args)
			switch {
			case err != nil:
				return err
			case finally && r.Kind == crds.KindTaskRun:
				return command.Usagef("%s has no finally tasks; remove --finally", r)
			case r.Run.IsDone():
				streams.Printf("%s has already completed (%s)\n", r, terminal.Plain(r.Run.Succeeded().Reason, ""))
				return nil
			}
			if err := r.Client.CancelRun(c.Context(), r.Run, finally); err != nil {
				return fmt.Errorf("cancel %s: %w", r, err)
			}
			streams.Printf("Cancelling %s\n", r)
			return nil
		},
	}
	c.Flags().BoolVar(&finally, "finally", false, "still run the PipelineRun's finally tasks")
	target.AddFlags(c.Flags())
	return c
}
