package pipelinerun

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"millrace/crds"
	"millrace/reconcile/variables"
)

// loadVariables computes the variables that all tasks share: params, context and
// workspace bindings. Results are added when a task needs them.
func (d *decision) loadVariables() (err error) {
	if d.runSpec, err = variables.Unseal(&d.Run.ObjectMeta, d.Run.Spec); err != nil {
		return err
	}
	d.vars = d.contextVariables()
	if hasLegacyParams(d.Run) {
		d.values = legacyValues(d.spec.Params, d.Run.Spec.Params)
	} else if d.values, err = variables.Resolve(d.spec.Params, d.runSpec.Params, d.vars.Budget); err != nil {
		return err
	}
	d.values = expandValues(d.vars, d.values)
	d.vars.SetParams(d.values)
	return d.vars.Overspent()
}

// contextVariables returns the variables that are known at the start and are not params.
func (d *decision) contextVariables() variables.Set {
	v := variables.New()
	maps.Copy(v.Strings, contextStrings(d.Run, pipelineName(d.Run)))
	for _, w := range d.spec.Workspaces {
		v.Strings["workspaces."+w.Name+".bound"] = "false"
	}
	for _, b := range d.Run.Spec.Workspaces {
		v.Strings["workspaces."+b.Name+".bound"] = "true"
	}
	return v
}

func contextStrings(pr *crds.PipelineRun, pipeline string) map[string]string {
	name, uid := origin(pr)
	return map[string]string{
		"context.pipelineRun.name":      name,
		"context.pipelineRun.namespace": pr.Namespace,
		"context.pipelineRun.uid":       string(uid),
		"context.pipeline.name":         pipeline,
	}
}

// of are the variables of one task: those of all, and how often it is tried again.
func (d *decision) of(t *task) variables.Set {
	d.vars.Strings["context.pipelineTask.retries"] = strconv.Itoa(t.Retries)
	return d.vars
}

// expandValues returns the values with the variables of v replaced once.
func expandValues(v variables.Set, values map[string]crds.ParamValue) map[string]crds.ParamValue {
	out := maps.Clone(values)
	for name, value := range values {
		if anyString(value, hasVariables) {
			out[name] = v.Marked().Param(value)
		}
	}
	return out
}

// expandParams returns the params with the variables of v replaced once.
func expandParams(v variables.Set, params crds.Params) crds.Params {
	out := slices.Clone(params)
	for i := range out {
		out[i].Value = v.Param(out[i].Value)
	}
	return out
}

// childParams returns the params of one child, those of its matrix combination first.
func childParams(v variables.Set, t *task, c combination) crds.Params {
	return slices.Concat(c.params, expandParams(v, t.Params))
}

// anyString reports whether match holds for a string, element or key of the value.
func anyString(value crds.ParamValue, match func(string) bool) bool {
	for _, s := range value.ObjectVal {
		if match(s) {
			return true
		}
	}
	return match(value.StringVal) || slices.ContainsFunc(value.ArrayVal, match)
}

func hasParamReference(s string) bool {
	return strings.Contains(s, "$(params") || strings.Contains(s, "$(inputs.params")
}

func hasResultText(s string) bool { return variables.Plain(s) != s }
