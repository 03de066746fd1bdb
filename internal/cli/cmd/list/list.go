// Package list implements the command millrace list.
package list

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/duration"

	"millrace/crds"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/command"
	"millrace/internal/cli/runarg"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/terminal"
	"millrace/internal/controller/config/option"
	"millrace/reconcile/call"
)

// New returns the command.
func New(streams command.Streams) *cobra.Command {
	var target runarg.Flags
	var all bool
	var limit int
	var format string
	c := &cobra.Command{
		Use:   "list [flags]",
		Short: "list the latest runs",
		Long: "millrace list shows every unfinished run and the latest completed runs, newest first. It leaves\n" +
			"out the runs that are part of a PipelineRun. The first column can be passed to the other commands.",
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if limit < 0 {
				return command.Usagef("--limit=%d is negative; use a number of runs, or 0 for only the unfinished ones", limit)
			}
			client, err := target.ConnectToProject(c.Context(), streams, all)
			if err != nil {
				return err
			}
			runs, err := listRuns(c.Context(), client)
			shown := latestRuns(runs, limit)
			switch {
			case err != nil:
				return err
			case format != "table":
				return command.PrintJSONOrYAML(streams.Out, format, append([]listedRun{}, shown...))
			case len(runs) == 0:
				streams.Println(client.Place(), "has no runs")
				return nil
			}
			err = printRuns(streams.Out, shown, all, time.Now())
			if len(shown) < len(runs) {
				streams.Printf("Showing %d of %d runs; raise --limit to see more\n", len(shown), len(runs))
			}
			return err
		},
	}
	c.Flags().BoolVarP(&all, "all-namespaces", "A", false, "list the runs of every namespace")
	c.Flags().IntVar(&limit, "limit", 20, "how many completed runs to show")
	c.Flags().VarP(option.Choice(&format, "table", "json", "yaml"), "output", "o", "output format: table, json or yaml")
	target.AddNamespaceFlags(c.Flags())
	return c
}

// A listedRun holds the fields of a TaskRun or PipelineRun that millrace list shows.
type listedRun struct {
	Kind     string `json:"kind"`
	Metadata struct {
		Name              string    `json:"name"`
		Namespace         string    `json:"namespace"`
		CreationTimestamp time.Time `json:"creationTimestamp"`
	} `json:"metadata"`
	Status struct {
		Conditions     crds.Conditions `json:"conditions"`
		StartTime      time.Time       `json:"startTime,omitzero"`
		CompletionTime time.Time       `json:"completionTime,omitzero"`
	} `json:"status"`
}

// listRuns returns the top-level runs, newest first. It reads them in pages, because a run's spec and status can be large.
func listRuns(ctx context.Context, client *cluster.Client) (runs []listedRun, _ error) {
	for _, kind := range []string{crds.KindPipelineRun, crds.KindTaskRun} {
		for next, more := "", true; more; more = next != "" {
			var page struct {
				Metadata metav1.ListMeta `json:"metadata"`
				Items    []listedRun     `json:"items"`
			}
			request := client.RunRequest(client.API.Get(), kind).Param("labelSelector", "!"+runspec.LabelPipelineTask)
			raw, err := call.Body(request.Param("limit", "250").Param("continue", next).SetHeader("Accept", "application/json").Do(ctx))
			if err = cmp.Or(err, json.Unmarshal(raw, &page)); err != nil {
				return nil, fmt.Errorf("list %ss: %w", kind, err)
			}
			for _, run := range page.Items {
				run.Kind = kind
				runs = append(runs, run)
			}
			next = page.Metadata.Continue
		}
	}
	// Creation times are whole seconds. Break a tie as --last does.
	slices.SortFunc(runs, func(a, b listedRun) int {
		return cmp.Or(b.Metadata.CreationTimestamp.Compare(a.Metadata.CreationTimestamp),
			cmp.Compare(a.Kind, b.Kind), cmp.Compare(b.Metadata.Name, a.Metadata.Name))
	})
	return runs, nil
}

// latestRuns returns the unfinished runs and the first limit completed runs, in their original order.
func latestRuns(runs []listedRun, limit int) (latest []listedRun) {
	for _, run := range runs {
		if run.Status.CompletionTime.IsZero() {
			latest = append(latest, run)
		} else if limit > 0 {
			latest, limit = append(latest, run), limit-1
		}
	}
	return latest
}

func printRuns(out io.Writer, runs []listedRun, withNamespace bool, now time.Time) error {
	table := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	row := func(namespace string, cells ...string) {
		if withNamespace {
			cells = append(cells, namespace)
		}
		_, _ = fmt.Fprintln(table, strings.Join(cells, "\t")) // Flush reports the error
	}
	row("NAMESPACE", "RUN", "STATUS", "AGE", "DURATION")
	for _, run := range runs {
		condition, _ := run.Status.Conditions.Get(crds.ConditionSucceeded)
		took := "-"
		if start := run.Status.StartTime; !start.IsZero() {
			took = duration.HumanDuration(max(0, cmp.Or(run.Status.CompletionTime, now).Sub(start)))
		}
		row(run.Metadata.Namespace, strings.ToLower(run.Kind)+"/"+run.Metadata.Name, terminal.Plain(cmp.Or(condition.Reason, "Pending"), ""),
			duration.HumanDuration(max(0, now.Sub(run.Metadata.CreationTimestamp))), took)
	}
	return table.Flush()
}
