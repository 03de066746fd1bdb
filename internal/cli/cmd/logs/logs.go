// Package logs implements the command millrace logs.
package logs

import (
	"github.com/spf13/cobra"

	"millrace/internal/cli/command"
	"millrace/internal/cli/describe"
	"millrace/internal/cli/logs"
	"millrace/internal/cli/runarg"
)

// New returns "millrace logs", which prints the logs of a run.
func New(streams command.Streams) *cobra.Command {
	var target runarg.Flags
	var cfg logs.Config
	c := &cobra.Command{
		Use:   "logs RUN [flags]",
		Short: "print the logs of a run",
		Long: "millrace logs prints the step logs of a TaskRun in order, or those of all tasks of a PipelineRun. " +
			"With -f it follows them until the run completes, and says what the run is waiting for. " +
			"After a lost connection it retries for five minutes and resumes where it stopped. Logs that could not be read are reported at the end.\n\n" +
			"In a terminal, a step's colours pass, but no other control sequences do. A pipe or a file gets the exact bytes.\n" + runarg.Help,
		Example: `  # Follow the latest run
  millrace logs --last -f

  # Print only the steps that failed
  millrace logs nightly --failed

  # Print one step of one matrix combination
  millrace logs nightly --task 'test[python=3.13]' --step unit`,
		ValidArgsFunction: runarg.Complete,
		RunE: func(c *cobra.Command, args []string) error {
			if cfg.Tail == 0 || cfg.Tail < -1 {
				return command.Usagef("--tail=%d is not a number of lines; use 1 or more, or -1 for all", cfg.Tail)
			}
			ref, client, err := target.Open(c.Context(), streams, args)
			if err != nil {
				return err
			}
			cfg.Kind, cfg.Colour, cfg.Progress = ref.Kind, streams.Colour(), streams.Err
			cfg.Terminal = command.IsTerminal(streams.Out)
			cfg.Waits = describe.Waits(client.API, describe.Target{Kind: ref.Kind, Namespace: ref.Key.Namespace, Name: ref.Key.Name})
			return logs.Print(c.Context(), logs.NewAPI(client.API), ref.Key, cfg, streams.Out)
		},
	}
	c.Flags().BoolVarP(&cfg.Follow, "follow", "f", false, "follow the logs until the run completes")
	c.Flags().BoolVar(&cfg.Sidecars, "sidecars", false, "include sidecar logs: interleaved with -f, otherwise after the steps")
	c.Flags().BoolVar(&cfg.Failed, "failed", false, "print only the failed step of each failed task; with -f, after the run completes")
	c.Flags().BoolVar(&cfg.ExitStatus, "exit-status", false, "exit with 1 unless the run has succeeded")
	c.Flags().Int64Var(&cfg.Tail, "tail", -1, "print only this many of each step's existing lines, or -1 for all")
	c.Flags().BoolVar(&cfg.Timestamps, "timestamps", false, "print the time before each line")
	c.Flags().StringArrayVar(&cfg.Tasks, "task", nil, "print only the logs of this pipeline task or combination, such as test[os=linux]; repeatable")
	c.Flags().StringArrayVar(&cfg.Steps, "step", nil, "print only the logs of this step or sidecar; repeatable")
	c.Flags().Lookup("task").DefValue, c.Flags().Lookup("step").DefValue = "", "" // keep "(default [])" out of the help
	target.AddFlags(c.Flags())
	return c
}
