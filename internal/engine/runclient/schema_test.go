package runclient

import (
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest/fake"

	"millrace/internal/base/kubetext"
	"millrace/reconcile/call"
)

func TestWriteIsRetriedIfItLacksOnlyWhatTektonsWebhookAdds(t *testing.T) {
	for path, retried := range map[string]bool{
		"status.podName": true, "status.source": true, "status.taskSpec.steps[10].name": true, "spec.stepSpecs[0].computeResources": true,
		"spec.taskRunSpecs[1].sidecarSpecs[0].computeResources": true, "spec.params[0].name": false, "status.results[0].value": false,
	} {
		status := apierrors.NewInvalid(schema.GroupKind{Kind: "TaskRun"}, "run", field.ErrorList{field.Required(field.NewPath(path), "")}).Status()
		status.APIVersion, status.Kind = "v1", "Status"
		body, err := json.Marshal(status)
		if err != nil {
			t.Fatal(err)
		}
		client := &fake.RESTClient{NegotiatedSerializer: scheme.Codecs.WithoutConversion(), Resp: &http.Response{
			StatusCode: int(status.Code), Header: http.Header{"Content-Type": {"application/json"}}, Body: io.NopCloser(strings.NewReader(string(body))),
		}}
		_, err = Write(t.Context(), client.Post(), []byte("{}"))
		if kubetext.IsWebhookUnavailable(err) != retried || call.Unstorable(err) == retried || !strings.Contains(err.Error(), path) {
			t.Errorf("without %s: got %v, want retried=%t", path, err, retried)
		}
	}
}
