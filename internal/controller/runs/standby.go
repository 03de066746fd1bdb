package runs

import (
	"strings"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/types"

	"millrace/handler"
	"millrace/indexer"
	"millrace/workqueue"
)

// Standby keeps the queue of a standby replica empty. Its informers run but its workers do not, so
// the queue would otherwise grow without bound.
type Standby struct{ isLeader atomic.Bool }

// IsLeader is a predicate that is true from TakeOver to StepDown.
func (s *Standby) IsLeader(indexer.Change) bool { return s.isLeader.Load() }

// StepDown disables the handlers again.
func (s *Standby) StepDown() { s.isLeader.Store(false) }

// TakeOver enables the handlers and enqueues every cached run. Completed runs get low priority. No
// key is missed, because the cache is updated before the handlers run.
//
// Each key is cloned because its strings point into the cached object's bytes. A queued key would
// otherwise keep those bytes in memory after the cache has compressed the object.
func (s *Standby) TakeOver(active Active, q handler.Queue) {
	s.isLeader.Store(true)
	for key := range active.runs.Keys() {
		add := q.AddLow
		if run, ok := active.runs.Metadata(key); ok && active.Running(run) {
			add = q.Add
		}
		key.Namespace, key.Name = strings.Clone(key.Namespace), strings.Clone(key.Name)
		add(key, workqueue.Cause{Source: active.runs.Name(), Event: "take-over"})
	}
}

// Enqueue is like handler.Enqueue, but gives the unfinished runs of the initial list normal
// priority.
func Enqueue(resource string, runs Active, q handler.Queue) func(indexer.Change) {
	isInitialAndRunning := func(c indexer.Change) bool { return c.Initial && c.New != nil && runs.Running(c.New) }
	return handler.WhenElse(isInitialAndRunning, handler.Enqueue(resource, normalPriorityQueue{q}), handler.Enqueue(resource, q))
}

// normalPriorityQueue turns low-priority adds into normal ones.
type normalPriorityQueue struct{ handler.Queue }

func (u normalPriorityQueue) AddLow(key types.NamespacedName, cause workqueue.Cause) {
	u.Add(key, cause)
}
