package plan

import (
	"time"

	"millrace/crds"
	"millrace/internal/buildcache"
	"millrace/reconcile/taskrun/internal/status"
)

// RecordCaches makes the states that a pod has saved the ones that later tasks restore.
type RecordCaches struct{ Saved []buildcache.Entry }

func (RecordCaches) String() string { return "record the saved caches" }

// cacheSaveWait ends at the run's timeout, because a slow save must not fail a task whose steps have succeeded.
func (pl planner) cacheSaveWait(runStatus crds.TaskRunStatus) time.Duration {
	wait := status.CacheSaveWait(pl.Pod, pl.clock.now)
	if pl.clock.timeout > 0 {
		wait = min(wait, runStatus.StartTime.Add(pl.clock.timeout).Sub(pl.clock.now))
	}
	return wait
}
