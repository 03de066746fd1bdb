package call

import (
	"errors"
	"net/http"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// UnlessGone returns err, or nil if err means that the object was deleted or recreated. For a
// recreated object, the API server answers a delete with Conflict and a patch with Invalid.
func UnlessGone(err error) error {
	if apierrors.IsNotFound(err) || apierrors.IsConflict(err) || isUIDMismatch(err) {
		return nil
	}
	return err
}

func isUIDMismatch(err error) bool {
	var status apierrors.APIStatus
	if !apierrors.IsInvalid(err) || !errors.As(err, &status) || status.Status().Details == nil {
		return false
	}
	return slices.ContainsFunc(status.Status().Details.Causes, func(c metav1.StatusCause) bool { return c.Field == "metadata.uid" })
}

// InDoubt reports whether the outcome of a write is unknown: there was no response, a timeout, or a
// 5xx status that a proxy may have sent.
func InDoubt(err error) bool {
	if Unstorable(err) {
		return false
	}
	var status apierrors.APIStatus
	if !errors.As(err, &status) {
		return true
	}
	return status.Status().Code >= http.StatusInternalServerError || apierrors.IsTimeout(err) || apierrors.IsServerTimeout(err)
}

// Unstorable reports whether the object is invalid or too large, so that a retry cannot succeed.
// The size limits of etcd and gRPC surface as internal errors, which only their messages identify.
func Unstorable(err error) bool {
	return apierrors.IsInvalid(err) || apierrors.IsRequestEntityTooLargeError(err) ||
		strings.Contains(err.Error(), "etcdserver: request is too large") ||
		strings.Contains(err.Error(), "trying to send message larger than max")
}

// IsAnswer reports whether the API server rejected the request and would reject a retry too.
func IsAnswer(err error) bool {
	return !InDoubt(err) && !apierrors.IsTooManyRequests(err)
}

// An UnreadableError means that an object exists but cannot be decoded into its Go type.
type UnreadableError struct{ Err error }

func (e *UnreadableError) Error() string { return e.Err.Error() }

// Unwrap returns the decoder's error.
func (e *UnreadableError) Unwrap() error { return e.Err }
