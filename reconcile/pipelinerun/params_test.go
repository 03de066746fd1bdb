package pipelinerun

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"millrace/crds"
	"millrace/reconcile/pipelinerun/internal/expand"
	"millrace/reconcile/variables"
)

// Each case checks the script in status.pipelineSpec and in the child.
func TestParamsAreSubstituted(t *testing.T) {
	for name, c := range map[string]struct{ run, pipeline, task, embedded, script, want string }{
		"run beats embedded default":      {run: "{name: p, value: staging}", embedded: "{name: p, default: production}", want: "staging"},
		"pipeline beats embedded default": {pipeline: "{name: p, default: outer}", embedded: "{name: p, default: inner}", want: "outer"},
		"pipeline task beats run":         {run: "{name: p, value: run}", task: "{name: p, value: $(params.p)-task}", want: "run-task"},
		"default refers to params": {run: "{name: r, value: a}",
			pipeline: "{name: p, default: $(params.q)/c}, {name: q, default: $(params.r)/b}", want: "a/b/c"},
		"context in a value": {run: "{name: p, value: $(context.pipelineRun.name)-$(context.taskRun.name)}", want: "run-$(context.taskRun.name)"},
		"object keys merge": {run: "{name: p, value: {a: run, b: run}}", task: "{name: p, value: {a: task}}",
			script: "$(params.p.a) $(params.p.b)", want: "task run"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, parse(t, fmt.Sprintf(`
metadata: {name: run}
spec:
  params: [%s]
  pipelineSpec:
    params: [%s]
    tasks: [{name: a, params: [%s], taskSpec: {params: [%s], steps: [{image: x, script: %q}]}}]
`, c.run, c.pipeline, c.task, c.embedded, cmp.Or(c.script, "$(params.p)"))))
			w.reconcile()
			stored, child := w.run.Status.PipelineSpec.Tasks[0].TaskSpec.Steps[0].Script, w.taskRuns["run-a"].Spec.TaskSpec.Steps[0].Script
			if stored != c.want || child != c.want {
				t.Errorf("stored %q, child %q, want %q", stored, child, c.want)
			}
		})
	}
}

func TestErrorNamesTheInvalidParamDefault(t *testing.T) {
	for params, want := range map[string]string{
		"{name: a, default: $(params.b)}, {name: b, default: $(params.a)}": "a -> b -> a",
		"{name: a, default: $(params.b)}":                                  `param "a" references undefined param "params.b"`,
	} {
		w := newWorld(t, parse(t, "metadata: {name: run}\nspec: {pipelineSpec: {params: ["+params+"], tasks: [{name: a, taskSpec: {steps: [{image: x}]}}]}}"))
		w.reconcile()
		if got := w.run.Succeeded(); got.Reason != "PipelineValidationFailed" || !strings.Contains(got.Message, want) || len(w.created) > 0 {
			t.Errorf("%s: condition %+v, children %v", params, got, w.created)
		}
	}
}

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
		synctest.Test(t, func(t *testing.T) {
			cl := newCluster(t, fmt.Sprintf(`
apiVersion: tekton.dev/v1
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
			cl.settleAll()
			cl.patch(crds.ResourceTaskRuns, "run-a", fmt.Sprintf(`{"status":{"results":[{"name":"r","type":"string","value":%q}]}}`, c.value))
			cl.setCondition("run-a", "True", "Succeeded")
			cl.settleAll()
			v := variables.New().With(map[string]string{"params.secret": "hidden", "workspaces.w.path": "/w", "credentials.path": "/creds"})
			for _, name := range []string{"run-script", "run-param", "run-matrix", "run-nested-t"} {
				run := cl.taskRun(name)
				spec := must(variables.Unseal(&run.ObjectMeta, run.Spec))
				got := v.Text(spec.TaskSpec.Steps[0].Script + variables.Values(nil, spec.Params)["p"].StringVal)
				if want := "/creds " + strings.ReplaceAll(c.template, result, c.value); got != want || expand.HasResultText(text(run)) {
					t.Errorf("%s: got %q, want %q; stored as %s", name, got, want, text(run))
				}
			}
		})
	}
}

func TestResolverParamsAreSubstituted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, pipelineOfOne("p", "{name: a, taskSpec: {steps: [{image: x}]}}"), `
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: run}
spec:
  params: [{name: which, value: p}]
  pipelineRef:
    resolver: cluster
    params: [{name: kind, value: pipeline}, {name: name, value: $(params.which)}, {name: namespace, value: $(context.pipelineRun.namespace)}]
`)
		c.settleAll()
		c.setCondition("run-a", "True", "Succeeded")
		c.settleAll()
		if run := c.run(); run.Succeeded().Status != "True" || run.Labels[crds.LabelPipeline] != "p" || len(run.Status.Annotations) > 0 {
			t.Errorf("got %s", text(run))
		}
	})
}

func TestCustomRunJSONResultIsAnArrayInParamsButAStringInPipelineResults(t *testing.T) {
	w := newWorld(t, parse(t, `
metadata: {name: run}
spec:
  pipelineSpec:
    results: [{name: out, value: $(tasks.a.results.r)}]
    tasks:
    - {name: a, taskRef: {apiVersion: example.dev/v1, kind: List}}
    - {name: b, params: [{name: p, value: "$(tasks.a.results.r[*])"}], taskSpec: {steps: [{image: x}]}}
`))
	w.reconcile()
	w.end("run-a", "Succeeded", crds.TaskRunResult{Name: "r", Value: crds.NewString(`["p","q"]`)})
	w.reconcile()
	w.end("run-b", "Succeeded")
	w.reconcile()
	param, result := w.taskRuns["run-b"].Spec.Params[0].Value, w.run.Status.Results[0].Value
	if !slices.Equal(param.ArrayVal, []string{"p", "q"}) || result.StringVal != `["p","q"]` {
		t.Errorf("param %s, pipeline result %s", text(param), text(result))
	}
}

func TestVariableInARunParamValueIsExpandedOnlyWithPipelineRef(t *testing.T) {
	const task = "params: [{name: v, value: $(params.p)}], taskSpec: {steps: [{image: x}]}"
	for referenced, want := range map[bool]string{false: "$(params.q)", true: "other"} {
		w := newWorld(t, parse(t, `
metadata: {name: run}
spec:
  params: [{name: p, value: $(params.q)}, {name: q, value: other}]
  pipelineSpec: {tasks: [{name: a, `+task+`}, {name: b, runAfter: [a], `+task+`}]}
`))
		if spec := &w.run.Spec; referenced {
			w.pipeline = &crds.Pipeline{Spec: *spec.PipelineSpec}
			spec.PipelineRef, spec.PipelineSpec = &crds.PipelineRef{Name: "p"}, nil
		}
		w.reconcile()
		w.end("run-a", "Succeeded")
		w.reconcile()
		first, later := w.taskRuns["run-a"].Spec.Params[0].Value.StringVal, w.taskRuns["run-b"].Spec.Params[0].Value.StringVal
		if first != "$(params.q)" || later != want {
			t.Errorf("referenced=%t: first task got %q; later task got %q, want %q", referenced, first, later, want)
		}
	}
}

// As in Tekton, a when expression does not substitute $(context.pipelineTask.retries). In particular,
// it never gets the value of the task that was planned before it.
func TestWhenExpressionDoesNotGetAnotherTasksRetryCount(t *testing.T) {
	c := newCluster(t, `{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: run}, spec: {pipelineSpec: {tasks: [
		{name: a, retries: 7, matrix: {params: [{name: m, value: [u]}]}, taskSpec: {steps: [{image: busybox, script: "echo $(context.pipelineTask.retries)"}]}},
		{name: b, when: [{input: "$(context.pipelineTask.retries)", operator: in, values: ["7"]}], taskSpec: {steps: [{image: busybox}]}}]}}}`)
	c.settle(nil)
	skipped := c.run().Status.SkippedTasks
	if len(skipped) != 1 || skipped[0].WhenExpressions[0].Input != "$(context.pipelineTask.retries)" {
		t.Errorf("skippedTasks = %+v, want task b with its input unchanged", skipped)
	}
	if script := c.taskRun("run-a").Spec.TaskSpec.Steps[0].Script; script != "echo 7" {
		t.Errorf("task a's script = %q, want echo 7", script)
	}
}
