package workqueue

import "time"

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
	s.Ready, s.ReadyLow = q.ready.len(), q.ready.byPriority[lowPriority].keyCount
	s.Waiting = q.delayed.len() - s.BackingOff
	s.Troubled, s.Remembered = q.earlyRetries.candidates.size, q.idle.withFailures.size
	now := q.clock.nowLocked()
	for e := q.processing.head; e != nil; e = e.next {
		if e.state() == Dirty {
			s.Dirty++
		}
		age := time.Duration(now - e.activeReconcile.startedAt)
		s.UnfinishedWork += age
		s.LongestRunning = max(s.LongestRunning, age)
	}
	s.Processing = q.processing.size - s.Dirty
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
	hash := q.entries.hash(key)
	q.mu.Lock()
	defer q.mu.Unlock()
	e := q.entries.find(key, hash)
	if e == nil {
		return Explanation{}
	}
	q.recordExpiredDelayLocked(e, q.clock.nowLocked())
	x := Explanation{
		State:    e.state(),
		Ahead:    e.schedule.hasFlag(flagHighPriority),
		Low:      e.schedule.hasFlag(flagLowPriority),
		Failures: int(e.failures),
		Causes:   appendCauses(nil, e.causes, q.clock.epoch),
	}
	switch {
	case e.schedule.isDelayed():
		x.Due = q.clock.toTime(e.schedule.dueAt)
		if e.delayCause != nil {
			c := Cause{First: x.Due, Last: x.Due}
			e.delayCause.copyTo(&c)
			x.Causes = append(x.Causes, c)
		}
	case e.schedule.state == Ready:
		x.ReadySince = q.clock.toTime(e.schedule.dueAt)
	}
	if e.activeReconcile != nil {
		x.ProcessingSince = q.clock.toTime(e.activeReconcile.startedAt)
		x.Running = appendCauses(nil, e.activeReconcile.causes, q.clock.epoch)
	}
	return x
}
