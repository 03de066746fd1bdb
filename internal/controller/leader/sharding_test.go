package leader

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"millrace/internal/controller/config"
	"millrace/internal/controller/shard"
	"millrace/test/util/race"
)

// A fakeCluster holds the Leases that several replicas share. It fails the test if two replicas work on the same namespace.
type fakeCluster struct {
	t   *testing.T
	cfg config.Config
	all []*replica // every replica that the test has created

	mu      sync.Mutex
	leases  map[string]*coordinationv1.Lease
	version int
	at      map[string]shard.Range // the namespace range that each replica is working on
	begun   map[string]int
	weights shard.Weights
}

// withCluster runs test under synctest's fake clock, with a cluster configured for the given number of shards.
// Afterwards it shuts down the remaining replicas.
func withCluster(t *testing.T, shards int, test func(w *fakeCluster)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w := &fakeCluster{t: t, cfg: defaultConfig(t), leases: map[string]*coordinationv1.Lease{},
			at: map[string]shard.Range{}, begun: map[string]int{}, weights: shard.Weights{}}
		w.cfg.Shards = shards
		for i := range 200 {
			w.weights[shard.Hash(fmt.Sprintf("team-%d", i))] = 1 << 20
		}
		test(w)
		w.leaveAll()
	})
}

// leaveAll shuts the replicas down one after another.
func (w *fakeCluster) leaveAll() {
	for _, m := range w.all {
		m.leave()
	}
}

// active returns the namespace range of each replica that is working.
func (w *fakeCluster) active() map[string]shard.Range {
	w.mu.Lock()
	defer w.mu.Unlock()
	return maps.Clone(w.at)
}

type replica struct {
	*fakeCluster

	name  string
	gone  chan struct{} // closed when the replica has exited
	stop  context.CancelFunc
	drain time.Duration // how long the replica's workers take to stop

	member      *shard.Member // nil for a replica that uses leader election instead of sharding
	err         error         // the error that Run returned
	partitioned bool          // the replica cannot reach the API server
	crashed     bool          // the replica has crashed, so its remaining actions are ignored
}

// join starts a sharded replica whose workers stop without delay.
func (w *fakeCluster) join(name string) *replica { return w.joinSlow(name, 0) }

func (w *fakeCluster) joinAll(names ...string) (joined []*replica) {
	for _, name := range names {
		joined = append(joined, w.join(name))
	}
	return joined
}

func (w *fakeCluster) joinSlow(name string, drain time.Duration) *replica {
	m, ctx := w.newReplica(name, drain)
	leases := shard.NewLeases(&leaseClient{m: m}, shard.Config{Shards: w.cfg.Shards, Identity: name, LeaseDuration: w.cfg.LeaseDuration, Leader: LeaseName})
	m.member = shard.NewMember(leases, shard.MemberConfig{Poll: w.cfg.RetryPeriod, Settle: w.cfg.LeaseDuration, Weigh: m.weigh})
	m.start(ctx, leases, func(ctx context.Context) error { return m.member.Run(ctx, m.work) })
	return m
}

// joinToLead starts a replica that uses leader election instead of sharding.
func (w *fakeCluster) joinToLead(name string, drain time.Duration) *replica {
	m, ctx := w.newReplica(name, drain)
	leases := shard.NewLeases(&leaseClient{m: m}, shard.Config{Identity: name, LeaseDuration: w.cfg.LeaseDuration})
	lock := &resourcelock.LeaseLock{
		LeaseMeta: metav1.ObjectMeta{Name: LeaseName}, Client: leaseGetter{&leaseClient{m: m}},
		LockConfig: resourcelock.ResourceLockConfig{Identity: name},
	}
	work := AfterShards(shard.NewLeader(leases, w.cfg.RetryPeriod/2).AwaitUnclaimed, func(ctx context.Context) error { return m.work(ctx, shard.Range{}) })
	m.start(ctx, lock, UnlessStopped(ctx, work))
	return m
}

// newReplica returns an unstarted replica and the context that its stop function cancels.
func (w *fakeCluster) newReplica(name string, drain time.Duration) (m *replica, ctx context.Context) {
	ctx, stop := context.WithCancel(w.t.Context())
	m = &replica{fakeCluster: w, name: name, gone: make(chan struct{}), stop: stop, drain: drain}
	w.all = append(w.all, m)
	return m, ctx
}

func (m *replica) start(ctx context.Context, lock resourcelock.Interface, work func(context.Context) error) {
	cfg := m.cfg
	go func() {
		defer close(m.gone)
		m.err = Run(ctx, timingOf(cfg), lock, work, func(error) { m.markIdle() })
	}()
}

// work marks the namespace range as active until ctx is cancelled and the simulated workers have drained.
func (m *replica) work(ctx context.Context, r shard.Range) error {
	m.markActive(r)
	<-ctx.Done()
	if errors.Is(context.Cause(ctx), errLeaseLost) {
		m.markIdle()
		return nil
	}
	time.Sleep(m.drain)
	m.markIdle()
	return nil
}

func (m *replica) markActive(r shard.Range) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.crashed {
		return
	}
	for other, o := range m.at {
		if other != m.name && o.Overlaps(r) {
			m.t.Errorf("%s begins on %v while %s works on %v", m.name, r, other, o)
		}
	}
	m.at[m.name] = r
	m.begun[m.name]++
}

func (m *replica) markIdle() {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.at, m.name)
}

func (m *replica) weigh() (shard.Weights, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	at, begun := m.at[m.name]
	if !begun {
		return nil, false // A real replica cannot report its load per namespace until its caches have synced.
	}
	mine := shard.Weights{}
	for hash, bytes := range m.weights {
		if at.Holds(hash) {
			mine[hash] = bytes
		}
	}
	return mine, true
}

// crash stops the replica without releasing its Lease.
func (m *replica) crash() {
	m.mu.Lock()
	m.crashed, m.partitioned = true, true
	delete(m.at, m.name)
	m.mu.Unlock()
	m.stop()
}

// leave shuts the replica down gracefully, as SIGTERM does, and waits for it to exit.
func (m *replica) leave() {
	m.stop()
	<-m.gone
}

func (m *replica) reachable(yes bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.partitioned = !yes
}

// wantActive checks that exactly these replicas are working, and that they split all namespaces about evenly.
func (w *fakeCluster) wantActive(among ...string) {
	w.t.Helper()
	w.wantActiveWithin(0.25, among...) // An imbalance below 25% does not trigger a rebalance.
}

func (w *fakeCluster) wantActiveWithin(tolerance float64, among ...string) {
	w.t.Helper()
	w.mu.Lock()
	defer w.mu.Unlock()
	if got := slices.Sorted(maps.Keys(w.at)); !slices.Equal(got, among) {
		w.t.Errorf("active replicas are %v: want %v", got, among)
	}
	total, mean := 0.0, float64(len(w.weights))/float64(len(among))
	for name, r := range w.at {
		total += r.Fraction()
		n := 0
		for hash := range w.weights {
			if r.Holds(hash) {
				n++
			}
		}
		if float64(n) > mean*(1+tolerance)+2 {
			w.t.Errorf("%s has %d of %d namespaces, and there are %d replicas", name, n, len(w.weights), len(among))
		}
	}
	if total < 0.999999 || total > 1.000001 {
		w.t.Errorf("%.6f of everything is worked on: %v", total, w.at)
	}
}

// leaseClient is one replica's client for the fake cluster's Leases.
type leaseClient struct {
	coordination.LeaseInterface

	m *replica
}

// leaseGetter returns the same Lease client for every namespace.
type leaseGetter struct{ *leaseClient }

func (g leaseGetter) Leases(string) coordination.LeaseInterface { return g.leaseClient }

// request runs do atomically, or fails if the replica is partitioned from the API server.
func (l *leaseClient) request(do func() error) error {
	l.m.mu.Lock()
	defer l.m.mu.Unlock()
	if l.m.partitioned {
		return errors.New("no route to host")
	}
	return do()
}

func (l *leaseClient) put(lease *coordinationv1.Lease) *coordinationv1.Lease {
	l.m.version++
	lease = lease.DeepCopy()
	lease.ResourceVersion = strconv.Itoa(l.m.version)
	l.m.leases[lease.Name] = lease
	return lease.DeepCopy()
}

func (l *leaseClient) Create(_ context.Context, lease *coordinationv1.Lease, _ metav1.CreateOptions) (made *coordinationv1.Lease, err error) {
	return made, l.request(func() error {
		if l.m.leases[lease.Name] != nil {
			return apierrors.NewAlreadyExists(schema.GroupResource{Resource: "leases"}, lease.Name)
		}
		made = l.put(lease)
		return nil
	})
}

func (l *leaseClient) Update(_ context.Context, lease *coordinationv1.Lease, _ metav1.UpdateOptions) (made *coordinationv1.Lease, err error) {
	return made, l.request(func() error {
		if there := l.m.leases[lease.Name]; there == nil || there.ResourceVersion != lease.ResourceVersion {
			return apierrors.NewConflict(schema.GroupResource{Resource: "leases"}, lease.Name, errors.New("it has changed"))
		}
		made = l.put(lease)
		return nil
	})
}

func (l *leaseClient) Get(_ context.Context, name string, _ metav1.GetOptions) (found *coordinationv1.Lease, err error) {
	return found, l.request(func() error {
		if found = l.m.leases[name].DeepCopy(); found == nil {
			return apierrors.NewNotFound(schema.GroupResource{Resource: "leases"}, name)
		}
		return nil
	})
}

func (l *leaseClient) List(_ context.Context, o metav1.ListOptions) (list *coordinationv1.LeaseList, err error) {
	asked, err := labels.Parse(o.LabelSelector)
	if err != nil {
		return nil, err
	}
	return list, l.request(func() error {
		list = &coordinationv1.LeaseList{}
		for _, lease := range l.m.leases {
			if asked.Matches(labels.Set(lease.Labels)) {
				list.Items = append(list.Items, *lease.DeepCopy())
			}
		}
		return nil
	})
}

// Watch fails, so that the replicas only poll.
func (*leaseClient) Watch(context.Context, metav1.ListOptions) (watch.Interface, error) {
	return nil, errors.ErrUnsupported
}

func TestJoiningReplicaGetsANamespaceRange(t *testing.T) {
	withCluster(t, 4, func(w *fakeCluster) {
		w.join("a")
		time.Sleep(10 * time.Second)
		w.wantActive("a")
		w.join("b")
		time.Sleep(time.Minute)
		w.wantActive("a", "b")
		w.joinAll("c", "d")
		time.Sleep(time.Minute)
		w.wantActive("a", "b", "c", "d")
		w.leaveAll()
		w.wantAllReleased()
	})
}

// wantIdle checks that no replica is working.
func (w *fakeCluster) wantIdle() {
	w.t.Helper()
	if at := w.active(); len(at) > 0 {
		w.t.Errorf("unexpected active replicas: %v", at)
	}
}

// wantAllReleased checks that no replica is working and that every shard Lease was released.
func (w *fakeCluster) wantAllReleased() {
	w.t.Helper()
	w.wantIdle()
	w.mu.Lock()
	defer w.mu.Unlock()
	for name, lease := range w.leases {
		if strings.HasPrefix(name, "millrace-shard-") &&
			(lease.Spec.HolderIdentity == nil || *lease.Spec.HolderIdentity != "" || lease.Annotations["millrace/claim"] != "") {
			t := lease.Annotations["millrace/claim"]
			w.t.Errorf("%s was not released: %v, claim %q", name, lease.Spec.HolderIdentity, t)
		}
	}
}

// Guarantee 5: a standby replica inherits the namespace range of a stopped one, without disturbing the other shards.
func TestStandbyTakesOverTheNamespacesOfAStoppedReplica(t *testing.T) {
	withCluster(t, 2, func(w *fakeCluster) {
		a := w.join("a")
		w.join("b")
		time.Sleep(time.Minute)
		w.join("c")
		time.Sleep(time.Minute)
		w.wantActive("a", "b")
		before := w.begun["b"]
		a.leave()
		time.Sleep(5 * time.Second)
		w.wantActive("b", "c")
		if w.begun["b"] != before {
			t.Error("b restarted its work although c only replaced a")
		}
	})
}

func TestRemainingReplicasTakeOverTheNamespacesOfAStoppedReplica(t *testing.T) {
	withCluster(t, 4, func(w *fakeCluster) {
		b := w.joinAll("a", "b", "c")[1]
		time.Sleep(time.Minute)
		w.wantActive("a", "b", "c")
		b.leave()
		time.Sleep(w.cfg.LeaseDuration + 5*time.Second)
		w.wantActive("a", "c")
	})
}

func TestNamespacesOfACrashedReplicaAreReassignedAfterItsLeaseExpires(t *testing.T) {
	withCluster(t, 4, func(w *fakeCluster) {
		a := w.join("a")
		w.join("b")
		time.Sleep(time.Minute)
		w.wantActive("a", "b")
		crashed := time.Now()
		a.crash()
		for at := w.active(); len(at) != 1 || !at["b"].Everything(); at = w.active() {
			time.Sleep(time.Second)
		}
		if took := time.Since(crashed); took > 20*time.Second {
			t.Errorf("it took %v: want 20s at most", took)
		}
	})
}

// A restarted container has the same pod name, so it reclaims its Lease and namespace range.
func TestRestartedReplicaKeepsItsNamespaces(t *testing.T) {
	withCluster(t, 2, func(w *fakeCluster) {
		a := w.join("a")
		w.join("b")
		time.Sleep(time.Minute)
		a.crash()
		<-a.gone
		before := w.begun["b"]
		w.join("a")
		time.Sleep(3 * time.Second)
		w.wantActive("a", "b")
		if w.begun["b"] != before {
			t.Error("b restarted its work")
		}
	})
}

// Guarantee 2: a shard that cannot renew its Lease stops before another replica takes over. markActive detects any overlap.
func TestPartitionedReplicaStopsBeforeItsNamespacesAreReassigned(t *testing.T) {
	withCluster(t, 4, func(w *fakeCluster) {
		a := w.join("a")
		w.join("b")
		time.Sleep(time.Minute)
		a.reachable(false)
		partitioned := time.Now()
		<-a.gone
		if took := time.Since(partitioned); !errors.Is(a.err, errLeaseLost) || took > w.cfg.RenewDeadline+w.cfg.RenewDeadline/2+releaseTimeout {
			t.Errorf("it ended after %v: %v", took, a.err)
		}
		time.Sleep(w.cfg.LeaseDuration)
		w.wantActive("b")
	})
}

func TestNewReplicaTakesOverNamespacesOnlyAfterTheOldOwnersWorkersStop(t *testing.T) {
	withCluster(t, 4, func(w *fakeCluster) {
		w.joinSlow("a", 25*time.Second)
		time.Sleep(10 * time.Second)
		w.join("b")
		time.Sleep(w.cfg.LeaseDuration + 10*time.Second)
		if _, begun := w.active()["b"]; begun {
			t.Error("b has begun, and a has not ended")
		}
		time.Sleep(30 * time.Second)
		w.wantActive("a", "b")
		// Load figures are missing for namespaces that are moving between shards. The missing figures must not trigger a second rebalance.
		time.Sleep(5 * time.Minute)
		w.wantActive("a", "b")
		if w.begun["a"] != 2 || w.begun["b"] != 1 {
			t.Errorf("work started %v times, want twice on a and once on b", w.begun)
		}
	})
}

// During a rollout that raises the shard count, old replicas must see the Leases of the additional shards.
func TestOldReplicasDetectNewShardsWhenARolloutRaisesTheShardCount(t *testing.T) {
	withCluster(t, 1, func(w *fakeCluster) {
		w.join("a")
		time.Sleep(10 * time.Second)
		w.cfg.Shards = 8
		w.joinAll("b", "c")
		time.Sleep(time.Minute)
		w.wantActive("a", "b", "c")
	})
}

func TestShardsRebalanceWhenTheLoadPerNamespaceChanges(t *testing.T) {
	withCluster(t, 2, func(w *fakeCluster) {
		heavy := shard.Weights{}
		for i := range 200 {
			heavy[shard.Hash(fmt.Sprintf("bench-%03d", i))] = 1 << 20 // Similar names have nearby hashes.
		}
		w.weights = shard.Weights{}
		w.joinAll("a", "b")
		time.Sleep(time.Minute)
		w.mu.Lock()
		w.weights = heavy
		w.mu.Unlock()
		time.Sleep(time.Minute)
		w.wantActiveWithin(0.02, "a", "b")
	})
}

// When sharding is enabled, new replicas wait for the old leader to stop. They must report ready, or the rollout would stall.
func TestShardsStartAfterLastUnshardedLeaderStops(t *testing.T) {
	withCluster(t, 4, func(w *fakeCluster) {
		leads := w.joinToLead("old-1", 5*time.Second)
		time.Sleep(10 * time.Second)
		standsBy := w.joinToLead("old-2", 0)
		w.wantActive("old-1")
		all := w.joinAll("a", "b", "c", "d")
		time.Sleep(time.Minute)
		w.wantActive("old-1")
		for _, m := range all {
			if err := m.member.Ready(); err != nil || !m.member.Led() {
				t.Errorf("%s waits for a leader: %v, and is not ready: %v", m.name, m.member.Led(), err)
			}
		}
		leads.leave()
		standsBy.leave()
		time.Sleep(w.cfg.RetryPeriod + w.cfg.RetryPeriod/2) // Allow one poll, plus time to claim a range.
		if at := w.active(); len(at) != 4 {
			t.Errorf("active ranges are %v, want one for each of the four replicas", at)
		}
		time.Sleep(10 * time.Second)
		w.wantActive("a", "b", "c", "d")
		for _, m := range all {
			if m.member.Led() {
				t.Errorf("%s waits for a leader", m.name)
			}
			m.leave()
		}
		w.wantAllReleased()
	})
}

func TestShardsStartAfterCrashedLeadersLeaseExpires(t *testing.T) {
	withCluster(t, 2, func(w *fakeCluster) {
		leads := w.joinToLead("old", 0)
		time.Sleep(10 * time.Second)
		w.joinAll("a", "b")
		time.Sleep(time.Minute)
		leads.crash()
		<-leads.gone
		time.Sleep(w.cfg.LeaseDuration - 2*w.cfg.RetryPeriod)
		w.wantIdle()
		time.Sleep(4 * w.cfg.RetryPeriod)
		w.wantActive("a", "b")
	})
}

// A rollout disables sharding. The new leader waits while all sharded replicas run. Once one of them exits, the rest drain and the leader starts.
func TestUnshardedLeaderStartsAfterAllShardsStop(t *testing.T) {
	withCluster(t, 2, func(w *fakeCluster) {
		a := w.join("a")
		w.joinSlow("b", 20*time.Second)
		time.Sleep(time.Minute)
		w.joinToLead("new", 0)
		time.Sleep(time.Minute)
		w.wantActive("a", "b")
		a.leave()
		time.Sleep(15 * time.Second) // Replica b needs 20s to drain, so it is still active after this sleep.
		if at := w.active(); len(at) != 1 {
			t.Errorf("active ranges are %v, want only b, which is still draining", at)
		}
		time.Sleep(10 * time.Second)
		w.wantActive("new")
		w.leaveAll()
		w.wantAllReleased()
	})
}

func TestUnshardedLeaderStartsAfterCrashedShardsLeaseExpires(t *testing.T) {
	withCluster(t, 2, func(w *fakeCluster) {
		a := w.join("a")
		time.Sleep(10 * time.Second)
		a.crash()
		<-a.gone
		w.joinToLead("new", 0)
		time.Sleep(w.cfg.LeaseDuration - time.Second)
		w.wantIdle()
		time.Sleep(3 * time.Second)
		w.wantActive("new")
	})
}

// Guarantee 1: sharded replicas never work on the same namespace, despite random joins, shutdowns, crashes and partitions.
func TestTwoReplicasNeverReconcileTheSameNamespaceAtOnce(t *testing.T) {
	for _, seed := range faultSeeds(25) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			withCluster(t, 4, func(w *fakeCluster) { w.injectRandomFaults(newPCG(seed), w.joinSlow) })
		})
	}
}

// Guarantee 1: no shard works at the same time as an unsharded leader, even while sharding is being switched on or off.
func TestUnshardedLeaderAndShardedReplicasNeverReconcileAtOnce(t *testing.T) {
	for _, seed := range faultSeeds(8) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			withCluster(t, 4, func(w *fakeCluster) {
				rng, led := newPCG(seed), 0
				w.injectRandomFaults(rng, func(name string, drain time.Duration) *replica {
					if rng.IntN(2) == 0 {
						led++
						return w.joinToLead(name, drain)
					}
					return w.joinSlow(name, drain)
				})
				if led == 0 {
					t.Error("the seed started no unsharded replica")
				}
			})
		})
	}
}

// faultSeeds returns the seeds 0 to all-1 for the randomized fault tests. Under -race, it returns only three.
func faultSeeds(all int) (seeds []uint64) {
	for i := range race.Pick(all, 3) {
		seeds = append(seeds, uint64(i))
	}
	return seeds
}

func newPCG(seed uint64) *rand.Rand { return rand.New(rand.NewPCG(seed, 1)) }

func (w *fakeCluster) injectRandomFaults(rng *rand.Rand, join func(name string, drain time.Duration) *replica) {
	var alive []*replica
	for n := range 40 {
		switch pick := rng.IntN(10); {
		case pick < 4 && len(alive) < 6:
			m := join(fmt.Sprint("replica-", n), time.Duration(rng.IntN(8000))*time.Millisecond)
			alive = append(alive, m)
		case len(alive) == 0:
		case pick < 6:
			at := rng.IntN(len(alive))
			alive[at].stop()
			alive = slices.Delete(alive, at, at+1)
		case pick < 8:
			at := rng.IntN(len(alive))
			alive[at].crash()
			alive = slices.Delete(alive, at, at+1)
		default:
			m := alive[rng.IntN(len(alive))]
			m.reachable(false)
			time.Sleep(time.Duration(rng.IntN(14000)) * time.Millisecond)
			m.reachable(true)
		}
		time.Sleep(time.Duration(rng.IntN(20000)) * time.Millisecond)
	}
	w.joinAll("x", "y", "z")
	time.Sleep(3 * time.Minute)
	w.wantActive(slices.Sorted(maps.Keys(w.active()))...)
}
