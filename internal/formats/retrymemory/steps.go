package retrymemory

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"millrace/crds"
	"millrace/internal/base/collect"
)

// A Step is the memory of a step in one attempt.
type Step struct {
	// Request is the request of the step's container. It is zero from a raise until the next pod exists.
	Request resource.Quantity `json:"request,omitzero"`
	Limit   resource.Quantity `json:"limit,omitzero"`
	// RaisedFrom is the limit before the first raise. If it is set, Limit replaces the limit that the task specifies.
	RaisedFrom resource.Quantity `json:"raisedFrom,omitzero"`
	// CappedBy names the LimitRange or ResourceQuota that allowed no higher limit at the last raise.
	CappedBy string `json:"cappedBy,omitempty"`
	Killed   bool   `json:"killed,omitempty"`
	// Probable is set with Killed if only the exit code suggests that the step ran out of memory.
	Probable bool `json:"probable,omitempty"`
}

// IsRaised reports whether the step has more memory than it started with.
func (s Step) IsRaised() bool { return !s.RaisedFrom.IsZero() && s.Limit.Cmp(s.RaisedFrom) > 0 }

// Steps is the value of crds.StatusStepMemory. Its keys are container names. Its methods do not modify the map.
type Steps map[string]Step

// Of returns the Steps in the status of an attempt, or nil if it has none that can be read.
func Of(status crds.TaskRunStatus) (steps Steps) {
	if text, ok := status.Annotations[crds.StatusStepMemory]; !ok || json.Unmarshal([]byte(text), &steps) != nil {
		return nil
	}
	return steps
}

// StoredIn returns the status with s in it. An empty s changes nothing.
func (s Steps) StoredIn(status crds.TaskRunStatus) crds.TaskRunStatus {
	if len(s) == 0 {
		return status
	}
	raw, err := json.Marshal(s)
	if err != nil {
		panic(err) // unreachable: a Step has only quantities, a string and bools
	}
	status.Annotations = collect.Merged(status.Annotations, map[string]string{crds.StatusStepMemory: string(raw)})
	return status
}

// Names returns the sorted names of the containers whose Step matches.
func (s Steps) Names(matches func(Step) bool) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s)), func(name string) bool { return !matches(s[name]) })
}

func (s Steps) clone() Steps {
	steps := Steps{}
	maps.Copy(steps, s)
	return steps
}

// WithPod adds the memory of the steps that have a limit. It reads the pod rather than the task, because a LimitRange or
// a webhook may have set the limit.
func (s Steps) WithPod(pod *corev1.Pod, isStep func(container string) bool) Steps {
	steps := s.clone()
	for _, c := range pod.Spec.Containers {
		if step := steps[c.Name]; isStep(c.Name) && !c.Resources.Limits.Memory().IsZero() {
			step.Request, step.Limit = *c.Resources.Requests.Memory(), *c.Resources.Limits.Memory()
			steps[c.Name] = step
		}
	}
	return steps
}

// WithKills marks the steps that Kubernetes reports as out of memory. It ignores exit codes, because under cgroup v1 a step
// can exit with any code after the kernel has killed one of its processes.
func (s Steps) WithKills(states []crds.StepState) Steps {
	steps := s.clone()
	for _, state := range states {
		if step := steps[state.Container]; state.Terminated != nil && state.Terminated.Reason == "OOMKilled" {
			step.Killed = true
			steps[state.Container] = step
		}
	}
	return steps
}

// WithProbableKill marks a step that was killed for no reported reason.
func (s Steps) WithProbableKill(container string) Steps {
	steps, step := s.clone(), s[container]
	step.Killed, step.Probable = true, true
	steps[container] = step
	return steps
}

// HasProbableKill reports whether WithProbableKill has marked a step since the last raise.
func (s Steps) HasProbableKill() bool {
	return len(s.Names(func(step Step) bool { return step.Probable })) > 0
}

// Raised returns the memory for the next pod. It raises the limit of each killed step and clears the mark, so a second call
// changes nothing. It never lowers a limit.
func (s Steps) Raised(policy Policy, ranges []corev1.LimitRange) Steps {
	steps := s.clone()
	for _, name := range s.Names(func(step Step) bool { return step.Killed }) {
		step := steps[name]
		step.Killed, step.Probable, step.CappedBy = false, false, ""
		limit := roundUp(float64(step.Limit.Value())*policy.Factor, policy.Max)
		for _, r := range ranges {
			for _, item := range r.Spec.Limits {
				if most, ok := item.Max[corev1.ResourceMemory]; ok && item.Type == corev1.LimitTypeContainer && most.Cmp(limit) <= 0 {
					limit, step.CappedBy = most, fmt.Sprintf("LimitRange %q", r.Name)
				}
			}
		}
		if limit.Cmp(step.Limit) > 0 {
			if step.RaisedFrom.IsZero() {
				step.RaisedFrom = step.Limit
			}
			step.Request, step.Limit = resource.Quantity{}, limit
		}
		steps[name] = step
	}
	return steps
}

// RequestFor returns the request that goes with the step's raised limit. original is its request before any raise, and is
// one of the given number of equal shares of what the pod reserves for the step. That whole amount grows in proportion to
// the limit. It grows by more if the pod would otherwise exceed a maxLimitRequestRatio.
func (s Step) RequestFor(original resource.Quantity, shares int, ranges []corev1.LimitRange) resource.Quantity {
	if !s.IsRaised() {
		return original
	}
	gain := float64(s.Limit.Value() - s.RaisedFrom.Value())
	growth := float64(original.Value()) * float64(shares) * gain / float64(s.RaisedFrom.Value())
	for _, r := range ranges {
		for _, item := range r.Spec.Limits {
			if ratio := item.MaxLimitRequestRatio[corev1.ResourceMemory]; !ratio.IsZero() {
				growth = max(growth, gain/ratio.AsApproximateFloat64())
			}
		}
	}
	return roundUp(float64(original.Value())+math.Ceil(growth), s.Limit)
}

const mebibyte = 1 << 20

// roundUp rounds bytes up to whole mebibytes, but to no more than most.
func roundUp(bytes float64, most resource.Quantity) resource.Quantity {
	rounded := math.Ceil(math.Round(bytes)/mebibyte) * mebibyte // Round removes the error of a product such as 100Mi × 1.1
	if rounded >= float64(most.Value()) {
		return most
	}
	return *resource.NewQuantity(int64(rounded), resource.BinarySI)
}

// ExplainKills returns text to append to the message of a failed attempt. For each killed step, it gives the limit, and says
// what to change if no retry will get more. value is the run's annotation.
func (s Steps) ExplainKills(value string, hasRetryLeft bool) string {
	const key = crds.AnnotationRetryMemory
	var text strings.Builder
	policy, err := Parse(value)
	for _, name := range s.Names(func(step Step) bool { return step.Killed }) {
		step := s[name]
		if step.Probable {
			fmt.Fprintf(&text, "; %q probably ran out of memory, although Kubernetes did not report OOMKilled", name)
		}
		if step.Limit.IsZero() {
			fmt.Fprintf(&text, "; %q has no memory limit for %s to raise: set a memory request and limit in computeResources", name, key)
			continue
		}
		fmt.Fprintf(&text, "; the memory limit of %q was %s", name, &step.Limit)
		switch {
		case err != nil:
			fmt.Fprintf(&text, ", and %s is invalid: %v", key, err)
		case step.Limit.Cmp(policy.Max) >= 0:
			fmt.Fprintf(&text, ", and %s allows at most %s: raise max, or make the step use less memory", key, &policy.Max)
		case step.CappedBy != "":
			fmt.Fprintf(&text, ", and %s allows no more: have its maximum raised, or make the step use less memory", step.CappedBy)
		case !hasRetryLeft:
			fmt.Fprintf(&text, ", and %s needs another retry to raise it: raise retries or factor, or start with a higher limit", key)
		}
	}
	return text.String()
}

// ExplainRaises returns text to append to the API server's rejection of a pod. It names the limits that are not the task's own.
func (s Steps) ExplainRaises() string {
	var text strings.Builder
	for _, name := range s.Names(Step.IsRaised) {
		step := s[name]
		fmt.Fprintf(&text, "; %s raised the memory limit of %q from %s to %s", crds.AnnotationRetryMemory, name, &step.RaisedFrom, &step.Limit)
	}
	return text.String()
}
