package plan

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/pod"
	"millrace/reconcile/taskrun/internal/status"
)

// AdoptPod makes a waiting pod the attempt's pod and releases its steps, in one patch. UID and
// Version are preconditions.
type AdoptPod struct {
	Name     string
	UID      types.UID
	Version  string
	Owners   []metav1.OwnerReference
	Deadline int64
	pod.Adoption
}

// DiscardPod deletes a waiting pod without a grace period. UID and Version are preconditions, so it
// cannot delete an adopted pod.
type DiscardPod struct {
	Name    string
	UID     types.UID
	Version string
	Because string
}

func (a AdoptPod) String() string { return fmt.Sprintf("adopt pod %s, uid %s", a.Name, a.UID) }

func (a DiscardPod) String() string {
	return fmt.Sprintf("discard waiting pod %s, uid %s: %s", a.Name, a.UID, a.Because)
}

func discard(waiting *corev1.Pod, because string) DiscardPod {
	return DiscardPod{waiting.Name, waiting.UID, waiting.ResourceVersion, because}
}

// podActions returns the actions that give the attempt its pod.
func podActions(pl *planner, in pod.Input, built pod.Output) []Action {
	create := append(ensureClaims(pl.Run, built.Claims), CreatePod{Pod: built.Pod})
	switch {
	case pl.Predicted && !pl.MayShareFiles && pod.SharesFiles(built.Pod, in.Config.OpenShift):
		return nil
	case pl.Predicted:
		if waiting := pod.Waiting(built.Pod); waiting != nil && len(built.Claims) == 0 && pl.Run.Spec.Debug == nil {
			return []Action{CreatePod{Pod: waiting}}
		}
		return nil
	case pl.Waiting == nil:
		return create
	}
	adopt, err := planAdoption(pl, in, built)
	if err != nil {
		return append([]Action{discard(pl.Waiting, err.Error())}, create...)
	}
	return []Action{adopt}
}

// planAdoption returns the action that adopts the waiting pod, or the reason to replace that pod.
func planAdoption(pl *planner, in pod.Input, built pod.Output) (AdoptPod, error) {
	waiting := pl.Waiting
	owner, parent := metav1.GetControllerOf(waiting), metav1.GetControllerOf(pl.Run)
	switch {
	case owner == nil || parent == nil || owner.UID != parent.UID:
		return AdoptPod{}, errors.New("it was created for another run")
	case pl.AdoptErr != nil:
		return AdoptPod{}, fmt.Errorf("the API server rejected its adoption: %w", pl.AdoptErr)
	case len(built.Claims) > 0:
		return AdoptPod{}, errors.New("the run needs its own PVCs")
	}
	if problem := status.WaitingPodProblem(waiting, pl.NodeState, serverTime(pl.clock)); problem != "" {
		return AdoptPod{}, errors.New(problem)
	}
	if in.ImageVolume && pl.MayFallBack && !status.UsesImageVolume(waiting) { // the fallback period has ended since the pod was created
		in.ImageVolume = false
		var err error
		if built, err = pod.Build(in); err != nil {
			return AdoptPod{}, err
		}
	}
	changes, err := pod.Adopt(waiting, built.Pod)
	if err != nil {
		return AdoptPod{}, err
	}
	if status.NeedsReadyAnnotation(waiting) {
		changes.Annotations[layout.AnnotationReady] = new(layout.ReadyValue)
	}
	changes.Annotations[crds.AnnotationReleasedAt] = new(pl.clock.now.UTC().Format(time.RFC3339Nano))
	owners := slices.DeleteFunc(slices.Clone(waiting.OwnerReferences), func(o metav1.OwnerReference) bool { return o.UID == owner.UID })
	return AdoptPod{
		Name: waiting.Name, UID: waiting.UID, Version: waiting.ResourceVersion,
		Owners: append(owners, layout.Owner(pl.Run)), Deadline: adoptedDeadline(waiting, pl.clock), Adoption: changes,
	}, nil
}

// serverTime estimates the API server's clock. The run's creation time is a lower bound, in case the
// local clock is behind.
func serverTime(clock runClock) time.Time {
	if created := clock.run.CreationTimestamp.Time; created.After(clock.now) {
		return created
	}
	return clock.now
}

// adoptedDeadline extends the ordinary activeDeadlineSeconds by the time that the pod has waited,
// because the kubelet counts from the pod's start.
func adoptedDeadline(waiting *corev1.Pod, clock runClock) int64 {
	waited := serverTime(clock).Sub(waiting.CreationTimestamp.Time)
	return min(layout.ActiveDeadline(clock.timeout)+int64(waited/time.Second)+1, math.MaxInt32)
}

// podIsLeaving reports whether the attempt must wait because its pod name belongs to a deleted pod. There are two cases:
//   - A finalizer still holds a prestarted pod (one created before its TaskRun).
//   - The pod is gone from the API server but still cached. Only an up-to-date cache shows whether its steps ran.
func (o *Observation) podIsLeaving() bool {
	if o.Waiting == nil {
		return o.PodVanished
	}
	grace := o.Waiting.DeletionGracePeriodSeconds
	return o.Waiting.DeletionTimestamp != nil && grace != nil && *grace == 0
}
