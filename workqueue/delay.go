package workqueue

import "time"

// maxDueKeysPerLock limits how many delayed keys become ready each time the timer takes the lock, so
// that 100,000 keys that are due together do not block the workers.
const maxDueKeysPerLock = 512

// AddAfter enqueues key after d, or immediately if d is not positive. If the key is reconciled
// earlier for another reason, the delay and its cause are dropped.
func (q *Queue[K]) AddAfter(key K, d time.Duration, c Cause) {
	state := Waiting
	if d <= 0 {
		state = Ready
	}
	q.addDelayed(key, state, d, c)
}

// HoldBack throttles a key that is reconciled too often. The key backs off for d, but its failure
// count does not grow. Only AddUrgent ends this backoff early.
func (q *Queue[K]) HoldBack(key K, d time.Duration, c Cause) { q.addDelayed(key, BackingOff, d, c) }

func (q *Queue[K]) addDelayed(key K, state State, d time.Duration, c Cause) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.shuttingDown {
		return
	}
	q.stats.Delays++
	now := time.Now()
	q.enqueueLocked(q.entryLocked(key), schedule{state: state, dueAt: now.Add(max(d, 0))}, c, now)
}

func (q *Queue[K]) pushDelayedLocked(e *keyEntry[K]) {
	q.delayed.push(e)
	if e.schedule.state == BackingOff {
		q.stats.BackingOff++
	}
	if !e.schedule.retryAfter.IsZero() {
		e.element = q.earlyRetries.candidates.PushBack(e)
	}
	q.delayed.timer.fireNoLaterThan(q.delayed.first().schedule.dueAt, q.onTimer)
}

func (q *Queue[K]) removeDelayedLocked(e *keyEntry[K]) {
	q.delayed.remove(e)
	if e.schedule.state == BackingOff {
		q.stats.BackingOff--
	}
	e.removeFrom(&q.earlyRetries.candidates)
}

// expireOrCancelDelayLocked is called by Done if the key was delayed during its reconcile. A
// shutdown cancels that delay. If the delay has already passed, the key becomes ready.
func (q *Queue[K]) expireOrCancelDelayLocked(e *keyEntry[K]) {
	switch now := time.Now(); {
	case q.shuttingDown:
		q.cancelDelayLocked(e)
	case !e.schedule.dueAt.After(now):
		q.makeReadyLocked(e, now)
	}
}

// cancelDelayLocked drops the pending delay or backoff of e, along with its causes.
func (q *Queue[K]) cancelDelayLocked(e *keyEntry[K]) {
	q.dropCausesLocked(&e.causes)
	q.dropDelayCauseLocked(e)
	q.rescheduleLocked(e, schedule{})
}

func (q *Queue[K]) onTimer() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.delayed.timer.armed = false
	q.makeDueKeysReadyLocked()
}

// makeDueKeysReadyLocked makes a batch of keys with expired delays ready, then re-arms the timer.
func (q *Queue[K]) makeDueKeysReadyLocked() {
	now := time.Now()
	for n := 0; n < maxDueKeysPerLock && q.delayed.len() > 0 && !q.delayed.first().schedule.dueAt.After(now); n++ {
		q.makeReadyLocked(q.delayed.first(), now)
	}
	if q.delayed.len() > 0 {
		q.delayed.timer.fireNoLaterThan(q.delayed.first().schedule.dueAt, q.onTimer)
	}
}

func (q *Queue[K]) makeReadyLocked(e *keyEntry[K], now time.Time) {
	q.recordExpiredDelayLocked(e, now)
	next := e.schedule
	next.state, next.dueAt, next.retryAfter = Ready, now, time.Time{}
	q.rescheduleLocked(e, next)
}

// recordExpiredDelayLocked adds the delay's cause to the causes of e once the delay has expired.
func (q *Queue[K]) recordExpiredDelayLocked(e *keyEntry[K], now time.Time) {
	if !e.delayCause.isSet() || e.schedule.dueAt.After(now) {
		return
	}
	c := e.delayCause.expiringAt(e.schedule.dueAt)
	withoutValue := c
	withoutValue.Value = nil
	e.causes = appendCause(e.causes, withoutValue, q.cfg.MaxCauses)
	if c.Value != nil {
		c.First, c.Last = time.Time{}, time.Time{} // To the hook, these are the times of an event, and a delay has none.
		q.cfg.Trace.OnCause(e.key, c, &e.causes[0].Value)
	}
	q.dropDelayCauseLocked(e)
}
