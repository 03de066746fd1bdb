// Package usage records the CPU and memory that each step has used, in the status write that ends an attempt. The entrypoint measures them.
package usage

import (
	"cmp"
	"fmt"
	"maps"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/engine/taskrun"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/stepusage"
)

// TaskRuns stores the usage in the annotation crds.StatusStepUsage, where it replaces that of an earlier attempt.
func TaskRuns() taskrun.Feature { return taskrun.Feature{Plan: planner.Feature{End: record}} }

func record(pl *planner.Planner, out *planner.Outcome) {
	var steps []stepusage.Step
	if pl.OwnsPod() && out.Status.TaskSpec != nil {
		steps = measuredSteps(pl.Pod, out.Status.TaskSpec)
	}
	if len(steps) > 0 {
		out.Status.Annotations = collect.Merged(out.Status.Annotations, map[string]string{crds.StatusStepUsage: string(pod.EncodeJSON(steps))})
	} else if _, ofEarlierAttempt := out.Status.Annotations[crds.StatusStepUsage]; ofEarlierAttempt {
		out.Status.Annotations = maps.Clone(out.Status.Annotations)
		delete(out.Status.Annotations, crds.StatusStepUsage)
	}
}

func measuredSteps(p *corev1.Pod, spec *crds.TaskSpec) (steps []stepusage.Step) {
	resources := map[string]corev1.ResourceRequirements{}
	for i := range p.Spec.Containers {
		resources[p.Spec.Containers[i].Name] = p.Spec.Containers[i].Resources
	}
	unexplained := status.UnexplainedKill(p)
	for i, written := range spec.Steps {
		container := layout.StepContainer(written, i)
		exit := status.ContainerStatus(p, container).State.Terminated
		if exit == nil {
			continue
		}
		step, measured := parseReport(status.InternalEntry(exit.Message, "Usage"))
		step.Name = cmp.Or(written.Name, strings.TrimPrefix(container, layout.StepPrefix))
		step.Requests, step.Limits = cpuAndMemory(resources[container].Requests), cpuAndMemory(resources[container].Limits)
		limit := step.Limits.Memory().Value()
		// On cgroup v2, an OOM kill also ends the entrypoint, so there is no report.
		probablyOOMKilled := !measured && container == unexplained && limit > 0
		if step.OOMKilled = exit.Reason == status.ReasonOOMKilled || probablyOOMKilled; step.OOMKilled {
			step.MemoryBytes = max(step.MemoryBytes, limit)
		}
		if measured || step.OOMKilled {
			steps = append(steps, step)
		}
	}
	return steps
}

// parseReport reads the entrypoint's four numbers. The step itself can have written them.
func parseReport(text string) (_ stepusage.Step, ok bool) {
	const maxNumber = 1 << 50
	var bytes, elapsed, cpu, throttled int64
	if _, err := fmt.Sscan(text, &bytes, &elapsed, &cpu, &throttled); err != nil ||
		min(bytes, elapsed, cpu, throttled) < 0 || max(bytes, elapsed, cpu, throttled) > maxNumber {
		return stepusage.Step{}, false
	}
	seconds := func(milliseconds int64) float64 { return float64(milliseconds) / 1000 }
	return stepusage.Step{MemoryBytes: bytes, Seconds: seconds(elapsed), CPUSeconds: seconds(cpu), ThrottledSeconds: seconds(throttled)}, true
}

func cpuAndMemory(all corev1.ResourceList) corev1.ResourceList {
	kept := maps.Clone(all)
	for name, quantity := range kept {
		if quantity.IsZero() || name != corev1.ResourceCPU && name != corev1.ResourceMemory {
			delete(kept, name)
		}
	}
	return kept
}
