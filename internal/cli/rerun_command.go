package cli

import (
	"errors"

	"github.com/spf13/cobra"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"millrace/crds"
	"millrace/internal/cli/logs"
	"millrace/internal/cli/rerun"
)

func rerunCommand(getenv func(string) string) *cobra.Command {
	target := runFlags{onlyKind: crds.KindPipelineRun}
	var failed, follow, dryRun bool
	c := &cobra.Command{
		Use:   "rerun RUN [flags]",
		Short: "run a PipelineRun again",
		Long: "millrace rerun creates a copy of a PipelineRun and prints its NAMESPACE/NAME. With --failed,\n" +
			"the copy reuses the resolved Pipeline, the PVCs and the results of succeeded tasks.\n" +
			"It first lists on stderr what is reused and what runs, and why.\n" +
			"It exits with 1 if the new run cannot start or, with -f, if it fails.\n" +
			"RUN is NAME, NAMESPACE/NAME or pipelinerun/NAME. --last replaces it.",
		ValidArgsFunction: completeRunOfKind(crds.KindPipelineRun),
		RunE: func(c *cobra.Command, args []string) error {
			if dryRun && follow {
				return &usageError{errors.New("--dry-run creates no run to follow; remove --follow")}
			}
			ref, err := target.resolve(c, args)
			if err != nil {
				return err
			}
			rc, err := target.restConfig()
			if err != nil {
				return err
			}
			rc.WarningHandler = newWarningPrinter(c.ErrOrStderr())
			core, err := typedcorev1.NewForConfig(rc)
			if err != nil {
				return err
			}
			api, err := logs.NewAPI(rc)
			if err != nil {
				return err
			}
			source, err := rerun.Source(c.Context(), core.RESTClient(), ref.Key, failed)
			if err != nil {
				return err
			}
			preview := rerun.NewPreview(c.Context(), core.RESTClient(), source, failed)
			if dryRun {
				return errors.Join(preview.Print(c.OutOrStdout(), c.ErrOrStderr()), preview.Err)
			}
			if err := preview.Announce(c.ErrOrStderr()); err != nil {
				return err
			}
			key, err := rerun.Create(c.Context(), core.RESTClient(), source, failed)
			if err != nil {
				return err
			}
			c.Println(key)
			printWarnings(c, rerun.ShareInputs(c.Context(), core.RESTClient(), source, key))
			if follow {
				defer preview.Remind(c.ErrOrStderr())
				cfg := logs.Config{Kind: crds.KindPipelineRun, Follow: true, Colour: useColour(getenv, c.OutOrStdout()), Progress: c.ErrOrStderr()}
				if err := logs.Print(c.Context(), api, key, cfg, c.OutOrStdout()); err != nil {
					return err
				}
			}
			return rerun.Check(c.Context(), core.RESTClient(), key)
		},
	}
	c.Flags().BoolVar(&failed, "failed", false, "reuse succeeded tasks; run only the remaining tasks and the finally tasks")
	c.Flags().BoolVar(&dryRun, "dry-run", false, "list what would be reused and what would run, and create nothing")
	c.Flags().BoolVarP(&follow, "follow", "f", false, "follow the logs until the new run completes")
	target.addFlags(c.Flags())
	return c
}
