// Package resolver implements the git, bundles, http and hub resolvers.
//
//	reconcile ──Fetch──▶ params + ConfigMap + Secrets ──▶ spec ─▶ cached or in flight?
//	    ▲                                                              │ no
//	    └────────────── enqueue ◀── store ◀── download in a goroutine ◀┘
//
// A download from a git repository goes through the run's checkout of the revision,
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

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/cache"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"millrace/crds"
	"millrace/internal/engine/resolution"
)

const (
	maxDocumentBytes    = 1536 << 10 // the maximum size of a Kubernetes object
	maxAPIResponseBytes = 4 << 20    // limits a JSON response from a hub or git provider
	maxRefetches        = 3

	apiTimeout    = 10 * time.Second // limits reading the ConfigMaps and Secrets for one reference
	apiRetryDelay = 2 * time.Second
)

// Config holds what a Service depends on.
type Config struct {
	Core      typedcorev1.CoreV1Interface
	Transport http.RoundTripper
	Dial      func(ctx context.Context, network, address string) (net.Conn, error) // opens SSH connections
	SSH       SSHFiles
	Namespace string // the namespace of the resolvers' ConfigMaps
	// OverrideNamespace is an optional namespace whose ConfigMaps take precedence over those in Namespace.
	OverrideNamespace string
	// ArtifactHub and TektonHub are the servers to use if the ConfigMap lists none.
	ArtifactHub, TektonHub string
	// Loaded is called after each read of a resolver ConfigMap. found is nil if it does not exist. Optional.
	Loaded func(name string, found *corev1.ConfigMap)
}

// A Service resolves references for all runs of the process.
type Service struct {
	config         Config
	configMaps     *cache.Expiring // caches settings by ConfigMap name
	checkouts      *cache.Expiring // the *checkout values that runs can share, by repository and revision
	recentReads    *cache.Expiring // the ServiceAccounts and Secrets that each run has just read
	fetches        *fetchStore
	packs          *packStore
	limiter        *limiter
	startGoroutine func(func(context.Context))
	stopDownloads  func()

	mu                    sync.Mutex
	runs                  map[types.UID]*runState
	lastCheckoutID        uint64
	clusterSettingsOutage apiOutage
}

// A downloadSpec is a validated reference, ready to download. Either download or gitFile is set.
type downloadSpec struct {
	immutable   bool   // the reference names a digest or commit, so its content cannot change
	credentials any    // used only as part of the cache key
	host        string // the server's host name, with the port if the reference has one
	download    func(context.Context) (fetchedDocument, error)
	gitFile     *gitFile
}

type fetchedDocument struct {
	data   []byte
	source *crds.RefSource
}

// New returns a Service. It starts no goroutine until the first download.
func New(config Config) *Service {
	ctx, cancel := context.WithCancel(context.Background())
	var downloads sync.WaitGroup
	return &Service{
		config: config, configMaps: cache.NewExpiring(), checkouts: cache.NewExpiring(), recentReads: cache.NewExpiring(),
		fetches: newFetchStore(), packs: newPackStore(), limiter: newLimiter(), runs: map[types.UID]*runState{},
		startGoroutine: func(f func(context.Context)) { downloads.Go(func() { f(ctx) }) },
		stopDownloads:  func() { cancel(); downloads.Wait() },
	}
}

// Close cancels the downloads and waits for them to stop. Runs that were waiting stay pending.
func (s *Service) Close() {
	s.stopDownloads()
	s.packs.clear()
}

// Hooks returns the resolution hooks for a reconciler. When a fetch completes, enqueue is called
// for each run that is waiting for it.
func (s *Service) Hooks(enqueue func(types.NamespacedName)) resolution.Hooks {
	return resolution.Hooks{
		ClusterPolicy: s.clusterPolicy,
		Fetch: func(ctx context.Context, q resolution.Query) ([]byte, resolution.Outcome, error) {
			key := types.NamespacedName{Namespace: q.Run.GetNamespace(), Name: q.Run.GetName()}
			state, err := s.pollFetch(ctx, q, func() { enqueue(key) })
			if err != nil && ctx.Err() != nil { // the reconcile was canceled
				return nil, resolution.Outcome{}, err
			}
			if err != nil {
				return nil, resolution.Outcome{Err: fmt.Errorf("error requesting remote resource: %s resolver: %w", q.Ref.Resolver, err)}, nil
			}
			if !state.done {
				return nil, resolution.Outcome{Pending: true, Started: state.startTime}, nil
			}
			return state.data, resolution.Outcome{Source: state.source}, nil
		},
	}
}

// pollFetch returns the state of the fetch for q. On the first call it starts or joins that fetch.
func (s *Service) pollFetch(ctx context.Context, q resolution.Query, notify func()) (fetchState, error) {
	uid, lifetime := q.Run.GetUID(), runStateLifetime(q.Timeout)
	r := s.touchRun(uid, lifetime)
	r.mu.Lock()
	defer r.mu.Unlock()
	id := hashOf(q.Kind, q.Ref)
	ref := cmp.Or(r.references[id], &referenceFetch{})
	r.references[id] = ref
	for {
		if ref.fetch != nil {
			if current := s.fetches.subscribe(ref.fetch, uid, func() { s.touchRun(uid, lifetime); notify() }); !current.evicted {
				return current, current.err
			}
			if ref.refetchCount >= maxRefetches {
				return fetchState{}, fmt.Errorf("resolved documents in use exceed %d MiB: use fewer or smaller ones, or retry later", maxStoreBytes>>20)
			}
			ref.fetch = nil
			ref.refetchCount++
		}
		now := time.Now()
		if now.Before(r.apiRetryTime) {
			return fetchState{startTime: cmp.Or(ref.failingSince, now)}, nil
		}
		var err error
		if ref.fetch, err = s.joinOrStartFetch(ctx, r, q); errors.Is(err, errAPIServer) {
			return r.scheduleAPIRetry(ref, now, q.Timeout, err, notify)
		} else if err != nil {
			return fetchState{}, err
		}
		ref.failingSince = time.Time{}
	}
}

// scheduleAPIRetry calls notify after apiRetryDelay, or returns err if API requests have failed for
// too long. It uses a timer, because the work queue's backoff could delay the retry beyond timeout.
func (r *runState) scheduleAPIRetry(ref *referenceFetch, attemptStart time.Time, timeout time.Duration, err error, notify func()) (fetchState, error) {
	ref.failingSince = cmp.Or(ref.failingSince, attemptStart)
	if time.Since(ref.failingSince)+apiRetryDelay+time.Since(attemptStart) > timeout { // another attempt would not finish before the timeout
		return fetchState{}, err
	}
	r.apiRetryTime = time.Now().Add(apiRetryDelay)
	time.AfterFunc(apiRetryDelay, notify)
	return fetchState{startTime: ref.failingSince}, nil
}

// joinOrStartFetch returns a cached or running fetch for the query, or starts one.
func (s *Service) joinOrStartFetch(ctx context.Context, run *runState, q resolution.Query) (*fetch, error) {
	ctx, cancel := context.WithTimeout(ctx, min(apiTimeout, q.Timeout))
	defer cancel()
	r, err := s.newRequest(ctx, q)
	if err != nil {
		return nil, err
	}
	spec, err := r.newDownloadSpec(ctx)
	if err != nil {
		return nil, err
	}
	cacheSettings, err := s.loadSettings(ctx, "resolver-cache-config")
	if err != nil {
		return nil, err
	}
	p, err := newFetchPolicy(r, cacheSettings, spec.immutable, q.Timeout)
	if err != nil {
		return nil, err
	}
	var exclusiveRunUID types.UID
	if p.unshared {
		exclusiveRunUID = q.Run.GetUID()
	}
	id := hashOf(r.namespace, r.resolver, r.kind, r.params, r.settings, spec.credentials, exclusiveRunUID)
	var c *checkout
	if spec.gitFile != nil {
		c = s.checkoutFor(run, r.namespace, spec, p, exclusiveRunUID)
		id = hashOf(id, c.id)
	}
	f, created := s.fetches.getOrCreate(id)
	if created {
		s.startGoroutine(func(ctx context.Context) {
			if doc, err := s.downloadDocument(ctx, r.namespace, spec, c, p); ctx.Err() == nil {
				s.fetches.complete(f, doc, err, p)
			}
		})
	}
	return f, nil
}

type hashKey [sha256.Size]byte

// hashOf returns the SHA-256 of values, which must not contain pointers. The %#v encoding is
// unambiguous and stable, because it quotes strings and sorts map keys.
func hashOf(values ...any) hashKey { return sha256.Sum256(fmt.Appendf(nil, "%#v", values)) }
