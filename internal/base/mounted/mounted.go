// Package mounted lists the ConfigMaps and Secrets that a pod reads.
package mounted

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// The kinds of an Object.
const (
	ConfigMap = "ConfigMap"
	Secret    = "Secret"
)

// An Object is a ConfigMap or a Secret in the pod's namespace.
type Object struct{ Kind, Name string }

func (o Object) String() string { return o.Kind + "/" + o.Name }

// Objects returns the objects in a pod's volumes and environment variables, sorted and without duplicates.
// It includes optional ones, and omits pull secrets, which no container sees.
func Objects(pod *corev1.PodSpec) (objects []Object) {
	for _, v := range pod.Volumes {
		objects = append(objects, inVolume(v.VolumeSource)...)
	}
	for _, c := range slices.Concat(pod.InitContainers, pod.Containers) {
		objects = append(objects, inEnv(c.Env, c.EnvFrom)...)
	}
	slices.SortFunc(objects, func(a, b Object) int { return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name)) })
	return slices.Compact(objects)
}

func inVolume(v corev1.VolumeSource) (objects []Object) {
	switch {
	case v.ConfigMap != nil:
		return []Object{{ConfigMap, v.ConfigMap.Name}}
	case v.Secret != nil:
		return []Object{{Secret, v.Secret.SecretName}}
	case v.Projected == nil:
		return nil
	}
	for _, source := range v.Projected.Sources {
		if source.ConfigMap != nil {
			objects = append(objects, Object{ConfigMap, source.ConfigMap.Name})
		}
		if source.Secret != nil {
			objects = append(objects, Object{Secret, source.Secret.Name})
		}
	}
	return objects
}

func inEnv(env []corev1.EnvVar, envFrom []corev1.EnvFromSource) (objects []Object) {
	for _, e := range env {
		if e.ValueFrom != nil && e.ValueFrom.ConfigMapKeyRef != nil {
			objects = append(objects, Object{ConfigMap, e.ValueFrom.ConfigMapKeyRef.Name})
		}
		if e.ValueFrom != nil && e.ValueFrom.SecretKeyRef != nil {
			objects = append(objects, Object{Secret, e.ValueFrom.SecretKeyRef.Name})
		}
	}
	for _, e := range envFrom {
		if e.ConfigMapRef != nil {
			objects = append(objects, Object{ConfigMap, e.ConfigMapRef.Name})
		}
		if e.SecretRef != nil {
			objects = append(objects, Object{Secret, e.SecretRef.Name})
		}
	}
	return objects
}
