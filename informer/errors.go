package informer

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// This file adds the likely fix to the API server's errors.

const checkPath = "check that the resource exists, and that the key has a namespace only if the kind is namespaced"

func explainWriteError(err error, subresource []string) error {
	switch err := withoutObject(err); {
	case apierrors.HasStatusCause(err, metav1.CauseTypeFieldValueRequired):
		return fmt.Errorf("%w; a zero value is not always sent, so to set one, make the field a pointer", err)
	case apierrors.IsNotFound(err) && subresource != nil:
		return fmt.Errorf("%w; if the object exists, its kind has no status subresource; use Apply or Patch, or enable it in the CRD", err)
	default:
		return err
	}
}

// withoutObject removes the patched object, which may be a Secret, from the error about a patch that the server cannot decode.
func withoutObject(err error) error {
	cause, ok := apierrors.StatusCause(err, metav1.CauseTypeFieldValueInvalid)
	if !ok || cause.Field != "patch" {
		return err
	}
	problem := strings.TrimPrefix(cause.Message, "Invalid value: ")
	object, _ := strconv.QuotedPrefix(problem)
	return &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Code: http.StatusUnprocessableEntity, Reason: metav1.StatusReasonInvalid,
		Message: strings.TrimPrefix(problem, object+": ") + "; check the JSON tags and types of the Go struct, and the CRD",
	}}
}

func explainApplyError(err error, subresource []string) error {
	if apierrors.IsNotFound(err) && subresource == nil {
		return fmt.Errorf("%w; %s", err, checkPath)
	}
	return explainWriteError(err, subresource)
}

func (s *stages) explainCreateError(err error, object metav1.Object) error {
	switch {
	case apierrors.IsMethodNotSupported(err):
		return fmt.Errorf("%w; %s", err, checkPath)
	case apierrors.IsAlreadyExists(err) && !s.expectsEventFor(object):
		return fmt.Errorf("%w; check that the informer's namespace and selectors include the object", err)
	default:
		return err
	}
}

// wrap names the request that failed. It returns nil if err is nil.
func (s *stages) wrap(verb string, key types.NamespacedName, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s %s %s: %w", verb, s.kind.Kind, key, err)
}
