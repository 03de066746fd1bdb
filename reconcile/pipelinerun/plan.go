package pipelinerun

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"millrace/reconcile/pipelinerun/internal/planner"
)

// The plan and its actions are defined by the planner, and exported for Trace.Planned.
type (
	// A Plan is the next step for a run: Actions to perform in order, then lookups.
	Plan = planner.Plan
	// An Action is one idempotent API write.
	Action = planner.Action
	// PatchMetadata adds Labels and Annotations to the run.
	PatchMetadata = planner.PatchMetadata
	// PatchStatus replaces the run's Status.
	PatchStatus = planner.PatchStatus
	// CreateTaskRun creates the Run of an ordinary task.
	CreateTaskRun = planner.CreateTaskRun
	// CreateCustomRun creates the Run of a custom task.
	CreateCustomRun = planner.CreateCustomRun
	// CreatePipelineRun creates the Run of a nested pipeline.
	CreatePipelineRun = planner.CreatePipelineRun
	// CreateClaim creates the Claim for a volumeClaimTemplate.
	CreateClaim = planner.CreateClaim
	// CreateRequest creates a Request for an external resolver.
	CreateRequest = planner.CreateRequest
	// CancelChild stops the child that has the given Kind, Name, UID and Version.
	CancelChild = planner.CancelChild
)

// plan calls the pure planner and reports the plan to the log and the trace hooks.
func (r *Reconciler) plan(ctx context.Context, key types.NamespacedName, o *observation) Plan {
	if status := &o.Run.Status; status.PipelineSpec != nil && !o.Run.IsDone() {
		o.Index = o.Index.Update(status.PipelineSpec, status.ChildReferences, o.Children)
	}
	p := planner.Next(o.Observation, time.Now(), o.config.forPlanner())
	noop := len(p.Actions) == 0 && !p.HasLookups()
	if noop && p.Requeue == 0 && o.Run.IsDone() && !o.HasRunningChildren() {
		r.settled.Add(key, o.Run.ResourceVersion)
	}
	klog.FromContext(ctx).V(4).Info("Planned", "plan", p)
	if r.parts.Trace.Planned != nil {
		r.parts.Trace.Planned(key, p)
	}
	if noop && r.parts.Trace.Noop != nil {
		r.parts.Trace.Noop(key)
	}
	return p
}
