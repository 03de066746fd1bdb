package logs

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/test/util/require"
)

func TestWaitForANodeIsReportedOnceUnlessItIsRoutine(t *testing.T) {
	const unbound = "pod has unbound immediate PersistentVolumeClaims"
	for _, tc := range []struct {
		message  string
		wait     time.Duration
		reported bool
	}{{"untolerated taint", 20 * time.Second, true}, {unbound, 20 * time.Second, false}, {unbound, time.Minute, true}} {
		synctest.Test(t, func(t *testing.T) {
			s, waiting, final := newFakeCluster(), run("build", "s"), run("build", "s")
			done(&waiting.Status.Conditions, corev1.ConditionUnknown, "Pending", tc.message)
			done(&final.Status.Conditions, corev1.ConditionTrue, "Succeeded", "")
			s.taskRuns["build"], s.logs["build-pod/step-s"] = waiting, strings.NewReader("")
			var progress strings.Builder
			_, err := follow(t, s, Config{Progress: &progress}, func() {
				time.Sleep(tc.wait)
				s.change(func() { s.taskRuns["build"] = final })
			})
			want := ""
			if tc.reported {
				want = "-- TaskRun ci/build is waiting: Pending: " + tc.message + "\n"
			}
			if err != nil || progress.String() != want {
				t.Errorf("after %s: got %q and %v, want %q", tc.wait, &progress, err, want)
			}
		})
	}
}

func TestPendingWithoutAReasonGetsANextStep(t *testing.T) {
	for _, message := range []string{"", "Pending"} {
		require.Equal(t, ConditionText(crds.Condition{Reason: "Pending", Message: message}, "ci"),
			"its pod is still being scheduled or started; if this lasts, run kubectl get events -n ci")
	}
}
