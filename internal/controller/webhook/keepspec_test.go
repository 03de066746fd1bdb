package webhook

import (
	"strings"
	"testing"

	"millrace/internal/api/defaulting"
	"millrace/internal/api/validation"
)

func TestOnlyDefaultsAreRemovedFromAnUpdate(t *testing.T) {
	h := NewHandler(Config{Options: func() validation.Options {
		return validation.Options{Defaults: defaulting.Defaults{ServiceAccount: "ci"}}
	}})
	for _, test := range []struct{ kind, user, old, updated, want string }{
		{"TaskRun", "user", `{}`, `{"serviceAccountName":"ci"}`, `{}`},
		{"TaskRun", "user", `{}`, `{"serviceAccountName":"ci","status":"TaskRunCancelled"}`, `{"status":"TaskRunCancelled"}`},
		{"TaskRun", "user", `{}`, `{"serviceAccountName":"edited"}`, `{"serviceAccountName":"edited"}`},
		{"TaskRun", "system:serviceaccount:ci:millrace-controller", `{"retries":1}`, `{"retries":1,"serviceAccountName":"newer"}`, `{"retries":1}`},
		{"PipelineRun", "user", `{"status":"PipelineRunPending"}`, `{"taskRunTemplate":{"serviceAccountName":"ci"}}`, `{}`},
	} {
		got := `{"spec":` + test.updated + `}`
		body := review{kind: test.kind, operation: "UPDATE", object: got, old: `{"spec":` + test.old + `}`}.body()
		answer := answerOf(t, post(h, pathKeepSpec, strings.Replace(body, `"userInfo":{}`, `"userInfo":{"username":"`+test.user+`"}`, 1)))
		if answer.Patch != nil {
			got = apply(t, got, answer.Patch)
		}
		if got != `{"spec":`+test.want+`}` || !answer.Allowed {
			t.Errorf("%s by %s: got %s, want the spec %s", test.updated, test.user, got, test.want)
		}
	}
}
