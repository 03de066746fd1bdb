package resolution_test

import (
	"context"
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
	"millrace/crds/validation"
	"millrace/reconcile/resolution"
)

func TestRemoteDocumentsAreDecodedStrictly(t *testing.T) {
	const task = "taskSpec: {steps: [{image: x}]}"
	for _, test := range []struct{ version, tasks, want string }{
		{"v1", "{name: a, " + task + "}, {name: b, runafter: [a], " + task + "}", "spec.tasks[1].runafter"},
		{"v1beta1", "{name: a, " + task + "}, {name: b, runafter: [a], " + task + "}", "spec.tasks[1].runafter"},
		{"v1", "{name: a, taskSpec: {steps: [{image: x, workingdir: /tmp}]}}", "spec.tasks[0].taskSpec.steps[0].workingdir"},
		{"v1", "{name: a, taskSpec: {when: [], steps: [{image: x}]}}", "spec.tasks[0].taskSpec.when"},
		{"v1", "{name: a, pipelineSpec: {tasks: [{name: b, whne: [], " + task + "}]}}", "spec.tasks[0].pipelineSpec.tasks[0].whne"},
		{"v1", "{name: a, conditions: [{conditionRef: c}], " + task + "}", "spec.tasks[0].conditions"},
		{"v1beta1", "{name: a, conditions: [{conditionRef: c}], " + task + "}", "use when instead"},
		{"v1", "{name: a, taskSpec: {steps: [{image: x, resources: {limits: {cpu: 1}}}]}}", "spec.tasks[0].taskSpec.steps[0].resources"},
		{"v1", "{name: a, retries: twice, " + task + "}", "spec.tasks[0].retries"},
		{"v1", "{name: a, name: b, " + task + "}", "appears twice"},
		{"v1", "{name: a, " + task + "}]}}\n---\n{spec: {tasks: [", "document"},
		{"v1", "{name: a, taskSpec: {steps: [{name: s}]}}", "validation failed for referenced object p: spec.tasks[0].taskSpec.steps[0].image"},
		{"v1beta1", "{name: a, resources: {inputs: [{name: a, resource: b}]}, " + task + "}", "validation failed for referenced object: spec.tasks[0].resources"},
		{"v1beta1", "{name: a, taskSpec: {steps: [{image: x, resources: {}, computeResources: {}}]}}", "spec.tasks[0].taskSpec.steps[0].computeResources"},
		{"v1beta1", "{name: a, taskRef: {name: t, bundle: registry.test/b}}", "validation failed for referenced object: spec.tasks[0].taskRef.bundle"},
		{"v1", "{name: a, taskSpec: {workspaces: [{name: w}], steps: [{image: x, workspaces: [{name: w, mountpath: /w}]}]}}", `steps[0].workspaces[0]: unknown field "mountpath"`},
		{"v1", "{name: a, taskSpec: {steps: [{image: x, env: [{name: PORT, value: 80}]}]}}", "steps[0].env[0].value"},
		{"v1", "{name: a, taskSpec: {params: [{name: p, default: 5}], results: null, steps: [{image: x}]}}", "<nil>"},
		// What Go clients and tkn's sign commands write.
		{"v1", `{name: a, taskSpec: {spec: null, metadata: {}, stepTemplate: {name: "", resources: {}}, sidecars: [{name: s, image: x, resources: {}}], steps: [{name: "", image: x, resources: {}}]}}`, "<nil>"},
		{"v1beta1", "{name: a, taskSpec: {steps: [{image: x, tty: true, resources: {limits: {cpu: 0.5}}}]}}", "<nil>"},
	} {
		for _, resolver := range []string{"git", "hub"} {
			s := scopeWith(fmt.Sprintf("{apiVersion: tekton.dev/%s, kind: Pipeline, metadata: {name: p, creationTimestamp: null}, spec: {tasks: [%s]}}", test.version, test.tasks))
			s.Rules = &validation.Options{}
			pipeline, out, err := resolution.Lookup[crds.Pipeline](t.Context(), s, crds.KindPipeline, crds.ResolverRef{Resolver: resolver}, nil)
			if err != nil || !strings.Contains(fmt.Sprint(out.Err), test.want) || (pipeline == nil) == (out.Err == nil) {
				t.Errorf("%s %s by %s: got %v, %v, want %s", test.version, test.tasks, resolver, out.Err, err, test.want)
			}
		}
	}
}

func TestAdmissionChangesOnlyTheSpec(t *testing.T) {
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

func TestOnlyANewRunWaitsForAMissingDefinition(t *testing.T) {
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

func TestModifiedPinFailsTheLookup(t *testing.T) {
	s := scopeWith(betaTask) // its ResolutionRequests hold uncompressed data
	task, out, err := resolution.Load(t.Context(), s, crds.KindTask, resolution.Reference[crds.Task]{Remote: crds.ResolverRef{Resolver: "git"}, PinnedBy: "parent"}, nil)
	if task != nil || err != nil || !strings.Contains(fmt.Sprint(out.Err), "was modified") {
		t.Errorf("got %v, %v, %v", task, out.Err, err)
	}
}
