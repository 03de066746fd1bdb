package main

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"syscall"
	"time"
)

// cpu returns this process's user and system CPU time. The fake API server is a child process, so it is not included.
func cpu() time.Duration {
	var r syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &r); err != nil {
		panic(err) // Getrusage fails only on invalid arguments
	}
	return time.Duration(r.Utime.Nano() + r.Stime.Nano())
}

// freeMemory runs the garbage collector and returns the freed memory to the OS, so that one measurement does not affect the next.
func freeMemory() {
	runtime.GC()
	debug.FreeOSMemory()
}

// retained returns the size of the live heap in bytes.
func retained() int64 {
	runtime.GC()
	runtime.GC() // objects in a sync.Pool survive one collection
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

// mallocs returns the number of heap allocations so far.
func mallocs() uint64 {
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.Mallocs
}

// A peak tracks the maximum heap size, including garbage.
type peak struct {
	stop chan struct{}
	done sync.WaitGroup
	most uint64
}

// sampleInterval is short so that the heap cannot grow much between two samples.
const sampleInterval = time.Millisecond

func watchHeap() *peak {
	p := &peak{stop: make(chan struct{})}
	p.done.Go(func() {
		ticker := time.NewTicker(sampleInterval)
		defer ticker.Stop()
		sample := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
		for {
			metrics.Read(sample)
			p.most = max(p.most, sample[0].Value.Uint64())
			select {
			case <-p.stop:
				return
			case <-ticker.C:
			}
		}
	})
	return p
}

// end stops sampling and returns the maximum heap size.
func (p *peak) end() int64 {
	close(p.stop)
	p.done.Wait()
	return int64(p.most)
}

// cpuPerCall calls f n times, and returns the mean CPU time in the given unit.
func cpuPerCall(n int, unit time.Duration, f func(i int) error) (float64, error) {
	runtime.GC() // returning memory to the OS would add page faults to a short measurement
	from := cpu()
	for i := range n {
		if err := f(i); err != nil {
			return 0, err
		}
	}
	return float64(cpu()-from) / float64(unit) / float64(n), nil
}
