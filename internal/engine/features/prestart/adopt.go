package prestart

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
	"millrace/internal/base/collect"
	"millrace/internal/base/notes"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/podflag"
)

// These are the feature's notes: a prediction for a run that does not exist yet, and why an adoption failed.
type (
	prediction    struct{ mayShareFiles bool } // the PipelineRun has crds.PrestartSharedFiles
	adoptionError struct{ err error }
)

// revise makes a plan build, adopt or discard a waiting pod in place of the ordinary pod that it would create.
func revise(pl *planner.Planner, p planner.Plan) planner.Plan {
	predicted := notes.Get[*prediction](pl.Notes)
	if pl.Retried && pl.Waiting != nil && !pl.PodIsLeaving() {
		p.Actions = slices.Insert(p.Actions, 0, planner.Action(discard(pl.Waiting, "only the first attempt can adopt it")))
	}
	if pl.Built == nil || predicted == nil && pl.Waiting == nil {
		return p
	}
	built := *pl.Built
	creates := len(p.Actions) - len(built.Claims) - 1 // the PVCs and the pod end the plan
	if predicted != nil {
		waiting, err := asWaitingPod(built, predicted.mayShareFiles)
		if p.Actions = []planner.Action{noPod{err}}; waiting != nil {
			p.Actions[0] = planner.CreatePod{Pod: waiting}
		}
		return p
	}
	adopt, err := planAdoption(pl, built)
	if err != nil {
		p.Actions = slices.Insert(p.Actions, creates, planner.Action(discard(pl.Waiting, err.Error())))
	} else {
		p.Actions = append(p.Actions[:creates], adopt)
	}
	return p
}

// noPod is the only action of the prediction for a task that gets no waiting pod. It is never performed.
type noPod struct{ because error }

func (noPod) String() string { return "create no waiting pod" }

// adoptPod makes a waiting pod the attempt's pod and releases its steps, in one patch. UID and
// Version are preconditions. It first checks that nothing has changed that the pod has read.
type adoptPod struct {
	Name     string
	UID      types.UID
	Version  string
	Owners   []metav1.OwnerReference
	Deadline int64
	Ordinary *corev1.Pod // the pod that the run would otherwise create
	adoption
}

// discardPod deletes a waiting pod without a grace period. UID and Version are preconditions, so it
// cannot delete an adopted pod.
type discardPod struct {
	Name    string
	UID     types.UID
	Version string
	Because string
}

func (a adoptPod) String() string { return fmt.Sprintf("adopt pod %s, uid %s", a.Name, a.UID) }

func (a discardPod) String() string {
	return fmt.Sprintf("discard waiting pod %s, uid %s: %s", a.Name, a.UID, a.Because)
}

func discard(waiting *corev1.Pod, because string) discardPod {
	return discardPod{Name: waiting.Name, UID: waiting.UID, Version: waiting.ResourceVersion, Because: because}
}

// planAdoption returns the action that adopts the waiting pod, or the reason to replace that pod.
func planAdoption(pl *planner.Planner, built pod.Output) (adoptPod, error) {
	waiting := pl.Waiting
	owner, parent := metav1.GetControllerOf(waiting), metav1.GetControllerOf(pl.Run)
	switch {
	case owner == nil || parent == nil || owner.UID != parent.UID:
		return adoptPod{}, errors.New("it was created for another run")
	case notes.Get[adoptionError](pl.Notes).err != nil:
		return adoptPod{}, notes.Get[adoptionError](pl.Notes).err
	case len(built.Claims) > 0:
		return adoptPod{}, errors.New("the run needs its own PVCs")
	}
	if problem := podProblem(waiting, pl.NodeState, serverTime(pl)); problem != "" {
		return adoptPod{}, errors.New(problem)
	}
	if in := built.Input; in.ImageVolume && pl.MayFallBack && !status.UsesImageVolume(waiting) { // the fallback period has ended since the pod was created
		in.ImageVolume = false
		var err error
		built, err = pod.Build(in)
		if err != nil {
			return adoptPod{}, err
		}
	}
	changes, err := compare(waiting, built)
	if err != nil {
		return adoptPod{}, err
	}
	if status.NeedsReadyAnnotation(waiting) {
		changes.Annotations[crds.AnnotationReady] = new(crds.ReadyValue)
	}
	changes.Annotations[crds.AnnotationReleasedAt] = new(pl.Clock.Now.UTC().Format(time.RFC3339Nano))
	owners := collect.Filter(waiting.OwnerReferences, func(o metav1.OwnerReference) bool { return o.UID != owner.UID })
	return adoptPod{
		Name: waiting.Name, UID: waiting.UID, Version: waiting.ResourceVersion,
		Owners: append(owners, layout.Owner(pl.Run)), Deadline: adoptedDeadline(waiting, pl), Ordinary: built.Pod, adoption: changes,
	}, nil
}

// serverTime estimates the API server's clock. The run's creation time is a lower bound, in case the
// local clock is behind.
func serverTime(pl *planner.Planner) time.Time {
	if created := pl.Run.CreationTimestamp.Time; created.After(pl.Clock.Now) {
		return created
	}
	return pl.Clock.Now
}

// adoptedDeadline extends the ordinary activeDeadlineSeconds by the time that the pod has waited,
// because the kubelet counts from the pod's start.
func adoptedDeadline(waiting *corev1.Pod, pl *planner.Planner) int64 {
	waited := serverTime(pl).Sub(waiting.CreationTimestamp.Time)
	return min(layout.ActiveDeadline(pl.Clock.Timeout)+int64(waited/time.Second)+1, math.MaxInt32)
}

// podProblem returns why a TaskRun must not adopt the pod that was created for it in advance (prestarted). It returns "" if the pod is
// running or starting normally. A new pod may succeed where this one failed, for example if an earlier task has since pushed a missing image.
func podProblem(pod *corev1.Pod, nodeState string, now time.Time) string {
	exited := slices.ContainsFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool {
		return s.State.Terminated != nil && (layout.IsStep(s.Name) || s.Name == layout.ResultsSidecarName)
	})
	initFailed := slices.ContainsFunc(status.InitContainerStatuses(pod), func(s corev1.ContainerStatus) bool { return crds.StepFailed(s.State.Terminated) })
	isActive := status.IsPending(pod) || pod.Status.Phase == corev1.PodRunning
	switch stuck := status.StuckReason(pod); {
	case pod.DeletionTimestamp != nil || status.DisruptionTarget(pod) != "":
		return "it is being deleted"
	case status.NodeProblem(pod, nodeState) != "":
		return status.NodeProblem(pod, nodeState)
	case exited || initFailed || !isActive:
		return "it has stopped"
	case layout.WasAdopted(pod):
		return "its steps were released without a TaskRun"
	case status.UnschedulableMessage(pod) != "":
		return "it cannot be scheduled"
	case stuck != "":
		return "it cannot start: " + stuck
	case pod.CreationTimestamp.After(now): // adoption extends the pod's deadline by the pod's age, which would be negative
		return "its creation time is in the future"
	case awaitsRootCheck(pod):
		return "its steps may be unable to create their working directories"
	case status.ImageVolumeWasStripped(pod):
		return "it lacks the entrypoint's image volume"
	default:
		return ""
	}
}

func awaitsRootCheck(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.InitContainers, func(c corev1.Container) bool {
		s := status.ContainerStatus(pod, c.Name)
		return slices.Contains(c.Command, podflag.RequireRoot) && s.State.Terminated == nil
	})
}
