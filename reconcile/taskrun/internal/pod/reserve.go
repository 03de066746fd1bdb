package pod

import (
	"cmp"
	"math"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/layout"
)

// assignRequests adjusts the steps' resource requests. The scheduler adds them up, although only one step runs at a time.
func assignRequests(in Input, inputs resolvedPodInputs) {
	specified := slices.Clone(inputs.steps)
	splitDefaultRequests(inputs.steps, in.LimitRanges)
	raiseMemory(in, inputs.steps, specified)
	if reservesLargestStep(in) {
		reserveLargestStep(in, inputs, specified, corev1.ResourceMemory)
		reserveLargestStep(in, inputs, specified, corev1.ResourceCPU)
	}
}

// reservesLargestStep reports whether the pod should request only as much as its largest step. It is false if the
// TaskRun sets computeResources, which already gives the total for all steps.
func reservesLargestStep(in Input) bool {
	if total := in.Run.Spec.ComputeResources; total != nil && len(total.Requests)+len(total.Limits) > 0 {
		return false
	}
	value := in.Run.Annotations[crds.AnnotationReserveLargestStep]
	return value == "true" || value != "false" && in.Config.ReserveLargestStep
}

// A share is one container's part of the pod's request, in millicores or bytes.
type share struct {
	resources              *corev1.ResourceRequirements
	wanted, floor, granted int64
}

// reserveLargestStep lowers requests until the pod reserves only enough for its sidecars and its largest step. Limits do not change. No
// request drops below what the LimitRanges allow, and a request that comes from a LimitRange's default is not lowered. The argument
// specified holds the steps as they were before those defaults were applied.
func reserveLargestStep(in Input, inputs resolvedPodInputs, specified []mergedStep, name corev1.ResourceName) {
	if limitsPodRatio(in.LimitRanges, name) { // the pod's limit-to-request ratio also depends on sidecars, which a webhook may inject
		return
	}
	read := containersWhoseRequestIsRead(in.Spec, inputs, name)
	shareOf := func(container string, resources *corev1.ResourceRequirements, fallback resource.Quantity) share {
		limit, limited := resources.Limits[name]
		request, requested := resources.Requests[name]
		if !requested && limited {
			request = limit // the API server defaults a missing request to the limit
		} else if !requested {
			request = fallback
		}
		s := share{resources: resources, wanted: amount(name, request)}
		if s.floor = s.wanted; !read[container] {
			s.floor = min(s.wanted, leastRequest(in.LimitRanges, corev1.LimitTypeContainer, name, amount(name, limit)))
		}
		return s
	}
	var shares []share
	var largest, floors int64
	for i, step := range inputs.steps {
		s := shareOf(layout.StepContainer(step.Step, i), &inputs.steps[i].container.Resources, resource.Quantity{})
		if request := step.container.Resources.Requests[name]; request.Cmp(specified[i].container.Resources.Requests[name]) != 0 {
			s.floor = s.wanted
		}
		shares, largest, floors = append(shares, s), max(largest, s.wanted), floors+s.floor
	}
	total := max(largest, floors, leastRequest(in.LimitRanges, corev1.LimitTypePod, name, 0))
	if name == corev1.ResourceCPU {
		for i, sidecar := range in.Spec.Sidecars {
			s := shareOf(layout.SidecarContainer(sidecar, i), &inputs.sidecarResources[i], defaultRequestPerStep(containerLimits(in.LimitRanges), name, 1))
			shares, total = append(shares, s), total+s.wanted
		}
		grantInProportion(shares, total)
	} else {
		grantLargestFirst(shares, total-floors)
	}
	for _, s := range shares {
		if s.granted < s.wanted {
			s.resources.Requests = mergeResourceList(s.resources.Requests, corev1.ResourceList{name: quantity(name, s.granted)})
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
func containersWhoseRequestIsRead(spec *crds.TaskSpec, inputs resolvedPodInputs, name corev1.ResourceName) map[string]bool {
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
	for i, step := range inputs.steps {
		noteEnv(step.container.Env, layout.StepContainer(step.Step, i))
	}
	for i, sidecar := range spec.Sidecars {
		noteEnv(sidecar.Env, layout.SidecarContainer(sidecar, i))
	}
	for _, volume := range slices.Concat(spec.Volumes, inputs.workspaces.Volumes(), inputs.template.Volumes) {
		for _, file := range downwardAPIFiles(volume) {
			note(file.ResourceFieldRef, "")
		}
	}
	return read
}

// leastRequest returns the smallest request that the LimitRanges allow for the given limit. A limit of 0 means the default limit.
func leastRequest(ranges []corev1.LimitRange, kind corev1.LimitType, name corev1.ResourceName, limit int64) (least int64) {
	limit = cmp.Or(limit, defaultLimit(ranges, name))
	for _, r := range ranges {
		for _, item := range r.Spec.Limits {
			if item.Type != kind {
				continue
			}
			least = max(least, amount(name, item.Min[name]))
			if ratio := item.MaxLimitRequestRatio[name]; !ratio.IsZero() {
				least = max(least, int64(math.Ceil(float64(limit)/ratio.AsApproximateFloat64())))
			}
		}
	}
	return least
}

func defaultLimit(ranges []corev1.LimitRange, name corev1.ResourceName) (limit int64) {
	for _, r := range ranges {
		for _, item := range r.Spec.Limits {
			limit = max(limit, amount(name, item.Default[name]))
		}
	}
	return limit
}

// amount returns a quantity in millicores or bytes.
func amount(name corev1.ResourceName, q resource.Quantity) int64 {
	if name == corev1.ResourceCPU {
		return q.MilliValue()
	}
	return q.Value()
}

func quantity(name corev1.ResourceName, amount int64) resource.Quantity {
	if name == corev1.ResourceCPU {
		return *resource.NewMilliQuantity(amount, resource.DecimalSI)
	}
	return *resource.NewQuantity(amount, resource.BinarySI)
}
