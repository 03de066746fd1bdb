//go:build e2e

package e2efaults

import (
	"bytes"
	"encoding/json"
	"os"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/test/faultproxy"
)

// renewDeadline is the controller's default Lease renew deadline. slack is how long a request may take to reach
// the proxy on a busy machine.
const (
	renewDeadline = 10 * time.Second
	slack         = 2 * time.Second
)

// checkRecovery checks that the controller can complete a new run, and that the scenario violated no invariant.
func (s *testEnv) checkRecovery() {
	s.create("afterwards", quick)
	s.succeeds("afterwards")
	time.Sleep(time.Second) // also catch writes that follow the run's completion
	s.checkRunsCompleted()
	s.checkPodCounts()
	s.checkExits()
	for _, r := range s.replicas {
		s.checkNoWriteAfterCompletion(r)
		s.checkWritesHoldTheLease(r)
		s.checkNoPanic(r)
	}
}

func (s *testEnv) checkRunsCompleted() {
	runs, err := s.listRuns(s.ns)
	s.must(err)
	for _, run := range runs {
		if !run.Status.Done() && run.DeletionTimestamp == nil {
			s.t.Errorf("run %s has %s, want it to have completed (I2)", run.Name, run.Status.Succeeded())
		}
	}
}

// checkPodCounts checks that no run has two active pods, and that each run had the expected number of pods in total.
func (s *testEnv) checkPodCounts() {
	pods, err := s.cluster.CoreV1().Pods(s.ns).List(s.ctx, metav1.ListOptions{})
	s.must(err)
	active := map[string]int{}
	for _, pod := range pods.Items {
		s.pods.see(&pod)
		if pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed {
			continue
		}
		if active[runOf(pod.Name)]++; active[runOf(pod.Name)] > 1 {
			s.t.Errorf("run %s has two active pods, want at most one (I1)", runOf(pod.Name))
		}
	}
	created := s.pods.podCounts(s.ns)
	for run, want := range s.wantPods {
		if created[run] != want {
			s.t.Errorf("%d pods were created for run %s, want %d (I3)", created[run], run, want)
		}
	}
}

func runOf(pod string) string {
	name, _, _ := strings.Cut(pod, "-pod")
	return name
}

func (s *testEnv) checkExits() {
	var exits []string
	for _, r := range s.replicas {
		for _, p := range r.exitedProcesses() {
			if !p.terminated.Load() {
				exits = append(exits, r.name+": "+p.cmd.ProcessState.String())
			}
		}
	}
	if len(exits) > 0 {
		s.t.Errorf("controller processes exited unexpectedly: %q (I9b)", exits)
	}
}

// checkNoWriteAfterCompletion checks that a replica never patched a TaskRun after completing it.
func (s *testEnv) checkNoWriteAfterCompletion(r *replica) {
	completed := map[string]bool{}
	for _, x := range r.proxy.Exchanges() {
		undone := x.Sent.Before(s.restoredAt)
		if x.Verb != "patch" || !strings.HasPrefix(x.Resource, crds.ResourceTaskRuns) || !x.Committed() || undone {
			continue
		}
		if completed[x.Name] {
			s.t.Errorf("the controller sent %s, want no write to a completed run (I5)", x)
		}
		var patch struct {
			Status struct{ CompletionTime string }
		}
		s.must(json.Unmarshal(x.Patch, &patch))
		completed[x.Name] = patch.Status.CompletionTime != ""
	}
}

// checkWritesHoldTheLease checks that the replica wrote runs and pods only within renewDeadline of its last Lease renewal.
func (s *testEnv) checkWritesHoldTheLease(r *replica) {
	if s.leaseless {
		return
	}
	var renewed time.Time
	for _, x := range r.proxy.Exchanges() {
		if x.Resource == "leases" && x.Committed() {
			renewed = x.Sent
		}
		if isWorkloadWrite(x) && x.Sent.After(renewed.Add(renewDeadline+slack)) {
			s.t.Errorf("the controller sent %s at %v, want no write over %v after its last renewal at %v (I8)", x, x.Sent, renewDeadline, renewed)
		}
	}
}

// isWorkloadWrite reports whether a request writes a run or a pod.
func isWorkloadWrite(x faultproxy.Exchange) bool {
	resource, _, _ := strings.Cut(x.Resource, "/")
	return x.IsWrite() && slices.Contains([]string{"pipelineruns", "taskruns", "pods"}, resource)
}

func (s *testEnv) checkNoPanic(r *replica) {
	log, err := os.ReadFile(r.logFile)
	s.must(err)
	for _, text := range []string{"panic:", "fatal error:", "DATA RACE"} {
		if bytes.Contains(log, []byte(text)) {
			s.t.Errorf("%s contains %q", r.logFile, text)
		}
	}
}

// checkRequestRate fails the test if the controller sent too many requests for any one resource after the given time. The limit is
// perSecond * elapsed seconds + burst. Leases, which are renewed on a timer, and Events, which are sent asynchronously, are exempt.
func (s *testEnv) checkRequestRate(from time.Time, perSecond, burst int) {
	s.t.Helper()
	counts := map[string]int{}
	for _, x := range s.exchangesSince(from) {
		if resource, _, _ := strings.Cut(x.Resource, "/"); resource != "leases" && resource != "events" {
			counts[resource]++
		}
	}
	elapsed := time.Since(from)
	limit := int(float64(perSecond)*elapsed.Seconds()) + burst
	for resource, n := range counts {
		if n > limit {
			s.t.Errorf("the controller sent %d requests for %s in %v, want at most %d (I11)", n, resource, elapsed.Round(time.Second), limit)
		}
	}
}

// checkBackoff fails if any one request got HTTP 403 more times than exponential backoff allows.
func (s *testEnv) checkBackoff(from time.Time) {
	s.t.Helper()
	const limit = 18
	counts := map[faultproxy.Request]int{}
	for _, x := range s.exchangesSince(from) {
		if x.Code == 403 {
			counts[x.Request]++
		}
	}
	for request, n := range counts {
		if n > limit {
			s.t.Errorf("the forbidden request %v was sent %d times in %v, want at most %d (I11)", request, n, time.Since(from).Round(time.Second), limit)
		}
	}
}

// checkRejectedPod creates a run while pod creation fails with the given HTTP status. The run's status must show the error, and the
// controller must retry at a low rate. The argument lift removes the fault, after which the run must succeed.
func (s *testEnv) checkRejectedPod(code int, message string, lift func()) {
	s.t.Helper()
	from := time.Now()
	s.create("a", quick)
	s.awaitStatusCode(from, code)
	time.Sleep(10 * time.Second)
	if run := s.mustGet("a"); run.IsDone() || run.Succeeded().Reason == "" || !strings.Contains(run.Succeeded().Message, message) {
		s.t.Fatalf("the pod is rejected and the run has %+v, want a pending run that reports %q", run.Succeeded(), message)
	}
	s.checkRequestRate(from, 3, 0)
	lift()
	s.succeeds("a")
}
