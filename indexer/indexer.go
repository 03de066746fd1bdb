package indexer

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"sync"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/types"

	"millrace/fifo"
	"millrace/wire"
)

// The indexer is the cache: a map from a key, namespace/name, to the object. Run takes deltas from the FIFO, applies them to
// the map, and then calls the handlers with each change. So when a handler enqueues a key, the cache already shows that change.
// An index maps a computed value, such as a node's name, to the objects that have that value.

// Indexer is the local cache of one resource, with its secondary indexes. Create it with New.
type Indexer struct {
	name    string
	running atomic.Bool
	synced  chan struct{}

	// mu guards objects, indexes and version. It is not an RWMutex, because a writer would have
	// to wait until the scheduler had run every reader that holds the lock.
	mu      sync.Mutex
	objects objectStore    // a sorted map from key to object (storage.go)
	indexes []untypedIndex // each index maps a computed value to objects (index.go)
	version cacheVersion   // the resourceVersion that the cache has reached (version.go)

	// The fields below support optimizations and diagnostics. The core cache logic in this file does not depend on them.
	recent   recentReads     // caches the decoded form of recently read objects (recent.go)
	failures indexFailureLog // reports index functions that panic (index_failure.go)
	scope    scopeCheck      // reports keys that have the wrong scope, namespaced or cluster-scoped (scope.go)
	counts   counters        // feeds Stats (stats.go)
}

var _ fifo.Known = (*Indexer)(nil)

// New returns an empty Indexer and starts no goroutines. The name appears in errors and logs, and
// is usually the plural resource name.
func New(name string) *Indexer {
	return &Indexer{name: name, synced: make(chan struct{}), objects: newObjectStore(), recent: newRecentReads()}
}

// Name returns the name that was passed to New.
func (x *Indexer) Name() string { return x.name }

// Run pops entries from f, applies each to the cache, and calls every handler with every change. It
// returns nil when ctx is done or f is closed and empty, and an error if it is already running.
//
// Handlers run on this goroutine and must not block; they should only enqueue keys. A handler's
// panic is not recovered and should end the program: the cache is intact, but the remaining
// handlers would never receive that change.
func (x *Indexer) Run(ctx context.Context, f *fifo.FIFO, handlers ...func(Change)) error {
	if !x.running.CompareAndSwap(false, true) {
		return fmt.Errorf("indexer %s is already running", x.name)
	}
	defer x.running.Store(false)
	x.scope.setLogger(ctx)
	var changes []Change // reused for every entry
	process := func(e fifo.Entry) error {
		changes = x.apply(changes[:0], e)
		x.logIndexFailures(ctx)
		callHandlers(changes, handlers)
		clear(changes)
		return nil
	}
	for {
		err := f.Pop(ctx, process)
		x.markSyncedIfFIFOSynced(f)
		if errors.Is(err, fifo.ErrClosed) || ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return fmt.Errorf("indexer %s: %w", x.name, err)
		}
	}
}

func callHandlers(changes []Change, handlers []func(Change)) {
	for _, c := range changes {
		for _, handle := range handlers {
			handle(c)
		}
	}
}

// Apply writes an entry to the cache and returns the resulting changes, in order. Readers see all
// of the entry's deltas or none. Run calls Apply; any other caller must be the only writer.
func (x *Indexer) Apply(e fifo.Entry) []Change { return x.apply(nil, e) }

// apply is Apply, but appends to changes.
func (x *Indexer) apply(changes []Change, e fifo.Entry) []Change {
	current := x.objectForWriter(e.Key) // the cached version, or nil
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, d := range e.Deltas {
		changes, current = x.applyDeltaLocked(changes, e.Key, current, d)
	}
	x.publishVersionLocked(e.ResourceVersion)
	return changes
}

// applyDeltaLocked applies one delta to key, whose cached object is current. It returns changes
// with the resulting changes appended, and the key's new cached object.
func (x *Indexer) applyDeltaLocked(changes []Change, key types.NamespacedName, current *wire.Object, d fifo.Delta) ([]Change, *wire.Object) {
	c := Change{Key: key, Initial: d.Initial, Merged: d.Merged, Received: d.Received}
	switch d.Type {
	case fifo.Added, fifo.Updated:
		if current != nil && current.UID() != d.Object.UID() {
			// The object was recreated, so report the deletion of the old UID first.
			changes = append(changes, Change{Type: Deleted, Key: key, Old: current, FinalStateUnknown: true})
			x.deleteLocked(key, current)
			current = nil
		}
		c.Type, c.New = Created, d.Object
		if current != nil {
			c.Type, c.Old = Updated, current
		}
		x.putLocked(key, current, d.Object, d.Initial)
		current = d.Object
	case fifo.Deleted:
		c.Type, c.Old, c.FinalStateUnknown = Deleted, d.Object, d.FinalStateUnknown
		if c.Old == nil {
			c.Old = current // A tombstone may have no object, so use the cached version.
		}
		if current != nil {
			x.deleteLocked(key, current)
			current = nil
		}
		if c.Old == nil {
			return changes, nil
		}
	case fifo.Sync:
		if current == nil {
			return changes, nil
		}
		c.Type, c.Old, c.New, c.Resync = Updated, current, current, true
	default: // A Bookmark changes no object.
		return changes, current
	}
	return append(changes, c), current
}

// putLocked stores an object and updates every index. old is the version it replaces, or nil.
// The indexes refer to objects by the ID that the store assigns.
func (x *Indexer) putLocked(key types.NamespacedName, old, o *wire.Object, fromInitialList bool) {
	if id, ok := x.objects.find(key); ok {
		for _, index := range x.indexes {
			index.update(id, old, o)
		}
		x.objects.overwrite(id, o, fromInitialList)
		return
	}
	x.scope.recordKey(key)
	id := x.objects.insert(key, o, fromInitialList)
	for _, index := range x.indexes {
		index.add(id, o)
	}
}

// deleteLocked removes an object from every index and from the store.
func (x *Indexer) deleteLocked(key types.NamespacedName, old *wire.Object) {
	id, ok := x.objects.find(key)
	if !ok {
		return
	}
	for _, index := range x.indexes {
		index.remove(id, old)
	}
	x.objects.remove(key, id)
	x.compactIfMostlyEmptyLocked()
	x.recent.forget(key)
}

// Object returns the cached version of one object, without decoding it. It logs an error, once, if
// the key has a namespace and the resource is cluster-scoped, or the reverse.
func (x *Indexer) Object(key types.NamespacedName) (*wire.Object, bool) {
	o, _ := x.readKey(key)
	return o, o != nil
}

// Objects returns a snapshot of the objects in a namespace, in key order. An empty namespace
// selects all objects.
func (x *Indexer) Objects(namespace string) []*wire.Object {
	snap := x.snapshotNamespace(namespace)
	return snap.readAll(x)
}

// Known returns the UID and resourceVersion of a cached object without decompressing it. It
// implements fifo.Known.
func (x *Indexer) Known(key types.NamespacedName) (uid types.UID, resourceVersion string, ok bool) {
	ref, ok := x.lookup(key)
	if !ok {
		return "", "", false
	}
	uid, resourceVersion = ref.stored.uidAndVersion()
	return uid, resourceVersion, true
}

// Keys iterates over a snapshot of all keys in order, without locking or decompressing. It
// implements fifo.Known. Keys may share memory with their objects, so clone any that you keep.
func (x *Indexer) Keys() iter.Seq[types.NamespacedName] {
	snap := x.snapshotNamespace("")
	return func(yield func(types.NamespacedName) bool) {
		for ref := range snap.iterate {
			if !yield(ref.stored.key()) {
				return
			}
		}
	}
}
