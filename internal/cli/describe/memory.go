package describe

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/formats/retrymemory"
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

// A memoryField is the place that sets a step's memory. The combinations of a matrix share one.
type memoryField struct{ pipelineRun, task, step, source string }

// A memoryAdvice is a raised limit with which a step succeeded.
type memoryAdvice struct {
	memoryField
	limit resource.Quantity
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
			byContainer[container] = append(byContainer[container], AttemptMemory{Attempt: i + 1, Step: step})
		}
		killed = append(killed, steps.Names(func(s retrymemory.Step) bool { return s.Killed && !s.Limit.IsZero() })...)
	}
	slices.Sort(killed)
	for _, container := range slices.Compact(killed) {
		memory := StepMemory{Step: strings.TrimPrefix(container, "step-"), Attempts: byContainer[container]}
		var limits []string
		for _, attempt := range memory.Attempts {
			limit := attempt.Limit.String()
			if attempt.Probable {
				limit += " (probably exceeded)"
			}
			limits = append(limits, limit)
		}
		t.Memory = append(t.Memory, memory)
		t.Detail = joinNonEmpty("; ", t.Detail, fmt.Sprintf("memory of step %s: %s", memory.Step, strings.Join(limits, " → ")))
		if last := memory.Attempts[len(memory.Attempts)-1]; t.State == Succeeded && last.IsRaised() {
			field := memoryField{
				pipelineRun: tr.Labels[crds.LabelPipelineRun], task: tr.Labels[crds.LabelPipelineTask], step: memory.Step, source: limitSource(tr, memory.Step),
			}
			t.memoryAdvice = append(t.memoryAdvice, memoryAdvice{memoryField: field, limit: last.Limit})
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
		return "the run's computeResources for the task, which applies to each of its steps"
	case slices.ContainsFunc(tr.Spec.StepSpecs, overrides):
		return "the run's stepSpecs"
	default:
		return "the step's computeResources"
	}
}

// memoryHints suggests the memory limits with which steps succeeded. A matrix gets one hint, with the highest limit of its combinations.
func memoryHints(root *Task) (hints []string) {
	var fields []memoryField
	paths, highest := map[memoryField][]string{}, map[memoryField]resource.Quantity{}
	walkWithRoot(root, root.Name, func(path string, t *Task) {
		for _, advice := range t.memoryAdvice {
			field := advice.memoryField
			if paths[field] = append(paths[field], path); len(paths[field]) == 1 {
				fields = append(fields, field)
			}
			if advice.limit.Cmp(highest[field]) > 0 {
				highest[field] = advice.limit
			}
		}
	})
	for _, field := range fields {
		hints = append(hints, fmt.Sprintf("In %s, step %s succeeded with %s of memory. To avoid the retries, set limits.memory to %[3]s in %s, "+
			"and raise the request in proportion.", collect.List(paths[field]), field.step, new(highest[field]), field.source))
	}
	return hints
}
