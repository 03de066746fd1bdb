package usage

import (
	"cmp"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// bounds holds the strictest rules of the LimitRanges for one resource, in millicores or bytes. Zero means no rule.
type bounds struct {
	least, most, defaultLimit int64
	milliRatio                int64 // maxLimitRequestRatio, in thousandths
}

func (a Adviser) boundsOf(kind corev1.LimitType, name corev1.ResourceName) (b bounds) {
	lower := func(x, y int64) int64 { return min(cmp.Or(x, y), cmp.Or(y, x)) }
	for _, r := range a.LimitRanges {
		for _, item := range r.Spec.Limits {
			if item.Type == kind {
				ratio := item.MaxLimitRequestRatio[name]
				b.least, b.most = max(b.least, amount(item.Min, name)), lower(b.most, amount(item.Max, name))
				b.defaultLimit, b.milliRatio = lower(b.defaultLimit, amount(item.Default, name)), lower(b.milliRatio, ratio.MilliValue())
			}
		}
	}
	return b
}

func (b bounds) clamp(n int64) int64 { return max(b.least, min(n, cmp.Or(b.most, n))) }

func amount(list corev1.ResourceList, name corev1.ResourceName) int64 {
	q := list[name]
	if name == corev1.ResourceCPU {
		return q.MilliValue()
	}
	return q.Value()
}

// podWarnings checks the sums of a task's steps against the LimitRanges for pods. The advice cannot choose the step that should give way.
func (a Adviser) podWarnings(task string, steps []advice) (lines []string) {
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory} {
		var requests, limits resource.Quantity
		for _, step := range steps {
			requests.Add(step.Requests[name])
			limits.Add(step.Limits[name])
		}
		request, limit := amount(corev1.ResourceList{name: requests}, name), amount(corev1.ResourceList{name: limits}, name)
		if request > 0 && a.boundsOf(corev1.LimitTypePod, name).rejects(request, limit) {
			lines = append(lines, fmt.Sprintf("A LimitRange for pods may reject %q, whose steps get a %s request of %s and a limit of %s together. "+
				"Adjust the advice or the LimitRange.", task, name, &requests, &limits))
		}
	}
	return lines
}

// rejects reports whether a request and its limit are outside the bounds, or too far apart.
func (b bounds) rejects(request, limit int64) bool {
	exceedsMax := b.most > 0 && limit > b.most
	exceedsRatio := b.milliRatio > 0 && 1000*limit > b.milliRatio*request
	return b.clamp(request) != request || exceedsMax || exceedsRatio
}
