package validation_test

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/crds/validation"
)

func TestInvalidAnnotationErrorsNameTheAnnotation(t *testing.T) {
	const everywhere = 6
	for annotation, want := range map[string]int{
		"concurrency-group=deploy-$(params.env)": 0, "concurrency-limit=2": 0, "concurrency-policy=cancel-in-progress": 0, "other=": 0,
		"concurrency-group=\t\t": everywhere, "concurrency-group=" + strings.Repeat("x", 1025): everywhere,
		"concurrency-limit=0": everywhere, "concurrency-limit=two": everywhere, "concurrency-limit=9999999999": everywhere,
		"concurrency-policy=cancel": everywhere,
		"rerun-of=a":                everywhere - 1, "rerun-of=other/a": everywhere,
		"prestart=true": everywhere - 2, "prestart=false": everywhere - 2, "prestart=True": everywhere, "prestart=": everywhere,
	} {
		name, value, _ := strings.Cut("millrace.dev/"+annotation, "=")
		meta := crds.PipelineTaskMetadata{Annotations: map[string]string{name: value}}
		task, taskRun, pipeline, run := &crds.Task{}, &crds.TaskRun{}, &crds.Pipeline{}, &crds.PipelineRun{}
		task.Annotations, taskRun.Annotations, pipeline.Annotations, run.Annotations = meta.Annotations, meta.Annotations, meta.Annotations, meta.Annotations
		pipeline.Spec.Tasks = []crds.PipelineTask{{Name: "a", TaskSpec: &crds.EmbeddedTask{Metadata: meta}}}
		run.Spec.TaskRunSpecs = []crds.PipelineTaskRunSpec{{PipelineTaskName: "a", Metadata: &meta}}
		got := 0
		count := func(errs field.ErrorList, _ []string) {
			for _, err := range errs {
				if strings.HasSuffix(err.Field, "metadata.annotations["+name+"]") {
					got++
				}
			}
		}
		count(validation.Task(task, validation.Options{}))
		count(validation.TaskRun(taskRun, validation.Options{}))
		count(validation.Pipeline(pipeline, validation.Options{}))
		count(validation.PipelineRun(run, validation.Options{}))
		if got != want {
			t.Errorf("%.50s is rejected in %d places, want %d", annotation, got, want)
		}
	}
}

func TestUpdateThatAddsTheRerunOfAnnotationIsRejected(t *testing.T) {
	run := &crds.PipelineRun{}
	run.Annotations = map[string]string{crds.AnnotationRerunOf: "a"}
	added, kept := validation.PipelineRunUpdate(run, &crds.PipelineRun{}, validation.Options{}), validation.PipelineRunUpdate(run, run, validation.Options{})
	if len(added) != 1 || len(kept) != 0 {
		t.Errorf("added: %v; kept: %v", added, kept)
	}
}

func TestUnknownAnnotationsGetAWarningWithAHint(t *testing.T) {
	for name, hint := range map[string]string{
		"millrace.dev/failfast": "fail-fast", "millrace.dev/FailFast": "fail-fast", "millrace.dev/fail-fsat": "fail-fast",
		"milrace.dev/fail-fast": "fail-fast", "tekton.dev/fail-fast": "fail-fast",
		"millrace.dev/max-parallelism": "max-parallel", "millrace.dev/parallelism": "max-parallel", "tekton.dev/maxParallel": "max-parallel",
		"millrace.example.com/max-parallel": "max-parallel",
		"millrace.dev/retry":                "retry-on", "millrace.dev/retries": "retry-on",
		"millrace.dev/rety-on": "retry-on", "millrace.io/retry-on": "retry-on",
		"millrace.dev/backoff": "retry-backoff", "millrace.dev/rerun": "rerun-of",
		"millrace.dev/concurrency-gruop": "concurrency-group", "millrace.dev/concurency-limit": "concurrency-limit",
		"millrace.dev/pre-start": "prestart", "millrace.dev/PreStart": "prestart", "millrace.dev/perstart": "prestart",
		"millrace.dev/prestart-pods": "prestart", "millrace.dev/preview-url": "prestart",
	} {
		run := &crds.PipelineRun{Spec: crds.PipelineRunSpec{PipelineRef: &crds.PipelineRef{Name: "p"}}}
		run.Annotations = map[string]string{name: "3"}
		want := fmt.Sprintf("[] [metadata.annotations[%s]: unknown annotation has no effect: did you mean millrace.dev/%s?]", name, hint)
		if got := fmt.Sprint(validation.PipelineRun(run, validation.Options{})); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
		if errs := validation.RunningPipelineRun(run, validation.Options{}); len(errs) > 0 {
			t.Errorf("%s fails a run: %v", name, errs)
		}
	}
}

func TestUnknownAnnotationCausesWarningOnlyWithMillracePrefix(t *testing.T) {
	for name, want := range map[string]string{
		"millrace.dev/team": "[] [metadata.annotations[millrace.dev/team]: unknown annotation has no effect: remove it, or use a prefix of your own]",
		"example.com/team":  "[] []", crds.AnnotationReuseRequest: "[] []", "millrace.dev/queue-ticket": "[] []",
	} {
		run := &crds.PipelineRun{Spec: crds.PipelineRunSpec{PipelineRef: &crds.PipelineRef{Name: "p"}}}
		run.Annotations = map[string]string{name: "x"}
		if got := fmt.Sprint(validation.PipelineRun(run, validation.Options{})); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}

func TestTaskRunCountsAsInFlightIfStartedWaitingOrOwnedByPipelineRun(t *testing.T) {
	for text, want := range map[string]bool{
		"{}": false,
		"metadata: {ownerReferences: [{kind: Job, controller: true}]}":         false,
		"metadata: {ownerReferences: [{kind: PipelineRun, controller: true}]}": true,
		"status: {conditions: [{type: Succeeded, reason: ToBeRetried}]}":       false,
		"status: {conditions: [{type: Succeeded, reason: TaskRunPending}]}":    true,
		"status: {conditions: [{type: Succeeded, reason: Queued}]}":            true,
		"status: {conditions: [{type: Succeeded, reason: ResolvingTaskRef}]}":  true,
		`status: {startTime: "2026-01-01T00:00:00Z"}`:                          true,
	} {
		var run crds.TaskRun
		if err := yaml.UnmarshalStrict([]byte(text), &run); err != nil {
			t.Fatal(err)
		}
		if got := validation.InFlight(&run); got != want {
			t.Errorf("%s: got %t", text, got)
		}
	}
}
