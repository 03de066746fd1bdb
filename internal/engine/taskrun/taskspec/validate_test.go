package taskspec

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/test/util/fixture"
)

func TestUnsupportedFieldIsRejectedWithAnErrorThatNamesIt(t *testing.T) {
	step := "taskSpec: {steps: [{name: a, image: busybox, script: x}]}"
	for _, c := range []struct{ spec, want string }{
		{step + "\ndebug: {breakpoints: {onFailure: enabled}}", "spec.debug"},
		{"taskSpec: {steps: [{image: x, script: 'echo > $(step.artifacts.path)'}]}", "$(step.artifacts.path)"},
		{"taskSpec: {steps: [{image: x, args: [$(steps.a.outputs), $(steps.a.inputs.x), '$(artifacts.path)']}]}",
			"$(steps.a.outputs), $(steps.a.inputs.x), $(artifacts.path)"},
		{"taskRef: {resolver: git}", `spec.taskRef.resolver: resolver "git"`},
	} {
		run := fixture.TaskRun(t, c.spec)
		_, refused := Source(run, testConfig(validation.Options{}))
		if refused == nil {
			_, refused = Resolve(run, nil, nil, testConfig(validation.Options{}))
		}
		if refused == nil || refused.Reason != crds.TaskRunReasonFailedValidation || !strings.HasPrefix(refused.Message, c.want) ||
			!regexp.MustCompile("not (enabled|supported)").MatchString(refused.Message) {
			t.Errorf("%s: %v", c.want, refused)
		}
	}
}

// The Task's name becomes a label value, which is limited to 63 characters.
func TestLongTaskNameIsRejected(t *testing.T) {
	for length, fine := range map[int]bool{63: true, 64: false} {
		run := fixture.TaskRun(t, "taskRef: {name: "+strings.Repeat("x", length)+"}")
		task := &crds.Task{Spec: crds.TaskSpec{Steps: []crds.Step{{Image: "x", Script: "x"}}}}
		if _, refused := Resolve(run, task, nil, testConfig(validation.Options{})); (refused == nil) != fine {
			t.Errorf("%d characters: %v", length, refused)
		}
	}
}

// Tekton's own examples use "kind: task".
func TestTaskRefKindIsCaseInsensitive(t *testing.T) {
	for _, kind := range []string{"", "Task", "task", "TASK", "ClusterTask"} {
		ref, refused := Source(fixture.TaskRun(t, "taskRef: {name: x, kind: "+kind+"}"), testConfig(validation.Options{}))
		if ref.Name != "x" || refused != nil {
			t.Errorf("kind %q: %q, %v", kind, ref, refused)
		}
	}
}

func TestInvalidTaskIsRejected(t *testing.T) {
	for _, c := range []struct{ spec, want string }{
		{"{}", "TaskRunResolutionFailed: taskRun run not providing TaskRef or TaskSpec"},
		{"taskRef: {kind: Task}", "TaskRunResolutionFailed: taskRun run not providing TaskRef or TaskSpec: spec.taskRef has no name"},
		{"taskRef: {name: x}\ntaskSpec: {steps: []}", "TaskRunValidationFailed: spec.taskRef and spec.taskSpec are mutually exclusive: remove one of them"},
		{"taskSpec: {results: [{name: ../token}], steps: [{image: x, script: x}]}", `TaskRunValidationFailed: spec.taskSpec.results[0].name: ` +
			`Invalid value: "../token": invalid result name: use letters, digits, -, _ and ., starting and ending with a letter or digit`},
		{"taskSpec: {results: [{name: 'a,b'}], steps: [{image: x, script: x}]}", `TaskRunValidationFailed: spec.taskSpec.results[0].name: ` +
			`Invalid value: "a,b": invalid result name: use letters, digits, -, _ and ., starting and ending with a letter or digit`},
		{"taskSpec: {steps: [{name: a, image: x, script: x}, {name: a, image: x, script: x}]}",
			`TaskRunValidationFailed: spec.taskSpec.steps[1].name: Invalid value: "a": duplicate step name: rename one of the steps`},
		{"taskSpec: {steps: [{name: unnamed-1, image: x, script: x}, {image: x, script: x}]}",
			`PodCreationFailed: failed to create task run pod "run": spec.taskSpec.steps[1].name: Invalid value: "unnamed-1": ` +
				`duplicate container name, only the first 58 characters of a step name count: rename one of the steps. Maybe invalid TaskSpec`},
		{"taskSpec: {steps: [{name: A_b, image: x, script: x}]}", `TaskRunValidationFailed: spec.taskSpec.steps[0].name: Invalid value: "A_b": ` +
			`invalid container name: use at most 63 lowercase letters, digits and -, starting and ending with a letter or digit`},
		{"taskSpec: {steps: [{name: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa1, image: x, script: x}, " +
			"{name: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa2, image: x, script: x}]}",
			`PodCreationFailed: failed to create task run pod "run": ` +
				`spec.taskSpec.steps[1].name: Invalid value: "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa2": ` +
				`duplicate container name, only the first 58 characters of a step name count: rename one of the steps. Maybe invalid TaskSpec`},
		{"taskSpec: {steps: [{name: a, image: x, script: x, volumeMounts: [{name: v, mountPath: /x/../tekton/run}]}]}",
			`TaskRunValidationFailed: spec.taskSpec.steps[0].volumeMounts[0].mountPath: Invalid value: "/x/../tekton/run": ` +
				`paths under /tekton are reserved, except /tekton/home: choose another mountPath`},
		{"taskSpec: {stepTemplate: {volumeMounts: [{name: v, mountPath: /tekton/other}]}, steps: [{name: a, image: x, script: x}]}",
			`TaskRunValidationFailed: spec.taskSpec.stepTemplate.volumeMounts[0].mountPath: Invalid value: "/tekton/other": ` +
				`paths under /tekton are reserved, except /tekton/home: choose another mountPath`},
		{"taskSpec: {steps: [{name: a, image: x, script: x, volumeMounts: [{name: tekton-internal-run, mountPath: /x}]}]}", `TaskRunValidationFailed: ` +
			`spec.taskSpec.steps[0].volumeMounts[0].name: Invalid value: "tekton-internal-run": this volume is reserved: use one of the task's volumes`},
		{"taskSpec: {steps: [{name: a, image: x, script: x, workspaces: [{name: w}]}]}", `TaskRunValidationFailed: ` +
			`spec.taskSpec.steps[0].workspaces[0].name: Invalid value: "w": undeclared workspace: add it to the task's workspaces`},
		{"taskSpec: {steps: [{name: a, image: x, script: x, params: [{name: p, value: v}]}]}",
			`TaskRunValidationFailed: spec.taskSpec.steps[0].params: Forbidden: step params require a StepAction: set ref, or use the task's params`},
		{"taskSpec: {steps: [{name: a, image: x, script: x, results: [{name: ../x}]}]}",
			`TaskRunValidationFailed: spec.taskSpec.steps[0].results[0].name: Invalid value: "../x": invalid result name: use letters, ` +
				`digits, -, _ and ., starting and ending with a letter or digit`},
		{"taskSpec: {steps: [{name: a, image: x, script: x, when: [{input: x, operator: exists, values: [x]}]}]}",
			`TaskRunValidationFailed: spec.taskSpec.steps[0].when[0].operator: Unsupported value: "exists": supported values: "in", "notin"`},
		{"taskSpec: {steps: [{name: a, image: x, script: x, when: [{input: x, operator: in}]}]}",
			`TaskRunValidationFailed: spec.taskSpec.steps[0].when[0].values: Required value: specify the values to compare the input with`},
		{"taskSpec: {steps: [{name: a, image: x, script: '$(steps.a.results.r)'}]}",
			"TaskRunValidationFailed: stepResult substitutions are only allowed in env, command and args: [$(steps.a.results.r)]"},
		{"taskSpec: {results: [{name: r, value: x}], steps: [{name: a, image: x, script: x}]}", `TaskRunValidationFailed: ` +
			`spec.taskSpec.results[0].value: Invalid value: "x": must refer to a step result: use $(steps.<step>.results.<result>)`},
		{"taskSpec: {results: [{name: r, value: $(steps.a.results.x)}], steps: [{name: a, image: x, script: x}]}",
			`TaskRunValidationFailed: spec.taskSpec.results[0].value: Invalid value: "$(steps.a.results.x)": ` +
				`undeclared step result: add it to that step's results, or correct the name`},
		{"taskSpec: {sidecars: [{name: s}], steps: [{name: a, image: x, script: x}]}",
			`TaskRunValidationFailed: spec.taskSpec.sidecars[0].image: Required value: specify the image to run`},
		{"taskSpec: {sidecars: [{name: S, image: x}], steps: [{name: a, image: x, script: x}]}",
			`PodCreationFailed: failed to create task run pod "run": spec.taskSpec.sidecars[0].name: Invalid value: "S": ` +
				`invalid container name: use lowercase letters, digits and -, starting and ending with a letter or digit. Maybe invalid TaskSpec`},
		{"taskSpec: {sidecars: [{name: s, image: x}, {name: s, image: x}], steps: [{name: a, image: x, script: x}]}",
			`PodCreationFailed: failed to create task run pod "run": spec.taskSpec.sidecars[1].name: Invalid value: "s": ` +
				`duplicate sidecar container name: rename one of the sidecars. Maybe invalid TaskSpec`},
		{"taskSpec: {sidecars: [{name: s, image: x, script: x, command: [x]}], steps: [{name: a, image: x, script: x}]}",
			`TaskRunValidationFailed: spec.taskSpec.sidecars[0].script: Forbidden: script and command are mutually exclusive: remove one of them`},
		{"taskSpec: {sidecars: [{name: s, image: x, volumeMounts: [{name: v, mountPath: /tekton/run/0}]}], steps: [{name: a, image: x, script: x}]}",
			`TaskRunValidationFailed: spec.taskSpec.sidecars[0].volumeMounts[0].mountPath: Invalid value: ` +
				`"/tekton/run/0": this path is reserved: choose another mountPath`},
		{"taskSpec: {sidecars: [{name: s, image: x, workspaces: [{name: w}]}], steps: [{name: a, image: x, script: x}]}", `TaskRunValidationFailed: ` +
			`spec.taskSpec.sidecars[0].workspaces[0].name: Invalid value: "w": undeclared workspace: add it to the task's workspaces`},
		{"stepSpecs: [{name: b}]\ntaskSpec: {steps: [{name: a, image: x, script: x}]}", `TaskRunValidationFailed: spec.stepSpecs: the task has no step "b"`},
		{"sidecarSpecs: [{name: b}]\ntaskSpec: {steps: [{name: a, image: x, script: x}]}",
			`TaskRunValidationFailed: spec.sidecarSpecs: the task has no sidecar "b"`},
		{"taskSpec: {steps: [{image: x, script: x}]}\nworkspaces: [{name: w, volumeClaimTemplate: {}, persistentVolumeClaim: {claimName: c}}]",
			`TaskRunValidationFailed: spec.workspaces[0].persistentVolumeClaim: Forbidden: ` +
				`volumeClaimTemplate and persistentVolumeClaim are mutually exclusive: keep only one`},
		{"taskSpec: {}", `TaskRunValidationFailed: spec.taskSpec.steps: Required value: a task needs at least one step`},
		{"taskSpec: {steps: [{name: a, script: x}]}",
			`TaskRunValidationFailed: spec.taskSpec.steps[0].image: Required value: specify the image, here or in stepTemplate`},
		{"taskSpec: {steps: [{name: a, image: x, script: x, command: [y]}]}",
			`TaskRunValidationFailed: spec.taskSpec.steps[0].script: Forbidden: script and command are mutually exclusive: remove one of them`},
		{"taskSpec: {steps: [{name: a, image: x, script: x, onError: maybe}]}", `TaskRunValidationFailed: spec.taskSpec.steps[0].onError: ` +
			`Unsupported value: "maybe": supported values: "continue", "continueAndFail", "stopAndFail"`},
		{"taskSpec: {steps: [{name: a, image: x, script: x, timeout: -1s}]}", `TaskRunValidationFailed: spec.taskSpec.steps[0].timeout: ` +
			`Invalid value: "-1s": must not be negative: use a duration such as 90s or 1h30m, or 0 for no timeout`},
		{"timeout: -1s\ntaskSpec: {steps: [{name: a, image: x, script: x}]}",
			`TaskRunValidationFailed: spec.timeout: Invalid value: "-1s": must not be negative: use a duration such as 90s or 1h30m, or 0 for no timeout`},
		{"taskSpec: {steps: [{name: a, image: x, script: x, computeResources: {requests: {cpu: 2}, limits: {cpu: 1}}}]}",
			`TaskRunValidationFailed: spec.taskSpec.steps[0].computeResources.requests[cpu]: Invalid value: "2": ` +
				`the request exceeds the limit of 1: lower the request, or raise the limit`},
		{"taskSpec: {params: [{name: p, type: array}], steps: [{image: x, script: x}]}\nparams: [{name: p, value: s}]",
			"TaskRunValidationFailed: invalid input params for task run: param types don't match the user-specified type: [p]"},
		{"taskSpec: {params: [{name: p}], steps: [{image: x, script: x}]}\nparams: [{name: p, value: [s]}]",
			"TaskRunValidationFailed: invalid input params for task run: param types don't match the user-specified type: [p]"},
		{"taskSpec: {params: [{name: p, properties: {a: {}, b: {}}}], steps: [{image: x, script: x}]}\nparams: [{name: p, value: {a: x}}]",
			"TaskRunValidationFailed: invalid input params for task run: " +
				"missing keys for these params which are required in ParamSpec's properties map[p:[b]]"},
		{"taskSpec: {params: [{name: p, default: [a]}], steps: [{image: x, script: '$(params.p[1])'}]}",
			"TaskRunValidationFailed: non-existent param references:[$(params.p[1])]"},
		{"taskSpec: {params: [{name: p, default: [a]}], steps: [{image: x, script: '$(params.p[*])'}]}",
			`TaskRunValidationFailed: spec.taskSpec.steps[0].script: Invalid value: $(params.p[*]): array param "p" is not properly isolated: ` +
				`use it as a whole element of command or args, or index it as in $(params.p[0])`},
		{"taskSpec: {steps: [{image: x, script: '$(params.p)'}]}", `TaskRunValidationFailed: spec.taskSpec.steps[0].script: ` +
			`Invalid value: $(params.p): non-existent variable: declare it in params, or correct the name`},
		{"taskSpec: {workspaces: [{name: w}], steps: [{image: x, script: x}]}",
			`TaskRunValidationFailed: declared workspace "w" is required but has not been bound`},
		{"taskSpec: {steps: [{image: x, script: x}]}\nworkspaces: [{name: w}]", `TaskRunValidationFailed: spec.workspaces[0]: Required value: ` +
			`specify a volume source: emptyDir, persistentVolumeClaim, volumeClaimTemplate, configMap, secret, projected or csi`},
		{"taskSpec: {steps: [{image: x, script: x}]}\nworkspaces: [{name: w, emptyDir: {}, secret: {secretName: s}}]",
			`TaskRunValidationFailed: spec.workspaces[0].secret: Forbidden: emptyDir and secret are mutually exclusive: keep only one`},
	} {
		run := fixture.TaskRun(t, c.spec)
		_, refused := Source(run, testConfig(validation.Options{}))
		if refused == nil {
			_, refused = Resolve(run, nil, nil, testConfig(validation.Options{}))
		}
		if refused == nil || refused.Error() != c.want {
			t.Errorf("%s:\n got %v\nwant %s", c.spec, refused, c.want)
		}
	}
}

// A run may bind an undeclared workspace only if it embeds its task.
func TestWorkspaceBindingIsRejectedUnlessTheReferencedTaskDeclaresIt(t *testing.T) {
	run := fixture.TaskRun(t, "taskRef: {name: t}\nworkspaces: [{name: w, emptyDir: {}}]")
	task := &crds.Task{Spec: *fixture.TaskRun(t, "taskSpec: {steps: [{image: x, script: x}]}").Spec.TaskSpec}
	_, refused := Resolve(run, task, nil, testConfig(validation.Options{}))
	if refused == nil || refused.Message != `workspace binding "w" does not match any declared workspace` {
		t.Errorf("got %v", refused)
	}
}

func TestTaskRunNameOver63CharactersIsRejected(t *testing.T) {
	run := fixture.TaskRun(t, "taskSpec: {steps: [{image: x, script: x}]}")
	run.Name = strings.Repeat("a", 64)
	if _, refused := Resolve(run, nil, nil, testConfig(validation.Options{})); refused == nil ||
		!strings.Contains(refused.Message, "metadata.name: Invalid value: the name has 64 characters") {
		t.Errorf("got %v", refused)
	}
}

func TestParamValuesAreValidatedAgainstTheirEnum(t *testing.T) {
	const task = "taskSpec: {params: [{name: p, %s}], steps: [{image: x, script: x}]}\n"
	flag := testConfig(validation.Options{ParamEnum: true})
	for _, c := range []struct {
		param, given string
		config       Config
		want         string
	}{
		{"enum: [a, b]", "params: [{name: p, value: a}]", flag, ""},
		{"enum: [a, b], default: b", "", flag, ""},
		{"enum: [a, b]", "params: [{name: p, value: c}]", flag, "InvalidParamValue: param `p` value: c is not in the enum list"},
		{"enum: [a, b]", "params: [{name: p, value: ''}]", flag, ""}, // Tekton also accepts an empty value that is not in the enum
		{"enum: [a, b], default: c", "params: [{name: p, value: a}]", flag,
			`TaskRunValidationFailed: spec.taskSpec.params[0].enum: Invalid value: the default is not in the enum: add it, or choose another default`},
		{"enum: [a, b, a]", "params: [{name: p, value: a}]", flag,
			`TaskRunValidationFailed: spec.taskSpec.params[0].enum[2]: Invalid value: "a": duplicate enum value: remove one of them`},
		{"enum: [a], type: array", "params: [{name: p, value: [a]}]", flag,
			`TaskRunValidationFailed: spec.taskSpec.params[0].enum: Forbidden: enum requires type string but the param has type array: remove enum`},
		{"enum: [a]", "params: [{name: p, value: a}]", testConfig(validation.Options{}), `TaskRunValidationFailed: spec.taskSpec.params[0].enum: ` +
			`Forbidden: enum is disabled: set enable-param-enum to "true" in the feature-flags ConfigMap, or remove enum`},
	} {
		_, refused := Resolve(fixture.TaskRun(t, fmt.Sprintf(task, c.param)+c.given), nil, nil, c.config)
		if got := errorText(refused); got != c.want {
			t.Errorf("%s, %s:\n got %s\nwant %s", c.param, c.given, got, c.want)
		}
	}
}

// Result and step names become file paths and flag values, so they must not contain separators or control characters.
func TestStepAndResultNamesWithSeparatorsOrControlCharactersAreRejected(t *testing.T) {
	for _, name := range []string{"../token", "..", ".", "a/b", "/abs", "a\nb", "a\n", "a,b", "a b", "a\x00b", "$(x)", ""} {
		for what, spec := range map[string]crds.TaskSpec{
			"a result":           {Results: []crds.TaskResult{{Name: name}}, Steps: []crds.Step{{Image: "x", Script: "x"}}},
			"a result of a step": {Steps: []crds.Step{{Image: "x", Script: "x", Results: []crds.StepResult{{Name: name}}}}},
			"a step":             {Steps: []crds.Step{{Name: name + "/", Image: "x", Script: "x"}}},
			"a sidecar":          {Steps: []crds.Step{{Image: "x", Script: "x"}}, Sidecars: []crds.Sidecar{{Name: name + "/", Image: "x"}}},
		} {
			run := &crds.TaskRun{Spec: crds.TaskRunSpec{TaskSpec: &spec}}
			if _, refused := Resolve(run, nil, nil, testConfig(validation.Options{})); refused == nil {
				t.Errorf("%s with the name %q was accepted", what, name)
			}
		}
	}
}

// A mount over /tekton/run or /tekton/bin could start steps out of order or replace the entrypoint.
// The check must cover relative paths, unclean paths and workspace mounts.
func TestMountsOverReservedPathsAreRejected(t *testing.T) {
	for _, c := range []struct{ spec, want string }{
		{"taskSpec: {steps: [{image: x, script: x, volumeMounts: [{name: v, mountPath: tekton/run}]}]}",
			`spec.taskSpec.steps[0].volumeMounts[0].mountPath: Invalid value: "tekton/run": paths under /tekton are reserved, ` +
				`except /tekton/home: choose another mountPath`},
		{"taskSpec: {sidecars: [{image: x, volumeMounts: [{name: v, mountPath: ./tekton/bin}]}], steps: [{image: x, script: x}]}",
			`spec.taskSpec.sidecars[0].volumeMounts[0].mountPath: Invalid value: "./tekton/bin": this path is reserved: choose another mountPath`},
		{"workspaces: [{name: w, emptyDir: {}}]\ntaskSpec: {workspaces: [{name: w, mountPath: /tekton/run/0}], steps: [{image: x, script: x}]}",
			`spec.taskSpec.workspaces[0].mountPath: Invalid value: "/tekton/run/0": /tekton/run/0 is reserved: choose another mountPath`},
		{"workspaces: [{name: ../tekton/bin, emptyDir: {}}]\ntaskSpec: {steps: [{image: x, script: x}]}", `failed to create task run pod "run": ` +
			`spec.taskSpec.workspaces[0].mountPath: Invalid value: "/tekton/bin": /tekton/bin is reserved: choose another mountPath. Maybe invalid TaskSpec`},
		{"workspaces: [{name: w, emptyDir: {}}]\n" +
			"taskSpec: {workspaces: [{name: w}], steps: [{image: x, script: x, workspaces: [{name: w, mountPath: //tekton/steps/step-a}]}]}",
			`spec.taskSpec.steps[0].workspaces[0].mountPath: Invalid value: ` +
				`"//tekton/steps/step-a": //tekton/steps/step-a is reserved: choose another mountPath`},
		{"workspaces: [{name: w, emptyDir: {}}]\n" +
			"taskSpec: {workspaces: [{name: w}], sidecars: [{name: s, image: x, script: x, workspaces: [{name: w, mountPath: tekton/scripts}]}], " +
			"steps: [{image: x, script: x}]}",
			`spec.taskSpec.sidecars[0].workspaces[0].mountPath: Invalid value: "tekton/scripts": tekton/scripts is reserved: choose another mountPath`},
		{"workspaces: [{name: w, emptyDir: {}}]\ntaskSpec: {workspaces: [{name: w, mountPath: /tekton/home}], steps: [{image: x, script: x}]}", ""},
		{"workspaces: [{name: w, emptyDir: {}}]\ntaskSpec: {workspaces: [{name: w, mountPath: /tekton/custom}], steps: [{image: x, script: x}]}", ""},
		{"workspaces: [{name: w, emptyDir: {}}]\ntaskSpec: {workspaces: [{name: w, mountPath: /workspace}], steps: [{image: x, script: x}]}", ""},
	} {
		_, refused := Resolve(fixture.TaskRun(t, c.spec), nil, nil, testConfig(validation.Options{}))
		if got := failureMessage(refused); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.spec, got, c.want)
		}
	}
}

func TestWorkspaceMayReplaceDirectoriesThatTheEntrypointDoesNotNeed(t *testing.T) {
	for _, dir := range []string{"results", "results/sub", "artifacts", "home", "creds/.docker", "creds-secrets/s", "steps", "run", "run/cache", "scripts"} {
		run := fixture.TaskRun(t, "workspaces: [{name: w, emptyDir: {}}]\ntaskSpec: {workspaces: [{name: w, mountPath: /tekton/"+
			dir+"}], steps: [{image: x, command: [$(workspaces.w.path)]}]}")
		if spec, failed := Resolve(run, nil, nil, Config{}); failed != nil || spec.Steps[0].Command[0] != "/tekton/"+dir {
			t.Errorf("/tekton/%s: %v, %+v", dir, failed, spec)
		}
	}
}
