package dag

import (
	"cmp"
	"slices"
	"strconv"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/pipelinerun/matrix"
)

// A limitedMatrix is a task whose combinations start a few at a time, so its children do not show
// whether it is complete. The run's status therefore stores the number of combinations before the
// first child is created. The task stays Ready until every combination has a child.
//
// Any other matrix is listed in the status only when all of its children exist. If the run stops
// before that, the matrix gets a stored size too, so one rule covers every incomplete matrix.
type limitedMatrix struct {
	dag  *DAG
	task *Task
}

// UnstoredMatrixSizes returns the status annotations to store before Start is called. Call it after
// Evaluate.
func UnstoredMatrixSizes(d *DAG) (annotations map[string]string) {
	for _, t := range d.index.withMatrixOrOnError {
		if size := cmp.Or(t.unstoredSize, unstoredLimitedSize(d, t)); size > 1 {
			if annotations == nil {
				annotations = map[string]string{}
			}
			annotations[crds.StatusCombinations+t.Name] = strconv.Itoa(size)
		}
	}
	return annotations
}

func loadMatrixSizes(d *DAG) {
	for _, t := range d.index.withMatrixOrOnError {
		if t.Matrix != nil {
			t.size = d.Scope.Run.StoredMatrixSize(t.Name)
		}
	}
}

// restoreStartedMatrices corrects the state that the Index derived from the children alone.
func restoreStartedMatrices(d *DAG) {
	for _, t := range d.index.withMatrixOrOnError {
		if !t.isStartedMatrix() {
			continue
		}
		t.Recorded, t.State = true, t.stateFromRuns()
		if t.unstarted() > 0 {
			t.State = Running
		}
	}
}

// isStartedMatrix reports whether t is a limited matrix that has a child and may create more.
func (t *Task) isStartedMatrix() bool { return t.size > 0 && len(t.Runs) > 0 && t.Rejection == nil }

// unstarted returns how many combinations of a limited matrix are not in Runs.
func (t *Task) unstarted() int { return max(t.size-len(t.Runs), 0) }

// evaluate decides whether a started matrix continues. If the run is stopping, a matrix with
// unstarted combinations gets a SkipReason, and is Skipped where it would otherwise have succeeded.
func (m limitedMatrix) evaluate() {
	d, t := m.dag, m.task
	if t.continued { // Runs now includes children that are only planned
		return
	}
	t.State = t.stateFromRuns()
	switch reason := reasonToAbandon(d, t); {
	case reason == "" && (t.unstarted() > 0 || t.hasUnlistedChild()):
		t.State = d.resumeState(t)
	case t.unstarted() > 0 && t.State == Succeeded:
		t.skip(reason)
	case t.unstarted() > 0:
		t.SkipReason = reason
	}
}

func (t *Task) hasUnlistedChild() bool {
	return slices.ContainsFunc(t.Runs, func(r Run) bool { return !r.alreadyInStatus })
}

// start is Start for a limited matrix. It starts combinations in index order while slots
// are free, and never recreates a deleted child.
func (m limitedMatrix) start(create CreateFunc) *failure.Failure {
	d, t := m.dag, m.task
	if !t.Recorded {
		t.Runs = t.earlierRuns
	}
	free, byMatrixLimit := freeSlots(d, t)
	t.Hold = Hold{Children: max(t.unstarted()-free, 0), ByMatrixLimit: byMatrixLimit}
	if free > 0 || t.hasUnlistedChild() {
		if f := m.addCombinations(free, create); f != nil {
			return f
		}
	}
	if t.Recorded = len(t.Runs) > len(t.earlierRuns); !t.Recorded {
		t.Runs = nil
	}
	if t.continued = true; t.unstarted() == 0 {
		t.State = Running
		if !slices.ContainsFunc(t.Runs, func(r Run) bool { return r.Child == nil && !r.alreadyInStatus }) {
			t.State = t.stateFromRuns()
		}
	}
	return nil
}

// addCombinations plans up to free children, and completes the references of adopted ones.
func (m limitedMatrix) addCombinations(free int, create CreateFunc) *failure.Failure {
	d, t := m.dag, m.task
	if !d.loadInputsAgain(t) {
		return nil
	}
	combinations := m.combinations()
	if len(combinations) != t.size {
		return t.Reject(failure.New(crds.PipelineRunReasonCreateRunFailed,
			"pipeline task %q: cannot start the remaining combinations, because a result that they use was deleted or the limit on combinations was lowered",
			t.Name))
	}
	t.Runs = slices.Clone(t.Runs) // the Index shares the original
	position := make(map[string]int, len(t.Runs))
	for i, r := range t.Runs {
		position[r.Name] = i
	}
	vars := d.Scope.ForTask(t.Node)
	for _, c := range combinations {
		at, exists := position[c.childName]
		isListed := exists && t.Runs[at].alreadyInStatus
		lacksSlot := !exists && free == 0
		if isListed || lacksSlot {
			continue
		}
		ref := t.childReference(t.Kind(), c.childName)
		ref.DisplayName, ref.WhenExpressions = matrix.DisplayName(vars, t.PipelineTask, c.params), t.EvaluatedWhen
		if exists {
			t.Runs[at].ChildStatusReference = ref
			continue
		}
		free, d.UsedSlots = free-1, d.UsedSlots+1 // a postponed child keeps its slot, so that none overtakes it
		if planned, f := create(c.childName, c.params); f != nil {
			return f
		} else if planned {
			t.Runs = append(t.Runs, Run{ChildStatusReference: ref})
		}
	}
	if err := d.Scope.Vars.Overspent(); err != nil {
		return t.Reject(failure.Invalid("%v", err))
	}
	return nil
}

type combination struct {
	childName string
	params    crds.Params
}

// combinations expands the matrix, or returns nil if it cannot. The Index keeps the result,
// because expanding the matrix again for each completed child would take quadratic time.
func (m limitedMatrix) combinations() []combination {
	d, t := m.dag, m.task
	if len(d.UnresolvedRefs(t.Refs)) > 0 {
		return nil
	}
	if kept, ok := d.index.limitedMatrices[t.Name]; ok {
		return kept
	}
	all, f := d.Scope.Combinations(t.Node)
	if f != nil || d.Scope.Vars.Overspent() != nil {
		return nil
	}
	combinations, names := make([]combination, len(all)), d.ChildNames(t, len(all))
	for i, params := range all {
		combinations[i] = combination{childName: names[i], params: params}
	}
	if d.index.limitedMatrices == nil {
		d.index.limitedMatrices = map[string][]combination{}
	}
	d.index.limitedMatrices[t.Name] = combinations
	return combinations
}
