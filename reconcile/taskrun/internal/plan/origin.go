package plan

import (
	"cmp"
	"time"

	"millrace/crds"
	"millrace/internal/base/pure"
	"millrace/internal/origin"
)

// Origin returns where the code of a run outside a pipeline comes from.
func Origin(o *Observation) origin.Origin {
	return origin.Decide(o.Run, o.Run.Status.Annotations, cmp.Or(o.Task, &crds.Task{}).Annotations, o.Defaults)
}

// storeOriginFirst plans to store the run's origin before the run inherits metadata that would change it.
func (pl planner) storeOriginFirst() (_ Plan, needed bool) {
	if pl.Task == nil || !origin.Supplies(pl.Task) || !origin.Undecided(pl.Run, pl.Run.Status.Annotations) {
		return Plan{}, false
	}
	runStatus := pl.Run.Status
	runStatus.Annotations = pure.Merged(runStatus.Annotations, Origin(&pl.Observation).Record())
	p := pl.patchStatus("the Task's metadata must not change the run's origin", runStatus)
	p.Requeue = time.Millisecond
	return p, true
}

// withOrigin adds the run's origin to its first status. Only caches read it after that, when a retry needs a new pod.
func (pl planner) withOrigin(runStatus crds.TaskRunStatus) crds.TaskRunStatus {
	if len(pl.Caches) > 0 && origin.Undecided(pl.Run, runStatus.Annotations) {
		runStatus.Annotations = pure.Merged(runStatus.Annotations, Origin(&pl.Observation).Record())
	}
	return runStatus
}
