package dag

import (
	"slices"

	"millrace/internal/engine/pipelinerun/failure"
)

// A Feature holds the hooks with which an optional feature gives tasks the children of an earlier run. A hook may be nil.
type Feature struct {
	// Load reads what the feature has stored in the run.
	Load func(*DAG) *failure.Failure
	// Supply is asked before a task in DAG.Earlier is evaluated, until it has called [DAG.Supply] with a child.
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
