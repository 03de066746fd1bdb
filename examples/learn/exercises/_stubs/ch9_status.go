package main

import (
	"context"

	corev1 "k8s.io/api/core/v1"
)

// setCondition reports the outcome of a reconcile in the pod's condition of type BadgeReady.
//
//   - If failure is nil, the status is True and the message is empty. Otherwise they are False and the failure's text.
//   - Set a reason of your choice, and set ObservedGeneration to the pod's generation.
//   - Set LastTransitionTime when the condition is new or its status changes, and at no other time.
//   - Write only if something must change. The kubelet writes other conditions at any time, and those must stay.
func (c *Controller) setCondition(ctx context.Context, pod *corev1.Pod, failure error) error {
	return nil
}

// needsReconcile is the predicate for pod updates: if it returns false, the pod is not enqueued. Return true if the update changed
// anything that Reconcile reads. Return false for the kubelet's frequent changes to other status fields.
func needsReconcile(old, current *corev1.Pod) bool {
	return true
}
