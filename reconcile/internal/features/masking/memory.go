package masking

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"millrace/crds"
	"millrace/reconcile/internal/taskrun/pod"
)

// The filter runs in the container that it masks, so it takes filterBytes from that container's memory limit. A limit above
// smallLimitBytes stays as it is, because a policy or a quota may allow exactly that much.
const (
	filterBytes     = 16 << 20 // enough for a Secret of the largest size
	smallLimitBytes = 128 << 20
)

// makeRoom keeps masking from causing an OOM kill in a step with a small memory limit.
func makeRoom(d *pod.Draft) {
	if !masksSteps(d) {
		return
	}
	for i := range d.Steps {
		d.Steps[i].Resources, d.Specified[i] = withRoomForFilter(d, d.Steps[i].Resources), withRoomForFilter(d, d.Specified[i])
	}
}

func withRoomForFilter(d *pod.Draft, r corev1.ResourceRequirements) corev1.ResourceRequirements {
	limit := r.Limits.Memory().Value()
	raised := resource.NewQuantity(limit+filterBytes, resource.BinarySI)
	_, retriesWithMore := d.Run.Annotations[crds.AnnotationRetryMemory] // that feature owns the limit
	rejected := slices.ContainsFunc(d.LimitRanges, func(l corev1.LimitRange) bool { return mayReject(l, raised) })
	if limit == 0 || limit > smallLimitBytes || retriesWithMore || rejected {
		return r
	}
	more := corev1.ResourceList{corev1.ResourceMemory: *raised}
	if r.Requests.Memory().Value() == limit { // keep the pod's QoS class
		r.Requests = pod.MergeResourceList(r.Requests, more)
	}
	r.Limits = pod.MergeResourceList(r.Limits, more)
	return r
}

func mayReject(limits corev1.LimitRange, raised *resource.Quantity) bool {
	return slices.ContainsFunc(limits.Spec.Limits, func(item corev1.LimitRangeItem) bool {
		largest := item.Max.Memory()
		return !item.MaxLimitRequestRatio.Memory().IsZero() || !largest.IsZero() && (item.Type == corev1.LimitTypePod || largest.Cmp(*raised) < 0)
	})
}
