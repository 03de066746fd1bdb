package simulation

import (
	"cmp"
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
)

// This file holds the means by which disruptions, scenarios and workloads inject their faults.

// The names of the faults that more than one file refers to.
const (
	hangs      = "calls for one run hang"
	stalls     = "a handler stalls"
	nodeAhead  = "node's clock an hour ahead"
	nodeBehind = "node's clock an hour behind"
	cacheFails = "cache transfer fails"
)

// countFault counts a fault that took effect.
func (w *World) countFault(kind string) { w.record(func(f *Facts) { f.Faults[kind]++ }) }

// A ban applies a fault to all matching requests until it is removed.
type ban struct {
	of   func(apiserver.Request) bool
	with apiserver.Verdict
}

func (w *World) forbid(kind string, of func(apiserver.Request) bool, with apiserver.Verdict) (end func()) {
	with.Fault = kind
	return register(w, &w.bans, &ban{of, with})
}

func (w *World) banned(r apiserver.Request) (apiserver.Verdict, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if i := slices.IndexFunc(w.bans, func(b *ban) bool { return b.of(r) }); i >= 0 {
		return w.bans[i].with, true
	}
	return apiserver.Verdict{}, false
}

// rejects makes the server reject the matching requests for a period. The argument at is when the period starts, and the argument lasts is its length.
func (w *World) rejects(at, lasts time.Duration, kind string, which func(apiserver.Request) bool, answer *apierrors.StatusError) {
	w.Agenda.After(at, func() { w.Agenda.After(lasts, w.forbid(kind, which, apiserver.Verdict{Reject: answer})) })
}

// hangRequestsFor makes the controller's requests hang if they are about the given run or its first pod. The returned function ends the fault.
func (w *World) hangRequestsFor(run types.NamespacedName) (end func()) {
	concerns := func(r apiserver.Request) bool {
		return isController(r.Actor) && (r.Key == run || r.Key == keyOf(run.Namespace, podName(run.Name, 0)))
	}
	return w.forbid(hangs, concerns, apiserver.Verdict{Lose: apiserver.BeforeActing, Hang: true})
}

func (w *World) endsWatches(at time.Duration, how apiserver.WatchEnd) {
	w.Agenda.After(at, func() { w.Server.EndWatches(how) })
}

// takeDown starts an API server outage and returns a function that ends it. Overlapping outages merge into one, which lasts until all have ended.
func (w *World) takeDown() (up func()) {
	w.record(func(f *Facts) {
		if w.downs++; w.downs == 1 {
			w.Server.Down()
			f.outages = append(f.outages, outage{period{from: time.Now()}, w.dialsLocked(), map[string]int{}})
		}
	})
	return func() {
		w.record(func(f *Facts) {
			if w.downs--; w.downs == 0 {
				o := &f.outages[len(f.outages)-1]
				o.to, o.dials = time.Now(), w.dialsLocked()-o.dials
				w.Server.Up()
			}
		})
	}
}

func (w *World) dialsLocked() (n int) {
	for _, l := range w.links {
		n += l.Dials()
	}
	return n
}

// restarts schedules a SIGTERM for a controller process.
func (w *World) restarts(at time.Duration) {
	w.Agenda.After(at, func() {
		if p := w.anyProcess("restart"); p != nil {
			w.terminate(p.actor)
		}
	})
}

// crashesAfter may kill a controller process after a matching write. It picks the first such write after the time at. When delay has passed, it decides at
// random whether to kill the writer. If downtime exceeds the Lease duration, another replica takes over.
func (w *World) crashesAfter(kind string, matches func(apiserver.Exchange) bool, at, delay, downtime time.Duration) {
	w.Agenda.After(at, func() {
		w.afterNext(func(e apiserver.Exchange) bool { return workWritten(e) && matches(e) }, delay, func(e apiserver.Exchange) {
			p := w.alive[replicaOf(e.Actor)]
			if p != nil && w.now()+downtime < w.workload.Duration && w.draws.happens(kind, 0.7, "down for "+downtime.String()) {
				p.downtime = downtime
				w.countFault(kind)
				w.kill(p)
			}
		})
	})
}

// A stall blocks the event handlers of one resource in one process (fault 24 in README.md). The server keeps sending watch events.
type stall struct {
	process  *process
	resource string
	over     chan struct{}
}

// stallHandlers blocks a controller process's handlers for a resource until end is called.
func (w *World) stallHandlers(p *process, resource string) (end func()) {
	s := &stall{p, resource, make(chan struct{})}
	return both(register(w, &w.stalled, s), func() { close(s.over) })
}

// handling runs before a controller process handles a change. During a stall, it blocks until the stall ends or the process stops.
func (w *World) handling(ctx context.Context, p *process, resource string) {
	var matching []*stall
	w.record(func(*Facts) {
		matching = filtered(w.stalled, func(s *stall) bool { return s.process == p && s.resource == resource })
	})
	if len(matching) > 0 && ctx.Err() == nil {
		w.countFault(stalls)
		select {
		case <-matching[0].over:
		case <-ctx.Done():
		}
	}
}

// podFault chooses the fault, if any, for a pod.
func (w *World) podFault(pod *corev1.Pod) kubelet.PodFault {
	name := pod.Namespace + "/" + pod.Name
	fault, planned := w.workload.PodFaults[pod.Name]
	for _, risk := range kubelet.FaultChances(pod) {
		if risk.Chance *= cmp.Or(w.workload.podRisk, 1); kubelet.IsLateFault(risk.Kind) {
			risk.Chance = cmp.Or(w.workload.lateRisk, risk.Chance)
		}
		if !planned && w.draws.happens("pod "+risk.Kind, risk.Chance, name+" "+string(pod.UID)) {
			fault = w.drawFault(risk, name)
		}
		if fault.Kind == risk.Kind {
			w.record(func(f *Facts) {
				f.disturbPod(pod, fault.Kind)
				f.Faults["pod "+fault.Kind]++
				w.lines.podFault(w.now(), pod, fault.Kind)
			})
			return fault
		}
	}
	return kubelet.PodFault{}
}

// drawFault draws when a fault begins. A late fault often begins before the pod's first report, and lasts from a second to a quarter
// of an hour. It ends with the fault injection period at the latest.
func (w *World) drawFault(risk kubelet.FaultChance, pod string) kubelet.PodFault {
	fault, d := kubelet.PodFault{Kind: risk.Kind, After: w.Plan.Seed.Between(0, risk.Within, "mishap", pod)}, w.dice(pod)
	if kubelet.IsLateFault(risk.Kind) {
		longest := pick(d, "scale", 20*time.Second, time.Minute, 4*time.Minute, 15*time.Minute)
		fault.After, fault.Lasts = pick(d, "begins", 0, fault.After), max(time.Second, min(d.delay(0, longest, "lasts"), w.workload.Duration-w.now()))
	}
	return fault
}

// clockOf returns the clock offset of a pod's node.
func (w *World) clockOf(pod *corev1.Pod) time.Duration {
	switch name := pod.Namespace + "/" + pod.Name + " " + string(pod.UID); {
	case w.draws.happens(nodeAhead, 0.03, name):
		w.countFault(nodeAhead)
		return time.Hour
	case w.draws.happens(nodeBehind, 0.03, name):
		w.countFault(nodeBehind)
		return -time.Hour
	default:
		return 0
	}
}
