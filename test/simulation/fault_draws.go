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
	first   map[string]time.Duration // when each fault first occurred, by fault name
}

func newFaultDraws(p Plan) *faultDraws {
	return &faultDraws{seed: p.Seed, chaos: p.Chaos, only: p.Only, begun: time.Now(), first: map[string]time.Duration{}}
}

// happens randomly decides whether the named fault occurs. It returns false after the fault injection period.
func (l *faultDraws) happens(kind string, chance float64, name string) bool {
	return l.chaos != 0 && l.seed.Happens(chance*l.chaos, kind+": "+name) && l.active() && l.fires(kind, name)
}

// fires reports whether Plan.Only allows a fault or user action. A nil Plan.Only allows all. It also records when each allowed one first happens.
func (l *faultDraws) fires(kind, name string) bool {
	name = kind + ": " + name
	if l.only != nil && !l.only[name] {
		return false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if _, known := l.first[name]; !known {
		l.first[name] = time.Since(l.begun)
	}
	return true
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
