package graph

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/reference"
)

// A Graph is the dependency graph of a pipeline.
type Graph struct {
	Nodes []Node // tasks in declaration order, then finally tasks
	Order []int  // indexes of the non-finally nodes, in topological order

	byName map[string]int
}

// A Node is a pipeline task and its dependencies. It holds no run state.
type Node struct {
	*crds.PipelineTask // the declared task, with an empty matrix set to nil

	Final    bool             // true for a finally task
	Needs    []int            // sorted, unique indexes of the nodes that must complete first
	Refs     []reference.Task // references to other tasks, outside when expressions
	WhenRefs []reference.Task // references to other tasks in when expressions

	// DynamicMatrix means that the matrix uses task results, so its size is known only at run time.
	DynamicMatrix bool
}

// A Fault is a dependency error that makes a pipeline impossible to run.
type Fault struct {
	Kind   Kind
	Place  Place // the part of the task that has the reference; unused for Cycle, runAfter and artifact bindings
	Final  bool  // the error is in a finally task
	At     *field.Path
	Value  string // the invalid value
	Detail string // the problem and its fix
}

// A Kind classifies a dependency error.
type Kind int

const (
	Missing   Kind = iota // a dependency on a task that is not in the pipeline
	OnFinally             // a dependency on a finally task
	OnItself              // a task that depends on itself
	Cycle                 // a dependency cycle
)

// Draw builds the dependency graph of the pipeline spec at fldPath.
func Draw(spec *crds.PipelineSpec, fldPath *field.Path) (*Graph, []Fault) {
	g := &Graph{byName: make(map[string]int, len(spec.Tasks)+len(spec.Finally))}
	g.Nodes = slices.Grow(g.Nodes, len(spec.Tasks)+len(spec.Finally))
	g.addNodes(spec.Tasks, false)
	g.addNodes(spec.Finally, true)
	l := graphBuilder{Graph: g}
	for i := range spec.Tasks {
		l.addTaskDependencies(i, fldPath.Child("tasks").Index(i))
	}
	for i := range spec.Finally {
		l.addTaskDependencies(len(spec.Tasks)+i, fldPath.Child("finally").Index(i))
	}
	if cycle := g.topoSort(len(spec.Tasks)); cycle != "" {
		l.addError(Fault{
			Kind: Cycle, At: fldPath.Child("tasks"), Value: cycle,
			Detail: "cycle detected among these tasks: remove one of the runAfter entries or result references between them",
		})
	}
	return g, l.errs
}

// Find returns a task's index in Nodes. If the name is duplicated, the last task wins.
func (g *Graph) Find(name string) (index int, exists bool) {
	index, exists = g.byName[name]
	return index, exists
}

func (g *Graph) addNodes(tasks []crds.PipelineTask, final bool) {
	for i := range tasks {
		g.byName[tasks[i].Name] = len(g.Nodes)
		g.Nodes = append(g.Nodes, Node{PipelineTask: withoutEmptyMatrix(&tasks[i]), Final: final, DynamicMatrix: matrixRefersToTasks(tasks[i].Matrix)})
	}
}

// matrixRefersToTasks reports whether a value of the matrix refers to another task.
func matrixRefersToTasks(m *crds.Matrix) bool {
	uses := false
	textWalker{onText: func(text Text) {
		reference.EachTask(text.Text, func(r reference.Task) { uses = uses || text.Place == Matrix && r.Task != "" })
	}}.visitMatrix(m, nil)
	return uses
}

// hasStaticMatrix reports whether the named task has a matrix whose size needs no task results.
func (g *Graph) hasStaticMatrix(name string) bool {
	i, ok := g.byName[name]
	return ok && g.Nodes[i].Matrix != nil && !g.Nodes[i].DynamicMatrix
}

// withoutEmptyMatrix returns the task with an empty matrix set to nil. As in Tekton, such a task
// runs once instead of zero times.
func withoutEmptyMatrix(t *crds.PipelineTask) *crds.PipelineTask {
	if t.Matrix == nil || len(t.Matrix.Params)+len(t.Matrix.Include) > 0 {
		return t
	}
	copied := *t
	copied.Matrix = nil
	return &copied
}

type graphBuilder struct {
	*Graph

	errs []Fault
}

const maxDependencyErrors = 100

func (l *graphBuilder) addError(f Fault) {
	if len(l.errs) < maxDependencyErrors || f.Kind == Cycle {
		l.errs = append(l.errs, f)
	}
}

func (l *graphBuilder) addTaskDependencies(i int, fldPath *field.Path) {
	t := &l.Nodes[i]
	for j, name := range t.RunAfter {
		if t.Final {
			break // package validation rejects runAfter in finally tasks
		}
		if f, ok := l.addDependency(i, name); !ok {
			f.At, f.Value = fldPath.Child("runAfter").Index(j), name
			l.addError(f)
		}
	}
	for j, binding := range t.ArtifactBindings() {
		if producer, fromTask := binding.Producer(); fromTask && !t.Final {
			if f, ok := l.addDependency(i, producer); !ok {
				f.At, f.Value = fldPath.Child("artifacts", "inputs").Index(j).Child("from"), binding.From
				l.addError(f)
			}
		}
	}
	TextsWithTaskReferences(t.PipelineTask, fldPath, func(text Text) {
		reference.EachTask(text.Text, func(r reference.Task) {
			if text.Place == When {
				t.WhenRefs = append(t.WhenRefs, r)
			} else {
				t.Refs = append(t.Refs, r)
			}
			isKnownInAdvance := r.Kind == reference.MatrixLength && l.hasStaticMatrix(r.Task)
			if r.Task == "" || r.Kind == reference.State || isKnownInAdvance {
				return
			}
			if f, ok := l.addDependency(i, r.Task); !ok {
				f.At, f.Place, f.Value = text.At, text.Place, "$("+r.Name+")"
				l.addError(f)
			}
		})
	})
	slices.Sort(t.Needs)
	t.Needs = slices.Compact(t.Needs)
}

// addDependency makes node i wait for the named task. If that is invalid, it returns the error.
func (l *graphBuilder) addDependency(i int, name string) (f Fault, ok bool) {
	t := &l.Nodes[i]
	other, exists := l.byName[name]
	isInvalid := !exists || other == i || l.Nodes[other].Final
	switch {
	case isInvalid && len(l.errs) >= maxDependencyErrors:
		return f, false // the error list is full, so do not format a message
	case !exists:
		detail := fmt.Sprintf("task %q depends on %q, which is not in this pipeline: add that task, or correct the name", t.Name, name)
		return Fault{Kind: Missing, Final: t.Final, Detail: detail}, false
	case other == i:
		detail := fmt.Sprintf("task %q depends on itself: remove the runAfter entry or result reference", t.Name)
		return Fault{Kind: OnItself, Final: t.Final, Detail: detail}, false
	case l.Nodes[other].Final:
		detail := fmt.Sprintf("task %q depends on finally task %q: depend only on entries of tasks", t.Name, name)
		return Fault{Kind: OnFinally, Final: t.Final, Detail: detail}, false
	case !t.Final: // finally tasks wait for all tasks anyway
		t.Needs = append(t.Needs, other)
	}
	return f, true
}

// topoSort orders the first n nodes with Kahn's algorithm, and describes a cycle if one exists.
func (g *Graph) topoSort(n int) (cycle string) {
	inDegree, dependents := make([]int, n), make([][]int, n)
	g.Order = make([]int, 0, n)
	for i := range n {
		if inDegree[i] = len(g.Nodes[i].Needs); inDegree[i] == 0 {
			g.Order = append(g.Order, i)
		}
		for _, need := range g.Nodes[i].Needs {
			dependents[need] = append(dependents[need], i)
		}
	}
	for head := 0; head < len(g.Order); head++ {
		for _, dependent := range dependents[g.Order[head]] {
			if inDegree[dependent]--; inDegree[dependent] == 0 {
				g.Order = append(g.Order, dependent)
			}
		}
	}
	if len(g.Order) < n {
		return g.describeCycle(inDegree)
	}
	return ""
}

// maxCycleEdges limits the length of a cycle's description.
const maxCycleEdges = 10

// describeCycle describes one cycle among the nodes that topoSort could not order.
func (g *Graph) describeCycle(inDegree []int) string {
	isBlocked := func(i int) bool { return inDegree[i] > 0 }
	position := make(map[int]int) // node index to position in trail
	var trail []int
	for i := slices.IndexFunc(inDegree, func(n int) bool { return n > 0 }); ; {
		if start, visited := position[i]; visited {
			trail = append(trail[start:], i)
			break
		}
		position[i] = len(trail)
		trail = append(trail, i)
		i = g.Nodes[i].Needs[slices.IndexFunc(g.Nodes[i].Needs, isBlocked)]
	}
	var edges []string
	for i := range trail[1:] {
		if i == maxCycleEdges {
			edges = append(edges, "and so on")
			break
		}
		edges = append(edges, fmt.Sprintf("%s after %s", g.Nodes[trail[i]].Name, g.Nodes[trail[i+1]].Name))
	}
	return strings.Join(edges, ", ")
}
