package taskrun

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/reconcile/call"
	"millrace/reconcile/taskrun/internal/pod"
)

// VolumeClient is an optional extension of Client. If the Client lacks it, prestart assumes that fsGroup applies to every PVC.
type VolumeClient interface {
	// GetBoundVolume returns the PersistentVolume of a PVC, or an empty one if the PVC is not bound.
	GetBoundVolume(ctx context.Context, claim types.NamespacedName) (*corev1.PersistentVolume, error)
}

// GetBoundVolume implements VolumeClient.
func (c *APIClient) GetBoundVolume(ctx context.Context, key types.NamespacedName) (*corev1.PersistentVolume, error) {
	claim, volume := &corev1.PersistentVolumeClaim{}, &corev1.PersistentVolume{}
	err := c.coreClient.Get().MaxRetries(0).Namespace(key.Namespace).Resource("persistentvolumeclaims").Name(key.Name).Do(ctx).Into(claim)
	if err != nil || claim.Spec.VolumeName == "" {
		return volume, err
	}
	return volume, c.coreClient.Get().MaxRetries(0).Resource("persistentvolumes").Name(claim.Spec.VolumeName).Do(ctx).Into(volume)
}

// mayApplyFSGroup reports whether the kubelet may change the files of a PVC when it starts the pod. It ignores fsGroup for
// hostPath and NFS volumes. An installation for one namespace may not read volumes.
func (r *Reconciler) mayApplyFSGroup(ctx context.Context, waiting *corev1.Pod, openShift bool) (bool, error) {
	for _, claim := range pod.ClaimsWithFSGroup(waiting, openShift) {
		client, ok := r.deps.Client.(VolumeClient)
		if !ok {
			return true, nil
		}
		switch volume, err := client.GetBoundVolume(ctx, types.NamespacedName{Namespace: waiting.Namespace, Name: claim}); {
		case err != nil && !call.IsAnswer(err):
			return true, fmt.Errorf("get the volume of PersistentVolumeClaim %s: %w", claim, err)
		case err != nil, volume.Spec.HostPath == nil && volume.Spec.NFS == nil:
			return true, nil //nolint:nilerr // a volume that cannot be read may be of any type
		}
	}
	return false, nil
}
