package prestart

import (
	"cmp"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/indexer"
	"millrace/internal/formats/waitingpod"
	"millrace/wire"
	"millrace/workqueue"
)

// HandlePod is the leader's handler for pod events.
func (m *Manager) HandlePod(c indexer.Change) {
	wasWaiting, isWaiting := IsWaiting(c.Old), IsWaiting(c.New)
	switch {
	case wasWaiting && c.New == nil:
		m.parts.Count(cmp.Or(m.takeDeletion(c.Old.UID()), waitingpod.Discarded))
	case wasWaiting && !isWaiting:
		m.parts.Count(waitingpod.Adopted)
	}
	switch {
	case wasWaiting || isWaiting:
		changed := wasWaiting && (c.New == nil || c.New.ResourceVersion() != c.Old.ResourceVersion())
		retryDelete := changed && m.endBackoff(c.Old.UID())
		if retryDelete || m.caches.progressOf(c.Old) != m.caches.progressOf(c.New) {
			m.enqueueRunsOfWaitingPod(c)
		}
	case m.caches.isBound(c.New) && !m.caches.isBound(c.Old):
		m.enqueueIfOptedIn("pods", c)
	}
	if isWaiting {
		m.enqueueIfInTheWay(c)
	}
	if c.New != nil && m.caches.isBlockedPod(c.New) {
		m.enqueueRunsInTheWay("pods", c, m.caches.blockedPods)
	}
}

// HandleTaskRun is the leader's handler for TaskRun events.
func (m *Manager) HandleTaskRun(c indexer.Change) {
	if facet(c.Old, m.caches.runStatus) == "" && facet(c.New, m.caches.runStatus) == string(corev1.ConditionUnknown) {
		m.enqueueIfOptedIn(crds.ResourceTaskRuns, c)
	}
	if m.caches.isOverQuota(c.New) {
		m.enqueueRunsInTheWay(crds.ResourceTaskRuns, c, m.caches.overQuota)
	}
}

func (f *facets) isBound(pod *wire.Object) bool {
	return facet(pod, f.podScheduled) == string(corev1.ConditionTrue)
}

// progress is the part of a waiting pod's state that decisions depend on.
type progress struct {
	waiting, owned, bound, unschedulable, terminated bool
}

func (f *facets) progressOf(pod *wire.Object) progress {
	if !IsWaiting(pod) {
		return progress{}
	}
	_, owned := pod.Controller()
	phase := corev1.PodPhase(facet(pod, f.podPhase))
	return progress{
		waiting: true, owned: owned, bound: f.isBound(pod),
		unschedulable: facet(pod, f.podScheduledReason) == corev1.PodReasonUnschedulable,
		terminated:    phase == corev1.PodFailed || phase == corev1.PodSucceeded,
	}
}

// enqueueRunsOfWaitingPod enqueues the pod's PipelineRun, even if that run is gone. It also enqueues
// the pod's TaskRun if there is one, which may be waiting for the pod's name.
func (m *Manager) enqueueRunsOfWaitingPod(c indexer.Change) {
	m.parts.PipelineRunQueue.Add(cloneKey(runNamedBy(c.Object(), crds.LabelPipelineRun)), causeOf("pods", c))
	taskRun := runNamedBy(c.Object(), crds.LabelTaskRun)
	if _, _, cached := m.caches.taskRuns.Known(taskRun); cached {
		m.parts.TaskRunQueue.Add(cloneKey(taskRun), causeOf("pods", c))
	}
}

func (m *Manager) enqueueIfOptedIn(source string, c indexer.Change) {
	if run := runNamedBy(c.New, crds.LabelPipelineRun); m.stateOf(run) != nil {
		m.parts.PipelineRunQueue.Add(cloneKey(run), causeOf(source, c))
	}
}

// enqueueRunsInTheWay enqueues the runs whose waiting pods could be in the way of the changed pod or
// TaskRun. It ends their backoff, because real work is waiting.
func (m *Manager) enqueueRunsInTheWay(source string, c indexer.Change, shortages *summaries[shortage]) {
	if m.caches.waiting.isEmpty() {
		return
	}
	s := shortages.summarize(c.New)
	var last types.NamespacedName
	for _, pod := range m.caches.waiting.all() {
		if pod.run != last && s.concerns(pod.footprint) {
			m.parts.PipelineRunQueue.AddUrgent(pod.run, causeOf(source, c))
			last = pod.run
		}
	}
}

// enqueueIfInTheWay ends the backoff of a run whose waiting pod must give way. The pod was created
// late, or its last change made a delete fail.
func (m *Manager) enqueueIfInTheWay(c indexer.Change) {
	shortages := m.caches.shortages()
	if len(shortages) == 0 {
		return
	}
	pod := m.caches.waiting.summarize(c.New)
	if must, _ := mustGiveWay(pod.footprint, shortages, time.Now()); must {
		m.parts.PipelineRunQueue.AddUrgent(pod.run, causeOf("pods", c))
	}
}

func causeOf(source string, c indexer.Change) workqueue.Cause {
	return workqueue.Cause{Source: source, Event: c.Type.String(), Name: c.Key.Name, First: c.Received}
}
