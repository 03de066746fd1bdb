package reflector

import (
	"errors"
	"fmt"
	"io"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func failure(code int32, reason metav1.StatusReason, message string) error {
	return &apierrors.StatusError{ErrStatus: metav1.Status{Status: metav1.StatusFailure, Code: code, Reason: reason, Message: message}}
}

func TestListAndWatchErrorsAreClassifiedByStatusCodeAndReason(t *testing.T) {
	for _, c := range []struct {
		err  error
		want endReason
	}{
		{failure(410, metav1.StatusReasonExpired, "too old resource version"), endExpired},
		{failure(410, metav1.StatusReasonGone, "gone"), endExpired},
		{failure(410, "", "no reason, as old servers' events have"), endExpired},
		{failure(0, metav1.StatusReasonExpired, "no code"), endExpired},
		{failure(504, metav1.StatusReasonTimeout, "Too large resource version: 9, current: 7"), endVersionTooLarge},
		{failure(504, metav1.StatusReasonTimeout, "context deadline exceeded"), endUnavailable},
		{failure(429, metav1.StatusReasonTooManyRequests, ""), endUnavailable},
		{failure(500, metav1.StatusReasonInternalError, "etcdserver: leader changed"), endUnavailable},
		{failure(503, "", ""), endUnavailable},
		{failure(0, metav1.StatusReasonInternalError, "no code"), endUnavailable},
		{failure(0, "", "nothing but a text"), endUnavailable},
		{failure(401, metav1.StatusReasonUnauthorized, ""), endForbidden},
		{failure(0, metav1.StatusReasonUnauthorized, ""), endForbidden},
		{failure(403, metav1.StatusReasonForbidden, ""), endForbidden},
		{failure(0, metav1.StatusReasonForbidden, ""), endForbidden},
		{failure(404, metav1.StatusReasonNotFound, ""), endNotFound},
		{failure(0, metav1.StatusReasonNotFound, ""), endNotFound},
		{failure(400, metav1.StatusReasonBadRequest, ""), endRejected},
		{failure(0, metav1.StatusReasonInvalid, ""), endRejected},
		{failure(405, metav1.StatusReasonMethodNotAllowed, ""), endRejected},
		{failure(406, metav1.StatusReasonNotAcceptable, ""), endNotAcceptable},
		{failure(0, metav1.StatusReasonNotAcceptable, ""), endNotAcceptable},
		{failure(422, metav1.StatusReasonInvalid, ""), endRejected},
		{errIdleTimeout, endIdleTimeout},
		{errWatchListDeadline, endIdleTimeout},
		{errVersionWentBackward, endRewound},
		{errNoResourceVersion, endUnreachable},
		{errors.New("read tcp: connection reset by peer"), endUnreachable},
		{io.ErrUnexpectedEOF, endUnreachable},
	} {
		if got := classify(c.err); got != c.want {
			t.Errorf("%v: got %d, want %d", c.err, got, c.want)
		}
		if got := classify(fmt.Errorf("wrapped: %w", c.err)); got != c.want {
			t.Errorf("wrapped %v: got %d, want %d", c.err, got, c.want)
		}
	}
}

func TestRetryAfterIsCapped(t *testing.T) {
	for seconds, want := range map[int32]time.Duration{-5: 0, 0: 0, 7: 7 * time.Second, 1 << 30: maxRetryAfter} {
		err := &apierrors.StatusError{ErrStatus: metav1.Status{Details: &metav1.StatusDetails{RetryAfterSeconds: seconds}}}
		if got := retryAfter(fmt.Errorf("wrapped: %w", err)); got != want {
			t.Errorf("%d s: got %v, want %v", seconds, got, want)
		}
	}
	if got := retryAfter(errors.New("no status")); got != 0 {
		t.Errorf("without a status: %v", got)
	}
}
