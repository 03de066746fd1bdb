package validation_test

import (
	"fmt"
	"strings"
	"testing"

	"millrace/crds"
	"millrace/internal/api/validation"
)

func runWith(labels, annotations map[string]string) *crds.PipelineRun {
	return &crds.PipelineRun{
		Labels: labels, Annotations: annotations, Spec: crds.PipelineRunSpec{PipelineRef: &crds.PipelineRef{Name: "p"}},
	}
}

func TestUnknownKeyIsRejectedWithTheNearestKey(t *testing.T) {
	for key, nearest := range map[string]string{
		"millrace.dev/mask-secret": "mask-secrets", "milrace.dev/mask-secret": "mask-secrets", "millrace.io/mask-secrets": "mask-secrets",
		"millrace/mask-secrets": "mask-secrets", "millrace.tekton.dev/mask-secrets": "mask-secrets", "millrace.dev.mask-secrets": "mask-secrets",
		"millrace-mask-secrets": "mask-secrets", "Millrace.dev/mask-secrets": "mask-secrets", "millrace.dev/mask_secrets": "mask-secrets",
		"millrace.dev/failfast": "fail-fast", "millrace.dev/FailFast": "fail-fast", "millrace.dev/fail-fsat": "fail-fast",
		"millrace.dev/max-parallelism": "max-parallel", "millrace.dev/parallelism": "max-parallel",
		"millrace.dev/retry": "retry-on", "millrace.dev/retries": "retry-on", "millrace.dev/rety-on": "retry-on",
		"millrace.dev/backoff": "retry-backoff", "millrace.dev/rerun": "rerun-of", "millrace.dev/failed-log": "keep-failed-log",
		"millrace.dev/concurrency-gruop": "concurrency-group", "millrace.dev/concurency-limit": "concurrency-limit",
		"millrace.dev/pre-start": "prestart", "millrace.dev/perstart": "prestart", "millrace.dev/preview-url": "prestart",
	} {
		metadata := map[string]string{key: "3"}
		for place, run := range map[string]*crds.PipelineRun{"annotations": runWith(nil, metadata), "labels": runWith(metadata, nil)} {
			errs, _ := validation.PipelineRun(run, validation.Options{})
			if len(errs) != 1 || errs[0].Field != "metadata."+place+"["+key+"]" || !strings.Contains(errs[0].Detail, " millrace.dev/"+nearest+"?") {
				t.Errorf("%s in %s: got %v, want an error that names %s", key, place, errs, nearest)
			}
			if got := validation.NewPipelineRun(run, nil); fmt.Sprint(got) != fmt.Sprint(errs) {
				t.Errorf("%s in %s: the controller reports %v, but admission %v", key, place, got, errs)
			}
			if errs, warnings := validation.PipelineRun(run, validation.Options{Stored: true}); len(errs) > 0 || len(warnings) != 1 {
				t.Errorf("%s in %s of a stored run: got %v and %v, want one warning", key, place, errs, warnings)
			}
			if errs := validation.RunningPipelineRun(run, validation.Options{}); len(errs) > 0 {
				t.Errorf("%s in %s fails a run that was accepted: %v", key, place, errs)
			}
		}
	}
}

func TestKeyThatMayBeForAnotherToolGetsAtMostAWarning(t *testing.T) {
	for key, nearest := range map[string]string{
		"tekton.dev/fail-fast": "fail-fast", "tekton.dev/maxParallel": "max-parallel", "millrace.example.com/max-parallel": "max-parallel",
		"mask-secrets": "mask-secrets", "example.com/mask-secrets": "", "millrace.io/team": "", "millrace-team": "",
		"pac.millrace.dev/state": "", "cleared.millrace.dev/cache": "", "slot.millrace.dev/28c1": "",
	} {
		want := "[] []"
		if nearest != "" {
			want = fmt.Sprintf("[] [metadata.annotations[%s]: unknown annotation: did you mean millrace.dev/%s?]", key, nearest)
		}
		metadata := map[string]string{key: "3"}
		if got := fmt.Sprint(validation.PipelineRun(runWith(metadata, metadata), validation.Options{})); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestKnownKeyInTheWrongPlaceIsRejected(t *testing.T) {
	masked := map[string]string{crds.AnnotationMaskSecrets: "true"}
	action := &crds.StepAction{Annotations: masked, Spec: crds.StepActionSpec{Image: "i"}}
	for want, got := range map[string]string{
		"Forbidden: unknown label: move it to metadata.annotations": fmt.Sprint(validation.PipelineRun(runWith(masked, nil), validation.Options{})),
		"Forbidden: has no effect on a StepAction":                  fmt.Sprint(validation.StepAction(action, validation.Options{})),
		"Forbidden: unknown annotation: set this key as a label of the Namespace": fmt.Sprint(
			validation.PipelineRun(runWith(nil, map[string]string{crds.LabelEngine: crds.EngineMillrace}), validation.Options{})),
	} {
		if !strings.Contains(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
