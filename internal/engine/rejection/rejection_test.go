package call

import (
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"millrace/internal/engine/rejection"
	"millrace/reconcile"
)

// An unreachable admission webhook causes a 500. Unlike other 500s, it counts as a temporary rejection of the request.
func TestUnavailableWebhookIsRetryable(t *testing.T) {
	away := statusError(500, "InternalError", `Internal error occurred: failed calling webhook "policy.example.com": connection refused`)
	if !WebhookAway(away) || !MayBeLifted(away) {
		t.Error("an unavailable webhook is not classified as a temporary rejection")
	}
	if broken := statusError(500, "InternalError", "Internal error occurred: etcdserver: no leader"); WebhookAway(broken) || MayBeLifted(broken) {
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

func TestStatusWriteThatTektonRejectsIsRetried(t *testing.T) {
	denial := statusError(400, "BadRequest", "admission webhook "+rejection.TektonDenial+": feature flag enable-cel-in-whenexpression should be set to true")
	if err := Failed(nil, types.NamespacedName{}, "patch status", denial); reconcile.IsTerminal(err) {
		t.Errorf("%v is terminal, so the run would hang after the flag is restored", err)
	}
}
