// Package rejection classifies the errors of a rejected create. It makes no API calls, so the planners can use it.
package rejection

import (
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"millrace/internal/base/kubetext"
)

// MayBeLifted reports whether a rejected create may succeed later with the same object. Examples
// are a quota, a webhook denial or a missing ServiceAccount, but not AlreadyExists.
func MayBeLifted(err error) bool {
	if kubetext.IsDeniedByTekton(err) { // that webhook will always reject this object
		return false
	}
	return apierrors.IsForbidden(err) || // denied by a LimitRange, a missing ServiceAccount, a terminating namespace or RBAC
		apierrors.IsUnauthorized(err) ||
		apierrors.IsNotFound(err) || // the namespace is missing
		apierrors.IsConflict(err) ||
		apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) ||
		kubetext.IsDeniedByWebhook(err) ||
		kubetext.IsWebhookUnavailable(err)
}

// WebhookAway is [kubetext.IsWebhookUnavailable].
func WebhookAway(err error) bool { return kubetext.IsWebhookUnavailable(err) }
