package main_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"syscall"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// failures has each kind of error that a request can return while the program must keep running.
var failures = []error{
	errors.New("exceeded quota"),
	context.DeadlineExceeded, context.Canceled, // a request can have a context of its own
	io.EOF, io.ErrUnexpectedEOF, &net.OpError{Op: "dial", Err: syscall.ECONNREFUSED},
	statusError(http.StatusBadRequest, metav1.StatusReasonBadRequest),
	statusError(http.StatusUnauthorized, metav1.StatusReasonUnauthorized),
	statusError(http.StatusForbidden, metav1.StatusReasonForbidden),
	statusError(http.StatusNotFound, metav1.StatusReasonNotFound),
	statusError(http.StatusConflict, metav1.StatusReasonConflict),
	statusError(http.StatusConflict, metav1.StatusReasonAlreadyExists),
	statusError(http.StatusGone, metav1.StatusReasonExpired),
	statusError(http.StatusGone, metav1.StatusReasonGone),
	statusError(http.StatusUnprocessableEntity, metav1.StatusReasonInvalid),
	statusError(http.StatusTooManyRequests, metav1.StatusReasonTooManyRequests),
	statusError(http.StatusInternalServerError, metav1.StatusReasonInternalError),
	statusError(http.StatusInternalServerError, metav1.StatusReasonServerTimeout),
	statusError(http.StatusServiceUnavailable, metav1.StatusReasonServiceUnavailable),
	statusError(http.StatusGatewayTimeout, metav1.StatusReasonTimeout),
}

func statusError(code int32, reason metav1.StatusReason) error {
	return &apierrors.StatusError{ErrStatus: metav1.Status{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Status"},
		Status:   metav1.StatusFailure, Code: code, Reason: reason, Message: fmt.Sprintf("%d %s", code, reason),
	}}
}

// statusOf returns the Status with which a server reports err.
func statusOf(err error) *metav1.Status {
	if status, ok := errors.AsType[*apierrors.StatusError](err); ok {
		return new(status.ErrStatus)
	}
	return &apierrors.NewInternalError(err).ErrStatus
}
