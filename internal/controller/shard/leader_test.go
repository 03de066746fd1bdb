package shard

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const leaderLease = "leader"

// twoShardsWithLeaderLease is like twoShards, but replica "a" also checks whether an unsharded controller holds the leader election Lease.
func twoShardsWithLeaderLease(t *testing.T) (*fakeLeases, *Leases, *Member) {
	t.Helper()
	s, l, m := twoShards(t)
	l.cfg.Leader = leaderLease
	return s, l, m
}

func TestShardWaitsWhileUnshardedLeaderHoldsItsLease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, _, m := twoShardsWithLeaderLease(t)
		s.setLease(t, leaderLease, "old", nil)
		if r, ok := m.tryStart(t, 3); ok {
			t.Fatalf("started work on %v", r)
		}
		if claim := s.leases[leaseName(0)].Annotations[rangeClaimAnnotation]; claim != "" || !m.Led() || m.Ready() != nil {
			t.Errorf("claims %q, waits for a leader: %v, ready: %v", claim, m.Led(), m.Ready())
		}
		time.Sleep(14 * time.Second)
		s.setLease(t, leaderLease, "old", nil) // The leader renews its Lease.
		time.Sleep(14 * time.Second)
		if _, ok := m.tryStart(t, 3); ok {
			t.Error("started work, though the Lease was renewed 14 seconds ago")
		}
		time.Sleep(15 * time.Second)
		if _, ok := m.tryStart(t, 3); !ok || m.Led() {
			t.Error("did not start work after the leader Lease expired")
		}
	})
}

// If the leader Lease names this replica as its holder, the Lease is left over from before a restart. It must not keep the shard from starting.
func TestShardIgnoresLeaderLeaseThatIsReleasedOrHeldByItself(t *testing.T) {
	for _, holder := range []string{"", "a"} {
		s, _, m := twoShardsWithLeaderLease(t)
		s.setLease(t, leaderLease, holder, nil)
		if _, ok := m.tryStart(t, 2); !ok {
			t.Errorf("%q holds it: did not start work", holder)
		}
	}
}

// An unsharded controller becomes leader after the shard has claimed its namespaces but before it starts reconciling. The shard must not start.
func TestShardDoesNotStartIfUnshardedControllerBecomesLeaderDuringStartup(t *testing.T) {
	s, _, m := twoShardsWithLeaderLease(t)
	if _, ok, again, err := m.tryClaimRange(t.Context()); ok || !again || err != nil {
		t.Fatalf("the first step was not to claim: %v %v %v", ok, again, err)
	}
	s.setLease(t, leaderLease, "new", nil)
	if _, ok := m.tryStart(t, 3); ok {
		t.Error("started work without rereading the leader Lease")
	}
}

func TestShardWaitsWhenLeaderLeaseIsUnreadable(t *testing.T) {
	_, l, m := twoShardsWithLeaderLease(t)
	l.client = unreadableLeaderLease{l.client.(*fakeLeases)}
	for range 3 {
		if _, ok, _, err := m.tryClaimRange(t.Context()); ok || !errors.Is(err, errRefused) {
			t.Errorf("started work: %v, %v", ok, err)
		}
	}
}

// unreadableLeaderLease fails every Get of the leader Lease.
type unreadableLeaderLease struct{ *fakeLeases }

func (b unreadableLeaderLease) Get(ctx context.Context, name string, o metav1.GetOptions) (*coordinationv1.Lease, error) {
	if name == leaderLease {
		return nil, errRefused
	}
	return b.fakeLeases.Get(ctx, name, o)
}

// A leader that runs without sharding waits until all shards release their namespaces. It ignores a shard Lease that names the leader
// itself as the holder, because such a Lease is left over from before a restart.
func TestUnshardedLeaderWaitsUntilShardsReleaseTheirNamespaces(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFakeLeases()
		s.setLease(t, leaseName(0), "a", map[string]string{rangeClaimAnnotation: Range{}.String()})
		began := time.Now()
		l := NewLeader(NewLeases(s, Config{Identity: "a", LeaseDuration: 15 * time.Second}), time.Second)
		if err := l.AwaitUnclaimed(t.Context()); err != nil || time.Since(began) > 0 {
			t.Errorf("its own: after %v: %v", time.Since(began), err)
		}
		s.setLease(t, leaseName(1), "b", map[string]string{rangeClaimAnnotation: Range{From: 1}.String()})
		ended, end := context.WithTimeout(t.Context(), 10*time.Second)
		defer end()
		if err := l.AwaitUnclaimed(ended); !errors.Is(err, context.DeadlineExceeded) || l.Ready() != nil {
			t.Errorf("while b claims a part: %v", err)
		}
		time.AfterFunc(time.Second, func() { s.setLease(t, leaseName(1), "b", nil) })
		began = time.Now()
		if err := l.AwaitUnclaimed(t.Context()); err != nil || time.Since(began) > 2*time.Second {
			t.Errorf("b has ended: after %v: %v", time.Since(began), err)
		}
	})
}

// A replica that holds a shard Lease is not ready until it is assigned namespaces. This makes a rolling update wait for the assignment.
func TestShardWithoutNamespaceRangeIsNotReady(t *testing.T) {
	s, _, m := twoShards(t)
	s.setLease(t, DivisionLease, "b", map[string]string{assignmentsAnnotation: Division{Version: 2, Shares: []Share{{Shard: 1}}}.String()})
	if _, ok := m.tryStart(t, 2); ok || m.Ready() == nil {
		t.Errorf("started work: %v, ready: %v", ok, m.Ready())
	}
}

// failingLister counts List calls, and fails them while failing is true.
type failingLister struct {
	*fakeLeases

	failing atomic.Bool
	lists   atomic.Int64
}

func (k *failingLister) List(ctx context.Context, o metav1.ListOptions) (*coordinationv1.LeaseList, error) {
	k.lists.Add(1)
	if k.failing.Load() {
		return nil, errRefused
	}
	return k.fakeLeases.List(ctx, o)
}

// listsDuring sleeps for d and returns the number of List calls made in that time.
func (k *failingLister) listsDuring(d time.Duration) int64 {
	synctest.Wait()
	n := k.lists.Load()
	time.Sleep(d)
	synctest.Wait()
	return k.lists.Load() - n
}

// If the controller's image is upgraded before its RBAC Role is, the leader may lack permission to list Leases.
func TestLeaderReportsNotReadyAndBacksOffWhileListingLeasesFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := &logBuffer{}
		server := &failingLister{fakeLeases: newFakeLeases()}
		server.failing.Store(true)
		server.setLease(t, leaseName(1), "b", map[string]string{rangeClaimAnnotation: Range{}.String()})
		l := NewLeader(NewLeases(server, Config{Identity: "a", LeaseDuration: 15 * time.Second}), time.Second/2)
		if err := l.Ready(); err != nil {
			t.Errorf("before it leads: %v", err)
		}
		begun := make(chan error, 1)
		go func() { begun <- l.AwaitUnclaimed(log.newContext(t)) }()
		if n := server.listsDuring(10 * time.Minute); n < 120 || n > 124 {
			t.Errorf("%d lists in ten minutes: want one in 5 s", n)
		}
		if err := l.Ready(); !errors.Is(err, errRefused) || log.count(errRefused.Error()) != 1 {
			t.Errorf("ready: %v; the log:\n%s", err, log)
		}
		server.failing.Store(false)
		time.Sleep(maxListBackoff)
		synctest.Wait()
		if err := l.Ready(); err != nil || log.count("millrace-shard-1, which b holds") != 1 {
			t.Errorf("while it waits for b: %v; the log:\n%s", err, log)
		}
		if n := server.listsDuring(10 * time.Second); n != 20 {
			t.Errorf("%d lists in ten seconds while it waits for b: want 20", n)
		}
		server.failing.Store(true)
		time.Sleep(10 * time.Second)
		server.failing.Store(false)
		server.setLease(t, leaseName(1), "", nil)
		if err := <-begun; err != nil || l.Ready() != nil || log.count("\n") != 3 {
			t.Errorf("in the end: %v, ready: %v; the log, of which three lines are wanted:\n%s", err, l.Ready(), log)
		}
	})
}
