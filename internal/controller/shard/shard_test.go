package shard

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// twoShards assigns the first half of the namespace hashes to replica "a" and the second half to replica "b". It returns the Member for "a".
func twoShards(t *testing.T) (*fakeLeases, *Leases, *Member) {
	t.Helper()
	s := newFakeLeases()
	even := Division{Version: 1, Shares: []Share{{Shard: 0}, {Shard: 1, From: 1 << 63}}}
	s.setLease(t, DivisionLease, "b", map[string]string{assignmentsAnnotation: even.String()})
	s.setLease(t, leaseName(1), "b", map[string]string{rangeClaimAnnotation: Range{From: 1 << 63}.String()})
	l := NewLeases(s, Config{Shards: 1, Identity: "a", LeaseDuration: 15 * time.Second})
	hold(t, l)
	return s, l, NewMember(l, MemberConfig{Poll: time.Second, Settle: 15 * time.Second})
}

// tryStart makes up to the given number of attempts to claim a namespace range. It returns the range and whether the replica may start work.
func (m *Member) tryStart(t *testing.T, steps int) (r Range, ok bool) {
	t.Helper()
	for range steps {
		var err error
		if r, ok, _, err = m.tryClaimRange(t.Context()); err != nil {
			t.Fatal(err)
		}
		if ok {
			break
		}
	}
	return r, ok
}

// Guarantee 1: a running shard's Lease always has an annotation with the shard's namespace range. Here a stopping shard fails to remove
// the annotation, and then restarts with the same range. The next Lease renewal must keep the annotation.
func TestRestartedShardKeepsItsNamespaceRangeInItsLease(t *testing.T) {
	s, l, m := twoShards(t)
	half, ok := m.tryStart(t, 2)
	if !ok || half != (Range{To: 1 << 63}) {
		t.Fatalf("started work on %v: %v", half, ok)
	}
	s.refuse = true
	if err := m.releaseRangeClaim(t.Context(), &half); err == nil {
		t.Fatal("the release succeeded, want an error")
	}
	s.refuse = false
	if again, ok := m.tryStart(t, 3); !ok || again != half {
		t.Fatalf("started work on %v: %v", again, ok)
	}
	if err := l.Update(t.Context(), recordFor(l)); err != nil {
		t.Fatal(err)
	}
	if got := s.leases[leaseName(0)].Annotations[rangeClaimAnnotation]; got != half.String() {
		t.Errorf("working on %v, and the claim is %q", half, got)
	}
}

// Guarantee 1: a replica must not start work if another replica has taken over its Lease and claims the same range.
func TestShardDoesNotStartAfterLosingItsLease(t *testing.T) {
	s, _, m := twoShards(t)
	half, ok := m.tryStart(t, 2)
	if !ok {
		t.Fatal("did not start work")
	}
	s.setLease(t, leaseName(0), "c", map[string]string{rangeClaimAnnotation: half.String()})
	if _, ok := m.tryStart(t, 3); ok {
		t.Error("started work on what c claims")
	}
	if m.Ready() == nil {
		t.Error("ready without working on its assigned range")
	}
}

// Guarantee 1: a shard stops when its Lease no longer records its namespace range, because another replica could then take those namespaces.
func TestShardStopsWhenItsLeaseLosesTheNamespaceRangeAnnotation(t *testing.T) {
	for what, happens := range map[string]func(s *fakeLeases){
		"the Lease is deleted":  func(s *fakeLeases) { delete(s.leases, leaseName(0)) },
		"another has the Lease": func(s *fakeLeases) { s.setLease(t, leaseName(0), "c", nil) },
		"the claim is taken off": func(s *fakeLeases) {
			s.setLease(t, leaseName(0), "a", map[string]string{})
		},
	} {
		t.Run(what, func(t *testing.T) {
			s, l, m := twoShards(t)
			half, ok := m.tryStart(t, 2)
			if !ok {
				t.Fatal("did not start work")
			}
			ends := func() bool {
				v, err := l.listLeases(context.Background())
				if err != nil {
					t.Fatal(err)
				}
				return m.mustStopWork(v, half)
			}
			if ends() {
				t.Error("work stops although the claim is intact")
			}
			happens(s)
			if !ends() {
				t.Error("work continues without a claim")
			}
		})
	}
}

// An unsharded leader may stay active for days, so waiting shards must poll slowly and log only once.
func TestShardPollsSlowlyAfterErrorOrWhileUnshardedLeaderIsActive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, l, m := twoShardsWithLeaderLease(t)
		server := &failingLister{fakeLeases: s}
		l.client = server
		m.cfg.Weigh = func() (Weights, bool) { return nil, false }
		log := &logBuffer{}
		s.setLease(t, leaderLease, "old", nil)
		ctx, stop := context.WithCancel(log.newContext(t))
		ended := make(chan error, 1)
		began := make(chan Range, 1)
		go func() {
			ended <- m.Run(ctx, func(ctx context.Context, r Range) error { began <- r; <-ctx.Done(); return nil })
		}()
		if n := server.listsDuring(10 * time.Second); n < 10 || n > 11 || log.count("reconciles all namespaces") != 1 || !m.Led() {
			t.Errorf("%d lists in ten seconds beside a leader: want one a second; the log:\n%s", n, log)
		}
		server.failing.Store(true)
		if n := server.listsDuring(10 * time.Second); n != 10 || log.count(errRefused.Error()) != 1 ||
			!strings.Contains(m.Ready().Error(), errRefused.Error()) {
			t.Errorf("%d lists in ten seconds at a server that refuses, ready: %v; the log:\n%s", n, m.Ready(), log)
		}
		server.failing.Store(false)
		s.setLease(t, leaderLease, "", nil)
		if n := server.listsDuring(time.Second + m.cfg.Poll/2); n < 3 || len(began) != 1 {
			t.Errorf("%d lists, and work on %d shares has begun, when the leader has gone", n, len(began))
		}
		server.failing.Store(true)
		if server.listsDuring(10 * time.Second); log.count(errRefused.Error()) != 2 {
			t.Errorf("want a second list error once work has started; the log:\n%s", log)
		}
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
}
