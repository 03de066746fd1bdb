package fifo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// The FIFO is the queue between the reflector and the cache, so that a slow handler never keeps the reflector from reading its watch.
// It holds deltas, each of which is one change to one object.
//
//   - The reflector calls Add, Update and Delete with watch events. The FIFO transforms the object, and queues a delta.
//   - The indexer calls Pop, and gets the pending deltas of one key. Those are merged, so a newer update replaces an older one (merge.go).
//   - The reflector calls Begin, Item and Commit with a list. A list shows only what exists, so Commit
//     queues a tombstone, which is an inferred deletion, for each known object that the list lacks.

// ErrClosed is returned to the producer after Close, and by Pop once the queue has drained.
var ErrClosed = errors.New("fifo: queue is closed")

// Known is a read-only view of the consumer's cache, like client-go's KnownObjects. The FIFO uses
// it to skip unchanged objects and to detect deletions during a relist. Its methods are called with
// the FIFO's lock held, so they must not call the FIFO.
type Known interface {
	// Known returns the UID and resourceVersion of a cached object.
	Known(key types.NamespacedName) (uid types.UID, resourceVersion string, ok bool)
	// Keys iterates over the keys of all cached objects, in any order.
	Keys() iter.Seq[types.NamespacedName]
}

// FIFO is a queue of deltas, merged by key, for one producer and one consumer. Create it with New.
type FIFO struct {
	consumerCache Known
	cfg           Config

	// wakeConsumer wakes a blocked Pop when an entry is queued or the FIFO is closed. It is a
	// channel rather than a sync.Cond so that Pop can also select on its context.
	wakeConsumer chan struct{}
	// wakeProducer wakes a producer blocked in Room when an entry is popped or the FIFO is closed.
	wakeProducer chan struct{}

	mu sync.Mutex

	// entriesByKey holds the queued entries, except for bookmarks, which have no key.
	entriesByKey   map[types.NamespacedName]*queueNode
	peakEntryCount int
	// head and tail are the oldest and newest entries of the queue, or nil if it is empty.
	head, tail *queueNode
	// inFlightEntry is the entry that the consumer is applying. It has left the queue but may not be
	// in the cache yet, so lookups must check it too.
	inFlightEntry *queueNode

	// notYetListed holds the known keys that the current list has not returned yet; Commit deletes
	// them. It is nil between lists. During the initial list it is empty and so uses no memory,
	// unlike a set of the listed keys.
	notYetListed map[types.NamespacedName]struct{}
	lastListSize int // number of objects in the latest list, used to presize notYetListed

	// receivedRV is the resourceVersion of the latest event, bookmark or committed list.
	receivedRV   string
	lastPoppedRV string // ResourceVersion of the last popped entry
	lastSeq      uint64 // sequence number of the last queued entry

	initialListPending bool          // true until the initial list is committed
	initialListEndSeq  uint64        // sequence number of the last entry of the initial list
	synced             chan struct{} // closed once the initial list has been processed
	closed             bool
}

// New returns an empty FIFO. It starts no goroutines.
func New(known Known, cfg Config) *FIFO {
	if cfg.MaxInitialBacklog <= 0 {
		cfg.MaxInitialBacklog = 512
	}
	return &FIFO{
		consumerCache:      known,
		cfg:                cfg,
		entriesByKey:       map[types.NamespacedName]*queueNode{},
		initialListPending: true,
		synced:             make(chan struct{}),
		wakeConsumer:       make(chan struct{}, 1),
		wakeProducer:       make(chan struct{}, 1),
	}
}

// Add queues the object of an ADDED event. The FIFO derives the delta type from the object's known
// state, not from the event type. The object may be borrowed (see wire.Event); the FIFO copies what
// it keeps.
//
// Add returns ErrClosed or the transform's error. After a transform error, the consumer keeps its
// previous version, and a list in progress does not delete the object.
func (f *FIFO) Add(o *wire.Object) error { return f.upsert(o, o.ResourceVersion()) }

// Update queues the object of a MODIFIED event. See Add.
func (f *FIFO) Update(o *wire.Object) error { return f.upsert(o, o.ResourceVersion()) }

// upsert transforms an object and merges it into the entry for its key. streamRV is the watch's new
// resourceVersion, or empty for a refetched object, which does not advance the watch.
func (f *FIFO) upsert(o *wire.Object, streamRV string) error {
	if f.skipIfUnchanged(o, streamRV) {
		return nil
	}
	transformed, err := f.transform(o)
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		return ErrClosed
	}
	if err == nil {
		e := f.getOrEnqueueEntryLocked(o.Key())
		e.Deltas = mergeUpsert(e.Deltas, f.latestStateLocked(o.Key()), f.newChangeLocked(transformed))
	}
	f.advanceVersionUnlessListingLocked(streamRV)
	return err
}

// transform strips fields from the borrowed object o with Config.Transform, and returns a copy that is
// safe to keep. Every object passes through here before it is queued.
func (f *FIFO) transform(o *wire.Object) (*wire.Object, error) {
	if f.cfg.Transform == nil {
		return o.Own(), nil
	}
	transformed, err := f.callTransform(o) // f.cfg.Transform(o), with a panic turned into an error
	if err == nil && (transformed == nil || transformed.Key() != o.Key() || stateOf(transformed) != stateOf(o)) {
		err = errIdentityChanged
	}
	if err != nil {
		return nil, fmt.Errorf("transform %s: %w", o.Key(), err)
	}
	return transformed.Own(), nil
}

// skipIfUnchanged reports whether the queue or the cache already has o with this UID and resourceVersion. If so,
// the object is not transformed, copied or queued. Most objects of a relist are skipped this way.
func (f *FIFO) skipIfUnchanged(o *wire.Object, streamRV string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.markListedLocked(o.Key())
	if f.closed || !f.latestStateLocked(o.Key()).matches(o) {
		return false
	}
	f.advanceVersionUnlessListingLocked(streamRV)
	return true
}

// Delete queues the deletion of an object, and ignores an unknown object. If the transform rejects
// the last version, Delete queues a tombstone instead. The only error is ErrClosed.
func (f *FIFO) Delete(o *wire.Object) error {
	transformed, err := f.transform(o)
	if err != nil {
		transformed = nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		return ErrClosed
	}
	f.queueDeletionLocked(o.Key(), transformed)
	f.advanceVersionUnlessListingLocked(o.ResourceVersion())
	return nil
}

// queueDeletionLocked queues a Deleted delta if the object exists. o is its last version, or nil.
func (f *FIFO) queueDeletionLocked(key types.NamespacedName, o *wire.Object) {
	prev := f.latestStateLocked(key)
	if !prev.exists {
		return
	}
	e := f.getOrEnqueueEntryLocked(key)
	e.Deltas = mergeDelete(e.Deltas, prev, f.newChangeLocked(o))
}

// Pop blocks until an entry is queued, passes it to process, and returns the result. No lock is
// held while process runs. The entry is not requeued if process fails or panics. There is only one
// consumer: a Pop panics if it finds an entry while another Pop is processing.
//
// Pop returns ErrClosed once the FIFO is closed and empty. If ctx is done, Pop returns the wrapped
// cause, even if entries are queued.
func (f *FIFO) Pop(ctx context.Context, process func(Entry) error) error {
	e, err := f.waitForEntry(ctx)
	if err != nil {
		return err
	}
	defer f.finishEntry(e)
	return process(e.Entry)
}

// Begin starts a list. Begin, Item and Commit together correspond to client-go's Replace, but they
// never hold the whole list in memory.
func (f *FIFO) Begin() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.notYetListed = make(map[types.NamespacedName]struct{}, f.lastListSize)
	f.lastListSize = 0
	for key := range f.consumerCache.Keys() {
		f.notYetListed[key] = struct{}{}
	}
	for key := range f.entriesByKey {
		f.notYetListed[key] = struct{}{}
	}
	if f.inFlightEntry != nil {
		f.notYetListed[f.inFlightEntry.Key] = struct{}{}
	}
}

// Item queues one object of a list. See Add.
func (f *FIFO) Item(o *wire.Object) error { return f.upsert(o, o.ResourceVersion()) }

func (f *FIFO) markListedLocked(key types.NamespacedName) {
	if f.notYetListed != nil {
		delete(f.notYetListed, key)
		f.lastListSize++
	}
}

// Commit ends a list that is complete as of resourceVersion. It queues a tombstone, in key order,
// for each known object that the list did not contain.
func (f *FIFO) Commit(resourceVersion string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		return
	}
	for _, key := range sortedKeys(maps.Keys(f.notYetListed)) {
		f.queueDeletionLocked(key, nil)
	}
	f.notYetListed = nil
	f.advanceVersionLocked(resourceVersion)
	if f.initialListPending {
		f.endInitialListLocked()
	}
}

// Abort ends an incomplete list. Its items stay queued, and nothing is deleted.
func (f *FIFO) Abort() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.notYetListed = nil
}

func sortedKeys(keys iter.Seq[types.NamespacedName]) []types.NamespacedName {
	return slices.SortedFunc(keys, func(a, b types.NamespacedName) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
}

// The rest of this file makes Pop wait, and shuts the queue down.

func (f *FIFO) waitForEntry(ctx context.Context) (*queueNode, error) {
	for {
		e, err := f.tryDequeue(ctx)
		if e != nil || err != nil {
			return e, err
		}
		select {
		case <-f.wakeConsumer:
		case <-ctx.Done():
		}
	}
}

// tryDequeue removes and returns the oldest entry, or returns nil if the caller must wait.
func (f *FIFO) tryDequeue(ctx context.Context) (*queueNode, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch {
	case ctx.Err() != nil:
		return nil, fmt.Errorf("pop: %w", context.Cause(ctx))
	case f.head != nil && f.inFlightEntry != nil:
		panic("fifo: Pop was called concurrently; only one consumer is allowed")
	case f.head != nil:
		return f.dequeueLocked(), nil
	case f.closed:
		return nil, ErrClosed
	}
	return nil, nil //nolint:nilnil // The queue is empty, which is not an error.
}

func (f *FIFO) finishEntry(e *queueNode) {
	f.clearInFlightEntry(e)
	if f.cfg.Trace.Done != nil {
		f.cfg.Trace.Done(e.Entry)
	}
}

func (f *FIFO) clearInFlightEntry(e *queueNode) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.inFlightEntry = nil
	f.signalSyncedLocked(e)
}

// Close stops accepting changes. Pop drains the queue and then returns ErrClosed. Close is
// idempotent.
func (f *FIFO) Close() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.closed = true
	f.notifyConsumer()
	signalNonBlocking(f.wakeProducer)
}
