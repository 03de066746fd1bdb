// Package sync replaces the standard package in the learner's files while the checks run. Its mutexes differ in two ways:
//
//   - They wait on a Cond. The fake clock of a synctest bubble stops while a goroutine waits for a standard mutex, so a
//     check could not block a handler that runs under one.
//   - After a call of lab.Shuffle, they may pause for a few microseconds on the fake clock before each Lock and after each Unlock.
//     Other goroutines then run between two critical sections, in an order that depends on the seed.
//
// Each mutex wraps a standard one, so the race detector sees the usual synchronization.
package sync

import (
	"sync"
	"sync/atomic"

	"millrace/examples/learn/lab"
)

// These types are unchanged.
type (
	Cond      = sync.Cond
	Locker    = sync.Locker
	Map       = sync.Map
	Pool      = sync.Pool
	WaitGroup = sync.WaitGroup
)

func NewCond(l Locker) *Cond { return sync.NewCond(l) }

func OnceFunc(f func()) func() {
	var once Once
	return func() { once.Do(f) }
}

func OnceValue[T any](f func() T) func() T {
	var value T
	do := OnceFunc(func() { value = f() })
	return func() T { do(); return value }
}

func OnceValues[A, B any](f func() (A, B)) func() (A, B) {
	var a A
	var b B
	do := OnceFunc(func() { a, b = f() })
	return func() (A, B) { do(); return a, b }
}

// A Mutex is a mutual exclusion lock.
type Mutex struct {
	inner   sync.Mutex
	waiters waiters
}

func (m *Mutex) TryLock() bool { return m.inner.TryLock() }
func (m *Mutex) Lock()         { lab.Pause(); m.waiters.await(m.TryLock) }
func (m *Mutex) Unlock()       { m.inner.Unlock(); m.waiters.wake(); lab.Pause() }

// A Once performs one action. It uses this package's Mutex, because the action may pause.
type Once struct {
	mu   Mutex
	done bool
}

func (o *Once) Do(f func()) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.done {
		o.done = true
		f()
	}
}

// An RWMutex is a reader/writer lock. As in the standard package, a waiting writer blocks new readers.
type RWMutex struct {
	inner   sync.RWMutex
	writers atomic.Int32 // how many are waiting
	waiters waiters
}

func (m *RWMutex) TryLock() bool   { return m.inner.TryLock() }
func (m *RWMutex) TryRLock() bool  { return m.writers.Load() == 0 && m.inner.TryRLock() }
func (m *RWMutex) RLock()          { lab.Pause(); m.waiters.await(m.TryRLock) }
func (m *RWMutex) Unlock()         { m.inner.Unlock(); m.waiters.wake(); lab.Pause() }
func (m *RWMutex) RUnlock()        { m.inner.RUnlock(); m.waiters.wake(); lab.Pause() }
func (m *RWMutex) RLocker() Locker { return reader{m} }

func (m *RWMutex) Lock() {
	if lab.Pause(); !m.TryLock() {
		m.writers.Add(1)
		m.waiters.await(m.TryLock)
		m.writers.Add(-1)
	}
}

type reader struct{ m *RWMutex }

func (r reader) Lock()   { r.m.RLock() }
func (r reader) Unlock() { r.m.RUnlock() }

// waiters are the goroutines that wait for one mutex. Without contention, they add no synchronization that could hide a data race.
type waiters struct {
	count atomic.Int32
	mu    sync.Mutex
	cond  sync.Cond
}

func (w *waiters) await(try func() bool) {
	if try() {
		return
	}
	w.count.Add(1)
	defer w.count.Add(-1)
	defer lab.Contend()()
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.cond.L == nil {
		w.cond.L = &w.mu
	}
	for !try() {
		w.cond.Wait()
	}
}

func (w *waiters) wake() {
	if w.count.Load() > 0 {
		w.mu.Lock()
		w.cond.Broadcast()
		w.mu.Unlock()
	}
}
