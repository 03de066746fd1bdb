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

// The controller replaces the label that a nested PipelineRun has from its parent with the name of its own Pipeline.
func TestControllersMayChangePipelineLabels(t *testing.T) {
	h := NewHandler(Config{SystemNamespace: "tekton-pipelines", Options: func() validation.Options { return validation.Options{ImmutableLabels: true} }})
	const run = `{"metadata":{"name":"build","labels":{"tekton.dev/pipeline":%q}},"spec":{"pipelineRef":{"name":"inner"}}}`
	body := review{kind: "PipelineRun", operation: admissionv1.Update, old: fmt.Sprintf(run, "outer"), object: fmt.Sprintf(run, "inner")}.body()
	for user, want := range map[string]bool{
		`{"username":"system:serviceaccount:tekton-pipelines:other","groups":["system:serviceaccounts:tekton-pipelines"]}`: true,
		`{"username":"system:serviceaccount:ci:millrace-controller","groups":["system:serviceaccounts:ci"]}`:               true,
		`{"username":"system:serviceaccount:ci:default","groups":["system:serviceaccounts:ci"]}`:                           false,
		`{"username":"admin","groups":["system:masters"]}`:                                                                 false,
	} {
		if got := answerOf(t, post(h, PathValidate, strings.Replace(body, `"userInfo":{}`, `"userInfo":`+user, 1))); got.Allowed != want {
			t.Errorf("%s: allowed is %v, want %v: %v", user, got.Allowed, want, got.Result)
		}
	}
}
