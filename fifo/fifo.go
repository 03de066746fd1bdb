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

// ErrClosed is what Pop returns when the FIFO is closed and nothing waits any
// more, and what the producer gets from then on.
var ErrClosed = errors.New("fifo: closed")

// Known is the one backward glance of the chain: what the consumer has. Without
// it a list could not tell what has vanished since, nor that an object has not
// changed. The indexer is one.
//
// Its methods are called with the FIFO's lock held; they must not call the
// FIFO.
type Known interface {
	// Known is the UID and resourceVersion of an object that the consumer has.
	Known(key types.NamespacedName) (uid types.UID, resourceVersion string, ok bool)
	// Keys runs over all of them, in any order.
	Keys() iter.Seq[types.NamespacedName]
}

// FIFO is the queue between one producer (a reflector) and one consumer (an
// indexer). See the package's doc for what it promises. Make it with New.
type FIFO struct {
	known Known
	cfg   Config

	// wake has a token when an entry has come, or closed was set, since the
	// consumer looked last. It is a channel and not a condition, so that the
	// consumer can wait for the end of its context beside it at no cost.
	wake chan struct{}
	// room has a token when the consumer has taken an entry since the producer looked
	// last, or closed was set.
	room chan struct{}

	mu sync.Mutex

	// items is what waits, by key: an object is here if and only if its entry
	// is in the queue.
	items map[types.NamespacedName]*entry
	most  int // the largest items has been
	// head and tail are the ends of the queue, in order of arrival. Both nil:
	// it is empty.
	head, tail *entry
	// working is the entry that the consumer has in hand. It is neither in
	// items nor in the queue, and still visible to whoever asks how an object
	// was last known: the consumer may not have taken it in yet.
	working *entry

	// unseen is what existed when the list on its way began, and what that list
	// has not shown so far; nil while there is none. What has come into being
	// since then cannot be missing from it. So a first list holds nothing here,
	// and a relist only gets smaller, and holds none of the strings that it
	// brings.
	unseen map[types.NamespacedName]struct{}
	shown  int // how many objects the list on its way, or the last one, has shown

	// received is the last resourceVersion that the stream has reached: of an
	// event, a bookmark, a committed list.
	received string
	told     string // what the entry that was popped last says
	sequence uint64 // of the last entry that was queued

	initial  bool          // the first list has not been committed
	lastSeen uint64        // the last entry that the first list is done with; valid once initial is false
	synced   chan struct{} // closed when that entry has been processed
	closed   bool
}

// New makes a FIFO. It starts nothing.
func New(known Known, cfg Config) *FIFO {
	if cfg.Crowd <= 0 {
		cfg.Crowd = 512
	}
	return &FIFO{
		known:   known,
		cfg:     cfg,
		items:   map[types.NamespacedName]*entry{},
		initial: true,
		synced:  make(chan struct{}),
		wake:    make(chan struct{}, 1),
		room:    make(chan struct{}, 1),
	}
}

// Add takes the object of an ADDED event. What the event is called makes no
// difference: the FIFO works out what is new.
//
// An error says that the transform refused the object, or ErrClosed. The object
// is then as the consumer last knew it; a list that is on its way counts it as
// there. Other objects are not concerned.
// The object may be lent (see wire.Event): what is kept is its own. Of an object
// that is known as it is, nothing is.
func (f *FIFO) Add(o *wire.Object) error { return f.take(o, o.ResourceVersion()) }

// Update takes the object of a MODIFIED event. See Add.
func (f *FIFO) Update(o *wire.Object) error { return f.take(o, o.ResourceVersion()) }

// take takes an object in; reached is how far the stream has come with it, empty
// if it says nothing about that.
func (f *FIFO) take(o *wire.Object, reached string) error {
	if f.unchanged(o, reached) {
		return nil
	}
	kept, err := f.transform(o)
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		return ErrClosed
	}
	if err == nil {
		e := f.entryLocked(o.Key())
		e.Deltas = upsert(e.Deltas, f.latestLocked(o.Key()), f.newsLocked(kept))
	}
	f.reachByLocked(reached)
	return err
}

// unchanged passes over an object that is known as it is, without transforming
// it: most of a relist is that.
func (f *FIFO) unchanged(o *wire.Object, reached string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.showLocked(o.Key())
	if f.closed || !f.latestLocked(o.Key()).shows(o) {
		return false
	}
	f.reachByLocked(reached)
	return true
}

// Delete takes the object of a DELETED event, in its last state. It is always
// taken in: if the transform refuses that state, the deletion goes on without
// it. An object that nobody knows was never there for the consumer, and is
// passed over. The error is ErrClosed or nil.
func (f *FIFO) Delete(o *wire.Object) error {
	kept, err := f.transform(o)
	if err != nil {
		kept = nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		return ErrClosed
	}
	f.removeLocked(o.Key(), kept)
	f.reachByLocked(o.ResourceVersion())
	return nil
}

// removeLocked queues the end of an object, if it exists; o is its last state
// or nil.
func (f *FIFO) removeLocked(key types.NamespacedName, o *wire.Object) {
	was := f.latestLocked(key)
	if !was.exists {
		return
	}
	e := f.entryLocked(key)
	e.Deltas = remove(e.Deltas, was, f.newsLocked(o))
}

// What waits for one object is folded with each change that comes in. It always
// has one of these shapes, whatever the number of changes:
//
//	Added              a new object
//	Added, Updated     and what became of it
//	Updated            news of a known one
//	Deleted            the end of it
//	Deleted, Added…    the end of one life, and another under the same name
//	Sync               a reminder
//
// The consumer is told of every end that it can tell others about, and of an
// end before the beginning that follows. Of lives that began and ended while
// they waited, it is told of the first end only.

// upsert folds in that the object is now like this. was is the state after
// deltas.
func upsert(deltas []Delta, was state, n news) []Delta {
	d := Delta{Object: n.object, UID: n.object.UID(), Initial: n.initial, Received: n.received}
	if was.exists && was.uid != d.UID {
		deltas, was = remove(deltas, was, news{received: n.received}), state{}
	}
	if !was.exists {
		d.Type = Added
		return append(deltas, d)
	}
	d.Type = Updated
	return update(deltas, d)
}

// update puts an Updated at the end: over an earlier one, and instead of a
// Sync.
func update(deltas []Delta, d Delta) []Delta {
	if len(deltas) == 0 {
		return append(deltas, d)
	}
	switch end := &deltas[len(deltas)-1]; end.Type {
	case Updated:
		d.Merged, d.Received, d.Initial = end.Merged+1, end.Received, end.Initial && d.Initial
		*end = d
		return deltas
	case Sync:
		*end = d
		return deltas
	default:
		return append(deltas, d)
	}
}

// remove folds in that the object is gone. was is the state after deltas; the
// object must exist in it.
func remove(deltas []Delta, was state, n news) []Delta {
	d := Delta{Type: Deleted, Object: n.object, UID: was.uid, Received: n.received}
	if n.object == nil || n.object.UID() != was.uid {
		d.FinalStateUnknown = true // it is another life's end that was seen, or none
		d.Object = newest(deltas)
	}
	first, rest := deltas[:0], deltas
	if len(deltas) > 0 && deltas[0].Type == Deleted {
		first, rest = deltas[:1], deltas[1:]
	}
	for _, r := range rest {
		if r.Type != Sync {
			d.Merged += 1 + r.Merged
			d.Received = earlier(d.Received, r.Received)
		}
	}
	clear(rest)
	if len(first) > 0 {
		first[0].Merged += 1 + d.Merged
		return first
	}
	return append(first, d)
}

// Pop waits for an entry, gives it to process, and returns what process
// returns. There is one consumer: a second Pop while one is processing panics.
//
// While process runs, no lock is held and the producer goes on; the entry stays
// visible as the last known state of its object until process returns, because
// only then the consumer has it. An error from process, or a panic, changes
// nothing about that: the entry is done.
//
// Other errors: ErrClosed when the FIFO is closed and empty; the cause of ctx,
// wrapped, when ctx ends, even if something waits.
func (f *FIFO) Pop(ctx context.Context, process func(Entry) error) error {
	e, err := f.next(ctx)
	if err != nil {
		return err
	}
	defer f.done(e)
	return process(e.Entry)
}

// next takes the oldest entry into work, once there is one.
func (f *FIFO) next(ctx context.Context) (*entry, error) {
	for {
		e, err := f.shift(ctx)
		if e != nil || err != nil {
			return e, err
		}
		select {
		case <-f.wake:
		case <-ctx.Done():
		}
	}
}

// shift is nil and no error if there is nothing to do yet.
func (f *FIFO) shift(ctx context.Context) (*entry, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch {
	case ctx.Err() != nil:
		return nil, fmt.Errorf("pop: %w", context.Cause(ctx))
	case f.head != nil && f.working != nil:
		panic("fifo: Pop while another Pop is processing")
	case f.head != nil:
		return f.shiftLocked(), nil
	case f.closed:
		return nil, ErrClosed
	}
	return nil, nil //nolint:nilnil // Nothing yet, as it says.
}

// done lets go of an entry that was processed.
func (f *FIFO) done(e *entry) {
	f.release(e)
	if f.cfg.Trace.Done != nil {
		f.cfg.Trace.Done(e.Entry)
	}
}

func (f *FIFO) release(e *entry) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.working = nil
	f.signalSyncedLocked(e)
}

// Close lets the consumer take what waits and then sends it home with
// ErrClosed. What the producer says after it is not heard. It may be called
// more than once.
func (f *FIFO) Close() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.closed = true
	f.notify()
	offer(f.room)
}

// Begin starts a list: what exists now it has to show, or it is gone.
func (f *FIFO) Begin() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.unseen = make(map[types.NamespacedName]struct{}, f.shown)
	f.shown = 0
	for key := range f.known.Keys() {
		f.unseen[key] = struct{}{}
	}
	for key := range f.items {
		f.unseen[key] = struct{}{}
	}
	if f.working != nil {
		f.unseen[f.working.Key] = struct{}{}
	}
}

// Item takes one object of a list. See Add.
func (f *FIFO) Item(o *wire.Object) error { return f.take(o, o.ResourceVersion()) }

// showLocked notes that the list on its way, if there is one, has this key.
func (f *FIFO) showLocked(key types.NamespacedName) {
	if f.unseen != nil {
		delete(f.unseen, key)
		f.shown++
	}
}

// Commit ends a list that was complete as of resourceVersion: what it has not
// shown is gone. These come last, in the order of their keys.
func (f *FIFO) Commit(resourceVersion string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		return
	}
	for _, key := range sorted(maps.Keys(f.unseen)) {
		f.removeLocked(key, nil)
	}
	f.unseen = nil
	f.reachLocked(resourceVersion)
	if f.initial {
		f.endInitialLocked()
	}
}

// Abort ends a list that was not read to its end. What it has shown is true;
// what it has not shown may well be there, so nothing is deleted.
func (f *FIFO) Abort() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.unseen = nil
}

// sorted orders keys by namespace and name.
func sorted(keys iter.Seq[types.NamespacedName]) []types.NamespacedName {
	return slices.SortedFunc(keys, func(a, b types.NamespacedName) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
}
