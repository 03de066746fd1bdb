package beside

import (
	"strings"
	"testing"

	"millrace/crds"
)

func TestOnlyALabelledRunGetsWarningsAboutItsAnnotations(t *testing.T) {
	run := &crds.PipelineRun{}
	run.Annotations = map[string]string{
		"millrace.dev/fail-fats": "true", crds.AnnotationPrestart: "yes", crds.AnnotationFailFast: "true", crds.AnnotationQueueTicket: "{}",
	}
	if got := AnnotationWarnings(crds.KindPipelineRun, run); got != nil {
		t.Errorf("a run that Millrace's webhook has validated got %q", got)
	}
	run.Labels = map[string]string{crds.LabelEngine: crds.EngineMillrace}
	const want = `metadata.annotations[millrace.dev/fail-fats]: unknown annotation: did you mean millrace.dev/fail-fast? ` +
		`For a key of your own, use another prefix
metadata.annotations[millrace.dev/prestart]: Unsupported value: "yes": supported values: "true", "false", "shared-files"`
	if got := strings.Join(AnnotationWarnings(crds.KindPipelineRun, run), "\n"); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
