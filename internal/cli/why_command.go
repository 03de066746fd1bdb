package cli

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/types"

	"millrace/internal/cli/why"
	"millrace/internal/config/option"
	"millrace/internal/leader"
)

func whyCommand() *cobra.Command {
	var cluster clusterFlags
	var server, controller string
	install := why.Install{Lease: leader.LeaseName}
	c := &cobra.Command{
		Use:   "why NAMESPACE/NAME [flags]",
		Short: "show why a run was reconciled and when its next reconcile is due",
		Long: "millrace why prints the recent history of a TaskRun or PipelineRun from the replica that owns it:\n" +
			"the events that enqueued it, the result of each reconcile, and its state in the work queue.",
		Args: cobra.ExactArgs(1), ValidArgsFunction: completeRun,
		RunE: func(c *cobra.Command, args []string) error {
			key, err := parseNamespacedName(args[0])
			if err != nil {
				return &usageError{err}
			}
			q := why.Question{Key: key, Controllers: []string{"taskrun", "pipelinerun"}}
			if controller != "either" {
				q.Controllers = []string{controller}
			}
			if server != "" {
				return why.At(c.Context(), server, q, c.OutOrStdout())
			}
			rc, err := cluster.restConfig()
			if err != nil {
				return err
			}
			return why.In(c.Context(), rc, install, q, c.OutOrStdout())
		},
	}
	for _, row := range []struct {
		flag  string
		value option.Value
		help  string
	}{
		{"controller", option.Choice(&controller, "either", "taskrun", "pipelinerun"), "taskrun or pipelinerun, if a TaskRun and a PipelineRun have the same name"},
		{"namespace", option.Text(&install.Namespace, "tekton-pipelines"), "namespace where Millrace is installed"},
		{"selector", option.Text(&install.Labels, "app.kubernetes.io/name=millrace,app.kubernetes.io/component=controller"), "labels of the controller's pods"},
		{"port", option.Text(&install.Port, "6060"), "port of the controller's --debug-bind-address"},
		{"service-account", option.Text(&install.ServiceAccount, "millrace-debug"), "ServiceAccount with permission to get /debug/*; the command requests a token for it"},
		{"server", option.Text(&server, ""), "URL to query directly, for example through kubectl port-forward: http://127.0.0.1:6060"},
	} {
		c.Flags().Var(row.value, row.flag, row.help)
	}
	cluster.addFlags(c.Flags())
	return c
}

func parseNamespacedName(text string) (types.NamespacedName, error) {
	namespace, name, ok := strings.Cut(text, "/")
	if !ok || namespace == "" || name == "" || strings.Contains(name, "/") {
		return types.NamespacedName{}, fmt.Errorf("%q must have the form NAMESPACE/NAME", text)
	}
	return types.NamespacedName{Namespace: namespace, Name: name}, nil
}
