package pod

import (
	"cmp"
	"math"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"millrace/crds"
)

// assignRequests adjusts the steps' requests, because the scheduler adds them up although steps run one at a time.
func assignRequests(in Input, steps []mergedStep) {
	specified := slices.Clone(steps)
	splitDefaultRequests(steps, in.LimitRanges)
	if reservesLargestStep(in) {
		reserveLargestStep(steps, specified, in.LimitRanges)
	}
}

// reservesLargestStep is false for a run with computeResources, whose requests already are the total of all steps.
func reservesLargestStep(in Input) bool {
	if total := in.Run.Spec.ComputeResources; total != nil && len(total.Requests)+len(total.Limits) > 0 {
		return false
	}
	value := in.Run.Annotations[crds.AnnotationReserveLargestStep]
	return value == "true" || value != "false" && in.Config.ReserveLargestStep
}

// reserveLargestStep lowers the steps' requests until they add up to the largest one, because steps run one at a time.
// Each step keeps its limit, and the least request that the LimitRanges allow. specified holds the steps without their
// shares of a LimitRange's default request, which they keep.
func reserveLargestStep(steps, specified []mergedStep, ranges []corev1.LimitRange) {
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory} {
		if limitsPodRatio(ranges, name) { // it also depends on sidecars, which a webhook may inject
			continue
		}
		type share struct {
			resources     *corev1.ResourceRequirements
			wanted, floor int64
		}
		var shares []share
		var largest, floors int64
		for i := range steps {
			resources := &steps[i].container.Resources
			limit, limited := resources.Limits[name]
			request, requested := resources.Requests[name]
			if !requested && !limited {
				continue
			} else if !requested {
				request = limit // the API server's default
			}
			s := share{resources: resources, wanted: amount(name, request)}
			s.floor = min(s.wanted, leastRequest(ranges, corev1.LimitTypeContainer, name, amount(name, limit)))
			if own := specified[i].container.Resources.Requests[name]; requested && own.Cmp(request) != 0 || readsRequest(steps[i].container, name) {
				s.floor = s.wanted
			}
			shares, largest, floors = append(shares, s), max(largest, s.wanted), floors+s.floor
		}
		spare := max(largest, leastRequest(ranges, corev1.LimitTypePod, name, 0)) - floors
		slices.SortStableFunc(shares, func(a, b share) int { return cmp.Compare(b.wanted, a.wanted) })
		for _, s := range shares {
			extra := max(0, min(spare, s.wanted-s.floor))
			if spare -= extra; s.floor+extra < s.wanted {
				s.resources.Requests = mergeResourceList(s.resources.Requests, corev1.ResourceList{name: quantity(name, s.floor+extra)})
			}
		}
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

// readsRequest reports whether a step gets its request from the downward API, for example to size a heap.
func readsRequest(step corev1.Container, name corev1.ResourceName) bool {
	return slices.ContainsFunc(step.Env, func(e corev1.EnvVar) bool {
		return e.ValueFrom != nil && e.ValueFrom.ResourceFieldRef != nil && e.ValueFrom.ResourceFieldRef.Resource == "requests."+string(name)
	})
}

// leastRequest returns the smallest request that the LimitRanges admit with a limit. Zero means the default limit.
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
