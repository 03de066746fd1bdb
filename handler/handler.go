package handler

import (
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"millrace/indexer"
	"millrace/predicate"
	"millrace/workqueue"
)

// A handler is the callback for each change to a cache. It must be quick, so it only decides which keys need a reconcile, and
// adds them to a work queue. Enqueue adds the changed object's own key. EnqueueOwner adds the key of its owner, such as a pod's TaskRun.

// Queue is the part of workqueue.Queue that handlers use.
type Queue interface {
	// Add enqueues a key. If the key is backing off, it is processed when the backoff ends.
	Add(types.NamespacedName, workqueue.Cause)
	// AddUrgent enqueues a key at high priority and ends its backoff.
	AddUrgent(types.NamespacedName, workqueue.Cause)
	// AddLow enqueues a key at low priority.
	AddLow(types.NamespacedName, workqueue.Cause)
	// Reset clears a key's failure count. If a reconcile is in flight, its failure is not counted.
	Reset(types.NamespacedName)
}

// Enqueue returns a handler that enqueues the changed object's key. source names the resource in
// each Cause. A change is urgent (it ends the key's backoff) if it is a deletion, sets the
// deletionTimestamp, changes the generation or passes one of the urgent predicates. A creation is
// not urgent by default, because a new object has no backoff or running work.
func Enqueue(source string, q Queue, urgent ...predicate.Func) func(indexer.Change) {
	e := changeEnqueuer{source, q, predicate.Or(append(urgent, isDeleteOrGenerationChange)...)}
	return func(c indexer.Change) {
		if c.Type == indexer.Created && !c.Initial {
			q.Reset(c.Key)
		}
		e.enqueue(c.Key, "", c)
	}
}

// EnqueueOwner returns a handler that enqueues the object's current and previous owners of the
// given kind, in the object's namespace. A change is urgent if it is a deletion or passes an urgent predicate.
//
// An owner reference does not state the owner's scope, so use EnqueueClusterOwner for a
// cluster-scoped kind. The owner's Indexer logs an error if it is asked for a key of the wrong scope.
func EnqueueOwner(source string, kind schema.GroupKind, q Queue, urgent ...predicate.Func) func(indexer.Change) {
	return enqueueOwners(source, kind, q, urgent, keyInSameNamespace)
}

// enqueueOwners enqueues each owner of the given kind once. It reads metadata.ownerReferences, and does not require controller: true.
func enqueueOwners(source string, kind schema.GroupKind, q Queue, urgent []predicate.Func,
	ownerKey func(child types.NamespacedName, name string) types.NamespacedName) func(indexer.Change) {
	e := changeEnqueuer{source, q, predicate.Or(append(urgent, isDeletion)...)}
	return func(c indexer.Change) {
		after, before := ownersOf(c.New), ownersOf(c.Old)
		for i, o := range after {
			if hasGroupKind(o, kind) && !containsOwner(after[:i], kind, o.Name) {
				e.enqueue(ownerKey(c.Key, o.Name), c.Key.Name, c)
			}
		}
		for i, o := range before {
			if hasGroupKind(o, kind) && !containsOwner(before[:i], kind, o.Name) && !containsOwner(after, kind, o.Name) {
				e.enqueue(ownerKey(c.Key, o.Name), c.Key.Name, c)
			}
		}
	}
}

func keyInSameNamespace(key types.NamespacedName, name string) types.NamespacedName {
	key.Name = name
	return key
}

// changeEnqueuer chooses the priority with which a handler enqueues a key.
type changeEnqueuer struct {
	sourceResource string
	queue          Queue
	isUrgent       predicate.Func
}

// enqueue adds key to the queue at the priority of change c. changedName is the name of the changed
// object if it was mapped to key, as a Pod is to its owner, and is otherwise empty.
func (t changeEnqueuer) enqueue(key types.NamespacedName, changedName string, c indexer.Change) {
	cause := causeOf(c)
	cause.Source, cause.Name = t.sourceResource, changedName
	switch {
	case c.Initial, c.Resync: // the first list or a resync, so the object may not have changed
		t.queue.AddLow(key, cause)
	case t.isUrgent(c):
		t.queue.AddUrgent(key, cause)
	default:
		t.queue.Add(key, cause)
	}
}

// EnqueueMapped returns a handler that enqueues the keys from keysOf. An update can change the
// mapping, so keysOf should check both Old and New. Either may be nil.
func EnqueueMapped(source string, q Queue, keysOf func(indexer.Change) []types.NamespacedName, urgent ...predicate.Func) func(indexer.Change) {
	e := changeEnqueuer{source, q, predicate.Or(urgent...)}
	return func(c indexer.Change) {
		for _, key := range keysOf(c) {
			e.enqueue(key, c.Key.Name, c)
		}
	}
}

// When calls handle for the changes that pass p.
func When(p predicate.Func, handle func(indexer.Change)) func(indexer.Change) {
	return func(c indexer.Change) {
		if p(c) {
			handle(c)
		}
	}
}

// WhenElse calls handle for the changes that pass p, and calls otherwise for all other changes. For
// example, otherwise can record the keys that p filtered out.
func WhenElse(p predicate.Func, handle, otherwise func(indexer.Change)) func(indexer.Change) {
	return func(c indexer.Change) {
		if p(c) {
			handle(c)
			return
		}
		otherwise(c)
	}
}

// isDeleteOrGenerationChange selects the changes that may make a failing reconcile succeed. Ending
// a backoff for them cannot cause a hot loop, because reconcilers do not write the spec.
func isDeleteOrGenerationChange(c indexer.Change) bool {
	switch c.Type {
	case indexer.Deleted:
		return true
	case indexer.Updated:
		return predicate.GenerationChanged(c)
	case indexer.Created, indexer.Generic:
	}
	return false
}

func isDeletion(c indexer.Change) bool { return c.Type == indexer.Deleted }
