package runinfo

import "millrace/crds"

// controlAnnotations returns the annotations behind Controls.
func controlAnnotations() []string {
	return []string{crds.AnnotationFailFast, crds.AnnotationMaxParallel, crds.AnnotationMatrixMaxParallel}
}

// AnnotationFailedFirst is a status annotation. It names the task that made a run fail fast.
const AnnotationFailedFirst = "millrace.dev/failed-first"

// Controls are the scheduling controls of a run. The zero value schedules tasks as Tekton does.
type Controls struct {
	FailFast     bool
	MaxParallel  int // zero means no limit
	MatrixLimits crds.MatrixLimits
}

// FreezeControls copies the controls from a run's annotations to its status annotations, when the
// run starts. Later edits therefore have no effect, and a run that an older release started has no
// controls.
func FreezeControls(run *crds.PipelineRun) {
	for _, name := range controlAnnotations() {
		if value, ok := run.Annotations[name]; ok {
			run.Status.Annotations[name] = value
		}
	}
}

// ControlsOf returns the controls that FreezeControls stored. It ignores an invalid value, because
// a run with one fails before it starts.
func ControlsOf(run *crds.PipelineRun) (c Controls) {
	if value, ok := run.Status.Annotations[crds.AnnotationFailFast]; ok {
		c.FailFast, _ = crds.ParseFailFast(value)
	}
	if value, ok := run.Status.Annotations[crds.AnnotationMaxParallel]; ok {
		c.MaxParallel, _ = crds.ParseMaxParallel(value)
	}
	if value, ok := run.Status.Annotations[crds.AnnotationMatrixMaxParallel]; ok {
		c.MatrixLimits, _ = crds.ParseMatrixMaxParallel(value)
	}
	return c
}

// HasLimits reports whether the run or any of its matrices has a parallelism limit.
func (c Controls) HasLimits() bool {
	return c.MaxParallel > 0 || c.MatrixLimits.Default > 0 || len(c.MatrixLimits.ByTask) > 0
}

// InheritControls corrects the annotations that a child of the given kind copied from run. Only a
// nested PipelineRun inherits a control, and only fail fast.
func InheritControls(annotations map[string]string, kind string, run *crds.PipelineRun) {
	for _, name := range controlAnnotations() {
		delete(annotations, name)
	}
	if value, ok := run.Status.Annotations[crds.AnnotationFailFast]; ok && kind == crds.KindPipelineRun {
		annotations[crds.AnnotationFailFast] = value
	}
}
