package taskrun

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/plan"
)

// A Plan lists the actions of one reconcile, and the read or requeue that follows them. It is
// passed to Trace.Planned.
type Plan struct {
	Why     string // explanation for logs and traces
	Actions []Action
	Lookups []string      // images to look up
	ReadLog bool          // read the log that holds the results, or that of a workspace transfer
	Inquire bool          // read the pod's events
	FindPod bool          // read the pod from the API server
	Requeue time.Duration // delay until the next reconcile; 0 means wait for a watch event
}

func (p Plan) String() string {
	internal := plan.Plan{Why: p.Why, Lookups: p.Lookups, ReadLog: p.ReadLog, Inquire: p.Inquire, FindPod: p.FindPod, Requeue: p.Requeue}
	for _, action := range p.Actions {
		internal.Actions = append(internal.Actions, action)
	}
	return internal.String()
}

// An Action is one idempotent step of a Plan.
type Action interface {
	fmt.Stringer
	isAction()
}

// PatchMetadata adds labels and annotations to the run.
type PatchMetadata struct {
	Labels      map[string]string
	Annotations map[string]string
}

// PatchStatus sets the status of the run.
type PatchStatus struct{ Status crds.TaskRunStatus }

// CreatePod creates the attempt's pod, and marks it ready if it has no sidecar to wait for.
type CreatePod struct{ Pod *corev1.Pod }

// CreateClaim creates the PVC of a workspace.
type CreateClaim struct{ Claim *corev1.PersistentVolumeClaim }

// FindClaim checks that one of the run's PVCs still exists.
type FindClaim struct{ Name string }

// CreateRequest creates a ResolutionRequest.
type CreateRequest struct{ Request *crds.ResolutionRequest }

// DeletePod deletes a pod. UID and the optional resource Version are preconditions.
type DeletePod struct {
	Name    string
	UID     types.UID
	Version string
}

// StopPod stops the containers of the pod with this UID, and keeps the pod and its logs.
type StopPod struct {
	Name string
	UID  types.UID
}

// MarkPodReady allows the first step to start in the pod with this UID.
type MarkPodReady struct {
	Name string
	UID  types.UID
}

// FallBack switches new pods from the image volume to an init container, for a limited time.
type FallBack struct{ Because string }

// An internalAction is an action that has no exported type.
type internalAction struct{ fmt.Stringer }

func (PatchMetadata) isAction()  {}
func (PatchStatus) isAction()    {}
func (CreatePod) isAction()      {}
func (CreateClaim) isAction()    {}
func (FindClaim) isAction()      {}
func (CreateRequest) isAction()  {}
func (DeletePod) isAction()      {}
func (StopPod) isAction()        {}
func (MarkPodReady) isAction()   {}
func (FallBack) isAction()       {}
func (internalAction) isAction() {}

func (a PatchMetadata) String() string { return plan.PatchMetadata(a).String() }
func (a PatchStatus) String() string   { return plan.PatchStatus(a).String() }
func (a CreatePod) String() string     { return plan.CreatePod(a).String() }
func (a CreateClaim) String() string   { return plan.CreateClaim(a).String() }
func (a FindClaim) String() string     { return plan.FindClaim(a).String() }
func (a CreateRequest) String() string { return plan.CreateRequest(a).String() }
func (a DeletePod) String() string     { return plan.DeletePod(a).String() }
func (a StopPod) String() string       { return plan.StopPod(a).String() }
func (a MarkPodReady) String() string  { return plan.MarkPodReady{Name: a.Name, UID: a.UID}.String() }
func (a FallBack) String() string      { return plan.FallBack(a).String() }

// exportPlan converts the internal planner's Plan to the public Plan type.
func exportPlan(p plan.Plan) Plan {
	exported := Plan{Why: p.Why, Lookups: p.Lookups, ReadLog: p.ReadLog || p.ReadTransferLog != "", Inquire: p.Inquire, FindPod: p.FindPod, Requeue: p.Requeue}
	for _, action := range p.Actions {
		exported.Actions = append(exported.Actions, exportAction(action))
	}
	return exported
}

func exportAction(action plan.Action) Action {
	switch a := action.(type) {
	case plan.PatchMetadata:
		return PatchMetadata(a)
	case plan.PatchStatus:
		return PatchStatus(a)
	case plan.CreatePod:
		return CreatePod(a)
	case plan.CreateClaim:
		return CreateClaim(a)
	case plan.FindClaim:
		return FindClaim(a)
	case plan.CreateRequest:
		return CreateRequest(a)
	case plan.DeletePod:
		return DeletePod(a)
	case plan.StopPod:
		return StopPod(a)
	case plan.MarkPodReady:
		return MarkPodReady{a.Name, a.UID}
	case plan.FallBack:
		return FallBack(a)
	default:
		return internalAction{a}
	}
}
