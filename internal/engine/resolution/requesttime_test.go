package resolution

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
)

func TestLaggingAPIServerClockDoesNotShortenTheResolutionTimeout(t *testing.T) {
	reported := time.Date(2026, 1, 5, 12, 0, 0, 0, time.UTC)
	for _, test := range []struct {
		reason        string
		created, want time.Duration // offsets from the lastTransitionTime of the run's condition
	}{
		{"ResolvingPipelineRef", -time.Hour, 0},
		{"ResolvingTaskRef", time.Minute, time.Minute},
		{"Running", -time.Hour, -time.Hour},
	} {
		run, request := &crds.PipelineRun{}, &crds.ResolutionRequest{}
		run.Status.Conditions = crds.Conditions{{Type: crds.ConditionSucceeded, Reason: test.reason, LastTransitionTime: metav1.NewTime(reported)}}
		request.CreationTimestamp = metav1.NewTime(reported.Add(test.created))
		if got := requestTime(request, run).Sub(reported); got != test.want {
			t.Errorf("%s, created at %s: got %s, want %s", test.reason, test.created, got, test.want)
		}
	}
}
