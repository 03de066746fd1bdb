package plan

import (
	"time"

	"millrace/crds"
	"millrace/internal/base/pure"
	"millrace/reconcile/taskrun/internal/status"
	"millrace/reconcile/taskrun/internal/taskspec"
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
	case next.Annotations[crds.StatusTakenOver] != crds.EngineTekton, !resolvesAgain(pl):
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

// resolvesAgain reports whether the task that Tekton stored must be replaced now. That task is complete and substituted only if Tekton
// has also recorded a pod, which it does after creating the pod. Tekton substitutes an embedded task again for each attempt.
func resolvesAgain(pl *planner) bool {
	recordedPod := pl.Run.Status.PodName != ""
	for _, attempt := range pl.Run.Status.RetriesStatus {
		recordedPod = recordedPod || attempt.PodName != ""
	}
	return !recordedPod || pl.Run.Spec.TaskSpec != nil && pl.Pod == nil && !pl.attemptStarted() && !holdsFailedAttempt(pl.Run)
}

// awaitTaskOfPod waits for the resolvers if a run has a pod but no stored task. Without the task, the pod's results would be dropped.
func awaitTaskOfPod(pl *planner) (Plan, bool) {
	if pl.TaskLookup.Pending {
		return pl.awaitResolver(crds.TaskRunReasonResolvingTaskRef, "task", pl.TaskLookup), true
	}
	if len(pl.StepActions) == 0 {
		return Plan{}, false
	}
	if pending := pl.StepActions.Pending(taskspec.Written(pl.Run, pl.Task)); len(pending) > 0 {
		return pl.awaitResolver(crds.TaskRunReasonResolvingStepActionRef, "StepActions", pending...), true
	}
	return Plan{}, false
}
