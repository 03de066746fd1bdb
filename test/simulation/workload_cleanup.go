package simulation

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"millrace/test/simulation/apiserver"
)

// Cleanup deletes finished runs after a TTL in the namespace "expiring", and beyond a history limit in the namespace "limited".
const (
	expiring, cleanupTTL    = "expiring", 40 * time.Second
	limited, cleanupHistory = "limited", 1

	// exemption is the TTL annotation. A run that sets it to -1 or to an invalid value must never be cleaned up.
	exemption = "pruner.tekton.dev/ttlSecondsAfterFinished"
)

// In these namespaces, cleanup deletes each finished run after cleanupTTL, unless an annotation, label or ConfigMap protects the run.
const (
	marked     = "marked"     // runs in this namespace have annotations or labels to protect them from cleanup
	enforced   = "enforced"   // in this namespace, the cleanup policy ignores the TTL annotations of runs, except for -1
	overruled  = "overruled"  // in this namespace, the global cleanup policy overrides the namespace's ConfigMap
	misreading = "misreading" // prefix of the namespaces with an invalid ConfigMap
)

const namespacePolicy = "tekton-pruner-namespace-spec"

// setCleanupPolicy creates the ConfigMap with the global cleanup policy, which sets a TTL for the namespace "expiring".
// Each argument adds a YAML entry for another namespace.
func (w *World) setCleanupPolicy(others ...string) {
	entries := append([]string{fmt.Sprintf("%s: {ttlSecondsAfterFinished: %d}", expiring, cleanupTTL/time.Second)}, others...)
	w.configMap(namespace, "tekton-pruner-default-spec", map[string]string{"global-config": "namespaces: {" + strings.Join(entries, ", ") + "}"})
}

// creationTime picks a random time at which to create a run. The argument from is the earliest possible time.
func (w *World) creationTime(from time.Duration, ns, name string) time.Duration {
	return w.Plan.Seed.Between(from, w.workload.Duration-3*time.Minute, "created", ns, name)
}

// cleanupUsers configures automatic cleanup and creates runs. Some runs are recreated with the same name around the time that their TTL expires.
func cleanupUsers(w *World) {
	levels := keepingLevels()
	entries := append(make([]string, 0, 1+len(levels)), limited+": {enforcedConfigLevel: namespace}")
	for _, ns := range slices.Sorted(maps.Keys(levels)) {
		entries = append(entries, fmt.Sprintf("%s: {enforcedConfigLevel: %s, ttlSecondsAfterFinished: %d}", ns, levels[ns], cleanupTTL/time.Second))
	}
	w.setCleanupPolicy(entries...)
	w.configMap(limited, namespacePolicy, map[string]string{"ns-config": fmt.Sprintf(
		"{historyLimit: %d, taskRuns: [{selector: [{matchAnnotations: {%s: '-1'}}, {matchAnnotations: {%[2]s: never}}], historyLimit: 100}]}",
		cleanupHistory, exemption)})
	keepUsers(w)
	w.definitions(expiring, limited)
	for _, ns := range []string{expiring, limited} {
		at := func(name string) time.Duration { return w.creationTime(0, ns, name) }
		w.creates(at("run-0"), ns, "run-0", oneStep).recreates(at("run-0")+w.dice(ns).delay(cleanupTTL, 2*cleanupTTL, "recreated"), lasting(cleanupTTL))
		w.creates(at("run-1"), ns, "run-1", oneStep).addsFinalizer(at("run-1"))
		w.creates(at("run-2"), ns, "run-2", failingMiddle)
		w.creates(at("run-3"), ns, "run-3", failingMiddle)
		w.submits(at("run-4"), ns, "run-4", lasting(2*cleanupTTL))
		w.creates(at("pipe-0"), ns, "pipe-0", fromPipeline)
		w.creates(at("pipe-1"), ns, "pipe-1", fromPipeline).addsFinalizer(at("pipe-1"))
		for _, value := range []string{"-1", "never"} {
			w.submits(at("exempt"+value), ns, "exempt"+value, w.drawn(ns, "exempt"+value, oneStep).with(exemption, value))
		}
	}
}

// addsFinalizer adds a finalizer just after the run is created, as Tekton Results does. It removes the finalizer two minutes later.
func (r userRun) addsFinalizer(created time.Duration) {
	r.does(created+5*time.Millisecond, "user adds a finalizer", func() { r.patch(`{"metadata":{"finalizers":["results.tekton.dev/run"]}}`) })
	r.w.Agenda.After(created+2*time.Minute+r.w.Plan.Seed.Between(0, time.Millisecond, "finalized", r.key.Namespace, r.key.Name), r.dropFinalizers)
}

// keepingLevels returns the pruner's enforcedConfigLevel setting for each namespace in which users try to protect runs from cleanup.
func keepingLevels() map[string]string {
	levels := map[string]string{marked: "resource", enforced: "namespace", overruled: "resource"}
	for ns := range invalidConfigMaps() {
		levels[ns] = "namespace"
	}
	return levels
}

func invalidConfigMaps() map[string]map[string]string {
	return map[string]map[string]string{
		misreading + "-ceiling": {"ns-config": "pipelineRuns: [{name: release, ttlSecondsAfterFinished: 2592001}]"},
		misreading + "-null":    {"ns-config": "ttlSecondsAfterFinished:"},
		misreading + "-key":     {"ns-config": "{}", "ns_config": "ttlSecondsAfterFinished: 86400"},
	}
}

// A keepMark is a label or annotation that a user sets to protect a run from cleanup.
type keepMark struct {
	name, key, value string
	label            bool
}

func keepMarks() []keepMark {
	return []keepMark{
		{name: "exempt", key: exemption, value: "-1"},
		{name: "typo", key: "pruner.tekton.dev/ttlSecondsAfterFinish", value: "-1"},
		{name: "prefix", key: "prunner.tekton.dev/ttlSecondsAfterFinished", value: "-1"},
		{name: "empty", key: exemption},
		{name: "label", key: exemption, value: "86400", label: true},
	}
}

// longerTTL returns the mark that the cleanup policy overrides in the namespace enforced.
func longerTTL() keepMark { return keepMark{name: "longer", key: exemption, value: "86400"} }

func (k keepMark) isOn(o *apiserver.Object) bool {
	value, ok := o.GetAnnotations()[k.key]
	if k.label {
		value, ok = o.GetLabels()[k.key]
	}
	return ok && value == k.value
}

// keepUsers creates runs that users try to protect from cleanup. Where the cleanup policy overrides the protection, the controller warns and
// deletes the run an hour later. Those runs are created late, so that the deletion cannot disturb the check that an idle controller writes nothing.
func keepUsers(w *World) {
	late, exempt := w.workload.Duration-10*time.Minute, keepMarks()[0]
	for _, ns := range slices.Sorted(maps.Keys(keepingLevels())) {
		w.namespace(ns)
		if data, ok := invalidConfigMaps()[ns]; ok {
			w.configMap(ns, namespacePolicy, data)
			w.creates(w.creationTime(0, ns, "run"), ns, "run", oneStep)
		}
	}
	for i, k := range keepMarks() {
		w.createsKept(w.creationTime(0, marked, k.name), marked, k)
		if i < 2 {
			w.createsKeptChild(w.creationTime(0, marked, "child-"+k.name), marked, k)
		}
	}
	w.createsKept(w.creationTime(0, enforced, "exempt"), enforced, exempt)
	w.createsKeptChild(w.creationTime(0, enforced, "child-exempt"), enforced, exempt)
	w.createsKept(w.creationTime(late, enforced, "run"), enforced, longerTTL())
	w.createsKeptChild(w.creationTime(late, enforced, "child"), enforced, longerTTL())
	w.Agenda.After(late-5*time.Minute, func() {
		w.configMap(overruled, namespacePolicy, map[string]string{"ns-config": "ttlSecondsAfterFinished: 86400"})
	})
	w.creates(w.creationTime(late, overruled, "run"), overruled, "run", oneStep)
}

// createsKept creates a TaskRun with the label or annotation k, which is meant to prevent cleanup. It may also add a finalizer, and may copy the run.
func (w *World) createsKept(at time.Duration, ns string, k keepMark) {
	m, d := w.drawn(ns, k.name, oneStep), w.dice(ns+"/"+k.name)
	if k.label {
		m.labels = map[string]string{k.key: k.value}
	} else {
		m = m.with(k.key, k.value)
	}
	run := w.submits(at, ns, k.name, m)
	if d.happens(0.3, "finalizer") {
		run.addsFinalizer(at)
	}
	if d.happens(0.3, "copied") {
		w.does(at+cleanupTTL, "user run", d.name+"-copy", func() {
			if o, ok := w.Server.Object("taskruns", run.key); ok {
				w.create(ns, k.name+"-copy", manifest{task: m.task, expect: m.expect, labels: o.GetLabels(), annotations: o.GetAnnotations()})
			}
		})
	}
}

// createsKeptChild creates a PipelineRun whose first task has the annotation k, which is meant to prevent cleanup.
func (w *World) createsKeptChild(at time.Duration, ns string, k keepMark) {
	name := "child-" + k.name
	w.submits(at, ns, name, w.drawn(ns, name, failsWithFinally).annotatingFirstTask(map[string]string{k.key: k.value}))
}
