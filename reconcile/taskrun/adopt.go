package taskrun

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"millrace/reconcile/call"
	"millrace/reconcile/taskrun/internal/plan"
)

// Adopter is an optional extension of Client for prestarted pods. If the Client lacks it, no task is
// prestarted. Both methods return NotFound for a missing pod and Conflict for a changed one.
type Adopter interface {
	// AdoptPod applies a JSON merge patch and returns the pod as the API server stored it.
	AdoptPod(ctx context.Context, key types.NamespacedName, patch []byte) (*corev1.Pod, error)
	// DiscardPod deletes the pod without a grace period, if it has this UID and resource version.
	DiscardPod(ctx context.Context, key types.NamespacedName, uid types.UID, version string) error
}

// AdoptPod implements Adopter.
func (c *APIClient) AdoptPod(ctx context.Context, key types.NamespacedName, patch []byte) (*corev1.Pod, error) {
	pod := &corev1.Pod{}
	return pod, c.podRequest(c.coreClient.Patch(types.MergePatchType), key).Body(patch).Do(ctx).Into(pod)
}

// DiscardPod implements Adopter.
func (c *APIClient) DiscardPod(ctx context.Context, key types.NamespacedName, uid types.UID, version string) error {
	options := &metav1.DeleteOptions{GracePeriodSeconds: new(int64(0)), Preconditions: &metav1.Preconditions{UID: &uid, ResourceVersion: &version}}
	return c.podRequest(c.coreClient.Delete(), key).Body(options).Do(ctx).Error()
}

var errNoAdopter = errors.New("a waiting pod has the name of the run's pod: implement Adopter in the Client")

// adoptPod adopts the waiting pod. If that fails with a known outcome, it reads the pod for the next
// plan: the kubelet may have updated it, or an earlier reconcile may have adopted it.
func adoptPod(ctx context.Context, r *Reconciler, key types.NamespacedName, o *observation, a plan.AdoptPod) (replan bool, err error) {
	client, ok := r.deps.Client.(Adopter)
	if !ok {
		return false, errNoAdopter
	}
	patch, err := json.Marshal(map[string]any{
		"metadata": map[string]any{
			"uid": a.UID, "resourceVersion": a.Version, "ownerReferences": a.Owners,
			"labels": a.Labels, "annotations": a.Annotations,
		},
		"spec": map[string]any{"activeDeadlineSeconds": a.Deadline},
	})
	if err != nil {
		return false, fmt.Errorf("encode patch: %w", err)
	}
	adopted, err := client.AdoptPod(ctx, types.NamespacedName{Namespace: key.Namespace, Name: a.Name}, patch)
	switch {
	case err == nil:
		r.deps.Gate.Wrote(key, r.deps.Caches.Pods, adopted.ResourceVersion)
		o.setPod(adopted)
		r.runStates.syncObservation(key, o) // the steps may start now, so record that they must not run again
		return false, nil
	case call.UnlessGone(err) == nil:
	case call.IsAnswer(err), call.WebhookAway(err):
		o.AdoptErr = err
	default:
		return false, err
	}
	return true, rereadWaitingPod(ctx, r, key, o)
}

func discardPod(ctx context.Context, r *Reconciler, key types.NamespacedName, o *observation, a plan.DiscardPod) (replan bool, err error) {
	client, ok := r.deps.Client.(Adopter)
	if !ok {
		return false, errNoAdopter
	}
	switch err := client.DiscardPod(ctx, types.NamespacedName{Namespace: key.Namespace, Name: a.Name}, a.UID, a.Version); {
	case err == nil:
		klog.FromContext(ctx).V(2).Info("Deleted a waiting pod instead of adopting it", "pod", a.Name, "because", a.Because)
		o.Waiting = nil
		return false, nil
	case apierrors.IsNotFound(err), apierrors.IsConflict(err):
		return true, rereadWaitingPod(ctx, r, key, o)
	default:
		return false, err
	}
}

func rereadWaitingPod(ctx context.Context, r *Reconciler, key types.NamespacedName, o *observation) error {
	if err := r.readPod(ctx, key, o); err != nil {
		return err
	}
	r.runStates.syncObservation(key, o)
	return nil
}
