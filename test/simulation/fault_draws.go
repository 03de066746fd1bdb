package simulation

import (
	"sync"
	"time"

	"millrace/test/simulation/schedule"
)

// faultDraws randomly decides which faults to inject, and records the injected faults.
type faultDraws struct {
	seed  schedule.Seed
	chaos float64
	only  map[string]bool

	begun time.Time

	mu      sync.Mutex
	stopped bool
	fired   map[string]string        // the kind of each fault that occurred, by fault name
	first   map[string]time.Duration // when each fault first occurred, by fault name
}

func newFaultDraws(p Plan) *faultDraws {
	return &faultDraws{seed: p.Seed, chaos: p.Chaos, only: p.Only, begun: time.Now(), fired: map[string]string{}, first: map[string]time.Duration{}}
}

// happens randomly decides whether the named fault occurs. It returns false if Plan.Only excludes the fault.
func (l *faultDraws) happens(kind string, chance float64, name string) bool {
	name = kind + ": " + name
	if l.chaos == 0 || !l.seed.Happens(chance*l.chaos, name) {
		return false
	}
	return l.allowed(kind, name)
}

// allowed reports whether the fault injection period is still on and Plan.Only permits the fault. If so, it records the fault.
func (l *faultDraws) allowed(kind, name string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.stopped || l.only != nil && !l.only[name] {
		return false
	}
	l.firesLocked(kind, name)
	return true
}

// fires records that a fault or user action has happened.
func (l *faultDraws) fires(kind, name string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.firesLocked(kind, name)
}

func (l *faultDraws) firesLocked(kind, name string) {
	l.fired[name] = kind
	if _, known := l.first[name]; !known {
		l.first[name] = time.Since(l.begun)
	}
}

// active reports whether faults are still being injected.
func (l *faultDraws) active() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return !l.stopped
}

// stop ends the injection of faults.
func (l *faultDraws) stop() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.stopped = true
}
