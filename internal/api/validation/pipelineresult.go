package validation

import (
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/reference"
)

func (r *validationReport) validatePipelineResults(spec *crds.PipelineSpec, fldPath *field.Path) {
	if len(spec.Results) == 0 {
		return
	}
	sources := nameSet(spec.Tasks, func(t crds.PipelineTask) string { return "tasks." + t.Name })
	for _, t := range spec.Finally {
		sources["finally."+t.Name] = true
	}
	forEachDuplicate(spec.Results, func(result crds.PipelineResult) string { return result.Name }, func(i int, name string) {
		r.warnf(fldPath.Index(i).Child("name"), "duplicate result %q, both will appear in the status: rename one of them", name)
	})
	for i, result := range spec.Results {
		r.validatePipelineResult(result.Value, sources, fldPath.Index(i).Child("value"))
	}
}

func (r *validationReport) validatePipelineResult(value crds.ParamValue, sources map[string]bool, fldPath *field.Path) {
	found := 0
	forEachResultSourceTask(value, func(source string) {
		if found++; source == "" || sources[source] || value.StringVal != "" {
			return
		}
		r.warnRunWillFailf(fldPath, field.OmitValueType{}, "%s is not in the pipeline: correct the name", source)
	})
	if found == 0 {
		r.addInvalidf(fldPath, field.OmitValueType{},
			"a pipeline result must refer to a task result: use $(tasks.<task>.results.<name>) or $(finally.<task>.results.<name>)")
		return
	}
	r.validateResultString(value.StringVal, sources, fldPath)
}

// validateResultString checks that a pipeline result refers only to results of existing tasks. Text
// before the first reference is rejected at admission, as in Tekton, but not at run time.
func (r *validationReport) validateResultString(text string, sources map[string]bool, fldPath *field.Path) {
	first, rest, refers := strings.Cut(text, "$")
	if refers && first != "" && !r.Strict {
		r.addInvalidf(fldPath, text, "a pipeline result must start with a result reference: remove the prefix, or add it in the task")
		return
	}
	reference.Each("$"+rest, func(name string) {
		switch source := resultSourceTask(name); {
		case source == "":
			r.addInvalidf(fldPath, "$("+name+")", "only task results are allowed here: use $(tasks.<task>.results.<name>) or $(finally.<task>.results.<name>)")
		case !sources[source]:
			r.addInvalidf(fldPath, "$("+name+")", "task not found: correct the name, and use the prefix finally for finally tasks and tasks for the others")
		}
	})
}

func forEachResultSourceTask(value crds.ParamValue, found func(source string)) {
	texts := slices.Concat([]string{value.StringVal}, value.ArrayVal)
	for _, key := range slices.Sorted(maps.Keys(value.ObjectVal)) {
		texts = append(texts, value.ObjectVal[key])
	}
	for _, text := range texts {
		reference.Each(text, func(name string) {
			if source := resultSourceTask(name); source != "" {
				found(source)
			}
		})
	}
}

// resultSourceTask returns tasks.TASK or finally.TASK for a result reference, and "" otherwise.
func resultSourceTask(name string) string {
	scope, rest, _ := strings.Cut(name, ".")
	if scope != "tasks" && scope != "finally" {
		return ""
	}
	ref, ok := reference.OfTask("tasks." + rest)
	hasSeveralKeys := !strings.ContainsAny(name, `"'`) && strings.Count(name, ".") > 4
	if !ok || ref.Kind != reference.Result || hasSeveralKeys {
		return ""
	}
	return scope + "." + ref.Task
}
