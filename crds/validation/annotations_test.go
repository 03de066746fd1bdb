package validation_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/crds/validation"
)

func TestInvalidAnnotationErrorsNameTheAnnotation(t *testing.T) {
	const everywhere = 6
	for annotation, want := range map[string]int{
		"concurrency-group=deploy-$(params.env)": 0, "concurrency-limit=2": 0, "concurrency-policy=cancel-in-progress": 0, "other=": 0,
		"concurrency-group=\t\t": everywhere, "concurrency-group=" + strings.Repeat("x", 1025): everywhere,
		"concurrency-limit=0": everywhere, "concurrency-limit=two": everywhere, "concurrency-limit=9999999999": everywhere,
		"concurrency-policy=cancel": everywhere, "concurrency-gruop=a": everywhere, "rerun=true": everywhere,
		"rerun-of=a": everywhere - 1, "rerun-of=other/a": everywhere,
		"prestart=true": everywhere - 2, "prestart=false": everywhere - 2, "prestart=True": everywhere, "prestart=": everywhere,
		"pre-start=true": everywhere, "PreStart=true": everywhere, "perstart=true": everywhere, "prestart-pods=true": everywhere,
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

func TestRerunAnnotationCannotBeAddedLater(t *testing.T) {
	run := &crds.PipelineRun{}
	run.Annotations = map[string]string{crds.AnnotationRerunOf: "a"}
	added, kept := validation.PipelineRunUpdate(run, &crds.PipelineRun{}, validation.Options{}), validation.PipelineRunUpdate(run, run, validation.Options{})
	if len(added) != 1 || len(kept) != 0 {
		t.Errorf("added: %v; kept: %v", added, kept)
	}
}
