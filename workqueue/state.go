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

// scheduleFlags packs four booleans into one field of schedule.
type scheduleFlags uint8

const (
	flagUrgent           scheduleFlags = 1 << iota // set by AddUrgent; the key skips any backoff
	flagHighPriority                               // set by AddUrgent and inherited by retries
	flagLowPriority                                // set if the key was enqueued only by AddLow
	flagBackoffShortened                           // Release shortened the backoff

	priorityFlags = flagHighPriority | flagLowPriority
	urgentFlags   = flagUrgent | flagHighPriority
)

func (s schedule) hasFlag(flag scheduleFlags) bool { return s.flags&flag != 0 }

func (s schedule) isDelayed() bool { return s.state == Waiting || s.state == BackingOff }

func (s schedule) skipsBackoff() bool { return s.hasFlag(flagUrgent) }

func (s schedule) hasSamePriority(other schedule) bool {
	return s.flags&priorityFlags == other.flags&priorityFlags
}

// withHigherPriorityOf returns s with the priority of a or of b, whichever is higher.
func (s schedule) withHigherPriorityOf(a, b schedule) schedule {
	s.flags &^= priorityFlags
	switch {
	case a.hasFlag(flagHighPriority) || b.hasFlag(flagHighPriority):
		s.flags |= flagHighPriority
	case a.hasFlag(flagLowPriority) && b.hasFlag(flagLowPriority):
		s.flags |= flagLowPriority
	}
	return s
}
