package planner

import (
	"cmp"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/taskrun/failure"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/engine/taskrun/taskspec"
	"millrace/internal/formats/layout"
)

// inheritedMetadata returns the Task's labels and annotations, and the namespace's default annotations, that the run lacks, or nil.
func inheritedMetadata(o *Observation, c pod.Config) *PatchMetadata {
	run := o.Run
	labels, annotations := resolution.Inherited(cmp.Or(o.Task, &crds.Task{}), run)
	annotations = resolution.WithNamespaceDefaults(annotations, run, o.Defaults)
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

// FailWithTaskMetadata fails a run whose Task was found. The run still inherits the Task's labels
// and annotations, so that label selectors find it. Its status shows the unsubstituted Task.
func (pl *Planner) FailWithTaskMetadata(failed *failure.Error) Plan {
	runStatus := pl.Run.Status
	runStatus.TaskSpec = pl.Config.Task.ForStatus(taskspec.Written(pl.Run, pl.Task))
	metadata := inheritedMetadata(&pl.Observation, pl.Config.Pod)
	if metadata != nil {
		run := *pl.Run
		run.Annotations = collect.Merged(run.Annotations, metadata.Annotations)
		pl.Run = &run
	}
	return withMetadataFirst(metadata, pl.failWithStatus(runStatus, failed))
}

// withMetadataFirst starts p with a patch of the run's metadata, which may be nil. It joins two such patches.
func withMetadataFirst(metadata *PatchMetadata, p Plan) Plan {
	if metadata == nil {
		return p
	}
	first, rest := *metadata, p.Actions
	if len(rest) > 0 {
		if own, ok := rest[0].(PatchMetadata); ok {
			first = PatchMetadata{Labels: collect.Merged(first.Labels, own.Labels), Annotations: collect.Merged(first.Annotations, own.Annotations)}
			rest = rest[1:]
		}
	}
	p.Actions = append([]Action{first}, rest...)
	return p
}

// runProvenance returns status.provenance: the configured value, plus a resolver Task's source.
func runProvenance(o *Observation, c Config) *crds.Provenance {
	ref := o.Run.Spec.TaskRef
	isFromResolver := ref != nil && ref.Resolver != "" && o.Task != nil
	if !isFromResolver || c.OmitRefSource {
		return c.Provenance
	}
	return resolution.Provenance(c.Provenance, o.TaskLookup.Source, crds.KindTask, o.Task, o.Task.Spec)
}

// StepStatesForRetry keeps only the provenance of the steps, which the next attempt cannot find again.
func StepStatesForRetry(states []crds.StepState) []crds.StepState {
	var trimmed []crds.StepState
	for _, state := range states {
		if state.Provenance != nil {
			trimmed = append(trimmed, crds.StepState{Name: state.Name, Container: state.Container, Provenance: state.Provenance})
		}
	}
	return trimmed
}
