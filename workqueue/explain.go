package workqueue

import "time"

// Stats is a snapshot of a queue's gauges and counters.
type Stats struct {
	// These fields count the keys in each state. Ready includes ReadyLow. client-go's
	// workqueue_depth corresponds to Ready + Dirty.
	Ready, ReadyLow, Waiting, BackingOff, Processing, Dirty int
	// Troubled is the number of keys whose backoff Release may shorten.
	Troubled int
	// Remembered is the number of idle keys that have a failure count.
	Remembered int

	Adds          uint64 // times that a key became ready or dirty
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
	s.Ready, s.ReadyLow = q.ready.len(), q.ready.lanes[lowLane].keyCount
	s.Waiting = len(q.delayed) - s.BackingOff
	s.Troubled, s.Remembered = q.releasable.size, q.idleFailed.size
	now := q.clock.nowLocked()
	for e := q.processing.head; e != nil; e = e.next {
		if e.state() == Dirty {
			s.Dirty++
		}
		age := time.Duration(now - e.active.started)
		s.UnfinishedWork += age
		s.LongestRunning = max(s.LongestRunning, age)
	}
	s.Processing = q.processing.size - s.Dirty
	return s
}

// Explanation is a snapshot of one key's state in the queue.
type Explanation struct {
	State State
	// Ahead means high priority within the key's namespace, and Low means low priority.
	Ahead, Low bool
	// Failures counts the failures since the last Forget or Reset.
	Failures int
	// Due is when the pending delay or backoff ends, or zero if there is none.
	Due time.Time
	// ReadySince is when the key became ready or dirty.
	ReadySince time.Time
	// ProcessingSince is when Get returned the key, if a worker still holds it.
	ProcessingSince time.Time
	// Causes and Running are copies of the causes of the next and the current reconcile.
	// While Due is in the future, the last element of Causes is the cause of that delay.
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
		Ahead:    e.schedule.has(flagHighPriority),
		Low:      e.schedule.has(flagLowPriority),
		Failures: int(e.failures),
		Causes:   appendCauses(nil, e.causes, q.clock.epoch),
	}
	switch {
	case e.schedule.delayed():
		x.Due = q.clock.toTime(e.schedule.due)
		if e.delayCause != nil {
			c := Cause{First: x.Due, Last: x.Due}
			e.delayCause.copyTo(&c)
			x.Causes = append(x.Causes, c)
		}
	case e.schedule.state == Ready:
		x.ReadySince = q.clock.toTime(e.schedule.due)
	}
	if e.active != nil {
		x.ProcessingSince = q.clock.toTime(e.active.started)
		x.Running = appendCauses(nil, e.active.causes, q.clock.epoch)
	}
	return x
}
