package planner

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/engine/describe"
)

// An Action is one idempotent step of a Plan.
type Action interface{ fmt.Stringer }

// PatchMetadata adds labels and annotations to the run.
type PatchMetadata struct {
	Labels      map[string]string
	Annotations map[string]string
}

// PatchStatus sets the status of the run.
type PatchStatus struct{ Status crds.TaskRunStatus }

// CreatePod creates the attempt's pod, and marks it ready if it has no sidecar to wait for.
type CreatePod struct{ Pod *corev1.Pod }

// TryPod creates the attempt's pod as a dry run, to learn whether admission still rejects it.
type TryPod struct{ Pod *corev1.Pod }

// CreateClaim creates the PVC of a workspace.
type CreateClaim struct{ Claim *corev1.PersistentVolumeClaim }

// FindClaim checks that one of the run's PVCs still exists, because a pod whose PVC was deleted would stay pending.
type FindClaim struct{ Name string }

// CreateRequest creates the ResolutionRequest that asks a resolver for a Task or StepAction.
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

// FallBack switches the namespace's new pods from the image volume to an init container, for a limited time.
type FallBack struct{ Because string }

func (a PatchMetadata) String() string { return describe.MetadataPatch(a.Labels, a.Annotations) }
func (a PatchStatus) String() string   { return describe.StatusPatch(a.Status.Conditions) }

func (a CreatePod) String() string {
	return fmt.Sprintf("create pod %s with %d containers", a.Pod.Name, len(a.Pod.Spec.Containers))
}

func (a TryPod) String() string { return "create pod " + a.Pod.Name + " as a dry run" }

func (a CreateRequest) String() string { return "create ResolutionRequest " + a.Request.Name }

func (a CreateClaim) String() string { return "create claim " + a.Claim.Name }

func (a MarkPodReady) String() string { return "mark pod " + a.Name + " ready" }

func (a FindClaim) String() string { return "look for claim " + a.Name }

func (a DeletePod) String() string { return fmt.Sprintf("delete pod %s, uid %s", a.Name, a.UID) }
func (a StopPod) String() string   { return fmt.Sprintf("stop pod %s, uid %s", a.Name, a.UID) }
func (a FallBack) String() string  { return "fall back to the init container: " + a.Because }

// UnblockPod may recreate a pod that cannot be scheduled on its coscheduling group's node.
type UnblockPod struct{ Recreate DeletePod }

func (a UnblockPod) String() string { return "check the peers of pod " + a.Recreate.Name }
