package pod

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// readsOptionalObject reports whether the pod has an optional reference to a Secret, a ConfigMap or a trust bundle. The kubelet
// waits for a required object, but starts a container without an optional one, which an earlier task may yet create.
func readsOptionalObject(pod *corev1.Pod) bool {
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		if slices.ContainsFunc(c.Env, isOptionalEnv) || slices.ContainsFunc(c.EnvFrom, isOptionalEnvFrom) {
			return true
		}
	}
	return slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
		return v.Name != clusterCAVolume && isOptionalVolume(v) // OpenShift's operator creates those ConfigMaps, and no step reads them
	})
}

func isOptionalEnv(variable corev1.EnvVar) bool {
	from := variable.ValueFrom
	return from != nil &&
		(from.SecretKeyRef != nil && isTrue(from.SecretKeyRef.Optional) || from.ConfigMapKeyRef != nil && isTrue(from.ConfigMapKeyRef.Optional))
}

func isOptionalEnvFrom(from corev1.EnvFromSource) bool {
	return from.SecretRef != nil && isTrue(from.SecretRef.Optional) || from.ConfigMapRef != nil && isTrue(from.ConfigMapRef.Optional)
}

func isOptionalVolume(v corev1.Volume) bool {
	return v.Secret != nil && isTrue(v.Secret.Optional) || v.ConfigMap != nil && isTrue(v.ConfigMap.Optional) ||
		v.Projected != nil && slices.ContainsFunc(v.Projected.Sources, isOptionalProjection)
}

func isOptionalProjection(p corev1.VolumeProjection) bool {
	return p.Secret != nil && isTrue(p.Secret.Optional) || p.ConfigMap != nil && isTrue(p.ConfigMap.Optional) ||
		p.ClusterTrustBundle != nil && isTrue(p.ClusterTrustBundle.Optional)
}

func isTrue(flag *bool) bool { return flag != nil && *flag }
