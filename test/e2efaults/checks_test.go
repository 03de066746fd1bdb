//go:build e2e

package e2efaults

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/faultproxy"
)

// checkRecovery checks that the controller can complete a new run, and that its recorded requests violate no invariant.
func (s *testEnv) checkRecovery() {
	s.t.Helper()
	s.create("afterwards", quick)
	s.succeeds("afterwards")
	s.sleep(time.Second) // also catch writes that follow the run's completion
	for _, check := range []func() error{
		s.everyRunHasEnded, s.noDuplicatePods, s.noWriteAfterCompletion, s.writesHavePreconditions, s.writesUnderALease, s.processesLive, s.nothingPanicked,
	} {
		s.must(check())
	}
}

func (s *testEnv) everyRunHasEnded() error {
	var list struct{ Items []crds.TaskRun }
	if err := s.list(&list); err != nil {
		return err
	}
	for _, run := range list.Items {
		if why, over := reason(run); !over && run.DeletionTimestamp == nil {
			return fmt.Errorf("lost (I2): run %s has not completed: %s", run.Name, why)
		}
	}
	return nil
}

// noDuplicatePods checks that no run has two active pods, and that each run had the expected number of pods in total.
func (s *testEnv) noDuplicatePods() error {
	pods, err := s.cluster.core.Pods(s.ns).List(s.ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	live := map[string]int{}
	for i, pod := range pods.Items {
		s.cluster.podRecorder.see(&pods.Items[i])
		if pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed {
			continue // a completed pod may belong to an earlier attempt
		}
		if live[runOf(pod.Name)]++; live[runOf(pod.Name)] > 1 {
			return fmt.Errorf("duplicated (I1): run %s has two pods", runOf(pod.Name))
		}
	}
	made := s.cluster.podRecorder.podCounts(s.ns)
	for run, want := range s.podCounts {
		if made[run] != want {
			return fmt.Errorf("duplicated or lost (I3): %d pods were created for run %s, want %d", made[run], run, want)
		}
	}
	return nil
}

func runOf(pod string) string {
	name, _, _ := strings.Cut(pod, "-pod")
	return name
}

// noWriteAfterCompletion checks that the controller never patched a TaskRun after completing it.
func (s *testEnv) noWriteAfterCompletion() error {
	for _, r := range s.replicas {
		ended := map[types.NamespacedName]faultproxy.Exchange{}
		for _, x := range r.proxy.Matching(faultproxy.Selector{Verb: "patch"}) {
			if x.Resource != crds.ResourceTaskRuns || !x.Committed() {
				continue
			}
			if x.Sent.Before(s.restoredAt) {
				continue // the backup restore may have undone this write
			}
			end, over := ended[x.Key]
			again := s.created[x.Key.Name] // the run may have been recreated with the same name
			if over && !(end.Sent.Before(again) && x.Sent.After(again)) {
				return fmt.Errorf("write after completion (I5): %s; the run was completed by %s", x, end)
			}
			delete(ended, x.Key)
			if completesRun(x.Body) {
				ended[x.Key] = x
			}
		}
	}
	return nil
}

// completesRun reports whether a patch sets status.completionTime. The completion time of a retried attempt is in
// retriesStatus and does not count.
func completesRun(patch []byte) bool {
	var p struct {
		Status struct {
			CompletionTime *metav1.Time `json:"completionTime"`
		} `json:"status"`
	}
	return json.Unmarshal(patch, &p) == nil && p.Status.CompletionTime != nil
}

// writesHavePreconditions checks that every TaskRun patch has a resourceVersion precondition, and every delete a
// UID precondition.
func (s *testEnv) writesHavePreconditions() error {
	for _, r := range s.replicas {
		for _, x := range r.proxy.Exchanges() {
			switch {
			case !faultproxy.IsWorkloadWrite(x.Request):
			case x.Verb == "patch" && x.Resource == crds.ResourceTaskRuns && x.ResourceVersion == "":
				return fmt.Errorf("patch without a resourceVersion precondition (I8): %s", x)
			case x.Verb == "delete" && x.UID == "":
				return fmt.Errorf("delete without a UID precondition (I8): %s", x)
			}
		}
	}
	return nil
}

// renewDeadline is the controller's default Lease renew deadline. slack is how long a request may take to reach
// the proxy on a busy machine.
const (
	renewDeadline = 10 * time.Second
	slack         = 2 * time.Second
)

// writesUnderALease checks that every write was sent within the renew deadline of the last successful Lease renewal.
func (s *testEnv) writesUnderALease() error {
	if s.leaseless {
		return nil
	}
	for _, r := range s.replicas {
		var renewed time.Time
		for _, x := range r.proxy.Exchanges() {
			if x.Resource == "leases" && x.Committed() {
				renewed = x.Sent
			}
			if faultproxy.IsWorkloadWrite(x.Request) && x.Sent.Sub(renewed) > renewDeadline+slack {
				return fmt.Errorf("written %v after the last renewal (I8): %s", x.Sent.Sub(renewed).Round(time.Millisecond), x)
			}
		}
	}
	return nil
}

func (s *testEnv) processesLive() error {
	var exits []string
	for _, r := range s.replicas {
		for _, l := range r.unexpectedExits() {
			exits = append(exits, r.name+": "+l.reason)
		}
	}
	if len(exits) > s.allowedExits {
		return fmt.Errorf("%d controller processes exited unexpectedly, want at most %d: %s", len(exits), s.allowedExits, strings.Join(exits, ", "))
	}
	return nil
}

func (s *testEnv) nothingPanicked() error {
	for _, r := range s.replicas {
		log, err := os.ReadFile(r.log)
		if err != nil {
			return err
		}
		for _, word := range []string{"panic:", "fatal error:", "DATA RACE"} {
			if bytes.Contains(log, []byte(word)) {
				return fmt.Errorf("%s in %s", word, r.log)
			}
		}
	}
	return nil
}

// rate returns the most requested resource in a period, and its average request rate. It ignores Leases, which are
// renewed on a timer, and Events, which are sent asynchronously.
func (s *testEnv) rate(from, to time.Time) (resource string, perSecond float64) {
	counts := map[string]int{}
	for _, x := range s.proxy.Exchanges() {
		if x.Sent.After(from) && x.Sent.Before(to) && x.Resource != "leases" && x.Resource != "events" {
			counts[x.Resource]++
		}
	}
	for r, n := range counts {
		if rate := float64(n) / to.Sub(from).Seconds(); rate > perSecond {
			resource, perSecond = r, rate
		}
	}
	return resource, perSecond
}

// checkRequestRate fails if the controller sent over one request per second for any resource since the given time, allowing a small burst.
func (s *testEnv) checkRequestRate(from time.Time) {
	s.t.Helper()
	const atFirst = 6
	lasted := time.Since(from)
	resource, perSecond := s.rate(from, time.Now())
	if n := perSecond * lasted.Seconds(); n > lasted.Seconds()+atFirst {
		s.fatalf("during an outage of %v, the controller sent %.0f requests for %s (I11)", lasted.Round(time.Second), n, resource)
	}
}

func (s *testEnv) list(into any) error {
	raw, err := s.cluster.tekton.Get().Namespace(s.ns).Resource(crds.ResourceTaskRuns).Do(s.ctx).Raw()
	if err != nil {
		return err
	}
	return json.Unmarshal(raw, into)
}
