package describe

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"millrace/internal/api/graph"
	"millrace/internal/api/reference"
	"millrace/internal/engine/rerunplan"
)

// matrix describes a matrix task that has at least one combination with a run.
func (p *pipeline) matrix(node *graph.Node, needs []*Task, ready time.Time) *Task {
	t := &Task{Kind: kindMatrix}
	for _, c := range p.reused[node.Name] {
		combination := reusedTask(c, ready)
		combination.Matrix = c.Matrix
		t.Tasks = append(t.Tasks, combination)
	}
	for _, c := range p.runs[node.Name] {
		t.Tasks = append(t.Tasks, p.childTask(node, c, ready))
	}
	slices.SortFunc(t.Tasks, func(a, b *Task) int {
		return cmp.Or(cmp.Compare(matrixIndex(a), matrixIndex(b)), cmp.Compare(a.RunName, b.RunName))
	})
	p.nameCombinations(node.Name, t.Tasks)
	t.followCriticalPath(p.criticalCandidates(t.Tasks))

	states := map[State]bool{}
	for _, combination := range t.Tasks {
		states[combination.State] = true
		t.end = latest(t.end, combination.end)
		t.results = append(t.results, combination.results...)
	}
	if t.NotStarted = max(0, p.countCombinations(node)-len(t.Tasks)); t.NotStarted > 0 {
		rest := p.taskWithoutRun(node, needs, ready)
		t.Detail, t.notStartedState, states[rest.State] = rest.Detail, rest.State, true
	}
	// The matrix has the first of these states that a combination has.
	for _, t.State = range []State{Running, Starting, Retrying, Queued, Waiting, Failed, Cancelled, Deleted, Skipped, NotRun, Ignored, Succeeded, Reused} {
		if states[t.State] {
			break
		}
	}
	return t
}

// matrixIndex returns the number at the end of the name of a combination's run, or 0.
func matrixIndex(t *Task) int {
	index, _ := strconv.Atoi(t.RunName[strings.LastIndex(t.RunName, "-")+1:])
	return index
}

// nameCombinations names each combination by its values. If its run has been deleted, only its index is known.
func (p *pipeline) nameCombinations(task string, combinations []*Task) {
	for _, c := range combinations {
		if c.Name = rerunplan.CombinationName(task, c.Matrix, p.secrets); len(c.Matrix) == 0 {
			c.Name = task + "[#" + strconv.Itoa(matrixIndex(c)) + "]"
		}
	}
}

// countCombinations returns the size of a matrix. The controller records it if a limit applies.
// Otherwise all combinations start together, and a lower bound is enough.
func (p *pipeline) countCombinations(node *graph.Node) int {
	if n := p.run.StoredMatrixSize(node.Name); n > 0 {
		return n
	}
	const limit = 1 << 20 // far above any allowed size; prevents overflow
	count := min(len(node.Matrix.Params), 1)
	for _, param := range node.Matrix.Params {
		values := 0
		for _, value := range param.Value.ArrayVal {
			if _, isReference := reference.Whole(value); !isReference { // an element that is just a $(...) reference may expand to an empty array
				values++
			}
		}
		count = min(count*max(values, 1), limit)
	}
	return count
}
