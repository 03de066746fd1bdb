package taskrun

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/formats/layout"
)

// observedAfter returns what a reconcile knows of a run with this submission, after the watch has reported the deletion of its pod.
func observedAfter(submitted string, final bool, change func(*corev1.Pod)) (*Reconciler, *Pass) {
	run := &crds.TaskRun{Namespace: "ci", Name: "build", UID: "u1"}
	run.Status.Annotations = map[string]string{crds.StatusPodSubmitted: submitted}
	pod := &corev1.Pod{
		Namespace: "ci", Name: layout.PodName(run), ResourceVersion: "20",
		Labels:      map[string]string{crds.LabelTaskRun: run.Name, crds.LabelTaskRunUID: "u1"},
		Annotations: map[string]string{crds.AnnotationReady: crds.ReadyValue},
		Spec:        corev1.PodSpec{Containers: []corev1.Container{{Name: "step-a"}}},
	}
	change(pod)
	r := &Reconciler{parts: Parts{Caches: Caches{PodsVersion: func() string { return "15" }}}}
	r.PodGone(pod, final)
	p := &Pass{Run: run, Key: runKey(run), r: r, store: &r.store}
	p.SyncMemory()
	return r, p
}

func TestOnlyTheLastStateOfADeletedPodRulesOutItsStart(t *testing.T) {
	stepIs := func(phase corev1.PodPhase, state corev1.ContainerState) func(*corev1.Pod) {
		return func(pod *corev1.Pod) {
			pod.Spec.NodeName, pod.Status.Phase = "node-1", phase
			pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "step-a", State: state}}
		}
	}
	unscheduled := func(*corev1.Pod) {}
	waiting := corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{}}
	neverCreated := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 137, Reason: "ContainerStatusUnknown"}}
	collected := func(pod *corev1.Pod) {
		stepIs(corev1.PodFailed, waiting)(pod)
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue, Reason: "DeletionByPodGC"}}
	}
	for name, c := range map[string]struct {
		submitted   string
		final       bool
		pod         func(*corev1.Pod)
		wantStarted bool
	}{
		"never scheduled":                      {"10", true, unscheduled, false},
		"ended by its kubelet before it began": {"10", true, stepIs(corev1.PodFailed, neverCreated), false},
		"the watch missed the deletion":        {"10", false, unscheduled, true},
		"the pod of an earlier submission":     {"20", true, unscheduled, true},
		"deleted by force":                     {"10", true, stepIs(corev1.PodPending, waiting), true},
		"collected from a lost node":           {"10", true, collected, true},
		"ended between two init containers":    {"10", true, stepIs(corev1.PodFailed, waiting), false},
	} {
		if _, p := observedAfter(c.submitted, c.final, c.pod); p.AttemptStarted() != c.wantStarted {
			t.Errorf("%s: AttemptStarted() = %t, want %t", name, p.AttemptStarted(), c.wantStarted)
		}
	}
}

func TestNextSubmissionIsLaterThanTheDeletedPod(t *testing.T) {
	if _, p := observedAfter("10", true, func(*corev1.Pod) {}); p.PodsVersion != "20" {
		t.Errorf("PodsVersion = %q, want 20, the version of the deletion", p.PodsVersion)
	}
}

// A standby replica handles watch events but does not reconcile, so only the run's completion frees its record.
func TestDeletedPodIsForgottenWhenItsRunCompletes(t *testing.T) {
	r, p := observedAfter("10", true, func(*corev1.Pod) {})
	if r.Forget(p.Key, "an earlier run with this name"); len(r.store.records) != 1 {
		t.Error("the deletion of an earlier run has freed the record")
	}
	if r.Forget(p.Key, p.Run.UID); len(r.store.records) != 0 {
		t.Errorf("a run that has ended is remembered: %v", r.store.records)
	}
}

// A user changes the pod's owner reference. The pod's labels still identify the run whose step it started.
func TestStartIsRecordedForPodWithoutOwner(t *testing.T) {
	for what, owners := range map[string][]metav1.OwnerReference{
		"no owner":      nil,
		"another owner": {{Kind: crds.KindTaskRun, Name: "build", UID: "u9", Controller: new(true)}},
	} {
		_, p := observedAfter("10", true, func(pod *corev1.Pod) {
			pod.OwnerReferences = owners
			pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "step-a", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
		})
		if p.DeletedPod == nil || !p.AttemptStarted() {
			t.Errorf("%s: got the deleted pod %v and AttemptStarted() = %t, want a started pod", what, p.DeletedPod, p.AttemptStarted())
		}
	}
}
