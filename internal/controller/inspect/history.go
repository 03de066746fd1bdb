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
	// maxEnqueueRecords and maxReconcileRecords limit one key's history to its latest records. A typical
	// TaskRun is enqueued and reconciled about twenty times.
	maxEnqueueRecords, maxReconcileRecords = 32, 16
	maxErrorBytes                          = 256
	maxResourceVersionBytes                = 23 // real resourceVersions have at most 20 digits
)

// enqueueRecord is one row of a key's history: one or more consecutive identical events that
// enqueued the key or were filtered out. Cause.First is when the first event was received, if
// known.
type enqueueRecord struct {
	workqueue.Asked
	droppedByPredicate string // the predicate that filtered the event out, if any
	firstRecordedAt    int64  // when the first event was recorded, in Unix nanoseconds
}

func (a *enqueueRecord) matches(b *enqueueRecord) bool {
	return a.Cause.Source == b.Cause.Source && a.Cause.Event == b.Cause.Event && a.Cause.Name == b.Cause.Name &&
		a.droppedByPredicate == b.droppedByPredicate && a.From == b.From && a.To == b.To && a.Urgent == b.Urgent && a.Low == b.Low
}

// reconcileRecord describes one reconcile of a key, from dequeue to result.
type reconcileRecord struct {
	startedAt, completedAt int64 // Unix nanoseconds; completedAt is 0 while in flight
	queueLatency           time.Duration
	duration               time.Duration // time spent in the reconcile function
	requeueAfter           time.Duration
	outcome                reconcile.Outcome
	postponedByStaleCache  bool // postponed because a cache lagged behind the key's own writes
	panicked               bool
	err                    string
}

// keyHistory holds the recent enqueues and reconciles of one key.
type keyHistory struct {
	key types.NamespacedName

	enqueues            ringBuffer[enqueueRecord]
	reconciles          ringBuffer[reconcileRecord]
	lastReconcileCauses []workqueue.Cause // causes of the last completed reconcile

	reconcileCount uint64 // total reconciles, including those no longer in the ring buffer
	reconcileRate  float64
	rateUpdatedAt  int64 // when reconcileRate was last updated, in Unix nanoseconds

	lastEstimatedBytes int // this history's share of Controller.totalBytes
	lruNewer, lruOlder *keyHistory
}

// rateWindow is the time constant of keyHistory.reconcileRate. That rate is an exponentially
// decaying count, which approximates the number of reconciles per window.
const rateWindow = time.Minute

func (h *keyHistory) reconcileRateAt(now int64) float64 {
	return h.reconcileRate * math.Exp(-float64(now-h.rateUpdatedAt)/float64(rateWindow))
}

// addEnqueue appends record, or merges it into the previous record if the two match and no reconcile
// has started in between.
func (h *keyHistory) addEnqueue(record enqueueRecord, now time.Time) {
	record.Cause = h.cloneCause(record.Cause)
	record.firstRecordedAt, record.Cause.Last = now.UnixNano(), now
	last, latest := h.enqueues.last(), h.reconciles.last()
	if last != nil && last.matches(&record) && (latest == nil || latest.startedAt < last.Cause.Last.UnixNano()) {
		last.Cause.Count += record.Cause.Count
		last.Cause.NewRV, last.Cause.Last, last.Due = record.Cause.NewRV, now, record.Due
		return
	}
	h.enqueues.push(record, maxEnqueueRecords)
}

// cloneCause returns a copy of c that is safe to retain. It clones the strings and clears Value, so
// that the history does not keep cached objects or tracing data in memory.
func (h *keyHistory) cloneCause(c workqueue.Cause) workqueue.Cause {
	c.Count, c.Value = max(c.Count, 1), nil
	c.OldRV, c.NewRV = strings.Clone(c.OldRV[:min(len(c.OldRV), maxResourceVersionBytes)]), strings.Clone(c.NewRV[:min(len(c.NewRV), maxResourceVersionBytes)])
	for i := h.enqueues.size - 1; i >= 0; i-- {
		if name := h.enqueues.at(i).Cause.Name; name == c.Name { // Reuse an earlier record's copy of the name to save memory.
			c.Name = name
			return c
		}
	}
	c.Name = strings.Clone(c.Name)
	return c
}

func (h *keyHistory) startReconcile(now int64, queueLatency time.Duration) {
	h.reconciles.push(reconcileRecord{startedAt: now, queueLatency: queueLatency}, maxReconcileRecords)
	h.reconcileRate = h.reconcileRateAt(now) + 1
	h.rateUpdatedAt = now
	h.reconcileCount++
}

// completeReconcile marks the record of the running reconcile as completed and returns it. It adds
// a record if the reconcile started before this history was created.
func (h *keyHistory) completeReconcile(now int64) *reconcileRecord {
	last := h.reconciles.last()
	if last == nil || last.completedAt != 0 {
		h.reconciles.push(reconcileRecord{startedAt: now}, maxReconcileRecords)
		last = h.reconciles.last()
	}
	last.completedAt = now
	return last
}

// estimateBytes returns the history's approximate memory use. It excludes source and event strings,
// which are constants.
func (h *keyHistory) estimateBytes() int {
	n := int(unsafe.Sizeof(*h)) + mapEntryBytes + len(h.key.Namespace) + len(h.key.Name)
	n += cap(h.enqueues.items)*int(unsafe.Sizeof(enqueueRecord{})) + cap(h.reconciles.items)*int(unsafe.Sizeof(reconcileRecord{})) +
		cap(h.lastReconcileCauses)*int(unsafe.Sizeof(workqueue.Cause{}))
	previousName := ""
	for i := range h.enqueues.items {
		c := &h.enqueues.items[i].Cause
		n += len(c.OldRV) + len(c.NewRV)
		if c.Name != previousName { // Consecutive records with the same name share one string, so count it once.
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

// ringBuffer doubles in size up to a limit and then overwrites its oldest item.
type ringBuffer[T any] struct {
	items            []T
	head, size       int
	overwrittenCount uint64
}

func (r *ringBuffer[T]) at(i int) *T {
	if i += r.head; i >= len(r.items) {
		i -= len(r.items)
	}
	return &r.items[i]
}

func (r *ringBuffer[T]) last() *T {
	if r.size == 0 {
		return nil
	}
	return r.at(r.size - 1)
}

func (r *ringBuffer[T]) push(v T, limit int) {
	if r.size == len(r.items) && r.size < limit {
		items := make([]T, min(max(2*r.size, 2), limit))
		copy(items, r.items) // A plain copy keeps the order, because head stays 0 until the buffer reaches its limit.
		r.items = items
	}
	if r.size < len(r.items) {
		r.size++
	} else {
		if r.head++; r.head == len(r.items) {
			r.head = 0
		}
		r.overwrittenCount++
	}
	*r.last() = v
}
