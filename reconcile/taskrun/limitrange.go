package taskrun

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// shareDefaults divides the namespace's default request among the steps that request
// nothing. Steps run one at a time, but the API server would give each the whole
// default, or its limit, and the scheduler would add them up. Limits, sidecars and
// other resources are left to the API server.
func shareDefaults(steps []mergedStep, ranges []corev1.LimitRange) {
	var items []corev1.LimitRangeItem
	for _, r := range ranges {
		for _, item := range r.Spec.Limits {
			if item.Type == corev1.LimitTypeContainer {
				items = append(items, item)
			}
		}
	}
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory, corev1.ResourceEphemeralStorage} {
		request := defaultRequest(items, name, len(steps))
		for i := range steps {
			resources := &steps[i].container.Resources
			if own := resources.Requests[name]; own.IsZero() && !request.IsZero() && admissible(items, name, request, resources.Limits) {
				resources.Requests = overList(resources.Requests, corev1.ResourceList{name: request})
			}
		}
	}
}

// defaultRequest returns one step's share of the smallest default request, raised to
// the largest minimum.
func defaultRequest(items []corev1.LimitRangeItem, name corev1.ResourceName, steps int) resource.Quantity {
	var request resource.Quantity
	for _, item := range items {
		if q := item.DefaultRequest[name]; !q.IsZero() && (request.IsZero() || q.Cmp(request) < 0) {
			request = q
		}
	}
	request = divide(name, request, max(steps, 1))
	for _, item := range items {
		if q := item.Min[name]; q.Cmp(request) > 0 {
			request = q
		}
	}
	return request
}

// admissible reports whether the API server accepts the request with these limits: it
// must not exceed the limit, nor fall below it by more than maxLimitRequestRatio.
func admissible(items []corev1.LimitRangeItem, name corev1.ResourceName, request resource.Quantity, limits corev1.ResourceList) bool {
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
