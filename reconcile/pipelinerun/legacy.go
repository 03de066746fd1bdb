package pipelinerun

import (
	"millrace/crds"
	"millrace/reconcile/variables"
)

// annotationSubstituted is in the status of a running PipelineRun whose
// status.pipelineSpec has its params substituted. It is removed on completion.
const annotationSubstituted = "millrace.dev/substituted"

// isLegacy reports whether a release that stored status.pipelineSpec unsubstituted
// started the run. Such a run keeps that release's param values, matrix combinations,
// child names, workspace paths and child timeouts. Changing them halfway could repeat
// a task or hide the files that an earlier task wrote.
func isLegacy(run *crds.PipelineRun) bool {
	return run.Status.PipelineSpec != nil && run.Status.Annotations[annotationSubstituted] == ""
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
