package conversion

import "testing"

// Keeps() must return true for every annotation that conversion writes. Otherwise, child objects would inherit that annotation.
func TestEveryConversionAnnotationIsRecognized(t *testing.T) {
	annotations := []string{AnnotationKept, AnnotationKeptV1}
	for _, kind := range []string{"Task", "TaskRun", "Pipeline", "PipelineRun"} {
		for _, f := range fieldsInAnnotations(kind) {
			annotations = append(annotations, f.annotation)
		}
	}
	if len(annotations) < 7 {
		t.Fatalf("only %v", annotations)
	}
	for _, a := range annotations {
		if !Keeps(a) {
			t.Errorf("Keeps(%q) = false, want true", a)
		}
	}
	for _, a := range []string{"tekton.dev/pipeline", "tekton.dev/v1", "note"} {
		if Keeps(a) {
			t.Errorf("Keeps(%q) = true, want false", a)
		}
	}
}
