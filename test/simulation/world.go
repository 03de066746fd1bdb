package simulation

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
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
	// recoveryTime is how long runs may take to complete after the last fault, in addition to their own duration.
	recoveryTime = 2 * time.Minute
	// idlePeriod is the final phase, in which the controller must not write.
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
	// Stagger orders the requests that a controller process sends at the same instant. Sharded simulations need it to be deterministic.
	Stagger bool
}

// World is the state of a running simulation.
type World struct {
	Plan   Plan
	Server *apiserver.Server
	Agenda *schedule.Agenda

	setting      Config
	draws        *faultDraws
	interference *interference
	trace        *Trace // records writes and watch events for Systematic; nil in simulations with random faults
	kubelet      *kubelet.Kubelet
	user         user
	begun        time.Time
	workload     Workload

	processes sync.WaitGroup
	alive     map[string]*process // running controller processes, by pod name; accessed only from Agenda callbacks
	lives     map[string]int      // number of process starts, by pod name
	ending    bool

	mu       sync.Mutex
	lines    lines
	facts    *Facts
	checks   []Check
	requests int
	writes   int  // the controller's committed writes of runs, pods and PVCs
	owners   int  // number of API writes that may have given the garbage collector something to delete
	busy     bool // a run, pod, PVC or Task has changed since the last call of watchForWork
	bans     []*ban
	downs    int // number of active disruptions that keep the server down

	listeners []*listener
}

// Simulate runs a plan. It must be called in a testing/synctest bubble.
func Simulate(p Plan, s Config) *Result {
	w := newWorld(p, s)
	ctx, stop := context.WithCancel(context.Background())
	var parts sync.WaitGroup
	parts.Go(func() { w.Agenda.Run(ctx) })
	parts.Go(func() { _ = w.Server.Run(ctx) })
	w.runPhases()
	w.stopAll()
	stop()
	parts.Wait()
	sleep(time.Millisecond) // virtual time advances only after exiting goroutines have finished
	if w.leaks(); w.facts.Leaks != "" {
		sleep(24 * time.Hour) // let sleeping goroutines exit, so that the synctest bubble can end
	}
	return w.result()
}

func newWorld(p Plan, s Config) *World {
	w := &World{
		Plan: p, Agenda: schedule.NewAgenda(), setting: s, begun: time.Now(), workload: workload(p.Workload),
		alive: map[string]*process{}, lives: map[string]int{}, draws: newFaultDraws(p), lines: newLines(),
	}
	w.interference = newInterference(p, w.draws)
	w.interference.withholder = newWithholder(p, w.noteWithheldf)
	if p.Chaos == 0 {
		w.trace = newTrace()
		w.interference.trace = w.trace
	}
	w.Server = apiserver.New(apiserver.Config{
		Interference: w.interference, OnExchange: w.onExchange, OnEvent: w.onEvent,
		OnKill:        func(actor string) { w.Agenda.After(0, func() { w.onKill(actor) }) },
		OnUnknownPath: w.onUnknownPath,
		OnSilentWatch: w.onSilentWatch,
		PodLog:        "retrying in 1s: the registry is slow\n",
		PageCap:       5,
		NoWatchList:   p.Chaos > 0 && p.Seed.Happens(0.3, "no watch-list"),
	})
	w.interference.now, w.interference.quick = w.Server.Version, w.workload.quick
	w.interference.ban = w.banned
	w.interference.terminate = func(actor string) { w.Agenda.After(0, func() { w.terminate(actor) }) }
	w.kubelet = kubelet.New(kubelet.Config{Server: w.Server, Agenda: w.Agenda, Seed: p.Seed, PodFault: w.podFault, Clock: w.clockOf, OnStep: w.stepStarted})
	w.user = user{w.Server.Actor("user"), w.Plan}
	w.user.plan.Registry = p.Registry || w.workload.registry
	w.facts = newFacts(w)
	invariants := s.Invariants
	if invariants == nil && !w.workload.brief {
		invariants = Invariants()
	}
	for _, i := range invariants {
		w.checks = append(w.checks, i.New(w.facts, w.violated(i)))
	}
	if w.workload.check != nil {
		w.checks = append(w.checks, w.workload.check(w.facts, w.violated(Invariant{ID: w.workload.Name})))
	}
	return w
}

// runPhases runs the fault injection period, the recovery and the idle period.
func (w *World) runPhases() {
	for i := range cmp.Or(w.setting.Replicas, w.workload.replicas(w.Plan)) {
		w.Agenda.After(w.Plan.Seed.Between(0, time.Second, "start", fmt.Sprint(i)), func() { w.start(fmt.Sprint("millrace-", i)) })
	}
	w.workload.Users(w)
	if w.Plan.Registry && w.Plan.Chaos > 0 {
		ignoredFailureUsers(w)
	}
	if w.Plan.Chaos > 0 {
		w.disrupt(w.workload.Duration)
		w.sample(w.workload.Duration)
	}
	w.collectOrphans()
	sleep(w.workload.Duration)
	if w.workload.brief {
		return
	}
	w.endFaults()
	sleep(recoveryTime + w.longestAllowance())
	sleep(time.Minute) // allow for delayed Events and Lease writes
	w.mark(&w.facts.QuietStart)
	sleep(idlePeriod)
	w.mark(&w.facts.End)
	w.scrape()
}

// mark records the current time as the start or end of a simulation phase.
func (w *World) mark(at *time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	*at = time.Now()
}

func (w *World) longestAllowance() time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.facts.longestAllowance()
}

// sleep waits for d of virtual time.
func sleep(d time.Duration) { <-time.After(d) }

// endFaults ends the fault injection period.
func (w *World) endFaults() {
	w.draws.stop()
	w.interference.thaw()
	w.mark(&w.facts.FaultsEnd)
	w.notef("nothing goes wrong from now on")
}

// onExchange is called for each API call, with the server's lock held.
func (w *World) onExchange(e apiserver.Exchange) {
	w.kubelet.OnExchange(e)
	w.interference.withholder.see(e)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.lines.exchange(time.Since(w.begun), e)
	if e.Fault != "" {
		w.facts.Faults[e.Fault]++
	}
	if e.Committed() && e.Resource != "leases" && e.Resource != "events" {
		w.owners++
	}
	if isController(e.Actor) {
		w.requests++
		if e.Committed() && work(e.Request) {
			w.writes++
			w.busy = true
		}
	} else if e.Committed() && (work(e.Request) || e.Resource == "tasks") {
		w.busy = true
	}
	w.facts.see(e)
	for _, l := range slices.Clone(w.listeners) {
		l.notify(e)
	}
	if w.trace != nil {
		w.trace.changed(e)
	}
	for _, c := range w.checks {
		if c.OnExchange != nil {
			c.OnExchange(e)
		}
	}
}

// onEvent is called for each watch event.
func (w *World) onEvent(e apiserver.Event, v apiserver.EventVerdict) {
	change := w.interference.withholder.seeEvent(e)
	w.mu.Lock()
	defer w.mu.Unlock()
	if v.Fault != "" {
		w.facts.Faults[v.Fault]++
	}
	if e.Type == "BOOKMARK" && v.Fault == "" {
		return
	}
	if v.Arrives() {
		w.facts.seeEvent(e)
		for _, c := range w.checks {
			if c.OnEvent != nil {
				c.OnEvent(e)
			}
		}
	}
	if w.trace != nil {
		w.trace.seeEvent(e, change, time.Now())
	}
	w.lines.event(time.Since(w.begun), e, v.Fault)
}

// stepStarted passes the start of a step's command to the invariants.
func (w *World) stepStarted(s kubelet.StepStart) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, c := range w.checks {
		if c.OnStep != nil {
			c.OnStep(s)
		}
	}
}

// onUnknownPath fails the simulation if the controller uses a resource that the model API server lacks.
func (w *World) onUnknownPath(path string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.violated(Invariant{ID: "the model"})("%s is not modelled; add it to apiserver/resources.go", path)
}

// isController reports whether the API client name belongs to a process of the controller under test.
func isController(actor string) bool { return strings.HasPrefix(actor, "millrace-") }

// podFault chooses the fault, if any, for a pod.
func (w *World) podFault(pod *corev1.Pod) kubelet.PodFault {
	name := pod.Namespace + "/" + pod.Name
	planned, isPlanned := w.workload.podFault(pod)
	for _, risk := range kubelet.FaultChances(pod) {
		switch {
		case isPlanned && planned.Kind == risk.Kind:
			w.disturbed(pod, planned.Kind)
			return planned
		case !isPlanned && w.draws.happens("pod "+risk.Kind, risk.Chance, name+" "+string(pod.UID)):
			w.disturbed(pod, risk.Kind)
			return kubelet.PodFault{Kind: risk.Kind, After: w.Plan.Seed.Between(0, risk.Within, "mishap", name)}
		}
	}
	return kubelet.PodFault{}
}

func (w *World) disturbed(pod *corev1.Pod, kind string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.facts.disturbPod(pod, kind)
	w.facts.Faults["pod "+kind]++
	w.lines.podFault(time.Since(w.begun), pod, kind)
}

// collectOrphans simulates the Kubernetes garbage collector.
func (w *World) collectOrphans() {
	collector := w.Server.Actor("garbage collector")
	n, looked := 0, -1
	var look func()
	look = func() {
		n++
		if now := w.changed(); now != looked {
			looked = now
			for _, o := range w.Server.Orphans() {
				_, _ = collector.Delete(o.Resource, o.Key, metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &o.UID}})
			}
		}
		w.Agenda.After(w.Plan.Seed.Between(300*time.Millisecond, 3*time.Second, "collect", fmt.Sprint(n)), look)
	}
	w.Agenda.After(time.Second, look)
}

// changed returns the number of API writes so far that may have given the garbage collector something to delete.
func (w *World) changed() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.owners
}

// A ban applies a fault to all matching requests until it is removed.
type ban struct {
	kind string
	of   func(apiserver.Request) bool
	with apiserver.Verdict
}

func (w *World) forbid(kind string, of func(apiserver.Request) bool, with apiserver.Verdict) (end func()) {
	b := &ban{kind, of, with}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.bans = append(w.bans, b)
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.bans = slices.DeleteFunc(w.bans, func(other *ban) bool { return other == b })
	}
}

func (w *World) banned(r apiserver.Request) (string, *apiserver.Verdict) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, b := range w.bans {
		if b.of(r) {
			v := b.with
			return b.kind, &v
		}
	}
	return "", nil
}

func (w *World) removeListenerLocked(l *listener) {
	w.listeners = slices.DeleteFunc(slices.Clone(w.listeners), func(other *listener) bool { return other == l })
}

// foreignWriter simulates another API client that causes write conflicts by annotating a run every 50 ms.
func (w *World) foreignWriter(name string, key types.NamespacedName) (end func()) {
	over, n := false, 0
	var write func()
	write = func() {
		if over {
			return
		}
		n++
		_, _ = w.Server.Actor("foreign writer").Patch("taskruns", "", key, fmt.Sprintf(`{"metadata":{"annotations":{"foreign":"%d"}}}`, n))
		w.Agenda.After(w.Plan.Seed.Between(45*time.Millisecond, 55*time.Millisecond, "foreign", name, fmt.Sprint(n)), write)
	}
	write()
	return func() { over = true }
}

func (w *World) watchForWork() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.busy = false
}

func (w *World) worked() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.busy
}

// takeDown starts an API server outage and returns a function that ends it. Overlapping outages merge into one, which lasts until all have ended.
func (w *World) takeDown() (up func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.downs++; w.downs == 1 {
		w.Server.Down()
		w.facts.Outages = append(w.facts.Outages, Outage{From: time.Now(), Dials: w.dialsLocked()})
	}
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		if w.downs--; w.downs == 0 {
			s := &w.facts.Outages[len(w.facts.Outages)-1]
			s.To, s.Dials = time.Now(), w.dialsLocked()-s.Dials
			w.Server.Up()
		}
	}
}

// Violation is a broken invariant.
type Violation struct {
	Invariant string
	At        time.Duration
	Message   string
}

func (w *World) violated(i Invariant) func(format string, args ...any) {
	return func(format string, args ...any) {
		v := Violation{i.ID, time.Since(w.begun), fmt.Sprintf(format, args...)}
		w.facts.Violations = append(w.facts.Violations, v)
		w.lines.all = append(w.lines.all, Line{At: v.At, Text: "✗ " + i.ID + ": " + v.Message})
	}
}

// Result is the outcome of simulating a plan.
type Result struct {
	Plan       Plan
	Violations []Violation
	Lines      []Line
	Hash       uint64
	Duration   time.Duration
	Requests   int
	Writes     int                      // the controller's committed writes of runs, pods and PVCs
	Faults     map[string]int           // number of injected faults, by kind
	Fired      []string                 // the faults and user actions that happened, named as in Plan.Only
	FirstFired map[string]time.Duration // first occurrence of each entry of Fired
	Facts      *Facts
	Trace      *Trace // nil if the plan has random faults
}

func (w *World) result() *Result {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, c := range w.checks {
		if c.OnEnd != nil {
			c.OnEnd()
		}
	}
	r := &Result{
		Plan: w.Plan, Violations: w.facts.Violations, Lines: w.lines.all, Hash: w.lines.hash, Duration: time.Since(w.begun),
		Requests: w.requests, Writes: w.writes, Faults: w.facts.Faults, Facts: w.facts, Trace: w.trace, FirstFired: w.draws.first,
	}
	for name := range w.draws.fired {
		r.Fired = append(r.Fired, name)
	}
	slices.Sort(r.Fired)
	for _, name := range r.Fired {
		if kind := w.draws.fired[name]; strings.HasPrefix(kind, "user ") { // faults are already counted, but user actions are not
			r.Faults[kind]++
		}
	}
	return r
}
