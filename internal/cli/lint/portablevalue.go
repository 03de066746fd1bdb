package lint

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/reference"
	"millrace/internal/cli/runspec"
	"millrace/internal/engine/variables"
)

// checkTemplateMerge warns about a step that Tekton cannot merge with the stepTemplate.
func (c portabilityChecker) checkTemplateMerge(template *crds.StepTemplate, step crds.Step, at *field.Path) {
	if step.Script != "" && len(template.Command) > 0 {
		c.warnf(at.Child("script"), "Tekton rejects a script if stepTemplate has a command: move the command to the steps that use it")
	}
	for i, usage := range step.Workspaces {
		if slices.ContainsFunc(template.VolumeMounts, func(m corev1.VolumeMount) bool { return m.MountPath == usage.MountPath }) {
			c.warnf(at.Child("workspaces").Index(i).Child("mountPath"),
				"Tekton keeps the stepTemplate's mount at this path: move that mount to the steps that use it")
		}
	}
	if len(template.Env) == 0 || len(step.Env) == 0 {
		return
	}
	sources, seen := map[string]string{}, map[string]bool{}
	for _, variable := range template.Env {
		sources[variable.Name] = sourceKind(variable.ValueFrom)
	}
	for i, variable := range step.Env {
		switch own, inherited := sourceKind(variable.ValueFrom), sources[variable.Name]; {
		case seen[variable.Name]:
			c.warnf(at.Child("env").Index(i), "Tekton drops or rejects a repeated variable if stepTemplate has env: set %.80s once", variable.Name)
		case own != "" && inherited != "" && own != inherited:
			c.warnf(at.Child("env").Index(i).Child("valueFrom"), "Tekton rejects a %s over the %s in stepTemplate: move that variable to the steps that use it",
				own, inherited)
		}
		seen[variable.Name] = true
	}
}

func sourceKind(from *corev1.EnvVarSource) string {
	switch {
	case from == nil:
		return ""
	case from.SecretKeyRef != nil:
		return "secretKeyRef"
	case from.ConfigMapKeyRef != nil:
		return "configMapKeyRef"
	case from.FieldRef != nil:
		return "fieldRef"
	case from.ResourceFieldRef != nil:
		return "resourceFieldRef"
	default:
		return "fileKeyRef"
	}
}

// checkSharedStepResults warns if two Task results have the same value field, such as $(steps.a.results.b). Tekton drops the earlier result.
func (c portabilityChecker) checkSharedStepResults(results []crds.TaskResult, at *field.Path) {
	later := map[string]string{}
	for i, result := range slices.Backward(results) {
		if result.Value == nil {
			continue
		}
		if name, ok := later[result.Value.StringVal]; ok && name != result.Name {
			c.warnf(at.Index(i).Child("value"), "Tekton drops this result, because result %.80q has the same value: write a second step result", name)
		}
		later[result.Value.StringVal] = result.Name
	}
}

// checkPipelineResults warns about a pipeline result that refers to a whole array without [*].
func (c portabilityChecker) checkPipelineResults(spec *crds.PipelineSpec, at *field.Path) {
	if len(spec.Results) == 0 {
		return
	}
	arrays := map[string]bool{}
	for _, t := range runspec.Tasks(spec) {
		if task := c.knownTask(t); task != nil {
			for _, result := range task.Results {
				if result.Type == crds.ParamTypeArray {
					arrays["tasks."+t.Name+".results."+result.Name], arrays["finally."+t.Name+".results."+result.Name] = true, true
				}
			}
		}
	}
	for i, result := range spec.Results {
		reference.EachOf(result.Value, func(name string) {
			if arrays[name] {
				c.warnf(at.Index(i).Child("value"), "Tekton uses only the first element of $(%.80s): add [*] or an index", name)
			}
		})
	}
}

// knownTask returns the TaskSpec that pipeline task t embeds or refers to, or nil if the linted files do not define it.
func (c portabilityChecker) knownTask(t *crds.PipelineTask) *crds.TaskSpec {
	if t.TaskSpec != nil && !t.TaskSpec.IsCustom() {
		return &t.TaskSpec.TaskSpec
	}
	if ref := t.TaskRef; ref != nil && ref.Name != "" && !IsCustomTask(ref) {
		if found := c.index.find(c.object, crds.KindTask, ref.Name).likeliest; found != nil && found.signature != nil {
			task, _ := found.Typed.(*crds.Task)
			return &task.Spec
		}
	}
	return nil
}

// checkEnumSubsets checks each pipeline param that t passes to a task param with an enum. It warns if the pipeline param allows
// values outside that enum. pipelineEnums is keyed by "$(params.NAME)".
func (c portabilityChecker) checkEnumSubsets(t *crds.PipelineTask, pipelineEnums map[string][]string, at *field.Path) {
	task := c.knownTask(t)
	if task == nil {
		return
	}
	allowed := map[string]sets.Set[string]{}
	for _, spec := range task.Params {
		if len(spec.Enum) > 0 {
			allowed[spec.Name] = sets.New(spec.Enum...)
		}
	}
	for i, param := range t.Params {
		enum, isPipelineParam := pipelineEnums[param.Value.StringVal]
		inner := allowed[param.Name]
		allowsMore := inner != nil && (len(enum) == 0 || !inner.HasAll(enum...))
		if isPipelineParam && allowsMore {
			c.warnf(at.Index(i).Child("value"),
				"Tekton fails the run, because %.80s allows values outside the Task's enum: give the pipeline param the same enum", param.Value.StringVal)
		}
	}
}

// checkPartialObjects warns if a PipelineRun's object param omits a key, because Tekton does not take that key from the Pipeline's default.
func (c portabilityChecker) checkPartialObjects(given crds.Params, declared crds.ParamSpecs, at *field.Path) {
	var defaults map[string]crds.ParamValue
	for i, param := range given {
		if param.Value.Type != crds.ParamTypeObject {
			continue
		}
		if defaults == nil {
			defaults = variables.Values(declared, nil)
		}
		for _, key := range slices.Sorted(maps.Keys(defaults[param.Name].ObjectVal)) {
			if _, ok := param.Value.ObjectVal[key]; !ok {
				c.warnf(at.Index(i).Child("value"), "Tekton does not take the key %.80q from the Pipeline's default: pass every key", key)
				break
			}
		}
	}
}

// checkBindingDefaults warns if $(params.NAME) in a run's workspace binding can get its value only from the Pipeline's default.
// Tekton does not use that default in a binding.
func (c portabilityChecker) checkBindingDefaults(run *crds.PipelineRunSpec, spec *crds.PipelineSpec, at *field.Path) {
	for i, binding := range run.Workspaces {
		raw, _ := json.Marshal(binding) //nolint:errchkjson // the value was decoded from JSON
		reference.Each(string(raw), func(name string) {
			v, isParam := reference.Of("params", name)
			if !isParam || runspec.HasParam(run.Params, v.Name) || !hasDefault(spec.Params, v.Name) {
				return
			}
			for _, t := range runspec.Tasks(spec) {
				binds := slices.ContainsFunc(t.Workspaces,
					func(w crds.WorkspacePipelineTaskBinding) bool { return cmp.Or(w.Workspace, w.Name) == binding.Name })
				if !binds || runspec.HasParam(slices.Concat(runspec.ParamLists(t)...), v.Name) {
					continue
				}
				if task := c.knownTask(t); task != nil && !hasDefault(task.Params, v.Name) {
					c.warnf(at.Index(i), "Tekton does not use the Pipeline's default for $(%.80s) here: pass the param to the run, or to task %q", name, t.Name)
					return
				}
			}
		})
	}
}

func hasDefault(specs crds.ParamSpecs, name string) bool {
	return slices.ContainsFunc(specs, func(p crds.ParamSpec) bool { return p.Name == name && p.Default != nil })
}
