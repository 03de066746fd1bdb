// Package list implements the command millrace list.
package list

import (
	"context"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/sets"

	"millrace/internal/base/collect"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/command"
	"millrace/internal/cli/runarg"
	"millrace/internal/cli/runlist"
	"millrace/internal/cli/sleep"
	"millrace/internal/controller/config/option"
)

// A lister holds the command's flags and its connection.
type lister struct {
	command.Streams

	client     *cluster.Client
	filter     runlist.Filter
	all, watch bool
	limit      int
	format     string
}

// New returns "millrace list", which lists the latest runs.
func New(streams command.Streams) *cobra.Command {
	var target runarg.Flags
	l := &lister{Streams: streams}
	c := &cobra.Command{
		Use:   "list [flags]",
		Short: "list the latest runs",
		Long: "millrace list shows every unfinished run and the latest completed runs, newest first. It leaves\n" +
			"out the runs that are part of a PipelineRun. The first column can be passed to the other commands.\n" +
			"(retried) marks a run that passed only after a task was retried. A + after a commit means uncommitted changes.",
		Example: "  millrace list\n  millrace list --pipeline ci --status failed\n  millrace list -l team=web -o json",
		Args:    suggestPipeline, Aliases: []string{"ls"}, SuggestFor: []string{"get", "pr", "tr", "pipelinerun", "taskrun"},
		RunE: func(c *cobra.Command, _ []string) (err error) {
			if l.limit < 0 {
				return command.Usagef("--limit=%d is negative; use a number of runs, or 0 for only the unfinished ones", l.limit)
			}
			if err = l.filter.Validate(c.Flags()); err != nil {
				return err
			}
			if l.client, err = target.ConnectToProject(c.Context(), streams, l.all); err != nil {
				return err
			}
			return l.list(c.Context())
		},
	}
	c.Flags().BoolVarP(&l.all, "all-namespaces", "A", false, "list the runs of every namespace")
	c.Flags().BoolVarP(&l.watch, "watch", "w", false, "after the list, print each run again when its status changes")
	c.Flags().IntVar(&l.limit, "limit", 20, "how many completed runs to show")
	c.Flags().VarP(option.Choice(&l.format, "table", "json", "yaml"), "output", "o", "output format: table, json or yaml")
	l.filter.AddFlags(c)
	target.AddNamespaceFlags(c.Flags())
	return c
}

// suggestPipeline rejects arguments. An argument is most likely the name of a pipeline.
func suggestPipeline(_ *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	return command.Usagef("list takes no arguments; to list the runs of a pipeline, pass --pipeline %s", command.ShellQuote(args[0]))
}

func (l *lister) list(ctx context.Context) error {
	runs, err := runlist.List(ctx, l.client, &l.filter)
	if err != nil {
		return err
	}
	shown := latestRuns(runs, l.limit)
	switch empty := len(runs) == 0 && l.format == "table" && !l.watch; {
	case empty && l.filter.IsSet():
		l.Println(l.client.Place(), "has no runs that match")
	case empty:
		l.Println(l.client.Place(), "has no runs")
	default:
		if err = l.show(ctx, shown, true); len(shown) < len(runs) {
			l.Printf("Showing %d of %d runs; raise --limit to see more\n", len(shown), len(runs))
		}
	}
	for l.watch && err == nil {
		if runs, shown, err = l.awaitChanges(ctx, runs); err == nil {
			err = l.show(ctx, shown, false)
		}
	}
	return err
}

func (l *lister) show(ctx context.Context, runs []runlist.Run, withHeader bool) error {
	if err := runlist.MarkRetried(ctx, l.client, runs); err != nil {
		l.Warn("cannot show which runs needed a retry: " + err.Error())
	}
	if l.format != "table" {
		return command.PrintJSONOrYAML(l.Out, l.format, append([]runlist.Run{}, runs...))
	}
	return runlist.Table{Header: withHeader, Namespace: l.all}.Print(l.Out, runs, time.Now())
}

// awaitChanges lists the runs until some are new, or have another status than in known. A long list is read less often.
func (l *lister) awaitChanges(ctx context.Context, known []runlist.Run) (runs, changed []runlist.Run, err error) {
	id := func(r runlist.Run) string { return r.UID + " " + r.Reason }
	before := sets.New(collect.Map(known, id)...)
	for len(changed) == 0 && err == nil {
		if err = sleep.For(ctx, time.Second+time.Duration(len(known))*10*time.Millisecond); err == nil {
			runs, err = runlist.List(ctx, l.client, &l.filter)
		}
		changed = collect.Filter(runs, func(r runlist.Run) bool { return !before.Has(id(r)) })
	}
	return runs, changed, err
}

// latestRuns returns the unfinished runs and the first limit completed runs, in their original order.
func latestRuns(runs []runlist.Run, limit int) (latest []runlist.Run) {
	for _, run := range runs {
		if !run.Done {
			latest = append(latest, run)
		} else if limit > 0 {
			latest, limit = append(latest, run), limit-1
		}
	}
	return latest
}
