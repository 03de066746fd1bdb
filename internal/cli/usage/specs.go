package usage

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/command"
)

// Advice returns paragraphs that end with spec.taskRunSpecs for a PipelineRun. These include the run's own.
func (a Adviser) Advice(histories []History) (lines []string) {
	var tasks, specs, others []string
	for _, h := range histories {
		tasks = append(tasks, h.Task)
	}
	own := map[string]crds.PipelineTaskRunSpec{}
	for _, spec := range a.Specs {
		if own[spec.PipelineTaskName] = spec; !slices.Contains(tasks, spec.PipelineTaskName) {
			tasks = append(tasks, spec.PipelineTaskName)
		}
	}
	for _, task := range slices.Compact(tasks) { // the steps of a task are adjacent
		steps, paragraphs := a.stepSpecs(own[task], collect.Filter(histories, func(h History) bool { return h.Task == task }))
		others = append(others, paragraphs...)
		if fields := append(otherFields(own[task]), steps...); len(fields) > 0 {
			specs = append(append(specs, fmt.Sprintf("- pipelineTaskName: %q", task)), fields...)
		}
	}
	if len(others) > 0 {
		lines = append([]string{""}, others...)
	}
	heading := "Add this below the PipelineRun's spec, indented to match. It overrides the steps' own values:"
	if len(a.Specs) > 0 {
		heading = "Replace the PipelineRun's taskRunSpecs with this, which includes those of the latest run. It overrides the steps' own values:"
	}
	if len(specs) > 0 {
		lines = append(lines, "", heading, "", "taskRunSpecs:")
	}
	return append(lines, specs...)
}

// stepSpecs returns that field for one task, and paragraphs about the advice that it cannot hold.
func (a Adviser) stepSpecs(own crds.PipelineTaskRunSpec, histories []History) (lines, others []string) {
	var names []string
	all := make([]advice, 0, len(histories))
	steps := map[string]advice{}
	for _, step := range own.StepSpecs {
		names, steps[step.Name] = append(names, step.Name), advice{ResourceRequirements: step.ComputeResources}
	}
	for _, h := range histories {
		name := h.Samples[0].Name
		advised, whyNot := a.advise(h)
		all = append(all, advised)
		switch step := fmt.Sprintf("Step %q of %q ", name, h.Task); {
		case whyNot != "":
			others = append(others, step+whyNot+".")
		case own.ComputeResources != nil:
			others = append(others, step+"shares the task's computeResources in taskRunSpecs, which the advice keeps.",
				"To size the step instead, remove those, and set this in the step:", "  "+advised.String())
		case strings.HasPrefix(name, unnamedPrefix):
			others = append(others, step+"has no name for taskRunSpecs to select. Set this in the step itself:", "  "+advised.String())
		default:
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
			steps[name] = advised.over(steps[name].ResourceRequirements)
		}
	}
	if len(histories) > 0 {
		others = append(others, a.podWarnings(histories[0].Task, all)...)
	}
	if len(names) > 0 {
		lines = []string{"  stepSpecs:"}
	}
	for _, name := range names {
		lines = append(lines, fmt.Sprintf("  - name: %q", name), "    "+steps[name].String())
	}
	return lines, others
}

// over adds what the run specifies and the advice does not, such as ephemeral storage.
func (a advice) over(own corev1.ResourceRequirements) advice {
	merged := func(base, advised corev1.ResourceList) corev1.ResourceList {
		all := corev1.ResourceList{}
		maps.Copy(all, base)
		maps.Copy(all, advised)
		return all
	}
	a.Requests, a.Limits, a.Claims = merged(own.Requests, a.Requests), merged(own.Limits, a.Limits), own.Claims
	return a
}

// String returns one line of YAML.
func (a advice) String() string {
	var fields []string
	for i, list := range []corev1.ResourceList{a.Requests, a.Limits} {
		var pairs []string
		for _, name := range slices.Sorted(maps.Keys(list)) {
			pairs = append(pairs, strings.Trim(flow(name), `"`)+": "+quantity(list, name))
		}
		if len(pairs) > 0 {
			fields = append(fields, []string{"requests", "limits"}[i]+": {"+strings.Join(pairs, ", ")+"}")
		}
	}
	if len(a.Claims) > 0 {
		fields = append(fields, "claims: "+flow(a.Claims))
	}
	return strings.TrimSuffix("computeResources: {"+strings.Join(fields, ", ")+"} # "+strings.Join(a.remarks, "; "), " # ")
}

// otherFields returns a line for each field but the task's name and stepSpecs.
func otherFields(spec crds.PipelineTaskRunSpec) (lines []string) {
	spec.PipelineTaskName, spec.StepSpecs = "", nil
	var fields map[string]json.RawMessage
	_ = json.Unmarshal([]byte(flow(spec)), &fields) // it has just been encoded
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		lines = append(lines, "  "+name+": "+string(fields[name]))
	}
	return lines
}

// flow returns a value as one line of JSON, which is also YAML.
func flow(value any) string {
	var out strings.Builder
	_ = command.WriteJSON(&out, value, "") // the value was decoded from JSON
	return strings.TrimSpace(out.String())
}
