package logs

import (
	"cmp"
	"context"
	"slices"
	"sync"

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
	_, needs := findTask(g, task)
	add(needs)
	return upstream
}

// A childRun is a child of a PipelineRun.
type childRun struct {
	crds.ChildStatusReference

	parent   *crds.PipelineRun
	isMatrix bool
	upstream func() map[string]bool // returns the names of the tasks whose logs come first
}

// unseenChildren returns the run's children that are not in seen, and adds them to it. Each child
// follows those it depends on; otherwise the order is that of the run's status.
func unseenChildren(run *crds.PipelineRun, seen map[string]bool) (children []childRun) {
	g, byTask := taskGraph(run), map[string][]crds.ChildStatusReference{}
	for _, ref := range run.Status.ChildReferences {
		byTask[ref.PipelineTaskName] = append(byTask[ref.PipelineTaskName], ref)
	}
	visited := map[string]bool{}
	var add func(task string)
	add = func(task string) {
		if visited[task] {
			return
		}
		visited[task] = true
		node, needs := findTask(g, task)
		for _, i := range needs {
			add(g.Nodes[i].Name)
		}
		upstream := sync.OnceValue(func() map[string]bool { return upstreamTasks(g, task) })
		for _, ref := range byTask[task] {
			if !seen[ref.Name] {
				seen[ref.Name] = true
				isMatrix := node != nil && node.Matrix != nil || len(byTask[task]) > 1
				children = append(children, childRun{ChildStatusReference: ref, parent: run, isMatrix: isMatrix, upstream: upstream})
			}
		}
	}
	for _, ref := range run.Status.ChildReferences {
		add(ref.PipelineTaskName)
	}
	return children
}

// findTask returns a task's node, or nil, and the indexes of the nodes that it directly follows.
func findTask(g *graph.Graph, task string) (node *graph.Node, needs []int) {
	switch i, ok := g.Find(task); {
	case !ok:
		return nil, nil
	case g.Nodes[i].Final:
		return &g.Nodes[i], g.Order
	default:
		return &g.Nodes[i], g.Nodes[i].Needs
	}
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
		if other.completed || child.upstream()[other.PipelineTaskName] {
			upstream = append(upstream, other.printed)
		}
	}
	printed = make(chan struct{})
	o.printing = append(o.printing, &printingChild{childRun: child, printed: printed})
	return upstream, printed
}

func awaitAll(upstream []chan struct{}) {
	for _, printed := range upstream {
		<-printed
	}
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
