package handler

import (
	"k8s.io/apimachinery/pkg/types"

	"millrace/indexer"
	"millrace/predicate"
	"millrace/workqueue"
)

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
	case c.Initial, c.Resync:
		t.queue.AddLow(key, cause)
	case t.isUrgent(c):
		t.queue.AddUrgent(key, cause)
	default:
		t.queue.Add(key, cause)
	}
}

func causeOf(c indexer.Change) workqueue.Cause {
	cause := workqueue.Cause{Event: eventName(c), Count: 1 + c.Merged, First: c.Received}
	if c.Old != nil {
		cause.OldRV = c.Old.ResourceVersion()
	}
	if c.New != nil {
		cause.NewRV = c.New.ResourceVersion()
	}
	return cause
}

func eventName(c indexer.Change) string {
	switch {
	case c.Resync:
		return "resync"
	case c.Initial && c.Type == indexer.Created:
		return "initial"
	}
	return c.Type.String()
}
