package reflector

import (
	"fmt"
	"time"
)

// Status is a snapshot of a Reflector, for debug pages and metrics.
type Status struct {
	// State is the current state, and Since is when it was entered.
	State State
	Since time.Time
	// ResourceVersion is the last version delivered to the sink. It is empty before the first list.
	ResourceVersion string
	// LastEvent is when the last event or bookmark arrived; in a healthy watch, less than 90 s ago.
	LastEvent time.Time
	// Sharded is true once the server has confirmed that it applies Config.ShardSelector.
	Sharded bool
	// Refused counts all rejected objects, and Quarantined is the number of keys now in quarantine.
	Refused     uint64
	Quarantined int
	// Err is the error that currently prevents listing or watching, or nil.
	Err error
}

// Status returns the current status. It is safe for concurrent use.
func (r *Reflector) Status() Status {
	r.mu.Lock()
	defer r.mu.Unlock()
	status := r.status
	status.Quarantined = len(r.quarantine.entries)
	return status
}

// Quarantine returns the quarantined objects (at most 1000), sorted by key. It is safe for
// concurrent use.
func (r *Reflector) Quarantine() []Quarantined {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.quarantine.list()
}

// State returns the current state.
func (r *Reflector) State() State { return r.Status().State }

// LastError returns why the reflector is not up to date, such as a missing RBAC permission or CRD.
// It is nil once a watch is running. Report it when waiting for the initial sync times out.
func (r *Reflector) LastError() error { return r.Status().Err }

func (r *Reflector) publishState(m loopState) {
	r.recordProgress()
	r.mu.Lock()
	from := r.status.State
	if from != m.state {
		r.status.Since = time.Now()
	}
	r.status.State, r.status.Err, r.status.ResourceVersion = m.state, m.err, m.rv
	r.mu.Unlock()

	if from != m.state {
		r.cfg.Trace.onStateChange(from, m.state)
	}
}

func (r *Reflector) recordEvent(resourceVersion string) {
	now := time.Now()
	r.mu.Lock()
	r.status.LastEvent, r.status.ResourceVersion = now, resourceVersion
	r.mu.Unlock()
}

func (r *Reflector) clearError() {
	r.mu.Lock()
	r.status.Err = nil
	r.mu.Unlock()
}

// finishRun closes any open stream, publishes the Stopped state and returns Run's error.
func (r *Reflector) finishRun(m loopState) error {
	if m.stream != nil {
		m.stream.close()
	}
	var err error
	if cause := r.fatalErr.Load(); cause != nil {
		err = fmt.Errorf("reflector for %s: %w", r.resource, *cause)
		m.err = err
	}
	r.publishState(loopState{state: Stopped, rv: m.rv, err: m.err})
	return err
}
