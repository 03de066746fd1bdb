package rejection

import (
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/internal/base/kubetext"
)

// An unreachable admission webhook causes a 500. Unlike other 500s, it counts as a temporary rejection of the request.
func TestUnavailableWebhookIsRetryable(t *testing.T) {
	away := statusError(500, "InternalError", `Internal error occurred: failed calling webhook "policy.example.com": connection refused`)
	if !kubetext.IsWebhookUnavailable(away) || !MayBeLifted(away) {
		t.Error("an unavailable webhook is not classified as a temporary rejection")
	}
	broken := statusError(500, "InternalError", "Internal error occurred: etcdserver: no leader")
	if kubetext.IsWebhookUnavailable(broken) || MayBeLifted(broken) {
		t.Error("an etcd error is classified as a rejection")
	}
}

func TestOnlyTektonsValidationIsAPermanentDenial(t *testing.T) {
	for webhook, want := range map[string]bool{"validation.webhook.pipeline.tekton.dev": false, "policy.example.com": true} {
		err := statusError(400, "BadRequest", `admission webhook "`+webhook+`" denied the request: validation failed: non-existent variable`)
		if got := MayBeLifted(err); got != want {
			t.Errorf("%s: MayBeLifted is %t", webhook, got)
		}
	}
}

func statusError(code int32, reason metav1.StatusReason, message string) error {
	return &apierrors.StatusError{ErrStatus: metav1.Status{Status: metav1.StatusFailure, Code: code, Reason: reason, Message: message}}
}
