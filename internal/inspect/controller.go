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

// DefaultBudget is the memory limit, in bytes, for one controller's histories. It holds about 460
// full histories, or 3,900 keys that were reconciled once.
const DefaultBudget = 4 << 20

// Controller records the history of the keys in one queue and its worker pool. It is safe for
// concurrent use.
type Controller struct {
	name     string
	resource string // resource that the keys refer to
	budget   int

	queue *workqueue.Queue[types.NamespacedName]
	pool  *reconcile.Pool

	mu        sync.Mutex
	histories map[types.NamespacedName]*history
	// newest and oldest are the ends of an LRU list of all histories.
	newest, oldest *history
	totalBytes     int // total size of all histories
	evictions      uint64

	counters counters
}

// counters holds the totals since the process started.
type counters struct {
	enqueues map[string]uint64 // enqueues by Cause.Source
	merged   uint64            // enqueues that did not change the key's state
	dropped  map[string]uint64 // filtered events by predicate

	reconciles, failed, panicked, staleWaits uint64
	lastWait                                 time.Duration // queue latency of the most recent Get
}

func newController(name, resource string) *Controller {
	return &Controller{
		name: name, resource: resource, budget: DefaultBudget,
		histories: map[types.NamespacedName]*history{},
		counters:  counters{enqueues: map[string]uint64{}, dropped: map[string]uint64{}},
	}
}

// Name returns the controller's name.
func (c *Controller) Name() string { return c.name }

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

// Queue adds the controller's hooks to a queue's hooks.
func (c *Controller) Queue(trace workqueue.Trace[types.NamespacedName]) workqueue.Trace[types.NamespacedName] {
	onAsk := func(key types.NamespacedName, asked workqueue.Asked) { c.record(key, enqueueRecord{Asked: asked}) }
	return trace.Then(workqueue.Trace[types.NamespacedName]{OnAsk: onAsk, OnGet: c.onGet})
}

// Pool adds the controller's hooks to a pool's hooks.
func (c *Controller) Pool(trace reconcile.Trace) reconcile.Trace {
	return trace.Then(reconcile.Trace{OnReconcile: c.onReconcile, OnStaleWait: c.onStaleWait})
}

// Dropped returns a queue for handler.WhenElse that records the events that the named predicate
// filters out.
func (c *Controller) Dropped(predicate string) Dropped { return Dropped{c, predicate} }

// Dropped is a handler queue that records filtered events instead of enqueuing them.
type Dropped struct {
	controller *Controller
	predicate  string
}

// Add records that an event was filtered out.
func (d Dropped) Add(key types.NamespacedName, cause workqueue.Cause) {
	d.controller.record(key, enqueueRecord{Asked: workqueue.Asked{Cause: cause}, droppedBy: d.predicate})
}

// AddUrgent is the same as Add.
func (d Dropped) AddUrgent(key types.NamespacedName, cause workqueue.Cause) { d.Add(key, cause) }

// AddLow is the same as Add.
func (d Dropped) AddLow(key types.NamespacedName, cause workqueue.Cause) { d.Add(key, cause) }

// Reset does nothing.
func (Dropped) Reset(types.NamespacedName) {}

func (c *Controller) record(key types.NamespacedName, r enqueueRecord) {
	now, count := time.Now(), uint64(max(r.Cause.Count, 1))
	c.mu.Lock()
	defer c.mu.Unlock()
	if r.droppedBy != "" {
		c.counters.dropped[r.droppedBy] += count
	} else {
		c.counters.enqueues[r.Cause.Source] += count
		if r.From == r.To {
			c.counters.merged += count
		}
	}
	h := c.historyLocked(key)
	h.addEnqueue(r, now)
	c.enforceBudgetLocked(h)
}

func (c *Controller) onGet(key types.NamespacedName, waited time.Duration) {
	now := time.Now().UnixNano()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.counters.lastWait = waited
	h := c.historyLocked(key)
	h.startReconcile(now, waited)
	c.enforceBudgetLocked(h)
}

func (c *Controller) onReconcile(done reconcile.Reconciled) {
	now := time.Now().UnixNano()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.counters.reconciles++
	h := c.historyLocked(done.Key)
	r := h.completeReconcile(now)
	r.duration, r.outcome, r.requeueAfter = done.Took, done.Outcome, done.Result.RequeueAfter
	if done.Err != nil {
		c.counters.failed++
		r.requeueAfter, r.err = 0, truncateError(done.Err.Error())
		if panicErr := (*reconcile.PanicError)(nil); errors.As(done.Err, &panicErr) {
			c.counters.panicked++
			r.panicked = true
		}
	}
	h.lastCauses = h.lastCauses[:0]
	for _, cause := range done.Causes {
		h.lastCauses = append(h.lastCauses, h.cloneCause(cause))
	}
	c.enforceBudgetLocked(h)
}

func (c *Controller) onStaleWait(key types.NamespacedName, _ time.Duration, err error) {
	now := time.Now().UnixNano()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.counters.staleWaits++
	h := c.historyLocked(key)
	r := h.completeReconcile(now)
	r.stale, r.err = true, truncateError(err.Error())
	c.enforceBudgetLocked(h)
}

func truncateError(text string) string {
	if len(text) <= maxErrorBytes {
		return text
	}
	return strings.ToValidUTF8(text[:maxErrorBytes], "") + "…"
}

// historyLocked returns the history of key, creating it if needed, and marks it as most recently
// used.
func (c *Controller) historyLocked(key types.NamespacedName) *history {
	h := c.histories[key]
	if h == nil {
		key = types.NamespacedName{Namespace: strings.Clone(key.Namespace), Name: strings.Clone(key.Name)}
		h = &history{key: key}
		c.histories[key] = h
	} else {
		c.unlinkLocked(h)
	}
	h.older, h.newer = c.newest, nil
	if c.newest != nil {
		c.newest.newer = h
	} else {
		c.oldest = h
	}
	c.newest = h
	return h
}

func (c *Controller) unlinkLocked(h *history) {
	if h.newer != nil {
		h.newer.older = h.older
	} else {
		c.newest = h.older
	}
	if h.older != nil {
		h.older.newer = h.newer
	} else {
		c.oldest = h.newer
	}
	h.newer, h.older = nil, nil
}

// enforceBudgetLocked updates the size of h and evicts the oldest histories until the total fits
// the budget.
func (c *Controller) enforceBudgetLocked(h *history) {
	size := h.size()
	c.totalBytes += size - h.bytes
	h.bytes = size
	for c.totalBytes > c.budget && c.oldest != h {
		evicted := c.oldest
		c.unlinkLocked(evicted)
		delete(c.histories, evicted.key)
		c.totalBytes -= evicted.bytes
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

func (c *Controller) memoryLocked() Memory {
	return Memory{Keys: len(c.histories), Bytes: c.totalBytes, Budget: c.budget, Forgotten: c.evictions}
}

func (n counters) clone() counters {
	n.enqueues, n.dropped = maps.Clone(n.enqueues), maps.Clone(n.dropped)
	return n
}
