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
	isDenied := apierrors.IsForbidden(err) || apierrors.IsUnauthorized(err) || kubetext.IsDeniedByWebhook(err)
	lacksNamespace := apierrors.IsNotFound(err) || apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause)
	isTransient := apierrors.IsConflict(err) || kubetext.IsWebhookUnavailable(err)
	return isDenied || lacksNamespace || isTransient
}
