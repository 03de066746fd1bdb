package taskrun

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/plan"
)

const embeddedStep = "taskSpec: {steps: [{name: a, image: busybox, script: exit 0}]}"

// retryCluster returns a cluster with a new TaskRun that has two retries and a timeout of 5 s.
func retryCluster(t *testing.T, annotations, task string) *cluster {
	t.Helper()
	return newCluster(t, fmt.Sprintf("metadata: {name: run, annotations: {%s}}\nspec: {retries: 2, timeout: 5s, %s}", annotations, task))
}

// reconcileAfter advances the clock, reconciles until the run stops changing, and returns the
// requeue delay.
func (c *cluster) reconcileAfter(d time.Duration) time.Duration {
	c.t.Helper()
	time.Sleep(d)
	for range 10 {
		before := c.server.run.ResourceVersion
		if result := must(c.rec.Reconcile(c.t.Context(), c.key())); c.server.run.ResourceVersion == before {
			return result.RequeueAfter
		}
	}
	c.t.Fatal("the run keeps changing")
	return 0
}

// awaitFirstFailure reconciles until the first attempt fails, and returns the time of the failure plus backoff.
func (c *cluster) awaitFirstFailure(backoff time.Duration) string {
	for wait := c.reconcileAfter(0); len(c.server.run.Status.RetriesStatus) == 0 && !c.server.run.IsDone() && wait > 0; {
		wait = c.reconcileAfter(wait)
	}
	return time.Now().Add(backoff).UTC().Format(time.RFC3339)
}

// wantAttempt checks the number of retries so far, the reason and the end of the message.
func (c *cluster) wantAttempt(retries int, reason crds.TaskRunReason, messageEnd string) {
	c.t.Helper()
	got := c.server.run.Succeeded()
	if n := len(c.server.run.Status.RetriesStatus); n != retries || got.Reason != string(reason) || !strings.HasSuffix(got.Message, messageEnd) {
		c.t.Errorf("got %d retries, %s: %s\nwant %d retries, %s: ...%s", n, got.Reason, got.Message, retries, reason, messageEnd)
	}
}

func stoppedByKubelet(reason string) corev1.PodStatus {
	s := ended(255)
	s.Reason = reason
	s.Conditions = []corev1.PodCondition{{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue, Reason: corev1.PodReasonTerminationByKubelet}}
	return s
}

// Guarantee 3 of package controls: a failure is retried only if millrace.dev/retry-on lists its reason or exit code.
func TestOnlyFailuresListedInRetryOnAreRetried(t *testing.T) {
	report := func(s corev1.PodStatus) func(*cluster) { return func(c *cluster) { c.kubelet(s) } }
	timeOut := func(*cluster) { time.Sleep(5 * time.Second) }
	vanish := func(c *cluster) { clear(c.server.pods) }
	drain := func(c *cluster) {
		c.pod().DeletionTimestamp = new(metav1.Now())
		c.kubelet(signalled())
	}
	oom := ended(137)
	oom.ContainerStatuses[0].State.Terminated.Reason = "OOMKilled"
	const ignored = ", pipeline.tekton.dev/pipeline-task-on-error: continue"
	for name, test := range map[string]struct {
		retryOn  string
		fail     func(*cluster)
		reason   crds.TaskRunReason
		unlisted string // empty if the attempt is retried
	}{
		"listed exit code":       {`"PodEvicted, 75"`, report(ended(75)), "StepFailed", ""},
		"other exit code":        {`"PodEvicted, 75"`, report(ended(1)), "StepFailed", "StepFailed or exit code 1"},
		"any exit code":          {"StepFailed", report(ended(1)), "StepFailed", ""},
		"OOM":                    {"StepOOM", report(oom), "StepOOM", ""},
		"OOM is no eviction":     {"PodEvicted", report(oom), "StepOOM", "StepOOM or exit code 137"},
		"node pressure":          {"PodEvicted", report(stoppedByKubelet("Evicted")), "PodEvicted", ""},
		"node shutdown":          {"PodEvicted", report(stoppedByKubelet("Terminated")), "StepFailed", ""},
		"kubelet preemption":     {"PodEvicted", report(stoppedByKubelet("Preempting")), "StepFailed", ""},
		"drain":                  {"PodEvicted", drain, "PodDeleted", ""},
		"pod gone":               {"PodEvicted", vanish, "PodDeleted", ""},
		"only deletions":         {"PodDeleted", report(stoppedByKubelet("Evicted")), "PodEvicted", "PodEvicted"},
		"drain has no exit code": {`"255"`, drain, "PodDeleted", "PodDeleted or PodEvicted"},
		"timeout":                {"TaskRunTimeout", timeOut, "TaskRunTimeout", ""},
		"timeout is not exit 1":  {`"1"`, timeOut, "TaskRunTimeout", "TaskRunTimeout"},
		"ignored, listed":        {"StepOOM" + ignored, report(oom), "FailureIgnored", ""},
		"ignored, not listed":    {"PodEvicted" + ignored, report(ended(1)), "FailureIgnored", "StepFailed or exit code 1"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := retryCluster(t, "millrace.dev/retry-on: "+test.retryOn, embeddedStep)
				c.reconcileAfter(0)
				c.kubelet(running())
				c.reconcileAfter(0)
				test.fail(c)
				c.reconcileAfter(0)
				if test.unlisted != "" {
					c.wantAttempt(0, test.reason, "; not retried: millrace.dev/retry-on does not list "+test.unlisted)
					return
				}
				c.wantAttempt(1, crds.TaskRunReasonPending, "Pending")
				if attempts := c.server.run.Status.RetriesStatus; len(attempts) != 1 ||
					attempts[0].Conditions[0].Reason != string(test.reason) || c.pod() == nil {
					t.Errorf("attempts %+v, want %s and a new pod", attempts, test.reason)
				}
			})
		})
	}
}

func TestRunWithAKilledStepWaitsToSeeWhetherThePodWasEvicted(t *testing.T) {
	for _, evicted := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, "metadata: {name: run, annotations: {millrace.dev/retry-on: PodEvicted}}\nspec: {retries: 1, "+embeddedStep+"}")
			c.reconcileAfter(0)
			killed := running()
			killed.ContainerStatuses[0].State = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 137, FinishedAt: metav1.Now()}}
			c.kubelet(killed)
			if wait := c.reconcileAfter(0); wait != 40*time.Second || c.server.run.IsDone() {
				t.Fatalf("requeued after %v with %+v", wait, c.server.run.Succeeded())
			}
			if evicted {
				c.kubelet(stoppedByKubelet("Evicted"))
				c.reconcileAfter(time.Second)
				c.wantAttempt(1, crds.TaskRunReasonPending, "Pending")
			} else {
				c.reconcileAfter(40 * time.Second)
				c.wantAttempt(0, crds.TaskRunReasonStepFailed, "StepFailed or exit code 137")
			}
		})
	}
}

// backingOff returns a cluster whose run failed at 00:00:00 and has a backoff of 10 s.
func backingOff(t *testing.T) *cluster {
	t.Helper()
	c := retryCluster(t, "millrace.dev/retry-backoff: 10s", embeddedStep)
	c.reconcileAfter(0)
	c.kubelet(ended(1))
	c.reconcileAfter(0)
	return c
}

// Guarantee 3 of package controls: the backoff doubles, survives restarts, and does not count against the timeout.
func TestRetryBackoffDoublesAndSurvivesRestarts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := backingOff(t)
		for i, retry := range []struct {
			delay time.Duration
			at    string
		}{{10 * time.Second, "00:00:10"}, {20 * time.Second, "00:00:34"}} {
			version := c.server.run.ResourceVersion
			c.restart()
			if wait := c.reconcileAfter(retry.delay - time.Second); wait != time.Second ||
				len(c.server.pods) != i+1 || c.server.run.ResourceVersion != version {
				t.Fatalf("retry %d: requeued after %v with status %+v", i+1, wait, c.server.run.Status)
			}
			c.wantAttempt(i, crds.TaskRunReasonToBeRetried,
				fmt.Sprintf(`"step-a" exited with code 1: Completed; retry %d of 2 starts at 2000-01-01T%sZ`, i+1, retry.at))
			if c.reconcileAfter(time.Second); c.pod() == nil || !c.server.run.Status.StartTime.Time.Equal(time.Now()) {
				t.Fatalf("retry %d has not started: %+v", i+1, c.server.run.Status)
			}
			c.reconcileAfter(4 * time.Second)
			c.kubelet(ended(1))
			c.reconcileAfter(0)
		}
		c.wantAttempt(2, crds.TaskRunReasonStepFailed, "exited with code 1: Completed")
	})
}

func TestCancellationAndAnnotationChangesApplyDuringTheBackoff(t *testing.T) {
	const backoff = `{"metadata":{"annotations":{"millrace.dev/retry-backoff":%q}}}`
	for patch, want := range map[string]struct {
		retries int
		reason  crds.TaskRunReason
		message string
	}{
		`{"spec":{"status":"TaskRunCancelled"}}`: {0, crds.TaskRunReasonCancelled, "retry 1 of 2 starts at 2000-01-01T00:00:10Z"},
		fmt.Sprintf(backoff, "1m"):               {0, crds.TaskRunReasonToBeRetried, "Completed; retry 1 of 2 starts at 2000-01-01T00:01:00Z"},
		fmt.Sprintf(backoff, "0s"):               {1, crds.TaskRunReasonPending, "Pending"},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := backingOff(t)
			c.server.userPatch([]byte(patch))
			c.reconcileAfter(0)
			c.wantAttempt(want.retries, want.reason, want.message)
			if pods := len(c.server.pods); pods != want.retries+1 {
				t.Errorf("%s: %d pods", patch, pods)
			}
		})
	}
}

func TestQueueingInAConcurrencyGroupDoesNotShortenTheRetryBackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := observation{Observation: plan.Observation{Run: backingOff(t).server.run, GroupWait: &plan.GroupWait{Message: "queued"}}}
		if p := makePlan(o, time.Now(), Config{}); len(p.Actions) > 0 || p.Requeue != 10*time.Second {
			t.Error(p)
		}
	})
}

const taskWithPolicy = `
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: task, annotations: {millrace.dev/retry-on: %q, millrace.dev/retry-backoff: 10s}}
spec: {steps: [%s]}`

func (c *cluster) addTask(retryOn, step string) {
	c.server.tasks["task"] = &crds.Task{}
	check(yaml.UnmarshalStrict(fmt.Appendf(nil, taskWithPolicy, retryOn, step), c.server.tasks["task"]))
}

func TestTaskRunOverridesOneRetryAnnotationOfItsTaskAndInheritsTheOther(t *testing.T) {
	const step = "{name: a, image: busybox, script: exit 0}"
	for _, ref := range []string{"{name: task}", "{resolver: git}"} {
		synctest.Test(t, func(t *testing.T) {
			c := retryCluster(t, "millrace.dev/retry-backoff: 3s", "taskRef: "+ref)
			c.rec.config.Resolver = func(string) bool { return true }
			c.addTask("75", step)
			if c.reconcileAfter(0); c.server.request != nil {
				c.server.request.Status.Data = base64.StdEncoding.EncodeToString(fmt.Appendf(nil, taskWithPolicy, "75", step))
				c.server.request.Status.Conditions.Set(crds.Condition{Type: crds.ConditionSucceeded, Status: corev1.ConditionTrue}, time.Now())
				c.reconcileAfter(0)
			}
			clear(c.server.tasks)
			c.kubelet(ended(75))
			c.reconcileAfter(0)
			c.wantAttempt(0, crds.TaskRunReasonToBeRetried, "starts at 2000-01-01T00:00:03Z")
			c.reconcileAfter(3 * time.Second)
			c.kubelet(ended(1))
			c.reconcileAfter(0)
			c.wantAttempt(1, crds.TaskRunReasonStepFailed, "does not list StepFailed or exit code 1")
		})
	}
}

func TestRetryAnnotationsAlsoApplyToFailuresBeforePodCreation(t *testing.T) {
	const step, inTenSeconds = "{name: a, image: busybox, script: exit 0}", "retry 1 of 2 starts at TIME"
	for name, test := range map[string]struct {
		retryOn, step string
		retries       int
		reason        crds.TaskRunReason
		message       string
	}{
		"rejected pod":             {"PodCreationFailed", step, 1, "ToBeRetried", inTenSeconds},
		"rejected pod, not listed": {"PodEvicted", step, 0, "PodCreationFailed", "does not list PodCreationFailed"},
		"missing StepAction":       {"TaskRunResolutionFailed", "{ref: {name: missing}}", 1, "ToBeRetried", inTenSeconds},
		"rejected resolution":      {"TaskRunResolutionFailed", "{ref: {resolver: git}}", 1, "ToBeRetried", inTenSeconds},
		"invalid policy, ignored":  {"Evicted", step, 1, "ToBeRetried", inTenSeconds},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := retryCluster(t, "", "taskRef: {name: task}")
				c.rec.config.Resolver = func(string) bool { return true }
				c.addTask(test.retryOn, test.step)
				c.server.createErr = statusError(http.StatusBadRequest, metav1.StatusReasonBadRequest, "rejected")
				at := c.awaitFirstFailure(10 * time.Second)
				clear(c.server.tasks)
				c.restart()
				c.reconcileAfter(8 * time.Second)
				c.wantAttempt(test.retries, test.reason, strings.Replace(test.message, "TIME", at, 1))
			})
		})
	}
}

func TestRetryFindsATaskCreatedDuringTheBackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := retryCluster(t, "millrace.dev/retry-on: TaskRunResolutionFailed, millrace.dev/retry-backoff: 1m", "taskRef: {name: task}")
		at := c.awaitFirstFailure(time.Minute)
		c.wantAttempt(1, crds.TaskRunReasonToBeRetried, "not found; retry 1 of 2 starts at "+at)
		c.addTask("75", "{name: a, image: busybox, script: exit 0}")
		if c.reconcileAfter(time.Minute); c.pod() == nil {
			t.Errorf("no pod: %+v", c.server.run.Succeeded())
		}
		c.wantAttempt(1, crds.TaskRunReasonPending, "Pending")
	})
}

func TestRetryBackoffAppliesToARunWithAPrestartedPod(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := prestartedCluster(t, oneStepSpec("", "", "retries: 1"), "value")
		c.reconcileAfter(0)
		c.server.userPatch([]byte(`{"metadata":{"annotations":{"millrace.dev/retry-on":"75","millrace.dev/retry-backoff":"10s"}}}`))
		c.kubelet(ended(75))
		wait := c.reconcileAfter(0)
		c.wantAttempt(0, crds.TaskRunReasonToBeRetried, "retry 1 of 1 starts at 2000-01-01T00:00:10Z")
		c.wantPodWrites("adopt pod")
		if c.reconcileAfter(wait); !slices.Contains(c.server.Calls, "create pod") {
			t.Errorf("calls after the backoff: %v", c.server.Calls)
		}
	})
}
