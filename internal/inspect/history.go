package inspect

import (
	"math"
	"strings"
	"time"
	"unsafe"

	"k8s.io/apimachinery/pkg/types"

	"millrace/reconcile"
	"millrace/workqueue"
)

const (
	// maxEnqueues and maxReconciles limit one key's history to its latest records. A typical
	// TaskRun is enqueued and reconciled about twenty times.
	maxEnqueues, maxReconciles = 32, 16
	maxErrorBytes              = 256
	maxVersionBytes            = 23 // real resourceVersions have at most 20 digits
)

// enqueueRecord is one row of a key's history: consecutive identical enqueues, or events that a
// predicate filtered out. Cause.First is when the process received the first event, if known.
type enqueueRecord struct {
	workqueue.Asked
	droppedBy string // the predicate that filtered the event out, if any
	firstAt   int64  // when the first event was recorded, in Unix nanoseconds
}

func (a *enqueueRecord) matches(b *enqueueRecord) bool {
	return a.Cause.Source == b.Cause.Source && a.Cause.Event == b.Cause.Event && a.Cause.Name == b.Cause.Name &&
		a.droppedBy == b.droppedBy && a.From == b.From && a.To == b.To && a.Urgent == b.Urgent && a.Low == b.Low
}

// reconcileRecord describes one Get of a key and its result.
type reconcileRecord struct {
	startedAt, completedAt int64 // Unix nanoseconds; completedAt is 0 while in flight
	waited                 time.Duration
	duration               time.Duration // time spent in the reconcile function
	requeueAfter           time.Duration
	outcome                reconcile.Outcome
	stale                  bool // postponed because a cache lagged behind the key's own writes
	panicked               bool
	err                    string
}

// history holds the recent enqueues and reconciles of one key.
type history struct {
	key types.NamespacedName

	enqueues   ring[enqueueRecord]
	reconciles ring[reconcileRecord]
	lastCauses []workqueue.Cause // causes of the last completed reconcile

	reconcileCount    uint64 // includes reconciles that the ring has overwritten
	activity          float64
	activityUpdatedAt int64 // when activity was last updated

	bytes        int // size as last counted toward the budget
	newer, older *history
}

// activityWindow is the time constant of history.activity, an exponentially decaying count of
// reconciles. The count approximates the reconciles per window.
const activityWindow = time.Minute

func (h *history) activityAt(now int64) float64 {
	return h.activity * math.Exp(-float64(now-h.activityUpdatedAt)/float64(activityWindow))
}

// addEnqueue appends record, or merges it into the previous record if the two match and no reconcile
// has started in between.
func (h *history) addEnqueue(record enqueueRecord, now time.Time) {
	record.Cause = h.cloneCause(record.Cause)
	record.firstAt, record.Cause.Last = now.UnixNano(), now
	last, latest := h.enqueues.last(), h.reconciles.last()
	if last != nil && last.matches(&record) && (latest == nil || latest.startedAt < last.Cause.Last.UnixNano()) {
		last.Cause.Count += record.Cause.Count
		last.Cause.NewRV, last.Cause.Last, last.Due = record.Cause.NewRV, now, record.Due
		return
	}
	h.enqueues.push(record, maxEnqueues)
}

// cloneCause returns a copy of c that keeps no object or observer's value in memory.
func (h *history) cloneCause(c workqueue.Cause) workqueue.Cause {
	c.Count, c.Value = max(c.Count, 1), nil
	c.OldRV, c.NewRV = strings.Clone(c.OldRV[:min(len(c.OldRV), maxVersionBytes)]), strings.Clone(c.NewRV[:min(len(c.NewRV), maxVersionBytes)])
	for i := h.enqueues.size - 1; i >= 0; i-- {
		if name := h.enqueues.at(i).Cause.Name; name == c.Name { // Reuse an earlier copy.
			c.Name = name
			return c
		}
	}
	c.Name = strings.Clone(c.Name)
	return c
}

func (h *history) startReconcile(now int64, waited time.Duration) {
	h.reconciles.push(reconcileRecord{startedAt: now, waited: waited}, maxReconciles)
	h.activity = h.activityAt(now) + 1
	h.activityUpdatedAt = now
	h.reconcileCount++
}

// completeReconcile marks the reconcile in flight as completed and returns it. It adds a record if
// the reconcile started before this history was created.
func (h *history) completeReconcile(now int64) *reconcileRecord {
	last := h.reconciles.last()
	if last == nil || last.completedAt != 0 {
		h.reconciles.push(reconcileRecord{startedAt: now}, maxReconciles)
		last = h.reconciles.last()
	}
	last.completedAt = now
	return last
}

// size estimates the history's memory use in bytes. It excludes source and event strings, which are
// constants.
func (h *history) size() int {
	n := int(unsafe.Sizeof(*h)) + mapEntryBytes + len(h.key.Namespace) + len(h.key.Name)
	n += cap(h.enqueues.items)*int(unsafe.Sizeof(enqueueRecord{})) + cap(h.reconciles.items)*int(unsafe.Sizeof(reconcileRecord{})) + cap(h.lastCauses)*int(unsafe.Sizeof(workqueue.Cause{}))
	previousName := ""
	for i := range h.enqueues.items {
		c := &h.enqueues.items[i].Cause
		n += len(c.OldRV) + len(c.NewRV)
		if c.Name != previousName { // This overcounts names that alternate.
			n += len(c.Name)
			previousName = c.Name
		}
	}
	for i := range h.reconciles.items {
		n += len(h.reconciles.items[i].err)
	}
	return n
}

// mapEntryBytes is the approximate size of one entry in Controller.histories.
const mapEntryBytes = 80

// ring is a ring buffer that doubles in size up to a limit and then overwrites its oldest item.
type ring[T any] struct {
	items       []T
	head, size  int
	overwritten uint64
}

func (r *ring[T]) at(i int) *T {
	if i += r.head; i >= len(r.items) {
		i -= len(r.items)
	}
	return &r.items[i]
}

func (r *ring[T]) last() *T {
	if r.size == 0 {
		return nil
	}
	return r.at(r.size - 1)
}

func (r *ring[T]) push(v T, limit int) {
	if r.size == len(r.items) && r.size < limit {
		items := make([]T, min(max(2*r.size, 2), limit))
		copy(items, r.items) // The ring has not wrapped yet.
		r.items = items
	}
	if r.size < len(r.items) {
		r.size++
	} else {
		if r.head++; r.head == len(r.items) {
			r.head = 0
		}
		r.overwritten++
	}
	*r.last() = v
}
