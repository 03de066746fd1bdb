package taskrun

import (
	"maps"

	"millrace/reconcile/resolution"
)

// inheritedMetadata returns the labels and annotations that a run takes from its
// Task, or nil if it has them all. The run's own values take precedence.
func (d decision) inheritedMetadata() *PatchMetadata {
	if d.Task == nil {
		return nil
	}
	labels, annotations := resolution.Inherited(d.Task, d.Run)
	if d.Run.Labels[labelTask] != d.Task.Name {
		labels[labelTask] = d.Task.Name
	}
	if _, inherited := labels[labelManagedBy]; inherited {
		labels[labelManagedBy] = d.config.managedByLabel() // Helm may manage the Task, but not its runs
	}
	if len(labels) == 0 && len(annotations) == 0 {
		return nil
	}
	// Admission or the parent run normally sets the release, which saves a write.
	if release := d.config.Release; release != "" && d.Run.Annotations[annotationRelease] != release {
		annotations[annotationRelease] = release
	}
	return &PatchMetadata{Labels: labels, Annotations: annotations}
}

// rejectWithMetadata fails a run whose Task was found. The run still inherits the
// Task's metadata, so that label selectors find it, and shows the Task as written.
func (d decision) rejectWithMetadata(refused *refusal) Plan {
	status := d.Run.Status
	status.TaskSpec = taskSpec(d.Run, d.Task)
	var first []Action
	if metadata := d.inheritedMetadata(); metadata != nil {
		first = append(first, *metadata)
	}
	return d.refuseAfter(first, status, refused)
}

func (b blueprint) podLabels() map[string]string {
	labels := map[string]string{}
	maps.Copy(labels, b.run.Labels)
	labels[labelManagedBy] = b.config.managedByLabel()
	labels[labelTaskRun] = b.run.Name
	labels[labelTaskRunUID] = string(b.run.UID)
	if b.run.Spec.TaskRef != nil {
		labels[labelTask] = taskName(b.run)
	}
	return labels
}

// podAnnotations returns the annotations that a pod takes from its run.
func (b blueprint) podAnnotations() map[string]string {
	annotations := map[string]string{}
	for key, value := range b.run.Annotations {
		if resolution.IsInheritable(key) && key != labelManagedBy && key != annotationReady {
			annotations[key] = value
		}
	}
	if b.config.Release != "" {
		annotations[annotationRelease] = b.config.Release
	}
	return annotations
}
