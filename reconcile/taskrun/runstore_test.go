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
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/plan"
)

// A replica that does not lead hears of pods and runs, and reconciles none. When it
// takes over, it must know of a run without a pod that its steps have begun; and it
// must not remember the runs of weeks.
func TestStandbyRecordsStartedAttempts(t *testing.T) {
	yes := true
	run := &crds.TaskRun{ObjectMeta: metav1.ObjectMeta{Namespace: "ci", Name: "build", UID: "u1"}}
	key := types.NamespacedName{Namespace: run.Namespace, Name: run.Name}
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: "ci", Name: layout.PodName(run),
			OwnerReferences: []metav1.OwnerReference{{Kind: crds.KindTaskRun, Name: run.Name, UID: run.UID, Controller: &yes}},
		},
		Spec:   corev1.PodSpec{Containers: []corev1.Container{{Name: "step-a"}}},
		Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{Name: "step-a", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}},
	}
	var r Reconciler
	r.PodGone(pod, true)
	o := &observation{Observation: plan.Observation{Run: run}}
	if r.runStates.syncObservation(key, o); !o.StartObserved {
		t.Error("the pod had begun, and nobody remembers")
	}
	r.RunEnded(key)
	if len(r.runStates.records) != 0 {
		t.Errorf("a run that has ended is remembered: %v", r.runStates.records)
	}
}

// The cache of runs may be behind that of pods by as long as a list takes: a run that
// is not in it when its pod has gone may come yet. Who never comes is
// remembered for a while, and makes room for others.
func TestStartOfUncachedRunIsRecorded(t *testing.T) {
	yes := true
	begun := func(name string) (types.NamespacedName, *crds.TaskRun, *corev1.Pod) {
		run := &crds.TaskRun{ObjectMeta: metav1.ObjectMeta{Namespace: "ci", Name: name, UID: types.UID("uid-" + name)}}
		return types.NamespacedName{Namespace: "ci", Name: name}, run, &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{
				Namespace: "ci", Name: layout.PodName(run),
				OwnerReferences: []metav1.OwnerReference{{Kind: crds.KindTaskRun, Name: name, UID: run.UID, Controller: &yes}},
			},
			Spec:   corev1.PodSpec{Containers: []corev1.Container{{Name: "step-a"}}},
			Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{Name: "step-a", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}},
		}
	}
	var r Reconciler
	late, lateRun, latePod := begun("late")
	_, _, gone := begun("gone")
	r.PodGone(gone, false)
	r.PodGone(latePod, false)
	r.runStates.syncObservation(late, nil) // a reconcile that finds no run does not forget it either
	o := &observation{Observation: plan.Observation{Run: lateRun}}
	if r.runStates.syncObservation(late, o); !o.StartObserved {
		t.Error("the pod had begun, and nobody remembers")
	}
	for i := range maxUncachedRuns {
		_, _, pod := begun(fmt.Sprint(i))
		r.PodGone(pod, false)
	}
	if n := len(r.runStates.records); n > maxUncachedRuns+1 {
		t.Errorf("%d runs are remembered that nobody knows", n)
	}
	if r.runStates.syncObservation(late, o); !o.StartObserved {
		t.Error("a run that is known by now made room for others")
	}
	if _, seen := r.runStates.records[types.NamespacedName{Namespace: "ci", Name: "gone"}]; seen {
		t.Error("one that never came did not")
	}
}

// A run that was known for a while, and is noted again, has its turn from then on.
func TestRenewedOrphanIsEvictedLast(t *testing.T) {
	pod := func(name string) *corev1.Pod {
		return &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: "ci", Name: name, Labels: map[string]string{layout.LabelTaskRun: name, layout.LabelTaskRunUID: "uid-" + name}},
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "step-a"}}},
			Status:     corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{Name: "step-a", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}},
		}
	}
	var r Reconciler
	key := types.NamespacedName{Namespace: "ci", Name: "again"}
	r.PodGone(pod("again"), false)
	r.PodGone(pod("0"), false)
	r.runStates.syncObservation(key, &observation{Observation: plan.Observation{Run: &crds.TaskRun{ObjectMeta: metav1.ObjectMeta{Namespace: "ci", Name: "again", UID: "uid-again"}}}})
	r.PodGone(pod("again"), false)
	for i := range maxUncachedRuns { // the first one is noted, and makes room for the last one
		r.PodGone(pod(fmt.Sprint(i)), false)
	}
	if _, seen := r.runStates.records[key]; !seen || len(r.runStates.records) != maxUncachedRuns {
		t.Errorf("it stays: %t, and %d are remembered", seen, len(r.runStates.records))
	}
	r.PodGone(pod("one more"), false)
	if _, seen := r.runStates.records[key]; seen || len(r.runStates.records) != maxUncachedRuns {
		t.Errorf("it is still there: %t, and %d are remembered", seen, len(r.runStates.records))
	}
}

// A call that creates the pod hangs until the reconcile is given up; meanwhile the
// pod begins, and is deleted, and the watch hears only the first of these. The next
// reconcile is in doubt and asks the server, which has no such pod. That it had begun
// is in the cache.
func TestStartSeenOnlyInCacheIsRecorded(t *testing.T) {
	yes := true
	run := &crds.TaskRun{ObjectMeta: metav1.ObjectMeta{Namespace: "ci", Name: "build", UID: "u1"}}
	key := types.NamespacedName{Namespace: run.Namespace, Name: run.Name}
	cached := corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: "ci", Name: layout.PodName(run),
			OwnerReferences: []metav1.OwnerReference{{Kind: crds.KindTaskRun, Name: run.Name, UID: run.UID, Controller: &yes}},
		},
		Spec:   corev1.PodSpec{Containers: []corev1.Container{{Name: "step-a"}}},
		Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{Name: "step-a", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}},
	}
	r := New(Config{}, Parts{
		Client: podless{},
		Caches: Caches{Pod: func(types.NamespacedName) (corev1.Pod, bool, error) { return cached, true, nil }},
	})
	o := &observation{Observation: plan.Observation{Run: run}}
	if err := r.observePod(t.Context(), true, o); err != nil || o.Pod != nil {
		t.Fatalf("observed %v: %v", o.Pod, err)
	}
	if r.runStates.syncObservation(key, o); !o.StartObserved {
		t.Error("the pod that had begun would be made again")
	}
}

func TestLateEventsDoNotEraseAStartedAttempt(t *testing.T) {
	startedPod := func(name, run string) *corev1.Pod {
		return &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: "ci", Name: name, Labels: map[string]string{layout.LabelTaskRun: "build", layout.LabelTaskRunUID: run}},
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "step-a"}}},
			Status:     corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{Name: "step-a", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}},
		}
	}
	run := &crds.TaskRun{ObjectMeta: metav1.ObjectMeta{Namespace: "ci", Name: "build", UID: "new"}}
	run.Status.RetriesStatus = make([]crds.TaskRunStatus, 1)
	old := &crds.TaskRun{ObjectMeta: metav1.ObjectMeta{Namespace: "ci", Name: "build", UID: "old", ResourceVersion: "7"}}
	old.Status.Conditions = crds.Conditions{{Type: crds.ConditionSucceeded, Status: corev1.ConditionTrue}}
	key := runKey(run)
	for name, event := range map[string]func(*Reconciler){
		"old run deleted": func(r *Reconciler) { r.Forget(key, old.UID) },
		"old run reconciled": func(r *Reconciler) {
			r.runStates.syncObservation(key, &observation{Observation: plan.Observation{Run: old}})
		},
		"old run settled": func(r *Reconciler) {
			r.runStates.markFinished(key, &observation{Observation: plan.Observation{Run: old}})
		},
		"old run's pod deleted":   func(r *Reconciler) { r.PodGone(startedPod("build-pod", "old"), false) },
		"earlier attempt deleted": func(r *Reconciler) { r.PodGone(startedPod("build-pod", "new"), true) },
	} {
		var r Reconciler
		r.PodGone(startedPod("build-pod-retry1", "new"), false)
		event(&r)
		o := &observation{Observation: plan.Observation{Run: run}}
		if r.runStates.syncObservation(key, o); !o.StartObserved {
			t.Errorf("%s: the started attempt would run again", name)
		}
	}
}

// podless is a server that has no pods.
type podless struct{ Client }

func (podless) GetPod(_ context.Context, key types.NamespacedName) (*corev1.Pod, error) {
	return nil, apierrors.NewNotFound(corev1.Resource("pods"), key.Name)
}

func isActive(r runRecord) bool { return r.active != nil }

func isSettled(r runRecord) bool { return r.finished != finishedRun{} }

func (m *runStore) count(match func(runRecord) bool) (n int) {
	for _, r := range m.records {
		if match(r) {
			n++
		}
	}
	return n
}

// Somebody changes the owner of a pod before its step begins: the pod is not the
// run's any more, and goes. But its step has begun, for this run.
func TestStartIsRecordedForPodWithoutOwner(t *testing.T) {
	yes := true
	run := &crds.TaskRun{ObjectMeta: metav1.ObjectMeta{Namespace: "ci", Name: "build", UID: "u1"}}
	for what, owners := range map[string][]metav1.OwnerReference{
		"no owner":   nil,
		"a stranger": {{Kind: crds.KindTaskRun, Name: run.Name, UID: "u9", Controller: &yes}},
	} {
		pod := &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{
				Namespace: "ci", Name: layout.PodName(run), OwnerReferences: owners,
				Labels: map[string]string{layout.LabelTaskRun: run.Name, layout.LabelTaskRunUID: string(run.UID)},
			},
			Spec:   corev1.PodSpec{Containers: []corev1.Container{{Name: "step-a"}}},
			Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{Name: "step-a", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}},
		}
		var seen, gone Reconciler
		key := types.NamespacedName{Namespace: run.Namespace, Name: run.Name}
		seen.runStates.syncObservation(key, &observation{Observation: plan.Observation{Run: run, Pod: pod}})
		gone.PodGone(pod, true)
		for how, r := range map[string]*Reconciler{"was looked at": &seen, "was told to be gone": &gone} {
			o := &observation{Observation: plan.Observation{Run: run}}
			if r.runStates.syncObservation(key, o); !o.StartObserved {
				t.Errorf("%s: the pod %s, and nobody remembers that it had begun", what, how)
			}
		}
	}
}
