package check

import (
	"fmt"
	"slices"

	"millrace/crds"
	"millrace/internal/api/reference"
	"millrace/internal/engine/pipelinerun/matrix"
	"millrace/internal/engine/pipelinerun/scope"
	"millrace/internal/engine/variables"
	"millrace/internal/formats/runwarning"
)

// IgnoredValues returns a warning for each default of an embedded task that lacks the Pipeline's value of the param to which it refers.
// That value reaches the steps without being passed, so the TaskRun cannot tell.
func IgnoredValues(s *scope.Scope, written *crds.PipelineSpec) (warnings []runwarning.Warning) {
	for _, t := range slices.Concat(written.Tasks, written.Finally) {
		if t.TaskSpec == nil {
			continue
		}
		specs, references := variables.PinTaskDefaults(t.TaskSpec.Params, variables.NewBudget())
		for i, param := range t.TaskSpec.Params {
			name, pinned := references[i]
			if !pinned || !s.Vars.Known(name) || s.Vars.Known("params."+param.Name) {
				continue
			}
			other, _ := reference.Of("params", name)
			isEither := func(p crds.Param) bool { return p.Name == param.Name || p.Name == other.Name }
			if !slices.ContainsFunc(slices.Concat(t.Params, matrix.Placeholders(t.Matrix)), isEither) &&
				variables.Plain(s.Vars.Text(param.Default.StringVal)) != variables.Plain(specs[i].Default.StringVal) {
				message := fmt.Sprintf("task %q: %s", t.Name, variables.DescribePinned(param.Name, name))
				warnings = append(warnings, runwarning.Warning{Reason: runwarning.ParamValueIgnored, Message: message})
			}
		}
	}
	return warnings
}
