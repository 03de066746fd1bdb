// Package takeover continues the runs that Tekton has started, and keeps Tekton Chains from signing those of Millrace that it must not.
package takeover

import (
	"maps"
	"time"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/base/notes"
	"millrace/internal/engine/beside"
	"millrace/internal/engine/legacy"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/taskrun"
	taskplanner "millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/engine/taskrun/workspace"
)

// TaskRuns attaches the feature to the TaskRun reconciler.
func TaskRuns() taskrun.Feature {
	return taskrun.Feature{Plan: taskplanner.Feature{Override: overrideTaskRun}, ObservePodInputs: detectTektonPVCs}
}

// PipelineRuns attaches the feature to the PipelineRun reconciler.
func PipelineRuns() pipelinerun.Feature {
	return pipelinerun.Feature{Plan: planner.Feature{Override: overridePipelineRun, Prepare: keepPlacement}, Observe: observeTektonObjects}
}

const whyUnsigned = "Tekton Chains must not sign the run"

func overrideTaskRun(pl *taskplanner.Planner) (taskplanner.Plan, bool) {
	if annotations := beside.SigningAnnotations(pl.Run); annotations != nil {
		patch := taskplanner.PatchMetadata{Annotations: annotations}
		return taskplanner.Plan{Why: whyUnsigned, Actions: []taskplanner.Action{patch}, Requeue: time.Millisecond}, true
	}
	if pl.State == taskplanner.Cancelled {
		return taskplanner.Plan{}, false
	}
	return convertStatus(pl)
}

// lastWrittenByTekton reports whether Tekton started the run, and Millrace has not written its status since. Every release of Millrace
// sets observedGeneration, and Tekton never does.
func lastWrittenByTekton(run *crds.TaskRun) bool {
	return run.Status.TaskSpec != nil && run.Status.ObservedGeneration == 0 && run.Generation > 0
}

// convertStatus converts a status that Tekton wrote. It returns false if there is nothing to convert.
func convertStatus(pl *taskplanner.Planner) (taskplanner.Plan, bool) {
	next := pl.Run.Status
	switch {
	case lastWrittenByTekton(pl.Run) && next.Annotations[crds.StatusTakenOver] == "":
		next.Annotations = collect.Merged(next.Annotations, map[string]string{crds.StatusTakenOver: crds.EngineTekton})
		next.TaskSpec = workspace.WithTektonVolumes(pl.Run)
		if next.PodName == "" && len(next.RetriesStatus) > 0 { // Tekton keeps the failed attempt's containers until the next pod exists
			if status.StepsStarted(next.Steps) {
				next.Annotations = taskplanner.AnnotationsWithPVCsInUse(pl.Run, next.Annotations, pl.Config.Task.Workspaces)
			}
			next.Steps, next.Sidecars, next.Artifacts = taskplanner.StepStatesForRetry(next.Steps), nil, nil
		}
	case next.Annotations[crds.StatusTakenOver] != crds.EngineTekton, !resolvesAgain(pl):
		return taskplanner.Plan{}, false
	case pl.MayHaveUncachedPod():
		return taskplanner.Plan{Why: "Tekton may have created a pod", FindPod: true}, true
	default:
		next.TaskSpec, next.Annotations = nil, collect.Merged(next.Annotations, map[string]string{crds.StatusTakenOver: crds.EngineMillrace})
	}
	p := pl.PatchStatus("Tekton started the run", next)
	p.Requeue = time.Millisecond
	return p, true
}

// resolvesAgain reports whether the task that Tekton stored must be replaced now. That task is complete and substituted only if Tekton
// has also recorded a pod, which it does after creating the pod. Tekton substitutes an embedded task again for each attempt.
func resolvesAgain(pl *taskplanner.Planner) bool {
	recordedPod := pl.Run.Status.PodName != ""
	for _, attempt := range pl.Run.Status.RetriesStatus {
		recordedPod = recordedPod || attempt.PodName != ""
	}
	isBetweenAttempts := pl.Pod == nil && !pl.AttemptStarted() && !taskplanner.HoldsFailedAttempt(pl.Run)
	return !recordedPod || pl.Run.Spec.TaskSpec != nil && isBetweenAttempts
}

// tektonObjects holds the status annotations that name the PVCs and affinity assistants of a run that Tekton started.
type tektonObjects map[string]string

func overridePipelineRun(p *planner.Planner) (planner.Plan, bool) {
	if annotations := beside.SigningAnnotations(p.Run); annotations != nil {
		return planner.Plan{Why: whyUnsigned, Actions: []planner.Action{planner.PatchMetadata{Annotations: annotations}}, Requeue: time.Millisecond}, true
	}
	if notes.Get[tektonObjects](p.Notes) == nil || p.State != planner.Running || !legacy.IsUnsubstituted(p.Run) {
		return planner.Plan{}, false
	}
	annotations := p.StartAnnotations(p.Run.Status.PipelineSpec)
	addTektonObjects(p, annotations)
	return p.AddStatusAnnotations("Tekton started the run", annotations), true
}

func keepPlacement(p *planner.Planner, started *crds.PipelineRun) *failure.Failure {
	addTektonObjects(p, started.Status.Annotations)
	return nil
}

// addTektonObjects adds Tekton's objects to the annotations of a starting run. A run that Tekton has placed gets no new assistant.
func addTektonObjects(p *planner.Planner, annotations map[string]string) {
	found := notes.Get[tektonObjects](p.Notes)
	placed := found != nil && len(found)+len(p.Children)+len(p.Run.Status.ChildReferences) > 0
	if placed && p.Run.Status.Annotations[crds.StatusAssistants] == "" {
		delete(annotations, crds.StatusAssistants)
	}
	maps.Copy(annotations, found)
}
