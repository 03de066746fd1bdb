package adopt

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest/fake"

	"millrace/crds"
)

func TestOnlyARunThatHasNotStartedGetsTheDefaultRepository(t *testing.T) {
	const template = `"spec":{"workspaces":[{"name":"w","volumeClaimTemplate":{}}]}`
	for run, want := range map[string]string{
		template: `{"metadata":{"annotations":{"millrace.dev/default-workspace-repository":"r.example/ci"},"uid":"u"}}`,
		template + `,"status":{"startTime":"2026-01-01T00:00:00Z"}`: "",
		template + `,"status":{"retriesStatus":[{}]}`:               "",
		`"spec":{"workspaces":[{"name":"w","emptyDir":{}}]}`:        "",
	} {
		var patch []byte
		respond := func(r *http.Request) (*http.Response, error) {
			if r.Method == http.MethodPatch {
				patch, _ = io.ReadAll(r.Body)
			}
			return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader("{" + run + "}"))}, nil
		}
		a := Adopter{
			Tekton:            &fake.RESTClient{NegotiatedSerializer: scheme.Codecs.WithoutConversion(), Client: fake.CreateHTTPClient(respond)},
			DefaultRepository: func() string { return "r.example/$(context.namespace)" },
		}
		err := a.setDefaultRepository(t.Context(), crds.ResourceTaskRuns, types.NamespacedName{Namespace: "ci", Name: "r"}, "u")
		if err != nil || string(patch) != want {
			t.Errorf("%s: got the patch %q (%v), want %q", run, patch, err, want)
		}
	}
}
