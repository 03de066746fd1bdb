package validation

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"millrace/crds"
)

func TestNoEffectNamesEachUnusedSettingOfAPipelineRun(t *testing.T) {
	for _, c := range []struct{ annotations, task, want string }{
		{"", "", ""},
		{"retry-on: StepOOM, retry-backoff: 1s, reuse-key: a, reusable-tasks: a", "retries: 1", ""},
		{"reuse-key: a", "", "without reusable tasks"},
		{`concurrency-group: g, concurrency-limit: "2", matrix-max-parallel: "2"`, "matrix: {params: [{name: p, value: [x]}]}", ""},
		{"retry-backoff: 1s", "", "without retries"},
		{`retry-memory: 8Gi, retry-on: "3"`, "retries: 1", "no effect on an OOMKilled step"},
		{`concurrency-limit: "2"`, "", "without a group"},
		{"concurrency-policy: queue", "", "without a group"},
		{`matrix-max-parallel: "2"`, "", "no task has a matrix"},
		{"workspace-exclude: a", "", "no workspace passes through a registry"},
		{"", "taskSpec: {metadata: {annotations: {millrace.dev/workspace-identical: a}}}", "no workspace passes through a registry"},
		{"workspace-exclude: a, workspace-identical: b, workspace-repository: r.example.com/ci", "", ""},
		{"cache: x=/a/*", "", "not expanded as a pattern"},
		{"", "retries: 1, pipelineRef: {name: p}", "tasks[a].retries: has no effect on a nested pipeline"},
		{"", "taskSpec: {metadata: {annotations: {millrace.dev/reuse-key: k}}}", "no effect on a task"},
		{"", "taskSpec: {metadata: {annotations: {millrace.dev/retry-backoff: 1s}}}", "without retries"},
	} {
		var own map[string]string
		var spec crds.PipelineSpec
		must(t, yaml.Unmarshal([]byte("{"+c.annotations+"}"), &own))
		must(t, yaml.Unmarshal([]byte("tasks: [{name: a, "+c.task+"}]"), &spec))
		run := new(crds.PipelineRun)
		run.Annotations = map[string]string{}
		run.Spec.Workspaces = []crds.WorkspaceBinding{{Name: "w", VolumeClaimTemplate: &corev1.PersistentVolumeClaim{}}}
		for name, value := range own {
			run.Annotations[crds.KeyPrefix+name] = value
		}
		if got := NoEffect(run, &spec); len(got) != min(len(c.want), 1) || !strings.Contains(strings.Join(got, ""), c.want) {
			t.Errorf("%s; %s: got %q, want %q", c.annotations, c.task, got, c.want)
		}
	}
}

func TestNoEffectChecksATaskRun(t *testing.T) {
	run := new(crds.TaskRun)
	run.Annotations = map[string]string{crds.AnnotationRetryBackoff: "1s", crds.AnnotationReuseKey: "k"}
	for retries, want := range []int{2, 1} {
		run.Spec.Retries = retries
		if got := NoEffect(run, nil); len(got) != want {
			t.Errorf("%d retries: got %q, want %d messages", retries, got, want)
		}
	}
}

func TestNoEffectChecksOnlyWhatAChildDoesNotInherit(t *testing.T) {
	run := new(crds.TaskRun)
	run.OwnerReferences = []metav1.OwnerReference{{APIVersion: crds.Group + "/v1", Kind: crds.KindPipelineRun}}
	run.Annotations = map[string]string{crds.AnnotationRetryBackoff: "1s", crds.AnnotationWorkspaceExclude: "a", crds.AnnotationConcurrencyPolicy: "queue"}
	if got := NoEffect(run, nil); len(got) != 1 || !strings.Contains(got[0], "without a group") {
		t.Errorf("got %q, want only the message about the group", got)
	}
}
