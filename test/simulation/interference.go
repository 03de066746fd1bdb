package simulation

import (
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// interference assigns a latency to each request and watch event, and injects faults into some of them.
type interference struct {
	w          *World
	requests   []requestFault
	events     []eventFault
	withholder *withholder

	mu     sync.Mutex
	writes int           // number of run, pod and PVC writes received so far
	asOf   uint64        // the stale resourceVersion for Plan.StaleRestart
	shown  chan struct{} // non-nil while the server returns outdated objects; closed when that period ends

	closesReplay atomic.Bool // close the next replay of a PipelineRun's child runs at its first event
}

func newInterference(w *World) *interference {
	return &interference{w: w, requests: requestFaults(), events: eventFaults(), withholder: newWithholder(w.Plan, w.noteWithheldf)}
}

// Request returns the latency and the fault, if any, of a request.
func (i *interference) Request(r apiserver.Request) apiserver.Verdict {
	name := r.String()
	v := i.requestFault(r, name)
	v.Slow = i.w.draws.active
	v.RequestDelay += i.w.Plan.Seed.Between(300*time.Microsecond, 12*time.Millisecond, "there", name)
	v.ResponseDelay += i.w.Plan.Seed.Between(100*time.Microsecond, 4*time.Millisecond, "back", name)
	return v
}

func (i *interference) requestFault(r apiserver.Request, name string) apiserver.Verdict {
	if v, due := i.planned(r); due {
		return v
	}
	if v, banned := i.w.banned(r); banned {
		return v
	}
	for _, f := range i.requests {
		if f.of(r) && i.w.draws.happens(f.kind, f.chance, name) {
			v := f.with(i.w.Plan.Seed, r)
			v.Fault = f.kind
			return v
		}
	}
	if work(r) && i.w.draws.happens("told to stop at a write", 0.003, name) {
		i.w.Agenda.After(0, func() { i.w.terminate(r.Actor) })
		return apiserver.Verdict{Fault: "told to stop at a write"}
	}
	return apiserver.Verdict{}
}

// staleList names the fault of a list that Plan.StaleRestart answers with outdated objects.
const staleList = "shown as of an older version"

// planned returns the fault that Plan.Crash or Plan.StaleRestart specifies for this request.
func (i *interference) planned(r apiserver.Request) (v apiserver.Verdict, due bool) {
	i.mu.Lock()
	defer i.mu.Unlock()
	// Never serve a stale list of the runs in a concurrency group. The controller requests that list as a consistent read and relies on it being current.
	if i.shown != nil && r.Resource == i.w.Plan.StaleRestart.Resource && lists(r) && !strings.HasPrefix(r.Labels, "millrace.dev/queue=") {
		return apiserver.Verdict{AsOf: i.asOf, Fault: staleList}, true
	}
	if !work(r) {
		return v, false
	}
	i.writes++
	if i.w.trace != nil {
		i.w.trace.wrote(r, time.Now())
	}
	if c := i.w.Plan.Crash; c != nil && i.writes == c.Write {
		return apiserver.Verdict{Kill: c.When, Fault: "killed " + moment(c.When)}, true
	}
	if s := i.w.Plan.StaleRestart; s != nil {
		return i.staleLocked(*s)
	}
	return v, false
}

func (i *interference) staleLocked(s StaleRestart) (v apiserver.Verdict, due bool) {
	if i.writes == s.Seen {
		i.asOf = i.w.Server.Version()
	}
	if i.writes != s.Lost {
		return v, false
	}
	return apiserver.Verdict{Kill: apiserver.AfterResponse, Fault: "killed after its answer"}, true
}

// freeze starts serving outdated objects to the restarted controller, as Plan.StaleRestart specifies. It runs after the old process is killed.
func (i *interference) freeze() {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.shown == nil && i.asOf > 0 {
		i.shown = make(chan struct{})
	}
}

// thaw stops serving outdated objects (Plan.StaleRestart) and delivers the delayed watch event (Plan.MissedEvent).
func (i *interference) thaw() {
	i.withholder.resume()
	i.mu.Lock()
	defer i.mu.Unlock()
	i.asOf = 0
	if i.shown != nil {
		close(i.shown)
		i.shown = nil
	}
}

// Event returns the latency and the fault, if any, of a watch event.
func (i *interference) Event(e apiserver.Event) apiserver.EventVerdict {
	i.hold(e.Watch.Resource)
	v, due := i.withholder.hides(e)
	watch, nth := e.Watch.String(), strconv.Itoa(e.N)
	if !due {
		v = i.eventFault(e, watch+" event "+nth)
	}
	low, high := 200*time.Microsecond, 5*time.Millisecond
	if i.w.workload.quick {
		low, high = time.Microsecond, 20*time.Microsecond
	}
	v.Delay += i.w.Plan.Seed.Between(low, high, "told", watch, nth)
	return v
}

// hold blocks the watch events of a resource for as long as the server is serving outdated objects of that resource.
func (i *interference) hold(resource string) {
	i.mu.Lock()
	shown := i.shown
	i.mu.Unlock()
	if shown != nil && resource == i.w.Plan.StaleRestart.Resource {
		<-shown
	}
}

func (i *interference) eventFault(e apiserver.Event, name string) apiserver.EventVerdict {
	if strings.HasPrefix(e.Watch.Labels, crds.LabelPipelineRun+"=") && i.closesReplay.CompareAndSwap(true, false) {
		return apiserver.EventVerdict{Fault: "watch closed", End: apiserver.Close}
	}
	for _, f := range i.events {
		if f.of(e) && i.w.draws.happens(f.kind, f.chance, name) {
			v := f.with
			v.Fault = f.kind
			return v
		}
	}
	return apiserver.EventVerdict{}
}
