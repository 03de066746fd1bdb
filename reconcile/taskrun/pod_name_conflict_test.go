package taskrun

import (
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/layout"
)

// A run is recreated before the garbage collector deletes the previous run's pod. While the new run waits for the
// pod's name, it makes no reads and at most one status write.
func TestWaitingOnAPodNameConflictNeedsAtMostOneStatusWrite(t *testing.T) {
	for _, c := range []struct {
		deletedAfter time.Duration
		wantCalls    string
	}{
		{5 * time.Second, ""},
		{time.Minute, "patch taskrun/status"},
	} {
		t.Run(c.deletedAfter.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { testPodNameConflict(t, c.deletedAfter, c.wantCalls) })
		})
	}
}

func testPodNameConflict(t *testing.T, deletedAfter time.Duration, wantCalls string) {
	t.Helper()
	c := newCluster(t, oneStep)
	first := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Name: "run-pod", Namespace: "default", UID: "first",
			Labels:          map[string]string{layout.LabelTaskRun: "run", layout.LabelTaskRunUID: "before"},
			OwnerReferences: []metav1.OwnerReference{{APIVersion: crds.APIVersion, Kind: crds.KindTaskRun, Name: "run", UID: "before", Controller: new(true)}},
		},
		Spec:   corev1.PodSpec{Containers: []corev1.Container{{Name: "step-a"}}},
		Status: ended(0),
	}
	c.server.setPod(first)
	for until := time.Now().Add(deletedAfter); time.Now().Before(until); time.Sleep(250 * time.Millisecond) {
		c.settle(nil)
	}
	if got := verbs(c.server.Calls); got != wantCalls {
		t.Fatalf("during the conflict: got calls %q, want %q", got, wantCalls)
	}
	delete(c.server.pods, first.Name)
	begun := len(c.server.Calls)
	c.settle(nil)
	c.report(ended(0))
	if got, want := verbs(c.server.Calls[begun:]), "patch taskrun/status, create pod, mark pod ready, patch taskrun/status"; got != want {
		t.Errorf("after the conflict: got calls %q, want %q", got, want)
	}
	if pod := c.pod(); pod == nil || pod.UID == first.UID || c.server.run.Succeeded().Status != corev1.ConditionTrue {
		t.Errorf("the run reports %v, of pod %v", c.server.run.Succeeded(), pod)
	}
}
