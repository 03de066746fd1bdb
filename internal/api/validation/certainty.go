package validation

import (
	"cmp"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
	"millrace/internal/api/graph"
	"millrace/internal/api/reference"
)

// failsOnlyIf gives the warnings about failures a weaker certainty, if applies is true and until restore is called.
func (r *validationReport) failsOnlyIf(applies bool, condition finding.Certainty) (restore func()) {
	before := r.failureCondition
	if applies {
		r.failureCondition = condition
	}
	return func() { r.failureCondition = before }
}

// failureCertainty returns the certainty of a failure in the part of the object that is being validated.
func (r *validationReport) failureCertainty() finding.Certainty {
	return cmp.Or(r.failureCondition, finding.RunWillFail)
}

// OptionalTasks returns the tasks without which a run may succeed: those that may be skipped or have onError: continue,
// and those that depend on such a task.
func OptionalTasks(spec *crds.PipelineSpec) map[string]bool {
	if !hasTask(spec, isOptional) {
		return nil
	}
	g, _ := graph.Draw(spec, nil)
	optional := map[string]bool{}
	for _, node := range g.Nodes {
		optional[node.Name] = isOptional(*node.PipelineTask)
	}
	mark := func(i int) {
		node := &g.Nodes[i]
		optional[node.Name] = optional[node.Name] ||
			slices.ContainsFunc(node.Needs, func(needed int) bool { return optional[g.Nodes[needed].Name] }) ||
			slices.ContainsFunc(node.Refs, func(ref reference.Task) bool { return ref.Kind != reference.State && optional[ref.Task] })
	}
	for _, i := range g.Order {
		mark(i)
	}
	for i := range spec.Finally {
		mark(len(spec.Tasks) + i)
	}
	return optional
}

func (r *validationReport) markOptionalTasks(spec *crds.PipelineSpec) {
	if r.Strict {
		return // only the certainty of warnings depends on the result
	}
	optional := OptionalTasks(spec)
	if r.optionalTasks == nil {
		r.optionalTasks = map[*crds.PipelineTask]bool{}
	}
	for _, tasks := range [][]crds.PipelineTask{spec.Tasks, spec.Finally} {
		for i := range tasks {
			if optional[tasks[i].Name] {
				r.optionalTasks[&tasks[i]] = true
			}
		}
	}
}

func isOptional(t crds.PipelineTask) bool {
	mayBeEmpty := func(p crds.Param) bool {
		return !slices.ContainsFunc(p.Value.ArrayVal, func(element string) bool { return !strings.HasSuffix(element, "[*])") })
	}
	mayIgnoreFailure := t.OnError != "" && t.OnError != crds.PipelineTaskStopAndFail
	mayHaveNoCombinations := t.Matrix != nil && slices.ContainsFunc(t.Matrix.Params, mayBeEmpty)
	return len(t.When) > 0 || mayIgnoreFailure || mayHaveNoCombinations
}

// ParamsAlwaysUsed returns the params that the steps without a when expression refer to.
func ParamsAlwaysUsed(spec *crds.TaskSpec) map[string]bool {
	used := map[string]bool{}
	record := func(name string) {
		if v, ok := reference.Of("params", name); ok {
			used[v.Name] = true
		}
	}
	for i := range spec.Steps {
		if len(spec.Steps[i].When) == 0 {
			EachCommandReference(&spec.Steps[i], record)
		}
	}
	return used
}

// EachCommandReference calls found with each reference in the fields that specify what a step runs.
func EachCommandReference(step *crds.Step, found func(name string)) {
	reference.EachOf(crds.NewArray(slices.Concat([]string{step.Image, step.Script, step.WorkingDir}, step.Command, step.Args)...), found)
	for _, env := range step.Env {
		reference.Each(env.Value, found)
	}
}
