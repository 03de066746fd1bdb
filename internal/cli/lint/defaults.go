package lint

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/engine/variables"
)

// checkParamDefaults warns of each default of a Task that ignores what a run passes for the param to which the default refers.
// The defaults of a Pipeline or a StepAction get the passed value.
func checkParamDefaults(o *Object) {
	at := field.NewPath("spec")
	switch v := o.Typed.(type) {
	case *crds.Task:
		checkTaskDefaults(o, &v.Spec, at)
		checkUndeclaredInDefaults(o, v.Spec.Params, at)
	case *crds.TaskRun:
		checkTaskDefaults(o, v.Spec.TaskSpec, at.Child("taskSpec"))
	case *crds.Pipeline:
		checkEmbeddedDefaults(o, &v.Spec, at)
	case *crds.PipelineRun:
		checkEmbeddedDefaults(o, v.Spec.PipelineSpec, at.Child("pipelineSpec"))
	}
}

func checkEmbeddedDefaults(o *Object, spec *crds.PipelineSpec, at *field.Path) {
	if spec == nil {
		return
	}
	eachTask(spec, at, func(t *crds.PipelineTask, at *field.Path) {
		if t.TaskSpec != nil {
			checkTaskDefaults(o, &t.TaskSpec.TaskSpec, at.Child("taskSpec"))
		}
		checkEmbeddedDefaults(o, t.PipelineSpec, at.Child("pipelineSpec"))
	})
}

func checkTaskDefaults(o *Object, spec *crds.TaskSpec, at *field.Path) {
	if spec == nil {
		return
	}
	_, references := variables.PinTaskDefaults(spec.Params, variables.NewBudget())
	for _, i := range slices.Sorted(maps.Keys(references)) {
		o.report(ruleParamDefault, Warning, at.Child("params").Index(i).Child("default").String(), fmt.Sprintf(
			"$(%.80[1]s) gives that param's default here, even if a run passes another value: remove this default, or use $(%.80[1]s) in the steps",
			references[i]))
	}
}

// checkUndeclaredInDefaults warns of a default that names a param which its Task lacks. An embedded task may get that param from its run.
func checkUndeclaredInDefaults(o *Object, params crds.ParamSpecs, at *field.Path) {
	for i, param := range params {
		if param.Default == nil {
			continue
		}
		for _, name := range variables.ParamReferences(param.Default.StringVal) {
			declares := func(p crds.ParamSpec) bool {
				rest, ok := strings.CutPrefix(name, "params."+p.Name)
				endsName := rest == "" || rest[0] == '.' || rest[0] == '['
				return ok && endsName
			}
			if !slices.ContainsFunc(params, declares) {
				o.report(ruleParamDefault, Warning, at.Child("params").Index(i).Child("default").String(),
					fmt.Sprintf("$(%.80s) names no param of this Task, so steps get it as text: correct the name, or declare the param", name))
			}
		}
	}
}
