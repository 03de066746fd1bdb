package taskrun

import (
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/status"
	"millrace/test/util/fakeapi"
)

const withProbedSidecar = oneStep + "    sidecars: [{name: db, image: db, readinessProbe: {tcpSocket: {port: 1}}}]\n"

func (c *cluster) report(status corev1.PodStatus, more ...corev1.ContainerStatus) {
	status.ContainerStatuses = append(status.ContainerStatuses, more...)
	c.kubelet(status)
	c.settle(nil)
}

func (c *cluster) wantCondition(reason crds.TaskRunReason, part string) {
	c.t.Helper()
	if got := c.server.run.Succeeded(); got.Reason != string(reason) || !strings.Contains(got.Message, part) {
		c.t.Errorf("condition is %s %q, want %s containing %q", got.Reason, got.Message, reason, part)
	}
}

func endedWithMessage(code int32, message string) corev1.PodStatus {
	status := ended(code)
	status.Phase = corev1.PodRunning
	status.ContainerStatuses[0].State.Terminated.Message = message
	status.ContainerStatuses[0].State.Terminated.FinishedAt = metav1.Now()
	return status
}

func TestStepsWaitForSidecars(t *testing.T) {
	for name, tc := range map[string]struct {
		run           string
		config        Config
		inject, waits bool
	}{
		"none":                        {run: oneStep},
		"declared":                    {run: withProbedSidecar, waits: true},
		"native":                      {run: withProbedSidecar, config: Config{NativeSidecars: true}, waits: true},
		"injected":                    {run: oneStep, inject: true, waits: true},
		"injected, injection is off":  {run: oneStep, inject: true, config: Config{NoInjectedSidecars: true}},
		"declared, injection is off":  {run: withProbedSidecar, config: Config{NoInjectedSidecars: true}, waits: true},
		"declared, readiness ignored": {run: withProbedSidecar, config: Config{SkipSidecarReadiness: true}},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, tc.run)
			c.rec.config = tc.config
			sidecar := corev1.ContainerStatus{Name: "sidecar-db", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}
			if tc.inject {
				sidecar.Name = "proxy"
				c.server.inject = []corev1.Container{{Name: sidecar.Name}}
			}
			c.settle(nil)
			if native := len(c.pod().Spec.InitContainers) > 0; native != tc.config.NativeSidecars {
				t.Errorf("native sidecar: %t", native)
			}
			for _, sidecar.Ready = range []bool{false, true} {
				if status := running(); tc.config.NativeSidecars {
					status.InitContainerStatuses = []corev1.ContainerStatus{sidecar}
					c.report(status)
				} else {
					c.report(status, sidecar)
				}
				if got := (c.pod().Annotations[layout.AnnotationReady] != ""); got != (sidecar.Ready || !tc.waits) {
					t.Errorf("sidecar ready: %t, pod marked ready: %t", sidecar.Ready, got)
				}
			}
		})
	}
}

func TestNativeSidecarsAreUsedIfTheClientCannotMarkPodsReady(t *testing.T) {
	c := newCluster(t, withProbedSidecar)
	c.rec.deps.Client = struct{ Client }{c.server}
	c.settle(nil)
	if pod := c.pod(); pod.Annotations[layout.AnnotationReady] == "" || len(pod.Spec.InitContainers) != 1 || pod.Spec.InitContainers[0].StartupProbe == nil {
		t.Errorf("want a ready pod whose native sidecar has a startup probe, got %+v", pod)
	}
}

func TestStatusPodNameIsSetOnlyAfterThePodIsCreated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneStep)
		c.server.Faults[1] = fakeapi.LostRequest // drops the pod create request
		if _, err := c.rec.Reconcile(t.Context(), c.key()); err == nil || !c.server.run.HasStarted() || c.server.run.Status.PodName != "" {
			t.Fatalf("without a pod: error %v, status %+v", err, c.server.run.Status)
		}
		c.settle(nil)
		time.Sleep(5 * time.Second) // tkn waits only 10s for podName
		c.settle(nil)
		if got := c.server.run.Status.PodName; got != "run-pod" {
			t.Errorf("podName of a pending pod is %q", got)
		}
	})
}

func TestRunFailsIfItsPodIsTerminatedEvenIfTheSignalledStepExitsZero(t *testing.T) {
	for want, event := range map[crds.TaskRunReason]func(*corev1.Pod){
		crds.TaskRunReasonPodDeleted: func(p *corev1.Pod) { p.DeletionTimestamp = new(metav1.Now()) },
		crds.TaskRunReasonPodEvicted: func(p *corev1.Pod) { p.Status.Phase, p.Status.Reason = corev1.PodFailed, "Evicted" },
		crds.TaskRunReasonFailed:     func(p *corev1.Pod) { p.Status.Phase, p.Status.Reason = corev1.PodFailed, "Terminated" },
		crds.TaskRunReasonSuccessful: func(*corev1.Pod) { time.Sleep((40 * time.Second)) },
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, oneStep)
			c.settle(nil)
			c.report(running())
			c.report(endedWithMessage(0, `[{"key":"Signalled","value":"true","type":3}]`))
			c.wantCondition(crds.TaskRunReasonRunning, "")
			event(c.pod())
			c.settle(nil)
			c.wantCondition(want, "")
		})
	}
}

func TestConditionMessageNamesATruncatedOrUnreadableResult(t *testing.T) {
	for _, tc := range []struct {
		code    int32
		message string
		want    crds.TaskRunReason
	}{
		{0, `[{"key":"digest","value":"000`, crds.TaskRunReasonResultLargerThanAllowedLimit},
		{0, `tknz:AAA`, crds.TaskRunReasonResultLargerThanAllowedLimit},
		{1, `[{"key":"TooLarge","value":"\"digest\" has 5000 bytes","type":3}]`, crds.TaskRunReasonResultLargerThanAllowedLimit},
		{1, `[{"key":"ResultError","value":"result \"digest\" cannot be read","type":3}]`, crds.TaskRunReasonStepFailed},
	} {
		c := newCluster(t, oneStep+"    results: [{name: digest}]\n")
		c.settle(nil)
		c.report(endedWithMessage(tc.code, tc.message))
		c.wantCondition(tc.want, `"digest"`)
	}
}

func TestSidecarFailureIsReportedOnlyIfAStepAlsoFails(t *testing.T) {
	for code, want := range []crds.TaskRunReason{crds.TaskRunReasonSuccessful, crds.TaskRunReasonSidecarFailed} {
		c := newCluster(t, withProbedSidecar)
		c.settle(nil)
		c.report(ended(int32(code)),
			corev1.ContainerStatus{Name: "sidecar-db", State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 3}}})
		c.wantCondition(want, "")
	}
}

func TestRunStartedByTheFirstMillraceReleaseCompletesAfterUpgrade(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneStep+string(must(os.ReadFile("testdata/first-release-status.yaml"))))
		pod := &corev1.Pod{}
		check(yaml.UnmarshalStrict(must(os.ReadFile("testdata/first-release-pod.yaml")), pod))
		pod.Name = layout.PodName(c.server.run)
		c.server.setPod(pod)
		for _, status := range []corev1.PodStatus{running(), ended(0)} {
			status.Phase, status.ContainerStatuses[0].Name = corev1.PodRunning, "step-ask"
			status.InitContainerStatuses = []corev1.ContainerStatus{{Name: "sidecar-database", State: running().ContainerStatuses[0].State}}
			c.report(status)
		}
		c.wantCondition(crds.TaskRunReasonSuccessful, "")
		if len(c.server.run.Status.Sidecars) != 1 || slices.ContainsFunc(c.server.Calls, func(call string) bool { return call != "patch taskrun/status" }) {
			t.Errorf("want one sidecar and only status writes, got %+v", c.server.Calls)
		}
	})
}

// The kubelet keeps the phase Pending if the containers exit between two relists.
func TestRunCompletesWhileItsPodIsStillPending(t *testing.T) {
	const started = `[{"key":"StartedAt","value":"2000-01-01T00:00:00.000Z","type":3}]`
	pulling := corev1.ContainerStatus{Name: "sidecar-db", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ContainerCreating"}}}
	for name, tc := range map[string]struct {
		status corev1.PodStatus
		others []corev1.ContainerStatus
		want   crds.TaskRunReason
	}{
		"step succeeded":          {endedWithMessage(0, started), nil, crds.TaskRunReasonSuccessful},
		"step may be evicted":     {endedWithMessage(143, started), nil, crds.TaskRunReasonRunning},
		"step trapped a signal":   {endedWithMessage(0, `[{"key":"Signalled","value":"true","type":3}]`), nil, crds.TaskRunReasonRunning},
		"sidecar has not started": {endedWithMessage(0, started), []corev1.ContainerStatus{pulling}, crds.TaskRunReasonRunning},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, oneStep)
			c.settle(nil)
			tc.status.Phase = corev1.PodPending
			c.report(tc.status, tc.others...)
			c.wantCondition(tc.want, "")
			if phase := c.pod().Status.Phase; phase != corev1.PodPending {
				t.Errorf("the pod was stopped: phase %s", phase)
			}
		})
	}
}

func TestPodWithoutSidecarsIsCreatedReady(t *testing.T) {
	c := newCluster(t, oneStep)
	c.rec.deps.SidecarPolicyInstalled = func() bool { return true }
	c.settle(nil)
	c.report(running())
	c.report(ended(0))
	if want := []string{"patch taskrun/status", "create pod", "patch taskrun/status", "patch taskrun/status"}; !slices.Equal(c.server.Calls, want) {
		t.Errorf("calls: %q, want %q", c.server.Calls, want)
	}
}

func TestStepsWaitForAnInjectedSidecarDetectedByTheAdmissionPolicy(t *testing.T) {
	c := newCluster(t, oneStep)
	c.rec.deps.SidecarPolicyInstalled = func() bool { return true }
	c.server.inject = []corev1.Container{{Name: "proxy"}}
	c.server.admit = func(pod *corev1.Pod) error {
		if pod.Annotations[crds.AnnotationNoSidecars] != "true" {
			return nil
		}
		return apierrors.NewBadRequest("ValidatingAdmissionPolicy 'millrace-sidecars' with binding 'millrace-sidecars' denied request")
	}
	c.settle(nil)
	if creates := c.countCalls("create pod"); creates != 2 || !status.UsesImageVolume(c.pod()) {
		t.Errorf("want a pod with an image volume after 2 creates, got %d creates and %+v", creates, c.pod().Spec.Volumes)
	}
	for _, ready := range []bool{false, true} {
		c.report(running(), corev1.ContainerStatus{Name: "proxy", Ready: ready})
		if got := c.pod().Annotations[layout.AnnotationReady] != ""; got != ready {
			t.Errorf("sidecar ready: %t, pod marked ready: %t", ready, got)
		}
	}
}
