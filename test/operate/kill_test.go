//go:build e2e

package operate

import (
	"cmp"
	"fmt"
	"os"
	"runtime"
	"slices"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/test/util/cgroup"
	"millrace/test/util/testcluster"
)

// extraRounds is how often the test runs each failureMode except killed, which it repeats for $MINUTES minutes.
const extraRounds = 5

// underway is how long a killed leader's last request may take to reach the API server. A new leader cannot appear
// that fast, because starting a container takes longer.
const underway = 50 * time.Millisecond

// A failureMode is a way to stop the leader, with the time limit for the failover.
type failureMode struct {
	name  string
	bound time.Duration
	// back is true if the same pod may restart and become the leader again.
	back bool
	// do returns when the leader has stopped reconciling.
	do func(t *testing.T, c *cluster, leader *corev1.Pod)
	// after, if set, runs after the failover. pid was the leader's process.
	after func(t *testing.T, c *cluster, leader *corev1.Pod, pid int)
}

var (
	killed     = failureMode{"killed, and started again", 20 * time.Second, true, kill, nil}
	gone       = failureMode{"killed, and its pod is gone", 20 * time.Second, false, killAndDelete, nil}
	terminated = failureMode{"told to stop (SIGTERM)", 5 * time.Second, false, terminate, deleteAfterExit}
	// The test sets no failover deadline for pod deletion, because the kubelet decides when to send SIGTERM.
	deleted = failureMode{"its pod is deleted", 0, false, remove, nil}
)

// process returns the PID of the controller in the leader's pod.
func process(t *testing.T, leader *corev1.Pod) int {
	t.Helper()
	pids, err := cgroup.Find(string(leader.UID), "millrace")
	if err != nil || len(pids) != 1 {
		t.Fatalf("want one controller process in the leader %s, got %v, %v", leader.Name, pids, err)
	}
	return pids[0]
}

// kill sends SIGKILL to the leader's process, which the kubelet then restarts.
func kill(t *testing.T, _ *cluster, leader *corev1.Pod) {
	t.Helper()
	must(t, syscall.Kill(process(t, leader), syscall.SIGKILL))
}

// killAndDelete simulates the loss of the leader's node. It kills the leader and deletes its pod, so that the process cannot restart.
func killAndDelete(t *testing.T, c *cluster, leader *corev1.Pod) {
	t.Helper()
	kill(t, c, leader)
	c.forceDelete(t, leader)
}

// forceDelete deletes a pod without waiting for the kubelet.
func (c *cluster) forceDelete(t *testing.T, pod *corev1.Pod) {
	t.Helper()
	now := int64(0)
	must(t, c.CoreV1().Pods(system).Delete(t.Context(), pod.Name, metav1.DeleteOptions{GracePeriodSeconds: &now}))
}

// terminate sends SIGTERM to the leader. It does not wait for the process, which serves the webhook for five more seconds.
func terminate(t *testing.T, c *cluster, leader *corev1.Pod) {
	t.Helper()
	must(t, syscall.Kill(process(t, leader), syscall.SIGTERM))
	c.awaitRelease(t, leader)
}

// deleteAfterExit deletes the pod when its process has exited, so that the same pod cannot become the leader again.
func deleteAfterExit(t *testing.T, c *cluster, leader *corev1.Pod, pid int) {
	t.Helper()
	testcluster.Eventually(t, time.Minute, leader.Name+" to end", func() bool { return syscall.Kill(pid, 0) != nil })
	c.forceDelete(t, leader)
}

func remove(t *testing.T, c *cluster, leader *corev1.Pod) {
	t.Helper()
	must(t, c.CoreV1().Pods(system).Delete(t.Context(), leader.Name, metav1.DeleteOptions{}))
	c.awaitRelease(t, leader)
}

func (c *cluster) awaitRelease(t *testing.T, leader *corev1.Pod) {
	t.Helper()
	testcluster.Eventually(t, 2*time.Minute, leader.Name+" to release the Lease", func() bool {
		lease, err := c.CoordinationV1().Leases(system).Get(t.Context(), leaderLease, metav1.GetOptions{})
		return err == nil && (lease.Spec.HolderIdentity == nil || *lease.Spec.HolderIdentity != leader.Name)
	})
}

// leader waits until the Lease holder has a running process, and returns its pod. With allReady, it also waits for
// two ready replicas.
func (c *cluster) leader(t *testing.T, allReady bool) (leader *corev1.Pod) {
	t.Helper()
	testcluster.Eventually(t, 3*time.Minute, "a running leader", func() bool {
		lease, err := c.CoordinationV1().Leases(system).Get(t.Context(), leaderLease, metav1.GetOptions{})
		if err != nil || lease.Spec.HolderIdentity == nil {
			return false
		}
		pods, err := c.CoreV1().Pods(system).List(t.Context(), metav1.ListOptions{LabelSelector: "app.kubernetes.io/component=controller"})
		if err != nil {
			return false
		}
		leader = nil
		replicas := 0
		for i, pod := range pods.Items {
			if pod.Name == *lease.Spec.HolderIdentity && pod.DeletionTimestamp == nil {
				leader = &pods.Items[i]
			}
			if isReady(pod) {
				replicas++
			}
		}
		if leader == nil || allReady && replicas < 2 {
			return false
		}
		pids, err := cgroup.Find(string(leader.UID), "millrace")
		return err == nil && len(pids) == 1
	})
	return leader
}

// awaitStandby waits until two replicas have a process. Without a standby, a failover would measure how fast the kubelet restarts a container.
func (c *cluster) awaitStandby(t *testing.T) {
	t.Helper()
	testcluster.Eventually(t, 3*time.Minute, "the kubelet to start the standby", func() bool {
		pods, err := c.CoreV1().Pods(system).List(t.Context(), metav1.ListOptions{LabelSelector: "app.kubernetes.io/component=controller"})
		return err == nil && len(slices.DeleteFunc(pods.Items, func(pod corev1.Pod) bool {
			pids, _ := cgroup.Find(string(pod.UID), "millrace") // after an error, look again
			return len(pids) == 0
		})) >= 2
	})
}

func isReady(pod corev1.Pod) bool {
	for _, condition := range pod.Status.Conditions {
		if condition.Type == corev1.PodReady {
			return condition.Status == corev1.ConditionTrue && pod.DeletionTimestamp == nil
		}
	}
	return false
}

// probeNamespace holds a pending run for each failover. It gives the next leader something to write, even if the kubelet is too busy to update any pod.
const probeNamespace = "kill-probe"

func createProbe(t *testing.T, c *cluster) {
	t.Helper()
	const run = `{"apiVersion": "tekton.dev/v1", "kind": "TaskRun", "metadata": {"generateName": "probe-"},
		"spec": {"status": "TaskRunPending", "taskSpec": {"steps": [{"image": "busybox", "script": "exit 0"}]}}}`
	must(t, c.Tekton.Post().Namespace(probeNamespace).Resource(crds.ResourceTaskRuns).Body([]byte(run)).Do(t.Context()).Error())
}

// endLeader stops the leader, and measures the time until the next leader's first write.
func endLeader(t *testing.T, c *cluster, w *auditRecorder, how failureMode) (h failover, line string) {
	t.Helper()
	c.awaitStandby(t)
	leader := c.leader(t, !how.back)
	pid := process(t, leader)
	at := time.Now()
	how.do(t, c, leader)
	if how.back {
		at = time.Now()
	}
	createProbe(t, c)
	eligible := func(pod string) bool { return how.back || pod != leader.Name }
	testcluster.Eventually(t, 2*time.Minute, "another leader's first write, after "+leader.Name+" was "+how.name, func() bool {
		renewal, write, both := w.next(at.Add(underway), eligible)
		if !both {
			return false
		}
		h = failover{how: how.name, bound: how.bound, lease: renewal.Received.Sub(at), write: write.Received.Sub(at)}
		next := renewal.Pod
		if next == leader.Name {
			next = "itself"
		}
		line = fmt.Sprintf("%s: %s; %s leads after %s, writes after %s", leader.Name, how.name, next, seconds(h.lease), seconds(h.write))
		return true
	})
	if how.after != nil {
		how.after(t, c, leader, pid)
	}
	return h, line
}

// The test keeps $RUNS runs in flight. For $MINUTES minutes, it kills the leader once per interval $EVERY. It then stops the leader
// with each other failureMode. Each failover must meet its time limit.
func TestRunsExecuteExactlyOnceAcrossLeaderFailovers(t *testing.T) {
	c := newCluster(t)
	every, err := time.ParseDuration(cmp.Or(os.Getenv("EVERY"), "20s"))
	must(t, err)
	minutes, runs := envInt(t, "MINUTES", 10), envInt(t, "RUNS", 50)
	c.Namespace(t, metav1.ObjectMeta{Name: probeNamespace})
	audited := newAuditRecorder(t, c, "kill", probeNamespace)
	w := newWorkload(t, c, "kill", runs)
	drain := begin(t, w)
	testcluster.Eventually(t, patience, "the first runs to end", func() bool { return w.ended() >= 3 })

	var all []failover
	n := 0
	ended := func(how failureMode) {
		t.Helper()
		must(t, w.failed())
		h, line := endLeader(t, c, audited, how)
		n++
		all = append(all, h)
		logf("%3d  %s; %d in flight, %d ended, load %s", n, line, w.inFlight(), w.ended(), load())
	}
	kills := time.NewTicker(every)
	defer kills.Stop()
	for until := time.Now().Add(time.Duration(minutes) * time.Minute); time.Now().Before(until); <-kills.C {
		ended(killed)
	}
	for range extraRounds {
		ended(gone)
		ended(terminated)
		ended(deleted)
	}
	logf("waiting for the last %d runs", w.inFlight())
	drain()
	w.checkExactlyOnce(t, audited)
	audited.checkOnlyLeaderWrote(t)
	fmt.Printf("\n%s\n%d runs at a time, kill -9 every %v for %d minutes, on %d processors with a load of %s in the end\n\n",
		table(all), runs, every, minutes, runtime.NumCPU(), load())
	for _, h := range all {
		if h.bound > 0 && h.write > h.bound {
			t.Errorf("%s: the next leader wrote after %s, bound %s", h.how, seconds(h.write), seconds(h.bound))
		}
	}
}
