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

// Pause sleeps for some microseconds after a call of Shuffle. The course's mutexes call it before each Lock and after each Unlock.
func Pause() {
	if n := nextPause.Load(); n != 0 {
		nextPause.CompareAndSwap(n, n+1)
		random := rand.New(rand.NewPCG(n, n))
		length := time.Duration(1 + random.IntN(16<<random.IntN(12))) // mostly short, so that one goroutine sometimes falls far behind
		time.Sleep(length)                                            //nolint:forbidigo // a mutex has no ctx, and the clock is fake
	}
}

// Contend records that a goroutine waits for one of the course's mutexes, until done is called.
func Contend() (done func()) {
	waiting.Add(1)
	return func() { waiting.Add(-1) }
}

// Contended reports whether any goroutine waits for one of the course's mutexes.
func Contended() bool { return waiting.Load() > 0 }
