package describe

import (
	"fmt"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/base/pure"
	"millrace/internal/retrymemory"
)

// StepMemory is the memory that a step had in each attempt.
type StepMemory struct {
	Step     string          `json:"step"`
	Attempts []AttemptMemory `json:"attempts"`
}

// AttemptMemory is the memory that a step had in one attempt.
type AttemptMemory struct {
	Attempt int `json:"attempt"` // counted from 1
	retrymemory.Step
}

// addMemory describes the steps that ran out of memory under crds.AnnotationRetryMemory.
func (t *Task) addMemory(tr *crds.TaskRun) {
	byContainer := map[string][]AttemptMemory{}
	var killed []string
	for i, attempt := range attempts(tr) {
		if attempt.PodName == "" { // the status may still hold the values of the attempt before
			continue
		}
		steps := retrymemory.Of(attempt)
		for container, step := range steps {
			byContainer[container] = append(byContainer[container], AttemptMemory{i + 1, step})
		}
		killed = append(killed, steps.Names(func(s retrymemory.Step) bool { return s.Killed && !s.Limit.IsZero() })...)
	}
	slices.Sort(killed)
	for _, container := range slices.Compact(killed) {
		memory := StepMemory{strings.TrimPrefix(container, "step-"), byContainer[container]}
		var limits []string
		for _, attempt := range memory.Attempts {
			limits = append(limits, attempt.Limit.String())
		}
		t.Memory = append(t.Memory, memory)
		t.Detail = joinNonEmpty("; ", t.Detail, fmt.Sprintf("memory of step %s: %s", memory.Step, strings.Join(limits, " → ")))
		if last := memory.Attempts[len(memory.Attempts)-1]; t.State == Succeeded && last.IsRaised() {
			t.memoryAdvice = append(t.memoryAdvice, fmt.Sprintf("step %s succeeded with %s of memory. To avoid the retries, set limits.memory to %[2]s in %s.",
				memory.Step, &last.Limit, limitSource(tr, memory.Step)))
		}
	}
}

// limitSource names the field that decides a step's memory limit.
func limitSource(tr *crds.TaskRun, step string) string {
	overrides := func(s crds.TaskRunStepSpec) bool {
		return s.Name == step && !s.ComputeResources.Limits.Memory().IsZero()
	}
	switch total := tr.Spec.ComputeResources; {
	case total != nil && len(total.Requests)+len(total.Limits)+len(total.Claims) > 0:
		return "the run's computeResources for the task"
	case slices.ContainsFunc(tr.Spec.StepSpecs, overrides):
		return "the run's stepSpecs"
	default:
		return "the step's computeResources"
	}
}

// memoryHints suggests the memory limits with which steps succeeded. Tasks with the same advice, as in a matrix, share a hint.
func memoryHints(root *Task) (hints []string) {
	var texts []string
	paths := map[string][]string{}
	add := func(path string, t *Task) {
		for _, text := range t.memoryAdvice {
			if paths[text] = append(paths[text], path); len(paths[text]) == 1 {
				texts = append(texts, text)
			}
		}
	}
	add(root.Name, root)
	walk(root, "", add)
	for _, text := range texts {
		hints = append(hints, "In "+pure.List(paths[text])+", "+text)
	}
	return hints
}
