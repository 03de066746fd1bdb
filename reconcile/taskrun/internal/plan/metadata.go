package plan

import (
	"millrace/crds"
	"millrace/reconcile/resolution"
	"millrace/reconcile/taskrun/internal/failure"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/pod"
	"millrace/reconcile/taskrun/internal/taskspec"
)

// inheritedMetadata returns the Task's labels and annotations that the run lacks, or nil.
func inheritedMetadata(run *crds.TaskRun, task *crds.Task, c pod.Config) *PatchMetadata {
	if task == nil {
		return nil
	}
	labels, annotations := resolution.Inherited(task, run)
	if run.Labels[crds.LabelTask] != task.Name {
		labels[crds.LabelTask] = task.Name
	}
	if _, inherited := labels[layout.LabelManagedBy]; inherited {
		labels[layout.LabelManagedBy] = c.ManagedByLabel // Helm may manage the Task, but not its runs
	}
	if len(labels) == 0 && len(annotations) == 0 {
		return nil
	}
	// Admission or the parent run normally sets the release, which saves a write.
	if release := c.Release; release != "" && run.Annotations[crds.AnnotationRelease] != release {
		annotations[crds.AnnotationRelease] = release
	}
	return &PatchMetadata{Labels: labels, Annotations: annotations}
}

// failWithMetadata fails a run whose Task was found. The run still inherits the
// Task's metadata, so that label selectors find it, and shows the Task as written.
func (pl planner) failWithMetadata(failed *failure.Error) Plan {
	runStatus := pl.Run.Status
	runStatus.TaskSpec = taskspec.Written(pl.Run, pl.Task)
	var preceding []Action
	if metadata := inheritedMetadata(pl.Run, pl.Task, pl.config.Pod); metadata != nil {
		preceding = append(preceding, *metadata)
	}
	return pl.failAfter(preceding, runStatus, failed)
}

// provenance returns the controller's settings and, for a Task from a resolver, the Task's source.
func provenance(o *Observation, c Config) *crds.Provenance {
	ref := o.Run.Spec.TaskRef
	if ref == nil || ref.Resolver == "" || o.Task == nil || c.OmitRefSource {
		return c.Provenance
	}
	return resolution.Provenance(c.Provenance, o.TaskLookup.Source, crds.KindTask, o.Task, o.Task.Spec)
}

// onlyProvenance strips the step states down to the provenance, which a retry keeps.
func onlyProvenance(states []crds.StepState) []crds.StepState {
	var trimmed []crds.StepState
	for _, state := range states {
		if state.Provenance != nil {
			trimmed = append(trimmed, crds.StepState{Name: state.Name, Container: state.Container, Provenance: state.Provenance})
		}
	}
	return trimmed
}
