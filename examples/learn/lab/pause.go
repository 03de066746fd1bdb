package lab

import (
	"math/rand/v2"
	"sync/atomic"
	"time"
)

//nolint:gochecknoglobals // the learner's mutexes are zero values, so a check cannot pass them any state
var (
	nextPause atomic.Uint64 // selects the length of the next pause; zero for none
	waiting   atomic.Int32
)

// Shuffle makes Pause sleep until stop is called. The seed selects the lengths of the pauses, and so the order of the goroutines.
func Shuffle(seed uint64) (stop func()) {
	nextPause.Store(seed<<32 + 1)
	return func() { nextPause.Store(0) }
}

// Pause may sleep for some microseconds after a call of Shuffle. The course calls it before each of the learner's statements, before each Lock
// and after each Unlock.
func Pause() {
	n := nextPause.Load()
	if n == 0 {
		return
	}
	nextPause.CompareAndSwap(n, n+1)
	// Long pauses are rare, so that other goroutines can run many statements during one.
	limits := [16]time.Duration{100 * time.Microsecond, 4 * time.Microsecond, time.Microsecond, 100, 100}
	random := rand.NewPCG(n, n)
	if limit := limits[random.Uint64()%16]; limit > 0 {
		time.Sleep(1 + time.Duration(random.Uint64()%uint64(limit))) //nolint:forbidigo // a statement has no ctx, and the clock is fake
	}
}

// Contend records that a goroutine waits for one of the course's mutexes, until done is called.
func Contend() (done func()) {
	waiting.Add(1)
	return func() { waiting.Add(-1) }
}

// Contended reports whether any goroutine waits for one of the course's mutexes.
func Contended() bool { return waiting.Load() > 0 }
