package validation_test

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/api/validation"
)

func TestFailFastParallelismAndRetryAnnotationsAreRejectedIfInvalidOrOnWrongKind(t *testing.T) {
	const wrongKind = "move it to the Pipeline or PipelineRun"
	for annotation, want := range map[string]struct{ onPipeline, onTask string }{
		"millrace.dev/fail-fast=true":            {"", wrongKind},
		"millrace.dev/fail-fast=yes":             {`use "true" or "false"`, wrongKind},
		"millrace.dev/max-parallel=8":            {"", wrongKind},
		"millrace.dev/max-parallel=0":            {"use a whole number from 1", wrongKind},
		"millrace.dev/matrix-max-parallel=4,a=2": {"", wrongKind},
		"millrace.dev/matrix-max-parallel=a:2":   {`"a:2" is not a limit`, wrongKind},
		"millrace.dev/retry-on=PodEvicted, 75":   {},
		"millrace.dev/retry-on=Evicted":          {`"Evicted" is not an exit code`, "[PodEvicted "},
		"millrace.dev/retry-backoff=10s":         {},
		"millrace.dev/retry-backoff=10":          {"use a duration", "use a duration"},

		"example.com/fail-fast=x": {}, "fail-fast=x": {}, "tekton.dev/retry-count=x": {}, "millrace.dev/status-message=x": {},
	} {
		name, value, _ := strings.Cut(annotation, "=")
		for kind, text := range map[string]string{
			crds.KindPipeline: want.onPipeline, crds.KindPipelineRun: want.onPipeline, crds.KindTask: want.onTask, crds.KindTaskRun: want.onTask,
		} {
			errs := validation.Annotations(kind, map[string]string{name: value})
			rejected := len(errs) == 1 && errs[0].Field == "metadata.annotations["+name+"]" && strings.Contains(errs[0].Detail, text)
			if text == "" && len(errs) > 0 || text != "" && !rejected {
				t.Errorf("%s on a %s: %v, want %q", annotation, kind, errs, text)
			}
		}
	}
}

func TestMatrixMaxParallelMustNameATaskWithAMatrix(t *testing.T) {
	var spec crds.PipelineSpec
	if err := yaml.UnmarshalStrict([]byte(`
tasks: [{name: plain, taskRef: {name: t}}, {name: test, taskRef: {name: t}, matrix: {params: [{name: p, value: [a, b]}]}}]
finally: [{name: last, taskRef: {name: t}, matrix: {include: [{name: i, params: [{name: p, value: a}]}]}}]`), &spec); err != nil {
		t.Fatal(err)
	}
	for value, wrong := range map[string]string{"2": "", "test=1, last=2": "", "test=1, plain=2": "plain", "tset=1": "tset"} {
		pipeline, run := &crds.Pipeline{Spec: spec}, &crds.PipelineRun{Spec: crds.PipelineRunSpec{PipelineSpec: &spec}}
		annotations := map[string]string{crds.AnnotationMatrixMaxParallel: value}
		pipeline.Annotations, run.Annotations = annotations, annotations
		want := "[]"
		if wrong != "" {
			want = fmt.Sprintf("[metadata.annotations[millrace.dev/matrix-max-parallel]: Invalid value: %q: the pipeline has no task %q with a matrix; "+
				"correct the name or remove its limit]", value, wrong)
		}
		ofPipeline, _ := validation.Pipeline(pipeline, validation.Options{})
		ofRun, _ := validation.PipelineRun(run, validation.Options{})
		for _, errs := range []any{ofPipeline, ofRun, validation.TaskNames(annotations, &spec)} {
			if got := fmt.Sprint(errs); got != want {
				t.Errorf("%s: got %s, want %s", value, got, want)
			}
		}
	}
}

func TestValidationReportsRetryAnnotationThatWouldHaveNoEffect(t *testing.T) {
	policy := map[string]string{crds.AnnotationRetryOn: "75"}
	run := &crds.TaskRun{Spec: crds.TaskRunSpec{TaskRef: &crds.TaskRef{Name: "t"}}}
	run.Annotations = policy
	for retries, want := range []string{"[] [metadata.annotations[millrace.dev/retry-on]: has no effect without retries: set spec.retries]", "[] []"} {
		run.Spec.Retries = retries
		if got := fmt.Sprint(validation.TaskRun(run, validation.Options{})); got != want {
			t.Errorf("%d retries: got %s, want %s", retries, got, want)
		}
		pipeline := &crds.Pipeline{Spec: crds.PipelineSpec{Tasks: []crds.PipelineTask{{Name: "a", TaskRef: run.Spec.TaskRef, Retries: retries}}}}
		pipeline.Annotations, want = policy, strings.Replace(want, "spec.retries", "retries in a pipeline task", 1)
		if got := fmt.Sprint(validation.Pipeline(pipeline, validation.Options{})); got != want {
			t.Errorf("a Pipeline with %d retries: got %s, want %s", retries, got, want)
		}
	}
	custom := &crds.EmbeddedTask{Metadata: crds.PipelineTaskMetadata{Annotations: policy}}
	custom.APIVersion, custom.Kind = "example.dev/v1", "Wait"
	errs, _ := validation.Pipeline(&crds.Pipeline{Spec: crds.PipelineSpec{Tasks: []crds.PipelineTask{{Name: "a", TaskSpec: custom}}}}, validation.Options{})
	if len(errs) != 1 || errs[0].Field != "spec.tasks[0].taskSpec.metadata.annotations[millrace.dev/retry-on]" {
		t.Errorf("validating a custom task returned %v, want one error for its retry-on annotation", errs)
	}
}
