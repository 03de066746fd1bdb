package resolution_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/engine/resolution"
)

func TestRemotePipelineWithMisspelledFieldsOrLegacyConditionsIsRejected(t *testing.T) {
	const task = "taskSpec: {steps: [{image: x}]}"
	for _, test := range []struct{ version, tasks, want string }{
		{"v1", "{name: a, " + task + "}, {name: b, runafter: [a], " + task + "}", "spec.tasks[1].runafter"},
		{"v1beta1", "{name: a, " + task + "}, {name: b, runafter: [a], " + task + "}", "spec.tasks[1].runafter"},
		{"v1", "{name: a, taskSpec: {steps: [{image: x, workingdir: /tmp}]}}", "spec.tasks[0].taskSpec.steps[0].workingdir"},
		{"v1", "{name: a, taskSpec: {when: [{input: a}], steps: [{image: x}]}}", "spec.tasks[0].taskSpec.when"},
		{"v1", "{name: a, pipelineSpec: {tasks: [{name: b, whne: [], " + task + "}]}}", "spec.tasks[0].pipelineSpec.tasks[0].whne"},
		{"v1", "{name: a, conditions: [{conditionRef: c}], " + task + "}", "spec.tasks[0].conditions"},
		{"v1beta1", "{name: a, conditions: [{conditionRef: c}], " + task + "}", "use when instead"},
		{"v1", "{name: a, runAfter: [b], runAfter: [c], " + task + "}", "a duplicate runAfter key overrides this one"},
		{"v1", "{name: a, when: [{input: a}], when: [], " + task + "}", "a duplicate when key overrides this one"},
		{"v1beta1", "{name: a, resources: {inputs: [{name: a, from: [b]}]}, " + task + "}", "spec.tasks[0].resources.inputs[0].from"},
		{"v1", "{name: a, params: [{name: p, value: $(params.unknown)}], " + task + "}", "non-existent variable"},
		{"v1", "{name: a, taskSpec: {metadata: {annotations: {millrace.dev/retry-on: never}}, steps: [{image: x}]}}", "annotations[millrace.dev/retry-on]"},
		{"v1", "{name: a, retries: twice, " + task + "}", "spec.tasks[0].retries"},
		{"v1", "{name: a, taskSpec: {steps: [{name: s}]}}", "validation failed for referenced object p: spec.tasks[0].taskSpec.steps[0].image"},
		{"v1", "{name: a, taskSpec: {steps: [{image: x, env: [{name: PORT, value: 80}]}]}}", "steps[0].env[0].value"},
		{"v1", "{name: a, taskSpec: {params: [{name: p, default: 5}], results: null, steps: [{image: x}]}}", "<nil>"},
		// Go clients and tkn's sign commands emit these empty fields, so they must be accepted.
		{"v1", `{name: a, taskSpec: {spec: null, metadata: {}, stepTemplate: {name: "", resources: {}}, ` +
			`sidecars: [{name: s, image: x, resources: {}}], steps: [{name: "", image: x, resources: {}}]}}`, "<nil>"},
		{"v1beta1", "{name: a, taskSpec: {steps: [{image: x, tty: true, resources: {limits: {cpu: 0.5}}}]}}", "<nil>"},
	} {
		for _, resolver := range []string{"git", "hub"} {
			s := scopeWith(fmt.Sprintf("{apiVersion: tekton.dev/%s, kind: Pipeline, metadata: {name: p, creationTimestamp: null}, spec: {tasks: [%s]}}",
				test.version, test.tasks))
			s.Rules = &validation.Options{}
			pipeline, out, err := resolution.Lookup[crds.Pipeline](t.Context(), s, crds.KindPipeline, crds.ResolverRef{Resolver: resolver}, nil)
			if err != nil || !strings.Contains(fmt.Sprint(out.Err), test.want) || (pipeline == nil) == (out.Err == nil) {
				t.Errorf("%s %s by %s: got %v, %v, want %s", test.version, test.tasks, resolver, out.Err, err, test.want)
			}
		}
	}
}

// loadRemote returns the JSON of a remote definition, or else its error, and its warnings.
func loadRemote[T any](t *testing.T, s *resolution.Scope, kind string) (got, warnings string) {
	t.Helper()
	s.Rules, s.Warn = &validation.Options{}, func(message string) { warnings += message }
	ref := resolution.Reference[T]{
		Remote:   crds.ResolverRef{Resolver: "git"},
		Supplied: resolution.Supplied(crds.Params{{Name: "passed"}}, []crds.WorkspaceBinding{{Name: "bound"}}),
	}
	definition, out, err := resolution.Load(t.Context(), s, kind, ref, nil)
	if definition == nil {
		return fmt.Sprint(out.Err, err), warnings
	}
	raw, err := json.Marshal(definition)
	if err != nil {
		t.Fatal(err)
	}
	return string(raw), warnings
}

func TestRemoteDefinitionWithHarmlessMistakesLoadsWithAWarning(t *testing.T) {
	loaders := map[string]func(*testing.T, *resolution.Scope, string) (string, string){
		"Task": loadRemote[crds.Task], "Pipeline": loadRemote[crds.Pipeline], "StepAction": loadRemote[crds.StepAction],
	}
	for _, c := range []struct{ version, kind, body, want, warning string }{
		{"v1", "Task", "spec: {steps: [{image: x, description: d}]}", `"steps":[{"image":"x"}]`,
			`Task "": spec.steps[0].description: unknown field "description" is dropped`},
		{"v1", "Task", "x-image: &i x\nspec: {steps: [{image: *i}]}", `"steps":[{"image":"x"}]`, `unknown field "x-image"`},
		{"v1", "Task", "spec: {steps: [{image: first, image: last}]}", `"steps":[{"image":"last"}]`, `the key "image" replaces`},
		{"v1", "Task", "spec: {steps: [{image: x}]}\n---\nkind: TaskRun", `"steps":[{"image":"x"}]`, "a second YAML document"},
		{"v1", "Task", "spec: {workspaces: [{name: w}], steps: [{image: x, workspaces: [{name: w, mountpath: /w}]}]}", `"mountPath":"/w"`, ""},
		{"v1", "Task", "metadata: {annotations: {tekton.dev/retry-on: a}}\nspec: {steps: [{image: x}]}", `"image":"x"`, "did you mean millrace.dev/retry-on?"},
		{"v1", "Task", "spec: {steps: [{image: $(params.passed)}]}", `"image":"$(params.passed)"`, "non-existent variable"},
		{"v1", "Task", "spec: {params: [{name: a.b}], steps: [{image: $(params.a.b)}]}", `"image":"$(params.a.b)"`, "needs brackets"},
		{"v1", "Pipeline", "spec: {tasks: [{name: a, taskRef: {name: t}, params: [{name: p, value: $(params.passed)}], workspaces: [{name: bound}]}]}",
			`"workspaces":[{"name":"bound"}]`, "undeclared workspace"},
		{"v1beta1", "Task", "spec: {steps: [{image: x, computeResources: {limits: {cpu: 2}}}]}", `"computeResources":{"limits":{"cpu":"2"}}`, ""},
		{"v1beta1", "Task", "spec: {resources: {inputs: [{name: src}]}, steps: [{image: x}]}",
			`"spec":{"steps":[{"image":"x"}]}`, "spec.resources: this field does not exist in v1"},
		{"v1beta1", "Pipeline", "spec: {tasks: [{name: a, taskRef: {name: t, bundle: b}}]}",
			`"resolver":"bundles","params":[{"name":"bundle","value":"b"},{"name":"name","value":"t"}`, ""},
		{"v1beta1", "StepAction", "spec: {image: x, hue: 1}", `"spec":{"image":"x"}`, `unknown field "hue"`},
		{"v1beta1", "StepAction", "spec: {image: $(params.passed), volumeMounts: [{name: cache, mountPath: /c}]}",
			`{"name":"cache","mountPath":"/c"}`, "volume names from params"},
	} {
		got, warnings := loaders[c.kind](t, scopeWith(fmt.Sprintf("apiVersion: tekton.dev/%s\nkind: %s\n%s", c.version, c.kind, c.body)), c.kind)
		if !strings.Contains(got, c.want) || !strings.Contains(warnings, c.warning) || (warnings == "") != (c.warning == "") {
			t.Errorf("%s\ngot  %s with %q\nwant %s with %q", c.body, got, warnings, c.want, c.warning)
		}
	}
}

func TestUnknownKeyOnARemoteTaskFailsOnlyARunThatHasNotStarted(t *testing.T) {
	s := scopeWith("{apiVersion: tekton.dev/v1, kind: Task, metadata: {annotations: {millrace.dev/mask-secret: 'true'}}, spec: {steps: [{image: x}]}}")
	const hint = "did you mean millrace.dev/mask-secrets?"
	if got, _ := loadRemote[crds.Task](t, s, crds.KindTask); !strings.Contains(got, hint) {
		t.Errorf("a new run: got %s", got)
	}
	started := &crds.PipelineRun{}
	started.Namespace, started.Status.StartTime = s.Run.GetNamespace(), new(metav1.Now())
	s.Run = started
	if got, warnings := loadRemote[crds.Task](t, s, crds.KindTask); !strings.Contains(got, `"image":"x"`) || !strings.Contains(warnings, hint) {
		t.Errorf("a started run: got %s with %q", got, warnings)
	}
}

func TestChildTaskRunIgnoresAnInvalidAnnotationOnItsRemoteTask(t *testing.T) {
	s := scopeWith("{apiVersion: tekton.dev/v1, kind: Task, metadata: {annotations: {a: b, millrace.dev/max-parallel: '2'}}, spec: {steps: [{image: x}]}}")
	if got, _ := loadRemote[crds.Task](t, s, crds.KindTask); !strings.Contains(got, "move it to the Pipeline") {
		t.Errorf("a new run: got %s", got)
	}
	s.Run.SetOwnerReferences([]metav1.OwnerReference{{Kind: crds.KindPipelineRun, Controller: new(true)}})
	task, out := lookup(t, s, "git")
	if task == nil {
		t.Fatal(out.Err)
	}
	if _, inherited := resolution.Inherited(task, s.Run); fmt.Sprint(inherited) != "map[a:b]" {
		t.Errorf("the child inherits %v", inherited)
	}
}

func TestAdmissionWebhooksCanChangeTheSpecOfARemoteTaskButNotItsMetadata(t *testing.T) {
	s := scopeWith("{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: t, labels: {a: b}}, spec: {description: old, steps: [{image: old}]}}")
	s.Admit = func(context.Context, resolution.Query, metav1.ObjectMeta, []byte) ([]byte, resolution.Outcome, error) {
		return []byte(`{"steps":[{"image":"new"}]}`), resolution.Outcome{}, nil
	}
	task, out := lookup(t, s, "git")
	if got := fmt.Sprint(task.Name, task.Labels, task.Spec.Description, task.Spec.Steps[0].Image, " ", out.Source.URI); got != "tmap[a:b]new built-in" {
		t.Errorf("got %s", got)
	}
	s.Admit = func(context.Context, resolution.Query, metav1.ObjectMeta, []byte) ([]byte, resolution.Outcome, error) {
		return nil, resolution.Outcome{Err: resolution.ErrInvalid}, nil
	}
	if task, out = lookup(t, s, "git"); task != nil || !errors.Is(out.Err, resolution.ErrInvalid) {
		t.Errorf("a denial gave %v, %v", task, out.Err)
	}
}

func TestRunWaitsForAMissingTaskOnlyInItsFirstThreeSeconds(t *testing.T) {
	created := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	missing := func(context.Context, types.NamespacedName) (_ *crds.Task, none, err error) {
		return nil, apierrors.NewNotFound(schema.GroupResource{}, "t"), nil
	}
	for age, waits := range map[time.Duration]bool{0: true, 2900 * time.Millisecond: true, 3 * time.Second: false, -time.Second: true, -time.Hour: false} {
		for _, ref := range []resolution.Reference[crds.Task]{
			{Name: "t"}, {Remote: crds.ResolverRef{Resolver: "cluster", Params: crds.Params{{Name: "name", Value: crds.NewString("t")}}}},
		} {
			s := &resolution.Scope{Run: &metav1.ObjectMeta{Namespace: "team", CreationTimestamp: metav1.NewTime(created)}, Now: created.Add(age)}
			_, out, err := resolution.Load(t.Context(), s, crds.KindTask, ref, missing)
			if err != nil || out.Pending != waits || (out.Quiet(s.Now) == 200*time.Millisecond) != waits || apierrors.IsNotFound(out.Err) == waits {
				t.Errorf("%+v at %s: got %+v, %v", ref, age, out, err)
			}
		}
	}
}

func TestModifiedCopyOfARemoteTaskIsRejected(t *testing.T) {
	s := scopeWith(betaTask) // the fake returns uncompressed data, which is invalid for a stored copy of a resolved Task
	task, out, err := resolution.Load(t.Context(), s, crds.KindTask,
		resolution.Reference[crds.Task]{Remote: crds.ResolverRef{Resolver: "git"}, PinnedBy: "parent"}, nil)
	if task != nil || err != nil || !strings.Contains(fmt.Sprint(out.Err), "was modified") {
		t.Errorf("got %v, %v, %v", task, out.Err, err)
	}
}
