package reflector

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/internal/base/hook"
	"millrace/wire"
)

// Trace holds optional hooks for metrics and debug pages. Hooks must not block, and may call Status
// and Quarantine. They run on Run's goroutine, except that Resynced runs on the resync goroutine,
// and Refused and Released may also run on the refetcher.
type Trace struct {
	// Moved is called when the state changes.
	Moved func(from, to State)
	// Listed is called after the sink has committed a list.
	Listed func(List)
	// Event is called after each watch event or bookmark, except those within a streaming list.
	Event func(wire.EventType)
	// Failed is called before each backoff.
	Failed func(Failure)
	// Refused is called each time an object cannot be parsed or the sink rejects it.
	Refused func(Refusal)
	// Quarantined is called when a key enters quarantine, and Released when the key leaves it.
	Quarantined func(Refusal)
	Released    func(Quarantined)
	// Sharded is called before the first list, with whether the server supports
	// Config.ShardSelector.
	Sharded func(bool)
	// Resynced is called after Sink.Resync.
	Resynced func()
}

// Then returns a Trace that calls each hook of t and then the same hook of other.
func (t Trace) Then(other Trace) Trace {
	return Trace{
		Moved:       hook.Two(t.Moved, other.Moved),
		Listed:      hook.One(t.Listed, other.Listed),
		Event:       hook.One(t.Event, other.Event),
		Failed:      hook.One(t.Failed, other.Failed),
		Refused:     hook.One(t.Refused, other.Refused),
		Quarantined: hook.One(t.Quarantined, other.Quarantined),
		Released:    hook.One(t.Released, other.Released),
		Sharded:     hook.One(t.Sharded, other.Sharded),
		Resynced:    hook.Zero(t.Resynced, other.Resynced),
	}
}

// List describes a complete list.
type List struct {
	// Cause is the reason for the list.
	Cause RelistCause
	// Streamed is true for a streaming list (watch-list), and false for a paged list.
	Streamed bool
	// Pages counts the requests. Items counts the objects, including rejected ones.
	Pages, Items int
	// Took is the time from the first request to the commit.
	Took time.Duration
}

// Failure describes a failed request.
type Failure struct {
	// In is the state in which the request failed.
	In  State
	Err error
	// Failures counts consecutive failures, including this one.
	Failures int
	// Wait is the backoff that follows.
	Wait time.Duration
}

// Refusal describes an object that could not be parsed or that the sink rejected.
type Refusal struct {
	// Event is the watch event type. It is empty for an item of a paged list and for a parse error.
	Event wire.EventType
	// Key and ResourceVersion are empty if they could not be parsed.
	Key             types.NamespacedName
	ResourceVersion string
	Err             error
}

func (t Trace) onStateChange(from, to State) {
	if t.Moved != nil {
		t.Moved(from, to)
	}
}

func (t Trace) onListed(l List) {
	if t.Listed != nil {
		t.Listed(l)
	}
}

func (t Trace) onEvent(e wire.EventType) {
	if t.Event != nil {
		t.Event(e)
	}
}

func (t Trace) onFailure(f Failure) {
	if t.Failed != nil {
		t.Failed(f)
	}
}

func (t Trace) onRefused(f Refusal) {
	if t.Refused != nil {
		t.Refused(f)
	}
}

func (t Trace) onQuarantined(f Refusal) {
	if t.Quarantined != nil {
		t.Quarantined(f)
	}
}

func (t Trace) onReleased(q Quarantined) {
	if t.Released != nil {
		t.Released(q)
	}
}

func (t Trace) onSharded(s bool) {
	if t.Sharded != nil {
		t.Sharded(s)
	}
}

func (t Trace) onResynced() {
	if t.Resynced != nil {
		t.Resynced()
	}
}
