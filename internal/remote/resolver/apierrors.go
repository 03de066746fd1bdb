package resolver

import (
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// clusterSettingsGracePeriod is how long the cluster resolver's ConfigMaps may be unreadable before
// runs fail. It is short because a run fails only at its next reconcile, after the queue's backoff.
const clusterSettingsGracePeriod = 15 * time.Second

// errAPIServer wraps API server errors that are retried for a limited time before the run fails.
var errAPIServer = errors.New("API request failed")

// apiError wraps the error of a failed GET. Every error except Forbidden is made retryable.
func apiError(kind, name string, err error) error {
	if apierrors.IsForbidden(err) {
		return fmt.Errorf("get %s %s: %w: give the controller's ServiceAccount permission to get it", kind, name, err)
	}
	return fmt.Errorf("%w: get %s %s: %w", errAPIServer, kind, name, err)
}

// An apiOutage records the times of the first and last of consecutive failed API requests.
type apiOutage struct{ firstFailure, lastFailure time.Time }

// recordFailure records a failure and returns the length of the outage. A failure long after
// the previous one starts a new outage.
func (o *apiOutage) recordFailure(now time.Time) time.Duration {
	if now.Sub(o.lastFailure) > 10*time.Minute {
		o.firstFailure = now
	}
	o.lastFailure = now
	return now.Sub(o.firstFailure)
}
