//go:build e2e

package operate

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"millrace/internal/engine/placement"
	"millrace/test/util/audit"
)

// An auditRecorder collects the controller replicas' requests from the API server's audit log.
type auditRecorder struct {
	namespaces []string // the namespaces that contain test runs

	mu       sync.Mutex
	renewals []audit.Request // writes to the leader Lease
	writes   []audit.Request // writes in the test namespaces, excluding Events
	byTekton []audit.Request // writes by Tekton's controller in the test namespaces, excluding Events
	proxied  []audit.Request // requests that any user sent to a replica through pods/proxy
}

// newAuditRecorder follows the audit log until the test ends.
func newAuditRecorder(t *testing.T, c *cluster, namespaces ...string) *auditRecorder {
	t.Helper()
	w := &auditRecorder{namespaces: namespaces}
	tail, err := audit.FromNow(c.audit)
	must(t, err)
	ctx, cancel := context.WithCancel(context.WithoutCancel(t.Context()))
	done := make(chan error, 1)
	go func() { done <- tail.Follow(ctx, w.record) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	return w
}

// unanswered is the status code that the audit log records when a client disconnects before the response. The
// write may still have been applied.
const unanswered = 504

func (w *auditRecorder) record(r audit.Request) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if r.Resource == "pods/proxy" && r.Namespace == system {
		w.proxied = append(w.proxied, r)
	}
	if r.User != controller && r.User != tekton || (r.Code < 200 || r.Code > 299) && r.Code != unanswered {
		return
	}
	switch writes := r.IsWrite(); {
	case writes && r.Resource == "leases" && r.Namespace == system && r.Name == leaderLease:
		w.renewals = append(w.renewals, r)
	case !writes || !slices.Contains(w.namespaces, r.Namespace) || r.Resource == "events":
	case r.User == tekton:
		w.byTekton = append(w.byTekton, r)
	default:
		w.writes = append(w.writes, r)
	}
}

// creations counts the successful create requests in a namespace, by object name. A request has no logged outcome if the controller
// was killed during it. If all requests for an object have no outcome, the object's count is 1.
func (w *auditRecorder) creations(ns, resource string) map[string]int {
	w.mu.Lock()
	defer w.mu.Unlock()
	counts, unsure := map[string]int{}, map[string]bool{}
	for _, r := range slices.Concat(w.writes, w.byTekton) {
		switch {
		case r.Verb != "create" || r.Resource != resource || r.Namespace != ns:
		case r.Code == unanswered:
			unsure[r.Name] = true
		default:
			counts[r.Name]++
		}
	}
	for name := range unsure {
		counts[name] = max(counts[name], 1)
	}
	return counts
}

// writersOf returns the controllers that wrote to a run or its pod, in chronological order. Consecutive writes by one controller give one entry.
func (w *auditRecorder) writersOf(ns, run string) (users []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	all := slices.Concat(w.writes, w.byTekton)
	slices.SortStableFunc(all, func(a, b audit.Request) int { return a.Received.Compare(b.Received) })
	for _, r := range all {
		if r.Namespace == ns && (r.Name == run || r.Name == run+"-pod") {
			users = append(users, r.User)
		}
	}
	return slices.Compact(users)
}

// tektonsWritesAfterTakeover returns Tekton's writes to a run, its children, pods, PVCs and assistants, between Millrace's first and last
// writes of the run's status.
func (w *auditRecorder) tektonsWritesAfterTakeover(ns, run string) []audit.Request {
	w.mu.Lock()
	defer w.mu.Unlock()
	own := slices.DeleteFunc(slices.Clone(w.writes), func(r audit.Request) bool {
		return r.Namespace != ns || r.Name != run || !strings.HasSuffix(r.Resource, "/status")
	})
	names := []string{run, placement.AssistantName(run, ""), placement.AssistantName(run, "files")}
	return slices.DeleteFunc(slices.Clone(w.byTekton), func(r audit.Request) bool {
		return len(own) == 0 || r.Namespace != ns || r.Received.Before(own[0].Received) || r.Received.After(own[len(own)-1].Received) ||
			!slices.ContainsFunc(names, func(name string) bool { return strings.HasPrefix(r.Name+"-", name+"-") })
	})
}

// next finds the new leader, which is the first eligible pod to renew the Lease and then write after the given time. It returns that
// renewal and write, and whether the audit log contains both yet. A renewal is not enough, because a killed leader's last one may arrive late.
func (w *auditRecorder) next(after time.Time, eligible func(pod string) bool) (renewal, write audit.Request, both bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, write := range w.writes {
		if !write.Received.After(after) || !eligible(write.Pod) {
			continue
		}
		renewal, held := first(w.renewals, after, func(pod string) bool { return pod == write.Pod })
		if held && renewal.Received.Before(write.Received) {
			return renewal, write, true
		}
	}
	return renewal, write, false
}

func first(of []audit.Request, after time.Time, eligible func(pod string) bool) (found audit.Request, is bool) {
	for _, r := range slices.Backward(of) {
		switch {
		case r.Received.Before(after.Add(-time.Minute)):
			return found, is // stop searching backwards: the log is chronological, so the remaining entries are too old
		case r.Received.After(after) && eligible(r.Pod) && (!is || r.Received.Before(found.Received)):
			found, is = r, true
		}
	}
	return found, is
}

func TestLateRequestOfAKilledLeaderDoesNotHideTheNextLeader(t *testing.T) {
	killed := time.Now()
	by := func(pod string, after time.Duration) audit.Request {
		return audit.Request{Pod: pod, Received: killed.Add(after)}
	}
	for name, w := range map[string]*auditRecorder{
		"renewal": {renewals: []audit.Request{by("old", time.Second), by("new", 16*time.Second)}},
		"write":   {renewals: []audit.Request{by("new", 16*time.Second)}, writes: []audit.Request{by("old", time.Second)}},
	} {
		anyPod := func(string) bool { return true }
		if _, _, both := w.next(killed, anyPod); both {
			t.Errorf("late %s: found a leader that has not written", name)
		}
		w.writes = append(w.writes, by("new", 21*time.Second))
		if renewal, write, _ := w.next(killed, anyPod); renewal.Pod != "new" || write.Received.Sub(killed) != 21*time.Second {
			t.Errorf("late %s: got the renewal %+v and the write %+v", name, renewal, write)
		}
	}
}

// checkOnlyLeaderWrote fails the test if a replica wrote to an object in a test namespace while another replica held the Lease.
func (w *auditRecorder) checkOnlyLeaderWrote(t *testing.T) {
	t.Helper()
	w.mu.Lock()
	l := leadersOf(w.renewals, w.writes)
	w.mu.Unlock()
	for _, each := range l.problems() {
		t.Error(each)
	}
	logf("writes for runs: %d by the leader, %d by other replicas, %d before a leader was seen; %d failovers", l.held, len(l.others), l.before, max(l.led-1, 0))
}

// ownersSince returns, for each namespace, the replicas that have written to it since the given time.
func (w *auditRecorder) ownersSince(from time.Time) audit.Owners {
	w.mu.Lock()
	defer w.mu.Unlock()
	before := func(r audit.Request) bool { return r.Received.Before(from) }
	return audit.OwnersOf(slices.DeleteFunc(slices.Clone(w.writes), before), func(r audit.Request) string { return r.Pod })
}

// proxiedSince returns the targets of the pods/proxy requests since the given time, in order. Each target has the form http:POD:PORT.
func (w *auditRecorder) proxiedSince(from time.Time) (names []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, r := range w.proxied {
		if !r.Received.Before(from) {
			names = append(names, r.Name)
		}
	}
	return names
}
