package workqueue

import (
	"slices"
	"time"
)

// Stats is a snapshot of a queue's gauges and counters.
type Stats struct {
	// These fields count the keys in each state. Ready includes ReadyLow. client-go's
	// workqueue_depth corresponds to Ready + Dirty.
	Ready, ReadyLow, Waiting, BackingOff, Processing, Dirty int
	// Troubled counts the keys that back off after an API server error and that Release may retry
	// early.
	Troubled int
	// Remembered is the number of idle keys that have a failure count.
	Remembered int

	Adds          uint64 // number of times that a key became ready or dirty
	Retries       uint64 // calls of AddRateLimited, AddRateLimitedWithin and AddTroubled
	Delays        uint64 // calls of AddAfter and HoldBack, which client-go counts as retries
	Releases      uint64 // backoffs shortened by Release
	UnpairedDones uint64 // calls of Done without a matching Get

	// UnfinishedWork is the total age of the reconciles in flight, and LongestRunning is the
	// age of the oldest.
	UnfinishedWork, LongestRunning time.Duration
}

// Stats returns the current statistics. It holds the lock while it visits each key in flight.
func (q *Queue[K]) Stats() Stats {
	q.mu.Lock()
	defer q.mu.Unlock()
	s := q.stats
	s.Ready, s.ReadyLow = q.ready.len(), q.ready.low.keyCount
	s.Waiting = q.delayed.len() - s.BackingOff
	s.Troubled, s.Remembered = q.earlyRetries.candidates.Len(), q.remembered.Len()
	now := time.Now()
	for _, e := range q.processing {
		if e.state() == Dirty {
			s.Dirty++
		}
		age := now.Sub(e.activeReconcile.startedAt)
		s.UnfinishedWork += age
		s.LongestRunning = max(s.LongestRunning, age)
	}
	s.Processing = len(q.processing) - s.Dirty
	return s
}

// Explanation is a snapshot of one key's state in the queue.
type Explanation struct {
	State State
	// Ahead is true if the key has high priority in its namespace. Low is true if it has low
	// priority.
	Ahead, Low bool
	// Failures counts the failures since the last Forget or Reset.
	Failures int
	// Due is when the pending delay or backoff ends, or zero if there is none.
	Due time.Time
	// ReadySince is when the key became ready or dirty.
	ReadySince time.Time
	// ProcessingSince is when Get returned the key, if a worker still holds it.
	ProcessingSince time.Time
	// Causes lists why the next reconcile is enqueued, and Running why the current one was. If the
	// key is delayed, the last element of Causes is the reason for the delay. Both are copies.
	Causes, Running []Cause
}

// Explain returns the state of key. An unknown key is reported as idle.
func (q *Queue[K]) Explain(key K) Explanation {
	q.mu.Lock()
	defer q.mu.Unlock()
	e := q.entries[key]
	if e == nil {
		return Explanation{}
	}
	q.recordExpiredDelayLocked(e, time.Now())
	x := Explanation{
		State:    e.state(),
		Ahead:    e.schedule.priority == highPriority,
		Low:      e.schedule.priority == lowPriority,
		Failures: e.failures,
		Causes:   slices.Clone(e.causes),
	}
	switch {
	case e.schedule.isDelayed():
		x.Due = e.schedule.dueAt
		if e.delayCause.isSet() {
			x.Causes = append(x.Causes, e.delayCause.expiringAt(x.Due))
		}
	case e.schedule.state == Ready:
		x.ReadySince = e.schedule.dueAt
	}
	if e.activeReconcile != nil {
		x.ProcessingSince = e.activeReconcile.startedAt
		x.Running = slices.Clone(e.activeReconcile.causes)
	}
	return x
}
