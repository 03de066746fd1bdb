package webhook

import (
	"fmt"
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admission/v1"

	"millrace/internal/api/validation"
)

func TestChangingPipelineLabelsIsRejectedOnlyIfImmutabilityIsEnabled(t *testing.T) {
	const all = `"tekton.dev/pipeline":"p","tekton.dev/pipelineRun":"r","tekton.dev/pipelineTask":"t"`
	for _, test := range []struct{ name, old, updated, rejected string }{
		{"unchanged", all, all + `,"team":"a"`, ""},
		{"added", "", all, ""},
		{"another label", `"tekton.dev/memberOf":"tasks"`, "", ""},
		{"changed", all, strings.Replace(all, `"r"`, `"other"`, 1), "metadata.labels[tekton.dev/pipelineRun]"},
		{"empty value removed", `"tekton.dev/pipelineTask":""`, "", "metadata.labels[tekton.dev/pipelineTask]"},
		{"all removed", all, "", "metadata.labels[tekton.dev/pipeline] metadata.labels[tekton.dev/pipelineRun] metadata.labels[tekton.dev/pipelineTask]"},
	} {
		for kind, spec := range map[string]string{"TaskRun": `{"taskRef":{"name":"t"}}`, "PipelineRun": `{"pipelineRef":{"name":"p"}}`} {
			object := func(labels string) string {
				return fmt.Sprintf(`{"metadata":{"name":"build","labels":{%s}},"spec":%s}`, labels, spec)
			}
			for enabled, want := range map[bool]string{true: test.rejected, false: ""} {
				h := NewHandler(Config{Options: func() validation.Options { return validation.Options{ImmutableLabels: enabled} }})
				response := admit(t, h, PathValidate, review{kind: kind, operation: admissionv1.Update, old: object(test.old), object: object(test.updated)})
				var fields []string
				if !response.Allowed {
					for _, cause := range response.Result.Details.Causes {
						fields = append(fields, cause.Field)
					}
				}
				if got := strings.Join(fields, " "); got != want {
					t.Errorf("%s, %s, enabled=%v: rejected %q, want %q", test.name, kind, enabled, got, want)
				}
			}
		}
	}
}
