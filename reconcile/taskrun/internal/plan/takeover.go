package plan

import (
	"time"

	"millrace/crds"
	"millrace/internal/base/pure"
	"millrace/reconcile/taskrun/internal/status"
)

// lastWrittenByTekton reports whether Tekton started the run, and Millrace has not written its status since. Every release of Millrace
// sets observedGeneration, and Tekton never does.
func lastWrittenByTekton(run *crds.TaskRun) bool {
	return run.Status.TaskSpec != nil && run.Status.ObservedGeneration == 0 && run.Generation > 0
}

// planTakeover converts a status that Tekton wrote. It returns false if there is nothing to convert.
func planTakeover(pl *planner) (Plan, bool) {
	next := pl.Run.Status
	switch {
	case lastWrittenByTekton(pl.Run) && next.Annotations[crds.StatusTakenOver] == "":
		next.Annotations = pure.Merged(next.Annotations, map[string]string{crds.StatusTakenOver: crds.EngineTekton})
		if next.PodName == "" && len(next.RetriesStatus) > 0 { // Tekton keeps the failed attempt's containers until the next pod exists
			if status.StepsStarted(next.Steps) {
				next.Annotations = annotationsWithPVCsInUse(pl.Run, next.Annotations, pl.config.Task.Workspaces)
			}
			next.Steps, next.Sidecars, next.Artifacts = stepStatesForRetry(next.Steps), nil, nil
		}
	case next.Annotations[crds.StatusTakenOver] != crds.EngineTekton, pl.Pod != nil, pl.attemptStarted(), holdsFailedAttempt(pl.Run), !resolvesAgain(pl.Run):
		return Plan{}, false
	case pl.mayHaveUncachedPod():
		return Plan{Why: "Tekton may have created a pod", FindPod: true}, true
	default:
		next.TaskSpec, next.Annotations = nil, pure.Merged(next.Annotations, map[string]string{crds.StatusTakenOver: crds.EngineMillrace})
	}
	p := pl.patchStatus("Tekton started the run", next)
	p.Requeue = time.Millisecond
	return p, true
}

// resolvesAgain reports whether a new pod needs a task other than the one that Tekton stored. Tekton substitutes an embedded task
// again for each attempt. It keeps a referenced task, but has not always substituted that task before the first pod exists.
func resolvesAgain(run *crds.TaskRun) bool {
	hadPod := run.Status.PodName != ""
	for _, attempt := range run.Status.RetriesStatus {
		hadPod = hadPod || attempt.PodName != ""
	}
	return run.Spec.TaskSpec != nil || !hadPod
}
