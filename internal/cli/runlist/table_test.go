package runlist

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/test/util/require"
)

func TestTableShowsTimesAndEscapesText(t *testing.T) {
	now, run := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC), &crds.TaskRun{}
	run.Name, run.CreationTimestamp, run.Status.StartTime = "a", metav1.NewTime(now.Add(-5*time.Minute)), new(metav1.NewTime(now.Add(-70*time.Second)))
	run.Annotations = map[string]string{crds.AnnotationLocalBranch: "a\tb\n", crds.AnnotationLocalCommit: "\x1b[2J+"}
	run.Annotations[crds.AnnotationRepository], run.Annotations[crds.AnnotationStartedBy] = "https://example.com/team/app", "\x1b"
	run.Status.Conditions = crds.Conditions{{Type: crds.ConditionSucceeded, Reason: "Run\x1b"}}
	var out strings.Builder
	require.NoError(t, Table{Header: true}.Print(&out, []Run{NewRun(run)}, now))
	require.Equal(t, out.String(), `RUN         STATUS    AGE   DURATION   BRANCH           COMMIT     REPOSITORY   USER
taskrun/a   Run\x1b   5m    70s        a\tb\n (local)   \x1b[2J+   team/app     \x1b
`)
}
