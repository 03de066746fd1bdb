package reconcile

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"k8s.io/klog/v2"
)

// Cache is an informer cache, such as an *indexer.Indexer. The Gate compares caches with ==, so
// implementations should be pointers.
type Cache interface {
	// WaitFor blocks until the cache reflects resourceVersion. It returns an error if ctx ends
	// first, if the versions are not comparable, or if the server was rolled back.
	WaitFor(ctx context.Context, resourceVersion string) error
	// Rewinds counts how often the server's resourceVersions moved backwards, as after a restore
	// from backup. An earlier write may then be lost and its resourceVersion reused.
	Rewinds() int
}

// maxCacheWaitTimeouts is how many waits for a cache may time out in a row. The Gate then stops
// waiting and marks the key InDoubt, so that the reconcile reads from the API server.
const maxCacheWaitTimeouts = 3

// Gate provides read-your-writes consistency (KEP-5647). It delays a key's reconcile until the
// caches reflect the writes of its previous reconcile. Without it, a worker that is faster than the
// watch creates the same child twice.
//
// A reconcile calls Wrote after each successful write, and Doubt if a write's outcome is unknown.
// The pool calls Wait before each reconcile. If a key is InDoubt, the reconcile must read from the
// API server instead of the caches, and then call Clear.
//
// A Gate is safe for concurrent use.
type Gate struct {
	mu           sync.Mutex
	pendingByKey map[types.NamespacedName]*pendingWrites
	recentWrites recentWrites
}

// pendingWrites holds the writes of one key that have not reached the caches yet. It is deleted
// when it has no writes and the key is not InDoubt.
type pendingWrites struct {
	writes              []pendingWrite // the latest write for each cache
	consecutiveTimeouts int
	cacheUntrusted      bool
}

type pendingWrite struct {
	cache           Cache
	resourceVersion string
	serverRollbacks int // value of Cache.Rewinds at the time of the write
}

// NewGate returns a Gate with no pending writes.
func NewGate() *Gate {
	return &Gate{pendingByKey: map[types.NamespacedName]*pendingWrites{}}
}

// Wrote records that a write for key returned resourceVersion and will appear in cache. An empty
// resourceVersion is ignored. Do not report a write to an object outside the cache's selector: the
// cache gets no event for it, so the key waits for a bookmark or for three timeouts.
func (g *Gate) Wrote(key types.NamespacedName, cache Cache, resourceVersion string) {
	if resourceVersion == "" {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.recentWrites.record(key, resourceVersion)
	pending := g.getOrCreatePendingLocked(key)
	w := pendingWrite{cache, resourceVersion, cache.Rewinds()}
	i := slices.IndexFunc(pending.writes, func(w pendingWrite) bool { return w.cache == cache })
	if i < 0 {
		pending.writes = append(pending.writes, w)
		return
	}
	if pending.writes[i].serverRollbacks != w.serverRollbacks {
		// The server was rolled back, so the earlier write may be lost.
		pending.cacheUntrusted = true
	}
	if w.newerThan(pending.writes[i]) {
		pending.writes[i] = w
	}
}

// newerThan reports whether w is newer than other. If their resourceVersions are not comparable, it
// returns true, because w was recorded later.
func (w pendingWrite) newerThan(other pendingWrite) bool {
	order, err := resourceversion.CompareResourceVersion(w.resourceVersion, other.resourceVersion)
	return err != nil || order > 0 || w.serverRollbacks != other.serverRollbacks
}

// Doubt marks the caches as untrusted for key. Call it when the response to a write was lost,
// because that write may appear in the cache at any time, or never.
func (g *Gate) Doubt(key types.NamespacedName) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.getOrCreatePendingLocked(key).cacheUntrusted = true
}

// InDoubt reports whether the caches may be missing a write for key, even after Wait has returned.
func (g *Gate) InDoubt(key types.NamespacedName) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	pending := g.pendingByKey[key]
	return pending != nil && pending.cacheUntrusted
}

// Clear marks the caches as trusted for key again. Call it after reading from the API server.
func (g *Gate) Clear(key types.NamespacedName) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if pending := g.pendingByKey[key]; pending != nil {
		pending.cacheUntrusted = false
		g.pruneKeyStateLocked(key, pending)
	}
}

// Drop removes all state for key. Call it when the object is deleted.
func (g *Gate) Drop(key types.NamespacedName) {
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.pendingByKey, key)
	g.recentWrites.take(key)
}

// takeRecentWrites returns the resourceVersions written for key since the previous call.
func (g *Gate) takeRecentWrites(key types.NamespacedName) []string {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.recentWrites.take(key)
}

func (g *Gate) hasRecentWrites(key types.NamespacedName) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return len(g.recentWrites.versionsByKey[key]) > 0
}

// Wait blocks until every cache reflects the last write for key. It returns a *StaleError if ctx
// ends first. The third such error in a row marks the key InDoubt. If the server was rolled back or
// a cache cannot confirm the write, Wait marks the key InDoubt and does not block.
func (g *Gate) Wait(ctx context.Context, key types.NamespacedName) error {
	for _, w := range g.writesNotYetCached(key) {
		if w.cache.Rewinds() != w.serverRollbacks {
			g.abandonWrite(key, w)
			continue
		}
		err := w.cache.WaitFor(ctx, w.resourceVersion)
		switch {
		case err == nil:
			g.removeWrite(key, w)
		case ctx.Err() == nil:
			g.abandonWrite(key, w)
		default:
			g.recordTimeout(key)
			return &StaleError{Key: key, ResourceVersion: w.resourceVersion, Err: err}
		}
	}
	return nil
}

// StaleError means that a cache has not caught up with the key's last write.
type StaleError struct {
	Key             types.NamespacedName
	ResourceVersion string // the version that the write returned
	Err             error  // the error from Cache.WaitFor
}

func (e *StaleError) Error() string {
	return fmt.Sprintf("the cache does not yet show this controller's write at resourceVersion %s: %v", e.ResourceVersion, e.Err)
}

func (e *StaleError) Unwrap() error { return e.Err }

func (g *Gate) getOrCreatePendingLocked(key types.NamespacedName) *pendingWrites {
	pending := g.pendingByKey[key]
	if pending == nil {
		pending = &pendingWrites{}
		g.pendingByKey[key] = pending
	}
	return pending
}

// pruneKeyStateLocked does nothing while key has pending writes. Otherwise it resets the timeout
// count and deletes the key's state, unless the caches are untrusted for key.
func (g *Gate) pruneKeyStateLocked(key types.NamespacedName, pending *pendingWrites) {
	if len(pending.writes) > 0 {
		return
	}
	pending.consecutiveTimeouts = 0
	if !pending.cacheUntrusted {
		delete(g.pendingByKey, key)
	}
}

func (g *Gate) writesNotYetCached(key types.NamespacedName) []pendingWrite {
	g.mu.Lock()
	defer g.mu.Unlock()
	pending := g.pendingByKey[key]
	if pending == nil {
		return nil
	}
	return slices.Clone(pending.writes)
}

// removeWrite stops waiting for w. A newer write that has replaced w stays pending.
func (g *Gate) removeWrite(key types.NamespacedName, w pendingWrite) {
	g.mu.Lock()
	defer g.mu.Unlock()
	pending := g.pendingByKey[key]
	if pending == nil {
		return
	}
	pending.writes = slices.DeleteFunc(pending.writes, func(other pendingWrite) bool { return other == w })
	g.pruneKeyStateLocked(key, pending)
}

// abandonWrite stops waiting for w and marks the caches as untrusted for key.
func (g *Gate) abandonWrite(key types.NamespacedName, w pendingWrite) {
	g.Doubt(key)
	g.removeWrite(key, w)
}

func (g *Gate) recordTimeout(key types.NamespacedName) {
	g.mu.Lock()
	defer g.mu.Unlock()
	pending := g.pendingByKey[key]
	if pending == nil {
		return
	}
	pending.consecutiveTimeouts++
	if pending.consecutiveTimeouts >= maxCacheWaitTimeouts {
		*pending = pendingWrites{cacheUntrusted: true}
	}
}

// waitForOwnWritesOrRequeue waits until the caches reflect the key's own writes, and reports whether
// they do. After GateTimeout it requeues the key with a backoff to free the worker. On shutdown it does
// not requeue, because the next process reconciles every key.
func (p *Pool) waitForOwnWritesOrRequeue(stopCtx context.Context, log klog.Logger, key types.NamespacedName) bool {
	ctx, cancel := context.WithTimeout(stopCtx, p.cfg.GateTimeout)
	defer cancel()
	start := time.Now()
	err := p.cfg.Gate.Wait(ctx, key)
	if err == nil {
		return true
	}
	if stopCtx.Err() != nil {
		return false
	}
	p.queue.AddRateLimitedWithin(key, 0, p.cfg.TroubleCeiling, p.newCause("stale"))
	log.Info("Reconcile postponed until earlier writes appear in the cache", "err", err)
	if f := p.cfg.Trace.OnStaleWait; f != nil {
		f(key, time.Since(start), err)
	}
	return false
}
