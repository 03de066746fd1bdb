package concurrency

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/engine/variables"
)

// joinAll creates three runs and adds them to a concurrency group with limit 3, without calling Admit.
func (r *fixture) joinAll() {
	r.create("abc", "3", crds.ConcurrencyQueue)
	for _, name := range []string{"a", "b", "c"} {
		run := r.runs[name]
		labels, annotations, _ := Join(crds.KindTaskRun, run, r.Arrival(run, nil), variables.New, time.Now())
		run.Labels, run.Annotations = collect.Merged(run.Labels, labels), collect.Merged(run.Annotations, annotations)
		r.store(run)
	}
}

func TestRunsInAConcurrencyGroupShareOneBackoffAfterAFailedListRequest(t *testing.T) {
	withFixture(t, func(r *fixture) {
		r.joinAll()
		start, failure := time.Now(), errors.New("unavailable")
		var lists []time.Duration
		r.beforeRequest = func() error {
			lists = append(lists, time.Since(start))
			return failure
		}
		for ; time.Since(start) < 40*time.Second; time.Sleep(100 * time.Millisecond) {
			for name, run := range r.runs {
				if _, err := r.Admit(r.t.Context(), run); !errors.Is(err, failure) {
					r.t.Fatalf("%s got the error %v", name, err)
				}
			}
		}
		if got, want := fmt.Sprint(lists), "[0s 100ms 300ms 700ms 1.5s 3.1s 6.3s 12.7s 22.7s 32.7s]"; got != want {
			r.t.Errorf("listed at %s, want %s", got, want)
		}
		r.beforeRequest = nil
		time.Sleep(maxListRetry)
		r.admit("abc", "abc")
	})
}

func TestConcurrentCallsToAdmitShareOneListRequest(t *testing.T) {
	withFixture(t, func(r *fixture) {
		r.joinAll()
		var requests atomic.Int32
		r.beforeRequest = func() error {
			requests.Add(1)
			time.Sleep(time.Second)
			return nil
		}
		var workers sync.WaitGroup
		for name, run := range r.runs {
			workers.Go(func() {
				wait, err := r.Admit(r.t.Context(), run)
				for ; wait != nil && wait.Retry > 0; wait, err = r.Admit(r.t.Context(), run) {
					time.Sleep(wait.Retry)
				}
				if wait != nil || err != nil {
					r.t.Errorf("%s was not admitted: %v, %v", name, wait, err)
				}
			})
		}
		workers.Wait()
		if got := requests.Load(); got != 2 {
			r.t.Errorf("%d requests, want one for the runs and one for the pods", got)
		}
	})
}

// If Tekton is also installed, a user can copy a run, with its concurrency group label, for Tekton to execute. That
// copy never reaches Millrace's cache, so the group must not wait for it.
func TestGroupDoesNotWaitForARunOutsideTheCachesSelector(t *testing.T) {
	withFixture(t, func(r *fixture) {
		r.Selector = crds.LabelEngine
		r.joinAll()
		copied := *r.runs["a"]
		copied.Name, copied.UID = "copy", "copy"
		r.listed = []*crds.TaskRun{&copied}
		r.admit("abc", "abc")
	})
}

// After a return to Tekton, the runs get the engine label one by one, and the holder of a slot may be the last.
func TestGroupWaitsForARunThatIsBeingTakenOver(t *testing.T) {
	withFixture(t, func(r *fixture) {
		r.joinAll()
		awaited := r.runs["a"].Labels[Label]
		r.AwaitsRun = func(_, label string) bool { return label == awaited }
		r.admit("abc", "")
		awaited = ""
		r.admit("abc", "abc")
	})
}
