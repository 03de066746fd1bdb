package taskrun

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/plan"
)

// collecting returns an observation of a pod whose step succeeded and whose results sidecar has the given state.
func collecting(t *testing.T, collector corev1.ContainerState) *observation {
	t.Helper()
	run := parseRun(t, "taskSpec: {results: [{name: r}], steps: [{name: a, image: x, script: x}]}")
	run.UID, run.Status.TaskSpec = "u", run.Spec.TaskSpec
	yes, now := true, metav1.Now()
	run.Status.StartTime = &now
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: "run-pod",
			OwnerReferences: []metav1.OwnerReference{{Kind: crds.KindTaskRun, Name: "run", UID: "u", Controller: &yes}}},
		Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "step-a"}, {Name: layout.ResultsSidecarName}}},
	}
	pod.Status = ended(0)
	pod.Status.Phase = corev1.PodFailed
	pod.Status.ContainerStatuses[0].State.Terminated.FinishedAt = now
	pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses, corev1.ContainerStatus{Name: layout.ResultsSidecarName, State: collector})
	return &observation{Observation: plan.Observation{Run: run, Pod: pod, ResultsLog: []byte{}}}
}

func conclusion(t *testing.T, p plan.Plan) crds.Condition {
	t.Helper()
	for _, action := range p.Actions {
		if patch, ok := action.(plan.PatchStatus); ok {
			c, _ := patch.Status.Conditions.Get(crds.ConditionSucceeded)
			return c
		}
	}
	t.Fatal(p)
	return crds.Condition{}
}

// If the results sidecar fails, the run must fail too. Otherwise later tasks would run without the results.
func TestRunFailsIfItsResultsSidecarFails(t *testing.T) {
	for want, collector := range map[string]corev1.ContainerState{
		`SidecarOOM: the results are lost: "sidecar-tekton-log-results" exited with code 137: ` +
			`OOMKilled`: {Terminated: &corev1.ContainerStateTerminated{ExitCode: 137, Reason: "OOMKilled"}},
		`SidecarFailed: the results are lost: "sidecar-tekton-log-results" exited with code 1: ` +
			`Error`: {Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, Reason: "Error"}},
		`SidecarFailed: the results are lost: the pod ended before "sidecar-tekton-log-results" did`: {Running: &corev1.ContainerStateRunning{}},
		"Succeeded: All Steps have completed executing":                                              {Terminated: &corev1.ContainerStateTerminated{}},
	} {
		c := conclusion(t, makePlan(*collecting(t, collector), time.Now(), Config{}))
		if got := c.Reason + ": " + c.Message; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

// The log of a pod on a lost node never becomes readable, so the retries stop after logRetryPeriod.
func TestUnreadableResultsLogEventuallyFailsTheRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := collecting(t, corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}})
		o.ResultsLog = nil
		rec := New(Config{}, Parts{Client: noLog{}})
		if err := rec.readResultsLog(t.Context(), o); err == nil || o.ResultsLog != nil {
			t.Error("got no error, want the read to be retried")
		}
		time.Sleep(logRetryPeriod)
		if err := rec.readResultsLog(t.Context(), o); err != nil {
			t.Error(err)
		}
		c := conclusion(t, makePlan(*o, time.Now(), Config{}))
		if c.Reason != "SidecarFailed" || !strings.HasPrefix(c.Message, "the results are lost: the log of \"sidecar-tekton-log-results\" cannot be read: ") {
			t.Error(c)
		}
	})
}

func TestOversizedTerminationMessageIsReadFromTheStepLog(t *testing.T) {
	const line = `entrypoint: termination message: [{"key":"r","value":"%s","type":1}]` + "\n"
	for log, want := range map[string]string{
		fmt.Sprintf(line+"no newline"+line+"background process", "printed by the command", "last"): "Succeeded last",
		"rotated away": "TaskRunResultLargerThanAllowedLimit",
	} {
		o := collecting(t, corev1.ContainerState{})
		o.Pod.Spec.Containers, o.Pod.Status.ContainerStatuses, o.ResultsLog = o.Pod.Spec.Containers[:1], o.Pod.Status.ContainerStatuses[:1], nil
		o.Pod.Status.ContainerStatuses[0].State.Terminated.Message = "see the log"
		if p := makePlan(*o, time.Now(), Config{}); !p.ReadLog {
			t.Fatal(p)
		}
		if err := New(Config{}, Parts{Client: fixedLog{log: log}}).readResultsLog(t.Context(), o); err != nil {
			t.Fatal(err)
		}
		p := makePlan(*o, time.Now(), Config{})
		got := conclusion(t, p).Reason
		for _, action := range p.Actions {
			if patch, ok := action.(plan.PatchStatus); ok && len(patch.Status.Results) > 0 {
				got += " " + patch.Status.Results[0].Value.StringVal
			}
		}
		if got != want {
			t.Errorf("log %q: got %q, want %q", log, got, want)
		}
	}
}

type fixedLog struct {
	Client

	log string
}

func (c fixedLog) ReadLog(context.Context, types.NamespacedName, string, int64) ([]byte, error) {
	return []byte(c.log), nil
}

type noLog struct{ Client }

func (noLog) ReadLog(context.Context, types.NamespacedName, string, int64) ([]byte, error) {
	return nil, errors.New("dial tcp: no route to host")
}

// The steps finish before the first status write that lists them. The failure must still report that the results made the status too large.
func TestOversizedResultsFailTheRunEvenIfStepsFinishImmediately(t *testing.T) {
	o := collecting(t, corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}})
	o.StartObserved, o.StoreErr = true, errors.New("etcdserver: request is too large")
	if c := conclusion(t, makePlan(*o, time.Now(), Config{})); c.Reason != "TaskRunResultLargerThanAllowedLimit" {
		t.Error(c)
	}
}
