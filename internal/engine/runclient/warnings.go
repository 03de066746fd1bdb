package runclient

import (
	"maps"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/engine/beside"
	"millrace/internal/formats/runwarning"
	"millrace/internal/formats/secretmarks"
)

// Warn returns a warning for the caller to keep until the run's next status write. A completed run has no further write, so it gets only the Event.
func (s *Runs[T, R]) Warn(run R, reason runwarning.Reason, message string) (_ runwarning.Warning, keep bool) {
	w := runwarning.Warning{Reason: reason, Message: secretmarks.Parse(run.GetAnnotations()[crds.AnnotationSecretMarks]).Hide(message)}
	if run.IsDone() {
		s.announce(run, w)
	}
	return w, !run.IsDone()
}

// WarnAtStart passes on what admission would have said about a run's annotations, which a program that creates runs does not show.
// Call it for the write that stores the run's definition, when the run has inherited that definition's annotations. pipeline is nil for a TaskRun.
func (s *Runs[T, R]) WarnAtStart(run R, pipeline *crds.PipelineSpec, defaults map[string]string, warn func(runwarning.Reason, string)) {
	for _, message := range beside.AnnotationWarnings(s.Kind, run) {
		warn(runwarning.InvalidAnnotation, message)
	}
	// A namespace's defaults are meant only for the runs that they suit. A default group or repository still gives other annotations their effect.
	own, annotations := R(new(*run)), maps.Clone(run.GetAnnotations())
	maps.DeleteFunc(annotations, func(name, value string) bool {
		isDefault := value != "" && defaults[name] == value
		enablesOthers := name == crds.AnnotationConcurrencyGroup || name == crds.AnnotationWorkspaceRepository
		return isDefault && !enablesOthers
	})
	own.SetAnnotations(annotations)
	for _, message := range validation.NoEffect(own, pipeline) {
		warn(runwarning.AnnotationIgnored, message)
	}
}

// WithWarnings returns the status annotations to write. They keep the stored warnings, even if the planned ones start afresh for a retry.
func WithWarnings(stored, planned map[string]string, unwritten runwarning.List) map[string]string {
	return runwarning.Add(planned, append(runwarning.Of(stored), unwritten...)...)
}

// WarningsWritten announces the warnings that a status write has added. Its arguments are the status annotations.
func (s *Runs[T, R]) WarningsWritten(run R, before, after map[string]string) {
	if before[crds.StatusWarnings] == after[crds.StatusWarnings] {
		return
	}
	known := runwarning.Of(before)
	for _, w := range known.With(runwarning.Of(after)...)[len(known):] {
		s.announce(run, w)
	}
}

func (s *Runs[T, R]) announce(run R, w runwarning.Warning) {
	if s.Event(run, corev1.EventTypeWarning, string(w.Reason), w.Message); s.Warned != nil {
		s.Warned(w.Reason)
	}
}
