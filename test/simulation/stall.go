package simulation

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"millrace/test/simulation/apiserver"
)

// A stall blocks the event handlers of one resource in one process (fault 24 in README.md). The server keeps sending watch events.
type stall struct {
	resource string
	over     chan struct{}
}

const stalls = "a handler stalls"

// stallHandlers blocks a controller process's handlers for a resource until end is called.
func (w *World) stallHandlers(p *process, resource string) (end func()) {
	s := &stall{resource, make(chan struct{})}
	w.mu.Lock()
	defer w.mu.Unlock()
	p.stall = s
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		p.stall = nil
		close(s.over)
	}
}

// handling runs before a controller process handles a change. During a stall, it blocks until the stall ends or the process stops.
func (w *World) handling(ctx context.Context, p *process, resource string) {
	w.mu.Lock()
	s := p.stall
	if s == nil || s.resource != resource || ctx.Err() != nil {
		w.mu.Unlock()
		return
	}
	w.facts.Faults[stalls]++
	w.mu.Unlock()
	select {
	case <-s.over:
	case <-ctx.Done():
	}
}

// stallsFor is how long the scenario blocks the handlers.
const stallsFor = 10 * time.Minute

// stallsPodHandlers blocks the pod event handlers for ten minutes while users create runs.
func stallsPodHandlers(w *World) {
	w.tasks("blue", "green")
	w.Agenda.After(soon, func() {
		for _, pod := range slices.Sorted(maps.Keys(w.alive)) {
			w.Agenda.After(stallsFor, w.stallHandlers(w.alive[pod], "pods"))
		}
	})
	w.sample(stallsFor)
	for i := range 20 {
		w.creates(soon+time.Second+time.Duration(i)*28*time.Second, []string{"blue", "green"}[i%2], fmt.Sprint("a", i), fromTask)
	}
}

// progressesWithoutPodEvents checks that runs make progress while the pod event handlers are blocked (fault 24 in README.md). Pods must be created
// promptly, because the TaskRun informer still works. Runs must complete within a minute, because a worker reads from the API server when its own pod
// create or update has not reached the cache for 30 s.
func progressesWithoutPodEvents(f *Facts, report report) Check {
	return Check{
		OnExchange: func(e apiserver.Exchange) {
			if run, ok := createdFor(e, "pods"); ok && f.Runs[run] != nil {
				if took := e.At.Sub(f.Runs[run].Created); took > 5*time.Second {
					report("pod %s was created %s after its run while pod handlers were stalled", e.Key, took)
				}
			}
		},
		OnEnd: func() {
			if f.Faults[stalls] != 1 || len(f.Samples) == 0 {
				report("got %d handler stalls and %d metric samples, want exactly 1 and at least 1", f.Faults[stalls], len(f.Samples))
			}
			held := 0
			for _, run := range f.Runs {
				switch took := run.Completed.Sub(run.Created); {
				case run.Completed.IsZero(): // invariant I2 reports runs that never complete
				case run.Completed.After(f.Start.Add(soon + stallsFor + 30*time.Second)):
					report("%s took %s and completed over 30 s after the stall ended", run.Key, took)
				case took > run.allowance()+time.Minute:
					held++
				}
			}
			if held != 0 {
				report("%d runs were delayed by the stalled handler", held)
			}
		},
	}
}
