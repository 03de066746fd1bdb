// Package controls holds the settings and rules of fail fast, parallelism limits and retry policies.
// It does no I/O. The PipelineRun planner applies [Scheduling] in its files named controls.go, and
// the TaskRun planner applies [RetryPolicy] in retrypolicy.go.
//
// # Guarantees
//
//  1. With fail fast, the first failure that is not ignored is stored in the status, and then
//     every unfinished child is cancelled, except those of finally tasks.
//  2. A child is created only while a parallelism limit has a free slot, counting the children
//     of a previous leader.
//  3. With crds.AnnotationRetryOn, only a listed failure is retried. With crds.AnnotationRetryBackoff,
//     a retry gets no pod and no startTime until its delay has passed, even after a restart.
package controls

import (
	"math"

	"millrace/crds"
)

// Scheduling holds a PipelineRun's fail-fast setting and parallelism limits. The zero value schedules tasks as Tekton does.
type Scheduling struct {
	FailFast     bool
	MaxParallel  int // zero means no limit
	MatrixLimits crds.MatrixLimits
}

func schedulingAnnotations() []string {
	return []string{crds.AnnotationFailFast, crds.AnnotationMaxParallel, crds.AnnotationMatrixMaxParallel}
}

// Freeze copies a starting run's fail-fast and parallelism annotations to status.annotations, which must not be nil.
// Only the copies take effect, so later edits are ignored. A run that started under an older Millrace release has no copies.
func Freeze(run *crds.PipelineRun) {
	for _, name := range schedulingAnnotations() {
		if value, ok := run.Annotations[name]; ok {
			run.Status.Annotations[name] = value
		}
	}
}

// Of returns the settings that Freeze stored in the run's status. It ignores invalid values, because they fail a run before it starts.
func Of(run *crds.PipelineRun) (s Scheduling) {
	s.FailFast = run.Status.Annotations[crds.AnnotationFailFast] == "true"
	if value, ok := run.Status.Annotations[crds.AnnotationMaxParallel]; ok {
		s.MaxParallel, _ = crds.ParseMaxParallel(value)
	}
	if value, ok := run.Status.Annotations[crds.AnnotationMatrixMaxParallel]; ok {
		s.MatrixLimits, _ = crds.ParseMatrixMaxParallel(value)
	}
	return s
}

// Inherit removes the fail-fast and parallelism settings from the annotations that a child run has copied from its parent.
// If the child's kind is PipelineRun, it keeps the parent's fail-fast setting. The argument run is the parent.
func Inherit(annotations map[string]string, kind string, run *crds.PipelineRun) {
	for _, name := range schedulingAnnotations() {
		delete(annotations, name)
	}
	if value, ok := run.Status.Annotations[crds.AnnotationFailFast]; ok && kind == crds.KindPipelineRun {
		annotations[crds.AnnotationFailFast] = value
	}
}

// HasLimits reports whether the run or any of its matrices has a parallelism limit.
func (s Scheduling) HasLimits() bool {
	return s.MaxParallel > 0 || s.MatrixLimits.Default > 0 || len(s.MatrixLimits.ByTask) > 0
}

// MatrixLimit returns how many of t's matrix combinations may run at once, or 0 if there is no such limit.
func (s Scheduling) MatrixLimit(t *crds.PipelineTask) int {
	if t.Matrix == nil {
		return 0
	}
	return s.MatrixLimits.For(t.Name)
}

// FreeSlots returns how many more child runs t may start, and whether that number comes from t's matrix limit rather than MaxParallel.
// The arguments inRun and inTask are the numbers of unfinished children in the whole PipelineRun and in t.
func (s Scheduling) FreeSlots(t *crds.PipelineTask, inRun, inTask int) (free int, byMatrixLimit bool) {
	free = math.MaxInt
	if s.MaxParallel > 0 {
		free = s.MaxParallel - inRun
	}
	if limit := s.MatrixLimit(t); limit > 0 && limit-inTask <= free {
		free, byMatrixLimit = limit-inTask, true
	}
	return max(free, 0), byMatrixLimit
}
