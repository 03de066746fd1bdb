package validation

import (
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"millrace/crds"
)

func TestNoEffectNamesEachUnusedSettingOfAPipelineRun(t *testing.T) {
	for _, c := range []struct{ annotations, task, want string }{
		{"", "", ""},
		{"retry-on: StepOOM, retry-backoff: 1s, reuse-key: a", "retries: 1", ""},
		{`concurrency-group: g, concurrency-limit: "2", matrix-max-parallel: "2"`, "matrix: {params: [{name: p, value: [x]}]}", ""},
		{"retry-backoff: 1s", "", "without retries"},
		{`retry-memory: 8Gi, retry-on: "3"`, "retries: 1", "no effect on an OOMKilled step"},
		{`concurrency-limit: "2"`, "", "without a group"},
		{"concurrency-policy: queue", "", "without a group"},
		{`matrix-max-parallel: "2"`, "", "no task has a matrix"},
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
