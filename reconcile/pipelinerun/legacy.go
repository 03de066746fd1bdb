package pipelinerun

import (
	"slices"

	"millrace/crds"
	"millrace/reconcile/variables"
)

// annotationSubstituted is in the status of a running PipelineRun whose
// status.pipelineSpec has its params substituted. It is removed on completion.
const annotationSubstituted = "millrace.dev/substituted"

// annotationLegacyParams is on a nested PipelineRun whose parent has legacy params.
const annotationLegacyParams = "millrace.dev/legacy-params"

// isLegacy reports whether a release that stored status.pipelineSpec unsubstituted
// started the run. Such a run keeps that release's param values, matrix combinations,
// child names, workspace paths and child timeouts. Changing them halfway could repeat
// a task or hide the files that an earlier task wrote.
func isLegacy(run *crds.PipelineRun) bool {
	return run.Status.PipelineSpec != nil && run.Status.Annotations[annotationSubstituted] == ""
}

// hasLegacyParams reports whether the run is a legacy run or is nested in one. A nested
// run that starts after the upgrade must get the same values as one that started before.
func hasLegacyParams(run *crds.PipelineRun) bool {
	return isLegacy(run) || isChild(run) && run.Annotations[annotationLegacyParams] != ""
}

// legacyValues returns the params of a legacy run, whose values are never expanded.
func legacyValues(specs crds.ParamSpecs, given crds.Params) map[string]crds.ParamValue {
	values := variables.Values(specs, given)
	for name, value := range values {
		if anyString(value, hasVariables) {
			values[name] = variables.LiteralValue(value)
		}
	}
	return values
}

// legacyTaskParams returns the params of a legacy run's TaskRun. An embedded task's default
// overrides the pipeline's param, so it is passed explicitly. No value is expanded again.
func legacyTaskParams(t *task, own crds.Params) crds.Params {
	var declared crds.ParamSpecs
	if t.TaskSpec != nil {
		declared = t.TaskSpec.Params
	}
	values, params := variables.Values(declared, own), slices.Clone(own)
	given := keyed(own, func(p crds.Param) string { return p.Name })
	for _, spec := range declared {
		if _, ok := given[spec.Name]; !ok && spec.Default != nil {
			params = append(params, crds.Param{Name: spec.Name})
		}
	}
	for i, param := range params {
		value := values[param.Name]
		if anyString(value, hasVariables) {
			value = variables.LiteralValue(variables.PlainValue(value))
		}
		params[i].Value = value
	}
	return params
}
