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

// Indexer is the local copy of one resource: objects by key, and indices over
// them. See the package's doc for what it promises. Make it with New.
type Indexer struct {
	name string

	// mu is held for a few lookups at most, by readers and writer alike. It is
	// not one that lets readers share: where those are many, the writer would wait
	// until each of them has had its turn on a core.
	mu    sync.Mutex
	cells cells   // of all objects
	keys  table   // the place of each by its key
	order ordered // all of them; those of a namespace stand together

	// indices are told of every change of cells under the same lock: no reader
	// sees the one without the other.
	indices []index
	names   map[string]*indexState
	unheard []IndexFailure // the first of each index, as long as it was not logged

	// version is how far the copy has come: everything that the stream said up
	// to there is in cells.
	version string
	rewinds int // how often it went back
	waiters waiters

	tiers        tiers // what cells hold
	dictionaries map[*wire.Dictionary]int
	saved        int64 // what was cut from all objects that ever came

	policy  policy
	packs   atomic.Int64
	unpacks atomic.Int64
	decodes atomic.Int64
	failed  atomic.Int64
	running atomic.Bool
	synced  chan struct{}
}

var _ fifo.Known = (*Indexer)(nil)

// New makes an empty Indexer. It starts nothing. The name is for errors and for
// people: by custom the resource, in the plural.
func New(name string) *Indexer {
	return &Indexer{
		name:         name,
		keys:         newTable(0),
		names:        map[string]*indexState{},
		dictionaries: map[*wire.Dictionary]int{},
		synced:       make(chan struct{}),
	}
}

// Name is what New was given.
func (x *Indexer) Name() string { return x.name }

// Run takes entries from f into the store until ctx ends or f is closed and
// empty, and returns nil then: to be told to stop is no failure. It is the only
// writer; a second Run at the same time is an error.
//
// Every handler is called with every change, one after the other, here, after
// the store holds it and before the next entry is taken. So handlers must not
// wait: they put a key into a queue, and that is all. A handler that panics
// takes Run with it, and should take the program: the store is whole and its
// lock is free, but that change has not reached the handlers that come after,
// and nothing would ever tell them.
func (x *Indexer) Run(ctx context.Context, f *fifo.FIFO, handlers ...func(Change)) error {
	if !x.running.CompareAndSwap(false, true) {
		return fmt.Errorf("indexer %s runs already", x.name)
	}
	defer x.running.Store(false)
	var changes []Change
	var failed int64
	process := func(e fifo.Entry) error {
		changes = x.apply(changes[:0], e)
		failed = x.logFailures(ctx, failed)
		tell(changes, handlers)
		clear(changes)
		return nil
	}
	for {
		err := f.Pop(ctx, process)
		x.noteSynced(f)
		if errors.Is(err, fifo.ErrClosed) || ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return fmt.Errorf("indexer %s: %w", x.name, err)
		}
	}
}

func tell(changes []Change, handlers []func(Change)) {
	for _, c := range changes {
		for _, handle := range handlers {
			handle(c)
		}
	}
}

// Apply takes an entry into the store and says what changed, in order. It is a
// fold: no clock, no I/O, no goroutine, so the same entries make the same store
// and the same changes. The store holds an entry as a whole or not at all:
// readers never see an object between two deltas of one entry.
//
// Run calls it. Whoever calls it himself must be the only writer.
func (x *Indexer) Apply(e fifo.Entry) []Change { return x.apply(nil, e) }

func (x *Indexer) apply(changes []Change, e fifo.Entry) []Change {
	now := x.latest(e.Key)
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, d := range e.Deltas {
		changes, now = x.foldLocked(changes, e.Key, now, d)
	}
	x.publishLocked(e.ResourceVersion)
	return changes
}

// latest is what the store holds under a key, or nil. If it is packed, it is
// unpacked here, where nobody waits for it. Between here and the lock nobody
// else puts another object there, at most the same one in its other form.
func (x *Indexer) latest(key types.NamespacedName) *wire.Object {
	f, ok := x.find(key)
	if !ok {
		return nil
	}
	return x.open(f.cell)
}

// foldLocked takes one delta into a store that holds now under the key, and
// returns what it holds then.
func (x *Indexer) foldLocked(changes []Change, key types.NamespacedName, now *wire.Object, d fifo.Delta) ([]Change, *wire.Object) {
	c := Change{Key: key, Initial: d.Initial, Merged: d.Merged, Received: d.Received}
	switch d.Type {
	case fifo.Added, fifo.Updated:
		if now != nil && now.UID() != d.Object.UID() {
			changes = append(changes, Change{Type: Deleted, Key: key, Old: now, FinalStateUnknown: true})
			x.dropLocked(key, now)
			now = nil
		}
		c.Type, c.New = Created, d.Object
		if now != nil {
			c.Type, c.Old = Updated, now
		}
		x.putLocked(key, now, d.Object, d.Initial)
		now = d.Object
	case fifo.Deleted:
		c.Type, c.Old, c.FinalStateUnknown = Deleted, d.Object, d.FinalStateUnknown
		if c.Old == nil {
			c.Old = now
		}
		if now != nil {
			x.dropLocked(key, now)
			now = nil
		}
		if c.Old == nil {
			return changes, nil
		}
	case fifo.Sync:
		if now == nil {
			return changes, nil
		}
		c.Type, c.Old, c.New, c.Resync = Updated, now, now, true
	default:
		return changes, now
	}
	return append(changes, c), now
}

// putLocked stores an object, plain: in the place of was, or in a new one if
// that is nil.
func (x *Indexer) putLocked(key types.NamespacedName, was, o *wire.Object, initial bool) {
	if p, ok := x.keys.get(key, &x.cells); ok {
		for _, i := range x.indices {
			i.move(p, was, o)
		}
		x.overwriteLocked(p, o, initial)
		return
	}
	p := x.insertLocked(key, o, initial)
	for _, i := range x.indices {
		i.add(p, o)
	}
}

// dropLocked removes an object from every index and from the cache.
func (x *Indexer) dropLocked(key types.NamespacedName, was *wire.Object) {
	p, ok := x.keys.get(key, &x.cells)
	if !ok {
		return
	}
	for _, i := range x.indices {
		i.drop(p, was)
	}
	x.eraseLocked(key, p)
}

// Object is the newest state of one object.
func (x *Indexer) Object(key types.NamespacedName) (*wire.Object, bool) {
	f, ok := x.find(key)
	if !ok {
		return nil, false
	}
	return x.look(f), true
}

// Objects is every object of one namespace, or of all if it is empty, in the
// order of their keys, as of one moment.
func (x *Indexer) Objects(namespace string) []*wire.Object {
	m := x.moment(namespace)
	return m.objects(x)
}

// Known implements fifo.Known. Nothing is unpacked for it.
func (x *Indexer) Known(key types.NamespacedName) (uid types.UID, resourceVersion string, ok bool) {
	f, ok := x.find(key)
	if !ok {
		return "", "", false
	}
	uid, resourceVersion = f.cell.identity()
	return uid, resourceVersion, true
}

// Keys implements fifo.Known. It runs over the keys of one moment, in their
// order, and holds no lock while it does. Nothing is unpacked for it. A key may be
// a part of its object: clone one that is to be kept for longer.
func (x *Indexer) Keys() iter.Seq[types.NamespacedName] {
	m := x.moment("")
	return func(yield func(types.NamespacedName) bool) {
		for f := range m.each {
			if !yield(f.cell.key()) {
				return
			}
		}
	}
}
