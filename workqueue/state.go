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
	// Processing means that a worker holds the key. A pending delay takes effect at Done.
	Processing
	// Dirty means that a worker holds the key and that it becomes ready again at Done.
	Dirty
)

func (s State) String() string {
	return [...]string{"idle", "waiting", "backing off", "ready", "processing", "processing and dirty"}[s]
}

// schedule describes when a key runs next. While the key is processing, the schedule takes
// effect at Done. Go passes a struct in registers only up to four fields, hence the flags.
type schedule struct {
	due        int64  // when the delay ends, or when the key became ready
	retryAfter uint32 // nonzero if Release may shorten the backoff; see encodeRetryAfter
	state      State  // Idle, Waiting, BackingOff or Ready
	flags      scheduleFlags
}

type scheduleFlags uint8

const (
	flagUrgent       scheduleFlags = 1 << iota // a failure does not delay the key
	flagHighPriority                           // set by AddUrgent and inherited by retries
	flagLowPriority                            // every add was an AddLow
	flagReleased                               // Release shortened the backoff

	priorityFlags = flagHighPriority | flagLowPriority
)

func (s schedule) has(flag scheduleFlags) bool { return s.flags&flag != 0 }

func (s schedule) delayed() bool { return s.state == Waiting || s.state == BackingOff }

// mergeLocked merges request into the pending schedule of e. It reports whether the state
// or due time changed, in which case the cause of the superseded delay is dropped.
func (q *Queue[K]) mergeLocked(e *entry[K], request schedule, now int64) (rescheduled bool) {
	next := merge(e.active != nil && !e.active.keyReset, e.schedule, request)
	rescheduled = next.state != e.schedule.state || next.due != e.schedule.due
	if e.delayCause != nil {
		q.recordExpiredDelayLocked(e, now)
		if rescheduled {
			q.causePool.release(&e.delayCause)
		}
	}
	if rescheduled || next.flags&priorityFlags != e.schedule.flags&priorityFlags {
		q.moveLocked(e, next, now)
	} else {
		e.schedule = next // The key keeps its position.
	}
	return rescheduled
}

// merge implements the state table in the package documentation. inFlight is true if a
// worker holds the key and the key has not been Reset since.
func merge(inFlight bool, current, request schedule) schedule {
	if current.state == Idle {
		return request
	}
	next := chooseSchedule(inFlight, current, request)
	next.flags &^= flagLowPriority
	next.flags |= request.flags&current.flags&flagLowPriority | (request.flags|current.flags)&flagHighPriority
	if next.state == Ready && current.state == Ready {
		next.due = current.due
	}
	return next
}

func chooseSchedule(inFlight bool, current, request schedule) schedule {
	switch {
	case request.has(flagUrgent):
		return request
	case current.has(flagUrgent):
		return current
	case current.state == BackingOff && request.state != BackingOff:
		return current // Only an earlier backoff replaces a backoff.
	case request.state == BackingOff && current.state == Ready && !inFlight:
		return current // The failure did not come from the reconcile that is now pending.
	case request.state == BackingOff && current.state != BackingOff:
		return request // Otherwise a failing reconcile's own events would cause a hot loop.
	case current.state == Ready:
		return current
	case request.state == Ready || request.due < current.due:
		return request
	default:
		return current
	}
}
