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
)

// inlineVersion stores a resourceVersion by value, because the original string would keep its whole
// object in memory. Real versions have at most 20 digits; longer ones are truncated.
type inlineVersion struct {
	length uint8
	bytes  [23]byte
}

func newInlineVersion(s string) (v inlineVersion) {
	v.length = uint8(copy(v.bytes[:], s))
	return v
}

func (v *inlineVersion) String() string { return string(v.bytes[:v.length]) }

// enqueueRecord is one row of a key's history: consecutive identical enqueues, or events that a
// predicate filtered out. It outlives the queue's causes, which are discarded at Done. Times are
// Unix nanoseconds.
type enqueueRecord struct {
	source, event, name string
	droppedBy           string // the predicate that filtered the event out, if any
	oldRV, newRV        inlineVersion
	count               int64
	receivedAt          int64 // when the process received the first event; 0 if unknown
	firstAt, lastAt     int64
	due                 int64 // end of the key's pending delay or backoff; 0 if none
	fromState, toState  workqueue.State
	urgent, lowPriority bool
}

func newEnqueueRecord(cause workqueue.Cause, now time.Time) enqueueRecord {
	return enqueueRecord{
		source: cause.Source, event: cause.Event, name: cause.Name, count: int64(max(cause.Count, 1)),
		oldRV: newInlineVersion(cause.OldRV), newRV: newInlineVersion(cause.NewRV),
		receivedAt: unixNano(cause.First), firstAt: now.UnixNano(), lastAt: now.UnixNano(),
	}
}

// unixNano is like time.Time.UnixNano but returns 0 for the zero time.
func unixNano(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixNano()
}

func (a *enqueueRecord) matches(b *enqueueRecord) bool {
	return a.source == b.source && a.event == b.event && a.name == b.name && a.droppedBy == b.droppedBy &&
		a.fromState == b.fromState && a.toState == b.toState && a.urgent == b.urgent && a.lowPriority == b.lowPriority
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
	lastCauses []enqueueRecord // causes of the last completed reconcile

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

// addEnqueue records a. It merges a into the previous record if the two match and no reconcile has
// started in between.
func (h *history) addEnqueue(record enqueueRecord) {
	if last := h.enqueues.last(); last != nil && last.matches(&record) && !h.reconciledSince(last.lastAt) {
		last.count, last.lastAt, last.due, last.newRV = last.count+record.count, record.lastAt, record.due, record.newRV
		return
	}
	record.name = h.internName(record.name)
	h.enqueues.push(record, maxEnqueues)
}

func (h *history) reconciledSince(when int64) bool {
	last := h.reconciles.last()
	return last != nil && last.startedAt >= when
}

// internName returns a copy of name, reusing an earlier copy if possible. The original string would
// keep its whole object in memory.
func (h *history) internName(name string) string {
	for i := h.enqueues.size - 1; i >= 0; i-- {
		if record := h.enqueues.at(i); record.name == name {
			return record.name
		}
	}
	return strings.Clone(name)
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

func (h *history) setLastCauses(causes []workqueue.Cause) {
	h.lastCauses = h.lastCauses[:0]
	for _, c := range causes {
		record := newEnqueueRecord(c, c.First)
		record.name, record.lastAt = h.internName(c.Name), c.Last.UnixNano()
		h.lastCauses = append(h.lastCauses, record)
	}
}

// size estimates the history's memory use in bytes. It excludes source and event strings, which are
// constants.
func (h *history) size() int {
	n := int(unsafe.Sizeof(*h)) + mapEntryBytes + len(h.key.Namespace) + len(h.key.Name)
	n += cap(h.enqueues.items)*int(unsafe.Sizeof(enqueueRecord{})) + cap(h.reconciles.items)*int(unsafe.Sizeof(reconcileRecord{})) + cap(h.lastCauses)*int(unsafe.Sizeof(enqueueRecord{}))
	previousName := ""
	for i := range h.enqueues.items {
		if name := h.enqueues.items[i].name; name != previousName { // This overcounts names that alternate.
			n += len(name)
			previousName = name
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
		r.grow(min(max(2*r.size, 2), limit))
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

func (r *ring[T]) grow(capacity int) {
	items := make([]T, capacity)
	for i := range r.size {
		items[i] = *r.at(i)
	}
	r.items, r.head = items, 0
}
