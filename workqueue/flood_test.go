package workqueue_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"millrace/workqueue"
)

// A flood simulates many runs created at once and reconciled by a few workers. A reconcile that starts a run or
// writes its status is slow, and a no-op reconcile is fast.
type flood struct {
	*workqueue.Queue[string]
	enqueueCompletion func(key string, c workqueue.Cause)
	start             time.Time
	left              sync.WaitGroup // runs that have not ended

	mu   sync.Mutex
	runs map[string]*floodRun
}

// A floodRun is one simulated run. It records the run's actual stage, the stage last written to its status, and timestamps.
type floodRun struct {
	at, written stage
	since       [stages]time.Duration // when the run reached each stage
	done        time.Duration         // when its completion was written to the status
}

type stage int

const (
	waits stage = iota
	begun
	works
	hasEnded
	stages
)

const (
	floodWorkers = 8
	floodWrite   = 20 * time.Millisecond
	floodNoop    = time.Millisecond
	floodBegins  = time.Second     // time from pod creation until the steps start
	floodEnds    = 5 * time.Second // time from pod creation until the steps finish
)

// floodTimes summarizes the latencies of the simulated runs.
type floodTimes struct {
	median, last time.Duration // time until completion was written to the status
	late         time.Duration // median delay between completion and its status write
}

func (t floodTimes) String() string {
	return fmt.Sprintf("median %v, maximum %v, status delay %v", t.median, t.last, t.late)
}

// runFlood simulates n runs. It enqueues completions with AddUrgent if urgently is set, and with Add otherwise.
func runFlood(n int, urgently bool) (times floodTimes) {
	f := &flood{start: time.Now(), runs: map[string]*floodRun{}}
	f.Queue = workqueue.New(workqueue.Config[string]{Namespace: beforeSlash})
	f.enqueueCompletion = f.Add
	if urgently {
		f.enqueueCompletion = f.AddUrgent
	}
	f.left.Add(n)
	for i := range n {
		key := fmt.Sprintf("ns-%d/%d", i%4, i)
		f.runs[key] = &floodRun{}
		f.Add(key, because("create"))
	}
	var workers sync.WaitGroup
	for range floodWorkers {
		workers.Go(f.work)
	}
	f.left.Wait()
	f.ShutDown()
	workers.Wait()
	return f.times()
}

func (f *flood) work() {
	for {
		key, _, err := f.Get(context.Background())
		if errors.Is(err, workqueue.ErrShutDown) {
			return
		}
		f.reconcile(key)
		f.Done(key)
	}
}

// reconcile simulates writing a run's status, and creating its pod if the run has not started.
func (f *flood) reconcile(key string) {
	r := f.runs[key]
	f.mu.Lock()
	at, written := r.at, r.written
	f.mu.Unlock()
	if at == written && at != waits {
		time.Sleep(floodNoop)
		return
	}
	time.Sleep(floodWrite)
	if at == waits {
		f.advance(key, begun, f.Add)
		time.AfterFunc(floodBegins, func() { f.advance(key, works, f.Add) })
		time.AfterFunc(floodEnds, func() { f.advance(key, hasEnded, f.enqueueCompletion) })
		at = begun
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	r.written = at
	f.Add(key, because("its own write"))
	if at == hasEnded {
		r.done = time.Since(f.start)
		f.left.Done()
	}
}

func (f *flood) advance(key string, at stage, add func(string, workqueue.Cause)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.runs[key].at, f.runs[key].since[at] = at, time.Since(f.start)
	add(key, because("pod"))
}

func (f *flood) times() floodTimes {
	var done, late []time.Duration
	for _, r := range f.runs {
		done, late = append(done, r.done), append(late, r.done-r.since[hasEnded])
	}
	slices.Sort(done)
	slices.Sort(late)
	return floodTimes{done[len(done)/2], done[len(done)-1], late[len(late)/2]}
}

// Guarantee 17: keys added with AddUrgent are served before other keys of the same namespace.
// A run whose pod has finished must not wait behind runs that have yet to start. The test simulates a backlog twice: once it enqueues such
// runs with Add, and once with AddUrgent. AddUrgent must cut the median completion time by 20%, and may raise the maximum by at most 5%.
func TestCompletedRunsAreReconciledBeforeBacklogOfNewRuns(t *testing.T) {
	for _, n := range []int{2_000, 10_000} {
		synctest.Test(t, func(t *testing.T) {
			as, first := runFlood(n, false), runFlood(n, true)
			t.Logf("%d runs: with Add: %s; with AddUrgent: %s", n, as, first)
			if first.median > as.median*4/5 || first.last > as.last*21/20 || first.late > as.late/4 {
				t.Errorf("%d runs: AddUrgent does not help enough: with Add: %s; with AddUrgent: %s", n, as, first)
			}
		})
	}
}
