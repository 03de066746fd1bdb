package crcache

import (
	"cmp"
	"iter"
	"math/rand/v2"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// An event is a change of one object. old is empty for an addition, and new is empty for a deletion.
type event struct {
	old, new  object
	initial   bool // the addition is part of the handler's initial list
	tombstone bool // the deletion was inferred, so old may be stale
	resync    bool // the handler receives one value as both versions
}

// A listener runs one handler on a goroutine of its own, with an unbounded queue. It is the handler's registration.
type listener struct {
	informer     *informer
	handler      toolscache.ResourceEventHandler
	log          klog.Logger
	resyncPeriod *time.Duration // nil selects the period of each source
	resyncTimers []*time.Timer  // guarded by informer.mu
	// lastDecodable has the handler's latest version of each object that no longer fits the Go type. Only run uses it.
	lastDecodable map[types.NamespacedName]client.Object

	synced, removed, wake chan struct{}

	mu sync.Mutex
	// queue holds sequences, so that one entry can stand for a whole snapshot, which is decoded one object at a time.
	queue []iter.Seq[event]
}

func newListener(i *informer, handler toolscache.ResourceEventHandler, opts toolscache.HandlerOptions) *listener {
	l := &listener{
		informer: i, handler: handler, log: i.log, resyncPeriod: opts.ResyncPeriod, lastDecodable: map[types.NamespacedName]client.Object{},
		synced: make(chan struct{}), removed: make(chan struct{}), wake: make(chan struct{}, 1),
	}
	if opts.Logger != nil {
		l.log = *opts.Logger
	}
	return l
}

// HasSynced reports whether the handler has returned from every event of its initial list.
func (l *listener) HasSynced() bool { return isClosed(l.synced) }

// HasSyncedChecker implements toolscache.ResourceEventHandlerRegistration.
func (l *listener) HasSyncedChecker() toolscache.DoneChecker {
	return doneChecker{"event handler for " + l.informer.gvk.Kind, l.synced}
}

// attachLocked queues the objects of a synced source as the handler's initial list, and schedules resyncs.
func (l *listener) attachLocked(s *source) {
	l.push(s.replay(func(o object) (event, bool) { return event{new: o, initial: true}, true }))
	period := s.resyncPeriodFor(l.resyncPeriod)
	if period <= 0 {
		return
	}
	period += time.Duration((rand.Float64() - 0.5) * 0.2 * float64(period)) // ±10%, so that controllers do not resync together
	var timer *time.Timer
	timer = time.AfterFunc(period, func() {
		l.informer.mu.Lock()
		defer l.informer.mu.Unlock()
		if !isClosed(l.removed) {
			l.push(s.replay(func(o object) (event, bool) { return event{old: o, new: o, resync: true}, true }))
			timer.Reset(period)
		}
	})
	l.resyncTimers = append(l.resyncTimers, timer)
}

func (l *listener) markSyncedLocked() { l.push(func(func(event) bool) { close(l.synced) }) }

func (l *listener) push(events iter.Seq[event]) {
	l.mu.Lock()
	l.queue = append(l.queue, events)
	l.mu.Unlock()
	signal(l.wake)
}

// run calls the handler until the listener is removed.
func (l *listener) run() {
	defer utilruntime.HandleCrashWithLogger(l.log)
	for {
		select {
		case <-l.removed:
			return
		case <-l.wake:
		}
		l.mu.Lock()
		batch := l.queue
		l.queue = nil
		l.mu.Unlock()
		for n, events := range batch {
			for e := range events {
				if isClosed(l.removed) {
					return
				}
				l.deliver(e)
			}
			batch[n] = nil
		}
	}
}

// deliver calls the handler. It skips a version that cannot be decoded, so the handler's next event for that object
// continues from the last version that it received.
func (l *listener) deliver(e event) {
	key := cmp.Or(e.new, e.old).key()
	old, value, err := l.decode(e)
	if err != nil {
		l.log.Error(err, "Cannot decode an object for an event handler; check that the Go type matches the CRD")
	}
	if old == nil {
		old, e.tombstone = l.lastDecodable[key], true
	}
	delete(l.lastDecodable, key)
	switch {
	case value != nil && old != nil:
		l.handler.OnUpdate(old, value)
	case value != nil:
		l.handler.OnAdd(value, e.initial)
	case old == nil:
	case e.new.exists():
		l.lastDecodable[key] = old
	case e.tombstone:
		l.handler.OnDelete(toolscache.DeletedFinalStateUnknown{Key: toolscache.NewObjectName(key.Namespace, key.Name).String(), Obj: old})
	default:
		l.handler.OnDelete(old)
	}
}

// decode returns nil for a version that is empty or cannot be decoded. The cache shares no memory with old.
func (l *listener) decode(e event) (old, value client.Object, err error) {
	if e.resync {
		old, err = l.informer.loadPrivate(e.old)
		return old, old, err
	}
	if e.new.exists() {
		value, _, err = l.informer.load(e.new)
	}
	var oldErr error
	if e.old == e.new { // a relist has found no change, so the old version is still cached
		e.old.value = value
		old, oldErr = l.informer.loadPrivate(e.old)
	} else if e.old.exists() {
		old, _, oldErr = l.informer.load(e.old)
	}
	return old, value, cmp.Or(err, oldErr)
}
