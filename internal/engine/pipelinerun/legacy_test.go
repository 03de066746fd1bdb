package pipelinerun

import (
	"maps"
	"strings"
	"testing"

	"millrace/crds"
	"millrace/internal/engine/variables"
)

// legacyPipeline has a task for each way in which a param reaches an embedded task.
const legacyPipeline = `
    params: [{name: p}, {name: list, type: array}, {name: o, properties: {a: {}, b: {}}}]
    tasks:
    - name: string
      taskSpec:
        params: [{name: p, default: dflt}]
        steps: [{image: x, args: [$(params.p)]}]
    - name: required
      taskSpec:
        params: [{name: p}]
        steps: [{image: x, args: [$(params.p)]}]
    - name: undeclared
      taskSpec: {steps: [{image: x, args: [$(params.p), "$(params.list[*])", $(params.o.a)]}]}
    - name: passed
      params: [{name: p, value: own-$(params.p)}, {name: list, value: "$(params.list[*])"}]
      taskSpec:
        params: [{name: p, default: dflt}, {name: list, type: array, default: [d]}]
        steps: [{image: x, args: [$(params.p), "$(params.list[*])"]}]
    - name: array
      taskSpec:
        params: [{name: list, type: array, default: [d0, d1]}]
        steps: [{image: x, args: ["$(params.list[*])", "$(params.list[1])"]}]
    - name: object
      taskSpec:
        params: [{name: o, properties: {a: {}, b: {}}, default: {a: da, b: db}}]
        steps: [{image: x, args: [$(params.o.a), $(params.o.b)]}]
    - name: partial
      params: [{name: o, value: {a: own}}]
      taskSpec:
        params: [{name: o, properties: {a: {}, b: {}}, default: {a: da, b: db}}]
        steps: [{image: x, args: [$(params.o.a), $(params.o.b)]}]
    - name: unexpanded
      params: [{name: own, value: $(context.taskRun.name)}]
      taskSpec:
        params: [{name: own}, {name: p, default: dflt}, {name: q, default: $(params.p)}]
        steps: [{image: x, args: [$(params.own), $(params.q)]}]
    - name: matrix
      matrix:
        params: [{name: os, value: [linux, mac]}]
        include: [{params: [{name: os, value: mac}, {name: p, value: included}]}]
      taskSpec:
        params: [{name: os}, {name: p, default: dflt}]
        steps: [{image: x, args: [$(params.os), $(params.p)]}]
    finally:
    - name: final
      taskSpec:
        params: [{name: p, default: dflt}]
        steps: [{image: x, args: [$(params.p)]}]
`

const legacyRun = `
metadata: {name: r}
spec:
  pipelineRef: {name: deleted}
  params: [{name: p, value: from-run}, {name: list, value: [r0, r1]}, {name: o, value: {a: ra, b: rb}}]
status:
  startTime: "2026-01-01T00:00:00Z"
  conditions: [{type: Succeeded, status: Unknown, reason: Started}]
  pipelineSpec:`

// A run that an earlier release started must give its steps the same param values as that release did.
func TestRunStartedByAnEarlierReleaseKeepsItsParamValues(t *testing.T) {
	want := map[string]string{
		"string": "dflt", "required": "from-run", "undeclared": "from-run r0 r1 ra", "passed": "own-from-run r0 r1",
		"array": "d0 d1 d1", "object": "da db", "partial": "own db", "unexpanded": "$(context.taskRun.name) $(params.p)",
		"matrix-0": "linux dflt", "matrix-1": "mac included", "final": "dflt",
	}
	pipeline := legacyPipeline
	for depth := range 3 {
		w := newWorld(t, parse(t, legacyRun+pipeline))
		for w.reconcile(); len(w.pipelines) > 0; w.reconcile() {
			w = newWorld(t, w.pipelines[w.run.Name+"-inner"])
			w.config.Alpha = true
		}
		for name := range w.taskRuns {
			w.end(name, "Succeeded")
		}
		w.reconcile()
		got := map[string]string{}
		for name, run := range w.taskRuns {
			got[strings.TrimPrefix(name, w.run.Name+"-")] = stepArgs(t, run)
		}
		if !maps.Equal(got, want) {
			t.Errorf("depth %d: got %q, want %q; condition: %+v", depth, got, want, w.run.Succeeded())
		}
		pipeline = "\n    tasks:\n    - name: inner\n      pipelineSpec:" + strings.ReplaceAll(pipeline, "\n", "\n    ")
	}
}

// stepArgs returns the first step's args after the variable substitution that the TaskRun reconciler would apply.
func stepArgs(t *testing.T, run *crds.TaskRun) string {
	t.Helper()
	spec, err := variables.Unseal(&run.ObjectMeta, run.Spec)
	if err != nil {
		t.Fatal(err)
	}
	params, others := variables.New().Marked(), variables.New()
	values, err := variables.Resolve(spec.TaskSpec.Params, spec.Params, params.Budget)
	if err != nil {
		t.Fatal(err)
	}
	params.SetParams(values)
	others.Strings["context.taskRun.name"] = run.Name
	args := params.Param(crds.NewArray(spec.TaskSpec.Steps[0].Args...)).ArrayVal
	return others.Text(strings.Join(args, " "))
}
