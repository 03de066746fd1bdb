package pipelinerun

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"millrace/crds"
	"millrace/reconcile/variables"
)

// If the task defines the param, the child's workspace binding keeps $(params.p), and the TaskRun substitutes its own value.
func TestTaskParamOverridesPipelineParamInWorkspaceBindings(t *testing.T) {
	const kept, plainTask = "$(params.p)", "taskSpec: {steps: [{image: x}]}"
	const object = "type: object, properties: {a: {}, b: {}}, default: {a: pipeline, b: pipeline}"
	for name, c := range map[string]struct{ run, pipeline, task, binding, want string }{
		"run":                {run: "{name: p, value: run}", task: "params: [{name: p, value: task}], " + plainTask, want: "run"},
		"pipeline task":      {task: "params: [{name: p, value: task}], " + plainTask, want: kept},
		"matrix":             {task: "matrix: {params: [{name: p, value: [m]}]}, " + plainTask, want: kept},
		"embedded default":   {task: "taskSpec: {params: [{name: p, default: task}], steps: [{image: x}]}", want: kept},
		"Task's default":     {task: "taskRef: {name: t}", want: kept},
		"Pipeline's default": {task: plainTask, want: "pipeline"},
		"another type":       {task: "params: [{name: p, value: [x]}], " + plainTask, want: "pipeline"},
		"array element": {pipeline: "default: [pipeline]", task: "params: [{name: p, value: [x]}], " + plainTask,
			binding: "$(params.p[0])", want: "$(params.p[0])"},
		"object keys": {
			run: "{name: p, value: {a: run}}", pipeline: object, task: "params: [{name: p, value: {a: x, b: x}}], " + plainTask,
			binding: "$(params.p.a)-$(params.p.b)", want: "run-$(params.p.b)",
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cl := newCluster(t, `
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: t}
spec: {params: [{name: p, default: task}], workspaces: [{name: w}], steps: [{image: x}]}
`, fmt.Sprintf(`
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: run}
spec:
  params: [%s]
  workspaces: [{name: w, subPath: "%s", configMap: {name: "%[2]s"}}]
  pipelineSpec:
    params: [{name: p, %s}]
    workspaces: [{name: w}]
    tasks: [{name: a, workspaces: [{name: w}], %s}]
`, c.run, cmp.Or(c.binding, kept), cmp.Or(c.pipeline, "default: pipeline"), c.task))
				cl.settleAll()
				if got := cl.taskRun("run-a").Spec.Workspaces[0]; got.ConfigMap.Name != c.want || got.SubPath != c.want {
					t.Errorf("name %q, subPath %q, want %q", got.ConfigMap.Name, got.SubPath, c.want)
				}
			})
		})
	}
}

// A workspace binding uses a param that a nested Pipeline's tasks may not define. The parent passes its default value down in an annotation.
func TestNestedPipelineWorkspaceBindingsUseTheParentsParamDefaults(t *testing.T) {
	for name, c := range map[string]struct{ nested, task, want string }{
		"outer default":  {want: "outer"},
		"nested default": {nested: "{name: p, default: nested}", want: "nested"},
		"inner task":     {task: "{name: p, value: task}", want: "task"},
		"both":           {nested: "{name: p, default: nested}", task: "{name: p, value: task}", want: "task"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cl := newCluster(t, fmt.Sprintf(`
apiVersion: tekton.dev/v1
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
				cl.settleAll()
				run, v := cl.taskRun("run-a-b"), variables.New()
				v.SetParams(variables.Values(nil, run.Spec.Params))
				bindings, err := variables.ApplyBindingDefaults(run.Annotations, v, run.Spec.Workspaces)
				if err != nil || v.Text(bindings[0].ConfigMap.Name) != c.want {
					t.Errorf("got %+v, %v; want the ConfigMap %q", bindings[0].ConfigMap, err, c.want)
				}
			})
		})
	}
}

// bindingSpec has a workspace binding that uses param p. Task b overrides p, and task c does not.
const bindingSpec = `workspaces: [{name: w, configMap: {name: $(params.p)}}], ` +
	`pipelineSpec: {params: [{name: p, default: pipeline}], workspaces: [{name: w}], tasks: [
  {name: a, taskSpec: &task {steps: [{image: x}]}},
  {name: b, runAfter: [a], params: [{name: p, value: task}], workspaces: [{name: w}], taskSpec: *task},
  {name: c, runAfter: [a], workspaces: [{name: w}], taskSpec: *task}]}`

func wantBoundConfigMaps(t *testing.T, b, c *crds.TaskRun) {
	t.Helper()
	if b, c := b.Spec.Workspaces[0].ConfigMap.Name, c.Spec.Workspaces[0].ConfigMap.Name; b != "$(params.p)" || c != "pipeline" {
		t.Errorf("b binds %q and c binds %q, want the reference and the Pipeline's default", b, c)
	}
}

func TestWorkspaceBindingOfAPrestartedTaskPrefersTaskParamToPipelineParam(t *testing.T) {
	_, f := newPrestartCluster(t, bindingSpec)
	wantBoundConfigMaps(t, f.upcoming[0].Run, f.upcoming[1].Run)
}

func TestWorkspaceBindingInARerunPrefersTaskParamToPipelineParam(t *testing.T) {
	c := newObjectCluster(t, "", `{kind: PipelineRun, metadata: {name: first}, spec: {`+bindingSpec+`}}`,
		`{kind: PipelineRun, metadata: {name: second, annotations: {millrace.dev/rerun-of: first}}, spec: {`+bindingSpec+`}}`)
	c.complete("first", "b", "c")
	if got := c.complete("second"); got != "b c" {
		t.Fatalf("the rerun ran %q, want b and c", got)
	}
	wantBoundConfigMaps(t, c.taskRun("second-b"), c.taskRun("second-c"))
}

func TestNestedPipelineInheritsAParamOnlyIfItsTasksHaveNoValueOfTheirOwn(t *testing.T) {
	const step = "steps: [{image: x, args: [$(params.p)]}]"
	for task, inherits := range map[string]bool{
		"taskSpec: {" + step + "}":                                                                        true,
		"taskSpec: {params: [{name: p}], " + step + "}":                                                   true,
		"params: [{name: p, value: $(params.p)}], taskSpec: {" + step + "}":                               true,
		"pipelineSpec: {tasks: [{name: c, taskSpec: {" + step + "}}]}":                                    true,
		"taskSpec: {params: [{name: p, default: own}], " + step + "}":                                     false,
		"params: [{name: p, value: own}], taskSpec: {" + step + "}":                                       false,
		"matrix: {params: [{name: p, value: [own]}]}, taskSpec: {" + step + "}":                           false,
		"pipelineSpec: {params: [{name: p, default: own}], tasks: [{name: c, taskSpec: {" + step + "}}]}": false,
	} {
		synctest.Test(t, func(t *testing.T) {
			cl := newCluster(t, `
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: run}
spec:
  params: [{name: p, value: outer}]
  pipelineSpec:
    tasks: [{name: a, pipelineSpec: {tasks: [{name: b, `+task+`}]}}]
`)
			cl.settleAll()
			if params := cl.pipelineRun("run-a").Spec.Params; (len(params) > 0) != inherits {
				t.Errorf("%s: the nested run has the params %v", task, params)
			}
		})
	}
}

func TestInvalidWorkspaceBindingFailsTheTaskAndFinallyStillRuns(t *testing.T) {
	for bindings, want := range map[string]string{
		"{name: w}, {name: w}":               "duplicate binding",
		"{name: w}, {name: W, workspace: w}": "duplicate binding",
		"{name: unnamed}":                    "specify the name of the ConfigMap",
	} {
		w := newWorld(t, parse(t, `
metadata: {name: run}
spec:
  params: [{name: empty, value: ""}]
  workspaces: [{name: w, emptyDir: {}}, {name: unnamed, configMap: {name: $(params.empty)}}]
  pipelineSpec:
    workspaces: [{name: w}, {name: unnamed}]
    tasks: [{name: a, workspaces: [`+bindings+`], taskSpec: {steps: [{image: x}]}}]
    finally: [{name: f, params: [{name: a, value: $(tasks.a.status)}], taskSpec: {steps: [{image: x}]}}]
`))
		w.reconcile() // the first reconcile only records that task a is invalid
		w.reconcile()
		if f := w.taskRuns["run-f"]; f == nil || f.Spec.Params[0].Value.StringVal != "Failed" || w.taskRuns["run-a"] != nil {
			t.Fatalf("%s: created %v, condition %+v", bindings, w.created, w.run.Succeeded())
		}
		w.end("run-f", "Succeeded")
		w.reconcile()
		if got := w.run.Succeeded(); got.Reason != "CreateRunFailed" || !strings.Contains(got.Message, want) {
			t.Errorf("%s: %+v", bindings, got)
		}
	}
}
