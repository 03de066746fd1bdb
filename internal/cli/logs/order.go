package logs

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/graph"
)

// taskGraph returns the dependencies of a run's tasks. It is empty until the pipeline is resolved.
func taskGraph(run *crds.PipelineRun) *graph.Graph {
	g, _ := graph.Draw(cmp.Or(run.Status.PipelineSpec, &crds.PipelineSpec{}), field.NewPath("spec")) // the controller reports the faults
	return g
}

// upstreamTasks returns the names of the tasks that complete before task starts. It includes
// indirect dependencies, because the tasks in between may have been skipped.
func upstreamTasks(g *graph.Graph, task string) map[string]bool {
	upstream := map[string]bool{}
	var add func(indexes []int)
	add = func(indexes []int) {
		for _, i := range indexes {
			if node := g.Nodes[i]; !upstream[node.Name] {
				upstream[node.Name] = true
				add(node.Needs)
			}
		}
	}
	if i, ok := g.Find(task); ok && g.Nodes[i].Final {
		add(g.Order)
	} else if ok {
		add(g.Nodes[i].Needs)
	}
	return upstream
}

// A childRun is a child of a PipelineRun.
type childRun struct {
	crds.ChildStatusReference

	label string   // the prefix of its log lines
	after []string // names of the children whose logs come first
}

// unseenChildren returns the run's children that are not in seen, and adds them to it. Each child
// follows those it depends on; otherwise the order is that of the run's status.
func unseenChildren(run *crds.PipelineRun, name string, seen map[string]bool) (children []childRun) {
	g := taskGraph(run)
	var add func(crds.ChildStatusReference)
	add = func(ref crds.ChildStatusReference) {
		if seen[ref.Name] {
			return
		}
		seen[ref.Name] = true
		child := childRun{ChildStatusReference: ref, label: childLabel(run, name, g, ref)}
		upstream := upstreamTasks(g, ref.PipelineTaskName)
		for _, other := range run.Status.ChildReferences {
			if upstream[other.PipelineTaskName] {
				add(other)
				child.after = append(child.after, other.Name)
			}
		}
		children = append(children, child)
	}
	for _, ref := range run.Status.ChildReferences {
		add(ref)
	}
	return children
}

// A printOrder holds the children of one PipelineRun whose logs are still being printed.
type printOrder struct{ printing []*printingChild }

type printingChild struct {
	childRun

	printed   chan struct{} // closed after the last line of the child's log is printed
	completed bool
}

// add appends child. The caller must wait for every channel in upstream, print the child's log, and then close the returned channel printed.
// A child waits only for children that were added before it, so a dependency cycle cannot block it.
func (o *printOrder) add(child childRun, hasCompleted func(childRun) bool) (upstream []chan struct{}, printed chan struct{}) {
	o.printing = slices.DeleteFunc(o.printing, func(other *printingChild) bool {
		select {
		case <-other.printed:
			return true
		default:
			return false
		}
	})
	for _, other := range o.printing {
		other.completed = other.completed || hasCompleted(other.childRun)
		if other.completed || slices.Contains(child.after, other.Name) {
			upstream = append(upstream, other.printed)
		}
	}
	printed = make(chan struct{})
	o.printing = append(o.printing, &printingChild{childRun: child, printed: printed})
	return upstream, printed
}

// completionCheck returns a function that reports whether a child has completed. The function reads
// each child at most once. It ignores errors, because the child's own goroutine reports them.
func (p *logPrinter) completionCheck(ctx context.Context, namespace string) func(childRun) bool {
	completed := map[string]bool{}
	return func(child childRun) bool {
		if done, known := completed[child.Name]; known {
			return done
		}
		switch key := (types.NamespacedName{Namespace: namespace, Name: child.Name}); child.Kind {
		case crds.KindTaskRun:
			run, err := p.TaskRun(ctx, key)
			completed[child.Name] = err == nil && run.IsDone()
		case crds.KindPipelineRun:
			run, err := p.PipelineRun(ctx, key)
			completed[child.Name] = err == nil && run.IsDone()
		}
		return completed[child.Name]
	}
}

// childLabel returns the log prefix of a child run: the name of its pipeline task, or the child's
// own name if that task has a matrix. The other combinations of a matrix may not exist yet.
func childLabel(run *crds.PipelineRun, name string, g *graph.Graph, child crds.ChildStatusReference) string {
	i, ok := g.Find(child.PipelineTaskName)
	matrix := ok && g.Nodes[i].Matrix != nil
	for _, other := range run.Status.ChildReferences {
		matrix = matrix || other.PipelineTaskName == child.PipelineTaskName && other.Name != child.Name
	}
	if matrix {
		return strings.TrimPrefix(child.Name, name+"-")
	}
	return child.PipelineTaskName
}
