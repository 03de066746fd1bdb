package cli

import (
	"fmt"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/cli/run"
	"millrace/internal/cli/terminal"
)

func cancelCommand() *cobra.Command {
	var target runFlags
	var finally bool
	c := &cobra.Command{
		Use:   "cancel RUN [flags]",
		Short: "cancel a run",
		Long: "millrace cancel stops a run's tasks, and starts no more of them. It does not wait for the pods\n" +
			"to stop. A run that has already completed is left unchanged, which is not an error." + runArgumentHelp,
		ValidArgsFunction: completeRun,
		RunE: func(c *cobra.Command, args []string) error {
			r, err := target.get(c, args)
			switch {
			case err != nil:
				return err
			case finally && r.Kind == crds.KindTaskRun:
				return &usageError{fmt.Errorf("%s has no finally tasks; remove --finally", r)}
			case r.object.IsDone():
				c.PrintErrf("%s has already completed (%s)\n", r, terminal.Plain(r.object.Succeeded().Reason, ""))
				return nil
			}
			patch := run.CancelPatch(r.Kind)
			if finally {
				patch = fmt.Sprintf(`{"spec":{"status":%q}}`, crds.PipelineRunSpecStatusCancelledRunFinally)
			}
			request := runsRequest(r.api.Patch(types.MergePatchType), r.Kind, r.Key.Namespace).Name(r.Key.Name)
			request.WarningHandler(rest.NoWarnings{}) // admission repeats the warnings that it gave when the run was created
			if err := request.Body([]byte(patch)).Do(c.Context()).Error(); err != nil {
				return fmt.Errorf("cancel %s: %w", r, err)
			}
			c.PrintErrf("Cancelling %s\n", r)
			return nil
		},
	}
	c.Flags().BoolVar(&finally, "finally", false, "still run the PipelineRun's finally tasks")
	target.addFlags(c.Flags())
	return c
}
