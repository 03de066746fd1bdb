package crds

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	kjson "k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/yaml"
)

func TestDecodeJSONFixesFieldNameCaseAndRejectsMisspelledFields(t *testing.T) {
	for _, c := range []struct {
		into interface{ DecodeJSON(raw []byte) error }
		// want is a substring of the error or, if decoding succeeds, of the re-encoded object.
		object, want string
	}{
		{new(PipelineRun), `spec: {pipelineSpec: {tasks: [{name: b, runafter: [a]}]}}`, `{"name":"b","runAfter":["a"]}`},
		{new(TaskRun), `spec: {podTemplate: {securityContext: {runasuser: 9007199254740993}}}`, `"runAsUser":9007199254740993`},
		{new(Pipeline), `spec: {tasks: [{taskSpec: {steps: [{workingdir: /tmp}]}}]}`, `"workingDir":"/tmp"`},
		{new(Task), `spec: {steps: [{image: i, description: d}, {image: j, resources: {}}]}`, `"steps":[{"image":"i"},{"image":"j"}]`},
		{new(TaskRun), `spec: {taskSpec: {steps: [{image: i, hue: 1}]}}`, `"steps":[{"image":"i"}]`},

		{new(PipelineRun), `spec: {pipelineSpec: {tasks: [{conditions: [{}]}]}}`, `spec.pipelineSpec.tasks[0].conditions: Forbidden`},
		{new(TaskRun), `spec: {taskSpec: {steps: [{imge: i}]}}`, `spec.taskSpec.steps[0].imge: Forbidden`},
		{new(TaskRun), `spec: {taskSpec: {steps: [{script: a, Script: b}]}}`, `steps[0].script: Forbidden: "script" overrides "Script"`},
		{new(Pipeline), `spec: {tasks: [{runafter: [a]}]}`, `spec.tasks[0].runafter: Forbidden: unknown field "runafter": did you mean "runAfter"?`},
		{new(Task), `spec: {steps: [{When: []}]}`, `spec.steps[0].When: Forbidden`},
		{new(StepAction), `spec: {securitycontext: {}}`, `spec.securitycontext: Forbidden`},
		// This run has a startTime but never ran: the controller failed it because of the unknown field "task". Decoding must fail too, or a rerun
		// would silently drop the field.
		{new(PipelineRun), `{spec: {pipelineSpec: {task: []}}, status: {startTime: "2026-01-01T00:00:00Z"}}`, `spec.pipelineSpec.task: Forbidden`},

		// Unknown fields are tolerated once a run has status.pipelineSpec or status.taskSpec, and wherever earlier releases accepted them.
		{new(PipelineRun), `{spec: {pipelineSpec: {task: []}}, status: {pipelineSpec: {description: d, hue: 1}}}`, `"pipelineSpec":{"description":"d"}`},
		{new(TaskRun), `{spec: {taskSpec: {step: []}}, status: {taskSpec: {description: d}}}`, `"taskSpec":{"description":"d"}`},
		{new(TaskRun), `spec: {hue: 1, taskSpec: {steps: [{workspaces: [{name: w, mountpath: /w, readOnly: true}]}]}}`, `[{"name":"w","mountPath":"/w"}]`},
	} {
		raw, err := yaml.YAMLToJSON([]byte(c.object))
		must(t, err)
		var got string
		if err := c.into.DecodeJSON(raw); err != nil {
			got = err.Error()
		} else if raw, err = json.Marshal(c.into); err == nil {
			got = string(raw)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s\ngot  %s\nwant %s", c.object, got, c.want)
		}
	}
}

func TestDecodeJSONFindsATypoAfterManyUnknownFields(t *testing.T) {
	var object strings.Builder
	for i := range 150 {
		fmt.Fprintf(&object, `"a%d": 1, `, i)
	}
	err := new(Pipeline).DecodeJSON([]byte(`{` + object.String() + `"spec": {"Finally": []}}`))
	if err == nil || !strings.Contains(err.Error(), "spec.Finally") {
		t.Errorf("got %v", err)
	}
}

// BenchmarkDecodeJSON compares DecodeJSON with plain decoding, for a run of 20 tasks.
func BenchmarkDecodeJSON(b *testing.B) {
	task := `{"name":"a","runAfter":["b"],"params":[{"name":"p","value":"v"}],` +
		`"taskSpec":{"steps":[{"name":"s","image":"i","script":"true","env":[{"name":"A","value":"b"}]}]}}`
	run := `{"metadata":{"name":"r"},"spec":{"pipelineSpec":{"tasks":[` + strings.Repeat(task+",", 19) + task + `]}}}`
	measure := func(name, object string, decode func([]byte) error) {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for raw := []byte(object); b.Loop(); {
				must(b, decode(raw))
			}
		})
	}
	checked := func(raw []byte) error { return new(PipelineRun).DecodeJSON(raw) }
	measure("plain", run, func(raw []byte) error { return kjson.Unmarshal(raw, new(PipelineRun)) })
	measure("checked", run, checked)
	measure("miscased", strings.ReplaceAll(run, "runAfter", "runafter"), checked)
}
