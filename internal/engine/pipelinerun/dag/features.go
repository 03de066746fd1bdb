package dag

import (
	"slices"

	"millrace/internal/engine/pipelinerun/failure"
)

// A Feature holds the pure hooks with which an optional feature gives tasks the children of an earlier run. A hook may be nil.
// A Failure from either hook fails the run.
type Feature struct {
	// Load is called each time that the planner loads the DAG, before any task is evaluated. It reads what the feature has
	// stored in the run, and may set DAG.Earlier.
	Load func(*DAG) *failure.Failure

	// Supply is called before a task in DAG.Earlier is evaluated, until it has called [DAG.Supply] with a child.
	// The task creates only the children that Supply does not give it.
	Supply func(*DAG, *Task) *failure.Failure
}

// HasEarlierChildren reports whether t takes any children from an earlier run.
func (d *DAG) HasEarlierChildren(t *Task) bool {
	return len(d.Earlier) > 0 && len(d.Earlier[t.Name]) > 0
}

func (d *DAG) askForEarlierChildren(t *Task) *failure.Failure {
	if !d.HasEarlierChildren(t) || t.earlierRuns != nil {
		return nil
	}
	for _, feature := range d.Features {
		if feature.Supply != nil {
			if f := feature.Supply(d, t); f != nil {
				return f
			}
		}
	}
	return nil
}

// Supply gives t completed children, which it then need not create. combinations is how many children t needs in all.
func (d *DAG) Supply(t *Task, children []*Child, combinations int) {
	for _, c := range children {
		t.earlierRuns = append(t.earlierRuns, Run{ChildStatusReference: t.childReference(c.Kind, c.Name), Child: c, alreadyInStatus: true})
	}
	if t.Recorded || len(children) == combinations {
		t.Runs, t.Recorded = slices.Concat(t.Runs, t.earlierRuns), true
		t.State = t.stateFromRuns()
	}
}
