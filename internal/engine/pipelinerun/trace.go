package pipelinerun

import (
	"cmp"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/formats/runwarning"
)

// Trace holds optional hooks. They run on the reconcile worker's goroutine and block it.
type Trace struct {
	Started func(key types.NamespacedName)                 // called after the status write that starts a run
	Done    func(Done)                                     // called after the status write that completes a run
	Warned  func(runwarning.Reason)                        // called once for each new warning of a run
	Planned func(key types.NamespacedName, p planner.Plan) // called before a plan is performed
	Noop    func(key types.NamespacedName)                 // called after Planned, if the plan has nothing to do
}

// Done describes a completed run.
type Done struct {
	Key      types.NamespacedName
	Pipeline string // name in spec.pipelineRef; empty for an embedded pipeline
	Status   corev1.ConditionStatus
	Reason   string
	Duration time.Duration // from start to completion
}

func (r *Reconciler) traceCompletion(key types.NamespacedName, run *crds.PipelineRun) {
	if c := run.Succeeded(); r.parts.Trace.Done != nil {
		r.parts.Trace.Done(Done{
			Key:      key,
			Pipeline: cmp.Or(run.Spec.PipelineRef, &crds.PipelineRef{}).Name,
			Status:   c.Status,
			Reason:   c.Reason,
			Duration: run.Status.CompletionTime.Sub(run.Status.StartTime.Time),
		})
	}
}
