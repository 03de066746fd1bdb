// Package resolver implements the git, bundles, http and hub resolvers.
//
//	reconcile ──Fetch──▶ params + ConfigMap + Secrets ──▶ job ──▶ cached or in flight?
//	    ▲                                                              │ no
//	    └────────────── enqueue ◀── store ◀── download in a goroutine ◀┘
//
// A reconcile worker reads only from the API server. All state is in memory: after a
// restart, the next reconcile of a waiting run starts the download again.
package resolver

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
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
)

// Config holds what a Service depends on.
type Config struct {
	Core      typedcorev1.CoreV1Interface
	Transport http.RoundTripper
	Namespace string // of the resolvers' ConfigMaps
	// ArtifactHub and TektonHub are the servers to use if the ConfigMap lists none.
	ArtifactHub, TektonHub string
}

// A Service resolves references for all runs of the process.
type Service struct {
	config     Config
	configMaps *cache.Expiring // name → settings
	tickets    *cache.Expiring // run and reference → ticket
	store      *store
	limiter    *limiter
	spawn      func(func(context.Context))
	stop       func()
}

// A ticket ties a run to the fetch that it joined. The run sees that result in each
// reconcile until all its references are resolved, even if the result is not cacheable.
type ticket struct {
	fetch     *fetch
	refetches int
}

// A job is a validated reference, ready to download.
type job struct {
	pinned      bool // the content cannot change
	credentials any  // part of the cache key
	download    func(context.Context) (document, error)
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
		config: config, configMaps: cache.NewExpiring(), tickets: cache.NewExpiring(), store: newStore(), limiter: newLimiter(),
		spawn: func(f func(context.Context)) { downloads.Go(func() { f(ctx) }) },
		stop:  func() { cancel(); downloads.Wait() },
	}
}

// Close cancels the downloads and waits for them. Their runs stay pending.
func (s *Service) Close() { s.stop() }

// Hooks connects a reconciler. enqueue is called for each waiting run when a fetch completes.
func (s *Service) Hooks(enqueue func(types.NamespacedName)) resolution.Hooks {
	return resolution.Hooks{
		ClusterPolicy: s.clusterPolicy,
		Fetch: func(ctx context.Context, q resolution.Query) ([]byte, resolution.Outcome, error) {
			key := types.NamespacedName{Namespace: q.Run.GetNamespace(), Name: q.Run.GetName()}
			state, err := s.poll(ctx, q, func() { enqueue(key) })
			if errors.Is(err, errAPIServer) {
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
	id := hashOf(q.Run.GetUID(), q.Kind, q.Ref)
	held, _ := s.tickets.Get(id)
	t, _ := held.(ticket)
	for {
		if t.fetch != nil {
			if current := s.store.watch(t.fetch, q.Run.GetUID(), notify); !current.evicted {
				return current, current.err
			}
			if t.refetches++; t.refetches > maxRefetches {
				return state{}, fmt.Errorf("documents in use exceed %d MiB: use fewer or smaller ones, or retry later", maxStoreBytes>>20)
			}
		}
		var err error
		if t.fetch, err = s.join(ctx, q); err != nil {
			return state{}, err
		}
		s.tickets.Set(id, t, ticketLifetime(q.Timeout))
	}
}

// ticketLifetime covers the resolution of a document and then of those it refers to.
func ticketLifetime(timeout time.Duration) time.Duration { return 2*timeout + time.Minute }

// join returns a cached or running fetch for the query, or starts one.
func (s *Service) join(ctx context.Context, q resolution.Query) (*fetch, error) {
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
	f, created := s.store.join(hashOf(r.namespace, r.resolver, r.kind, r.params, r.settings, j.credentials, exclusive))
	if created {
		s.spawn(func(ctx context.Context) {
			if doc, err := s.download(ctx, r.namespace, j, p); ctx.Err() == nil {
				s.store.complete(f, doc, err, p)
			}
		})
	}
	return f, nil
}

type key [sha256.Size]byte

// hashOf hashes values that hold no pointers. fmt quotes strings and sorts maps.
func hashOf(values ...any) key { return sha256.Sum256(fmt.Appendf(nil, "%#v", values)) }
