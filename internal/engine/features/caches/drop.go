package caches

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/engine/taskrun/transfer"
	"millrace/internal/formats/buildcache"
	"millrace/internal/formats/cachespec"
	"millrace/internal/formats/layout"
)

// Only a pod that exists shows what admission has added to it, and whether its restore has enough memory. If a cache would make the task
// fail, the pod is replaced before its steps start. The run's status then names the caches that its later pods do without.

// cachesToDrop returns the reports on the caches for which the pod must be replaced.
func cachesToDrop(pod *corev1.Pod) (dropped []cachespec.Report) {
	restore := status.ContainerStatus(pod, layout.RestoreContainer).State
	outOfMemory := restore.Terminated != nil && restore.Terminated.Reason == status.ReasonOOMKilled && restore.Terminated.ExitCode != 0
	if !outOfMemory && (restore.Terminated != nil || layout.WasAdopted(pod)) { // the steps may have started
		return nil
	}
	uses := usesOf(pod)
	if (outOfMemory || restore.Running != nil) && slices.ContainsFunc(uses, func(use buildcache.Use) bool { return use.Shared }) {
		return nil // another pod would find a part of the files
	}
	for _, use := range uses {
		why := storageProblem(pod, uses, use)
		if outOfMemory {
			why = "the container " + layout.RestoreContainer + " ran out of memory; " +
				"raise its limit in default-container-resource-requirements or the LimitRange"
		}
		if why != "" {
			dropped = append(dropped, cachespec.Report{Name: use.Name, Warning: "not used: " + why, Dropped: why, NoVolume: hasLimitedVolume(pod, use)})
		}
	}
	return dropped
}

// MayOutgrow reports whether admission has limited a pod so that cachesToDrop could replace it, now or when a cache has grown.
func MayOutgrow(pod *corev1.Pod) bool {
	uses := usesOf(pod)
	return slices.ContainsFunc(uses, func(use buildcache.Use) bool {
		return storageProblem(pod, uses, use) != "" || isUnexpected(storageLimit(pod, uses, use), use)
	})
}

// withDropped returns a status that names these caches, and those that earlier pods have dropped.
func withDropped(next crds.TaskRunStatus, dropped []cachespec.Report) crds.TaskRunStatus {
	earlier := slices.DeleteFunc(parseReports(next.Annotations[crds.StatusCaches]), func(r cachespec.Report) bool {
		return r.Dropped == "" || slices.ContainsFunc(dropped, func(other cachespec.Report) bool { return other.Name == r.Name })
	})
	return withReports(next, append(earlier, dropped...))
}

// droppedReport returns the cache's report. Its field Dropped is empty unless withDropped has named the cache.
func droppedReport(s crds.TaskRunStatus, name string) cachespec.Report {
	for _, r := range parseReports(s.Annotations[crds.StatusCaches]) {
		if r.Name == name {
			return r
		}
	}
	return cachespec.Report{}
}

// hasLimitedVolume reports whether a policy has given a sizeLimit to the volume that was added for a cache.
func hasLimitedVolume(pod *corev1.Pod, use buildcache.Use) bool {
	volume := volumeOf(pod, use)
	return strings.HasPrefix(volume, layout.VolumePrefix+idPrefix) && sizeLimit(pod, volume) > 0
}

// storageProblem says why the kubelet could evict the pod although the task would pass without the cache. Otherwise it returns "".
func storageProblem(pod *corev1.Pod, uses []buildcache.Use, use buildcache.Use) string {
	volume, limit := volumeOf(pod, use), storageLimit(pod, uses, use)
	size := use.Base.Size
	for _, other := range use.Base.Others {
		size = max(size, other.Size)
	}
	switch all, own := ephemeralLimits(pod); {
	case hasLimitedVolume(pod, use):
		return fmt.Sprintf("a policy limits its volume to %d MiB, and the steps may write more there; exempt the volumes %s* from the policy",
			sizeLimit(pod, volume)>>20, layout.VolumePrefix+idPrefix)
	case all > 0 && own == 0:
		return fmt.Sprintf("the ephemeral-storage limit of %s or %s would apply to the whole pod; remove it, or give the steps one too",
			layout.RestoreContainer, layout.SaveContainer)
	case isUnexpected(limit, use) && size > limit/2:
		return fmt.Sprintf("it has %d MiB, which is more than half of the %d MiB that a policy's storage limit leaves for it; "+
			"raise the limit, or run millrace cache clear %s", size>>20, limit>>20, use.Name)
	default:
		return ""
	}
}

// isUnexpected reports whether limit is lower than the one that the restore was told.
func isUnexpected(limit int64, use buildcache.Use) bool {
	return limit > 0 && (use.Limit == 0 || limit < use.Limit)
}

// storageLimit returns a cache's part of the limits that the stored pod has, or 0. It divides them as limitCaches does.
func storageLimit(pod *corev1.Pod, uses []buildcache.Use, use buildcache.Use) int64 {
	var inVolume, onDisk int64
	volume := volumeOf(pod, use)
	for _, other := range uses {
		if volumeOf(pod, other) == volume {
			inVolume++
		}
		if emptyDirOf(pod, volumeOf(pod, other)).Medium == corev1.StorageMediumDefault {
			onDisk++
		}
	}
	if use.Shared { // only the downloaded layers are on the node
		volume = transfer.StateVolume
	}
	limit := sizeLimit(pod, volume) / max(1, inVolume)
	if all, _ := ephemeralLimits(pod); all > 0 && emptyDirOf(pod, volume).Medium == corev1.StorageMediumDefault {
		limit = min(all/max(1, onDisk), cmp.Or(limit, all))
	}
	return limit
}

// ephemeralLimits returns the pod's limit, and what it would be without the containers of the caches. The kubelet adds up
// the containers' limits, even if some containers have none.
func ephemeralLimits(pod *corev1.Pod) (all, own int64) {
	sum := func(withCaches bool) (total int64) {
		var largestInit int64
		for i, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
			switch limit := c.Resources.Limits.StorageEphemeral().Value(); {
			case !withCaches && (c.Name == layout.RestoreContainer || c.Name == layout.SaveContainer):
			case i < len(pod.Spec.InitContainers) && c.RestartPolicy == nil:
				largestInit = max(largestInit, limit)
			default:
				total += limit
			}
		}
		return max(total, largestInit)
	}
	return sum(true), sum(false)
}

// volumeOf returns the name of the volume that holds a cache.
func volumeOf(pod *corev1.Pod, use buildcache.Use) string {
	for _, c := range pod.Spec.InitContainers {
		for _, m := range c.VolumeMounts {
			if c.Name == layout.RestoreContainer && m.MountPath == use.Volume {
				return m.Name
			}
		}
	}
	return ""
}

// emptyDirOf returns the zero value for a volume of another type.
func emptyDirOf(pod *corev1.Pod, volume string) corev1.EmptyDirVolumeSource {
	if i := slices.IndexFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == volume && v.EmptyDir != nil }); i >= 0 {
		return *pod.Spec.Volumes[i].EmptyDir
	}
	return corev1.EmptyDirVolumeSource{}
}

func sizeLimit(pod *corev1.Pod, volume string) int64 {
	if limit := emptyDirOf(pod, volume).SizeLimit; limit != nil {
		return limit.Value()
	}
	return 0
}
