// Package why implements the command millrace why.
package why

import (
	"strings"

	"github.com/spf13/cobra"

	"millrace/internal/cli/command"
	"millrace/internal/cli/complete"
	"millrace/internal/cli/runarg"
	"millrace/internal/cli/why"
	"millrace/internal/controller/config/option"
	"millrace/internal/controller/leader"
)

// New returns "millrace why", which shows why a run was reconciled.
func New(streams command.Streams) *cobra.Command {
	var target runarg.Flags
	var server, controller, format string
	install := why.Install{Lease: leader.LeaseName}
	c := &cobra.Command{
		Use:   "why RUN [flags]",
		Short: "show why a run was reconciled and when its next reconcile is due",
		Long: "millrace why prints the recent history of a TaskRun or PipelineRun from the replica that owns it:\n" +
			"the events that enqueued it, the result of each reconcile, and its state in the work queue." + runarg.Help,
		Example:           "  millrace why --last\n  millrace why ci/build-x7k2p",
		ValidArgsFunction: runarg.Complete,
		RunE: func(c *cobra.Command, args []string) error {
			// Released scripts pass the controller's namespace as --namespace, next to NAMESPACE/NAME.
			mayMeanController := target.Namespace != "" && !c.Flags().Changed("controller-namespace")
			if len(args) == 1 && mayMeanController && target.HasNamespace(c.Context(), args[0]) {
				install.Namespace, target.Namespace = target.Namespace, ""
			}
			if controller != "either" {
				target.OnlyKind = complete.RunKind(controller)
			}
			ref, err := target.Resolve(c.Context(), streams, args)
			if err != nil {
				return err
			}
			q := why.Question{Key: ref.Key, Controllers: []string{"taskrun", "pipelinerun"}, Format: format}
			if ref.Kind != "" {
				q.Controllers = []string{strings.ToLower(ref.Kind)}
			}
			if server != "" {
				return why.At(c.Context(), server, q, streams.Out)
			}
			rc, err := target.RESTConfig(streams.Err)
			if err != nil {
				return err
			}
			return why.In(c.Context(), rc, install, q, streams.Out)
		},
	}
	c.Flags().Var(option.Choice(&controller, "either", "taskrun", "pipelinerun"), "controller",
		"taskrun or pipelinerun, if a TaskRun and a PipelineRun have the same name")
	c.Flags().Var(option.Text(&install.Namespace, "tekton-pipelines"), "controller-namespace",
		"namespace where Millrace is installed; if RUN is NAMESPACE/NAME, --namespace also sets it")
	c.Flags().Var(option.Text(&install.Labels, "app.kubernetes.io/name=millrace,app.kubernetes.io/component=controller"), "selector",
		"labels of the controller's pods")
	c.Flags().Var(option.Text(&install.Port, "6060"), "port", "port of the controller's --debug-bind-address")
	c.Flags().Var(option.Text(&install.ServiceAccount, "millrace-debug"), "service-account",
		"ServiceAccount with permission to get /debug/*; the command requests a token for it")
	c.Flags().Var(option.Text(&server, ""), "server", "URL to query directly, for example through kubectl port-forward: http://127.0.0.1:6060")
	c.Flags().VarP(option.Choice(&format, "text", "json", "yaml"), "output", "o", "output format: text, json or yaml")
	target.AddFlags(c.Flags())
	return c
}
