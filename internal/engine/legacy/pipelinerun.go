// Package legacy holds the rules for runs that an earlier release of Millrace started. Such a run keeps the rules of
// that release, because changing them halfway could repeat a task or hide its files.
package legacy

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/api/graph"
	"millrace/internal/engine/pipelinerun/expand"
	"millrace/internal/engine/variables"
)

// IsUnsubstituted reports whether a release that stored status.pipelineSpec unsubstituted has started the run. The run keeps these rules:
//   - The shortened name of a matrix child may lack its index.
//   - A child without a timeout gets that of the pipeline.
//   - A subPath is confined to its workspace, instead of being rejected.
//   - An embedded task gets every bound workspace that it declares or mentions, and an unbound one is no error.
//   - Those of [HasOldParams].
func IsUnsubstituted(run *crds.PipelineRun) bool {
	return run.Status.PipelineSpec != nil && run.Status.Annotations[crds.StatusSubstituted] == ""
}

// HasOldParams reports whether the run [IsUnsubstituted] or is nested in such a run, because a nested run must get the
// same values whether it starts before or after the upgrade. The run keeps these rules:
//   - Its params are [ParamValues], and those of its embedded tasks are [TaskParams].
//   - A matrix include that matches no combination can be extended by later includes.
//   - The results of a matrix are in the order of its children, not of their names.
func HasOldParams(run *crds.PipelineRun) bool {
	owner := metav1.GetControllerOfNoCopy(run)
	isNested := owner != nil && owner.Kind == crds.KindPipelineRun
	return IsUnsubstituted(run) || isNested && run.Annotations[crds.AnnotationLegacyParams] != ""
}

// ParamValues returns the params of a run that an older release started. Variables in the
// values stay literal text.
func ParamValues(specs crds.ParamSpecs, given crds.Params) map[string]crds.ParamValue {
	values := variables.Values(specs, given)
	for name, value := range values {
		if expand.AnyString(value, expand.HasVariables) {
			values[name] = variables.LiteralValue(value)
		}
	}
	return values
}

// TaskParams returns a TaskRun's params if an older release started the PipelineRun. There,
// an embedded task's default overrides the pipeline's param, and values are not expanded again.
func TaskParams(t *graph.Node, taskParams crds.Params) crds.Params {
	var declared crds.ParamSpecs
	if t.TaskSpec != nil {
		declared = t.TaskSpec.Params
	}
	values, params := variables.Values(declared, taskParams), slices.Clone(taskParams)
	for _, spec := range declared {
		if spec.Default != nil && !slices.ContainsFunc(taskParams, func(p crds.Param) bool { return p.Name == spec.Name }) {
			params = append(params, crds.Param{Name: spec.Name})
		}
	}
	for i, param := range params {
		value := values[param.Name]
		if expand.AnyString(value, expand.HasVariables) {
			value = variables.LiteralValue(variables.PlainValue(value))
		}
		params[i].Value = value
	}
	return params
}

// HasOwnFlags reports whether the feature flags in a run's provenance come from an older Millrace, and not from Tekton.
func HasOwnFlags(flags map[string]any) bool {
	_, ok := flags["keepPodOnCancel"] // Tekton names this flag enableKeepPodOnCancel
	return ok
}

// OmitsLostFiles reports whether a nested run that has no record of workspace problems may still have lost files.
// Its release stored the digests, but left the losses in the run's children.
func OmitsLostFiles(run *crds.PipelineRun) bool {
	return run.Annotations[crds.AnnotationWorkspaceInputs] != "" && run.Status.Annotations[crds.StatusWorkspaceOutputs] != ""
}
