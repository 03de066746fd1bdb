package taskrun

import (
	"time"

	"millrace/crds"
	"millrace/reconcile/call"
	"millrace/reconcile/concurrency"
	"millrace/reconcile/coschedule"
	"millrace/reconcile/taskrun/internal/plan"
	"millrace/reconcile/taskrun/internal/status"
	"millrace/reconcile/variables"
)

type (
	// A Plan lists the actions of one reconcile, followed by a read or a requeue delay.
	Plan = plan.Plan
	// An Action is one of the idempotent operations below.
	Action = plan.Action
	// PatchMetadata adds labels and annotations to the run.
	PatchMetadata = plan.PatchMetadata
	// PatchStatus sets the status of the run.
	PatchStatus = plan.PatchStatus
	// CreatePod creates the pod of the current attempt.
	CreatePod = plan.CreatePod
	// CreateClaim creates the PVC of a workspace.
	CreateClaim = plan.CreateClaim
	// FindClaim checks that a PVC still exists.
	FindClaim = plan.FindClaim
	// CreateRequest creates a ResolutionRequest.
	CreateRequest = plan.CreateRequest
	// DeletePod deletes a pod, with preconditions.
	DeletePod = plan.DeletePod
	// StopPod stops a pod's containers and keeps its logs.
	StopPod = plan.StopPod
	// MarkPodReady allows a pod's first step to start.
	MarkPodReady = plan.MarkPodReady
	// FallBack temporarily switches new pods to ModeInitContainer.
	FallBack = plan.FallBack
)

// makePlan calls the planner. It supplies the pure functions of packages that also hold clients.
func makePlan(o observation, now time.Time, c Config) Plan {
	o.Derived = plan.Derived{
		PodBlocked:         o.Pod != nil && coschedule.Blocked(o.Pod, status.UnschedulableMessage(o.Pod)),
		CreateErrRetriable: o.CreateErr != nil && call.MayBeLifted(o.CreateErr),
		WebhookUnavailable: call.WebhookAway(o.CreateErr),
		ArrivalAnnotations: concurrency.WithArrival(nil, o.queuePosition),
		JoinGroup: func(run *crds.TaskRun, vars func() variables.Set) (labels, annotations map[string]string, err error) {
			return concurrency.Join(crds.KindTaskRun, run, o.queuePosition, vars, now)
		},
	}
	if !c.manages(o.Run) {
		o.OtherManager = managerOf(o.Run)
	}
	p := plan.New(o.Observation, now, c.planConfig(c.workspaceConfig(o.Run, o.tektonClaims)))
	applyCoscheduling(p, o.Run, o.previousNode)
	return p
}
