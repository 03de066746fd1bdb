package plan

import (
	"cmp"

	"millrace/crds"
	"millrace/internal/base/pure"
	"millrace/reconcile/internal/namespacedefaults"
	"millrace/reconcile/resolution"
	"millrace/reconcile/taskrun/internal/failure"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/pod"
	"millrace/reconcile/taskrun/internal/taskspec"
)

// inheritedMetadata returns the Task's labels and annotations, and the namespace's default annotations, that the run lacks, or nil.
func inheritedMetadata(o *Observation, c pod.Config) *PatchMetadata {
	run := o.Run
	labels, annotations := resolution.Inherited(cmp.Or(o.Task, &crds.Task{}), run)
	annotations = namespacedefaults.Fill(annotations, run, o.Defaults)
	if o.Task != nil && run.Labels[crds.LabelTask] != o.Task.Name {
		labels[crds.LabelTask] = o.Task.Name
	}
	if _, inherited := labels[layout.LabelManagedBy]; inherited {
		labels[layout.LabelManagedBy] = c.ManagedByLabel // do not inherit managed-by: a tool such as Helm manages the Task, but not its runs
	}
	if len(labels) == 0 && len(annotations) == 0 {
		return nil
	}
	// Add the release annotation only along with other changes, so that it costs no extra write.
	if release := c.Release; release != "" && run.Annotations[crds.AnnotationRelease] != release {
		annotations[crds.AnnotationRelease] = release
	}
	return &PatchMetadata{Labels: labels, Annotations: annotations}
}

// failWithTaskMetadata fails a run whose Task was found. The run still inherits the Task's labels
// and annotations, so that label selectors find it. Its status shows the unsubstituted Task.
func (pl planner) failWithTaskMetadata(failed *failure.Error) Plan {
	runStatus := pl.Run.Status
	runStatus.TaskSpec = pl.config.Task.ForStatus(taskspec.Written(pl.Run, pl.Task))
	var preceding []Action
	if metadata := inheritedMetadata(&pl.Observation, pl.config.Pod); metadata != nil {
		preceding = append(preceding, *metadata)
		run := *pl.Run
		run.Annotations = pure.Merged(run.Annotations, metadata.Annotations)
		pl.Run = &run
	}
	return pl.failAfterActions(preceding, runStatus, failed)
}

// runProvenance returns status.provenance: the configured value, plus a resolver Task's source.
func runProvenance(o *Observation, c Config) *crds.Provenance {
	ref := o.Run.Spec.TaskRef
	if ref == nil || ref.Resolver == "" || o.Task == nil || c.OmitRefSource {
		return c.Provenance
	}
	return resolution.Provenance(c.Provenance, o.TaskLookup.Source, crds.KindTask, o.Task, o.Task.Spec)
}

func stepStatesForRetry(states []crds.StepState) []crds.StepState {
	var trimmed []crds.StepState
	for _, state := range states {
		if state.Provenance != nil {
			trimmed = append(trimmed, crds.StepState{Name: state.Name, Container: state.Container, Provenance: state.Provenance})
		}
	}
	return trimmed
}
