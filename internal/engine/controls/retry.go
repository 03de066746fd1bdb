package controls

import (
	"fmt"
	"slices"
	"time"

	"millrace/crds"
)

// A RetryPolicy holds the values of a TaskRun's retry annotations. Its methods ignore an invalid value, which is possible
// if an older Millrace release started the run without validating the annotations.
type RetryPolicy struct{ On, Backoff string }

// A Cause is what a retry policy knows about a failed attempt.
type Cause struct {
	Reason   crds.TaskRunReason `json:"reason"`             // never FailureIgnored
	ExitCode int32              `json:"exitCode,omitempty"` // of the first failed step; 0 unless a step's own failure ended the attempt
	// Evicted is set if the cluster stopped the pod, whatever Reason says. Drains, preemption by the
	// scheduler and NoExecute taints delete the pod. Every deletion counts, because the pod, which
	// alone shows who deleted it, may be gone before the controller reads it.
	Evicted bool `json:"evicted,omitempty"`
}

// Rejection returns why a failure is not retried, or "" if it may be retried.
func (p RetryPolicy) Rejection(cause Cause) string {
	unlisted := string(cause.Reason)
	switch on, err := crds.ParseRetryOn(p.On); {
	case err != nil, slices.Contains(on.Reasons, cause.Reason), slices.Contains(on.ExitCodes, cause.ExitCode), cause.Evicted && p.ListsEviction():
		return ""
	case cause.ExitCode != 0:
		unlisted += fmt.Sprintf(" or exit code %d", cause.ExitCode)
	case cause.Evicted && cause.Reason != crds.TaskRunReasonPodEvicted:
		unlisted += " or " + string(crds.TaskRunReasonPodEvicted)
	}
	return crds.AnnotationRetryOn + " does not list " + unlisted
}

// ListsEviction reports whether the policy names PodEvicted among the failures to retry.
func (p RetryPolicy) ListsEviction() bool {
	on, _ := crds.ParseRetryOn(p.On)
	return slices.Contains(on.Reasons, crds.TaskRunReasonPodEvicted)
}

// Delay returns the wait before the given retry, counted from 1.
func (p RetryPolicy) Delay(retry int) time.Duration {
	if _, err := crds.ParseRetryOn(p.On); p.On != "" && err != nil {
		return 0 // the backoff must not delay the error about the invalid retry-on annotation
	}
	backoff, _ := crds.ParseRetryBackoff(p.Backoff)
	return crds.RetryDelay(backoff, retry)
}
