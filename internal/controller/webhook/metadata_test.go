package webhook

import (
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/api/conversion"
	"millrace/internal/api/validation"
	"millrace/test/util/require"
)

// objectsWithMetadata returns an object for each place that has metadata. In each, META stands for the members of that metadata.
func objectsWithMetadata() (objects []string) {
	const steps = `steps: [{image: i}]`
	const tasks = `tasks: [{name: a, taskSpec: {metadata: {META}, ` + steps + `}}]`
	add := func(apiVersion, kind, metadata, spec string) {
		objects = append(objects, fmt.Sprintf("{apiVersion: %s, kind: %s, metadata: {name: o, %s}, spec: {%s}}", apiVersion, kind, metadata, spec))
	}
	for _, version := range []string{"tekton.dev/v1", "tekton.dev/v1beta1"} {
		add(version, "Task", "META", steps)
		add(version, "TaskRun", "META", "taskRef: {name: t}")
		add(version, "Pipeline", "META", "tasks: [{name: a, taskRef: {name: t}}]")
		add(version, "Pipeline", "", tasks)
		add(version, "Pipeline", "", "tasks: [{name: b, taskRef: {name: t}}], "+strings.Replace(tasks, "tasks", "finally", 1))
		add(version, "PipelineRun", "META", "pipelineRef: {name: p}")
		add(version, "PipelineRun", "", "pipelineSpec: {"+tasks+"}")
		add(version, "PipelineRun", "", "pipelineRef: {name: p}, taskRunSpecs: [{pipelineTaskName: a, metadata: {META}}]")
	}
	add("tekton.dev/v1beta1", "StepAction", "META", "image: i")
	add("tekton.dev/v1beta1", "CustomRun", "META", "customRef: {apiVersion: example.com/v1, kind: Wait}")
	add("tekton.dev/v1beta1", "CustomRun", "", "customSpec: {apiVersion: example.com/v1, kind: Wait, metadata: {META}}")
	add("tekton.dev/v1alpha1", "VerificationPolicy", "META", "resources: [{pattern: a}], authorities: [{name: a, key: {data: a}}]")
	add("resolution.tekton.dev/v1beta1", "ResolutionRequest", "META", "")
	return objects
}

func TestUnknownKeyIsRejectedWhereverAnObjectHasMetadata(t *testing.T) {
	for _, object := range objectsWithMetadata() {
		for _, place := range []string{"annotations", "labels"} {
			document := strings.Replace(object, "META", place+`: {millrace.dev/mask-secret: "true"}`, 1)
			got := admitObject(t, document)
			if !strings.Contains(got, "metadata."+place+"[millrace.dev/mask-secret]: Forbidden") || !strings.Contains(got, "millrace.dev/mask-secrets?") {
				t.Errorf("%s: got %s, want a rejection that names the right key", document, got)
			}
		}
	}
}

// admitObject returns the errors for which a new object is rejected.
func admitObject(t *testing.T, document string) string {
	t.Helper()
	var meta metav1.TypeMeta
	raw := []byte(asJSON(t, document))
	decode(t, string(raw), &meta)
	kind := meta.GroupVersionKind()
	if _, err := newKindTable().find(kind); err != nil {
		kind.Version = crds.Version
		raw, err = new(conversion.Memo).Convert(raw, crds.APIVersion)
		require.NoError(t, err)
	}
	errs, _ := Admit(kind, raw, validation.Options{})
	return fmt.Sprint(errs)
}

func asJSON(t *testing.T, document string) string {
	t.Helper()
	raw, err := yaml.YAMLToJSON([]byte(document))
	require.NoError(t, err)
	return string(raw)
}

func TestUpdateMayKeepAnUnknownKeyButNotAddOne(t *testing.T) {
	const bad, other = `annotations: {millrace.dev/mask-secret: "true"}`, "{name: b, taskRef: {name: t}}"
	pipeline := func(metadata string, tasks ...string) string {
		return fmt.Sprintf("{apiVersion: tekton.dev/v1, kind: Pipeline, metadata: {name: p, %s}, spec: {tasks: [%s]}}", metadata, strings.Join(tasks, ", "))
	}
	task := func(name string) string {
		return "{name: " + name + ", taskSpec: {metadata: {" + bad + "}, steps: [{image: i}]}}"
	}
	const restored = "labels: {velero.io/restore-name: r}, "
	for _, c := range []struct {
		name, old, updated string
		rejected           bool
	}{
		{"spec changed", pipeline(bad, other), pipeline(bad, other, "{name: c, taskRef: {name: t}}"), false},
		{"valid key added", pipeline(bad, other), pipeline(`annotations: {millrace.dev/mask-secret: "false", millrace.dev/cache: go}`, other), false},
		{"task moved", pipeline("", task("a")), pipeline("", other, task("a")), false},
		{"key removed", pipeline(bad, other), pipeline("", other), false},
		{"annotation added", pipeline("", other), pipeline(bad, other), true},
		{"label added", pipeline("", other), pipeline("labels: {millrace.dev/team: a}", other), true},
		{"added to a second task", pipeline("", task("a")), pipeline("", task("a"), task("c")), true},
		{"added after a restore", pipeline(restored, other), pipeline(restored+bad, other), true},
	} {
		if got := admitReview(t, c.updated, review{operation: "UPDATE", old: asJSON(t, c.old)}); strings.HasPrefix(got, "rejected") != c.rejected {
			t.Errorf("%s: got %s, want rejected = %t", c.name, got, c.rejected)
		}
	}
}

func TestCopyOfAStoredRunKeepsItsUnknownKeys(t *testing.T) {
	const run = `{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: r, %s annotations: {%s millrace.dev/retry: "3"}}, spec: {pipelineSpec:
  {tasks: [{name: a, taskSpec: {metadata: {annotations: {millrace.dev/keep-failed-log: "yes"}}, steps: [{image: i}]}}]}}}`
	for name, c := range map[string]struct{ metadata, annotations, want string }{
		"new run":         {want: "rejected"},
		"millrace rerun":  {"", `millrace.dev/copied: "true",`, "warned"},
		"kubectl's rerun": {"", "millrace.dev/rerun-of: a,", "warned"},
		"Dashboard":       {"labels: {dashboard.tekton.dev/rerunOf: a},", "", "warned"},
		"Velero":          {"labels: {velero.io/restore-name: a},", "millrace.dev/max-parallel: one,", "warned"},
		"nested run":      {"ownerReferences: [{kind: PipelineRun, name: a, controller: true}],", "", "warned"},
	} {
		if got := admitReview(t, fmt.Sprintf(run, c.metadata, c.annotations), review{}); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
