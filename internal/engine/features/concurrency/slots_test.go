package concurrency

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/fifo"
	"millrace/indexer"
	"millrace/wire"
)

func ownedBy(run *crds.TaskRun, kind, name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Namespace: "ns", Name: name, UID: types.UID(name), Labels: map[string]string{}, Annotations: map[string]string{},
		OwnerReferences: []metav1.OwnerReference{{Kind: kind, Name: run.Name, UID: run.UID, Controller: new(true)}},
	}
}

// child creates a child of parent. The fixture uses a TaskRun as the parent, because this package treats it like a PipelineRun.
func (r *fixture) child(parent, name string) {
	run := &crds.TaskRun{ObjectMeta: ownedBy(r.runs[parent], crds.KindPipelineRun, name)}
	Inherit(run.Labels, run.Annotations, r.runs[parent])
	r.store(run)
}

// pod creates a running pod with one step and a sidecar.
func (r *fixture) pod(run string) *corev1.Pod {
	pod := &corev1.Pod{ObjectMeta: ownedBy(r.runs[run], crds.KindTaskRun, run+"-pod")}
	pod.Labels = maps.Clone(r.runs[run].Labels)
	pod.Spec.Containers = []corev1.Container{{Name: "step-s"}, {Name: "sidecar-s"}}
	pod.Status.Phase = corev1.PodRunning
	r.apply(r.podCache, r.podHandler, fifo.Updated, pod)
	return pod
}

func (r *fixture) apply(cache *indexer.Indexer, handler func(indexer.Change), event fifo.DeltaType, object metav1.Object) {
	r.version++
	object.SetResourceVersion(strconv.Itoa(r.version))
	o := must(wire.Scan(wire.JSON, must(json.Marshal(object)))).Own()
	for _, change := range cache.Apply(fifo.Entry{Key: o.Key(), Deltas: []fifo.Delta{{Type: event, Object: o, UID: o.UID()}}}) {
		handler(change)
	}
}

// admitsAfter checks that a run waits until free is called, and is then enqueued and admitted.
func (r *fixture) admitsAfter(name string, free func()) {
	r.t.Helper()
	r.admit(name, "")
	r.enqueued = nil
	free()
	if !slices.Contains(r.enqueued, name) {
		r.t.Errorf("enqueued %v, want %s", r.enqueued, name)
	}
	r.admit(name, name)
}

func TestRunHoldsItsConcurrencySlotUntilItsPodStops(t *testing.T) {
	for name, stop := range map[string]func(*fixture, *corev1.Pod){
		"pod is gone": func(r *fixture, pod *corev1.Pod) { r.apply(r.podCache, r.podHandler, fifo.Deleted, pod) },
		"pod has failed": func(r *fixture, pod *corev1.Pod) {
			pod.Status.Phase = corev1.PodFailed
			r.apply(r.podCache, r.podHandler, fifo.Updated, pod)
		},
		"pod has failed and is gone in one change": func(r *fixture, pod *corev1.Pod) {
			pod.Status.Phase = corev1.PodFailed
			r.apply(r.podCache, r.podHandler, fifo.Deleted, pod)
		},
		"only a sidecar runs": func(r *fixture, pod *corev1.Pod) {
			pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "step-s",
				State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}}}}
			r.apply(r.podCache, r.podHandler, fifo.Updated, pod)
		},
		"run loses its label": func(r *fixture, _ *corev1.Pod) {
			delete(r.runs["a"].Labels, Label)
			r.store(r.runs["a"])
		},
	} {
		for _, policy := range []string{crds.ConcurrencyQueue, crds.ConcurrencyCancel} {
			t.Run(name+"/"+policy, func(t *testing.T) {
				withFixture(t, func(r *fixture) {
					r.create("a", "1", policy)
					r.admit("a", "a")
					pod := r.pod("a")
					pod.DeletionTimestamp = new(metav1.Now())
					r.apply(r.podCache, r.podHandler, fifo.Updated, pod)
					r.set("a", corev1.ConditionFalse, "TaskRunCancelled")
					r.create("b", "5", policy) // run a's lower limit still applies
					r.admitsAfter("b", func() { stop(r, pod) })
				})
			})
		}
	}
}

func TestRunThatCompletesAndIsDeletedInOneChangeFreesItsSlot(t *testing.T) {
	for last, setUp := range map[string]func(*fixture){
		"a": func(r *fixture) { r.admit("a", "a") },
		"child": func(r *fixture) {
			r.admit("a", "a")
			r.child("a", "child")
			r.set("a", corev1.ConditionFalse, "Cancelled")
		},
		"u": func(r *fixture) { // an older run that has not joined yet
			r.set("a", corev1.ConditionFalse, "Cancelled")
			r.create("u", "1", crds.ConcurrencyQueue)
		},
	} {
		withFixture(t, func(r *fixture) {
			r.create("a", "1", crds.ConcurrencyQueue)
			setUp(r)
			r.create("b", "1", crds.ConcurrencyQueue)
			r.admitsAfter("b", func() {
				handler := r.handler
				r.handler = func(c indexer.Change) {
					handler(indexer.Change{Type: indexer.Deleted, Key: c.Key, Old: c.New, Merged: 1})
				}
				r.set(last, corev1.ConditionTrue, "Succeeded")
				r.handler = handler
			})
		})
	}
}

func TestPrestartedPodDoesNotCountAgainstTheConcurrencyLimit(t *testing.T) {
	withFixture(t, func(r *fixture) {
		r.create("ab", "1", crds.ConcurrencyQueue)
		r.admit("ab", "a")
		r.child("a", "next")
		pod := r.pod("next")
		r.apply(r.cache, r.handler, fifo.Deleted, r.runs["next"])
		pod.OwnerReferences = ownedBy(r.runs["a"], crds.KindPipelineRun, pod.Name).OwnerReferences
		r.apply(r.podCache, r.podHandler, fifo.Updated, pod)
		r.admitsAfter("b", func() { r.set("a", corev1.ConditionTrue, "Succeeded") })
	})
}

func TestRunAndItsDescendantsShareOneConcurrencySlot(t *testing.T) {
	withFixture(t, func(r *fixture) {
		r.create("abc", "2", crds.ConcurrencyQueue)
		r.admit("a", "a")
		r.child("a", "nested")
		r.child("nested", "x")
		r.child("nested", "y")
		pod := r.pod("x")
		for _, name := range []string{"a", "nested", "x"} {
			r.set(name, corev1.ConditionFalse, "Cancelled")
		}
		r.admit("bc", "b")
		r.apply(r.podCache, r.podHandler, fifo.Deleted, pod)
		r.admitsAfter("c",
			func() { r.set("y", corev1.ConditionFalse, "Cancelled") }) // child y holds the slot until it completes, because it could still create a pod
	})
}

func TestDeletedRunKeepsItsSlotUntilThePodStops(t *testing.T) {
	for _, event := range []fifo.DeltaType{fifo.Deleted, fifo.Updated} { // deleting a run that has a finalizer produces an Updated event
		withFixture(t, func(r *fixture) {
			r.create("ab", "1", crds.ConcurrencyQueue)
			r.admit("ab", "a")
			pod := r.pod("a")
			r.runs["a"].Status.TaskSpec, r.runs["a"].DeletionTimestamp = &crds.TaskSpec{}, new(metav1.Now())
			r.apply(r.cache, r.handler, event, r.runs["a"])
			r.admitsAfter("b", func() { r.apply(r.podCache, r.podHandler, fifo.Deleted, pod) })
		})
	}
}

func TestCorruptPodKeepsOnlyADeletedRunsSlot(t *testing.T) {
	start := func(r *fixture) *corev1.Pod {
		r.create("ab", "1", crds.ConcurrencyQueue)
		r.admit("ab", "a")
		pod := r.pod("a")
		pod.Spec.Containers = nil
		r.apply(r.podCache, r.podHandler, fifo.Updated, pod)
		return pod
	}
	withFixture(t, func(r *fixture) {
		pod := start(r)
		r.apply(r.cache, r.handler, fifo.Deleted, r.runs["a"])
		r.admitsAfter("b", func() { r.apply(r.podCache, r.podHandler, fifo.Deleted, pod) })
	})
	withFixture(t, func(r *fixture) {
		start(r)
		r.admitsAfter("b", func() { r.set("a", corev1.ConditionTrue, "Succeeded") })
	})
}

func TestCopiedTaskRunWithoutOwnerReferenceDoesNotBlockTheNextQueuedRun(t *testing.T) {
	withFixture(t, func(r *fixture) {
		r.create("ab", "1", crds.ConcurrencyQueue)
		r.admit("ab", "a")
		r.child("a", "copy")
		r.runs["copy"].OwnerReferences = nil
		r.set("copy", corev1.ConditionUnknown, "Running")
		r.pod("copy")
		r.admitsAfter("b", func() { r.set("a", corev1.ConditionTrue, "Succeeded") })
	})
}

func TestNoQueuedRunStartsWhileThePodCacheIsStale(t *testing.T) {
	withFixture(t, func(r *fixture) {
		r.create("a", "1", crds.ConcurrencyQueue)
		r.listedPods = []*corev1.Pod{{Name: "uncached", ResourceVersion: "99"}}
		r.admit("a", "")
		r.listedPods = nil
		r.admit("a", "a")
	})
}

func TestQueuedRunWaitsForADeletedRunsPodThatIsNotYetCached(t *testing.T) {
	withFixture(t, func(r *fixture) {
		r.create("ab", "1", crds.ConcurrencyQueue)
		r.admit("ab", "a")
		r.runs["a"].Status.TaskSpec = &crds.TaskSpec{}
		r.set("a", corev1.ConditionUnknown, "Running")
		r.admit("b", "")
		r.listedPods = []*corev1.Pod{{Name: "a-pod", ResourceVersion: "99"}}
		r.apply(r.cache, r.handler, fifo.Deleted, r.runs["a"])
		r.admit("b", "")
		r.listedPods = nil
		r.admit("b", "b")
	})
}

// The only run of a group with limit 1 is deleted while it is running. Its pod, which is not in the cache, must still block the next run.
func TestPodOfADeletedRunBlocksTheNextRunEvenIfThePodIsNotCached(t *testing.T) {
	withFixture(t, func(r *fixture) {
		r.create("a", "1", crds.ConcurrencyQueue)
		r.admit("a", "a")
		r.runs["a"].Status.TaskSpec = &crds.TaskSpec{}
		r.set("a", corev1.ConditionUnknown, "Running")
		r.listedPods = []*corev1.Pod{{Name: "a-pod", ResourceVersion: "99"}}
		r.apply(r.cache, r.handler, fifo.Deleted, r.runs["a"])
		r.create("b", "1", crds.ConcurrencyQueue)
		r.admit("b", "")
		r.listedPods = nil
		r.admit("b", "b")
	})
}

func TestPodsAreListedAgainIfTheActiveRunIsDeletedDuringTheList(t *testing.T) {
	withFixture(t, func(r *fixture) {
		r.create("ab", "1", crds.ConcurrencyQueue)
		r.admit("ab", "a")
		r.afterPodList = func() { r.apply(r.cache, r.handler, fifo.Deleted, r.runs["a"]) }
		group := groupKey{"ns", hashGroupName("g")}
		if _, err := r.syncCaches(r.t.Context(), group); err != nil {
			r.t.Fatal(err)
		}
		r.afterPodList, r.listedPods = nil, []*corev1.Pod{{Name: "a-pod", ResourceVersion: "99"}}
		r.admit("b", "")
	})
}
