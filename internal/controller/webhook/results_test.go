package webhook

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestCopiedRunLosesTheOriginalsResultsAnnotations(t *testing.T) {
	const prefix, all = "results.tekton.dev/", "childReadyForDeletion eventlist log record recordSummaryAnnotations result resultAnnotations stored"
	const owned = `"ownerReferences":[{"apiVersion":"example.com/v1","kind":"Loop","name":"l","uid":"u"}],`
	h := NewHandler(Config{})
	for _, c := range []struct {
		name, metadata, keys, want string
		update                     bool
	}{
		{name: "copy", keys: all, want: "recordSummaryAnnotations resultAnnotations"},
		{name: "copy with no other annotation", keys: "record"},
		{name: "grouped by its user", keys: "result", want: "result"},
		{name: "child", metadata: owned, keys: "record result stored", want: "result"},
		{name: "marked by Results", keys: all, want: all, update: true},
	} {
		var pairs []string
		for key := range strings.FieldsSeq(c.keys) {
			pairs = append(pairs, fmt.Sprintf(`"%s%s":"x"`, prefix, key))
		}
		for kind, spec := range map[string]string{
			"TaskRun": `{"taskRef":{"name":"t"}}`, "PipelineRun": `{"pipelineRef":{"name":"p"}}`, "CustomRun": `{"customRef":{"apiVersion":"a/v1","kind":"K"}}`,
		} {
			for _, path := range []string{PathDefault, pathChooseMillrace, pathChooseTekton} {
				object := fmt.Sprintf(`{"kind":%q,"metadata":{"name":"r",%s"annotations":{%s}},"spec":%s}`, kind, c.metadata, strings.Join(pairs, ","), spec)
				request := review{kind: kind, object: object}
				if kind == "CustomRun" {
					request.version = "v1beta1"
				}
				if c.update {
					request.operation, request.old = admissionv1.Update, object
				}
				if patch := admit(t, h, path, request).Patch; patch != nil {
					object = apply(t, object, patch)
				}
				var run metav1.PartialObjectMetadata
				decode(t, object, &run)
				if got := strings.ReplaceAll(strings.Join(slices.Sorted(maps.Keys(run.Annotations)), " "), prefix, ""); got != c.want {
					t.Errorf("%s, %s at %s: keeps %q, want %q", c.name, kind, path, got, c.want)
				}
			}
		}
	}
}
