package operate

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"millrace/test/util/audit"
)

// ownerHistory maps each namespace to the sequence of replicas that wrote in it, according to the audit log.
type ownerHistory map[string][]string

func ownersOf(writes []audit.Request) ownerHistory {
	h := ownerHistory{}
	byTime := func(a, b audit.Request) int { return a.Received.Compare(b.Received) }
	for _, r := range slices.SortedStableFunc(slices.Values(writes), byTime) {
		if turns := h[r.Namespace]; len(turns) == 0 || turns[len(turns)-1] != r.Pod {
			h[r.Namespace] = append(turns, r.Pod)
		}
	}
	return h
}

// replicas returns the sorted names of the replicas that wrote in any namespace.
func (h ownerHistory) replicas() []string {
	all := slices.Concat(slices.Collect(maps.Values(h))...)
	slices.Sort(all)
	return slices.Compact(all)
}

// moves counts how many times a namespace moved from one replica to another.
func (h ownerHistory) moves() (n int) {
	for _, turns := range h {
		n += len(turns) - 1
	}
	return n
}

// problems checks the writes made during resharding. It reports each namespace that had no writes, or in which
// replica A wrote again after replica B took over, which means that both replicas owned the namespace at once.
func (h ownerHistory) problems(namespaces []string) (wrong []string) {
	for _, ns := range namespaces {
		turns := h[ns]
		if len(turns) == 0 {
			wrong = append(wrong, fmt.Sprintf("the audit log shows no write in %s", ns))
		}
		if len(slices.Compact(slices.Sorted(slices.Values(turns)))) != len(turns) {
			wrong = append(wrong, fmt.Sprintf("%s returned to an earlier replica: %q", ns, turns))
		}
	}
	return wrong
}

// steadyStateProblems reports each namespace that did not have exactly one writing replica. Use it while shard assignments are stable.
func (h ownerHistory) steadyStateProblems(namespaces []string) []string {
	wrong := h.problems(namespaces)
	for _, ns := range namespaces {
		if turns := h[ns]; len(turns) > 1 {
			wrong = append(wrong, fmt.Sprintf("%s moved between replicas although no shard assignment changed: %q", ns, turns))
		}
	}
	return wrong
}

func TestAuditCheckDetectsTwoReplicasWritingInOneNamespace(t *testing.T) {
	at := func(second int, ns, pod string) audit.Request {
		return audit.Request{Received: time.Unix(int64(second), 0), Namespace: ns, Pod: pod}
	}
	for what, c := range map[string]struct {
		writes         []audit.Request
		wrong, divided int // the expected number of problems during resharding, and with stable shards
		moves          int
		replicas       []string
	}{
		"empty audit log":    {wrong: 2, divided: 2},
		"idle namespace":     {[]audit.Request{at(1, "ci", "a")}, 1, 1, 0, []string{"a"}},
		"one owner each":     {[]audit.Request{at(1, "ci", "a"), at(2, "web", "b"), at(3, "ci", "a")}, 0, 0, 0, []string{"a", "b"}},
		"one move":           {[]audit.Request{at(1, "web", "b"), at(2, "ci", "b"), at(1, "ci", "a")}, 0, 1, 1, []string{"a", "b"}},
		"two moves":          {[]audit.Request{at(1, "ci", "a"), at(2, "ci", "b"), at(3, "ci", "c"), at(1, "web", "c")}, 0, 1, 2, []string{"a", "b", "c"}},
		"two owners at once": {[]audit.Request{at(1, "ci", "a"), at(2, "ci", "b"), at(3, "ci", "a"), at(1, "web", "c")}, 1, 2, 2, []string{"a", "b", "c"}},
	} {
		h := ownersOf(c.writes)
		namespaces := []string{"ci", "web"}
		if wrong, divided := h.problems(namespaces), h.steadyStateProblems(namespaces); len(wrong) != c.wrong || len(divided) != c.divided {
			t.Errorf("%s: got problems %q and %q, want %d and %d", what, wrong, divided, c.wrong, c.divided)
		}
		if h.moves() != c.moves || !slices.Equal(h.replicas(), c.replicas) {
			t.Errorf("%s: got %d moves among %q, want %d among %q", what, h.moves(), h.replicas(), c.moves, c.replicas)
		}
	}
}
