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

// maxStaleWaits is the number of consecutive timeouts after which the Gate stops waiting and marks
// the key InDoubt. A hung watch is detected sooner, so the cause is unknown by then.
const maxStaleWaits = 3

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
	mu      sync.Mutex
	pending map[types.NamespacedName]*pendingWrites
	recent  recentWrites
}

// pendingWrites holds the writes of one key that the caches have not shown yet. It is deleted when
// it has no writes and the key is not InDoubt.
type pendingWrites struct {
	writes   []write // the latest write for each cache
	timeouts int     // consecutive waits that timed out
	inDoubt  bool
}

type write struct {
	cache           Cache
	resourceVersion string
	rewinds         int // Cache.Rewinds at the time of the write
}

// NewGate returns a Gate with no pending writes.
func NewGate() *Gate {
	return &Gate{pending: map[types.NamespacedName]*pendingWrites{}}
}

// Wrote records that a write for key returned resourceVersion and will appear in cache. An empty
// resourceVersion is ignored.
func (g *Gate) Wrote(key types.NamespacedName, cache Cache, resourceVersion string) {
	if resourceVersion == "" {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.recent.record(key, resourceVersion)
	pending := g.pendingLocked(key)
	w := write{cache, resourceVersion, cache.Rewinds()}
	i := slices.IndexFunc(pending.writes, func(w write) bool { return w.cache == cache })
	if i < 0 {
		pending.writes = append(pending.writes, w)
		return
	}
	if pending.writes[i].rewinds != w.rewinds { // The earlier write may be lost.
		pending.inDoubt = true
	}
	if w.newerThan(pending.writes[i]) {
		pending.writes[i] = w
	}
}

// newerThan reports whether w is newer than other. If their resourceVersions are not comparable, it
// returns true, because w was recorded later.
func (w write) newerThan(other write) bool {
	order, err := resourceversion.CompareResourceVersion(w.resourceVersion, other.resourceVersion)
	return err != nil || order > 0 || w.rewinds != other.rewinds
}

// Doubt records that the outcome of a write for key is unknown, because the response was lost. The
// write may appear in the cache at any time, or never.
func (g *Gate) Doubt(key types.NamespacedName) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.pendingLocked(key).inDoubt = true
}

// InDoubt reports whether the caches are untrusted for key, even after Wait.
func (g *Gate) InDoubt(key types.NamespacedName) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	pending := g.pending[key]
	return pending != nil && pending.inDoubt
}

// Clear marks the caches as trusted for key again. Call it after reading from the API server.
func (g *Gate) Clear(key types.NamespacedName) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if pending := g.pending[key]; pending != nil {
		pending.inDoubt = false
		g.pruneLocked(key, pending)
	}
}

// Drop removes all state for key. Call it when the object is deleted.
func (g *Gate) Drop(key types.NamespacedName) {
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.pending, key)
	g.recent.take(key)
}

// takeRecentWrites returns the resourceVersions written for key since the previous call.
func (g *Gate) takeRecentWrites(key types.NamespacedName) []string {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.recent.take(key)
}

func (g *Gate) hasRecentWrites(key types.NamespacedName) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return len(g.recent.versionsByKey[key]) > 0
}

// Wait blocks until every cache reflects the last write for key. It returns a *StaleError if ctx
// ends first, and the third such error in a row marks the key InDoubt. If the server was rolled
// back or a cache cannot confirm the write, Wait marks the key InDoubt and does not block.
func (g *Gate) Wait(ctx context.Context, key types.NamespacedName) error {
	for _, w := range g.unobservedWrites(key) {
		if w.cache.Rewinds() != w.rewinds {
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
	return fmt.Sprintf("own write at resourceVersion %s is not in the cache: %v", e.ResourceVersion, e.Err)
}

func (e *StaleError) Unwrap() error { return e.Err }

func (g *Gate) pendingLocked(key types.NamespacedName) *pendingWrites {
	pending := g.pending[key]
	if pending == nil {
		pending = &pendingWrites{}
		g.pending[key] = pending
	}
	return pending
}

// pruneLocked resets the timeout count once no write is pending. It also deletes the key unless the
// key is InDoubt.
func (g *Gate) pruneLocked(key types.NamespacedName, pending *pendingWrites) {
	if len(pending.writes) > 0 {
		return
	}
	pending.timeouts = 0
	if !pending.inDoubt {
		delete(g.pending, key)
	}
}

func (g *Gate) unobservedWrites(key types.NamespacedName) []write {
	g.mu.Lock()
	defer g.mu.Unlock()
	pending := g.pending[key]
	if pending == nil {
		return nil
	}
	return slices.Clone(pending.writes)
}

// removeWrite stops waiting for w. A newer write that has replaced w stays pending.
func (g *Gate) removeWrite(key types.NamespacedName, w write) {
	g.mu.Lock()
	defer g.mu.Unlock()
	pending := g.pending[key]
	if pending == nil {
		return
	}
	pending.writes = slices.DeleteFunc(pending.writes, func(other write) bool { return other == w })
	g.pruneLocked(key, pending)
}

// abandonWrite stops waiting for w and marks the key InDoubt.
func (g *Gate) abandonWrite(key types.NamespacedName, w write) {
	g.Doubt(key)
	g.removeWrite(key, w)
}

func (g *Gate) recordTimeout(key types.NamespacedName) {
	g.mu.Lock()
	defer g.mu.Unlock()
	pending := g.pending[key]
	if pending == nil {
		return
	}
	pending.timeouts++
	if pending.timeouts >= maxStaleWaits {
		*pending = pendingWrites{inDoubt: true}
	}
}

// waitForOwnWrites reports whether the caches reflect the key's own writes. After GateTimeout it
// enqueues the key with a backoff to free the worker. Shutdown ends the wait without a retry,
// because the next process reconciles the key.
func (p *Pool) waitForOwnWrites(stopCtx context.Context, log klog.Logger, key types.NamespacedName) bool {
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
	p.queue.AddRateLimitedWithin(key, 0, p.cfg.TroubleCeiling, p.cause("stale"))
	log.Info("Reconcile postponed until the cache shows the key's own writes", "err", err)
	if f := p.cfg.Trace.OnStaleWait; f != nil {
		f(key, time.Since(start), err)
	}
	return false
}
