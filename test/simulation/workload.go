package simulation

import (
	"fmt"
	"slices"
	"time"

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

	verbosity int     // klog level
	files     bool    // steps and transfers read and write files; see storage
	podRisk   float64 // multiplies the probability of random pod faults; default: 1
	lateRisk  float64 // replaces the probability of each fault that delays a kubelet

	// The remaining fields are used mainly by the workloads in scenario.go.
	brief       bool          // stop after Duration, without waiting for runs to complete
	registry    bool          // pass workspaces through an OCI registry, as if Plan.Registry were set
	quick       bool          // deliver watch events with almost no latency
	noWatchList bool          // the controller fills its caches from lists, so it gets no watch event for an unchanged object
	check       func(checker) // an extra check, in addition to the invariants
}

// The randomized workloads.
const (
	// Random is the default, which mixes all kinds of runs and user actions.
	Random = "storm"
	// Retests exercises millrace.dev/reuse-key with cleanup and simultaneous retests.
	Retests = "retests"
	// Trust exercises build caches and reuse keys with random histories of pull requests, pushes and other runs.
	Trust = "trust"
	// Deployments exercises retests, reruns and cancel-in-progress with steps that have effects outside the cluster.
	Deployments = "deployments"
	// Definitions exercises the pins that runs share, with pushes, deletions and cleanup.
	Definitions = "definitions"
	// Features exercises opt-in features, such as concurrency groups, reruns and cleanup.
	Features = "features"
	// Prestart exercises PipelineRuns that create a task's pod in advance, before its TaskRun exists.
	Prestart = "prestart"
	// Controls exercises fail-fast, parallelism limits, retry policies and ResourceQuotas.
	Controls = "controls"
	// Outages exercises deadlines, cancellations and deleted pods with kubelets that report late, and a controller that is away.
	Outages = "outages"
)

// The length of the fault injection period in the randomized workloads.
const (
	faultPeriod      = 50 * time.Minute
	prestartDuration = 15 * time.Minute
	controlsDuration = 10 * time.Minute
)

// soon is a time by which the controller has synced its caches and acquired its Lease.
const soon = 5 * time.Second

// Workloads returns the short workloads that tests repeat many times, with a single fault injected at a different point each time.
func Workloads() []Workload {
	all := slices.Concat(taskRunWorkloads(), singleFaultWorkloads(), pipelineWorkloads(), featureWorkloads(), queueWorkloads(), prestartWorkloads(),
		controlWorkloads(), quotaWorkloads())
	for i := range all {
		all[i].Duration, all[i].verbosity = 2*time.Minute, 4
	}
	return all
}

func workload(name string) Workload {
	randomized := []Workload{
		{Name: Random, Duration: faultPeriod, Users: randomUsers},
		{Name: Features, Duration: faultPeriod, Users: featureUsers},
		{Name: Definitions, Duration: definitionsDuration, Users: definitionUsers},
		{Name: Retests, Duration: retestsDuration, Users: retestUsers},
		// At the usual risk, faults would fail most pods that have a cache, and few files would move.
		{Name: Trust, Duration: trustDuration, Users: trustUsers, files: true, podRisk: 0.15},
		{Name: Deployments, Duration: deploymentsDuration, Users: deploymentUsers, files: true, podRisk: 0.15},
		{Name: Outages, Duration: outagesDuration, Users: outageUsers, registry: true, podRisk: 0.15, lateRisk: 0.3},
		{Name: Prestart, Duration: prestartDuration, Users: prestartUsers},
		{Name: Controls, Duration: controlsDuration, Users: controlUsers, PodFaults: podFault("evicted-pod", "evicted", 4*time.Second)},
	}
	for _, l := range slices.Concat(randomized, Workloads(), Scenarios()) {
		if l.Name == name {
			return l
		}
	}
	panic(fmt.Sprintf("there is no workload %q", name))
}

func podFault(pod, kind string, after time.Duration) map[string]kubelet.PodFault {
	return map[string]kubelet.PodFault{pod: {Kind: kind, After: after}}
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

// randomUsers creates runs throughout the fault injection period, and edits Tasks and settings.
func randomUsers(w *World) {
	namespaces := []string{"blue", "green", "red"}
	w.definitions(namespaces...)
	if w.Plan.Seed.Happens(0.5, "full quota") {
		w.fullQuota()
	}
	for i := range 30 {
		w.randomRun(fmt.Sprint("run-", i), namespaces, taskRunTemplates())
	}
	for i := range 5 {
		w.randomRun(fmt.Sprint("pipe-", i), namespaces, pipelineTemplates())
	}
	for i := range 8 {
		w.editsTask(w.dice(fmt.Sprint(i)).delay(0, faultPeriod, "edit"), namespaces[i%3], i+2)
	}
	for _, minutes := range []string{"45", "0", "", "90"} { // no run of this workload reaches these timeouts
		w.setsDefaults(w.dice(minutes).delay(0, faultPeriod, "setting"), minutes)
	}
}

// randomRun schedules a random run, and may cancel, delete or otherwise disturb it soon afterwards.
func (w *World) randomRun(name string, namespaces []string, kinds []template) {
	d := w.dice(name)
	ns, what, at := pick(d, "namespace", namespaces...), pick(d, "kind", kinds...), d.delay(0, faultPeriod-time.Minute, "created")
	run, again, then := w.creates(at, ns, name, what), w.drawn(ns, name+"/again", what), d.below(12, "then")
	if run.resource == "pipelineruns" {
		at += d.delay(0, 20*time.Second, "soon")
		if run.interrupts(at, then); then == 4 {
			run.recreates(at, again)
		}
		return
	}
	recreates := func(at time.Duration) { run.recreates(at, again) }
	if actions := []func(time.Duration){run.cancels, run.deletes, recreates, run.orphans, run.deletesPod}; then < len(actions) {
		actions[then](at + d.delay(0, 12*time.Second, "soon"))
	}
}
