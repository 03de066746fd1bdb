package layers

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/google/go-containerregistry/pkg/v1/remote"

	"millrace/internal/formats/steplog"
)

// The delay before a retry starts at one second and doubles.
const (
	// attempts is the maximum number of tries per request. They take just over a minute, the period of some registries' quotas.
	attempts = 7
	// maxRetryAfter limits the delay that a server can request.
	maxRetryAfter = 5 * time.Minute

	// impatientAttempts keeps a registry that is down from delaying each task by more than three seconds per cache.
	impatientAttempts = 3
	// maxImpatientWait is the total delay for a registry that works, but asks the client to slow down. It is less than slowGrace.
	maxImpatientWait = 20 * time.Second
)

// A permanentError is an error that a retry would not fix.
type permanentError struct{ error }

func (e permanentError) Unwrap() error { return e.error }

func (r *Repository) retry(ctx context.Context, try func() error) error {
	return r.retryOperation(ctx, pull, try)
}

func (r *Repository) retryOperation(ctx context.Context, op operation, try func() error) (err error) {
	var waited time.Duration
	for attempt := 1; ; attempt++ {
		if r.puller == nil {
			if r.puller, err = remote.NewPuller(r.opts...); err != nil {
				return err
			}
		}
		if err = try(); err == nil || ctx.Err() != nil {
			return err
		}
		r.puller, err = nil, diagnose(err, op, r.name)
		delay, again := r.nextDelay(err, attempt, waited)
		if !again {
			return err
		}
		r.logf(steplog.Retrying+"%s: %s", delay, oneLine(err.Error()))
		select {
		case <-time.After(delay):
			waited += delay
		case <-ctx.Done():
			return err
		}
	}
}

// nextDelay returns how long to wait after a failed attempt, and whether to try again at all.
func (r *Repository) nextDelay(err error, attempt int, waited time.Duration) (delay time.Duration, again bool) {
	requested, isRequested := errors.AsType[retryAfterError](err)
	delay = max(time.Second<<(attempt-1), min(requested.delay, maxRetryAfter))
	switch {
	case errors.As(err, new(permanentError)):
		return 0, false
	case !r.impatient:
		return delay, attempt < attempts
	case isRequested || statusOf(err) == http.StatusTooManyRequests:
		return delay, waited+delay <= maxImpatientWait
	default:
		return delay, attempt < impatientAttempts
	}
}
