package defaulting

import (
	"cmp"

	"millrace/crds"
)

// Task fills in the unset fields of a Task's spec, in place.
func (d Defaults) Task(task *crds.Task) { d.TaskSpec(&task.Spec) }

// TaskSpec applies defaults to a standalone or embedded task spec.
func (d Defaults) TaskSpec(spec *crds.TaskSpec) {
	defaultParams(spec.Params)
	for i := range spec.Steps {
		step := &spec.Steps[i]
		if step.Ref != nil {
			d.defaultResolver(step.Ref.Name, &step.Ref.ResolverRef)
		}
		// Do not default the type of a step's results, because a result without a type is parsed as
		// JSON.
	}
	for i := range spec.Results {
		result := &spec.Results[i]
		result.Type = resultType(result.Type, result.Properties)
		defaultProperties(result.Properties)
	}
}

// StepAction fills in the unset types of a StepAction's params and results, in place.
func (d Defaults) StepAction(action *crds.StepAction) {
	defaultParams(action.Spec.Params)
	defaultStepResults(action.Spec.Results)
}

func defaultStepResults(results []crds.StepResult) {
	for i := range results {
		results[i].Type = resultType(results[i].Type, results[i].Properties)
		defaultProperties(results[i].Properties)
	}
}

func defaultParams(specs crds.ParamSpecs) {
	for i := range specs {
		specs[i].Type = ParamType(specs[i])
		defaultProperties(specs[i].Properties)
	}
}

func defaultProperties(specs map[string]crds.PropertySpec) {
	for key, property := range specs {
		if property.Type == "" {
			property.Type = crds.ParamTypeString
			specs[key] = property
		}
	}
}

// ParamType returns a param's declared type, or infers it from its properties or default.
func ParamType(spec crds.ParamSpec) crds.ParamType {
	switch {
	case spec.Type != "":
		return spec.Type
	case spec.Properties != nil:
		return crds.ParamTypeObject
	case spec.Default != nil:
		return ValueType(*spec.Default)
	default:
		return crds.ParamTypeString
	}
}

// ValueType returns a value's type, which is string if unset.
func ValueType(value crds.ParamValue) crds.ParamType {
	return cmp.Or(value.Type, crds.ParamTypeString)
}

func resultType(declared crds.ParamType, properties map[string]crds.PropertySpec) crds.ParamType {
	return ParamType(crds.ParamSpec{Type: declared, Properties: properties})
}
