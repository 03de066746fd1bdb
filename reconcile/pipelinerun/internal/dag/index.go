package dag

import (
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/crds/graph"
)

// An Index matches status.childReferences to children and tasks. It is updated in place, so a
// reconcile revisits only the children that changed. It is not safe for concurrent use.
type Index struct {
	spec     *crds.PipelineSpec
	graph    *graph.Graph
	refs     []crds.ChildStatusReference
	children []*Child

	refOf        []int    // for each child, its position in refs, or -1
	childOf      []*Child // for each reference, its child, or nil
	tasks        []Task
	hasDuplicate bool   // two references name one child, which only another writer can cause
	scratch      []Task // storage for the tasks of the latest DAG
}

// maxIncremental is the number of changes above which a rebuild is faster than an update.
const maxIncremental = 16

// Update returns an up-to-date index, or nil if the graph is invalid. It may modify x, if not nil.
func (x *Index) Update(spec *crds.PipelineSpec, refs []crds.ChildStatusReference, children []*Child) *Index {
	if x.matches(spec, refs, children) || x.applyChanges(spec, refs, children) {
		return x
	}
	x, _ = x.rebuild(spec, refs, children)
	return x
}

// For is like Update, but never modifies x. It fails if the pipeline's graph is invalid.
func (x *Index) For(spec *crds.PipelineSpec, refs []crds.ChildStatusReference, children []*Child) (*Index, *graph.Fault) {
	if x.matches(spec, refs, children) {
		return x, nil
	}
	return x.rebuild(spec, refs, children)
}

// Graph returns the pipeline's graph.
func (x *Index) Graph() *graph.Graph { return x.graph }

// NewDAG returns a copy of the task states for one plan. It invalidates the previous DAG of x.
func (x *Index) NewDAG() *DAG {
	x.scratch = append(x.scratch[:0], x.tasks...)
	n := len(x.tasks)
	pointers := make([]*Task, n+len(x.graph.Order))
	d := &DAG{Tasks: pointers[:n:n], Order: pointers[n:], index: x}
	for i := range d.Tasks {
		d.Tasks[i] = &x.scratch[i]
	}
	for i, node := range x.graph.Order {
		d.Order[i] = d.Tasks[node]
	}
	return d
}

func (x *Index) matches(spec *crds.PipelineSpec, refs []crds.ChildStatusReference, children []*Child) bool {
	return x != nil && x.spec == spec && len(refs) == len(x.refs) && hasPrefix(refs, x.refs) && len(children) == len(x.children) && hasPrefix(children, x.children)
}

// hasPrefix reports whether list extends prefix in the same backing array.
func hasPrefix[T any](list, prefix []T) bool {
	return len(list) >= len(prefix) && (len(prefix) == 0 || &list[0] == &prefix[0])
}

func idOf(ref *crds.ChildStatusReference) ChildID { return ChildID{ref.Kind, ref.Name} }

func (x *Index) rebuild(spec *crds.PipelineSpec, refs []crds.ChildStatusReference, children []*Child) (*Index, *graph.Fault) {
	if x != nil && x.spec == spec {
		return newIndex(spec, x.graph, refs, children), nil
	}
	g, faults := graph.Draw(spec, field.NewPath("spec"))
	if len(faults) > 0 {
		return nil, &faults[0]
	}
	return newIndex(spec, g, refs, children), nil
}

func newIndex(spec *crds.PipelineSpec, g *graph.Graph, refs []crds.ChildStatusReference, children []*Child) *Index {
	x := &Index{spec: spec, graph: g, refs: refs, children: children, refOf: make([]int, len(children)), childOf: make([]*Child, len(refs)), tasks: make([]Task, len(g.Nodes))}
	for i := range x.tasks {
		x.tasks[i].Node = &g.Nodes[i]
	}
	byName := make(map[ChildID]int, len(children))
	for i, c := range children {
		byName[c.ID()], x.refOf[i] = i, -1
	}
	runs := make([]Run, len(refs)) // one allocation, because most tasks have one child
	for ref := range refs {
		task := x.taskOf(ref)
		if task == nil {
			continue
		}
		if i, ok := byName[idOf(&refs[ref])]; ok {
			x.hasDuplicate = x.hasDuplicate || x.refOf[i] >= 0
			x.refOf[i], x.childOf[ref] = ref, children[i]
		}
		if task.Runs == nil {
			task.Runs = runs[ref : ref : ref+1]
		}
		task.Runs, task.Recorded = append(task.Runs, x.runAt(ref)), true
	}
	for i := range x.tasks {
		if task := &x.tasks[i]; task.Recorded {
			task.State = task.stateFromRuns()
		}
	}
	return x
}

// applyChanges applies new references and changed children. If it returns false, x must be rebuilt.
func (x *Index) applyChanges(spec *crds.PipelineSpec, refs []crds.ChildStatusReference, children []*Child) bool {
	if x == nil || x.hasDuplicate || x.spec != spec || !hasPrefix(refs, x.refs) || len(refs)-len(x.refs) > maxIncremental {
		return false
	}
	for ref := len(x.refs); ref < len(refs); ref++ {
		if x.findRef(idOf(&refs[ref])) >= 0 {
			return false
		}
		x.refs, x.childOf = refs[:ref+1], append(x.childOf, nil)
		if task := x.taskOf(ref); task != nil {
			task.Runs, task.Recorded = append(task.Runs, x.runAt(ref)), true
			task.State = task.stateFromRuns()
		}
	}
	return x.applyChildChanges(children)
}

// applyChildChanges returns false if too many children have changed or one has disappeared.
func (x *Index) applyChildChanges(children []*Child) bool {
	before, refOfBefore := x.children, x.refOf
	x.children, x.refOf = children, make([]int, len(children))
	old, changes, kept := 0, 0, 0
	for i, c := range children {
		x.refOf[i] = -1
		if old < len(before) && (before[old] == c || before[old].ID() == c.ID()) {
			x.refOf[i] = refOfBefore[old]
			old++
			kept++
			if before[old-1] == c && x.refOf[i] >= 0 {
				continue
			}
		}
		if changes++; changes > maxIncremental {
			return false
		}
		if x.refOf[i] < 0 {
			x.refOf[i] = x.findRef(c.ID())
			if found := x.refOf[i]; found >= 0 && x.childOf[found] != nil {
				kept++ // the child moved within the list
			}
		}
		x.setChild(x.refOf[i], c)
	}
	return kept == len(before)
}

func (x *Index) setChild(ref int, c *Child) {
	if ref < 0 {
		return
	}
	x.childOf[ref] = c
	task := x.taskOf(ref)
	for i := range task.Runs {
		if r := &task.Runs[i]; r.ChildStatusReference == &x.refs[ref] {
			r.Child = c
		}
	}
	task.State = task.stateFromRuns()
}

// findRef searches from the end, where the newest references are.
func (x *Index) findRef(id ChildID) int {
	for ref := len(x.refs) - 1; ref >= 0; ref-- {
		if idOf(&x.refs[ref]) == id && x.taskOf(ref) != nil {
			return ref
		}
	}
	return -1
}

func (x *Index) taskOf(ref int) *Task {
	if i, ok := x.graph.Find(x.refs[ref].PipelineTaskName); ok {
		return &x.tasks[i]
	}
	return nil
}

func (x *Index) runAt(ref int) Run {
	return Run{ChildStatusReference: &x.refs[ref], Child: x.childOf[ref], stored: true}
}
