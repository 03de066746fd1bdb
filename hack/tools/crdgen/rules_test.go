package main

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/validation/field"
)

// Each case names the field that must be rejected. Cases without a field must be accepted, as they are by Tekton.
func TestCELRulesRejectInvalidFields(t *testing.T) {
	const steps = `steps: [{name: a, image: busybox}]`
	cases := map[string][]struct{ name, spec, field string }{
		"Task": {
			{"no steps", `params: []`, "spec.steps"},
			{"empty steps", `steps: []`, "spec.steps"},
			{"script and command", `steps: [{image: i, script: x, command: [y]}]`, "spec.steps[0].script"},
			{"script and command of a sidecar", steps + `, sidecars: [{image: i, script: x, command: [y]}]`, "spec.sidecars[0].script"},
			{"a StepAction and an image", `steps: [{image: i, ref: {name: x}}]`, "spec.steps[0]"},
			{"a StepAction and args", `steps: [{args: [i], ref: {name: x}}]`, "spec.steps[0]"},
			{"a step's name in capitals", `steps: [{name: A_b, image: i}]`, "spec.steps[0].name"},
			{"a step's name that is too long", `steps: [{name: ` + strings.Repeat("a", 64) + `, image: i}]`, "spec.steps[0].name"},
			{"invalid result name", steps + `, results: [{name: a b}]`, "spec.results[0].name"},
			{"an object without keys", steps + `, results: [{name: a, type: object}]`, "spec.results[0].properties"},
			{"accepted: results", steps + `, results: [{name: a.b_C-1}, {name: o, type: object, properties: {k: {}}}]`, ""},
			{"accepted: empty fields",
				`steps: [{name: "", image: i, script: x, command: []}, {image: i, script: "", command: [x]}, {image: "", args: [], ref: {name: x}}]`, ""},
			{"accepted: a sidecar without a name", steps + `, sidecars: [{name: "", image: i}]`, ""},
		},
		"TaskRun": {
			{"neither ref nor spec", `params: []`, "spec.taskRef"},
			{"both ref and spec", `taskRef: {name: a}, taskSpec: {` + steps + `}`, "spec.taskRef"},
			{"a task without steps", `taskSpec: {}`, "spec.taskSpec.steps"},
			{"a resolver and a name", `taskRef: {resolver: git, name: a}`, "spec.taskRef.name"},
			{"parameters without a resolver", `taskRef: {name: a, params: [{name: x, value: y}]}`, "spec.taskRef.params"},
			{"a message without a status", `taskRef: {name: a}, statusMessage: x`, "spec.statusMessage"},
			{"a workspace without a volume", `taskRef: {name: a}, workspaces: [{name: w}]`, "spec.workspaces[0]"},
			{"a workspace with two volumes", `taskRef: {name: a}, workspaces: [{name: w, emptyDir: {}, secret: {secretName: s}}]`, "spec.workspaces[0]"},
			{"a secret without a name", `taskRef: {name: a}, workspaces: [{name: w, secret: {}}]`, "spec.workspaces[0].secret.secretName"},
			{"a config map without a name", `taskRef: {name: a}, workspaces: [{name: w, configMap: {}}]`, "spec.workspaces[0].configMap.name"},
			{"accepted: a message with a status", `taskRef: {name: a}, status: TaskRunCancelled, statusMessage: x`, ""},
			{"accepted: empty fields", `taskRef: {name: a, resolver: "", params: []}, statusMessage: "", status: ""`, ""},
			{"accepted: each volume", `taskRef: {resolver: git}, workspaces: [{name: a, emptyDir: {}}, {name: b, csi: {driver: d}}, ` +
				`{name: c, projected: {sources: []}}, {name: d, volumeClaimTemplate: {spec: {}}}, {name: e, persistentVolumeClaim: {claimName: c}}]`, ""},
		},
		"Pipeline": {
			{"empty spec", ``, "spec.tasks"},
			{"finally alone", `finally: [{name: a, taskRef: {name: t}}]`, "spec.finally"},
			{"a task without a name", `tasks: [{taskRef: {name: t}}]`, "spec.tasks[0].name"},
			{"a task's name in capitals", `tasks: [{name: T_1, taskRef: {name: t}}]`, "spec.tasks[0].name"},
			{"a task without ref or spec", `tasks: [{name: a}]`, "spec.tasks[0]"},
			{"a task with both ref and spec", `tasks: [{name: a, taskRef: {name: t}, taskSpec: {}}]`, "spec.tasks[0]"},
			{"a resolver and a name", `tasks: [{name: a, taskRef: {resolver: git, name: t}}]`, "spec.tasks[0].taskRef.name"},
			{"a custom task without a kind", `tasks: [{name: a, taskSpec: {apiVersion: x/v1, spec: {}}}]`, "spec.tasks[0].taskSpec.kind"},
			{"retries with onError continue", `tasks: [{name: a, taskRef: {name: t}, onError: continue, retries: 1}]`, "spec.tasks[0].onError"},
			{"runAfter in finally", `tasks: [{name: a, taskRef: {name: t}}], finally: [{name: b, taskRef: {name: t}, runAfter: [a]}]`, "spec.finally"},
			{"accepted: a description alone", `description: x`, ""},
			{"accepted: negative retries", `tasks: [{name: a, taskRef: {name: t}, onError: continue, retries: -1}]`, ""},
			{"accepted: an embedded step with ref and image", `tasks: [{name: a, taskSpec: {steps: [{image: i, ref: {name: x}}]}}]`, ""},
		},
		"PipelineRun": {
			{"neither ref nor spec", `params: []`, "spec.pipelineRef"},
			{"both ref and spec", `pipelineRef: {name: a}, pipelineSpec: {tasks: []}`, "spec.pipelineRef"},
			{"a resolver and a name", `pipelineRef: {resolver: git, name: a}`, "spec.pipelineRef.name"},
			{"parameters without a resolver", `pipelineRef: {name: a, params: [{name: x, value: y}]}`, "spec.pipelineRef.params"},
			{"tasks timeout exceeds pipeline timeout", `pipelineRef: {name: a}, timeouts: {pipeline: 1m, tasks: 2m}`, "spec.timeouts.tasks"},
			{"finally timeout exceeds pipeline timeout", `pipelineRef: {name: a}, timeouts: {pipeline: 1m, finally: 61s}`, "spec.timeouts.finally"},
			{"sum exceeds pipeline timeout", `pipelineRef: {name: a}, timeouts: {pipeline: 1m, tasks: 31s, finally: 30s}`, "spec.timeouts.tasks"},
			{"unlimited tasks with a pipeline timeout", `pipelineRef: {name: a}, timeouts: {pipeline: 1m, tasks: "0"}`, "spec.timeouts.tasks"},
			{"both timeouts in an unlimited pipeline", `pipelineRef: {name: a}, timeouts: {pipeline: "0", tasks: 1m, finally: 1m}`, "spec.timeouts.tasks"},
			{"a workspace without a volume", `pipelineRef: {name: a}, workspaces: [{name: w}]`, "spec.workspaces[0]"},
			{"a task without ref or spec", `pipelineSpec: {tasks: [{name: a}]}`, "spec.pipelineSpec.tasks[0]"},
			{"accepted: sum equals pipeline timeout", `pipelineRef: {name: a}, timeouts: {pipeline: 1h0m0s, tasks: 59m, finally: 60s}`, ""},
			{"accepted: tasks timeout in an unlimited pipeline", `pipelineRef: {name: a}, timeouts: {pipeline: "0", tasks: 1h}`, ""},
			{"accepted: only a tasks timeout", `pipelineRef: {name: a}, timeouts: {tasks: 2h}`, ""},
			{"accepted: one task twice", `pipelineRef: {name: a}, taskRunSpecs: [{pipelineTaskName: t}, {pipelineTaskName: t}]`, ""},
		},
		"CustomRun": {
			{"neither ref nor spec", `params: []`, "spec.customRef"},
			{"both ref and spec", `customRef: {apiVersion: a/v1, kind: B}, customSpec: {apiVersion: a/v1, kind: B}`, "spec.customRef"},
			{"no apiVersion", `customRef: {kind: B}`, "spec.customRef.apiVersion"},
			{"no kind", `customSpec: {apiVersion: a/v1}`, "spec.customSpec.kind"},
			{"a message without a status", `customRef: {apiVersion: a/v1, kind: B}, statusMessage: x`, "spec.statusMessage"},
			{"accepted: any status", `customRef: {apiVersion: a/v1, kind: B}, status: x`, ""},
		},
		"StepAction": {
			{"no image", `script: x`, "spec.image"},
			{"script and command", `image: i, script: x, command: [y]`, "spec.script"},
		},
	}
	for kind, ofKind := range cases {
		s := newServer(t, kind)
		for _, c := range ofKind {
			t.Run(kind+": "+c.name, func(t *testing.T) {
				errs, unknown := s.create(objectOf(t, kind, c.spec))
				wantErrorAt(t, errs, c.field)
				if len(unknown) > 0 {
					t.Errorf("unexpectedly pruned fields: %v", unknown)
				}
			})
		}
	}
}

// wantErrorAt requires a validation error at path, or no errors if path is empty. No error message may contain raw CEL.
func wantErrorAt(t *testing.T, errs field.ErrorList, path string) {
	t.Helper()
	for _, err := range errs {
		if strings.Contains(err.Detail, "failed rule") || strings.Contains(err.Detail, "self.") {
			t.Errorf("the error shows raw CEL instead of a message: %v", err)
		}
	}
	named := slices.ContainsFunc(errs, func(err *field.Error) bool { return err.Field == path })
	if accepted := path == ""; accepted != (len(errs) == 0) || !accepted && !named {
		t.Errorf("want an error at %q, got: %v", path, errs.ToAggregate())
	}
}

func TestManagedByIsImmutable(t *testing.T) {
	for kind, ref := range map[string]string{"TaskRun": "taskRef", "PipelineRun": "pipelineRef"} {
		s := newServer(t, kind)
		of := func(managedBy string) map[string]any {
			return objectOf(t, kind, ref+`: {name: a}`+managedBy)
		}
		for name, c := range map[string]struct{ old, now, field string }{
			"changed":   {`, managedBy: a`, `, managedBy: b`, "spec.managedBy"},
			"added":     {``, `, managedBy: b`, "spec.managedBy"},
			"removed":   {`, managedBy: a`, ``, "spec.managedBy"},
			"unchanged": {`, managedBy: a`, `, managedBy: a, status: ""`, ""},
			"never set": {``, `, status: ""`, ""},
		} {
			t.Run(kind+": "+name, func(t *testing.T) { wantErrorAt(t, s.update(of(c.now), of(c.old)), c.field) })
		}
	}
}

// An invalid object can already be stored, from an older CRD or a backup. The controller must still be
// able to report the problem in its status, and users must be able to change its labels and finalizers.
func TestInvalidStoredObjectStaysUpdatable(t *testing.T) {
	for kind, spec := range map[string]string{
		"TaskRun": `taskRef: {name: a, resolver: git, params: []}, taskSpec: {steps: [{name: A_B, script: x, command: [y], ref: {name: r}, image: i}]},
			statusMessage: x, retries: -1, timeout: -1m, status: x, workspaces: [{name: w}]`,
		"PipelineRun": `pipelineRef: {name: a, resolver: git}, pipelineSpec: {tasks: [{}], finally: [{name: b, runAfter: [a]}]},
			timeouts: {pipeline: 1m, tasks: 2m, finally: 3m}, status: x, workspaces: [{name: w, secret: {}}]`,
		"CustomRun": `customRef: {}, customSpec: {}, statusMessage: x`,
	} {
		t.Run(kind, func(t *testing.T) {
			s := newServer(t, kind)
			old, now := objectOf(t, kind, spec), objectOf(t, kind, spec)
			if errs, _ := s.create(objectOf(t, kind, spec)); len(errs) < 2 {
				t.Fatalf("creating the invalid object returned %v, want at least two errors", errs.ToAggregate())
			}
			now["status"] = decode(t, `{conditions: [{type: Succeeded, status: "False", reason: Failed}]}`)
			now["metadata"] = map[string]any{"name": "x", "labels": map[string]any{"a": "b"}, "finalizers": []any{"example.com/f"}}
			if errs := s.update(now, old); len(errs) > 0 {
				t.Error(errs.ToAggregate())
			}
			delete(old, "spec")
			delete(now, "spec")
			if errs := s.update(now, old); len(errs) > 0 {
				t.Errorf("updating an object without a spec failed: %v", errs.ToAggregate())
			}
		})
	}
}

// The v1beta1 schema accepts fields that v1 removed, which the Tekton catalog still uses. It checks the
// types of the fields that both versions share.
func TestV1Beta1SchemaAllowsExtraFields(t *testing.T) {
	cases := map[string][]struct{ name, spec, field string }{
		"Task": {
			{"accepted: PipelineResources",
				`resources: {inputs: [{name: s, type: git}]}, steps: [{image: i, resources: {limits: {cpu: 1}}, ports: [{containerPort: 1}]}]`, ""},
			{"steps is a string", `steps: x`, "spec.steps"},
			{"an image is a number", `steps: [{image: 5}]`, "spec.steps[0].image"},
		},
		"TaskRun": {
			{"accepted: a bundle", `taskRef: {name: a, bundle: b}, stepOverrides: [{name: a, resources: {}}]`, ""},
			{"an argument is a number", `taskSpec: {steps: [{args: [5]}]}`, "spec.taskSpec.steps[0].args[0]"},
		},
		"Pipeline": {
			{"accepted: PipelineResources", `resources: [{name: s, type: git}], tasks: [{name: a, taskRef: {name: t}, resources: {}, conditions: []}]`, ""},
			{"runAfter is a string", `tasks: [{name: a, runAfter: b}]`, "spec.tasks[0].runAfter"},
		},
		"PipelineRun": {
			{"accepted: fields that moved in v1", `serviceAccountName: s, podTemplate: {}, timeout: 1h, taskRunSpecs: [{taskServiceAccountName: s}]`, ""},
			{"params is an object", `params: {a: b}`, "spec.params"},
		},
	}
	for kind, ofKind := range cases {
		s := newServerOf(t, "tekton.dev_"+strings.ToLower(kind)+"s.yaml", 1)
		for _, c := range ofKind {
			t.Run(kind+": "+c.name, func(t *testing.T) {
				errs, unknown := s.create(objectOf(t, kind, c.spec))
				wantErrorAt(t, errs, c.field)
				if c.field == "" && len(unknown) > 0 {
					t.Errorf("unexpectedly pruned fields: %v", unknown)
				}
			})
		}
	}
}

func objectOf(t *testing.T, kind, spec string) map[string]any {
	t.Helper()
	return map[string]any{"apiVersion": "tekton.dev/v1", "kind": kind, "metadata": map[string]any{"name": "x"}, "spec": decode(t, "{"+spec+"}")}
}
