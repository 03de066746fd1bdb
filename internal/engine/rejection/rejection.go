// Package rejection classifies the errors of a rejected create. It makes no API calls, so the planners can use it.
package rejection

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// TektonDenial is in the error with which Tekton's validating webhook rejects an object.
const TektonDenial = `"validation.webhook.pipeline.tekton.dev" denied the request: validation failed`

// MayBeLifted reports whether a rejected create may succeed later with the same object. Examples
// are a quota, a webhook denial or a missing ServiceAccount, but not AlreadyExists.
func MayBeLifted(err error) bool {
	if strings.Contains(err.Error(), TektonDenial) { // Tekton is also installed, and its webhook will always reject this object
		return false
	}
	return apierrors.IsForbidden(err) || // denied by a LimitRange, a missing ServiceAccount, a terminating namespace or RBAC
		apierrors.IsUnauthorized(err) ||
		apierrors.IsNotFound(err) || // the namespace is missing
		apierrors.IsConflict(err) ||
		apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) ||
		strings.Contains(err.Error(), "denied the request") || // an admission webhook denied the request
		WebhookAway(err)
}

// WebhookAway reports whether an admission webhook is unavailable. The status is 500, but admission
// runs before storage, so the object was certainly not created.
func WebhookAway(err error) bool {
	return apierrors.IsInternalError(err) && strings.Contains(err.Error(), "failed calling webhook")
}
