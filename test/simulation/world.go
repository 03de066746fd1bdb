package simulation

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
	"millrace/test/simulation/schedule"
)

// The controller's namespace and the name of its leader Lease.
const (
	namespace = "tekton-pipelines"
	leaseName = "millrace-controller"
)

// The phases of a simulation that follow the fault injection period.
const (
	// recoveryTime is the extra time that a run gets to complete after the last fault, on top of its expected duration.
	recoveryTime = 2 * time.Minute
	// idlePeriod is the length of the final phase, in which the controller must not write.
	idlePeriod = 10 * time.Minute
)

// Config holds the settings that all plans of a test share.
type Config struct {
	// Program is the controller under test.
	Program Program
	// RenewDeadline and RetryPeriod must match the leader election settings of Program.
	RenewDeadline, RetryPeriod time.Duration
	// Grants are the controller's RBAC permissions. Default: everything is allowed.
	Grants []Grant
	// Invariants are the properties to check. Default: Invariants().
	Invariants []Invariant
	// Replicas overrides the workload's number of controller replicas.
	Replicas int
	// Stagger spreads the requests that a controller process sends at the same instant over 100 µs. Otherwise they are sent in a fixed order.
	Stagger bool
}

// World is the state of a running simulation.
type World struct {
	Plan   Plan
	Server *apiserver.Server
	Agenda *schedule.Agenda

	workload     Workload
	draws        *faultDraws
	interference *interference
	trace        *Trace // records writes and watch events for Systematic; nil in simulations with random faults
	kubelet      *kubelet.Kubelet
	user         user
	namespaces   map[string]bool // the namespaces that the workload has prepared

	processes sync.WaitGroup
	alive     map[string]*process // running controller processes, by pod name; accessed only from Agenda callbacks
	lives     map[string]int      // number of process starts, by pod name
	ending    bool

	mu         sync.Mutex
	facts      *Facts
	monitor    *monitor
	lines      lines
	violations []Violation
	links      []*apiserver.Link
	listeners  []*listener
	bans       []*ban
	stalled    []*stall
	requests   int
	mayOrphan  bool // an API write may have given the garbage collector something to delete
	downs      int  // number of active disruptions that keep the server down

	lastingWrites int // counts restores, and writes that match isLastingWrite; a restore that would undo one of them is skipped
}

// Simulate runs the simulation that p describes. It must be called in a testing/synctest bubble.
func Simulate(p Plan, c Config) *Result {
	w := newWorld(p, c)
	stop := w.startCluster()
	w.runPhases()
	w.stopAll()
	stop()
	sleep(time.Millisecond) // let exiting goroutines finish: synctest advances the clock only when all goroutines are blocked or done
	if w.facts.leaks = leakedGoroutines(); w.facts.leaks != "" {
		sleep(24 * time.Hour) // let sleeping goroutines exit, so that the synctest bubble can end
	}
	return w.result()
}

func newWorld(p Plan, c Config) *World {
	w := &World{
		Plan: p, Agenda: schedule.NewAgenda(), workload: workload(p.Workload), draws: newFaultDraws(p), namespaces: map[string]bool{},
		alive: map[string]*process{}, lives: map[string]int{}, facts: newFacts(p, c), lines: newLines(),
	}
	if p.Chaos == 0 {
		w.trace = newTrace()
	}
	w.interference = newInterference(w)
	w.Server = apiserver.New(apiserver.Config{
		Interference: w.interference, OnExchange: w.onExchange, OnEvent: w.onEvent,
		OnKill: func(actor string) { w.Agenda.After(0, func() { w.onKill(actor) }) },
		OnUnknownPath: func(path string) {
			w.record(func(*Facts) { w.reporter("the model")(path + " is not modelled; add it to apiserver/resources.go") })
		},
		OnSilentWatch: func(watch apiserver.Request, since time.Time) {
			w.record(func(f *Facts) {
				f.silentWatches = append(f.silentWatches, silentWatch{period{since, time.Now()}, watch})
			})
		},
		PodLog:      "retrying in 1s: the registry is slow\n",
		PageCap:     5,
		NoWatchList: w.workload.noWatchList || p.Chaos > 0 && p.Seed.Happens(0.3, "no watch-list"),
	})
	w.kubelet = kubelet.New(kubelet.Config{
		Server: w.Server, Agenda: w.Agenda, Seed: p.Seed, PodFault: w.podFault, Clock: w.clockOf, Files: w.newStorage(),
		OnStep:    func(s kubelet.StepStart) { w.record(func(*Facts) { w.monitor.seeStep(s) }) },
		OnSuccess: func(pod types.UID) { w.record(func(f *Facts) { f.podsByUID[pod].succeeded = time.Now() }) },
	})
	w.user = user{w.Server.Actor("user"), p.Seed, p.Registry || w.workload.registry}
	w.monitor = &monitor{Facts: w.facts}
	if c.Invariants == nil && !w.workload.brief {
		c.Invariants = Invariants()
	}
	for _, i := range c.Invariants {
		i.check(checker{w.monitor, w.reporter(i.ID)})
	}
	if w.workload.check != nil {
		w.workload.check(checker{w.monitor, w.reporter(w.workload.Name)})
	}
	return w
}

// startCluster runs the API server and the event loop (w.Agenda) until stop is called.
func (w *World) startCluster() (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var parts sync.WaitGroup
	parts.Go(func() { w.Agenda.Run(ctx) })
	parts.Go(func() { _ = w.Server.Run(ctx) })
	return both(cancel, parts.Wait)
}

// runPhases runs the fault injection period, the recovery and the idle period.
func (w *World) runPhases() {
	for i := range cmp.Or(w.facts.config.Replicas, w.workload.replicas(w.Plan)) {
		w.Agenda.After(w.Plan.Seed.Between(0, time.Second, "start", fmt.Sprint(i)), func() { w.start(fmt.Sprint("millrace-", i)) })
	}
	w.workload.Users(w)
	if w.Plan.Registry && w.Plan.Chaos > 0 {
		ignoredFailureUsers(w)
	}
	if w.Plan.Chaos > 0 {
		w.disrupt()
		w.sample(w.workload.Duration)
	}
	w.Agenda.After(time.Second, func() { w.collectOrphans(1) })
	sleep(w.workload.Duration)
	if w.workload.brief {
		return
	}

	w.draws.stop()
	w.interference.thaw()
	var longest time.Duration
	w.record(func(f *Facts) {
		f.faultsEnd = time.Now()
		for _, run := range slices.Concat(f.TaskRuns, f.PipelineRuns) {
			longest = max(longest, run.allowance())
		}
	})
	w.notef("nothing goes wrong from now on")
	sleep(recoveryTime + longest)
	sleep(time.Minute) // allow for delayed Events and Lease writes

	w.record(func(f *Facts) { f.quietStart = time.Now() })
	sleep(idlePeriod)
	w.record(func(f *Facts) { f.end = time.Now() })
	w.scrape()
}

// sleep waits for d of virtual time.
func sleep(d time.Duration) { <-time.After(d) }

// now returns the time since the start of the simulation.
func (w *World) now() time.Duration { return time.Since(w.facts.start) }

// record calls do with w.mu held. do must not send API requests.
func (w *World) record(do func(*Facts)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	do(w.facts)
}

// onExchange is called for each API call, with the server's lock held.
func (w *World) onExchange(e apiserver.Exchange) {
	w.kubelet.OnExchange(e)
	w.interference.withholder.see(e)
	w.mu.Lock()
	defer w.mu.Unlock()
	defer w.reportPanic()
	w.lines.exchange(w.now(), e)
	if e.Fault != "" {
		w.facts.Faults[e.Fault]++
	}
	if isController(e.Actor) {
		w.requests++
	}
	w.mayOrphan = w.mayOrphan || e.Committed() && e.Resource != "leases" && e.Resource != "events"
	if isLastingWrite(e) {
		w.lastingWrites++
	}
	w.monitor.see(e)
	w.listeners = slices.DeleteFunc(w.listeners, func(l *listener) bool { return l.notify(e) })
	if w.trace != nil {
		w.trace.changed(e)
	}
}

// onEvent is called for each watch event.
func (w *World) onEvent(e apiserver.Event, v apiserver.EventVerdict) {
	change := w.interference.withholder.seeEvent(e)
	w.mu.Lock()
	defer w.mu.Unlock()
	defer w.reportPanic()
	if v.Fault != "" {
		w.facts.Faults[v.Fault]++
	}
	if v.End == apiserver.Expire {
		w.facts.seeExpiredWatch(e.Watch)
	}
	if e.Type == "BOOKMARK" && v.Fault == "" {
		return
	}
	if v.Arrives() {
		w.monitor.seeEvent(e)
	}
	if w.trace != nil {
		w.trace.seeEvent(e, change, time.Now())
	}
	w.lines.event(w.now(), e, v.Fault)
}

// A listener is notified of every API call until its notify function returns true. notify runs with w.mu held, and must not call the API server.
type listener struct {
	notify func(apiserver.Exchange) (done bool)
}

// listen adds a listener, and returns a function that removes it.
func (w *World) listen(to func(apiserver.Exchange)) (over func()) {
	return register(w, &w.listeners, &listener{func(e apiserver.Exchange) bool {
		to(e)
		return false
	}})
}

// afterNext waits for the next matching API call, and then runs the callback once after the given delay.
func (w *World) afterNext(matches func(apiserver.Exchange) bool, wait time.Duration, do func(apiserver.Exchange)) {
	register(w, &w.listeners, &listener{func(e apiserver.Exchange) bool {
		done := matches(e)
		if done {
			w.Agenda.After(wait, func() { do(e) })
		}
		return done
	}})
}

// register adds an element to one of the lists that w.mu guards, and returns a function that removes it.
func register[T any](w *World, list *[]*T, element *T) (remove func()) {
	w.record(func(*Facts) { *list = append(*list, element) })
	return func() {
		w.record(func(*Facts) { *list = slices.DeleteFunc(*list, func(other *T) bool { return other == element }) })
	}
}

// collectOrphans simulates the nth round of the Kubernetes garbage collector, and schedules the next.
func (w *World) collectOrphans(n int) {
	var due bool
	if w.record(func(*Facts) { due, w.mayOrphan = w.mayOrphan, false }); due {
		for _, o := range w.Server.Orphans() {
			_, _ = w.Server.Actor("garbage collector").Delete(o.Resource, o.Key, metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &o.UID}})
		}
	}
	w.Agenda.After(w.Plan.Seed.Between(300*time.Millisecond, 3*time.Second, "collect", fmt.Sprint(n)), func() { w.collectOrphans(n + 1) })
}
