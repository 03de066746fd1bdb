package workqueue

import "time"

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
type schedule struct {
	dueAt      time.Time // when the delay ends, or when the key became ready
	retryAfter time.Time // the earliest time to which Release may shorten the backoff; zero if it may not

	state        State // Idle, Waiting, BackingOff or Ready
	priority     priority
	skipsBackoff bool // set by AddUrgent and Config.EndsBackoff
	shortened    bool // Release shortened the backoff
}

func (s schedule) isDelayed() bool { return s.state == Waiting || s.state == BackingOff }

// priority orders the ready keys. A retry inherits it from the reconcile that failed.
type priority int8

const (
	lowPriority    priority = iota - 1 // the key was enqueued only by AddLow
	normalPriority                     // the zero value
	highPriority                       // the key was enqueued by AddUrgent
)
