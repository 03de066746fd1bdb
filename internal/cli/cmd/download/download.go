// Package download implements the command millrace download.
package download

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"millrace/internal/cli/cmd/run/download"
	"millrace/internal/cli/cmd/run/helperpod"
	"millrace/internal/cli/command"
	"millrace/internal/cli/runarg"
)

// New returns "millrace download", which copies files from a completed run's workspace.
func New(streams command.Streams) *cobra.Command {
	var target runarg.Flags
	c := &cobra.Command{
		Use:   "download RUN WORKSPACE:PATH=DIR... [flags]",
		Short: "copy files from a completed run's workspace",
		Long: "millrace download copies a file or a directory's contents from a workspace into the local\n" +
			"directory DIR, as millrace run --out does. It keeps the local files that have changed since the\n" +
			"run was created, and backs up the others before it replaces them." + runarg.Help,
		Example:           "  millrace download --last source:dist=out\n  millrace download ci-x7k2p source:report.xml=.",
		ValidArgsFunction: runarg.Complete,
		RunE: func(c *cobra.Command, args []string) error {
			first := slices.IndexFunc(args, func(arg string) bool { return strings.ContainsAny(arg, ":=") }) // a run's name has neither
			if first < 0 {
				return command.Usagef("say what to copy as WORKSPACE:PATH=DIR, such as source:build/reports=./reports")
			}
			outputs, err := download.ParseOutputs(args[first:])
			if err != nil {
				return command.UsageError{Err: err}
			}
			r, err := target.Get(c.Context(), streams, args[:first])
			if err != nil {
				return err
			} else if !r.Run.IsDone() {
				return fmt.Errorf("%s has not completed; to wait for it, run millrace logs %s -f", r, r.Client.Argument(r.Run))
			}
			ctx, streams, stop := streams.CatchSignals(c.Context())
			defer stop()
			if err = download.Later(ctx, helperpod.Runner{Client: r.Client, Streams: streams}, r.Run, outputs); err != nil && ctx.Err() != nil {
				return command.Interruption(ctx)
			}
			return err
		},
	}
	target.AddFlags(c.Flags())
	return c
}
