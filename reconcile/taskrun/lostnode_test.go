package taskrun

import (
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
)

// runningOnNode returns a fake cluster with a TaskRun that runs on node "n" and is retried if evicted. Tests change the node's state
// through the returned pointer.
func runningOnNode(t *testing.T) (*cluster, *string) {
	t.Helper()
	c, state := retryCluster(t, "millrace.dev/retry-on: PodEvicted", embeddedStep), new("")
	c.rec.deps.Caches.NodeState = func(string) string { return *state }
	c.reconcileAfter(0)
	c.pod().Spec.NodeName = "n"
	c.kubelet(running())
	c.reconcileAfter(0)
	return c, state
}

func withDisruption(s corev1.PodStatus, reason string) corev1.PodStatus {
	s.Conditions = []corev1.PodCondition{{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue, Reason: reason}}
	return s
}

func signalled() corev1.PodStatus {
	s := ended(255)
	s.ContainerStatuses[0].State.Terminated.Message = `[{"key":"StartedAt","value":"2000-01-01T00:00:00.000Z","type":3},` +
		`{"key":"Signalled","value":"true","type":3}]`
	return s
}

func TestRetryOnPodEvictedAlsoCoversNodeDeletionRebootAndShutdown(t *testing.T) {
	failedWith := func(s corev1.PodStatus, reason, message string) corev1.PodStatus {
		s.Phase, s.Reason, s.Message = corev1.PodFailed, reason, message
		return s
	}
	terminated := func(code int32, reason string) corev1.PodStatus {
		s := ended(code)
		s.ContainerStatuses[0].State.Terminated = &corev1.ContainerStateTerminated{ExitCode: code, Reason: reason}
		return s
	}
	finishedAt := func(s corev1.PodStatus, year int) corev1.PodStatus {
		s.ContainerStatuses[0].State.Terminated.FinishedAt = metav1.Date(year, 1, 1, 0, 0, 0, 0, time.UTC)
		return s
	}
	for name, test := range map[string]struct {
		status   corev1.PodStatus
		deleted  bool
		reason   crds.TaskRunReason
		unlisted string // empty if the attempt is retried
	}{
		"node deleted":             {withDisruption(failedWith(running(), "", ""), "DeletionByPodGC"), false, "Failed", ""},
		"reboot":                   {terminated(255, "Unknown"), false, "StepFailed", ""},
		"container not found":      {terminated(137, "ContainerStatusUnknown"), false, "StepFailed", ""},
		"rejected during shutdown": {failedWith(corev1.PodStatus{}, "NodeShutdown", ""), false, "Failed", ""},
		"rejected under pressure": {failedWith(corev1.PodStatus{}, "Evicted", "Pod was rejected: The node had condition: [DiskPressure]."),
			false, "PodEvicted", ""},
		"drain, node's clock behind": {finishedAt(withDisruption(signalled(), "EvictionByEvictionAPI"), 1999), true, "PodDeleted", ""},
		"own failure, clock ahead":   {finishedAt(withDisruption(ended(1), "EvictionByEvictionAPI"), 2001), true, "StepFailed", "StepFailed or exit code 1"},
		"own exit code 255":          {ended(255), false, "StepFailed", "StepFailed or exit code 255"},
		"rejected for lack of CPU": {failedWith(terminated(137, "ContainerStatusUnknown"), "OutOfcpu", ""),
			false, "StepFailed", "StepFailed or exit code 137"},
		"own emptyDir limit": {failedWith(signalled(), "Evicted", `Usage of EmptyDir volume "v" exceeds the limit "1Mi". `), false, "PodEvicted", ""},
		"own container limit": {failedWith(signalled(), "Evicted", `Container step-a exceeded its local ephemeral storage limit "1Mi". `),
			false, "PodEvicted", ""},
		"own pod limit": {failedWith(signalled(), "Evicted", "Pod ephemeral local storage usage exceeds the total limit of containers 1Mi. "),
			false, "PodEvicted", ""},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, _ := runningOnNode(t)
				if test.deleted {
					c.pod().DeletionTimestamp = new(metav1.Now())
				}
				c.kubelet(test.status)
				c.reconcileAfter(0)
				if test.unlisted != "" {
					c.wantAttempt(0, test.reason, "does not list "+test.unlisted)
				} else if attempts := c.server.run.Status.RetriesStatus; len(attempts) != 1 || attempts[0].Conditions[0].Reason != string(test.reason) {
					t.Errorf("got %+v after %+v, want a retry after %s", c.server.run.Succeeded(), attempts, test.reason)
				}
			})
		})
	}
}

const waitsForNode = `and pod "run-pod" may still be running there; waiting until the node is ready, deleted or tainted out-of-service`

func TestConditionReportsAnUnreachableNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, state := runningOnNode(t)
		*state = "is unreachable"
		c.reconcileAfter(0)
		c.wantAttempt(0, crds.TaskRunReasonRunning, `node "n" is unreachable, `+waitsForNode)
		*state = ""
		c.reconcileAfter(0)
		c.wantAttempt(0, crds.TaskRunReasonRunning, "Not all Steps in the Task have finished executing")

		c.kubelet(markedNotReady()) // without a Node watch, the pod's Ready condition is the only sign of a lost node
		c.reconcileAfter(0)
		c.wantAttempt(0, crds.TaskRunReasonRunning, `node "n" is not ready, `+waitsForNode)
	})
}

func TestRunOnADeletedNodeWaitsForItsPodToBeRemoved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const waits = "until Kubernetes removes the pod, which takes about a minute"
		c, state := runningOnNode(t)
		*state = "does not exist"
		c.reconcileAfter(0)
		c.wantAttempt(0, crds.TaskRunReasonRunning, `node "n" does not exist, and pod "run-pod" may still be running there; waiting `+waits)

		pod := c.pod()
		time.Sleep(5 * time.Second) // the attempt times out
		must(c.rec.Reconcile(t.Context(), c.key()))
		pod.DeletionTimestamp = new(metav1.Now())
		c.server.setPod(pod) // without a kubelet the pod stays terminating, but the fake server removed it
		c.reconcileAfter(30 * time.Second)
		c.wantAttempt(0, crds.TaskRunReasonToBeRetried, `node "n" does not exist, so the retry waits `+waits)

		clear(c.server.pods)
		c.reconcileAfter(0)
		c.wantAttempt(1, crds.TaskRunReasonPending, "Pending")
	})
}

// markedNotReady returns the status of a running pod after the node controller cleared Ready.
func markedNotReady() corev1.PodStatus {
	s := running()
	s.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse}, {Type: corev1.ContainersReady, Status: corev1.ConditionTrue}}
	return s
}

func TestRetryWaitsUntilThePodOnAnUnreachableNodeHasStopped(t *testing.T) {
	for name, test := range map[string]struct {
		then    func(*cluster)
		retries int
		reason  crds.TaskRunReason
		message string
	}{
		"node stays away": {func(*cluster) {}, 0, "ToBeRetried", `within "5s"; node "n" is unreachable, so the retry waits until pod "run-pod" has stopped`},
		"node reports":    {func(c *cluster) { c.kubelet(signalled()) }, 1, "Pending", "Pending"},
		"pod is removed":  {func(c *cluster) { clear(c.server.pods) }, 1, "Pending", "Pending"},
		"an hour passes": {func(*cluster) { time.Sleep(time.Hour) }, 0, "TaskRunTimeout",
			`not retried: after 1h0m0s, node "n" has not confirmed that pod "run-pod" stopped`},
		"cancelled": {func(c *cluster) { c.server.userPatch([]byte(`{"spec":{"status":"TaskRunCancelled"}}`)) }, 0, "TaskRunCancelled", "has stopped"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, state := runningOnNode(t)
				*state = "is unreachable"
				pod := c.pod()
				time.Sleep(5 * time.Second)
				must(c.rec.Reconcile(t.Context(), c.key()))
				pod.DeletionTimestamp = new(metav1.Now())
				c.server.setPod(pod) // on an unreachable node the pod stays terminating, but the fake server removed it
				c.reconcileAfter(time.Minute)
				test.then(c)
				c.reconcileAfter(0)
				c.wantAttempt(test.retries, test.reason, test.message)
				if creates := c.countCalls("create pod"); creates != test.retries+1 {
					t.Errorf("%d pods were created", creates)
				}
			})
		})
	}
}

// The pod was deleted, and the stale cache does not show yet whether it had started. Recreating it now could run the steps twice.
func TestPodIsNotRecreatedWhileTheCacheHasIt(t *testing.T) {
	for name, test := range map[string]struct {
		status corev1.PodStatus
		writes string
		reason crds.TaskRunReason
	}{
		"it had started":     {running(), "create pod", crds.TaskRunReasonPodDeleted},
		"it had not started": {corev1.PodStatus{Phase: corev1.PodPending}, "create pod, create pod", crds.TaskRunReasonStarted},
	} {
		t.Run(name, func(t *testing.T) {
			c := &cluster{t: t, server: newServer(childRun(t, resultInArgsAndEnv, "value"))}
			c.restart()
			c.settle(nil)
			c.server.freeze()
			c.kubelet(test.status)
			pod := c.pod()
			delete(c.server.pods, pod.Name)
			c.rec.deps.Gate.Doubt(c.key())
			must(c.rec.Reconcile(t.Context(), c.key()))
			c.wantPodWrites("create pod")

			c.server.frozen = nil
			c.rec.PodGone(pod, true)
			c.settle(nil)
			c.wantPodWrites(test.writes)
			c.wantReason(test.reason)
		})
	}
}
