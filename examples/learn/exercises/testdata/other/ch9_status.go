package main

import (
	"context"
	"reflect"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// setCondition edits the condition in a copy of the pod, and uses one reason for every outcome.
func (c *Controller) setCondition(ctx context.Context, cached *corev1.Pod, failure error) error {
	pod := cached.DeepCopy()
	i := slices.IndexFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == BadgeReady })
	if i < 0 {
		i, pod.Status.Conditions = 0, slices.Insert(pod.Status.Conditions, 0, corev1.PodCondition{Type: BadgeReady})
	}
	condition, status, message := &pod.Status.Conditions[i], corev1.ConditionTrue, ""
	if failure != nil {
		status, message = corev1.ConditionFalse, failure.Error()
	}
	if condition.Status != status {
		condition.LastTransitionTime = metav1.Now()
	}
	condition.Status, condition.Reason, condition.Message, condition.ObservedGeneration = status, "Reconciled", message, pod.Generation
	if reflect.DeepEqual(pod, cached) {
		return nil
	}
	_, err := c.Client.Pods(pod.Namespace).UpdateStatus(ctx, pod, metav1.UpdateOptions{})
	return err
}

// needsReconcile passes everything except the parts of the status that belong to others.
func needsReconcile(old, current *corev1.Pod) bool {
	relevant := func(pod *corev1.Pod) []any {
		meta := pod.ObjectMeta
		meta.ResourceVersion = ""
		own := slices.DeleteFunc(append([]corev1.PodCondition{}, pod.Status.Conditions...), func(c corev1.PodCondition) bool { return c.Type != BadgeReady })
		return []any{meta, pod.Spec, own}
	}
	return !reflect.DeepEqual(relevant(old), relevant(current))
}
