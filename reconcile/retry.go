package reconcile

import (
	"errors"
	"io"
	"math"
	"net"
	"net/http"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
)

// maxRetryAfter caps the Retry-After header, because maintenance pages often ask for hours. The
// reflector uses the same cap.
const maxRetryAfter = 5 * time.Minute

// ServerTrouble reports whether err means that the API server is unhealthy or unreachable: a 429, a
// 5xx, a network error or a timeout. retryAfter is the server's Retry-After, capped at five
// minutes.
func ServerTrouble(err error) (retryAfter time.Duration, serverError bool) {
	var apiStatus apierrors.APIStatus
	if errors.As(err, &apiStatus) {
		status := apiStatus.Status()
		if status.Code != http.StatusTooManyRequests && status.Code < http.StatusInternalServerError {
			return 0, false
		}
		if status.Details != nil {
			requested := time.Duration(status.Details.RetryAfterSeconds) * time.Second
			retryAfter = min(max(requested, 0), maxRetryAfter)
		}
		return retryAfter, true
	}
	var netErr net.Error // This also matches a *url.Error.
	return 0, errors.As(err, &netErr) || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
}

// retryAfterError enqueues a failed key with the backoff that suits its error.
func (p *Pool) retryAfterError(key types.NamespacedName, err error) {
	if panicErr := (*PanicError)(nil); p.cfg.ThrottleHotLoops && errors.As(err, &panicErr) {
		atLeast := p.hotLoopDetector.recordPanic(key, err, time.Now())
		p.queue.AddRateLimitedWithin(key, atLeast, math.MaxInt64, p.newCause("retry"))
		return
	}
	retryAfter, serverError := p.cfg.Trouble(err)
	switch {
	case apierrors.IsForbidden(err), apierrors.IsUnauthorized(err):
		// Start the backoff at one second, because an RBAC fix takes longer than milliseconds. Cap
		// the backoff as for a server error, so that the key recovers soon after the fix.
		p.queue.AddTroubled(key, p.exponentialDelay(key, time.Second, p.cfg.TroubleCeiling), p.cfg.TroubleCeiling, p.newCause("retry"))
		return
	case serverError:
		p.queue.AddTroubled(key, retryAfter, p.cfg.TroubleCeiling, p.newCause("retry"))
		return
	case apierrors.IsConflict(err):
		p.retryWithShortBackoff(key, "retry")
	default:
		p.queue.AddRateLimited(key, p.newCause("retry"))
	}
	p.endBackoffsIfServerResponded(err)
}

func (p *Pool) retryWithShortBackoff(key types.NamespacedName, event string) {
	p.queue.AddRateLimitedWithin(key, p.exponentialDelay(key, conflictBaseDelay, conflictMaxDelay), conflictMaxDelay, p.newCause(event))
}

// endBackoffsIfServerResponded retries other failed keys early if err shows that the API server is
// reachable. It assumes so for a nil err too, although that reconcile may have sent no request. If
// the server is in fact still down, the cost is a few extra failed reconciles.
func (p *Pool) endBackoffsIfServerResponded(err error) {
	var status apierrors.APIStatus
	if err == nil || errors.As(err, &status) {
		p.queue.Release(earlyRetriesPerResponse, p.cfg.ReleaseGap)
	}
}

// exponentialDelay returns base, doubled for each failure of key, up to limit.
func (p *Pool) exponentialDelay(key types.NamespacedName, base, limit time.Duration) time.Duration {
	return min(base<<min(p.queue.NumRequeues(key), 10), limit)
}

// conflictBaseDelay is the first backoff after a conflict or a Requeue. An earlier retry would
// probably read the same stale object and conflict again.
const conflictBaseDelay = 100 * time.Millisecond

// conflictMaxDelay is the maximum backoff after a conflict or a Requeue. It is low because a
// conflict only means that another writer was faster.
const conflictMaxDelay = 5 * time.Second

// earlyRetriesPerResponse is how many keys leave their backoff early for each reconcile that
// reaches the API server. With two, recovery speeds up exponentially, but a server that is still
// unhealthy gets little extra load.
const earlyRetriesPerResponse = 2
