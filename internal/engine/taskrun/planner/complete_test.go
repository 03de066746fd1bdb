package planner

import (
	"strings"
	"testing"
	"time"

	"millrace/crds"
	"millrace/internal/engine/taskrun/status"
)

// Each entry of retriesStatus keeps its provenance and taskSpec. A large taskSpec is omitted, so the run fits in etcd.
func TestRetryArchivesAttemptStatus(t *testing.T) {
	for size, filed := range map[int]bool{1: true, maxSpecCopyBytes / 2: false} {
		run := &crds.TaskRun{}
		run.Spec.TaskSpec = &crds.TaskSpec{Steps: []crds.Step{{Name: "a", Image: "x", Script: strings.Repeat("x", size)}}}
		run.Spec.Retries = 2
		run.Status.TaskSpec = run.Spec.TaskSpec
		run.Status.Provenance = &crds.Provenance{FeatureFlags: map[string]any{"a": true}}
		run.Status.RetriesStatus = []crds.TaskRunStatus{{PodName: "first"}}
		pl := newPlanner(Observation{Run: run, PodFromServer: true}, time.Time{})
		p := pl.retryAttempt(run.Status, status.Failed(crds.TaskRunReasonStepFailed, "x"))
		runStatus := p.Actions[0].(PatchStatus).Status
		if n := len(runStatus.RetriesStatus); n != 2 || runStatus.TaskSpec == nil || runStatus.Provenance == nil {
			t.Fatalf("%d attempts, task %v, provenance %v", n, runStatus.TaskSpec, runStatus.Provenance)
		}
		attempt := runStatus.RetriesStatus[1]
		if (attempt.TaskSpec != nil) != filed || attempt.Provenance == nil || attempt.RetriesStatus != nil {
			t.Errorf("%d bytes: task %v, provenance %v, attempts %d", size, attempt.TaskSpec != nil, attempt.Provenance, len(attempt.RetriesStatus))
		}
	}
}
