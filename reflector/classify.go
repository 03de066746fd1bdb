package reflector

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/wire"
)

// endReason classifies how a request or a backoff ended.
type endReason uint8

const (
	endComplete        endReason = iota // the list or the backoff finished
	endStopped                          // the context is done
	endClosed                           // the server closed the stream cleanly, as in a routine watch timeout
	endUnreachable                      // the connection failed or was dropped
	endIdleTimeout                      // no data arrived in time
	endMalformed                        // the stream cannot be split into events
	endExpired                          // 410: the server has compacted the requested history
	endVersionTooLarge                  // the server has not reached the requested resourceVersion
	endRewound                          // resourceVersions went backward during a watch
	endUnavailable                      // 429 or 5xx
	endForbidden                        // 401 or 403
	endNotFound                         // 404: the resource does not exist
	endRejected                         // any other 4xx, or a streaming list that cannot work: a retry would fail too
	endNotAcceptable                    // 406: the server supports none of the requested formats
)

var (
	errIdleTimeout         = errors.New("timed out waiting for data from the API server")
	errWatchListDeadline   = errors.New("timed out waiting for the end of the watch's initial events")
	errWatchListClosed     = errors.New("the server closed the watch before the initial events ended")
	errWatchClosedEarly    = errors.New("the API server closed the watch soon after it started")
	errVersionWentBackward = errors.New("the API server's resourceVersion went backward")
	errNoResourceVersion   = errors.New("the response has no resourceVersion")
	errNotWatchable        = errors.New("the resource cannot be watched, because its list has no resourceVersion; listing it periodically")
)

// classify maps a request error, or the Status of an ERROR event, to an endReason.
func classify(err error) endReason {
	switch {
	case errors.Is(err, errIdleTimeout), errors.Is(err, errWatchListDeadline):
		return endIdleTimeout
	case errors.Is(err, errVersionWentBackward):
		return endRewound
	case errors.Is(err, errRelistNeeded):
		return endClosed
	case apierrors.IsResourceExpired(err), apierrors.IsGone(err):
		return endExpired
	case isVersionTooLarge(err):
		return endVersionTooLarge
	case isWatchListUnsupported(err), errors.Is(err, errKindUnconfirmed):
		return endRejected
	}
	status, ok := errors.AsType[*apierrors.StatusError](err)
	if !ok {
		return endUnreachable
	}
	return classifyStatusCode(statusCode(status.Status()))
}

func classifyStatusCode(code int32) endReason {
	switch {
	case code == http.StatusTooManyRequests, code >= 500:
		return endUnavailable
	case code == http.StatusUnauthorized, code == http.StatusForbidden:
		return endForbidden
	case code == http.StatusNotFound:
		return endNotFound
	case code == http.StatusNotAcceptable:
		return endNotAcceptable
	case code >= 400:
		return endRejected
	}
	// The Status has no HTTP error code, so assume that the failure is temporary.
	return endUnavailable
}

// statusCode returns the HTTP code of a Status. If an ERROR event omits the code, it is derived
// from the reason.
func statusCode(s metav1.Status) int32 {
	if s.Code != 0 {
		return s.Code
	}
	switch s.Reason {
	case metav1.StatusReasonUnauthorized, metav1.StatusReasonForbidden:
		return http.StatusForbidden
	case metav1.StatusReasonNotFound:
		return http.StatusNotFound
	case metav1.StatusReasonNotAcceptable:
		return http.StatusNotAcceptable
	case metav1.StatusReasonBadRequest, metav1.StatusReasonInvalid, metav1.StatusReasonMethodNotAllowed:
		return http.StatusBadRequest
	}
	return 0
}

// versionTooLargeMessage is how old API servers report a resourceVersion that is too large. It
// appears in a status cause before Kubernetes 1.18.6, and in the Status message before 1.17.
const versionTooLargeMessage = "Too large resource version"

// isVersionTooLarge reports whether the server has not reached the requested resourceVersion. This
// happens if it is a lagging replica or was restored from a backup.
func isVersionTooLarge(err error) bool {
	if apierrors.HasStatusCause(err, metav1.CauseTypeResourceVersionTooLarge) {
		return true
	}
	status, ok := errors.AsType[*apierrors.StatusError](err)
	if !ok || !apierrors.IsTimeout(err) {
		return false
	}
	if details := status.Status().Details; details != nil {
		for _, cause := range details.Causes {
			if cause.Message == versionTooLargeMessage {
				return true
			}
		}
	}
	return strings.Contains(status.Status().Message, versionTooLargeMessage)
}

// isWatchListUnsupported reports whether the server's etcd cannot serve streaming lists. The server
// accepts the request and then sends a 500, which only the message distinguishes from an outage.
func isWatchListUnsupported(err error) bool {
	status, ok := errors.AsType[*apierrors.StatusError](err)
	return ok && strings.Contains(status.Status().Message, "the required storage feature RequestWatchProgress is disabled")
}

// maxRetryAfter caps the delay that a server or proxy can impose.
const maxRetryAfter = 5 * time.Minute

// retryAfter returns the server's Retry-After, or zero. Both client-go errors and ERROR events
// carry it in the Status details.
func retryAfter(err error) time.Duration {
	status, ok := errors.AsType[*apierrors.StatusError](err)
	if !ok || status.Status().Details == nil {
		return 0
	}
	requested := time.Duration(status.Status().Details.RetryAfterSeconds) * time.Second
	return min(max(requested, 0), maxRetryAfter)
}

// classifyRequestError returns result updated with the error that ended the request, which may be nil.
// Errors are ignored once ctx is done, because the server did not cause them.
func (r *Reflector) classifyRequestError(ctx context.Context, result requestResult, operation string, err error) requestResult {
	result.endedAt = time.Now()
	if ctx.Err() != nil {
		result.reason = endStopped
		return result
	}
	if err == nil {
		result.reason = endComplete
		return result
	}
	result.reason = classify(err)
	result.err = fmt.Errorf("%s %s: %w", operation, r.resource, err)
	result.retryAfter = retryAfter(err)
	return result
}

// classifyStreamError is like classifyRequestError, for a stream that the server accepted. eofErr is the
// error to report if the server closed the stream cleanly.
func (r *Reflector) classifyStreamError(ctx context.Context, s *responseStream, result requestResult, operation string, err, eofErr error) requestResult {
	err = s.cancelCauseOr(err)
	if isEOF(err) {
		result = r.classifyRequestError(ctx, result, operation, eofErr)
	} else {
		result = r.classifyRequestError(ctx, result, operation, err)
	}
	switch {
	case result.reason != endUnreachable:
	case isEOF(err):
		result.reason = endClosed
	case !s.readFailed():
		result.reason = endMalformed
	}
	return result
}

func statusError(event wire.Event) error {
	return &apierrors.StatusError{ErrStatus: *event.Status}
}

// isParseError reports whether a single object could not be parsed. The stream can then continue.
func isParseError(err error) bool {
	_, ok := errors.AsType[*wire.ScanError](err)
	return ok
}

// isOlderVersion reports whether resourceVersion precedes last. It is false if they are not
// comparable.
func isOlderVersion(resourceVersion, last string) bool {
	order, err := wire.CompareResourceVersions(resourceVersion, last)
	return err == nil && order < 0
}

// isEOF reports whether a stream ended cleanly between two events.
func isEOF(err error) bool { return errors.Is(err, io.EOF) }
