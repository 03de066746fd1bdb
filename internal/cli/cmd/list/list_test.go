package list

import (
	"strings"
	"testing"
	"time"

	"millrace/crds"
	"millrace/test/util/require"
)

func TestListShowsAgeAndDuration(t *testing.T) {
	now, run := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC), listedRun{Kind: crds.KindTaskRun}
	run.Metadata.Name, run.Metadata.CreationTimestamp, run.Status.StartTime = "a", now.Add(-5*time.Minute), now.Add(-70*time.Second)
	run.Status.Conditions = crds.Conditions{{Type: crds.ConditionSucceeded, Reason: "Run\x1b"}}
	var out strings.Builder
	require.NoError(t, printRuns(&out, []listedRun{run}, true, false, now))
	if want := "RUN         STATUS    AGE   DURATION\ntaskrun/a   Run\\x1b   5m    70s\n"; out.String() != want {
		t.Errorf("got\n%swant\n%s", out.String(), want)
	}
}
