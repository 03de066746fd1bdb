// Package runlist finds and prints the top-level runs that the commands list and delete select.
package runlist

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/describe"
	"millrace/internal/cli/runspec"
)

// A Run is one run of a list. Its JSON form is that of its Summary.
type Run struct {
	*describe.Summary

	childKinds []string
}

// NewRun reduces a run to what a list shows.
func NewRun(run runspec.Run) Run {
	listed := Run{Summary: describe.Listed(run, time.Now())}
	if pipelineRun, ok := run.(*crds.PipelineRun); ok {
		listed.childKinds = kindsOf(pipelineRun.Status.ChildReferences)
	}
	return listed
}

// List returns the top-level runs that match a validated filter, newest first.
func List(ctx context.Context, client *cluster.Client, filter *Filter) (runs []Run, _ error) {
	add := func(run runspec.Run) {
		if listed := NewRun(run); filter.matches(listed, run.GetLabels()) {
			runs = append(runs, listed)
		}
	}
	request := func(kind string) func() *rest.Request {
		return func() *rest.Request {
			return client.RunRequest(client.API.Get(), kind).Param("labelSelector", filter.topLevelSelector())
		}
	}
	if err := cluster.Each(ctx, request(crds.KindPipelineRun), func(run *crds.PipelineRun) { add(run) }); err != nil {
		return nil, fmt.Errorf("list PipelineRuns: %w", err)
	}
	err := cluster.Each(ctx, request(crds.KindTaskRun), func(run *crds.TaskRun) {
		// A TaskRun that belongs to a run, but is not one of its tasks, copies that run's files.
		if !slices.ContainsFunc(run.OwnerReferences, runspec.IsRun) {
			add(run)
		}
	})
	if err != nil {
		return nil, fmt.Errorf("list TaskRuns: %w", err)
	}
	// Creation times are whole seconds. Break a tie as --last does.
	slices.SortFunc(runs, func(a, b Run) int {
		return cmp.Or(b.CreationTime.Compare(a.CreationTime), cmp.Compare(a.Kind, b.Kind), cmp.Compare(b.Name, a.Name))
	})
	return runs, nil
}
