package coschedule

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/rest"

	"millrace/reconcile/call"
)

// Blocked reports whether a pod that the scheduler rejected with message needs [Unblock].
func Blocked(pod *corev1.Pod, message string) bool {
	if !strings.Contains(message, "pod affinity rules") || peersOf(pod) == nil {
		return false
	}
	if pod.Annotations[AnnotationAssistant] != "" {
		return strings.Contains(message, "were unschedulable")
	}
	// If some node lacked room, the scheduler retries whenever a pod completes.
	return !strings.Contains(message, "Insufficient ") && !strings.Contains(message, "Too many pods")
}

// Unblock moves the pod's assistant off a cordoned node. For a pod in a group, it reports
// whether the last peer has completed. The caller should then recreate the pod: any node
// will do now, but the scheduler ignores that event and retries only after five minutes.
func Unblock(ctx context.Context, core rest.Interface, pod *corev1.Pod) (recreate bool, err error) {
	var peers corev1.PodList
	selector := labels.Set(peersOf(pod)).String()
	if err := core.Get().MaxRetries(0).Namespace(pod.Namespace).Resource("pods").Param("labelSelector", selector).
		Param("fieldSelector", "spec.nodeName!=,status.phase!=Succeeded,status.phase!=Failed").Do(ctx).Into(&peers); err != nil {
		return false, fmt.Errorf("list pods with %s: %w", selector, err)
	}
	assistant := pod.Annotations[AnnotationAssistant]
	for _, peer := range peers.Items {
		if peer.Name == assistant+"-0" && peer.DeletionTimestamp == nil {
			return false, deleteIfCordoned(ctx, core, &peer)
		}
	}
	return assistant == "" && len(peers.Items) == 0, nil
}

func deleteIfCordoned(ctx context.Context, core rest.Interface, pod *corev1.Pod) error {
	var node corev1.Node
	err := core.Get().MaxRetries(0).Resource("nodes").Name(pod.Spec.NodeName).Do(ctx).Into(&node)
	if apierrors.IsForbidden(err) {
		return nil // a namespaced install cannot read nodes; a drain still moves the assistant
	}
	if err == nil && node.Spec.Unschedulable {
		err = core.Delete().MaxRetries(0).Namespace(pod.Namespace).Resource("pods").Name(pod.Name).
			Body(metav1.NewPreconditionDeleteOptions(string(pod.UID))).Do(ctx).Error()
	}
	return call.UnlessGone(err)
}
