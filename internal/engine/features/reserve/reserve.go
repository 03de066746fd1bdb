// Package reserve makes a pod request only what its largest step needs. The scheduler adds up the requests of all
// steps, although only one step runs at a time.
package reserve

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"millrace/crds"
	"millrace/internal/engine/taskrun"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/formats/layout"
)

// TaskRuns lowers the CPU and memory requests of a new pod, and warns if the run asks for that in vain.
func TaskRuns() taskrun.Feature {
	return taskrun.Feature{Pod: pod.Feature{Resize: resize}, BeforePodStarts: warnIfIgnored}
}

func resize(d *pod.Draft) {
	if reservesLargestStep(d.Input) {
		reserveLargestStep(d, corev1.ResourceMemory)
		reserveLargestStep(d, corev1.ResourceCPU)
	}
}

// reservesLargestStep reports whether the pod should request only as much as its largest step. It is false if the
// TaskRun sets computeResources, which already gives the total for all steps.
func reservesLargestStep(in pod.Input) bool {
	value := in.Run.Annotations[crds.AnnotationReserveLargestStep]
	isEnabled := value == "true" || value != "false" && in.Config.ReserveLargestStep
	return isEnabled && !hasTotal(in.Run)
}

func hasTotal(run *crds.TaskRun) bool {
	total := run.Spec.ComputeResources
	return total != nil && len(total.Requests)+len(total.Limits) > 0
}

// A share is one container's part of the pod's request, in millicores or bytes.
type share struct {
	resources              *corev1.ResourceRequirements
	wanted, floor, granted int64
}

// reserveLargestStep lowers requests until the pod reserves only enough for its sidecars and its largest step. Limits do not change. No
// request drops below what the LimitRanges allow, and a request that comes from a LimitRange's default is not lowered.
func reserveLargestStep(d *pod.Draft, name corev1.ResourceName) {
	if limitsPodRatio(d.LimitRanges, name) { // the pod's limit-to-request ratio also depends on sidecars, which a webhook may inject
		return
	}
	read := containersWhoseRequestIsRead(d, name)
	shareOf := func(container string, resources *corev1.ResourceRequirements, fallback resource.Quantity) share {
		limit, limited := resources.Limits[name]
		request, requested := resources.Requests[name]
		if !requested && limited {
			request = limit // the API server defaults a missing request to the limit
		} else if !requested {
			request = fallback
		}
		s := share{resources: resources, wanted: pod.Amount(name, request)}
		s.floor = s.wanted
		if !read[container] {
			s.floor = min(s.wanted, pod.LeastRequest(d.LimitRanges, corev1.LimitTypeContainer, name, pod.Amount(name, limit)))
		}
		return s
	}
	var shares []share
	var largest, floors int64
	for i, step := range d.Steps {
		s := shareOf(step.Name, &d.Steps[i].Resources, resource.Quantity{})
		if request := step.Resources.Requests[name]; request.Cmp(d.Specified[i].Requests[name]) != 0 {
			s.floor = s.wanted
		}
		shares, largest, floors = append(shares, s), max(largest, s.wanted), floors+s.floor
	}
	total := max(largest, floors, pod.LeastRequest(d.LimitRanges, corev1.LimitTypePod, name, 0))
	if name == corev1.ResourceCPU {
		for i, sidecar := range d.Spec.Sidecars {
			s := shareOf(layout.SidecarContainer(sidecar, i), &d.Sidecars[i], pod.DefaultRequestPerStep(pod.ContainerLimits(d.LimitRanges), name, 1))
			shares, total = append(shares, s), total+s.wanted
		}
		grantInProportion(shares, total)
	} else {
		grantLargestFirst(shares, total-floors)
	}
	for _, s := range shares {
		if s.granted < s.wanted {
			s.resources.Requests = pod.MergeResourceList(s.resources.Requests, corev1.ResourceList{name: quantity(name, s.granted)})
		}
	}
}

// grantLargestFirst gives spare memory to the steps with the largest requests first. If the node runs out of memory,
// a larger request makes a step less likely to be killed.
func grantLargestFirst(shares []share, spare int64) {
	slices.SortStableFunc(shares, func(a, b share) int { return cmp.Compare(b.wanted, a.wanted) })
	for i, s := range shares {
		extra := min(spare, s.wanted-s.floor)
		shares[i].granted, spare = s.floor+extra, spare-extra
	}
}

// grantInProportion divides total, an amount of CPU, among containers in proportion to their original requests. No container gets less
// than its floor. The proportions matter because a CPU request also sets the container's CPU weight. If only the steps' requests were
// lowered, a busy sidecar could starve a step.
func grantInProportion(shares []share, total int64) {
	var wanted int64
	for _, s := range shares {
		wanted += s.wanted
	}
	slices.SortStableFunc(shares, func(a, b share) int { return cmp.Compare(b.floor*max(a.wanted, 1), a.floor*max(b.wanted, 1)) })
	for i, s := range shares {
		shares[i].granted = max(s.floor, s.wanted*min(total, wanted)/max(wanted, 1))
		total, wanted = total-shares[i].granted, wanted-s.wanted
	}
}

func limitsPodRatio(ranges []corev1.LimitRange, name corev1.ResourceName) bool {
	return slices.ContainsFunc(ranges, func(r corev1.LimitRange) bool {
		return slices.ContainsFunc(r.Spec.Limits, func(item corev1.LimitRangeItem) bool {
			_, limited := item.MaxLimitRequestRatio[name]
			return limited && item.Type == corev1.LimitTypePod
		})
	})
}

// containersWhoseRequestIsRead returns the containers whose resource request is exposed through the downward API. A
// program may use that value, for example to size its heap.
func containersWhoseRequestIsRead(d *pod.Draft, name corev1.ResourceName) map[string]bool {
	read := map[string]bool{}
	note := func(ref *corev1.ResourceFieldSelector, reader string) {
		if ref != nil && ref.Resource == "requests."+string(name) {
			read[cmp.Or(ref.ContainerName, reader)] = true
		}
	}
	noteEnv := func(env []corev1.EnvVar, reader string) {
		for _, variable := range env {
			if variable.ValueFrom != nil {
				note(variable.ValueFrom.ResourceFieldRef, reader)
			}
		}
	}
	for _, step := range d.Steps {
		noteEnv(step.Env, step.Name)
	}
	for i, sidecar := range d.Spec.Sidecars {
		noteEnv(sidecar.Env, layout.SidecarContainer(sidecar, i))
	}
	for _, volume := range d.Volumes {
		for _, file := range pod.DownwardAPIFiles(volume) {
			note(file.ResourceFieldRef, "")
		}
	}
	return read
}

func quantity(name corev1.ResourceName, n int64) resource.Quantity {
	if name == corev1.ResourceCPU {
		return *resource.NewMilliQuantity(n, resource.DecimalSI)
	}
	return *resource.NewQuantity(n, resource.BinarySI)
}
