package resolver

import (
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// clusterGracePeriod is how long the cluster resolver's settings may be unreadable before
// runs fail. It is short because the work queue's backoff delays the last attempt.
const clusterGracePeriod = 15 * time.Second

// errAPIServer marks errors that are retried for a limited time before they fail the run.
var errAPIServer = errors.New("API request failed")

// apiError describes a failed read. A retry does not help if the request is forbidden.
func apiError(kind, name string, err error) error {
	if apierrors.IsForbidden(err) {
		return fmt.Errorf("get %s %s: %w: give the controller's ServiceAccount permission to get it", kind, name, err)
	}
	return fmt.Errorf("%w: get %s %s: %w", errAPIServer, kind, name, err)
}

// An outage is a series of failed requests.
type outage struct{ first, last time.Time }

// extend records a failure and returns the length of the outage. A failure long after
// the previous one starts a new outage.
func (o *outage) extend(now time.Time) time.Duration {
	if now.Sub(o.last) > 10*time.Minute {
		o.first = now
	}
	o.last = now
	return now.Sub(o.first)
}
