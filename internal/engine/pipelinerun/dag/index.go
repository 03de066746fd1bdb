package dag

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/graph"
	"millrace/internal/api/reference"
)

// An Index matches status.childReferences to children and tasks. It is updated in place, so a
// reconcile revisits only the children that changed. It is not safe for concurrent use.
type Index struct {
	spec      *crds.PipelineSpec
	graph     *graph.Graph
	childRefs []crds.ChildStatusReference
	children  []*Child

	refIndexByChild []int    // for each child, its position in childRefs, or -1
	childByRefIndex []*Child // for each reference, its child, or nil
	tasks           []Task
	justSucceeded   *Task   // see TakeResultsToPrefetch
	hasDuplicateRef bool    // childRefs lists a child twice, which happens only if another client edits the status
	dagTaskBuffer   []Task  // storage for the tasks of the latest DAG
	dagPointers     []*Task // holds DAG.Tasks followed by DAG.Order; every DAG built from this Index reuses it

	withMatrixOrOnError []*Task                  // the DAG.Tasks that have a matrix or onError; saves reading every task's spec
	limitedMatrices     map[string][]combination // by task; see limitedMatrix.combinations
}

// maxIncrementalChanges is the number of changes above which rebuilding the Index is faster.
const maxIncrementalChanges = 16

// Update returns an up-to-date index, or nil if the graph is invalid. It may modify x. x may be
// nil.
func (x *Index) Update(spec *crds.PipelineSpec, refs []crds.ChildStatusReference, children []*Child) *Index {
	if x.isUpToDate(spec, refs, children) || x.applyChanges(spec, refs, children) {
		return x
	}
	x, _ = x.rebuild(spec, refs, children)
	return x
}

// For is like Update, but never modifies x. It fails if the pipeline's graph is invalid.
func (x *Index) For(spec *crds.PipelineSpec, refs []crds.ChildStatusReference, children []*Child) (*Index, *graph.Fault) {
	if x.isUpToDate(spec, refs, children) {
		return x, nil
	}
	return x.rebuild(spec, refs, children)
}

// Graph returns the pipeline's graph.
func (x *Index) Graph() *graph.Graph { return x.graph }

// NewDAG returns a copy of the task states for one plan. It reuses the memory of the previous DAG,
// which must no longer be used.
func (x *Index) NewDAG() *DAG {
	n := len(x.tasks)
	if x.dagTaskBuffer == nil {
		x.dagTaskBuffer, x.dagPointers = make([]Task, n), make([]*Task, n+len(x.graph.Order))
		for i := range n {
			x.dagPointers[i] = &x.dagTaskBuffer[i]
			if t := &x.tasks[i]; t.Matrix != nil || t.OnError != "" {
				x.withMatrixOrOnError = append(x.withMatrixOrOnError, x.dagPointers[i])
			}
		}
		for i, node := range x.graph.Order {
			x.dagPointers[n+i] = &x.dagTaskBuffer[node]
		}
	}
	copy(x.dagTaskBuffer, x.tasks)
	return &DAG{Tasks: x.dagPointers[:n:n], Order: x.dagPointers[n:], index: x}
}

func (x *Index) isUpToDate(spec *crds.PipelineSpec, refs []crds.ChildStatusReference, children []*Child) bool {
	if x == nil || x.spec != spec {
		return false
	}
	sameRefs := len(refs) == len(x.childRefs) && sharesBackingPrefix(refs, x.childRefs)
	sameChildren := len(children) == len(x.children) && sharesBackingPrefix(children, x.children)
	return sameRefs && sameChildren
}

// sharesBackingPrefix reports whether list extends prefix in the same backing array.
func sharesBackingPrefix[T any](list, prefix []T) bool {
	return len(list) >= len(prefix) && (len(prefix) == 0 || &list[0] == &prefix[0])
}

func childIDOf(ref *crds.ChildStatusReference) ChildID { return ChildID{ref.Kind, ref.Name} }

func (x *Index) rebuild(spec *crds.PipelineSpec, refs []crds.ChildStatusReference, children []*Child) (*Index, *graph.Fault) {
	if x != nil && x.spec == spec {
		return newIndex(spec, x.graph, refs, children), nil
	}
	g, graphErrs := graph.Draw(spec, field.NewPath("spec"))
	if len(graphErrs) > 0 {
		return nil, &graphErrs[0]
	}
	return newIndex(spec, g, refs, children), nil
}

func newIndex(spec *crds.PipelineSpec, g *graph.Graph, refs []crds.ChildStatusReference, children []*Child) *Index {
	x := &Index{
		spec: spec, graph: g, childRefs: refs, children: children, refIndexByChild: make([]int, len(children)),
		childByRefIndex: make([]*Child, len(refs)), tasks: make([]Task, len(g.Nodes)),
	}
	for i := range x.tasks {
		x.tasks[i].Node = &g.Nodes[i]
	}
	byName := make(map[ChildID]int, len(children))
	for i, c := range children {
		byName[c.ID()], x.refIndexByChild[i] = i, -1
	}
	runs := make([]Run, len(refs)) // all tasks share one allocation, because most have only one child
	for ref := range refs {
		task := x.taskAtRefIndex(ref)
		if task == nil {
			continue
		}
		if i, ok := byName[childIDOf(&refs[ref])]; ok {
			x.hasDuplicateRef = x.hasDuplicateRef || x.refIndexByChild[i] >= 0
			x.refIndexByChild[i], x.childByRefIndex[ref] = ref, children[i]
		}
		if task.Runs == nil {
			task.Runs = runs[ref : ref : ref+1]
		}
		task.Runs, task.Recorded = append(task.Runs, x.runAtRefIndex(ref)), true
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
	if x == nil || x.hasDuplicateRef || x.spec != spec {
		return false
	}
	if fewAppended := sharesBackingPrefix(refs, x.childRefs) && len(refs)-len(x.childRefs) <= maxIncrementalChanges; !fewAppended {
		return false
	}
	for ref := len(x.childRefs); ref < len(refs); ref++ {
		if x.findRefIndex(childIDOf(&refs[ref])) >= 0 {
			return false
		}
		x.childRefs, x.childByRefIndex = refs[:ref+1], append(x.childByRefIndex, nil)
		if task := x.taskAtRefIndex(ref); task != nil {
			task.Runs, task.Recorded = append(task.Runs, x.runAtRefIndex(ref)), true
			task.State = task.stateFromRuns()
		}
	}
	return x.applyChildChanges(children)
}

// applyChildChanges returns false if too many children have changed or one has disappeared.
func (x *Index) applyChildChanges(children []*Child) bool {
	before, refOfBefore := x.children, x.refIndexByChild
	x.children, x.refIndexByChild = children, make([]int, len(children))
	old, changes, kept := 0, 0, 0
	for i, c := range children {
		x.refIndexByChild[i] = -1
		if old < len(before) && (before[old] == c || before[old].ID() == c.ID()) {
			x.refIndexByChild[i] = refOfBefore[old]
			old++
			kept++
			if before[old-1] == c && x.refIndexByChild[i] >= 0 {
				continue
			}
		}
		if changes++; changes > maxIncrementalChanges {
			return false
		}
		if x.refIndexByChild[i] < 0 {
			x.refIndexByChild[i] = x.findRefIndex(c.ID())
			if found := x.refIndexByChild[i]; found >= 0 && x.childByRefIndex[found] != nil {
				kept++ // the child is not new; only its position in children changed
			}
		}
		x.setChild(x.refIndexByChild[i], c)
	}
	return kept == len(before)
}

func (x *Index) setChild(refIndex int, c *Child) {
	if refIndex < 0 {
		return
	}
	x.childByRefIndex[refIndex] = c
	task := x.taskAtRefIndex(refIndex)
	for i := range task.Runs {
		if r := &task.Runs[i]; r.ChildStatusReference == &x.childRefs[refIndex] {
			r.Child = c
		}
	}
	before := task.State
	if task.State = task.stateFromRuns(); task.State == Succeeded && before != Succeeded {
		x.justSucceeded = task
	}
}

// TakeResultsToPrefetch returns the children of the task that succeeded last. It returns nil unless a task that uses
// their results is now ready. Further calls return nil until Update sees another task succeed.
func (x *Index) TakeResultsToPrefetch() []Run {
	if x == nil || x.justSucceeded == nil {
		return nil
	}
	from := x.justSucceeded
	x.justSucceeded = nil
	at, _ := x.graph.Find(from.Name)
	unfinished := func(i int) bool { return x.tasks[i].State != Succeeded }
	usesResult := func(r reference.Task) bool { return r.Kind == reference.Result && r.Task == from.Name }
	for i := range x.tasks {
		t := &x.tasks[i]
		startsNext := !t.Recorded && slices.Contains(t.Needs, at) && !slices.ContainsFunc(t.Needs, unfinished)
		if startsNext && (slices.ContainsFunc(t.Refs, usesResult) || slices.ContainsFunc(t.WhenRefs, usesResult)) {
			return from.Runs
		}
	}
	return nil
}

// findRefIndex returns a child's index in x.childRefs, or -1. It searches from the newest.
func (x *Index) findRefIndex(id ChildID) int {
	for ref := len(x.childRefs) - 1; ref >= 0; ref-- {
		if childIDOf(&x.childRefs[ref]) == id && x.taskAtRefIndex(ref) != nil {
			return ref
		}
	}
	return -1
}

func (x *Index) taskAtRefIndex(refIndex int) *Task {
	if i, ok := x.graph.Find(x.childRefs[refIndex].PipelineTaskName); ok {
		return &x.tasks[i]
	}
	return nil
}

func (x *Index) runAtRefIndex(refIndex int) Run {
	return Run{ChildStatusReference: &x.childRefs[refIndex], Child: x.childByRefIndex[refIndex], alreadyInStatus: true}
}

// UnlistedChildren returns the children that status.childReferences lacks. x may be nil.
func (x *Index) UnlistedChildren() (unlisted []*Child) {
	if x == nil {
		return nil
	}
	for i, c := range x.children {
		if x.refIndexByChild[i] < 0 {
			unlisted = append(unlisted, c)
		}
	}
	return unlisted
}
