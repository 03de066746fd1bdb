package pipelinerun

import (
	"strings"
	"testing"

	"millrace/crds"
)

// An invalid run fails before it creates any child, with the same condition reason as in Tekton.
func TestInvalidPipelinesAreRejected(t *testing.T) {
	const ok = "taskSpec: {params: [{name: p, default: d}], results: [{name: r}], workspaces: [{name: w, optional: true}], steps: [{image: x}]}"
	tasks := map[string]*crds.TaskSpec{
		"known": {Results: []crds.TaskResult{{Name: "r"}}, Params: crds.ParamSpecs{{Name: "must"}}, Workspaces: []crds.WorkspaceDeclaration{{Name: "w"}}},
	}
	for _, c := range []struct{ name, spec, want string }{
		{"no tasks", "pipelineSpec: {}", `PipelineValidationFailed: [User error] Pipeline default/run can't be Run; ` +
			`it has an invalid spec: spec.tasks: Required value: a pipeline needs at least one task`},
		{"nothing to run", "params: []",
			`CouldntGetPipeline: Error retrieving pipeline for pipelinerun default/run: PipelineRun run not providing PipelineRef or PipelineSpec`},
		{"two pipelines", "pipelineRef: {name: x}\npipelineSpec: {}",
			`PipelineValidationFailed: [User error] spec.pipelineRef and spec.pipelineSpec are both set; remove one of them`},
		{"no such pipeline", "pipelineRef: {name: x}", `CouldntGetPipeline: Error retrieving pipeline for pipelinerun default/run: ` +
			`error when listing pipelines for pipelineRun run: pipelines.tekton.dev "x" not found`},
		{"a resolver", "pipelineRef: {resolver: git}", `CouldntGetPipeline: Error retrieving pipeline for pipelinerun default/run: ` +
			`spec.pipelineRef.resolver: git is not enabled; add it to --resolvers, or apply the Pipeline to the cluster and refer to it by name`},
		{"no such task", "pipelineSpec: {tasks: [{name: a, taskRef: {name: gone}}]}", `CouldntGetTask: Pipeline default/run can't be Run; ` +
			`it contains Tasks that don't exist: Couldn't retrieve Task "gone": tasks.tekton.dev "gone" not found`},
		{"a resolver of a task", "pipelineSpec: {tasks: [{name: a, taskRef: {resolver: git}}]}", `taskRef.resolver: git is not enabled`},
		{"a cycle", "pipelineSpec: {tasks: [{name: a, runAfter: [c], " + ok + "}, {name: b, runAfter: [a], " + ok +
			"}, {name: c, params: [{name: p, value: $(tasks.b.results.r)}], " + ok + "}]}",
			`PipelineInvalidGraph: [User error] PipelineRun default/run's Pipeline DAG is invalid for finally or tasks: spec.tasks: a after c, ` +
				`c after b, b after a: cycle detected`},
		{"self-dependency", "pipelineSpec: {tasks: [{name: a, runAfter: [a], " + ok + "}]}", `task "a" depends on itself`},
		{"runAfter an unknown task", "pipelineSpec: {tasks: [{name: a, runAfter: [b], " + ok + "}]}",
			`PipelineInvalidGraph: [User error] PipelineRun default/run's Pipeline DAG is invalid for finally or tasks: ` +
				`spec.tasks[0].runAfter[0]: b: task "a" depends on "b", which is not in this pipeline`},
		{"result of an unknown task", "pipelineSpec: {tasks: [{name: a, params: [{name: p, value: $(tasks.b.results.r)}], " + ok + "}]}",
			`PipelineInvalidGraph`},
		{"unknown task in a script", "pipelineSpec: {tasks: [{name: a, taskSpec: {steps: [{image: x, script: echo $(tasks.b.results.r)}]}}]}",
			`spec.tasks[0].taskSpec.steps[0].script: $(tasks.b.results.r): task "a" depends on "b", which is not in this pipeline`},
		{"finally after finally", "pipelineSpec: {tasks: [{name: a, " + ok + "}], finally: [{name: f, " + ok +
			"}, {name: g, params: [{name: p, value: $(tasks.f.results.r)}], " + ok + "}]}", `task "g" depends on finally task "f"`},
		{"finally with runAfter", "pipelineSpec: {tasks: [{name: a, " + ok + "}], finally: [{name: f, runAfter: [a], " + ok + "}]}",
			`spec.finally[0].runAfter: Forbidden`},
		{"task status outside finally", "pipelineSpec: {tasks: [{name: a, " + ok + "}, {name: b, params: [{name: p, value: $(tasks.a.status)}], " + ok +
			"}]}", `spec.tasks[1].params[0].value: Invalid value: $(tasks.a.status): task status is available only in finally tasks`},
		{"status of an unknown task", "pipelineSpec: {tasks: [{name: a, " + ok + "}], finally: [{name: f, params: [{name: p, value: $(tasks.b.reason)}], " +
			ok + "}]}", `spec.finally[0].params[0].value: Invalid value: $(tasks.b.reason): task "b" is not in the pipeline's tasks`},
		{"invalid task name", "pipelineSpec: {tasks: [{name: A_b, " + ok + "}]}", `spec.tasks[0].name: Invalid value: "A_b"`},
		{"duplicate task name", "pipelineSpec: {tasks: [{name: a, " + ok + "}], finally: [{name: a, " + ok + "}]}",
			`spec.finally[0].name: Invalid value: "a": duplicate task name`},
		{"taskRef and taskSpec", "pipelineSpec: {tasks: [{name: a, taskRef: {name: x}, " + ok + "}]}",
			`spec.tasks[0].taskSpec: Forbidden: taskRef and taskSpec are mutually exclusive`},
		{"no taskRef or taskSpec", "pipelineSpec: {tasks: [{name: a}]}", `spec.tasks[0].taskRef: Required value: specify taskRef`},
		{"retries with onError", "pipelineSpec: {tasks: [{name: a, onError: continue, retries: 1, " + ok + "}]}",
			`spec.tasks[0].onError: Forbidden: onError: continue cannot be combined with retries`},
		{"an operator", "pipelineSpec: {tasks: [{name: a, when: [{input: x, operator: is, values: [x]}], " + ok + "}]}",
			`spec.tasks[0].when[0].operator: Unsupported value: "is": supported values: "in", "notin"`},
		{"CEL", "pipelineSpec: {tasks: [{name: a, when: [{cel: 'true'}], " + ok + "}]}", `spec.tasks[0].when[0].cel: Forbidden: CEL is disabled`},
		{"a pipeline without the flag", "pipelineSpec: {tasks: [{name: a, pipelineRef: {name: b}}]}",
			`spec.tasks[0].pipelineRef: Forbidden: nested pipelines are disabled`},
		{"an undeclared result", "pipelineSpec: {tasks: [{name: a, " + ok + "}, {name: b, params: [{name: p, value: $(tasks.a.results.none)}], " + ok +
			"}]}", `InvalidTaskResultReference: invalid result reference in pipeline task "b": "none" is not a named result returned by pipeline task "a"`},
		{"an undeclared result of a Task", "pipelineSpec: {tasks: [{name: a, params: [{name: must, value: x}], taskRef: {name: known}}, " +
			"{name: b, params: [{name: p, value: $(tasks.a.results.none)}], " + ok + "}]}", `InvalidTaskResultReference`},
		{"matrix result as a string", "pipelineSpec: {tasks: [{name: a, matrix: {params: [{name: p, value: [x]}]}, " + ok + "}, {name: b, params: " +
			"[{name: p, value: $(tasks.a.results.r)}], " + ok + "}]}", `task "a" has a matrix, so its results are aggregated: use $(tasks.a.results.r[*])`},
		{"length of no matrix", "pipelineSpec: {tasks: [{name: a, " + ok +
			"}, {name: b, params: [{name: p, value: $(tasks.a.matrix.length)}], " + ok + "}]}", `task "a" has no matrix`},
		{"string matrix param", "pipelineSpec: {tasks: [{name: a, matrix: {params: [{name: p, value: x}]}, " + ok + "}]}",
			`InvalidMatrixParameterTypes: [User error] parameters of type array only are allowed, but param "p" has type "string" in pipelineTask "a"`},
		{"pipeline result of an unknown task", "pipelineSpec: {tasks: [{name: a, " + ok + "}], results: [{name: o, value: $(tasks.b.results.r)}]}",
			`PipelineValidationFailed: [User error] Pipeline default/run can't be Run; ` +
				`it has an invalid spec: spec.results[0].value: Invalid value: "$(tasks.b.results.r)": task not found`},
		{"undeclared result in pipeline results", "pipelineSpec: {tasks: [{name: a, " + ok + "}], results: [{name: o, value: $(tasks.a.results.none)}]}",
			`InvalidPipelineResultReference: invalid pipeline result reference: "none" is not a named result returned by pipeline task "a"`},
		{"a missing param", "pipelineSpec: {params: [{name: p}], tasks: [{name: a, " + ok + "}]}", `ParameterMissing: ` +
			`[User error] PipelineRun default/run is missing some parameters required by Pipeline default/run: pipelineRun missing parameters: [p]`},
		{"a type", "params: [{name: p, value: [x]}]\npipelineSpec: {params: [{name: p}], tasks: [{name: a, " + ok + "}]}",
			`ParameterTypeMismatch: [User error] PipelineRun default/run parameters have mismatching types with Pipeline default/run's parameters: ` +
				`parameters have inconsistent types : [p]`},
		{"keys", "params: [{name: p, value: {a: x}}]\npipelineSpec: {params: [{name: p, type: object, properties: {a: {}, b: {}}}], tasks: [{name: a, " +
			ok + "}]}", `ObjectParameterMissKeys: [User error] PipelineRun default/run parameters is missing object keys required ` +
			`by Pipeline default/run's parameters: pipelineRun missing object keys for parameters: map[p:[b]]`},
		{"an index", "params: [{name: l, value: [x]}]\n" +
			"pipelineSpec: {params: [{name: l, type: array}], tasks: [{name: a, params: [{name: p, value: '$(params.l[1])'}], " + ok + "}]}",
			`ParamArrayIndexingInvalid: [User error] PipelineRun default/run's Pipeline default/run can't be Run: ` +
				`non-existent param references:[$(params.l[1])]`},
		{"an enum", "params: [{name: p, value: x}]\npipelineSpec: {params: [{name: p, enum: [y]}], tasks: [{name: a, " + ok + "}]}",
			"InvalidParamValue: [User error] PipelineRun default/run parameters have invalid value: param `p` value: x is not in the enum list"},
		{"a task's param", "pipelineSpec: {tasks: [{name: a, taskRef: {name: known}}]}",
			`PipelineValidationFailed: [User error] Validation failed for pipelinerun run with error invalid input params for task known: ` +
				`missing values for these params which have no default values: [must]`},
		{"a workspace", "pipelineSpec: {workspaces: [{name: w}], tasks: [{name: a, " + ok + "}]}",
			`InvalidWorkspaceBindings: [User error] PipelineRun default/run doesn't bind Pipeline default/run's Workspaces correctly: ` +
				`pipeline requires workspace with name "w" be provided by pipelinerun`},
		{"undeclared workspace", "pipelineSpec: {tasks: [{name: a, params: [{name: must, value: x}], workspaces: [{name: w}], taskRef: {name: known}}]}",
			`pipeline task "a" refers to the non-existent workspace "w"; add it to spec.workspaces`},
		{"required workspace marked optional", "pipelineSpec: {workspaces: [{name: w, optional: true}], tasks: [{name: a, " +
			"params: [{name: must, value: x}], workspaces: [{name: w, workspace: w}], taskRef: {name: known}}]}", `RequiredWorkspaceMarkedOptional`},
		{"taskRunSpecs for an unknown task", "taskRunSpecs: [{pipelineTaskName: b}]\npipelineSpec: {tasks: [{name: a, " + ok + "}]}",
			`InvalidTaskRunSpecs: [User error] PipelineRun default/run doesn't define taskRunSpecs correctly: ` +
				`PipelineRun's taskrunSpecs defined wrong taskName: "b", does not exist in Pipeline`},
		{"tasks timeout too long", "timeouts: {pipeline: 1m, tasks: 2m}\npipelineSpec: {tasks: [{name: a, " + ok + "}]}", `PipelineValidationFailed: ` +
			`[User error] PipelineRun default/run can't be Run: spec.timeouts.tasks: Invalid value: "2m0s": exceeds timeouts.pipeline`},
		{"sum of timeouts too long", "timeouts: {pipeline: 3m, tasks: 2m, finally: 2m}\npipelineSpec: {tasks: [{name: a, " + ok + "}]}",
			`spec.timeouts.finally: Invalid value: "2m0s": tasks plus finally (4m0s)`},

		{"an unknown param in a guard", "pipelineSpec: {tasks: [{name: a, when: [{input: $(params.zz), operator: in, values: [x]}], " + ok + "}]}",
			`it has an invalid spec: non-existent variable in [$(params.zz)]`},
		{"an unknown context", "pipelineSpec: {tasks: [{name: a, params: [{name: p, value: $(context.pipelineRun.foo)}], " + ok + "}]}",
			`spec.tasks[0].params[0].value: Invalid value: "$(context.pipelineRun.foo)": unknown variable $(context.pipelineRun.foo)`},
		{"one param twice", "params: [{name: p, value: x}]\npipelineSpec: {params: [{name: p}, {name: p}], tasks: [{name: a, " + ok + "}]}",
			`spec.params[1].name: Invalid value: "p": duplicate param`},
		{"param also in the matrix", "pipelineSpec: {tasks: [{name: a, params: [{name: p, value: x}], matrix: {params: [{name: p, value: [x]}]}, " +
			ok + "}]}", `spec.tasks[0].params[0]: Forbidden: param "p" is also in the matrix`},
		{"when without values", "pipelineSpec: {tasks: [{name: a, when: [{input: x, operator: in, values: []}], " + ok + "}]}",
			`spec.tasks[0].when[0].values: Required value: specify the values to compare the input with`},
		{"on error", "pipelineSpec: {tasks: [{name: a, onError: foo, " + ok + "}]}",
			`spec.tasks[0].onError: Unsupported value: "foo": supported values: "continue", "stopAndFail"`},
		{"on error, by a parameter", "params: [{name: p, value: foo}]\npipelineSpec: {tasks: [{name: a, onError: $(params.p), " + ok + "}]}",
			`pipeline task "a": onError is "foo"; use continue or stopAndFail`},
		{"onError from an undefined param", "pipelineSpec: {tasks: [{name: a, onError: $(params.p), " + ok + "}]}", `onError is "$(params.p)"; use`},
		{"retries with onError from a param", "params: [{name: p, value: continue}]\npipelineSpec: {tasks: [{name: a, retries: 1, onError: $(params.p), " +
			ok + "}]}", `onError: continue cannot be combined with retries`},
		{"custom task without kind", "pipelineSpec: {tasks: [{name: a, taskSpec: {apiVersion: x/v1, spec: {}}}]}",
			`spec.tasks[0].taskSpec.kind: Required value: a custom task requires kind`},
		{"a workspace twice", "workspaces: [{name: w, emptyDir: {}}, {name: w, emptyDir: {}}]\npipelineSpec: {tasks: [{name: a, " + ok + "}]}",
			`spec.workspaces[1].name: Invalid value: "w": duplicate workspace binding`},
		{"a result as a value", "params: [{name: p, value: $(tasks.x.results.y)}]\npipelineSpec: {tasks: [{name: a, " + ok + "}]}",
			`spec.params[0].value: Invalid value: $(tasks.x.results.y): task results are not available`},

		{"artifacts", "pipelineSpec: {tasks: [{name: a, " + ok + "}, {name: b, params: [{name: p, value: $(tasks.a.outputs)}], " + ok + "}]}",
			`$(tasks.a.outputs): artifacts are not enabled`},

		{"invalid embedded task", "pipelineSpec: {tasks: [{name: a, taskSpec: {steps: [{image: x, script: s, command: [c]}]}}]}",
			`spec.tasks[0].taskSpec.steps[0].script: Forbidden`},
		{"a workspace of two volumes", "workspaces: [{name: w, emptyDir: {}, secret: {secretName: s}}]\npipelineSpec: {tasks: [{name: a, " + ok + "}]}",
			`spec.workspaces[0].secret: Forbidden`},
		{"a pipeline and a task", "pipelineSpec: {tasks: [{name: a, pipelineRef: {name: b}, " + ok + "}]}", `taskSpec and pipelineRef are mutually exclusive`},
		{"a pipeline without a name", "pipelineSpec: {tasks: [{name: a, pipelineRef: {}}]}", `spec.tasks[0].pipelineRef`},
		{"a pipeline of a resolver", "pipelineSpec: {tasks: [{name: a, pipelineRef: {resolver: git}}]}", `pipelineRef.resolver: git is not enabled`},
		{"nested pipeline with retries", "pipelineSpec: {tasks: [{name: a, retries: 1, pipelineRef: {name: b}}]}", ``},
		{"steps of a pipeline", "pipelineSpec: {tasks: [{name: a, pipelineRef: {name: b}}]}\ntaskRunSpecs: [{pipelineTaskName: a, stepSpecs: [{name: s}]}]",
			``},
		{"long error list is truncated", "pipelineSpec: {tasks: [{name: A}, {name: B}, {name: C}, {name: D}]}", `spec.tasks[2].name: Invalid value: "C": ` +
			`invalid task name: use at most 63 lowercase letters, digits and -, starting and ending with a letter or digit; and 3 more`},
		{"valid", "pipelineSpec: {tasks: [{name: a, " + ok + "}]}", ``},
		{"unlimited pipeline timeout", "timeouts: {pipeline: '0', tasks: 2h, finally: 2h}\npipelineSpec: {tasks: [{name: a, " + ok + "}]}", ``},
	} {
		run := parse(t, "metadata: {name: run}\nspec:\n  "+strings.ReplaceAll(c.spec, "\n", "\n  "))
		w := newWorld(t, run)
		w.tasks = tasks
		w.config.ParamEnum, w.config.Alpha = true, !strings.Contains(c.name, "without the flag")
		w.reconcile()
		w.reconcile() // the first only records a task that cannot start
		got := ""
		if condition := w.run.Succeeded(); w.run.IsDone() {
			got = condition.Reason + ": " + condition.Message
		}
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s:\n got %s\nwant %s", c.name, got, c.want)
		}
		if c.want != "" && len(w.created) > 0 {
			t.Errorf("%s: %v were created", c.name, w.created)
		}
	}
}

func TestNameTooLongForALabelIsRejected(t *testing.T) {
	w := newWorld(t, parse(t, "metadata: {name: "+strings.Repeat("a", 64)+"}\nspec: {pipelineSpec: {tasks: [{name: a, taskSpec: {steps: [{image: x}]}}]}}"))
	w.reconcile()
	if got := w.run.Succeeded(); !w.run.IsFailed() || !strings.Contains(got.Message, "metadata.name: Invalid value: the name has 64 characters") {
		t.Error(got)
	}
}
