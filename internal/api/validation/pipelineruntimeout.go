package validation

import (
	"cmp"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
)

func (r *validationReport) validateTimeouts(spec *crds.PipelineRunSpec, fldPath *field.Path) {
	timeouts := cmp.Or(spec.Timeouts, &crds.TimeoutFields{})
	timeoutsPath := fldPath.Child("timeouts")
	r.validateTimeout(timeouts.Pipeline, timeoutsPath.Child("pipeline"))
	r.validateTimeout(timeouts.Tasks, timeoutsPath.Child("tasks"))
	r.validateTimeout(timeouts.Finally, timeoutsPath.Child("finally"))
	pipelineTimeout := r.Defaults.RunTimeout()
	if timeouts.Pipeline != nil {
		pipelineTimeout = timeouts.Pipeline.Duration
	}
	r.validatePhaseTimeout(timeouts.Tasks, pipelineTimeout, timeoutsPath.Child("tasks"))
	r.validatePhaseTimeout(timeouts.Finally, pipelineTimeout, timeoutsPath.Child("finally"))
	areBothSet := timeouts.Tasks != nil && timeouts.Finally != nil
	if areBothSet && timeouts.Tasks.Duration >= 0 && timeouts.Finally.Duration >= 0 {
		r.validateTimeoutSum(timeouts.Tasks.Duration, timeouts.Finally.Duration, pipelineTimeout, timeoutsPath)
	}
	r.validateTaskTimeouts(spec, pipelineTimeout, fldPath.Child("taskRunSpecs"))
}

func (r *validationReport) validatePhaseTimeout(timeout *metav1.Duration, pipelineTimeout time.Duration, fldPath *field.Path) {
	switch {
	case timeout == nil || pipelineTimeout <= 0 || timeout.Duration < 0:
	case timeout.Duration == 0:
		r.addInvalidf(fldPath, "0s", "0 means no timeout, but timeouts.pipeline is %s: set a duration, or set timeouts.pipeline to 0", pipelineTimeout)
	case timeout.Duration > pipelineTimeout:
		r.addInvalidf(fldPath, timeout.Duration.String(), "exceeds timeouts.pipeline (%s): shorten it, or raise timeouts.pipeline", pipelineTimeout)
	}
}

// validateTimeoutSum checks that the tasks and finally timeouts together fit in the pipeline
// timeout. If the pipeline timeout is 0, admission rejects setting both, as Tekton's does.
func (r *validationReport) validateTimeoutSum(tasks, finally, pipelineTimeout time.Duration, fldPath *field.Path) {
	eachFits := tasks <= pipelineTimeout && finally <= pipelineTimeout
	switch {
	case pipelineTimeout == 0 && tasks+finally > 0 && !r.Strict:
		r.addForbiddenf(fldPath.Child("finally"),
			"tasks and finally cannot both be set when timeouts.pipeline is 0: remove one of them, or set timeouts.pipeline to at least %s", tasks+finally)
	case pipelineTimeout > 0 && eachFits && tasks+finally > pipelineTimeout:
		r.addInvalidf(fldPath.Child("finally"), finally.String(),
			"tasks plus finally (%s) exceeds timeouts.pipeline (%s): shorten one of them, or raise timeouts.pipeline", tasks+finally, pipelineTimeout)
	}
}

func (r *validationReport) validateTaskTimeouts(spec *crds.PipelineRunSpec, pipelineTimeout time.Duration, fldPath *field.Path) {
	limit, name := pipelineTimeout, "timeouts.pipeline"
	if spec.Timeouts != nil && spec.Timeouts.Tasks != nil {
		limit, name = spec.Timeouts.Tasks.Duration, "timeouts.tasks"
	}
	if limit <= 0 {
		return
	}
	for i, override := range spec.TaskRunSpecs {
		if override.Timeout != nil && override.Timeout.Duration > limit {
			r.addInvalidf(fldPath.Index(i).Child("timeout"), override.Timeout.Duration.String(),
				"exceeds %s (%s): shorten it, or raise that timeout", name, limit)
		}
	}
}
