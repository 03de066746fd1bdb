package pipelinerun

import (
	"slices"
	"testing"

	"millrace/crds"
)

func TestMisusedResultFailsTheRunWithoutFinally(t *testing.T) {
	const (
		pastEnd  = `False PipelineValidationFailed: PipelineRun default/r can't be Run; couldn't resolve all references: task "b" refers to $(tasks.a.results.l[1]), which is out of bound of size 1`
		mistyped = `False PipelineValidationFailed: Validation failed for pipelinerun r with error invalid input params for task b: param types don't match the user-specified type: [p]; `
		step     = `steps: [{image: x}]`
	)
	consumer := func(fields, value, paramType string) string {
		return `{name: b, ` + fields + `params: [{name: p, value: "` + value + `"}], taskSpec: {params: [{name: p, type: ` + paramType + `}], ` + step + `}}`
	}
	for name, c := range map[string]struct{ task, finally, want string }{
		"past the end":             {task: consumer("", "$(tasks.a.results.l[1])", "string"), want: pastEnd},
		"before the task's turn":   {task: consumer("runAfter: [slow], ", "$(tasks.a.results.l[1])", "string"), want: pastEnd},
		"despite onError":          {task: consumer("onError: continue, ", "$(tasks.a.results.l[1])", "string"), want: pastEnd},
		"in finally":               {finally: consumer("", "$(tasks.a.results.l[1])", "string"), want: pastEnd},
		"array to a string param":  {task: consumer("", "$(tasks.a.results.l[*])", "string"), want: mistyped + "$(tasks.a.results.l[*]) has the type array"},
		"string to an array param": {task: consumer("", "$(tasks.a.results.s)", "array"), want: mistyped + "$(tasks.a.results.s) has the type string"},
	} {
		t.Run(name, func(t *testing.T) {
			w := worldOf(t, `
pipelineSpec:
  tasks: [{name: a, taskSpec: {results: [{name: l, type: array}, {name: s}], `+step+`}}, {name: slow, taskSpec: {`+step+`}}, `+c.task+`]
  finally: [{name: f, taskSpec: {`+step+`}}, `+c.finally+`]`)
			w.reconcile()
			w.end("r-a", "Succeeded", crds.TaskRunResult{Name: "l", Value: crds.NewArray("x")}, crds.TaskRunResult{Name: "s", Value: crds.NewString("x")})
			w.reconcile()
			w.reconcile()
			w.wantCondition(c.want)
			if !slices.Equal(w.created, []string{"r-a", "r-slow"}) || len(w.cancelled) > 0 {
				t.Errorf("created %v and cancelled %v; want only r-a and r-slow, and no cancellation", w.created, w.cancelled)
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
