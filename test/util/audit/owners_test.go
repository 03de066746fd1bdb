package audit

import (
	"slices"
	"testing"
	"time"
)

func TestOwnersShowMovesAndTwoReplicasWritingInOneNamespace(t *testing.T) {
	at := func(second int, ns, pod string) Request {
		return Request{Received: time.Unix(int64(second), 0), Namespace: ns, Pod: pod}
	}
	for name, test := range map[string]struct {
		writes   []Request
		problems [3]int // the expected number of problems when maxMoves is 0, 1 and 2
		moves    int
		replicas []string
	}{
		"empty audit log":    {problems: [3]int{2, 2, 2}},
		"idle namespace":     {[]Request{at(1, "ci", "a")}, [3]int{1, 1, 1}, 0, []string{"a"}},
		"one owner each":     {[]Request{at(1, "ci", "a"), at(2, "web", "b"), at(3, "ci", "a")}, [3]int{0, 0, 0}, 0, []string{"a", "b"}},
		"one move":           {[]Request{at(1, "web", "b"), at(2, "ci", "b"), at(1, "ci", "a")}, [3]int{1, 0, 0}, 1, []string{"a", "b"}},
		"two moves":          {[]Request{at(1, "ci", "a"), at(2, "ci", "b"), at(3, "ci", "c"), at(1, "web", "c")}, [3]int{1, 1, 0}, 2, []string{"a", "b", "c"}},
		"two owners at once": {[]Request{at(1, "ci", "a"), at(2, "ci", "b"), at(3, "ci", "a"), at(1, "web", "c")}, [3]int{1, 1, 1}, 2, []string{"a", "b", "c"}},
	} {
		owners := OwnersOf(test.writes, func(r Request) string { return r.Pod })
		for maxMoves, want := range test.problems {
			if got := owners.Problems([]string{"ci", "web"}, maxMoves); len(got) != want {
				t.Errorf("%s, with at most %d moves: got the problems %q, want %d", name, maxMoves, got, want)
			}
		}
		if owners.Moves() != test.moves || !slices.Equal(owners.Replicas(), test.replicas) {
			t.Errorf("%s: got %d moves among %q, want %d among %q", name, owners.Moves(), owners.Replicas(), test.moves, test.replicas)
		}
	}
}
