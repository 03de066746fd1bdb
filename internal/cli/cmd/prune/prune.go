// Package prune implements the command millrace prune.
package prune

import (
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"millrace/internal/base/collect"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/command"
	"millrace/internal/cli/terminal"
	"millrace/internal/controller/config/option"
	"millrace/internal/controller/prune"
)

// New returns "millrace prune", which lists the runs that cleanup would delete.
func New(streams command.Streams) *cobra.Command {
	var access cluster.Flags
	var cluster prune.Cluster
	var format string
	var dryRun, all bool
	c := &cobra.Command{
		Use:   "prune [NAMESPACE] --dry-run [flags]",
		Short: "list the runs that cleanup would delete",
		Long: "millrace prune --dry-run lists the finished runs that the cluster's cleanup policy selects, and\n" +
			"why, in one namespace or in all. It works before cleanup is enabled, and exits with 1 if a\n" +
			"setting is invalid.",
		Example: "  millrace prune --dry-run\n  millrace prune ci --dry-run -o json",
		Args:    cobra.MaximumNArgs(1), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(c *cobra.Command, args []string) error {
			if !dryRun {
				return command.Usagef("only the controller deletes runs: add --dry-run, or set the controller's --prune-interval")
			}
			scopes := []bool{len(args) > 0, all, cluster.Namespace != ""}
			if collect.Count(scopes, func(isPassed bool) bool { return isPassed }) > 1 {
				return command.Usagef("pass only one of NAMESPACE, -n and -A")
			} else if len(args) > 0 {
				cluster.Namespace = args[0]
			}
			client, err := access.Connect("", streams.Err)
			if err != nil {
				return err
			}
			cluster.Client = typedcorev1.New(client.API)
			plan, err := cluster.DryRun(c.Context())
			if err != nil {
				return err
			}
			for _, ignored := range plan.Ignored {
				streams.Println("millrace: warning:", terminal.Cell(ignored.String()))
			}
			if waiting := plan.Unarchived; len(waiting) > 0 {
				streams.Println("millrace: warning: runs that are kept until Tekton Results archives them:", strconv.Itoa(len(waiting)),
					"(the oldest is "+waiting[0].Namespace+"/"+waiting[0].Name+")")
			}
			if err := printPrunePlan(streams.Out, format, plan); err != nil || len(plan.Problems) == 0 {
				return err
			}
			for _, problem := range plan.Problems {
				streams.Println("millrace:", terminal.Cell(problem.String()))
			}
			return command.ErrReported
		},
	}
	c.Flags().BoolVar(&dryRun, "dry-run", false, "list the runs without deleting them (required)")
	c.Flags().Var(option.Text(&cluster.SystemNamespace, "tekton-pipelines"), "namespace", "namespace where Millrace is installed")
	c.Flags().StringVarP(&cluster.Namespace, "run-namespace", "n", "", "list only the runs of this namespace")
	c.Flags().BoolVarP(&all, "all-namespaces", "A", false, "list the runs of every namespace, which is the default")
	c.Flags().VarP(option.Choice(&format, "table", "json", "yaml"), "output", "o", "output format: table, json or yaml")
	access.AddFlags(c.Flags())
	return c
}

func printPrunePlan(out io.Writer, format string, plan prune.Plan) error {
	if format != "table" {
		return command.PrintJSONOrYAML(out, format, plan)
	}
	if len(plan.Deletions) == 0 {
		return command.WriteColumns(out, []string{"No runs would be deleted."})
	}
	lines := []string{"NAMESPACE\tRUN\tCOMPLETED\tREASON"}
	for _, d := range plan.Deletions {
		lines = append(lines, d.Namespace+"\t"+strings.TrimSuffix(d.Resource, "s")+"/"+d.Name+"\t"+d.Completed.Format(time.RFC3339)+"\t"+d.Reason)
	}
	return command.WriteColumns(out, lines)
}
