package retrymemory

import (
	"fmt"
	"sort"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"millrace/internal/base/kubetext"
)

// Fitted lowers the last raise after the API server has rejected the pod as too large for the namespace, even if it were the only
// pod. It returns the highest limits that fit, but none below those of the previous attempt. ok is false if the rejection has
// another cause, or if nothing can be lowered. build returns the containers of the pod for the given memory.
//
// Only the API server knows the pod's total, which includes defaults, injected sidecars and the runtime's overhead, and which
// quotas apply. So the excess is read from its message.
func (s Steps) Fitted(previous Steps, rejection string, build func(Steps) []corev1.Container) (fitted Steps, ok bool) {
	excess, by := excessIn(rejection)
	var names []string
	var highest int64
	for _, name := range s.Names(Step.IsRaised) {
		if now, before := s[name].Limit, previous[name].Limit; !before.IsZero() && now.Cmp(before) > 0 {
			names, highest = append(names, name), max(highest, now.Value())
		}
	}
	if excess == (amounts{}) || len(names) == 0 {
		return s, false
	}
	withCeiling := func(mebibytes int) Steps {
		steps, ceiling := s.clone(), *resource.NewQuantity(int64(mebibytes)*mebibyte, resource.BinarySI)
		for _, name := range names {
			if step := steps[name]; step.Limit.Cmp(ceiling) > 0 {
				if step.Limit, step.CappedBy = previous[name].Limit, by; ceiling.Cmp(step.Limit) > 0 {
					step.Limit = ceiling
				}
				steps[name] = step
			}
		}
		return steps
	}
	rejected := total(build(s))
	tooHigh := sort.Search(int(highest/mebibyte)+1, func(mebibytes int) bool {
		t := total(build(withCeiling(mebibytes)))
		return t.requests > rejected.requests-excess.requests || t.limits > rejected.limits-excess.limits
	})
	return withCeiling(max(tooHigh-1, 0)), true
}

// amounts holds bytes of memory.
type amounts struct{ requests, limits int64 }

func total(containers []corev1.Container) (sum amounts) {
	for _, c := range containers {
		limit := c.Resources.Limits.Memory()
		request, ok := c.Resources.Requests[corev1.ResourceMemory]
		if !ok {
			request = *limit // as the API server defaults it
		}
		sum.requests += request.Value()
		sum.limits += limit.Value()
	}
	return sum
}

// excessIn returns by how much a rejected pod alone exceeds a quota's hard limit or a LimitRange's maximum for pods, and which
// of them it is. What other pods use does not count, because they will complete.
func excessIn(rejection string) (excess amounts, by string) {
	if allowed, requested, ok := kubetext.ParsePodMemoryRejection(rejection); ok {
		return amounts{limits: above(requested, allowed)}, "a LimitRange for pods"
	}
	q, ok := kubetext.ParseQuotaRejection(rejection)
	if !ok {
		return excess, ""
	}
	over := func(name string) int64 { return above(valueIn(q.Requested, name), valueIn(q.Limited, name)) }
	return amounts{requests: max(over("requests.memory"), over("memory")), limits: over("limits.memory")}, fmt.Sprintf("ResourceQuota %q", q.Quota)
}

// valueIn returns the value of name in a list such as "limits.memory=1Gi,pods=1", or "".
func valueIn(list, name string) string {
	_, rest, _ := strings.Cut(","+list, ","+name+"=")
	value, _, _ := strings.Cut(rest, ",")
	return value
}

// above returns by how many bytes one quantity exceeds another. It returns 0 if it does not, or if either is not a quantity.
func above(amount, allowed string) int64 {
	a, err := resource.ParseQuantity(amount)
	b, otherErr := resource.ParseQuantity(allowed)
	if err != nil || otherErr != nil {
		return 0
	}
	return max(a.Value()-b.Value(), 0)
}
