package pipelinerun

import (
	"reflect"
	"slices"
	"testing"

	"millrace/crds"
)

func TestFinallyRunsAfterAnOutOfRangeOrMistypedResultReference(t *testing.T) {
	const (
		pastEnd = `False PipelineValidationFailed: Tasks Completed: 3 (Failed: 0, Cancelled 0), Skipped: 0, Failed Validation: 1 ` +
			`(task "b" refers to $(tasks.a.results.l[1]), which is out of bound of size 1)`
		mistyped = `Validation failed for pipelinerun r with error invalid input params for task b: param types don't match the user-specified type: [p]; `
		asArray  = "$(tasks.a.results.l[*]) has the type array"
		skipped  = "True Completed: Tasks Completed: 3 (Failed: 0, Cancelled 0), Skipped: 1"
		never    = "when: [{input: x, operator: in, values: [z]}], "
		step     = `steps: [{image: x}]`
	)
	consumer := func(fields, value, paramType string) string {
		return `{name: b, ` + fields + `params: [{name: p, value: "` + value + `"}], taskSpec: {params: [{name: p, type: ` + paramType + `}], ` + step + `}}`
	}
	for name, c := range map[string]struct{ task, finally, status, want string }{
		"past the end":            {task: consumer("", "$(tasks.a.results.l[1])", "string"), status: "Failed", want: pastEnd},
		"before the task's turn":  {task: consumer("runAfter: [slow], ", "$(tasks.a.results.l[1])", "string"), status: "Failed", want: pastEnd},
		"past the end, ignored":   {task: consumer("onError: continue, ", "$(tasks.a.results.l[1])", "string"), status: "Completed", want: skipped},
		"past the end, guarded":   {task: consumer(never, "$(tasks.a.results.l[1])", "string"), status: "Completed", want: skipped},
		"past the end in finally": {finally: consumer("", "$(tasks.a.results.l[1])", "string"), status: "Succeeded", want: skipped},
		"array to a string param": {task: consumer("", "$(tasks.a.results.l[*])", "string"), status: "Failed",
			want: "False PipelineValidationFailed: " + mistyped + asArray},
		"string to an array param": {task: consumer("", "$(tasks.a.results.s)", "array"), status: "Failed",
			want: "False PipelineValidationFailed: " + mistyped + "$(tasks.a.results.s) has the type string"},
		"wrong type, guarded": {task: consumer(never, "$(tasks.a.results.l[*])", "string"), status: "Completed", want: skipped},
		"wrong type in finally": {finally: consumer("", "$(tasks.a.results.l[*])", "string"),
			status: "Succeeded", want: "False PipelineValidationFailed: " + mistyped + asArray},
		"wrong type, ignored": {
			task: consumer("onError: continue, ", "$(tasks.a.results.l[*])", "string"), status: "Failed",
			want: "True Succeeded: Tasks Completed: 4 (Failed: 1 (Ignored: 1), Cancelled 0), Skipped: 0; " + mistyped + asArray,
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := worldOf(t, `
pipelineSpec:
  tasks: [{name: a, taskSpec: {results: [{name: l, type: array}, {name: s}], `+step+`}}, {name: slow, taskSpec: {`+step+`}}, `+c.task+`]
  finally: [{name: f, params: [{name: status, value: $(tasks.status)}], taskSpec: {`+step+`}}, `+c.finally+`]`)
			w.reconcile()
			w.end("r-a", "Succeeded", crds.TaskRunResult{Name: "l", Value: crds.NewArray("x")}, crds.TaskRunResult{Name: "s", Value: crds.NewString("x")})
			for _, child := range []string{"r-slow", "r-f"} {
				w.reconcile()
				w.reconcile() // recording a rejected task takes an extra reconcile
				w.end(child, "Succeeded")
			}
			w.reconcile()
			w.wantCondition(c.want)
			wantText(t, w.taskRuns["r-f"].Spec.Params[0].Value.StringVal, c.status)
			if !slices.Equal(w.created, []string{"r-a", "r-slow", "r-f"}) || len(w.cancelled) > 0 {
				t.Errorf("created %v and cancelled %v; want r-a, r-slow and r-f, and no cancellation", w.created, w.cancelled)
			}
		})
	}
}

func TestIndexIntoAMissingResultSkipsAFinallyTask(t *testing.T) {
	w := worldOf(t, `
pipelineSpec:
  tasks: [{name: a, taskSpec: {results: [{name: l, type: array}], steps: [{image: x}]}}]
  finally: [{name: f, params: [{name: p, value: "$(tasks.a.results.l[3])"}], taskSpec: {params: [{name: p}], steps: [{image: x}]}}]`)
	w.reconcile()
	w.end("r-a", "Succeeded")
	w.reconcile()
	w.wantCondition("True Completed: Tasks Completed: 1 (Failed: 0, Cancelled 0), Skipped: 1")
}

func TestCustomRunResultIsParsedAsAJSONStringArray(t *testing.T) {
	w := newWorld(t, parse(t, `
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: a, taskRef: {apiVersion: example.dev/v1, kind: Gate}}
    - name: b
      taskSpec: {steps: [{image: x}]}
      params:
      - {name: whole, value: $(tasks.a.results.list)}
      - {name: text, value: in $(tasks.a.results.list)}
      - {name: element, value: "$(tasks.a.results.list[1])"}
      - {name: empty, value: $(tasks.a.results.empty)}
      - {name: numbers, value: $(tasks.a.results.numbers)}
`))
	w.reconcile()
	result := func(name, text string) crds.TaskRunResult {
		return crds.TaskRunResult{Name: name, Value: crds.NewString(text)}
	}
	w.end("run-a", "Succeeded", result("list", `["x","y"]`), result("empty", "[]"), result("numbers", "[1,2]"))
	w.reconcile()
	want := []crds.ParamValue{crds.NewArray("x", "y"), crds.NewString(`in ["x","y"]`), crds.NewString("y"), crds.NewString("[]"), crds.NewString("[1,2]")}
	for i, value := range want {
		if got := w.taskRuns["run-b"].Spec.Params[i]; !reflect.DeepEqual(got.Value, value) {
			t.Errorf("%s is %+v, want %+v", got.Name, got.Value, value)
		}
	}
}
