// Package privatevolume lists the kinds of volume in which one run cannot leave files for another.
package privatevolume

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// Is reports whether a volume belongs to one pod, or holds settings that no pod can write. A PVC is never such a volume,
// even if it is mounted read-only: another run can put another commit there.
func Is(v corev1.VolumeSource) bool {
	secretDrivers := []string{"secrets-store.csi.k8s.io", "csi.sharedresource.openshift.io"}
	return v == corev1.VolumeSource{} || v.EmptyDir != nil || v.Ephemeral != nil || // without a source, it is an emptyDir
		v.Secret != nil || v.ConfigMap != nil || v.Projected != nil || v.DownwardAPI != nil || v.Image != nil ||
		v.CSI != nil && slices.Contains(secretDrivers, v.CSI.Driver)
}
