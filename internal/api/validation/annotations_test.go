package validation_test

import (
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
	"millrace/internal/api/validation"
)

func TestInvalidAnnotationErrorsNameTheAnnotation(t *testing.T) {
	const everywhere = 6
	for annotation, want := range map[string]int{
		"concurrency-group=deploy-$(params.env)": 0, "concurrency-limit=2": 0, "concurrency-policy=cancel-in-progress": 0,
		"concurrency-group=\t\t": everywhere, "concurrency-group=" + strings.Repeat("x", 1025): everywhere,
		"concurrency-limit=0": everywhere, "concurrency-limit=two": everywhere, "concurrency-limit=9999999999": everywhere,
		"concurrency-policy=cancel": everywhere,
		"rerun-of=a":                everywhere - 1, "rerun-of=other/a": everywhere,
		"prestart=true": everywhere - 2, "prestart=false": everywhere - 2, "prestart=True": everywhere, "prestart=": everywhere,
		"reusable-tasks=a": everywhere - 2, "concurrency-order=1700000000": 3, "concurrency-order=": 3, "concurrency-order=today": everywhere,
		"other=": everywhere, "mask-secret=true": everywhere, "keep-failed-log=yes": everywhere, "step-failure-reason=failed": everywhere,
		"cache=npm=~/.npm": everywhere, "cache-repository=https://example.com/a": everywhere,
		"cache-branch=$(params.branch)": 2, "reuse-key=true": 1, // in the other places, these have no effect with any value
	} {
		name, value, _ := strings.Cut("millrace.dev/"+annotation, "=")
		meta := crds.PipelineTaskMetadata{Annotations: map[string]string{name: value}}
		task, taskRun, pipeline, run := &crds.Task{}, &crds.TaskRun{}, &crds.Pipeline{}, &crds.PipelineRun{}
		task.Annotations, taskRun.Annotations, pipeline.Annotations, run.Annotations = meta.Annotations, meta.Annotations, meta.Annotations, meta.Annotations
		pipeline.Spec.Tasks = []crds.PipelineTask{{Name: "a", TaskSpec: &crds.EmbeddedTask{Metadata: meta}}}
		run.Spec.TaskRunSpecs = []crds.PipelineTaskRunSpec{{PipelineTaskName: "a", Metadata: &meta}}
		got := 0
		count := func(errs, _ finding.List) {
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
