package plan

import (
	"cmp"

	"millrace/crds"
	"millrace/internal/base/pure"
	"millrace/internal/origin"
)

// Origin returns where the code of a run outside a pipeline comes from.
func Origin(o *Observation) origin.Origin {
	return origin.Decide(o.Run, o.Run.Status.Annotations, cmp.Or(o.Task, &crds.Task{}).Annotations, o.Defaults)
}

// withOrigin adds the run's origin to its first status. Only caches read it after that, when a retry needs a new pod.
func (pl planner) withOrigin(runStatus crds.TaskRunStatus) crds.TaskRunStatus {
	if len(pl.Caches) > 0 && origin.Undecided(pl.Run, runStatus.Annotations) {
		runStatus.Annotations = pure.Merged(runStatus.Annotations, Origin(&pl.Observation).Record())
	}
	return runStatus
}
