package coschedule

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/rest"

	"millrace/internal/engine/placement"
	"millrace/reconcile/call"
)

// Unblock handles a pod that is unschedulable because of its pod affinity. If its affinity
// assistant is on a cordoned node, Unblock deletes the assistant's pod. If the other pods of its
// group have all completed, the pod fits on any node, but the scheduler would retry only after five
// minutes. Unblock then returns true, and the caller must recreate the pod.
func Unblock(ctx context.Context, core rest.Interface, pod *corev1.Pod) (recreate bool, err error) {
	var peers corev1.PodList
	selector := labels.Set(placement.ColocatedPodLabels(pod)).String()
	if err := core.Get().MaxRetries(0).Namespace(pod.Namespace).Resource("pods").Param("labelSelector", selector).
		Param("fieldSelector", "spec.nodeName!=,status.phase!=Succeeded,status.phase!=Failed").Do(ctx).Into(&peers); err != nil {
		return false, fmt.Errorf("list pods with %s: %w", selector, err)
	}
	assistant := pod.Annotations[placement.AnnotationAssistant]
	for _, peer := range peers.Items {
		if peer.Name == assistant+"-0" && peer.DeletionTimestamp == nil {
			return false, deletePodIfNodeCordoned(ctx, core, &peer)
		}
	}
	return assistant == "" && len(peers.Items) == 0, nil
}

func deletePodIfNodeCordoned(ctx context.Context, core rest.Interface, pod *corev1.Pod) error {
	var node corev1.Node
	err := core.Get().MaxRetries(0).Resource("nodes").Name(pod.Spec.NodeName).Do(ctx).Into(&node)
	if apierrors.IsForbidden(err) {
		return nil // a namespaced install cannot read nodes; draining the node still evicts the affinity assistant
	}
	if err == nil && node.Spec.Unschedulable {
		err = core.Delete().MaxRetries(0).Namespace(pod.Namespace).Resource("pods").Name(pod.Name).
			Body(metav1.NewPreconditionDeleteOptions(string(pod.UID))).Do(ctx).Error()
	}
	return call.UnlessGone(err)
}
