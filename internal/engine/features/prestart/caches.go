package prestart

import (
	"slices"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/indexer"
	"millrace/internal/base/kubetext"
	"millrace/internal/formats/childname"
	"millrace/wire"
)

// facets are the fields that the handlers and indexes read without decoding.
type facets struct {
	podPhase, podReason, podScheduled, podScheduledReason wire.Facet
	runStatus, runReason                                  wire.Facet
}

func newFacets() facets {
	return facets{
		podPhase:           wire.NewFacetOf[corev1.Pod]("status.phase"),
		podReason:          wire.NewFacetOf[corev1.Pod]("status.reason"),
		podScheduled:       wire.NewFacetOf[corev1.Pod]("status.conditions[type=PodScheduled].status"),
		podScheduledReason: wire.NewFacetOf[corev1.Pod]("status.conditions[type=PodScheduled].reason"),
		runStatus:          wire.NewFacet("status.conditions[type=Succeeded].status"),
		runReason:          wire.NewFacet("status.conditions[type=Succeeded].reason"),
	}
}

// PodFacets returns the fields that the pod informer must extract.
func PodFacets() []wire.Facet {
	f := newFacets()
	return []wire.Facet{f.podPhase, f.podReason, f.podScheduled, f.podScheduledReason}
}

// facet returns "" for an object that is nil or lacks the field.
func facet(o *wire.Object, f wire.Facet) string {
	if o == nil {
		return ""
	}
	value, _ := o.Facet(f)
	return value
}

// IsWaiting reports whether a cached pod, which may be nil, is a waiting pod. The label alone does
// not tell, because a real pod inherits any label that a user sets on its run.
func IsWaiting(pod *wire.Object) bool {
	if pod == nil {
		return false
	}
	if value, _ := pod.Label(crds.LabelWaiting); value != "true" {
		return false
	}
	_, hasTaskRun := pod.Label(crds.LabelTaskRunUID)
	_, hasPipelineRun := pod.Label(crds.LabelPipelineRunUID)
	return hasPipelineRun && !hasTaskRun
}

// runNamedBy returns the key of the run that one of an object's labels names. The key shares
// memory with the object.
func runNamedBy(o *wire.Object, label string) types.NamespacedName {
	name, _ := o.Label(label)
	return types.NamespacedName{Namespace: o.Key().Namespace, Name: name}
}

func cloneKey(key types.NamespacedName) types.NamespacedName {
	return types.NamespacedName{Namespace: strings.Clone(key.Namespace), Name: strings.Clone(key.Name)}
}

func (f *facets) isBlockedPod(pod *wire.Object) bool {
	_, rejected := kubetext.OutOfResource(facet(pod, f.podReason))
	cannotStart := rejected || facet(pod, f.podScheduledReason) == corev1.PodReasonUnschedulable
	return cannotStart && !pod.Deleting() && !IsWaiting(pod)
}

func (f *facets) isOverQuota(taskRun *wire.Object) bool {
	return facet(taskRun, f.runReason) == string(crds.TaskRunReasonExceededResourceQuota) && !taskRun.Deleting()
}

// caches finds waiting pods and shortages in the informer caches.
type caches struct {
	facets

	pods, taskRuns, pipelineRuns *indexer.Indexer

	podsByRun    *indexer.Index[types.NamespacedName] // by label, so that it includes pods without an owner
	podsByRunUID *indexer.Index[types.UID]
	waiting      *summaries[runFootprint]
	blockedPods  *summaries[shortage]
	overQuota    *summaries[shortage]
}

type runFootprint struct {
	footprint

	run types.NamespacedName
}

func newCaches(pods, taskRuns, pipelineRuns *indexer.Indexer) caches {
	f := newFacets()
	return caches{
		facets: f, pods: pods, taskRuns: taskRuns, pipelineRuns: pipelineRuns,
		podsByRun: indexer.AddIndex(pods, "waiting by run", func(o *wire.Object, add func(types.NamespacedName)) {
			if IsWaiting(o) {
				add(cloneKey(runNamedBy(o, crds.LabelPipelineRun)))
			}
		}),
		podsByRunUID: indexer.AddIndex(pods, "waiting by owner", func(o *wire.Object, add func(types.UID)) {
			if owner, ok := o.Controller(); ok && IsWaiting(o) {
				add(types.UID(strings.Clone(string(owner.UID))))
			}
		}),
		waiting: newSummaries(pods, "waiting", IsWaiting, func(pod *corev1.Pod) runFootprint {
			return runFootprint{footprint: footprintOf(pod), run: types.NamespacedName{Namespace: pod.Namespace, Name: pod.Labels[crds.LabelPipelineRun]}}
		}),
		blockedPods: newSummaries(pods, "blocked", f.isBlockedPod, podShortage),
		overQuota:   newSummaries(taskRuns, "over quota", f.isOverQuota, quotaShortage),
	}
}

func quotaShortage(run *crds.TaskRun) shortage {
	return shortage{kind: exceedsQuota, namespace: run.Namespace, resources: quotaLacks(run.Succeeded().Message)}
}

func (c *caches) shortages() []shortage { return slices.Concat(c.blockedPods.all(), c.overQuota.all()) }

// waitingPods decodes the waiting pods of the runs with this key, except those being deleted.
func (c *caches) waitingPods(run types.NamespacedName) (pods []*corev1.Pod) {
	for _, o := range c.podsByRun.Objects(run) {
		if pod, err := wire.Decode[corev1.Pod](o); err == nil && pod.DeletionTimestamp == nil {
			pods = append(pods, &pod)
		}
	}
	return pods
}

// isAdoptable reports whether run has an unfinished TaskRun of that name. The run's status counts
// too, because a TaskRun that was just created is not cached yet.
func (c *caches) isAdoptable(run *crds.PipelineRun, name string) bool {
	child, ok := c.taskRuns.Object(types.NamespacedName{Namespace: run.Namespace, Name: name})
	if !ok {
		return !run.IsDone() && slices.ContainsFunc(run.Status.ChildReferences, func(r crds.ChildStatusReference) bool { return r.Name == name })
	}
	owner, _ := child.Controller()
	status := facet(child, c.runStatus)
	isDone := status == "True" || status == "False"
	return owner.UID == run.UID && !isDone && !child.Deleting()
}

// placementOfTaskRun returns the placement of a TaskRun's current pod.
func (c *caches) placementOfTaskRun(run *crds.PipelineRun, name string) podPlacement {
	pod, ok := c.pods.Object(types.NamespacedName{Namespace: run.Namespace, Name: childname.Of(name, "-pod")})
	if !ok || facet(pod, c.podPhase) == string(corev1.PodFailed) { // the TaskRun may be on a retry
		child, _, _ := indexer.Read[struct {
			Status struct {
				PodName string `json:"podName"`
			} `json:"status"`
		}](c.taskRuns).Get(types.NamespacedName{Namespace: run.Namespace, Name: name})
		if child.Status.PodName != "" {
			pod, ok = c.pods.Object(types.NamespacedName{Namespace: run.Namespace, Name: child.Status.PodName})
		}
	}
	if !ok || IsWaiting(pod) {
		return podPlacement{}
	}
	decoded, err := wire.Decode[corev1.Pod](pod)
	if err != nil || decoded.Labels[crds.LabelPipelineRunUID] != string(run.UID) {
		return podPlacement{}
	}
	return placementOf(&decoded)
}

// summaries holds a summary of each cached object that matches a predicate. It decodes an object
// on first use, once per version.
type summaries[S any] struct {
	matching  *indexer.Index[struct{}]
	summarize func(*wire.Object) S

	mu        sync.Mutex
	byVersion map[version]S // never modified, only replaced
}

type version struct {
	uid             types.UID
	resourceVersion string
}

func newSummaries[T, S any](cache *indexer.Indexer, name string, matches func(*wire.Object) bool, summarize func(*T) S) *summaries[S] {
	return &summaries[S]{
		matching: indexer.AddIndex(cache, name, func(o *wire.Object, add func(struct{})) {
			if matches(o) {
				add(struct{}{})
			}
		}),
		summarize: func(o *wire.Object) (summary S) {
			if decoded, err := wire.Decode[T](o); err == nil {
				summary = summarize(&decoded)
			}
			return summary
		},
	}
}

func (s *summaries[S]) isEmpty() bool { return s.matching.Len(struct{}{}) == 0 }

func (s *summaries[S]) all() (all []S) {
	s.mu.Lock()
	previous := s.byVersion
	s.mu.Unlock()
	current := make(map[version]S, len(previous))
	for _, g := range s.matching.ListMetadata(struct{}{}) {
		v := version{uid: types.UID(strings.Clone(string(g.UID()))), resourceVersion: strings.Clone(g.ResourceVersion())}
		summary, ok := previous[v]
		if !ok {
			summary = s.summarize(g.Peek())
		}
		current[v], all = summary, append(all, summary)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.byVersion = current
	return all
}
