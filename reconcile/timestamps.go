package reconcile

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/internal/base/collect"
)

// MaxSkew is how far the API server's clock may be ahead of the local clock before its timestamps
// are ignored.
const MaxSkew = pure.MaxSkew

// StartTime returns the start time for a run, in whole seconds: the later of now and created. If
// created is more than MaxSkew ahead of now, it returns now. Timeouts use the local clock, so a
// start time far in the future would delay them.
func StartTime(now time.Time, created metav1.Time) *metav1.Time {
	return pure.StartTime(now, created)
}

// CompletionTime returns the completion time for a run, in whole seconds and not earlier than
// started.
func CompletionTime(now time.Time, started metav1.Time) *metav1.Time {
	return pure.CompletionTime(now, started)
}
