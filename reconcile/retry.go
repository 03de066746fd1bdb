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

// longestRetryAfter bounds what a server, or a maintenance page before it, can
// make a key wait: the pages name hours, and are over sooner. The reflectors have
// the same bound.
const longestRetryAfter = 5 * time.Minute

// ServerTrouble tells errors of a server that is not well, or not to be reached,
// from errors that are about the key: an answer of 429 or from 500 up, no answer
// at all, a deadline that ran out. retryAfter is the pause that the server asked
// for, if it did, and five minutes at the most.
//
// Such a key owes no quarter of an hour of backoff when the server is back.
func ServerTrouble(err error) (retryAfter time.Duration, trouble bool) {
	var answer apierrors.APIStatus
	if errors.As(err, &answer) {
		status := answer.Status()
		if status.Code != http.StatusTooManyRequests && status.Code < http.StatusInternalServerError {
			return 0, false
		}
		if status.Details != nil {
			asked := time.Duration(status.Details.RetryAfterSeconds) * time.Second
			retryAfter = min(max(asked, 0), longestRetryAfter)
		}
		return retryAfter, true
	}
	var unreachable net.Error // a *url.Error of a request without answer is one, too
	return 0, errors.As(err, &unreachable) || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
}

// retryAfterError enqueues a failed key with the backoff that suits its error.
func (p *Pool) retryAfterError(key types.NamespacedName, err error) {
	if panicErr := (*PanicError)(nil); errors.As(err, &panicErr) {
		atLeast := p.loops.poison(key, err, time.Now())
		p.queue.AddRateLimitedWithin(key, atLeast, math.MaxInt64, p.cause("retry"))
		return
	}
	retryAfter, serverError := p.cfg.Trouble(err)
	switch {
	case apierrors.IsForbidden(err), apierrors.IsUnauthorized(err):
		// A missing permission is not granted within milliseconds, so start at one second.
		// Treat it as a server error so that the key recovers soon after the fix.
		p.queue.AddTroubled(key, p.doubled(key, time.Second, p.cfg.TroubleCeiling), p.cfg.TroubleCeiling, p.cause("retry"))
		return
	case serverError:
		p.queue.AddTroubled(key, retryAfter, p.cfg.TroubleCeiling, p.cause("retry"))
		return
	case apierrors.IsConflict(err):
		p.retrySoon(key, "retry")
	default:
		p.queue.AddRateLimited(key, p.cause("retry"))
	}
	p.releaseIfServerResponded(err)
}

func (p *Pool) retrySoon(key types.NamespacedName, event string) {
	p.queue.AddRateLimitedWithin(key, p.doubled(key, soonBase, soonCeiling), soonCeiling, p.cause(event))
}

// releaseIfServerResponded shortens the backoffs of other keys if a reconcile shows that the
// API server is healthy. A successful reconcile counts even though it may have sent no
// request, because a wrong guess costs only a few extra reconciles.
func (p *Pool) releaseIfServerResponded(err error) {
	var status apierrors.APIStatus
	if err == nil || errors.As(err, &status) {
		p.queue.Release(releases, p.cfg.ReleaseGap)
	}
}

// doubled is a pause of at least first, twice as long with each failure of the key.
func (p *Pool) doubled(key types.NamespacedName, first, most time.Duration) time.Duration {
	return min(first<<min(p.queue.NumRequeues(key), 10), most)
}

// soonBase is the shortest backoff after a conflict: until what was written is in the
// cache the key would meet it again, eight times in the first second (seed 1374).
const soonBase = 100 * time.Millisecond

// soonCeiling is the longest backoff after a conflict, and of a key that asks for another
// run soon, which is what most reconciles make of a conflict. Somebody else was quicker,
// which says nothing against the key: one that met a writer of 20 changes a second for a
// minute slept for minutes after he had gone.
const soonCeiling = 5 * time.Second

// releases is how many of the keys that back off because of the server a
// reconcile lets go that the server has answered. With two, whose answers let
// four go, all are on their way soon; and if it was not well after all, it has
// two more to refuse and no crowd.
const releases = 2
