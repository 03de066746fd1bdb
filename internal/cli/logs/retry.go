package logs

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/duration"

	"millrace/internal/cli/runspec"
	"millrace/internal/cli/sleep"
)

const (
	// maxRetryDelay caps the backoff after a failed request.
	maxRetryDelay = 15 * time.Second
	// maxPollDelay caps the interval for polling a run that has not changed.
	maxPollDelay = 5 * time.Second
)

// A backoff is an exponentially growing delay. Its value is the last delay returned.
type backoff time.Duration

// next doubles the delay, from half a second up to limit.
func (p *backoff) next(limit time.Duration) time.Duration {
	*p = backoff(min(max(2*time.Duration(*p), time.Second/2), limit))
	return time.Duration(*p)
}

// A retrier tracks the consecutive failures of one request.
type retrier struct {
	*logPrinter

	firstFailure time.Time // zero if no request has failed
	delay        backoff
	warned       bool
}

func (p *logPrinter) newRetrier() retrier { return retrier{logPrinter: p} }

// errNoProgress means that a watch closed without showing a change.
var errNoProgress = errors.New("no new log output")

// waitToRetry sleeps until the next retry after err. It returns an error if the caller should give
// up.
func (t *retrier) waitToRetry(ctx context.Context, err error) error {
	limit := maxRetryDelay
	switch {
	case !t.Follow || isPermanent(err):
		return err
	case errors.Is(err, errNoProgress):
		t.firstFailure, limit = time.Time{}, maxPollDelay
	case t.firstFailure.IsZero():
		t.firstFailure = time.Now()
	case time.Since(t.firstFailure) >= t.Patience:
		if t.isUnreachable(ctx) { // otherwise each remaining log would retry for just as long
			t.cancel(fmt.Errorf("%w for %s: %w", ErrUnreachable, duration.HumanDuration(t.Patience), err))
		}
		return fmt.Errorf("gave up after %s: %w", t.Patience, err)
	case !t.warned: // warn from the second failure; one dropped connection is normal
		t.warned = true
		t.noteOutage(err)
	}
	return sleep.For(ctx, t.delay.next(limit))
}

// noteOutage prints a notice, unless another request has printed one since this request first failed.
func (t *retrier) noteOutage(err error) {
	t.mu.Lock()
	covered := !t.outageNoted.Before(t.firstFailure)
	if !covered {
		t.outageNoted = time.Now()
	}
	t.mu.Unlock()
	if !covered {
		t.writer.notef("no response from the API server; retrying for up to %s (%v)", duration.HumanDuration(t.Patience), err)
	}
}

// ErrUnreachable is part of the error that [Print] returns if the API server has been unavailable for Config.Patience.
var ErrUnreachable = errors.New("no response from the API server")

// isUnreachable reports whether even the run itself cannot be read.
func (p *logPrinter) isUnreachable(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, maxRetryDelay)
	defer cancel()
	_, err := p.TaskRun(ctx, p.root) // for a PipelineRun, NotFound is a response too
	return err != nil && !isPermanent(err)
}

// isPermanent reports whether a retry would fail too. A 401 is retried, because many cloud
// credentials expire within minutes and are then refreshed.
func isPermanent(err error) bool {
	var status apierrors.APIStatus
	if !errors.As(err, &status) {
		return false
	}
	switch code := status.Status().Code; code {
	case http.StatusUnauthorized, http.StatusRequestTimeout, http.StatusTooManyRequests:
		return false
	default:
		return code >= 400 && code < 500
	}
}

func getWithRetry[T runspec.Run](ctx context.Context, p *logPrinter, key types.NamespacedName,
	read func(context.Context, types.NamespacedName) (T, error)) (run T, err error) {
	for retry := p.newRetrier(); ; {
		if run, err = read(ctx, key); err == nil {
			return run, nil
		}
		if err = retry.waitToRetry(ctx, err); err != nil {
			return run, err
		}
	}
}

// waitForChange returns the run once its resourceVersion differs from that of previous.
func waitForChange[T runspec.Run](ctx context.Context, p *logPrinter, resource string, key types.NamespacedName,
	previous T, read func(context.Context, types.NamespacedName) (T, error)) (T, error) {
	for retry := p.newRetrier(); ; {
		err := p.News(ctx, resource, key, previous.GetResourceVersion())
		if err == nil {
			var run T
			if run, err = read(ctx, key); err == nil {
				if run.GetResourceVersion() != previous.GetResourceVersion() {
					return run, nil
				}
				err = errNoProgress
			}
		}
		if err = retry.waitToRetry(ctx, err); err != nil {
			return previous, err
		}
	}
}
