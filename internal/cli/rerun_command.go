package cli

import (
	"errors"

	"github.com/spf13/cobra"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"millrace/internal/cli/logs"
	"millrace/internal/cli/rerun"
)

func rerunCommand(getenv func(string) string) *cobra.Command {
	var cluster clusterFlags
	var failed, follow, dryRun bool
	c := &cobra.Command{
		Use:   "rerun NAMESPACE/NAME [flags]",
		Short: "run a PipelineRun again",
		Long: "millrace rerun creates a copy of a PipelineRun and prints its NAMESPACE/NAME. With --failed,\n" +
			"the copy reuses the resolved Pipeline, the PVCs and the results of succeeded tasks.\n" +
			"It first lists on stderr what is reused and what runs, and why.\n" +
			"It exits with 1 if the new run cannot start or, with -f, if it fails.",
		Args: cobra.ExactArgs(1), ValidArgsFunction: completeRun,
		RunE: func(c *cobra.Command, args []string) error {
			key, err := parseNamespacedName(args[0])
			if err != nil {
				return &usageError{err}
			}
			if dryRun && follow {
				return &usageError{errors.New("--dry-run creates no run to follow; remove --follow")}
			}
			rc, err := cluster.restConfig()
			if err != nil {
				return err
			}
			core, err := typedcorev1.NewForConfig(rc)
			if err != nil {
				return err
			}
			api, err := logs.NewAPI(rc)
			if err != nil {
				return err
			}
			source, err := rerun.Source(c.Context(), core.RESTClient(), key, failed)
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
			if key, err = rerun.Create(c.Context(), core.RESTClient(), source, failed); err != nil {
				return err
			}
			c.Println(key)
			if follow {
				cfg := logs.Config{Follow: true, Colour: getenv("NO_COLOR") == "" && isTerminal(c.OutOrStdout())}
				if err := logs.Print(c.Context(), api, key, cfg, c.OutOrStdout()); err != nil {
					return err
				}
			}
			return rerun.Check(c.Context(), core.RESTClient(), key)
		},
	}
	c.Flags().BoolVar(&failed, "failed", false, "reuse succeeded tasks; run only the others and finally")
	c.Flags().BoolVar(&dryRun, "dry-run", false, "list what would be reused and what would run, and create nothing")
	c.Flags().BoolVarP(&follow, "follow", "f", false, "follow the logs until the new run completes")
	cluster.addFlags(c.Flags())
	return c
}
