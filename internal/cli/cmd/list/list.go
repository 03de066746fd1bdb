// Package list implements the command millrace list.
package list

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/duration"
	"k8s.io/apimachinery/pkg/util/sets"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/command"
	"millrace/internal/cli/runarg"
	"millrace/internal/cli/sleep"
	"millrace/internal/cli/terminal"
	"millrace/internal/controller/config/option"
)

// New returns the command.
func New(streams command.Streams) *cobra.Command {
	var target runarg.Flags
	var all, watch bool
	var limit int
	var format string
	c := &cobra.Command{
		Use:   "list [flags]",
		Short: "list the latest runs",
		Long: "millrace list shows every unfinished run and the latest completed runs, newest first. It leaves\n" +
			"out the runs that are part of a PipelineRun. The first column can be passed to the other commands.",
		Args: cobra.NoArgs, SuggestFor: []string{"get", "ls", "pr", "tr", "pipelinerun", "taskrun"},
		RunE: func(c *cobra.Command, _ []string) error {
			if limit < 0 {
				return command.Usagef("--limit=%d is negative; use a number of runs, or 0 for only the unfinished ones", limit)
			}
			client, err := target.ConnectToProject(c.Context(), streams, all)
			if err != nil {
				return err
			}
			runs, err := listRuns(c.Context(), client)
			if err != nil {
				return err
			}
			show := func(runs []listedRun, withHeader bool) error {
				if format != "table" {
					return command.PrintJSONOrYAML(streams.Out, format, append([]listedRun{}, runs...))
				}
				return printRuns(streams.Out, runs, withHeader, all, time.Now())
			}
			shown := latestRuns(runs, limit)
			if len(runs) == 0 && format == "table" && !watch {
				streams.Println(client.Place(), "has no runs")
			} else if err = show(shown, true); len(shown) < len(runs) {
				streams.Printf("Showing %d of %d runs; raise --limit to see more\n", len(shown), len(runs))
			}
			for watch && err == nil {
				if runs, shown, err = awaitChanges(c.Context(), client, runs); err == nil {
					err = show(shown, false)
				}
			}
			return err
		},
	}
	c.Flags().BoolVarP(&all, "all-namespaces", "A", false, "list the runs of every namespace")
	c.Flags().BoolVarP(&watch, "watch", "w", false, "after the list, print each run again when its status changes")
	c.Flags().IntVar(&limit, "limit", 20, "how many completed runs to show")
	c.Flags().VarP(option.Choice(&format, "table", "json", "yaml"), "output", "o", "output format: table, json or yaml")
	target.AddNamespaceFlags(c.Flags())
	return c
}

// A listedRun holds the fields of a TaskRun or PipelineRun that millrace list shows.
type listedRun struct {
	Kind     string `json:"kind"`
	Metadata struct {
		Name              string            `json:"name"`
		Namespace         string            `json:"namespace"`
		CreationTimestamp time.Time         `json:"creationTimestamp"`
		OwnerReferences   []metav1.TypeMeta `json:"ownerReferences,omitempty"`
	} `json:"metadata"`
	Status struct {
		Conditions     crds.Conditions `json:"conditions"`
		StartTime      time.Time       `json:"startTime,omitzero"`
		CompletionTime time.Time       `json:"completionTime,omitzero"`
	} `json:"status"`
}

// listRuns returns the top-level runs, newest first.
func listRuns(ctx context.Context, client *cluster.Client) (runs []listedRun, _ error) {
	err := cluster.EachTopLevel(ctx, client, []string{crds.KindPipelineRun, crds.KindTaskRun}, func(kind string, run *listedRun) {
		// A TaskRun that belongs to a run, but is not one of its tasks, copies that run's files.
		owner := cmp.Or(run.Metadata.OwnerReferences...).Kind
		if run.Kind, run.Metadata.OwnerReferences = kind, nil; kind == crds.KindPipelineRun || owner != crds.KindPipelineRun && owner != crds.KindTaskRun {
			runs = append(runs, *run)
		}
	})
	if err != nil {
		return nil, err
	}
	// Creation times are whole seconds. Break a tie as --last does.
	slices.SortFunc(runs, func(a, b listedRun) int {
		return cmp.Or(b.Metadata.CreationTimestamp.Compare(a.Metadata.CreationTimestamp),
			cmp.Compare(a.Kind, b.Kind), cmp.Compare(b.Metadata.Name, a.Metadata.Name))
	})
	return runs, nil
}

func (r listedRun) status() string {
	condition, _ := r.Status.Conditions.Get(crds.ConditionSucceeded)
	return cmp.Or(condition.Reason, "Pending")
}

// awaitChanges lists the runs until some are new, or have another status than in known. A long list is read less often.
func awaitChanges(ctx context.Context, client *cluster.Client, known []listedRun) (runs, changed []listedRun, err error) {
	id := func(r listedRun) string { return fmt.Sprint(r.Kind, r.Metadata, r.status()) }
	before := sets.New(collect.Map(known, id)...)
	for len(changed) == 0 && err == nil {
		if err = sleep.For(ctx, time.Second+time.Duration(len(known))*10*time.Millisecond); err == nil {
			runs, err = listRuns(ctx, client)
		}
		changed = slices.DeleteFunc(slices.Clone(runs), func(r listedRun) bool { return before.Has(id(r)) })
	}
	return runs, changed, err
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

func printRuns(out io.Writer, runs []listedRun, withHeader, withNamespace bool, now time.Time) error {
	table := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	row := func(namespace string, cells ...string) {
		if withNamespace {
			cells = append(cells, namespace)
		}
		_, _ = fmt.Fprintln(table, strings.Join(cells, "\t")) // Flush reports the error
	}
	if withHeader {
		row("NAMESPACE", "RUN", "STATUS", "AGE", "DURATION")
	}
	for _, run := range runs {
		took := "-"
		if start := run.Status.StartTime; !start.IsZero() {
			took = duration.HumanDuration(max(0, cmp.Or(run.Status.CompletionTime, now).Sub(start)))
		}
		row(run.Metadata.Namespace, strings.ToLower(run.Kind)+"/"+run.Metadata.Name, terminal.Plain(run.status(), ""),
			duration.HumanDuration(max(0, now.Sub(run.Metadata.CreationTimestamp))), took)
	}
	return table.Flush()
}
