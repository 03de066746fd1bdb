package informer

import (
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"millrace/handler"
	"millrace/indexer"
	"millrace/workqueue"
)

// retries decides which events end a key's backoff. Any change may have removed the cause of a failure, except the key's own
// writes. If those counted, a reconcile that writes and then fails would be in a hot loop.
type retries struct {
	mu    sync.Mutex
	byKey map[types.NamespacedName]*attempt // the keys that are being reconciled or backing off
}

// A waitKind says what a key waits for after a reconcile.
type waitKind int

const (
	running         waitKind = iota // the reconcile has not returned
	noBackoff                       // the key does not back off
	forAnyChange                    // any event ends its backoff
	forOthersChange                 // any event but those of its own writes ends its backoff
)

// An attempt is a key's latest reconcile. Its lists name events; see eventName.
type attempt struct {
	wait waitKind
	// The event of an earlier reconcile's write can still arrive, because handlers run after the cache is updated.
	writes, earlierWrites []string
	// events are those that arrived while the reconcile ran. They are judged at its end, because an event can precede its write's response.
	events []string
}

// eventName identifies an event by its resourceVersion. A delete request returns none, so a deletion goes by the object's name.
func eventName(cause workqueue.Cause) string {
	if cause.Event == indexer.Deleted.String() {
		return deletionOf(cause.Name)
	}
	return cause.NewRV
}

func deletionOf(name string) string { return "deletion of " + name }

func (a *attempt) isEndedBy(event string) bool {
	return a.wait == forAnyChange || !slices.Contains(a.writes, event) && !slices.Contains(a.earlierWrites, event)
}

func (r *retries) start(key types.NamespacedName) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.byKey == nil {
		r.byKey = map[types.NamespacedName]*attempt{}
	}
	next := &attempt{wait: running}
	if previous := r.byKey[key]; previous != nil {
		next.earlierWrites = previous.writes
	}
	r.byKey[key] = next
}

func (r *retries) wrote(key types.NamespacedName, event string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if a := r.byKey[key]; a != nil {
		a.writes = append(a.writes, event)
	}
}

// finish records the end of a reconcile, and reports whether an event during it ends the backoff that follows.
func (r *retries) finish(key types.NamespacedName, wait waitKind) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if wait == noBackoff {
		delete(r.byKey, key)
		return false
	}
	a := r.byKey[key]
	events := a.events
	a.wait, a.events = wait, nil
	return slices.ContainsFunc(events, a.isEndedBy)
}

// endsBackoff implements workqueue.Config.EndsBackoff.
func (r *retries) endsBackoff(key types.NamespacedName, cause workqueue.Cause) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	a := r.byKey[key]
	if a != nil && a.wait == running {
		a.events = append(a.events, eventName(cause))
		return false
	}
	return a != nil && a.isEndedBy(eventName(cause))
}

// ordinaryQueue makes a handler's urgent events ordinary ones, so that endsBackoff decides about them too.
type ordinaryQueue struct{ handler.Queue }

func (q ordinaryQueue) AddUrgent(key types.NamespacedName, cause workqueue.Cause) { q.Add(key, cause) }
