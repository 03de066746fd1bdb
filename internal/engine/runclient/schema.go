package runclient

import (
	"errors"
	"fmt"
	"regexp"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/internal/base/kubetext"
)

// addedByTektonsWebhook matches the fields that Tekton's CRDs require and Millrace's CRDs do not. Millrace omits them if
// they are empty, and Tekton's webhook adds them.
var addedByTektonsWebhook = regexp.MustCompile(`^(status\.(podName|source|refSource|taskSpec\.(steps|sidecars)\[\d+\]\.name)|` +
	`spec\.(taskRunSpecs\[\d+\]\.)?(step|sidecar)Specs\[\d+\]\.computeResources)$`)

// asWebhookOutage turns a "required field" error into a retryable one (see kubetext.IsWebhookUnavailable) if Tekton's webhook should
// have added the field. This happens in the first seconds after that webhook is installed, while its configuration has
// no rules. It also happens if the webhook has been deleted and Tekton's CRDs are still installed.
func asWebhookOutage(err error) error {
	var status apierrors.APIStatus
	if !apierrors.IsInvalid(err) || !errors.As(err, &status) || status.Status().Details == nil {
		return err
	}
	for _, cause := range status.Status().Details.Causes {
		if cause.Type == metav1.CauseTypeFieldValueRequired && addedByTektonsWebhook.MatchString(cause.Field) {
			return kubetext.NewWebhookUnavailable(fmt.Sprintf("Tekton's CRD requires %s, which Tekton's webhook did not add; "+
				"restore that webhook, or install Millrace's CRDs", cause.Field))
		}
	}
	return err
}
