package inspect

import (
	"errors"
	"maps"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/reconcile"
	"millrace/workqueue"
)

// DefaultBudget is the memory limit, in bytes, for the key histories of one controller. It fits
// about 460 keys with a full history, or 3,900 keys that were reconciled once.
const DefaultBudget = 4 << 20

// Controller records the history of the keys in one queue and its worker pool. It is safe for
// concurrent use.
type Controller struct {
	name             string
	resource         string // resource that the keys refer to
	memoryLimitBytes int

	queue *workqueue.Queue[types.NamespacedName]
	pool  *reconcile.Pool

	mu        sync.Mutex
	histories map[types.NamespacedName]*keyHistory
	// These are the two ends of an LRU list of all histories.
	newestHistory, oldestHistory *keyHistory
	totalBytes                   int // total size of all histories
	evictions                    uint64

	counters controllerCounters
}

// controllerCounters holds a controller's totals since the process started.
type controllerCounters struct {
	enqueuesBySource   map[string]uint64 // number of enqueues for each Cause.Source
	mergedEnqueues     uint64            // enqueues that did not change the key's state
	droppedByPredicate map[string]uint64 // number of events that each predicate filtered out

	reconciles         uint64
	failedReconciles   uint64
	panickedReconciles uint64
	staleCacheWaits    uint64
	lastQueueLatency   time.Duration // queue latency of the most recent Get
}

func newController(name, resource string) *Controller {
	return &Controller{
		name: name, resource: resource, memoryLimitBytes: DefaultBudget,
		histories: map[types.NamespacedName]*keyHistory{},
		counters:  controllerCounters{enqueuesBySource: map[string]uint64{}, droppedByPredicate: map[string]uint64{}},
	}
}

// Attach sets the queue and pool whose current state appears in reports.
func (c *Controller) Attach(queue *workqueue.Queue[types.NamespacedName], pool *reconcile.Pool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.queue, c.pool = queue, pool
}

func (c *Controller) queueAndPool() (*workqueue.Queue[types.NamespacedName], *reconcile.Pool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.queue, c.pool
}

// Queue returns the given work queue hooks with hooks added that record each key's history.
func (c *Controller) Queue(trace workqueue.Trace[types.NamespacedName]) workqueue.Trace[types.NamespacedName] {
	onAsk := func(key types.NamespacedName, asked workqueue.Asked) {
		c.recordEnqueue(key, enqueueRecord{Asked: asked})
	}
	return trace.Then(workqueue.Trace[types.NamespacedName]{OnAsk: onAsk, OnGet: c.onGet})
}

// Pool returns the given pool hooks with hooks added that record each reconcile.
func (c *Controller) Pool(trace reconcile.Trace) reconcile.Trace {
	return trace.Then(reconcile.Trace{OnReconcile: c.onReconcile, OnStaleWait: c.onStaleWait})
}

// Dropped returns a stand-in queue to pass to handler.WhenElse. It records the events that the
// named predicate filters out.
func (c *Controller) Dropped(predicate string) Dropped { return Dropped{c, predicate} }

// Dropped is a handler queue that records filtered events instead of enqueuing them.
type Dropped struct {
	controller *Controller
	predicate  string
}

// Add records that an event was filtered out.
func (d Dropped) Add(key types.NamespacedName, cause workqueue.Cause) {
	d.controller.recordEnqueue(key, enqueueRecord{Cause: cause, droppedByPredicate: d.predicate})
}

// AddUrgent ignores the priority, because nothing is enqueued.
func (d Dropped) AddUrgent(key types.NamespacedName, cause workqueue.Cause) { d.Add(key, cause) }

// AddLow ignores the priority, because nothing is enqueued.
func (d Dropped) AddLow(key types.NamespacedName, cause workqueue.Cause) { d.Add(key, cause) }

// Reset does nothing, because Dropped keeps no backoff state.
func (Dropped) Reset(types.NamespacedName) {}

func (c *Controller) recordEnqueue(key types.NamespacedName, r enqueueRecord) {
	now, count := time.Now(), uint64(max(r.Cause.Count, 1))
	c.mu.Lock()
	defer c.mu.Unlock()
	if r.droppedByPredicate != "" {
		c.counters.droppedByPredicate[r.droppedByPredicate] += count
	} else {
		c.counters.enqueuesBySource[r.Cause.Source] += count
		if r.From == r.To {
			c.counters.mergedEnqueues += count
		}
	}
	h := c.getOrCreateHistoryLocked(key)
	h.addEnqueue(r, now)
	c.enforceMemoryLimitLocked(h)
}

func (c *Controller) onGet(key types.NamespacedName, waited time.Duration) {
	now := time.Now().UnixNano()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.counters.lastQueueLatency = waited
	h := c.getOrCreateHistoryLocked(key)
	h.startReconcile(now, waited)
	c.enforceMemoryLimitLocked(h)
}

func (c *Controller) onReconcile(done reconcile.Reconciled) {
	now := time.Now().UnixNano()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.counters.reconciles++
	h := c.getOrCreateHistoryLocked(done.Key)
	r := h.completeReconcile(now)
	r.duration, r.outcome, r.requeueAfter = done.Took, done.Outcome, done.Result.RequeueAfter
	if done.Err != nil {
		c.counters.failedReconciles++
		r.requeueAfter, r.err = 0, truncateError(done.Err.Error())
		if panicErr := (*reconcile.PanicError)(nil); errors.As(done.Err, &panicErr) {
			c.counters.panickedReconciles++
			r.panicked = true
		}
	}
	h.lastReconcileCauses = h.lastReconcileCauses[:0]
	for _, cause := range done.Causes {
		h.lastReconcileCauses = append(h.lastReconcileCauses, h.cloneCause(cause))
	}
	c.enforceMemoryLimitLocked(h)
}

func (c *Controller) onStaleWait(key types.NamespacedName, _ time.Duration, err error) {
	now := time.Now().UnixNano()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.counters.staleCacheWaits++
	h := c.getOrCreateHistoryLocked(key)
	r := h.completeReconcile(now)
	r.postponedByStaleCache, r.err = true, truncateError(err.Error())
	c.enforceMemoryLimitLocked(h)
}

func truncateError(text string) string {
	if len(text) <= maxErrorBytes {
		return text
	}
	return strings.ToValidUTF8(text[:maxErrorBytes], "") + "…"
}

// getOrCreateHistoryLocked returns the history of key and marks it as most recently used.
func (c *Controller) getOrCreateHistoryLocked(key types.NamespacedName) *keyHistory {
	h := c.histories[key]
	if h == nil {
		key = types.NamespacedName{Namespace: strings.Clone(key.Namespace), Name: strings.Clone(key.Name)}
		h = &keyHistory{key: key}
		c.histories[key] = h
	} else {
		c.removeFromLRULocked(h)
	}
	h.lruOlder, h.lruNewer = c.newestHistory, nil
	if c.newestHistory != nil {
		c.newestHistory.lruNewer = h
	} else {
		c.oldestHistory = h
	}
	c.newestHistory = h
	return h
}

func (c *Controller) removeFromLRULocked(h *keyHistory) {
	if h.lruNewer != nil {
		h.lruNewer.lruOlder = h.lruOlder
	} else {
		c.newestHistory = h.lruOlder
	}
	if h.lruOlder != nil {
		h.lruOlder.lruNewer = h.lruNewer
	} else {
		c.oldestHistory = h.lruNewer
	}
	h.lruNewer, h.lruOlder = nil, nil
}

// enforceMemoryLimitLocked recomputes the size of h. It then evicts the least recently used
// histories until the total fits the memory limit.
func (c *Controller) enforceMemoryLimitLocked(h *keyHistory) {
	size := h.estimateBytes()
	c.totalBytes += size - h.lastEstimatedBytes
	h.lastEstimatedBytes = size
	for c.totalBytes > c.memoryLimitBytes && c.oldestHistory != h {
		evicted := c.oldestHistory
		c.removeFromLRULocked(evicted)
		delete(c.histories, evicted.key)
		c.totalBytes -= evicted.lastEstimatedBytes
		c.evictions++
	}
}

// Memory reports the memory use of a controller's histories. Forgotten counts evicted keys.
type Memory struct {
	Keys      int    `json:"keys"`
	Bytes     int    `json:"bytes"`
	Budget    int    `json:"budget"`
	Forgotten uint64 `json:"forgotten"`
}

func (c *Controller) memoryUsageLocked() Memory {
	return Memory{Keys: len(c.histories), Bytes: c.totalBytes, Budget: c.memoryLimitBytes, Forgotten: c.evictions}
}

func (n controllerCounters) clone() controllerCounters {
	n.enqueuesBySource, n.droppedByPredicate = maps.Clone(n.enqueuesBySource), maps.Clone(n.droppedByPredicate)
	return n
}
