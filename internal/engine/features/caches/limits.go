package caches

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"

	"millrace/internal/base/collect"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/formats/layout"
)

// limitCaches tells each cache about the limits that the kubelet and the kernel enforce by stopping the pod. The restore can
// see only those that make a write fail.
func (p *placer) limitCaches() {
	limitOf := func(resources corev1.ResourceRequirements, name corev1.ResourceName) int64 {
		return cmp.Or(pod.Amount(name, resources.Limits[name]), pod.DefaultLimit(p.LimitRanges, name))
	}
	var storage int64 // the pod's limit is the sum, even if some containers have none
	for _, step := range p.Steps {
		storage += limitOf(step.Resources, corev1.ResourceEphemeralStorage)
	}
	for _, sidecar := range p.Sidecars {
		storage += limitOf(sidecar, corev1.ResourceEphemeralStorage)
	}
	// Files in memory count toward the limit of the container that writes them.
	memory := limitOf(p.Config.ResourcesFor(layout.RestoreContainer, corev1.ResourceRequirements{}), corev1.ResourceMemory)
	inMemory := func(m corev1.VolumeMount) bool {
		dir := p.Volume(m.Name).EmptyDir
		return dir != nil && dir.Medium != corev1.StorageMediumDefault
	}
	// partOf divides a limit among the caches whose mounts match.
	partOf := func(limit int64, matches func(corev1.VolumeMount) bool) int64 {
		return limit / int64(collect.Count(p.mounts, matches))
	}
	for i, mount := range p.mounts {
		limit := storage
		if inMemory(mount) {
			limit = memory
		}
		limit = partOf(limit, func(m corev1.VolumeMount) bool { return inMemory(m) == inMemory(mount) })
		if dir := p.Volume(mount.Name).EmptyDir; dir != nil && dir.SizeLimit != nil && dir.SizeLimit.Sign() > 0 {
			own := partOf(dir.SizeLimit.Value(), func(m corev1.VolumeMount) bool { return m.Name == mount.Name })
			limit = min(own, cmp.Or(limit, own))
		}
		p.uses[i].Limit = limit
	}
}
