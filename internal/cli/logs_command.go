package cli

import (
	"github.com/spf13/cobra"

	"millrace/internal/cli/logs"
)

func logsCommand(getenv func(string) string) *cobra.Command {
	var cluster clusterFlags
	var cfg logs.Config
	c := &cobra.Command{
		Use:   "logs NAMESPACE/NAME [flags]",
		Short: "print the logs of a run",
		Long: "millrace logs prints the step logs of a TaskRun in order, or those of all tasks of a\n" +
			"PipelineRun. With -f it waits for steps to start and follows them until the run completes.\n" +
			"After a lost connection it retries for five minutes and resumes where it stopped.\n" +
			"Logs that could not be read are reported at the end.",
		Args: cobra.ExactArgs(1), ValidArgsFunction: completeRun,
		RunE: func(c *cobra.Command, args []string) error {
			key, err := parseNamespacedName(args[0])
			if err != nil {
				return &usageError{err}
			}
			rc, err := cluster.restConfig()
			if err != nil {
				return err
			}
			api, err := logs.NewAPI(rc)
			if err != nil {
				return err
			}
			cfg.Colour = useColour(getenv, c.OutOrStdout())
			return logs.Print(c.Context(), api, key, cfg, c.OutOrStdout())
		},
	}
	c.Flags().BoolVarP(&cfg.Follow, "follow", "f", false, "follow the logs until the run completes")
	c.Flags().BoolVar(&cfg.Sidecars, "sidecars", false, "include sidecar logs: interleaved with -f, otherwise after the steps")
	cluster.addFlags(c.Flags())
	return c
}
