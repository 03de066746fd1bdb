package operate

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"millrace/test/util/audit"
)

// leaders classifies the writes in the audit log by whether the writer held the Lease.
type leaders struct {
	led    int      // how many times a replica acquired the Lease
	held   int      // writes by the Lease holder
	before int      // writes before the first observed renewal, which cannot be classified
	others []string // writes by a replica that did not hold the Lease
}

// leadersOf replays Lease renewals and writes in time order. The replica that renewed the Lease last counts as its holder.
func leadersOf(renewals, writes []audit.Request) (l leaders) {
	all := slices.Concat(renewals, writes)
	slices.SortStableFunc(all, func(a, b audit.Request) int { return a.Received.Compare(b.Received) })
	holder := ""
	for _, r := range all {
		switch {
		case r.Resource == "leases":
			if r.Pod != holder {
				holder = r.Pod
				l.led++
			}
		case holder == "":
			l.before++
		case r.Pod == holder:
			l.held++
		default:
			l.others = append(l.others, fmt.Sprintf("%s wrote (%s %s %s) at %s, and %s has the Lease",
				r.Pod, r.Verb, r.Resource, r.Name, r.Received.Format("15:04:05.000"), holder))
		}
	}
	return l
}

// problems returns a message for each write by a replica that was not the leader. It also returns a message if the audit log has no write
// by a leader, so that an empty log cannot pass.
func (l leaders) problems() []string {
	wrong := slices.Clone(l.others)
	if l.led == 0 || l.held == 0 {
		wrong = append(wrong, fmt.Sprintf("incomplete audit log: %d Lease acquisitions, %d writes by a leader, %d earlier writes", l.led, l.held, l.before))
	}
	return wrong
}

func TestAuditLogCheckPassesOnlyIfWritesExistAndAllComeFromTheLeader(t *testing.T) {
	at := func(second int, pod, resource string) audit.Request {
		return audit.Request{Received: time.Unix(int64(second), 0), Pod: pod, Verb: "update", Resource: resource}
	}
	lease := func(second int, pod string) audit.Request { return at(second, pod, "leases") }
	write := func(second int, pod string) audit.Request { return at(second, pod, "pods") }
	for what, c := range map[string]struct {
		renewals, writes []audit.Request
		want             leaders
		wrong            int
	}{
		"empty audit log":       {wrong: 1},
		"no Lease renewals":     {writes: []audit.Request{write(1, "a")}, want: leaders{before: 1}, wrong: 1},
		"no writes":             {renewals: []audit.Request{lease(1, "a")}, want: leaders{led: 1}, wrong: 1},
		"write before a leader": {[]audit.Request{lease(2, "a")}, []audit.Request{write(1, "a")}, leaders{led: 1, before: 1}, 1},
		"one failover":          {[]audit.Request{lease(3, "b"), lease(1, "a")}, []audit.Request{write(4, "b"), write(2, "a")}, leaders{led: 2, held: 2}, 0},
		"leader returns":        {[]audit.Request{lease(1, "a"), lease(3, "b"), lease(5, "a")}, []audit.Request{write(6, "a")}, leaders{led: 3, held: 1}, 0},
		"two leaders at a time": {[]audit.Request{lease(1, "a"), lease(3, "b")}, []audit.Request{write(2, "a"), write(4, "a")}, leaders{led: 2, held: 1}, 1},
		"non-leader writes":     {[]audit.Request{lease(1, "a")}, []audit.Request{write(2, "b")}, leaders{led: 1}, 2},
	} {
		got := leadersOf(c.renewals, c.writes)
		if got.led != c.want.led || got.held != c.want.held || got.before != c.want.before {
			t.Errorf("%s: %+v, want %+v", what, got, c.want)
		}
		if wrong := got.problems(); len(wrong) != c.wrong {
			t.Errorf("%s: got problems %q, want %d", what, wrong, c.wrong)
		}
	}
}
