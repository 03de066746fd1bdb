package pod

import (
	"cmp"
	"maps"
	"math"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"millrace/crds"
)

// applyStepResources merges the run's stepSpecs into the steps. The run's computeResources, if set,
// replace the resources of all steps.
func applyStepResources(run *crds.TaskRun, steps []mergedStep) {
	for i := range steps {
		for _, override := range run.Spec.StepSpecs {
			if override.Name == steps[i].Name {
				steps[i].container.Resources = mergeResources(steps[i].container.Resources, override.ComputeResources)
			}
		}
	}
	if total := run.Spec.ComputeResources; total != nil && len(total.Requests)+len(total.Limits)+len(total.Claims) > 0 {
		for i := range steps {
			steps[i].container.Resources = splitResources(*total, steps[i].container.Resources, len(steps))
		}
	}
}

func sidecarResources(run *crds.TaskRun, sidecar crds.Sidecar) corev1.ResourceRequirements {
	resources := sidecar.ComputeResources
	for _, override := range run.Spec.SidecarSpecs {
		if override.Name == sidecar.Name {
			resources = mergeResources(resources, override.ComputeResources)
		}
	}
	return resources
}

func mergeResources(base, override corev1.ResourceRequirements) corev1.ResourceRequirements {
	base.Requests = MergeResourceList(base.Requests, override.Requests)
	base.Limits = MergeResourceList(base.Limits, override.Limits)
	if len(override.Claims) > 0 {
		base.Claims = override.Claims
	}
	return base
}

// MergeResourceList returns base with the quantities of override. It modifies neither.
func MergeResourceList(base, override corev1.ResourceList) corev1.ResourceList {
	if len(override) == 0 {
		return base
	}
	merged := corev1.ResourceList{}
	maps.Copy(merged, base)
	maps.Copy(merged, override)
	return merged
}

// splitResources returns one step's share of the run's computeResources. Requests are divided by n,
// because the scheduler adds up all containers although steps run one at a time. Each step gets the
// whole limit. If neither the run nor the step has requests, the requests are the limits divided by
// n. As in Tekton, a step's own requests are dropped.
func splitResources(total, step corev1.ResourceRequirements, n int) corev1.ResourceRequirements {
	requests := total.Requests
	if len(requests) == 0 && len(step.Requests) == 0 {
		requests = total.Limits
	}
	perStep := corev1.ResourceList{}
	for name, quantity := range requests {
		perStep[name] = divideQuantity(name, quantity, n)
	}
	step.Requests, step.Limits = perStep, total.Limits
	if len(total.Claims) > 0 {
		step.Claims = total.Claims
	}
	return step
}

// divideQuantity divides a quantity by n. It rounds down, so the parts never exceed the total.
func divideQuantity(name corev1.ResourceName, quantity resource.Quantity, n int) resource.Quantity {
	if name == corev1.ResourceCPU {
		return *resource.NewMilliQuantity(quantity.MilliValue()/int64(n), quantity.Format)
	}
	return *resource.NewQuantity(quantity.Value()/int64(n), quantity.Format)
}

const (
	defaultResourcesKey = "default" // the ContainerResources key that matches every container
	resourcesKeyPrefix  = "prefix-" // the key "prefix-NAME" matches container names that start with "NAME-"
)

// ResourcesFor returns the specified resources, or else the configured default. It looks for a
// default by exact container name, then by longest name prefix, then under the key "default".
func (c Config) ResourcesFor(container string, specified corev1.ResourceRequirements) corev1.ResourceRequirements {
	if len(specified.Requests) > 0 || len(specified.Limits) > 0 || len(specified.Claims) > 0 {
		return specified
	}
	if named := c.ContainerResources[container]; named.Size() > 0 && container != defaultResourcesKey {
		return named
	}
	best := defaultResourcesKey
	for key, resources := range c.ContainerResources {
		prefix, isPrefix := strings.CutPrefix(key, resourcesKeyPrefix)
		applies := isPrefix && resources.Size() > 0 && strings.HasPrefix(container, prefix+"-")
		isMoreSpecific := best == defaultResourcesKey || len(key) > len(best)
		if applies && isMoreSpecific {
			best = key
		}
	}
	return c.ContainerResources[best]
}

// splitDefaultRequests gives each step without requests a share of the LimitRange's default
// request. Otherwise each step would get the whole default or its own limit, and the scheduler
// would add them up although steps run one at a time. The API server still defaults limits and
// sidecars.
func splitDefaultRequests(steps []corev1.Container, ranges []corev1.LimitRange) {
	items := ContainerLimits(ranges)
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory, corev1.ResourceEphemeralStorage} {
		request := DefaultRequestPerStep(items, name, len(steps))
		for i := range steps {
			resources := &steps[i].Resources
			if current := resources.Requests[name]; current.IsZero() && !request.IsZero() && requestFitsLimits(items, name, request, resources.Limits) {
				resources.Requests = MergeResourceList(resources.Requests, corev1.ResourceList{name: request})
			}
		}
	}
}

// ContainerLimits returns the items of the LimitRanges that apply to containers.
func ContainerLimits(ranges []corev1.LimitRange) (items []corev1.LimitRangeItem) {
	for _, r := range ranges {
		for _, item := range r.Spec.Limits {
			if item.Type == corev1.LimitTypeContainer {
				items = append(items, item)
			}
		}
	}
	return items
}

// DefaultRequestPerStep divides the smallest LimitRange default request among the steps. The result
// is at least the largest LimitRange minimum.
func DefaultRequestPerStep(items []corev1.LimitRangeItem, name corev1.ResourceName, steps int) resource.Quantity {
	var request resource.Quantity
	for _, item := range items {
		if q := item.DefaultRequest[name]; !q.IsZero() && (request.IsZero() || q.Cmp(request) < 0) {
			request = q
		}
	}
	request = divideQuantity(name, request, max(steps, 1))
	for _, item := range items {
		if q := item.Min[name]; q.Cmp(request) > 0 {
			request = q
		}
	}
	return request
}

// requestFitsLimits reports whether the API server accepts the request with these limits: it
// must not exceed the limit, nor fall below it by more than maxLimitRequestRatio.
func requestFitsLimits(items []corev1.LimitRangeItem, name corev1.ResourceName, request resource.Quantity, limits corev1.ResourceList) bool {
	limit, limited := limits[name]
	if limited && request.Cmp(limit) > 0 {
		return false
	}
	for _, item := range items {
		if !limited {
			limit = item.Default[name]
		}
		ratio, bounded := item.MaxLimitRequestRatio[name]
		if bounded && float64(limit.MilliValue())*1000 > float64(request.MilliValue())*float64(ratio.MilliValue()) {
			return false
		}
	}
	return true
}

// DefaultLimit returns the largest default limit of the LimitRanges, or 0.
func DefaultLimit(ranges []corev1.LimitRange, name corev1.ResourceName) (limit int64) {
	for _, r := range ranges {
		for _, item := range r.Spec.Limits {
			limit = max(limit, Amount(name, item.Default[name]))
		}
	}
	return limit
}

// LeastRequest returns the smallest request that the LimitRanges allow for the given limit. A limit of 0 means the default limit.
func LeastRequest(ranges []corev1.LimitRange, kind corev1.LimitType, name corev1.ResourceName, limit int64) (least int64) {
	limit = cmp.Or(limit, DefaultLimit(ranges, name))
	for _, r := range ranges {
		for _, item := range r.Spec.Limits {
			if item.Type != kind {
				continue
			}
			least = max(least, Amount(name, item.Min[name]))
			if ratio := item.MaxLimitRequestRatio[name]; !ratio.IsZero() {
				least = max(least, int64(math.Ceil(float64(limit)/ratio.AsApproximateFloat64())))
			}
		}
	}
	return least
}

// Amount returns a quantity in millicores or bytes.
func Amount(name corev1.ResourceName, q resource.Quantity) int64 {
	if name == corev1.ResourceCPU {
		return q.MilliValue()
	}
	return q.Value()
}
