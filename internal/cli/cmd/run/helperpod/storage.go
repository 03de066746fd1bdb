package helperpod

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/base/kubetext"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/logs"
	"millrace/reconcile/call"
)

// This file explains why a pod waits for storage. It reads PVCs and their events, which the roles view and edit allow.
// StorageClasses would not settle the question: a PVC can bind to an existing volume whose class has no such object.

const (
	// storageSettles is the grace period before a pod's PVCs are diagnosed. The scheduler and the volume controller need time to notice a new PVC.
	storageSettles = 2 * time.Second
	// storagePatience is how long a PVC or StorageClass may be missing before the command reports an error.
	storagePatience = 10 * time.Second
	// mountPatience is how long a pod may fail to get a node or its volumes, if the command can do without them.
	mountPatience = time.Minute
)

// A StorageError reports a missing PVC or StorageClass. Without that object, the pod would stay pending until the run times out.
type StorageError string

func (e StorageError) Error() string { return string(e) }

// ExplainWaits returns a function for logs.Config.Explain. The function describes the storage problem that keeps one of the run's pods pending.
func (r Runner) ExplainWaits(run metav1.Object) func(context.Context, *crds.TaskRun, time.Duration) (string, error) {
	return func(ctx context.Context, task *crds.TaskRun, waited time.Duration) (string, error) {
		text, err := r.explainStorage(ctx, task, waited)
		if err != nil && task.UID != run.GetUID() && !r.allTasksLackStorage(ctx, run) {
			err = nil // another task may create what is missing
		}
		return text, err
	}
}

// allTasksLackStorage reports whether every unfinished child of a PipelineRun is waiting for a missing PVC or StorageClass. If unsure, it returns false.
func (r Runner) allTasksLackStorage(ctx context.Context, run metav1.Object) bool {
	pipeline, err := call.Get[crds.PipelineRun](ctx, r.RunRequest(r.API.Get(), crds.KindPipelineRun).Name(run.GetName()), crds.KindPipelineRun)
	if err != nil {
		return false
	}
	tasks, err := r.TaskRunsOf(ctx, run)
	return err == nil && len(tasks) == len(pipeline.Status.ChildReferences) && !slices.ContainsFunc(tasks, func(task *crds.TaskRun) bool {
		_, err := r.explainStorage(ctx, task, storagePatience)
		return err == nil && !task.IsDone()
	})
}

// explainStorage returns what is wrong with the PVCs of a TaskRun's pod, or "". It also returns a StorageError if a PVC or StorageClass is
// still missing after storagePatience.
func (r Runner) explainStorage(ctx context.Context, task *crds.TaskRun, waited time.Duration) (string, error) {
	if waited < storageSettles || task.Succeeded().Reason != string(crds.TaskRunReasonPending) {
		return "", nil
	}
	for _, name := range r.claimsOf(ctx, task) {
		text, missing := r.explainClaim(ctx, name, waited)
		if missing && waited >= storagePatience {
			return text, StorageError(text)
		} else if text != "" {
			return text, nil
		}
	}
	return "", nil
}

// claimsOf returns the PVCs of a TaskRun's pod, or those of its workspaces if the pod cannot be read.
func (r Runner) claimsOf(ctx context.Context, task *crds.TaskRun) (names []string) {
	pod, err := cluster.Get[corev1.Pod](ctx, r.Client, "pods", task.Status.PodName)
	for _, volume := range pod.Spec.Volumes {
		if claim := volume.PersistentVolumeClaim; claim != nil {
			names = append(names, claim.ClaimName)
		}
	}
	for _, b := range task.Spec.Workspaces {
		if claim := b.PersistentVolumeClaim; apierrors.IsForbidden(err) && claim != nil && !strings.Contains(claim.ClaimName, "$(") {
			names = append(names, claim.ClaimName)
		}
	}
	return names
}

// explainClaim returns why a PVC has no volume. The result missing is true only if it is certain that the PVC or its StorageClass does not exist.
func (r Runner) explainClaim(ctx context.Context, name string, waited time.Duration) (text string, missing bool) {
	claim, err := cluster.Get[corev1.PersistentVolumeClaim](ctx, r.Client, cluster.ResourceClaims, name)
	switch {
	case apierrors.IsNotFound(err):
		return fmt.Sprintf("PVC %q does not exist in namespace %s; create it, or correct the name", name, r.Namespace), true
	case err != nil || claim.Spec.VolumeName != "":
		return "", false
	}
	const fix = "set storageClassName in the workspace's volumeClaimTemplate to a class from kubectl get storageclass"
	class := ""
	noClass := fmt.Sprintf("PVC %q names no StorageClass, the cluster has no default one, and no volume matches; %s", name, fix)
	if claim.Spec.StorageClassName != nil {
		class = *claim.Spec.StorageClassName
		noClass = fmt.Sprintf("PVC %q has an empty storageClassName, and no volume matches; %s", name, fix)
	}
	events, err := r.eventsOf(ctx, claim)
	_, provisioning := claim.Annotations["volume.kubernetes.io/storage-provisioner"]
	for _, event := range events {
		switch {
		case class == "" && event.Reason == "FailedBinding":
			return noClass, true
		case !provisioning && kubetext.IsStorageClassMissing(*event, class):
			return fmt.Sprintf("StorageClass %q of PVC %q does not exist; create it, or %s", class, name, fix), true
		// Report a warning event only after a delay, because a provisioner often succeeds on its next attempt.
		case event.Type == corev1.EventTypeWarning && waited >= storagePatience:
			text = fmt.Sprintf("PVC %q has no volume from StorageClass %q: %s", name, class, event.Message)
		}
	}
	switch {
	case text == "" && provisioning && waited >= logs.RoutineWait:
		return fmt.Sprintf("PVC %q is being provisioned by StorageClass %q", name, class), false
	case err == nil || provisioning || waited < storagePatience/2:
		return text, false
	case class == "":
		return noClass, false
	default:
		return fmt.Sprintf("PVC %q has no volume yet; check that StorageClass %q exists", name, class), false
	}
}

// cannotMount reports whether a TaskRun's pod lacks a node, or has failed to get its volumes. A pod that is only slow has neither problem.
func (r Runner) cannotMount(ctx context.Context, task *crds.TaskRun) bool {
	pod, err := cluster.Get[corev1.Pod](ctx, r.Client, "pods", task.Status.PodName)
	if err != nil || pod.Spec.NodeName == "" {
		return true
	}
	events, _ := r.eventsOf(ctx, pod)
	return slices.ContainsFunc(events, func(e *corev1.Event) bool { return e.Reason == "FailedMount" || e.Reason == "FailedAttachVolume" }) &&
		!slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
			return c.Type == corev1.PodReadyToStartContainers && c.Status == corev1.ConditionTrue
		})
}

func (r Runner) eventsOf(ctx context.Context, object metav1.Object) ([]*corev1.Event, error) {
	request := r.API.Get().Namespace(r.Namespace).Resource("events")
	return cluster.List[corev1.Event](ctx, request.Param("fieldSelector", "involvedObject.uid="+string(object.GetUID())))
}
