package workqueue

// State is the state of a key in the queue.
type State uint8

// The states of a key.
const (
	// Idle means that no reconcile is pending.
	Idle State = iota
	// Waiting means that the key is delayed by AddAfter.
	Waiting
	// BackingOff means that the key is delayed after a failure. Add does not end a backoff.
	BackingOff
	// Ready means that Get can return the key.
	Ready
	// Processing means that a worker is reconciling the key. A pending delay takes effect at Done.
	Processing
	// Dirty means that the key was added again during its reconcile. It becomes ready at Done.
	Dirty
)

func (s State) String() string {
	return [...]string{"idle", "waiting", "backing off", "ready", "processing", "processing and dirty"}[s]
}

// schedule describes when a key is reconciled next. For a key in flight, it takes effect at Done.
// Keep it to four fields: the Go compiler does not hold larger structs in registers.
type schedule struct {
	dueAt      int64  // when the delay ends, or when the key became ready
	retryAfter uint32 // earliest time to which Release may shorten the backoff (see encodeRetryAfter); 0 if it may not
	state      State  // Idle, Waiting, BackingOff or Ready
	flags      scheduleFlags
}

type scheduleFlags uint8

const (
	flagUrgent           scheduleFlags = 1 << iota // set by AddUrgent; the key skips any backoff
	flagHighPriority                               // set by AddUrgent and inherited by retries
	flagLowPriority                                // set if the key was enqueued only by AddLow
	flagBackoffShortened                           // Release shortened the backoff

	priorityFlags = flagHighPriority | flagLowPriority
)

func (s schedule) hasFlag(flag scheduleFlags) bool { return s.flags&flag != 0 }

func (s schedule) isDelayed() bool { return s.state == Waiting || s.state == BackingOff }

// mergeScheduleLocked merges request into the pending schedule of e, and reports whether the state
// or due time changed. If request replaces a delay, the cause of that delay is dropped.
func (q *Queue[K]) mergeScheduleLocked(e *keyEntry[K], request schedule, now int64) (rescheduled bool) {
	if e.schedule.state == Idle { // the usual case: nothing is pending
		q.rescheduleLocked(e, request, now)
		return true
	}
	next := merge(e.activeReconcile != nil && !e.activeReconcile.keyWasReset, e.schedule, request)
	rescheduled = next.state != e.schedule.state || next.dueAt != e.schedule.dueAt
	if e.delayCause != nil {
		q.recordExpiredDelayLocked(e, now)
		if rescheduled {
			q.causePool.releaseList(&e.delayCause)
		}
	}
	if rescheduled || next.flags&priorityFlags != e.schedule.flags&priorityFlags {
		q.rescheduleLocked(e, next, now)
	} else {
		e.schedule = next // The key keeps its position in the queue.
	}
	return rescheduled
}

// merge combines a key's pending schedule with a newly requested one, following the state table in
// doc.go. inFlight is true if a worker is reconciling the key, unless Reset was called meanwhile.
func merge(inFlight bool, current, request schedule) schedule {
	if current.state == Idle {
		return request
	}
	next := scheduleThatTakesPrecedence(inFlight, current, request)
	// The key has low priority only if both schedules have it, and high priority if either has it.
	next.flags &^= flagLowPriority
	next.flags |= request.flags&current.flags&flagLowPriority | (request.flags|current.flags)&flagHighPriority
	if next.state == Ready && current.state == Ready {
		next.dueAt = current.dueAt
	}
	return next
}

func scheduleThatTakesPrecedence(inFlight bool, current, request schedule) schedule {
	switch {
	case request.hasFlag(flagUrgent):
		return request
	case current.hasFlag(flagUrgent):
		return current
	case current.state == BackingOff && request.state != BackingOff:
		return current // An Add or AddAfter does not end a backoff.
	case request.state == BackingOff && current.state == Ready && !inFlight:
		return current // The failure is from an earlier reconcile, so it must not delay a key that is already ready.
	case request.state == BackingOff && current.state != BackingOff:
		return request // Back off even if an event arrived. Otherwise a failing reconcile's own writes would cause a hot loop.
	case current.state == Ready:
		return current
	case request.state == Ready || request.dueAt < current.dueAt:
		return request
	default:
		return current
	}
}
