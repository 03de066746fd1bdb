package main

import (
	"context"
	"encoding/json"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// setCondition reports failure, or success if it is nil, in the pod's BadgeReady condition.
func (c *Controller) setCondition(ctx context.Context, pod *corev1.Pod, failure error) error {
	want := corev1.PodCondition{Type: BadgeReady, Status: corev1.ConditionTrue, Reason: "UpToDate", ObservedGeneration: pod.Generation}
	if failure != nil {
		want.Status, want.Reason, want.Message = corev1.ConditionFalse, "Failed", failure.Error()
	}
	have := badgeCondition(pod)
	want.LastTransitionTime = have.LastTransitionTime
	if want == have {
		return nil // each write causes an event, and so another reconcile
	}
	if want.Status != have.Status {
		want.LastTransitionTime = metav1.Now()
	}
	others := slices.DeleteFunc(slices.Clone(pod.Status.Conditions), func(other corev1.PodCondition) bool { return other.Type == BadgeReady })
	patch, err := json.Marshal(map[string]any{
		"metadata": map[string]any{"resourceVersion": pod.ResourceVersion},
		"status":   map[string]any{"conditions": append(others, want)},
	})
	if err != nil {
		return err
	}
	_, err = c.Client.Pods(pod.Namespace).Patch(ctx, pod.Name, types.MergePatchType, patch, metav1.PatchOptions{}, "status")
	return err
}

// badgeCondition returns the pod's BadgeReady condition, or the zero value.
func badgeCondition(pod *corev1.Pod) corev1.PodCondition {
	for _, condition := range pod.Status.Conditions {
		if condition.Type == BadgeReady {
			return condition
		}
	}
	return corev1.PodCondition{}
}

// needsReconcile reports whether an update changed anything that Reconcile reads. That includes the controller's own BadgeReady
// condition: an earlier reconcile may have read a stale BadgeReady from the cache, and so skipped a necessary status update.
func needsReconcile(old, current *corev1.Pod) bool {
	before, after := badgeCondition(old), badgeCondition(current)
	return old.Generation != current.Generation ||
		old.Spec.Containers[0].Image != current.Spec.Containers[0].Image || // pods have no generation before Kubernetes 1.33
		!old.DeletionTimestamp.Equal(current.DeletionTimestamp) ||
		!maps.Equal(old.Annotations, current.Annotations) ||
		!slices.Equal(old.Finalizers, current.Finalizers) ||
		before.String() != after.String()
}
