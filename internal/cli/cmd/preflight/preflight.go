// Package preflight implements the command millrace preflight.
package preflight

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"millrace/internal/cli/cluster"
	"millrace/internal/cli/command"
	"millrace/internal/cli/preflight"
	"millrace/internal/controller/config"
	"millrace/internal/controller/config/option"
)

// New returns the command.
func New(streams command.Streams) *cobra.Command {
	var access cluster.Flags
	var format string
	var options preflight.Options
	c := &cobra.Command{
		Use:   "preflight [flags]",
		Short: "check which migration steps a cluster can take, or whether Millrace can be rolled back",
		Long: "millrace preflight reads a cluster's Tekton installation, settings, definitions and runs, and\n" +
			"reports what would block each migration step or change after it, each with its fix. It prints\n" +
			"the commands that take the next step and undo it, and writes nothing. The steps are trial\n" +
			"(labelled namespaces), controller-only (Tekton keeps its CRDs and webhook) and full.\n" +
			"With --rollback-to, it names what blocks a rollback instead, such as runs that must finish.\n" +
			"The exit code is 1 if the step that --mode names, or the rollback, is blocked.",
		Example: "  millrace preflight\n  millrace preflight --mode trial",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if known := preflight.RollbackReleases(); c.Flags().Changed("rollback-to") && !slices.Contains(known, options.RollbackTo) {
				return fmt.Errorf("--rollback-to: %q is not a release that preflight can check; use one of %s; "+
					"to return to Tekton, see docs/operate/migration.md#return-to-tekton", options.RollbackTo, strings.Join(known, ", "))
			}
			if !c.Flags().Changed("mode") {
				options.Mode = ""
			}
			options.KubectlFlags = access.CommandLine()
			client, err := access.Connect("", io.Discard) // the report covers what the API server would warn of
			if err != nil {
				return err
			}
			report, err := preflight.Check(c.Context(), client.API, options)
			if err != nil {
				return err
			}
			if format == "text" {
				err = report.Print(streams.Out)
			} else {
				err = command.PrintJSONOrYAML(streams.Out, format, report)
			}
			if err == nil && report.Blockers > 0 {
				return command.ErrReported
			}
			return err
		},
	}
	c.Flags().VarP(option.Choice(&format, "text", "json", "yaml"), "output", "o", "output format: text, json or yaml")
	c.Flags().Var(option.Text(&options.Namespace, ""), "namespace",
		"namespace where Millrace will be installed (default: Tekton's for trial and controller-only, tekton-pipelines for full)")
	c.Flags().Var(option.Choice(&options.Mode, config.ModeFull, config.ModeTrial, config.ModeControllerOnly), "mode",
		"step that the exit code answers for: trial, controller-only or full; if set, the report covers only that step")
	c.Flags().StringSliceVar(&options.Resolvers, "resolvers", nil, "external resolvers that the controller's --resolvers will list (default: none)")
	c.Flags().StringVar(&options.RollbackTo, "rollback-to", "", "check a rollback to this release: "+strings.Join(preflight.RollbackReleases(), ", "))
	c.MarkFlagsMutuallyExclusive("mode", "rollback-to")
	access.AddFlags(c.Flags())
	return c
}
