// Package resolver implements the git, bundles, http and hub resolvers.
//
//	reconcile ──Fetch──▶ params + ConfigMap + Secrets ──▶ job ──▶ cached or in flight?
//	    ▲                                                              │ no
//	    └────────────── enqueue ◀── store ◀── download in a goroutine ◀┘
//
// A job that reads a git repository goes through the run's checkout of the revision,
// which fixes the commit, and the pack store, which downloads each commit once.
//
// A reconcile worker reads only from the API server. All state is in memory: after a
// restart, the next reconcile of a waiting run starts the download again.
package resolver

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/cache"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"millrace/crds"
	"millrace/reconcile/resolution"
)

const (
	maxDocumentBytes = 1536 << 10 // the size of one API object
	maxAPIBytes      = 4 << 20    // a JSON response of a hub or git provider
	maxRefetches     = 3

	apiTimeout    = 10 * time.Second // for reading the settings and credentials of one reference
	apiRetryDelay = 2 * time.Second
)

// Config holds what a Service depends on.
type Config struct {
	Core      typedcorev1.CoreV1Interface
	Transport http.RoundTripper
	Dial      func(ctx context.Context, network, address string) (net.Conn, error) // for SSH
	SSH       SSHFiles
	Namespace string // the namespace of the resolvers' ConfigMaps
	// ArtifactHub and TektonHub are the servers to use if the ConfigMap lists none.
	ArtifactHub, TektonHub string
}

// A Service resolves references for all runs of the process.
type Service struct {
	config     Config
	configMaps *cache.Expiring // name → settings
	checkouts  *cache.Expiring // source and revision → *checkout
	store      *store
	packs      *packStore
	limiter    *limiter
	spawn      func(func(context.Context))
	stop       func()

	mu            sync.Mutex
	runs          map[types.UID]*run
	lastCheckout  uint64
	clusterOutage outage
}

// A job is a validated reference, ready to download. It has either download or file.
type job struct {
	pinned      bool   // the content cannot change
	credentials any    // part of the cache key
	host        string // with the port, if the reference has one
	download    func(context.Context) (document, error)
	file        *gitFile
}

type document struct {
	data   []byte
	source *crds.RefSource
}

// New returns an idle Service.
func New(config Config) *Service {
	ctx, cancel := context.WithCancel(context.Background())
	var downloads sync.WaitGroup
	return &Service{
		config: config, configMaps: cache.NewExpiring(), checkouts: cache.NewExpiring(),
		store: newStore(), packs: newPackStore(), limiter: newLimiter(), runs: map[types.UID]*run{},
		spawn: func(f func(context.Context)) { downloads.Go(func() { f(ctx) }) },
		stop:  func() { cancel(); downloads.Wait() },
	}
}

// Close cancels the downloads and waits for them. Their runs stay pending.
func (s *Service) Close() {
	s.stop()
	s.packs.clear()
}

// Hooks connects a reconciler. enqueue is called for each waiting run when a fetch completes.
func (s *Service) Hooks(enqueue func(types.NamespacedName)) resolution.Hooks {
	return resolution.Hooks{
		ClusterPolicy: s.clusterPolicy,
		Fetch: func(ctx context.Context, q resolution.Query) ([]byte, resolution.Outcome, error) {
			key := types.NamespacedName{Namespace: q.Run.GetNamespace(), Name: q.Run.GetName()}
			state, err := s.poll(ctx, q, func() { enqueue(key) })
			if err != nil && ctx.Err() != nil { // the reconcile was canceled
				return nil, resolution.Outcome{}, err
			}
			if err != nil {
				return nil, resolution.Outcome{Err: fmt.Errorf("error requesting remote resource: %s resolver: %w", q.Ref.Resolver, err)}, nil
			}
			if !state.done {
				return nil, resolution.Outcome{Pending: true, Started: state.started}, nil
			}
			return state.data, resolution.Outcome{Source: state.source}, nil
		},
	}
}

// poll returns the state of the run's fetch, and starts or joins one if it has none.
func (s *Service) poll(ctx context.Context, q resolution.Query, notify func()) (state, error) {
	uid, lifetime := q.Run.GetUID(), ticketLifetime(q.Timeout)
	r := s.run(uid, lifetime)
	r.mu.Lock()
	defer r.mu.Unlock()
	id := hashOf(q.Kind, q.Ref)
	t := cmp.Or(r.tickets[id], &ticket{})
	r.tickets[id] = t
	for {
		if t.fetch != nil {
			if current := s.store.watch(t.fetch, uid, func() { s.run(uid, lifetime); notify() }); !current.evicted {
				return current, current.err
			}
			if t.refetches >= maxRefetches {
				return state{}, fmt.Errorf("documents in use exceed %d MiB: use fewer or smaller ones, or retry later", maxStoreBytes>>20)
			}
			t.fetch = nil
			t.refetches++
		}
		now := time.Now()
		if now.Before(r.retryAt) {
			return state{started: cmp.Or(t.failingSince, now)}, nil
		}
		var err error
		if t.fetch, err = s.join(ctx, r, q); errors.Is(err, errAPIServer) {
			return r.retryLater(t, now, q.Timeout, err, notify)
		} else if err != nil {
			return state{}, err
		}
		t.failingSince = time.Time{}
	}
}

// retryLater keeps a run pending after a failed API request, until the timeout. It sets
// its own timer because the work queue's backoff can exceed the timeout.
func (r *run) retryLater(t *ticket, attempted time.Time, timeout time.Duration, err error, notify func()) (state, error) {
	t.failingSince = cmp.Or(t.failingSince, attempted)
	if time.Since(t.failingSince)+apiRetryDelay+time.Since(attempted) > timeout { // another attempt would end too late
		return state{}, err
	}
	r.retryAt = time.Now().Add(apiRetryDelay)
	time.AfterFunc(apiRetryDelay, notify)
	return state{started: t.failingSince}, nil
}

// join returns a cached or running fetch for the query, or starts one.
func (s *Service) join(ctx context.Context, run *run, q resolution.Query) (*fetch, error) {
	ctx, cancel := context.WithTimeout(ctx, min(apiTimeout, q.Timeout))
	defer cancel()
	r, err := s.newRequest(ctx, q)
	if err != nil {
		return nil, err
	}
	j, err := r.job(ctx)
	if err != nil {
		return nil, err
	}
	cacheSettings, err := s.settings(ctx, "resolver-cache-config")
	if err != nil {
		return nil, err
	}
	p, err := newPolicy(r, cacheSettings, j.pinned, q.Timeout)
	if err != nil {
		return nil, err
	}
	var exclusive types.UID
	if p.exclusive {
		exclusive = q.Run.GetUID()
	}
	id := hashOf(r.namespace, r.resolver, r.kind, r.params, r.settings, j.credentials, exclusive)
	var c *checkout
	if j.file != nil {
		c = s.checkout(run, r.namespace, j, p, exclusive)
		id = hashOf(id, c.id)
	}
	f, created := s.store.join(id)
	if created {
		s.spawn(func(ctx context.Context) {
			if doc, err := s.downloadJob(ctx, r.namespace, j, c, p); ctx.Err() == nil {
				s.store.complete(f, doc, err, p)
			}
		})
	}
	return f, nil
}

type key [sha256.Size]byte

// hashOf hashes values that hold no pointers. fmt quotes strings and sorts maps.
func hashOf(values ...any) key { return sha256.Sum256(fmt.Appendf(nil, "%#v", values)) }
