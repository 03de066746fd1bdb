package main_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"
	"unsafe"
	"weak"

	"millrace/examples/learn/lab"
)

var seeds = flag.Uint64("seeds", 2, "how many random runs each chapter has")

// checkRandom runs a scenario once for each seed. The seed selects the scenario's steps, and how long the learner's goroutines pause between statements.
// A random run asserts only what holds in every order of the goroutines, so a correct program always passes.
func checkRandom(t *testing.T, run func(*scenario, *rand.Rand)) {
	t.Helper()
	for seed := range *seeds {
		check(t, fmt.Sprint("matches a model in random run ", seed+1), func(s *scenario) {
			defer lab.Shuffle(seed)()
			run(s, rand.New(rand.NewPCG(seed, 0)))
		})
	}
}

func pick[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

// microseconds returns a duration that is comparable to the pauses in a few statements.
func microseconds(random *rand.Rand) time.Duration { return time.Duration(random.IntN(20_000)) }

// concurrently calls each function 50 times, on its own goroutine. The functions must not print or share a lock: the race detector then
// reports a missing lock even if the calls never overlap.
func (s *scenario) concurrently(functions ...func()) {
	done := make(chan struct{}, len(functions))
	for _, f := range functions {
		go func() {
			for range 50 {
				f()
				time.Sleep(time.Microsecond)
			}
			done <- struct{}{}
		}()
	}
	for range functions {
		<-done
	}
}

// leaks calls use with many long keys, and reports whether most of them are still in memory afterwards.
func leaks(use func(key string)) bool {
	const keys, size = 100, 64 << 10
	heap := func() int64 {
		for !measuring.TryLock() { // the watchdog would take a wait in Lock for a deadlock
			runtime.Gosched()
		}
		defer measuring.Unlock()
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return int64(stats.HeapAlloc)
	}
	before, originals := heap(), make([]weak.Pointer[byte], keys)
	for n := range keys {
		key := fmt.Sprint(n) + strings.Repeat("x", size)
		originals[n] = weak.Make(unsafe.StringData(key))
		use(key)
	}
	defer runtime.KeepAlive(use)
	// Only the heap's growth reveals copies of the keys. It is not enough by itself, because an earlier check's memory may be freed meanwhile.
	growth := heap() - before
	originals = slices.DeleteFunc(originals, func(p weak.Pointer[byte]) bool { return p.Value() == nil })
	return len(originals) > keys*3/4 || growth > keys*size*3/4
}
