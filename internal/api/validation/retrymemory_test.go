package validation_test

import (
	"fmt"
	"testing"

	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/api/validation"
)

func TestRetryMemoryIsReportedIfItIsInvalidOrCannotTakeEffect(t *testing.T) {
	const valid, path = "millrace.dev/retry-memory: max=1Gi", "metadata.annotations[millrace.dev/retry-memory]: "
	const retried, typo = "retries: 1, taskRef: {name: t}", "]: Forbidden: unknown annotation: did you mean millrace.dev/retry-memory? " +
		"For a key of your own, use another prefix] []"
	for _, test := range []struct{ annotations, task, want string }{
		{valid, retried, "[] []"},
		{valid, "pipelineRef: {name: nested}", "[] []"},
		{valid, "taskRef: {name: t}", "[] [" + path + "has no effect without retries: set retries in a pipeline task]"},
		{valid + ", millrace.dev/retry-on: StepOOM", retried, "[] []"},
		{valid + `, millrace.dev/retry-on: "137"`, retried, "[] []"},
		{
			valid + ", millrace.dev/retry-on: PodEvicted", retried,
			"[] [" + path + "has no effect on an OOMKilled step, because that failure is not retried: add StepOOM to millrace.dev/retry-on]",
		},
		{
			"millrace.dev/retry-memory: 4Gi", retried,
			"[" + path + `Invalid value: "4Gi": "4Gi" does not set max or factor; write "max=4Gi", or "max=4Gi, factor=1.5"] []`,
		},
		{"millrace.dev/retry-mem: max=1Gi", retried, "[metadata.annotations[millrace.dev/retry-mem" + typo},
		{"millrace.dev/oom-memory: max=1Gi", retried, "[metadata.annotations[millrace.dev/oom-memory" + typo},
	} {
		var pipeline crds.Pipeline
		if err := yaml.UnmarshalStrict(fmt.Appendf(nil, "{metadata: {annotations: {%s}}, spec: {tasks: [{name: a, %s}]}}", test.annotations, test.task),
			&pipeline); err != nil {
			t.Fatal(err)
		}
		run := &crds.PipelineRun{ObjectMeta: pipeline.ObjectMeta, Spec: crds.PipelineRunSpec{PipelineSpec: &pipeline.Spec}}
		options := validation.Options{Alpha: true}
		for _, got := range []string{fmt.Sprint(validation.Pipeline(&pipeline, options)), fmt.Sprint(validation.PipelineRun(run, options))} {
			if got != test.want {
				t.Errorf("%s with %s: got %s, want %s", test.annotations, test.task, got, test.want)
			}
		}
	}
}
