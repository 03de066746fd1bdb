package taskrun

import (
	"context"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/engine/taskrun/layout"
)

func startedPod(name string, labels map[string]string, owners ...metav1.OwnerReference) *corev1.Pod {
	return &corev1.Pod{
		Namespace: "ci", Name: name, Labels: labels, OwnerReferences: owners,
		Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "step-a"}}},
		Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{
			{Name: "step-a", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}},
		}},
	}
}

func runWithStartedPod(name string) (types.NamespacedName, *crds.TaskRun, *corev1.Pod) {
	run := &crds.TaskRun{Namespace: "ci", Name: name, UID: types.UID("uid-" + name)}
	owner := metav1.OwnerReference{Kind: crds.KindTaskRun, Name: name, UID: run.UID, Controller: new(true)}
	return runKey(run), run, startedPod(layout.PodName(run), nil, owner)
}

func runLabels(name, uid string) map[string]string {
	return map[string]string{crds.LabelTaskRun: name, crds.LabelTaskRunUID: uid}
}

// A standby replica handles watch events but does not reconcile. It must record that a deleted pod had started, so that the steps
// do not run again after a failover. It must free the record when the run completes.
func TestStandbyReplicaRemembersThatADeletedPodHadStarted(t *testing.T) {
	key, run, pod := runWithStartedPod("build")
	var r Reconciler
	r.PodGone(pod, true)
	o := &Pass{Run: run}
	if r.store.syncObservation(key, o); !o.StartObserved {
		t.Error("StartObserved = false, want true")
	}
	r.Forget(key, run.UID)
	if len(r.store.records) != 0 {
		t.Errorf("a run that has ended is remembered: %v", r.store.records)
	}
}

// The TaskRun cache can lag behind the pod cache, so a pod's start is recorded even if its run is not cached yet.
// The number of such records is bounded.
func TestPodStartIsRecordedBeforeItsRunReachesTheCache(t *testing.T) {
	var r Reconciler
	late, lateRun, latePod := runWithStartedPod("late")
	_, _, gone := runWithStartedPod("gone")
	r.PodGone(gone, false)
	r.PodGone(latePod, false)
	r.store.syncObservation(late, &Pass{}) // a reconcile that finds no run must keep the record
	o := &Pass{Run: lateRun}
	if r.store.syncObservation(late, o); !o.StartObserved {
		t.Error("StartObserved = false, want true")
	}
	for i := range maxUncachedRuns {
		_, _, pod := runWithStartedPod(fmt.Sprint(i))
		r.PodGone(pod, false)
	}
	if n := len(r.store.records); n > maxUncachedRuns+1 {
		t.Errorf("%d records exceed the limit on uncached runs", n)
	}
	if r.store.syncObservation(late, o); !o.StartObserved {
		t.Error("the record of a cached run was evicted")
	}
	if _, seen := r.store.records[types.NamespacedName{Namespace: "ci", Name: "gone"}]; seen {
		t.Error("the oldest record of an uncached run was not evicted")
	}
}

// The reconciler records that a deleted pod had started, even if its TaskRun is not in the cache. maxUncachedRuns limits the number of such records.
func TestLeastRecentlyRecordedPodStartIsForgottenFirstWhenTheStoreIsFull(t *testing.T) {
	pod := func(name string) *corev1.Pod { return startedPod(name, runLabels(name, "uid-"+name)) }
	var r Reconciler
	key := types.NamespacedName{Namespace: "ci", Name: "again"}
	r.PodGone(pod("again"), false)
	r.PodGone(pod("0"), false)
	r.store.syncObservation(key,
		&Pass{Run: &crds.TaskRun{Namespace: "ci", Name: "again", UID: "uid-again"}})
	r.PodGone(pod("again"), false)
	for i := range maxUncachedRuns { // run "0" is already recorded, and the last iteration evicts it
		r.PodGone(pod(fmt.Sprint(i)), false)
	}
	if _, seen := r.store.records[key]; !seen || len(r.store.records) != maxUncachedRuns {
		t.Errorf("it stays: %t, and %d are remembered", seen, len(r.store.records))
	}
	r.PodGone(pod("one more"), false)
	if _, seen := r.store.records[key]; seen || len(r.store.records) != maxUncachedRuns {
		t.Errorf("it is still there: %t, and %d are remembered", seen, len(r.store.records))
	}
}

// The API server no longer has the pod, but the stale cache shows that the pod started before it was deleted.
// The reconciler must record that start, or it would run the steps again.
func TestReconcilerLearnsFromTheCacheThatADeletedPodHadStarted(t *testing.T) {
	key, run, cached := runWithStartedPod("build")
	r := New(Config{}, Parts{
		Client: podless{},
		Caches: Caches{Pod: func(types.NamespacedName) (corev1.Pod, bool, error) { return *cached, true, nil }},
	}, nil)
	o := passFor(r, run)
	if err := o.observePod(t.Context(), true); err != nil || o.Pod != nil {
		t.Fatalf("observed %v: %v", o.Pod, err)
	}
	if r.store.syncObservation(key, o); !o.StartObserved {
		t.Error("StartObserved = false, so the pod would be recreated")
	}
}

func TestLateWatchEventsDoNotEraseTheRecordOfAPodStart(t *testing.T) {
	run := &crds.TaskRun{Namespace: "ci", Name: "build", UID: "new"}
	run.Status.RetriesStatus = make([]crds.TaskRunStatus, 1)
	old := &crds.TaskRun{Namespace: "ci", Name: "build", UID: "old", ResourceVersion: "7"}
	old.Status.Conditions = crds.Conditions{{Type: crds.ConditionSucceeded, Status: corev1.ConditionTrue}}
	key := runKey(run)
	for name, event := range map[string]func(*Reconciler){
		"old run deleted": func(r *Reconciler) { r.Forget(key, old.UID) },
		"old run reconciled": func(r *Reconciler) {
			r.store.syncObservation(key, &Pass{Run: old})
		},
		"old run settled": func(r *Reconciler) {
			r.store.markFinished(key, &Pass{Run: old})
		},
		"old run's pod deleted":   func(r *Reconciler) { r.PodGone(startedPod("build-pod", runLabels("build", "old")), false) },
		"earlier attempt deleted": func(r *Reconciler) { r.PodGone(startedPod("build-pod", runLabels("build", "new")), true) },
	} {
		var r Reconciler
		r.PodGone(startedPod("build-pod-retry1", runLabels("build", "new")), false)
		event(&r)
		o := &Pass{Run: run}
		if r.store.syncObservation(key, o); !o.StartObserved {
			t.Errorf("%s: the started attempt would run again", name)
		}
	}
}

// podless is a Client whose GetPod always returns NotFound.
type podless struct{ Client }

func (podless) GetPod(_ context.Context, key types.NamespacedName) (*corev1.Pod, error) {
	return nil, apierrors.NewNotFound(corev1.Resource("pods"), key.Name)
}

// A user changes the pod's owner reference. The pod's labels still identify the run whose step it started.
func TestStartIsRecordedForPodWithoutOwner(t *testing.T) {
	run := &crds.TaskRun{Namespace: "ci", Name: "build", UID: "u1"}
	for what, owners := range map[string][]metav1.OwnerReference{
		"no owner":      nil,
		"another owner": {{Kind: crds.KindTaskRun, Name: run.Name, UID: "u9", Controller: new(true)}},
	} {
		pod := startedPod(layout.PodName(run), runLabels(run.Name, string(run.UID)), owners...)
		var seen, gone Reconciler
		key := types.NamespacedName{Namespace: run.Namespace, Name: run.Name}
		seen.store.syncObservation(key, &Pass{Run: run, Pod: pod})
		gone.PodGone(pod, true)
		for how, r := range map[string]*Reconciler{"a reconcile": &seen, "a delete event": &gone} {
			o := &Pass{Run: run}
			if r.store.syncObservation(key, o); !o.StartObserved {
				t.Errorf("%s: StartObserved = false after %s, want true", what, how)
			}
		}
	}
}
