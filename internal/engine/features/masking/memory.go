package masking

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"millrace/crds"
	"millrace/internal/base/kubetext"
	"millrace/internal/base/notes"
	"millrace/internal/engine/taskrun"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/formats/podflag"
)

// The filter runs in the container that it masks, so it takes up to filterBytes from that container's memory limit. That hardly
// matters to a limit above smallLimitBytes.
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
	hasSmallLimit := limit != 0 && limit <= smallLimitBytes
	if !hasSmallLimit || retriesWithMore || bool(notes.Get[roomRejected](d.Notes)) {
		return r
	}
	more := corev1.ResourceList{corev1.ResourceMemory: *raised}
	least := func(limit int64) int64 {
		return pod.LeastRequest(d.LimitRanges, corev1.LimitTypeContainer, corev1.ResourceMemory, limit)
	}
	switch request, needed := r.Requests.Memory().Value(), least(raised.Value()); {
	case request == limit: // keep the pod's QoS class
		r.Requests = pod.MergeResourceList(r.Requests, more)
	case request >= least(limit) && request < needed: // stay within a LimitRange's maxLimitRequestRatio
		r.Requests = pod.MergeResourceList(r.Requests, corev1.ResourceList{corev1.ResourceMemory: *resource.NewQuantity(needed, resource.BinarySI)})
	}
	r.Limits = pod.MergeResourceList(r.Limits, more)
	return r
}

// roomRejected is the note of a reconcile that builds the pod with the task's own limits.
type roomRejected bool

// dropRoom makes the next plan try such a pod, if a quota, a LimitRange or a policy may have rejected the raised limits.
func dropRoom(p *taskrun.Pass, rejected *corev1.Pod, err error) bool {
	mayBeRaised := func(c corev1.Container) bool {
		limit := c.Resources.Limits.Memory().Value()
		return slices.Contains(c.Args, podflag.Mask) && limit > filterBytes && limit <= smallLimitBytes+filterBytes
	}
	mayBeAboutLimits := kubetext.IsQuotaExceeded(err) || planner.MayRejectImageVolume(err)
	hasRaisedLimit := slices.ContainsFunc(slices.Concat(rejected.Spec.InitContainers, rejected.Spec.Containers), mayBeRaised)
	if bool(notes.Get[roomRejected](p.Notes)) || !mayBeAboutLimits || !hasRaisedLimit {
		return false
	}
	p.Notes.Put(roomRejected(true))
	return true
}
