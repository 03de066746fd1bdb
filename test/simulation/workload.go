package simulation

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/test/simulation/kubelet"
)

// A Workload is a named set of user actions. To add one, list it in Workloads.
type Workload struct {
	Name string
	// Duration is the length of the period in which users act and faults are injected.
	Duration time.Duration
	// Users schedules the user actions.
	Users func(*World)
	// PodFaults are faults that are always injected into the named pods, whatever the seed.
	PodFaults map[string]kubelet.PodFault
	// Replicas is the number of controller replicas. Default: 1.
	Replicas int

	verbosity int // klog level

	// The remaining fields are used mainly by the workloads in scenario.go.
	brief    bool                       // stop after Duration, without waiting for runs to complete
	registry bool                       // as if Plan.Registry were set
	quick    bool                       // deliver watch events with almost no latency
	check    func(*Facts, report) Check // runs in addition to the invariants
}

func (l Workload) replicas(p Plan) int {
	switch {
	case l.Replicas > 0:
		return l.Replicas
	case p.Chaos > 0 && p.Seed.Happens(0.3, "two replicas"), (l.Name == Prestart || l.Name == Controls) && p.Seed.Happens(0.3, "failover"):
		return 2
	default:
		return 1
	}
}

func (l Workload) podFault(pod *corev1.Pod) (kubelet.PodFault, bool) {
	m, ok := l.PodFaults[pod.Name]
	return m, ok
}

// Random is the default randomized workload, which mixes all kinds of runs and user actions.
const Random = "storm"

const faultPeriod = 50 * time.Minute

func workload(name string) Workload {
	if name == Random {
		return Workload{Name: Random, Duration: faultPeriod, Users: randomUsers}
	}
	if name == Features {
		return Workload{Name: Features, Duration: faultPeriod, Users: featureUsers}
	}
	if name == Prestart {
		return Workload{Name: Prestart, Duration: prestartDuration, Users: prestartUsers}
	}
	if name == Controls {
		return controlsWorkload()
	}
	for _, l := range Workloads() {
		if l.Name == name {
			l.Duration, l.verbosity = 2*time.Minute, 4
			return l
		}
	}
	for _, l := range Scenarios() {
		if l.Name == name {
			return l
		}
	}
	panic(fmt.Sprintf("there is no workload %q", name))
}

// randomUsers creates runs throughout the fault injection period, and edits Tasks and settings.
func randomUsers(w *World) {
	namespaces := []string{"blue", "green", "red"}
	w.tasks(namespaces...)
	seed := w.Plan.Seed
	if seed.Happens(0.5, "full quota") {
		w.fullQuota()
	}
	for i := range 30 {
		w.randomTaskRun(fmt.Sprint("run-", i), namespaces)
	}
	for i := range 5 {
		w.randomPipelineRun(fmt.Sprint("pipe-", i), namespaces)
	}
	for i := range 8 {
		w.editsTask(seed.Between(0, faultPeriod, "edit", fmt.Sprint(i)), namespaces[i%3], i+2)
	}
	for _, minutes := range []string{"45", "0", "", "90"} { // no run of this workload reaches these timeouts
		w.setsDefaults(seed.Between(0, faultPeriod, "setting", minutes), minutes)
	}
}

// randomTaskRun schedules a random TaskRun, and may cancel, delete or otherwise disturb it soon afterwards.
func (w *World) randomTaskRun(name string, namespaces []string) {
	seed := w.Plan.Seed
	ns := namespaces[seed.Below(len(namespaces), "namespace", name)]
	at := seed.Between(0, faultPeriod-time.Minute, "created", name)
	kinds := runTemplates()
	what := kinds[seed.Below(len(kinds), "kind", name)]
	w.creates(at, ns, name, what)
	soon := at + seed.Between(0, 12*time.Second, "soon", name)
	switch seed.Below(12, "then", name) {
	case 0:
		w.cancels(soon, ns, name)
	case 1:
		w.deletes(soon, ns, name)
	case 2:
		w.recreates(soon, ns, name, what)
	case 3:
		w.orphans(soon, ns, name)
	case 4:
		w.deletesPod(soon, ns, name)
	}
}

// randomPipelineRun schedules a random PipelineRun, and may cancel, delete or recreate it soon afterwards.
func (w *World) randomPipelineRun(name string, namespaces []string) {
	seed := w.Plan.Seed
	ns := namespaces[seed.Below(len(namespaces), "namespace", name)]
	at := seed.Between(0, faultPeriod-time.Minute, "created", name)
	kinds := pipelineTemplates()
	what := kinds[seed.Below(len(kinds), "kind", name)]
	w.createsPipeline(at, ns, name, what)
	soon := at + seed.Between(0, 20*time.Second, "soon", name)
	switch seed.Below(12, "then", name) {
	case 0:
		w.cancelsPipeline(soon, ns, name, crds.PipelineRunSpecStatusCancelled)
	case 1:
		w.cancelsPipeline(soon, ns, name, crds.PipelineRunSpecStatusCancelledRunFinally)
	case 2:
		w.cancelsPipeline(soon, ns, name, crds.PipelineRunSpecStatusStoppedRunFinally)
	case 3:
		w.deletesA("pipelineruns", soon, ns, name)
	case 4:
		w.recreatesPipeline(soon, ns, name, what)
	}
}

// Workloads returns the short workloads that tests repeat many times, with a single fault injected at a different point each time.
func Workloads() []Workload {
	const first = 5 * time.Second // the controller has synced its caches and holds the Lease by then
	one := func(what runTemplate) func(*World) {
		return func(w *World) {
			w.tasks("blue")
			w.creates(first, "blue", "a", what)
		}
	}
	slow := func(draw) (crds.TaskRunSpec, Expect) {
		return embedded(stepOf("first", "sleep=5s"), stepOf("second", "sleep=5s")), Expect{Reason: succeeded, Work: 10 * time.Second}
	}
	// The timeout must outlast a controller restart, or the run might never get a pod.
	late := func(draw) (crds.TaskRunSpec, Expect) { return endless(30 * time.Second) }
	return append([]Workload{
		{Name: "one step", Users: one(oneStep)},
		{Name: "three steps, the middle one fails", Users: one(failingMiddle)},
		{Name: "results", Users: one(withResults)},
		{Name: "params from a Task", Users: one(fromTask)},
		{Name: "timeout", Users: one(late)},
		{Name: "cancel", Users: func(w *World) {
			w.account("blue")
			w.creates(first, "blue", "a", slow)
			w.cancels(first+4*time.Second, "blue", "a")
		}},
		{Name: "pod deleted before its first step", Users: one(slow),
			PodFaults: map[string]kubelet.PodFault{"a-pod": {Kind: "deleted before it starts", After: time.Millisecond}}},
		{Name: "pod deleted after its first step", Users: one(slow),
			PodFaults: map[string]kubelet.PodFault{"a-pod": {Kind: "deleted", After: 8 * time.Second}}},
		{Name: "burst of 50", Users: func(w *World) {
			w.account("blue")
			for i := range 50 {
				w.creates(first, "blue", fmt.Sprint("a", i), oneStep)
			}
		}},
		{Name: "run deleted while running", Users: func(w *World) {
			w.account("blue")
			w.creates(first, "blue", "a", slow)
			w.deletes(first+4*time.Second, "blue", "a")
		}},
		{Name: "Task edited while running", Users: func(w *World) {
			w.tasks("blue")
			w.creates(first, "blue", "a", fromTask)
			w.editsTask(first+2*time.Second, "blue", 2)
		}},
		{Name: "restart while pending", Users: func(w *World) {
			w.account("blue")
			w.creates(first, "blue", "a", slow)
			w.Agenda.After(first+time.Second, func() {
				if p := w.anyProcess("restart"); p != nil {
					w.terminate(p.actor)
				}
			})
		}, PodFaults: map[string]kubelet.PodFault{"a-pod": {Kind: "image pull fails once", After: time.Millisecond}}},
		{Name: "retries", Users: one(succeedsOnThirdAttempt)},
		{Name: "retries in vain", Users: one(exhaustsRetries)},
		{Name: "a time for each attempt", Users: one(twiceTooSlow)},
		{Name: "cancel during a retry", Users: func(w *World) {
			w.account("blue")
			w.creates(first, "blue", "a", func(draw) (crds.TaskRunSpec, Expect) {
				return withRetries(embedded(stepOf("first", "exit=1"), stepOf("second", "sleep=15s")), 3, 1),
					Expect{Reason: succeeded, Work: 15 * time.Second, Attempts: 2, Results: "attempt=1"}
			})
			w.cancels(first+12*time.Second, "blue", "a")
		}},
		{Name: "sidecars", Users: one(withSidecar)},
		{Name: "a sidecar that never comes up", Users: func(w *World) {
			w.flags(map[string]string{"enable-kubernetes-sidecar": "true"})
			one(sidecarThatNeverComes)(w)
		}},
		{Name: "a sidecar that does not stop", Users: one(stubbornSidecar)},
		{Name: "a claim of its own", Users: func(w *World) {
			w.fullQuota()
			one(ownClaim)(w)
		}},
		{Name: "a claim that comes late", Users: func(w *World) {
			w.account("blue")
			w.creates(first, "blue", "a", sharedClaim)
			w.claims(first+15*time.Second, "blue")
		}},
		{Name: "a StepAction and its results", Users: one(fromAction)},
		{Name: "no image volumes", Users: one(slow), PodFaults: map[string]kubelet.PodFault{"a-pod": {Kind: "node knows no image volumes"}}},
		{Name: "two namespaces", Users: func(w *World) {
			w.tasks("blue", "green")
			for i := range 3 {
				w.creates(first, "blue", fmt.Sprint("a", i), fromTask)
				w.creates(first, "green", fmt.Sprint("a", i), withResults)
			}
		}},
	}, slices.Concat(singleFaultWorkloads(), pipelineWorkloads(), featureWorkloads(), prestartWorkloads(), controlWorkloads(), quotaWorkloads())...)
}
