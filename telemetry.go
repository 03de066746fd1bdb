package main

import (
	corev1 "k8s.io/api/core/v1"

	"millrace/handler"
	"millrace/indexer"
	"millrace/internal/engine/features/prestart"
	"millrace/predicate"
	"millrace/wire"
)

// Metrics, tracing and the debug page observe each stage through the Trace field of its configuration. The manager's
// InformerHooks and ControllerHooks supply those values. This file adds the one metric that needs an event handler.

// attachPodLatency measures how long each pod took to be scheduled.
func (a *app) attachPodLatency() {
	observe := a.Metrics.PodLatency(a.RunMetrics(a.activeTaskRuns))
	a.pods.AddLeaderHandler(handler.When(podLeftPending(a.nodeFacets.PodPhase), observe))
}

// podLeftPending matches the event in which a pod leaves the phase Pending. A waiting pod counts as
// pending until it is adopted, because it has no TaskRun before that.
func podLeftPending(phase wire.Facet) predicate.Func {
	pending := func(pod *wire.Object) bool {
		value, _ := pod.Facet(phase)
		return value == "" || value == string(corev1.PodPending) || prestart.IsWaiting(pod)
	}
	return func(c indexer.Change) bool {
		return !c.Initial && c.New != nil && !pending(c.New) && (c.Old == nil || pending(c.Old))
	}
}
