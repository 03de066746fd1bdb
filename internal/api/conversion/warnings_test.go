package conversion

import (
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/util/json"
)

func TestWarningsNameFieldsThatExistOnlyInV1beta1(t *testing.T) {
	const paramsOverridden = ".params: this v1 field is empty, or its v1beta1 form overrides it: remove it"
	cases := []struct {
		name, object string
		want         []string
	}{
		{"step and task fields", "{kind: Task, spec: {resources: {}, steps: [{name: a, image: i}, {name: compile, image: i, tty: true, ports: []}]}}", []string{
			"spec.resources: this field does not exist in v1 and has no effect: remove it",
			"spec.steps[compile]: the fields ports, tty do not exist in v1 and have no effect: remove them",
		}},
		{"unnamed step", "{kind: Task, spec: {steps: [{image: i, stdin: true}]}}", []string{
			"spec.steps[0].stdin: this field does not exist in v1 and has no effect: remove it",
		}},
		{"renamed fields do not warn", "{kind: PipelineRun, spec: {timeout: 1h, pipelineRef: {name: a, bundle: b}, serviceAccountName: s}}", nil},
		{"a timeout beside timeouts has an effect", "{kind: PipelineRun, spec: {timeout: 1m, timeouts: {}}}", nil},
		{"v1 fields do not warn", "{kind: PipelineRun, spec: {taskRunTemplate: {podTemplate: {}}, serviceAccountName: s}}", nil},
		{"a v1 field beside its v1beta1 form", "{kind: Task, spec: {steps: [{name: a, resources: {}, computeResources: {limits: {cpu: 1}}}]}}", []string{
			"spec.steps[a].computeResources: this v1 field is empty, or its v1beta1 form overrides it: remove it",
		}},
		{"resource alone", "{kind: TaskRun, spec: {taskRef: {resolver: http, resource: [{name: url, value: a}]}}}", nil},
		{"resource beside params", "{kind: TaskRun, spec: {taskRef: {resolver: http, resource: [{name: url, value: a}], params: [{name: url, value: b}]}}}",
			[]string{"spec.taskRef" + paramsOverridden}},
		{"resource beside more params", "{kind: TaskRun, spec: {taskRef: {resolver: http, resource: [{name: a}], params: [{name: a}, {name: b}]}}}",
			[]string{"spec.taskRef" + paramsOverridden}},
		{"bundle beside params", "{kind: PipelineRun, spec: {pipelineRef: {name: a, bundle: b, resolver: bundles, params: [{name: c}, {name: d}, {name: e}]}}}",
			[]string{"spec.pipelineRef" + paramsOverridden}},
		{"status fields do not warn", "{kind: TaskRun, spec: {taskRef: {name: a}}, status: {cloudEvents: [], provenance: {configSource: {}}}}", nil},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			object := read(t, c.object)
			object["apiVersion"], object["metadata"] = V1Beta1, map[string]any{"name": "x"}
			raw, err := json.Marshal(convert(t, object, V1))
			must(t, err)
			if got := WithoutEffect(raw).Strings(); !slices.Equal(got, c.want) {
				t.Errorf("got  %q\nwant %q", got, c.want)
			}
		})
	}
	if got := WithoutEffect([]byte("x")); got != nil {
		t.Errorf("of no object: %q", got)
	}
}

func TestConflictingTimeoutAndTimeoutsAreRejected(t *testing.T) {
	const rejected = "spec.timeout: Forbidden: must not be set together with timeouts: move it to timeouts.pipeline"
	for spec, want := range map[string]string{
		"{timeout: 1m, timeouts: {pipeline: 2m}}":  rejected,
		"{timeout: 1m, timeouts: {pipeline: 1m}}":  "",
		"{timeout: 1m, timeouts: {pipeline: 60s}}": "",
		"{timeout: 1m, timeouts: {}}":              "",
		"{timeout: 1m, timeouts: {tasks: 30s}}":    rejected,
		"{timeout: 1m}":                            "",
		"{timeout: 1m, timeouts: null}":            "",
		"{timeout: null, timeouts: {tasks: 30s}}":  "",
		"{timeouts: {pipeline: 2m}}":               "",
	} {
		object := read(t, "{kind: PipelineRun, metadata: {name: x}, spec: "+spec+"}")
		object["apiVersion"] = V1Beta1
		raw, err := json.Marshal(convert(t, object, V1))
		must(t, err)
		var got string
		if err := Removed(raw).ToAggregate(); err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", spec, got, want)
		}
	}
}
