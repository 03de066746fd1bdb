package taskspec

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/api/reference"
	"millrace/internal/engine/variables"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/runwarning"
)

// StaleReferences returns a warning for each reference to a missing param, key or element that Resolve accepts in a step's
// when expressions or params.
func StaleReferences(run *crds.TaskRun, task *crds.Task, actions Actions) []runwarning.Warning {
	if !slices.ContainsFunc(Written(run, task).Steps, mayHaveUnusedReference) {
		return nil
	}
	marked, err := variables.Unseal(&run.ObjectMeta, run.Spec)
	if err != nil {
		return nil
	}
	spec := marked.TaskSpec
	if task != nil {
		spec = &task.Spec
	}
	_, warnings := excuseStaleReferences(spec, RunVariables(run, spec), actions)
	return warnings
}

func mayHaveUnusedReference(step crds.Step) bool { return len(step.When)+len(step.Params) > 0 }

// excuseStaleReferences returns spec with its harmless stale references turned into plain text, so that they do not fail the run.
func excuseStaleReferences(spec *crds.TaskSpec, params variables.Set, actions Actions) (*crds.TaskSpec, []runwarning.Warning) {
	if !slices.ContainsFunc(spec.Steps, mayHaveUnusedReference) {
		return spec, nil
	}
	e, out := staleExcuser{params: params}, *spec
	out.Steps = slices.Clone(spec.Steps)
	for i := range out.Steps {
		step := &out.Steps[i]
		e.step, step.When, step.Params = layout.StepName(*step, i), slices.Clone(step.When), slices.Clone(step.Params)
		for j := range step.When {
			e.excuseGuard(&step.When[j])
		}
		if action := actions[ActionKey(*step, i)].Action; action != nil {
			for j := range step.Params {
				e.excuseParam(&step.Params[j], action.Spec)
			}
		}
	}
	return &out, e.warnings
}

// A staleExcuser rewrites the fields of one step at a time.
type staleExcuser struct {
	params   variables.Set
	step     string
	warnings []runwarning.Warning
}

// excuseGuard lets a stale reference match nothing, if the operator is "in". Then it cannot make the step run, as it would with "notin".
// If both sides have one, they could match each other.
func (e *staleExcuser) excuseGuard(w *crds.WhenExpression) {
	if w.Operator != crds.WhenIn || e.isStale(crds.NewString(w.Input)) == e.isStale(crds.NewArray(w.Values...)) {
		return
	}
	const effect = "in a when expression, where it matches nothing"
	w.Input, w.Values = e.excuse(w.Input, effect), slices.Clone(w.Values)
	for i, value := range w.Values {
		w.Values[i] = e.excuse(value, effect)
	}
}

// excuseParam accepts the stale references in a param that the StepAction does not use.
func (e *staleExcuser) excuseParam(p *crds.Param, action crds.StepActionSpec) {
	if !e.isStale(p.Value) || usesParam(action, p.Name) {
		return
	}
	const effect = "in a value that its StepAction does not use"
	v := &p.Value
	v.StringVal, v.ArrayVal, v.ObjectVal = e.excuse(v.StringVal, effect), slices.Clone(v.ArrayVal), maps.Clone(v.ObjectVal)
	for i, element := range v.ArrayVal {
		v.ArrayVal[i] = e.excuse(element, effect)
	}
	for _, key := range slices.Sorted(maps.Keys(v.ObjectVal)) {
		v.ObjectVal[key] = e.excuse(v.ObjectVal[key], effect)
	}
}

func usesParam(action crds.StepActionSpec, param string) bool {
	raw, err := json.Marshal(action)
	var names []string
	reference.Each(strings.ReplaceAll(string(raw), `\"`, `"`), func(name string) { names = append(names, name) })
	return err != nil || variables.ParamNames(names)[param]
}

func (e *staleExcuser) isStale(value crds.ParamValue) (stale bool) {
	reference.EachOf(value, func(name string) { stale = stale || e.params.IsStaleParam(name) })
	return stale
}

func (e *staleExcuser) excuse(text, effect string) string {
	out := text
	reference.Each(text, func(name string) {
		if written := "$(" + name + ")"; e.params.IsStaleParam(name) {
			out = strings.ReplaceAll(out, written, variables.Literal(written))
			message := fmt.Sprintf("step %q refers to the non-existent variable %s %s; %s", e.step, written, effect, e.params.FixForStaleParam(name))
			e.warnings = append(e.warnings, runwarning.Warning{Reason: runwarning.StaleReference, Message: variables.Plain(message)})
		}
	})
	return out
}
