package plan

import (
	"strings"
	"testing"

	"millrace/crds"
)

func TestEmbeddedDefinitionsKeepTheirNamesAndMetadata(t *testing.T) {
	r := mustBuild(t, object("Task", "t", `, labels: {team: a, app.kubernetes.io/managed-by: Helm}, annotations: {
  millrace.dev/concurrency-group: "$(context.task.name)", millrace.dev/retry-on: "75", chains.tekton.dev/x: z,
  kubectl.kubernetes.io/last-applied-configuration: "{}"}}, spec: {steps: [{image: i, script: "$(echo $(context.task.name))"}]`)+
		object("Pipeline", "p", `, labels: {team: b, tier: b}, annotations: {millrace.dev/prestart: "true", millrace.dev/fail-fast: "true",
  millrace.dev/concurrency-group: "$(context.pipeline.name)"}}, spec: {tasks: [
  {name: a, taskRef: {name: t}, displayName: "$(context.pipeline.name)"}, {name: b, taskRef: {name: shared}},
  {name: c, taskRef: {apiVersion: example.dev/v1, kind: Wait, name: t}}],
  finally: [{name: d, taskRef: {resolver: cluster, params: [{name: name, value: t}]}}]`)+
		object("PipelineRun", "r", `, labels: {tier: c}, annotations: {millrace.dev/fail-fast: "false"}}, spec: {pipelineRef: {name: p}`), Arguments{})
	expect(t, r.Run, `
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  generateName: r-
  labels: {team: b, tier: c, tekton.dev/pipeline: p}
  annotations: {millrace.dev/prestart: "true", millrace.dev/fail-fast: "false", millrace.dev/concurrency-group: p}
spec:
  pipelineSpec:
    tasks:
    - name: a
      displayName: p
      taskSpec:
        metadata:
          labels: {team: a, tekton.dev/task: t}
          annotations: {millrace.dev/concurrency-group: t, millrace.dev/retry-on: "75"}
        steps: [{image: i, script: $(echo t)}]
    - {name: b, taskRef: {name: shared}}
    - {name: c, taskRef: {apiVersion: example.dev/v1, kind: Wait, name: t}}
    finally:
    - {name: d, taskRef: {resolver: cluster, params: [{name: name, value: t}]}}`)
	expect(t, r.External, `['Task "shared"', Task from the cluster resolver (name=t)]`)
	expect(t, r.Warnings, `['Task "t" loses its annotation chains.tekton.dev/x when it is embedded']`)
}

func TestTaskRefWithTektonsAPIVersionIsEmbedded(t *testing.T) {
	for _, fields := range []string{"apiVersion: tekton.dev/v1", "apiVersion: tekton.dev/v1beta1, kind: Task"} {
		pipeline := withSpec("Pipeline", "p", "tasks: [{name: a, taskRef: {name: t, "+fields+"}}]")
		r := mustBuild(t, withSpec("Task", "t", "steps: [{image: i}]")+pipeline, Arguments{})
		expect(t, firstTask(r), "{name: a, taskSpec: {metadata: {labels: {tekton.dev/task: t}}, steps: [{image: i}]}}")
	}
}

func TestPipelineParamsDoNotOverrideTaskDefaults(t *testing.T) {
	r := mustBuild(t, object("Task", "t", `, annotations: {millrace.dev/concurrency-group: "$(params.a)"}}, spec: {
  params: [{name: a, default: x}, {name: task-a, default: "$(params.a)"}, {name: passed, default: x}, {name: some, default: x},
    {name: list, default: [x]}, {name: obj, properties: {k: {}, l: {}}, default: {k: x, l: x}}],
  steps: [{image: i, args: ["$(params.a) $(params['a']) $(params.task-a) $(params.passed) $(params.some) $(params.obj.l)", "$(params.list[*])"]}]`)+
		withSpec("Pipeline", "p", `params: [{name: a, default: z}, {name: passed, default: z}, {name: some, default: z}, {name: list, default: [z]},
    {name: obj, properties: {k: {}, l: {}}, default: {k: z, l: z}}],
  tasks: [{name: t, taskRef: {name: t}, params: [{name: passed, value: "$(params.a)"}, {name: obj, value: {k: v}}],
    matrix: {include: [{name: one, params: [{name: some, value: v}]}, {name: two}]}}]`), Arguments{})
	expect(t, firstTask(r), `
name: t
params: [{name: passed, value: $(params.a)}, {name: task-obj, value: {k: v}}]
matrix: {include: [{name: one, params: [{name: task-some, value: v}]}, {name: two}]}
taskSpec:
  metadata: {labels: {tekton.dev/task: t}, annotations: {millrace.dev/concurrency-group: $(params.task-task-a)}}
  params:
  - {name: task-task-a, default: x}
  - {name: task-a, default: $(params.task-task-a)}
  - {name: passed, default: x}
  - {name: task-some, default: x}
  - {name: task-list, default: [x]}
  - {name: task-obj, properties: {k: {}, l: {}}, default: {k: x, l: x}}
  steps:
  - image: i
    args:
    - $(params.task-task-a) $(params.task-task-a) $(params.task-a) $(params.passed) $(params.task-some) $(params.task-obj.l)
    - $(params.task-list[*])`)
}

func TestEmbeddedTaskDoesNotInheritPipelineWorkspaces(t *testing.T) {
	r := mustBuild(t, withSpec("Task", "t", `workspaces: [{name: cache, optional: true}, {name: out}],
  steps: [{image: i, script: "$(workspaces.cache.bound):$(workspaces.cache.path):$(workspaces.out.bound):$(workspaces.out.path)"}]`)+
		withSpec("Pipeline", "p", `workspaces: [{name: cache}, {name: out, optional: true}],
  tasks: [{name: t, taskRef: {name: t}, workspaces: [{name: out, workspace: cache}]}]`), Arguments{Workspaces: []string{"cache=emptyDir"}})
	expect(t, firstTask(r).TaskSpec.Steps[0].Script, `"false::true:$(workspaces.out.path)"`)
}

func TestInliningATaskOrPipelineWarnsIfTektonVariablesWouldExpandDifferently(t *testing.T) {
	r := mustBuild(t, withSpec("Task", "t", `steps: [{image: i, script: "$(context.pipelineRun.name) $(date)"}]`)+
		withSpec("Pipeline", "p",
			`params: [{name: a}, {name: b}], tasks: [{name: t, taskRef: {name: t}}]`), Arguments{Params: []string{"a=1", "b=$(params.a)"}})
	expect(t, r.Warnings, `
- a param value contains $(params.a), which an embedded Pipeline does not expand; pass the value itself
- Task "t" uses $(context.pipelineRun.name), which is expanded only because the Task is embedded; pass it as a param`)
}

func TestNestedPipelineIsNotInlinedIfThatWouldDropAMillraceAnnotation(t *testing.T) {
	files := func(outerMetadata, innerMetadata string) string {
		return withSpec("Task", "t", `params: [{name: a, default: x}], steps: [{image: "$(params.a)"}]`) +
			object("Pipeline", "inner", innerMetadata+`}, spec: {tasks: [{name: t, displayName: "$(context.pipeline.name)", taskRef: {name: t}}]`) +
			object("Pipeline", "outer", outerMetadata+`}, spec: {params: [{name: a, default: z}], tasks: [{name: nested, pipelineRef: {name: inner}}]`)
	}
	const failFast = `, annotations: {millrace.dev/fail-fast: "true"}`
	r := mustBuild(t, files(failFast, failFast+", labels: {team: a}"), Arguments{})
	expect(t, firstTask(r), `{name: nested, pipelineSpec: {tasks: [{name: t, displayName: inner, taskSpec: {
  metadata: {labels: {tekton.dev/task: t}}, params: [{name: task-a, default: x}], steps: [{image: $(params.task-a)}]}}]}}`)
	expect(t, r.Warnings, `['nested Pipeline "inner" loses these labels and annotations when it is embedded: team']`)

	_, err := build(t, files("", failFast), "", Arguments{})
	expectError(t, err, `pipeline task "nested": nested Pipeline "inner" would lose its annotation millrace.dev/fail-fast when embedded; `+
		`apply that Pipeline to the cluster and leave its file out`)
}

func TestV1beta1InputsAreConverted(t *testing.T) {
	files := withSpec("Task", "t", `steps: [{image: i, resources: {limits: {cpu: "1"}}, script: "$(context.task.name)"}]`) +
		withSpec("TaskRun", "r", `taskRef: {name: t}`)
	r := mustBuild(t, strings.ReplaceAll(files, "/v1,", "/v1beta1,"), Arguments{})
	expect(t, r.Run, `{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {generateName: r-, labels: {tekton.dev/task: t}},
  spec: {taskSpec: {steps: [{image: i, computeResources: {limits: {cpu: "1"}}, script: t}]}}}`)
}

func TestStepActionReferenceIsInlinedAsAStep(t *testing.T) {
	action := withSpec("StepAction", "act", `image: "$(params.image)", results: [{name: out}], env: [{name: K, value: "$(params.obj.k)-$(params.obj.l)"}],
  args: ["$(params.list[*])", "$(params.list[0])", "$(params.text)"],
  params: [{name: text}, {name: image, default: "i:$(params.tag)"}, {name: tag, default: v1}, {name: list, type: array},
    {name: obj, properties: {k: {}, l: {}}, default: {k: dk, l: dl}}]`)
	task := func(params string) string {
		return action + withSpec("Task", "t",
			`params: [{name: tag, default: mine}, {name: items, default: [a]}, {name: o, properties: {k: {}}, default: {k: v}}],
  steps: [{name: first, image: i, results: [{name: r, type: array}]}, {name: s, onError: continue, `+
				`ref: {name: act}, params: [{name: text, value: "$(params.tag)"}, `+params+`]}]`)
	}
	for params, want := range map[string]string{
		`{name: list, value: ["$(params.tag)", "$(params.items[*])"]}, {name: obj, value: {k: v}}`: `args: [$(params.tag), ` +
			`"$(params.items[*])", $(params.tag), $(params.tag)], env: [{name: K, value: v-dl}]`,
		`{name: list, value: "$(params.items[*])"}, {name: obj, value: "$(params.o[*])"}`: `args: ["$(params.items[*])", ` +
			`"$(params.items[0])", $(params.tag)], env: [{name: K, value: $(params.o.k)-dl}]`,
		`{name: list, value: "$(steps.first.results.r[*])"}`: `args: ["$(steps.first.results.r[*])", ` +
			`"$(steps.first.results.r[0])", $(params.tag)], env: [{name: K, value: dk-dl}]`,
	} {
		step := mustBuild(t, task(params), Arguments{}).Run.(*crds.TaskRun).Spec.TaskSpec.Steps[1]
		expect(t, step, `{name: s, onError: continue, image: "i:v1", results: [{name: out, type: string}], `+want+`}`)
	}
	_, err := build(t, task(`{name: list, value: ["$(params.items[*])"]}`), "", Arguments{})
	expectError(t, err, `cannot embed StepAction "act": $(params.list[0]) has no value before the run starts; `+
		`check the step's param "list", or apply the StepAction to the cluster and leave its file out`)
}

func TestStepActionObjectParamUsesDefaultsForMissingKeys(t *testing.T) {
	r := mustBuild(t, withSpec("StepAction", "act",
		`image: i, args: ["$(params.obj.k) $(params.obj.l)"], params: [{name: obj, properties: {k: {}, l: {}}, default: {k: dk, l: dl}}]`)+
		withSpec("PipelineRun", "r", `params: [{name: o, value: {k: v}}],
  pipelineSpec: {tasks: [{name: t, taskSpec: {steps: [{ref: {name: act}, params: [{name: obj, value: "$(params.o[*])"}]}]}}]}`), Arguments{})
	expect(t, firstTask(r).TaskSpec.Steps[0].Args, `[$(params.o.k) dl]`)
}

func TestRenamedParamIsRenamedInThePodTemplate(t *testing.T) {
	r := mustBuild(t, withSpec("Task", "t", echo+`, params: [{name: a, default: x}]`)+
		withSpec("PipelineRun", "r", `params: [{name: a, value: z}], taskRunTemplate: {podTemplate: {env: [{name: A, value: $(params.a)}]}},
  taskRunSpecs: [{pipelineTaskName: own, podTemplate: {nodeSelector: {k: $(params.a)}}}],
  pipelineSpec: {tasks: [{name: own, taskRef: {name: t}}, {name: shared, taskRef: {name: t}},
    {name: passed, taskRef: {name: t}, params: [{name: a, value: v}]},
    {name: nested, pipelineSpec: {tasks: [{name: own, taskRef: {name: t}}]}}]}`), Arguments{})
	expect(t, specOf(r).TaskRunSpecs, `
- {pipelineTaskName: own, podTemplate: {nodeSelector: {k: $(params.task-a)}, env: [{name: A, value: $(params.task-a)}]}}
- {pipelineTaskName: shared, podTemplate: {env: [{name: A, value: $(params.task-a)}]}}`)
	expect(t, specOf(r).TaskRunTemplate.PodTemplate, `env: [{name: A, value: $(params.a)}]`)
	expect(t, r.Warnings, `['$(params.a) in the pod template is not expanded for Task "t" in a nested Pipeline; pass the param to that task']`)
}

func TestEmbeddedTaskGetsNoWorkspaceThatItDoesNotDeclare(t *testing.T) {
	files := withSpec("Task", "t", `steps: [{image: i, script: "$(workspaces.cache.path) $(workspaces.cache.path)"}]`) +
		withSpec("Pipeline", "p", `workspaces: [{name: cache}, {name: o, optional: true}],
  tasks: [{name: t, taskRef: {name: t}, workspaces: [{name: extra, workspace: o}]}]`)
	r := mustBuild(t, files, Arguments{Workspaces: []string{"cache=emptyDir"}})
	expect(t, firstTask(r).Workspaces, "null")
	expect(t, firstTask(r).TaskSpec.Steps[0].Script, "$(params.millrace-workspaces-cache-path) $(params.millrace-workspaces-cache-path)")
	expect(t, specOf(r).Params, "[{name: millrace-workspaces-cache-path, value: $(workspaces.cache.path)}]")
	expect(t, r.Run.GetAnnotations(), `millrace.dev/literals: '{"/params/millrace-workspaces-cache-path/value":[0,1,23]}'`)

	_, err := build(t, files, "", Arguments{Workspaces: []string{"cache=emptyDir", "o=emptyDir"}})
	expectError(t, err, `pipeline task "t": Task "t" has no workspace "extra"; remove the binding, or declare it there`)
}
