package layout

import (
	"regexp"
	"slices"

	"millrace/crds"
)

var stepResultValuePattern = regexp.MustCompile(`^\$\((steps\.[^.]+\.results\..+)\)$`)

// SourceStepResult returns the step result that supplies a task result's value, if there is one.
func SourceStepResult(spec *crds.TaskSpec, result crds.TaskResult) (from StepResult, ok bool) {
	if result.Value == nil {
		return StepResult{}, false
	}
	match := stepResultValuePattern.FindStringSubmatch(result.Value.StringVal)
	if match == nil {
		return StepResult{}, false
	}
	from, ok = FindStepResult(spec.Steps, match[1])
	return from, ok && (from.Selector == "" || from.Selector == "[*]")
}

// SuppliesTaskResult reports whether a task result takes its value from this step result. If not, the controller can do without the
// step result, because later steps read it from its file.
func SuppliesTaskResult(spec *crds.TaskSpec, container, name string) bool {
	return slices.ContainsFunc(spec.Results, func(result crds.TaskResult) bool {
		from, ok := SourceStepResult(spec, result)
		return ok && from.Container == container && from.Name == name
	})
}
