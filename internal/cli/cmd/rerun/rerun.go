// Package rerun implements the command millrace rerun.
package rerun

import (
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/cli/command"
	"millrace/internal/cli/describe"
	"millrace/internal/cli/logs"
	"millrace/internal/cli/project"
	"millrace/internal/cli/rerun"
	"millrace/internal/cli/runarg"
)

// New returns "millrace rerun", which runs a PipelineRun again.
func New(streams command.Streams) *cobra.Command {
	target := runarg.Flags{OnlyKind: crds.KindPipelineRun}
	var failed, follow, dryRun bool
	c := &cobra.Command{
		Use:   "rerun RUN [flags]",
		Short: "run a PipelineRun again",
		Long: "millrace rerun creates a copy of a PipelineRun and prints its NAMESPACE/NAME. " +
			"With --failed, the copy continues that run, with its PVCs and the results of its succeeded tasks. " +
			"After an edit to the Pipeline, every task runs. " +
			"It first lists on stderr what is reused and what runs, and why. It exits with 1 if the new run cannot start or, with -f, if it fails.\n\n" +
			"RUN is NAME, NAMESPACE/NAME or pipelinerun/NAME. --last replaces it.",
		Example: `  # Run the failed tasks of the latest run again, and follow the logs
  millrace rerun --last --failed -f

  # List what would be reused, and create nothing
  millrace rerun nightly --failed --dry-run`,
		ValidArgsFunction: runarg.CompleteKind(crds.KindPipelineRun),
		RunE: func(c *cobra.Command, args []string) error {
			if dryRun && follow {
				return command.Usagef("--dry-run creates no run to follow; remove --follow")
			}
			ref, client, err := target.Open(c.Context(), streams, args)
			if err != nil {
				return err
			}
			source, err := rerun.Source(c.Context(), client, ref.Key, failed)
			if err != nil {
				return err
			}
			preview := rerun.NewPreview(c.Context(), client, source, failed)
			if dryRun {
				return errors.Join(preview.Print(streams.Out, streams.Err), preview.Err)
			}
			if err := preview.Announce(streams.Err); err != nil {
				return err
			}
			created, err := rerun.Create(c.Context(), client, source, failed, project.Identity(c.Context(), ".", streams.Getenv))
			if err != nil {
				return err
			}
			key := types.NamespacedName{Namespace: created.GetNamespace(), Name: created.GetName()}
			_, _ = fmt.Fprintln(streams.Out, key) // the run exists either way
			streams.Warn(rerun.ShareInputs(c.Context(), client, source, created)...)
			streams.Warn(preview.Confirm(c.Context(), client, key)...)
			if !follow {
				notice := time.AfterFunc(logs.ShortWait, func() { streams.Printf("-- PipelineRun %s is waiting for a controller to start it\n", key) })
				defer notice.Stop()
				return rerun.Check(c.Context(), client, key)
			}
			defer preview.Remind(streams.Err)
			cfg := logs.Config{Kind: crds.KindPipelineRun, Follow: true, ExitStatus: true, Colour: streams.Colour(), Progress: streams.Err}
			cfg.Terminal = command.IsTerminal(streams.Out)
			cfg.Waits = describe.Waits(client.API, describe.Target{Kind: cfg.Kind, Namespace: key.Namespace, Name: key.Name})
			return logs.Print(c.Context(), logs.NewAPI(client.API), key, cfg, streams.Out)
		},
	}
	c.Flags().BoolVar(&failed, "failed", false, "reuse succeeded tasks; run only the remaining tasks and the finally tasks")
	c.Flags().BoolVar(&dryRun, "dry-run", false, "list what would be reused and what would run, and create nothing")
	c.Flags().BoolVarP(&follow, "follow", "f", false, "follow the logs until the new run completes")
	target.AddFlags(c.Flags())
	return c
}
