package pipelinerun

// These tests substitute variables in a child as the TaskRun reconciler would.

import (
	"fmt"
	"strings"
	"testing"

	"millrace/internal/engine/pipelinerun/expand"
	"millrace/internal/engine/variables"
)

// Guarantee 2: results are never expanded.
// A result value must not be interpreted as a $(...) reference, either alone or joined with the surrounding text.
// References that the pipeline's author wrote in the same string are still expanded.
func TestVariableReferencesInsideResultValuesAreNotExpanded(t *testing.T) {
	const result = "$(tasks.a.results.r)"
	for _, c := range []struct{ template, value string }{
		{result, "$(params.secret) $(context.pipelineRun.name) $(workspaces.w.path) " + result},
		{"$(" + result + ")", "params.secret"},
		{"$" + result, "(params.secret)"},
		{result + "(params.secret)", "$"},
		{result + result, "(params.secret)$"},
	} {
		h := newHarness(t, fmt.Sprintf(`
kind: PipelineRun
metadata: {name: run}
spec:
  params: [{name: secret, value: hidden}]
  pipelineSpec:
    tasks:
    - {name: a, taskSpec: {results: [{name: r}], steps: [{image: x}]}}
    - {name: script, taskSpec: {steps: [{image: x, script: %[1]q}]}}
    - {name: param, params: [{name: p, value: %[1]q}], taskSpec: {steps: [{image: x}]}}
    - {name: matrix, matrix: {params: [{name: p, value: [%[1]q]}]}, taskSpec: {steps: [{image: x}]}}
    - name: nested
      params: [{name: p, value: %[1]q}, {name: secret, value: hidden}]
      pipelineSpec:
        params: [{name: p}, {name: q, default: $(params.p)}]
        tasks: [{name: t, taskSpec: {steps: [{image: x, script: $(params.q)}]}}]
`, "$(credentials.path) "+c.template))
		h.Do("reconcile")
		h.Do(fmt.Sprintf("complete taskrun run-a\nresults: [{name: r, type: string, value: %q}]", c.value))
		h.Do("reconcile")
		v := variables.New().With(map[string]string{"params.secret": "hidden", "workspaces.w.path": "/w", "credentials.path": "/creds"})
		for _, name := range []string{"run-script", "run-param", "run-matrix", "run-nested-t"} {
			run := h.taskRun(name)
			spec := must(variables.Unseal(&run.ObjectMeta, run.Spec))
			got := v.Text(spec.TaskSpec.Steps[0].Script + variables.Values(nil, spec.Params)["p"].StringVal)
			if want := "/creds " + strings.ReplaceAll(c.template, result, c.value); got != want || expand.HasResultText(text(run)) {
				t.Errorf("%s: got %q, want %q; stored as %s", name, got, want, text(run))
			}
		}
	}
}

// A workspace binding refers to a param. The parent run passes its Pipeline's default to the nested run in an annotation.
// The default applies only if neither the nested Pipeline nor its task has a value for the param.
func TestNestedPipelineWorkspaceBindingsUseTheParentsParamDefaults(t *testing.T) {
	for name, c := range map[string]struct{ nested, task, want string }{
		"outer default":  {want: "outer"},
		"nested default": {nested: "{name: p, default: nested}", want: "nested"},
		"inner task":     {task: "{name: p, value: task}", want: "task"},
		"both":           {nested: "{name: p, default: nested}", task: "{name: p, value: task}", want: "task"},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHarness(t, fmt.Sprintf(`
kind: PipelineRun
metadata: {name: run}
spec:
  workspaces: [{name: w, configMap: {name: $(params.p)}}]
  pipelineSpec:
    params: [{name: p, default: outer}]
    workspaces: [{name: w}]
    tasks:
    - name: a
      workspaces: [{name: w}]
      pipelineSpec:
        params: [%s]
        workspaces: [{name: w}]
        tasks: [{name: b, params: [%s], workspaces: [{name: w}], taskSpec: {steps: [{image: x}]}}]
`, c.nested, c.task))
			h.Do("reconcile")
			run, v := h.taskRun("run-a-b"), variables.New()
			v.SetParams(variables.Values(nil, run.Spec.Params))
			bindings, err := variables.ApplyBindingDefaults(run.Annotations, v, run.Spec.Workspaces)
			if err != nil || v.Text(bindings[0].ConfigMap.Name) != c.want {
				t.Errorf("got %+v, %v; want the ConfigMap %q", bindings[0].ConfigMap, err, c.want)
			}
		})
	}
}
