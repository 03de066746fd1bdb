package taskrun

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/reconcile"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/test/util/fakeapi"
)

// gate is a fake reconcile.Gate that records whether reads must bypass possibly stale caches.
type gate struct {
	openGate
	doubt bool
}

func (g *gate) Doubt(types.NamespacedName)        { g.doubt = true }
func (g *gate) InDoubt(types.NamespacedName) bool { return g.doubt }
func (g *gate) Clear(types.NamespacedName)        { g.doubt = false }

// A cluster is a fake API server and a restartable Reconciler. The test acts as the kubelet by setting the pod's status.
type cluster struct {
	t      *testing.T
	server *server
	gate   *gate
	rec    *Reconciler
	done   []Done
}

func newCluster(t *testing.T, run string) *cluster {
	t.Helper()
	var taskRun crds.TaskRun
	if err := yaml.UnmarshalStrict([]byte(run), &taskRun); err != nil {
		t.Fatal(err)
	}
	c := &cluster{t: t, server: newServer(&taskRun)}
	c.restart()
	return c
}

func (c *cluster) restart() {
	c.gate = &gate{}
	c.server.frozen = nil
	c.rec = New(Config{EntrypointImage: "entry"}, Parts{
		Caches: c.server.caches(),
		Client: c.server,
		Gate:   c.gate,
		Trace:  Trace{Done: func(d Done) { c.done = append(c.done, d) }},
	})
}

func (c *cluster) key() types.NamespacedName {
	return types.NamespacedName{Namespace: "default", Name: "run"}
}

// settle reconciles the run until a reconcile makes no API calls. After a reconcile error, settle calls crash(), if set, and retries.
func (c *cluster) settle(crash func()) {
	for range 50 {
		before := len(c.server.Calls)
		result, err := c.rec.Reconcile(context.Background(), c.key())
		c.server.frozen = nil // the caches catch up
		if err != nil {
			if reconcile.IsTerminal(err) {
				c.t.Fatalf("terminal error: %v", err)
			}
			if crash != nil {
				crash()
			}
			continue
		}
		if len(c.server.Calls) == before && !result.Requeue {
			if c.rec.runStates.getActiveState(c.key()).retryCreateAt.After(time.Now()) {
				time.Sleep(result.RequeueAfter) // wait out the backoff of a rejected create
				continue
			}
			return
		}
	}
	c.t.Fatal("the reconciler is still making API calls after 50 reconciles")
}

func (c *cluster) pod() *corev1.Pod { return c.server.pods[layout.PodName(c.server.run)] }

func (c *cluster) kubelet(status corev1.PodStatus) {
	if pod := c.pod(); pod != nil {
		pod.Status = status
		c.server.setPod(pod)
	}
}

func running() corev1.PodStatus {
	return corev1.PodStatus{Phase: corev1.PodRunning, ContainerStatuses: []corev1.ContainerStatus{{
		Name: "step-a", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}},
	}}}
}

func ended(code int32) corev1.PodStatus {
	phase := corev1.PodSucceeded
	if code != 0 {
		phase = corev1.PodFailed
	}
	return corev1.PodStatus{Phase: phase, ContainerStatuses: []corev1.ContainerStatus{{
		Name: "step-a", State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{
			ExitCode: code, Reason: "Completed", Message: `[{"key":"StartedAt","value":"2000-01-01T00:00:00.000Z","type":3}]`,
		}},
	}}}
}

func unpullable() corev1.PodStatus {
	return corev1.PodStatus{Phase: corev1.PodPending, ContainerStatuses: []corev1.ContainerStatus{{
		Name: "step-a", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}},
	}}}
}

const oneStep = `
metadata: {name: run}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox, script: exit 0}
`

const oneStepThat = `
metadata: {name: run}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox, script: %q}
`

// A scenario is a sequence of user and kubelet actions, with the expected outcome of the run.
type scenario struct {
	name     string
	play     func(c *cluster, settle func())
	status   corev1.ConditionStatus
	reason   crds.TaskRunReason
	podStays bool
	spec     string // default: oneStep
	pods     int    // default: 1
}

func scenarios() []scenario {
	return []scenario{{
		name: "success",
		play: func(c *cluster, settle func()) {
			settle()
			c.kubelet(running())
			settle()
			c.kubelet(ended(0))
			settle()
		},
		status: corev1.ConditionTrue, reason: crds.TaskRunReasonSuccessful, podStays: true,
	}, {
		name: "failure",
		play: func(c *cluster, settle func()) {
			settle()
			c.kubelet(ended(1))
			settle()
		},
		status: corev1.ConditionFalse, reason: crds.TaskRunReasonStepFailed, podStays: true,
	}, {
		name: "cancel",
		play: func(c *cluster, settle func()) {
			settle()
			c.kubelet(running())
			settle()
			c.server.userPatch([]byte(`{"spec":{"status":"TaskRunCancelled"}}`))
			settle()
		},
		status: corev1.ConditionFalse, reason: crds.TaskRunReasonCancelled,
	}, {
		name: "image that cannot be pulled",
		play: func(c *cluster, settle func()) {
			settle()
			c.kubelet(unpullable())
			settle()
		},
		status: corev1.ConditionFalse, reason: crds.TaskRunReasonImagePullFailed,
	}, {
		name: "the third attempt",
		spec: oneStep + "  retries: 2\n", pods: 3,
		play: func(c *cluster, settle func()) {
			settle()
			c.kubelet(ended(1))
			settle()
			c.kubelet(running())
			settle()
			c.kubelet(ended(1))
			settle()
			c.kubelet(ended(0))
			settle()
		},
		status: corev1.ConditionTrue, reason: crds.TaskRunReasonSuccessful, podStays: true,
	}, {
		name: "an attempt that takes too long",
		spec: oneStep + "  retries: 1\n  timeout: 10s\n", pods: 2,
		play: func(c *cluster, settle func()) {
			settle()
			c.kubelet(running())
			settle()
			time.Sleep(11 * time.Second)
			settle()
			c.kubelet(ended(0))
			settle()
		},
		status: corev1.ConditionTrue, reason: crds.TaskRunReasonSuccessful, podStays: true,
	}}
}

func (s scenario) cluster(t *testing.T) *cluster {
	t.Helper()
	if s.spec == "" {
		return newCluster(t, oneStep)
	}
	return newCluster(t, s.spec)
}

// Failing any single API call must not change the run's outcome, the number of pods created, or whether the pod is kept.
func TestTaskRunOutcomeIsUnchangedWhenAnySingleAPICallFails(t *testing.T) {
	faults := map[string]fakeapi.Fault{"lost request": fakeapi.LostRequest, "lost reply": fakeapi.LostReply,
		"conflict": fakeapi.Conflicted, "overload": fakeapi.Overloaded}
	for _, s := range scenarios() {
		calls := callsOf(t, s)
		for name, kind := range faults {
			for _, crash := range []bool{false, true} {
				for n := range calls {
					t.Run(fmt.Sprintf("%s/%s of call %d, crash %v", s.name, name, n, crash), func(t *testing.T) {
						synctest.Test(t, func(t *testing.T) { playWithFault(t, s, n, kind, crash) })
					})
				}
			}
		}
	}
}

func callsOf(t *testing.T, s scenario) (calls int) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		c := s.cluster(t)
		s.play(c, func() { c.settle(nil) })
		calls = len(c.server.Calls)
	})
	return calls
}

func playWithFault(t *testing.T, s scenario, n int, kind fakeapi.Fault, crash bool) {
	t.Helper()
	c := s.cluster(t)
	c.server.Faults[n] = kind
	c.server.OnFault = c.server.freeze // the caches become stale when the fault occurs
	settle := func() {
		var onError func()
		if crash {
			onError = c.restart
		}
		c.settle(onError)
	}
	s.play(c, settle)
	condition := c.server.run.Succeeded()
	if condition.Status != s.status || condition.Reason != string(s.reason) {
		t.Errorf("Succeeded is %s %s, want %s %s", condition.Status, condition.Reason, s.status, s.reason)
	}
	if pods := max(s.pods, 1); c.server.uids != pods || len(c.server.run.Status.RetriesStatus) != pods-1 {
		t.Errorf("got %d pods and %d entries in retriesStatus, want %d pods", c.server.uids, len(c.server.run.Status.RetriesStatus), pods)
	}
	if stays := c.pod() != nil; stays != s.podStays {
		t.Errorf("the pod stays: %v, want %v", stays, s.podStays)
	}
	if c.server.run.Status.CompletionTime == nil || c.server.run.Status.CompletionTime.Before(c.server.run.Status.StartTime) {
		t.Errorf("got startTime %v and completionTime %v, want them in order", c.server.run.Status.StartTime, c.server.run.Status.CompletionTime)
	}
}

// A one-step run needs one pod create, one patch that marks the pod ready, three status writes and no reads.
func TestSingleStepTaskRunNeedsFiveAPICalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneStep)
		scenarios()[0].play(c, func() { c.settle(nil) })
		if len(c.server.Calls) != 5 {
			t.Errorf("calls: %v", c.server.Calls)
		}
	})
}

func TestCompletedRunIsNotWrittenAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneStep)
		scenarios()[0].play(c, func() { c.settle(nil) })
		before, calls := string(c.server.raw), len(c.server.Calls)
		for _, change := range []func(){
			func() { c.kubelet(ended(1)) },
			func() { delete(c.server.pods, "run-pod") },
			func() { time.Sleep(100 * time.Hour) },
			c.restart,
		} {
			change()
			c.settle(nil)
		}
		if string(c.server.raw) != before || len(c.server.Calls) != calls {
			t.Errorf("calls after the end: %v", c.server.Calls[calls:])
		}
	})
}

// Status patches contain only changed fields, so fields written by a newer release are preserved.
func TestUnknownStatusFieldsSurvive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneStep)
		c.server.put(fakeapi.Merge(c.server.raw, []byte(`{"status":{"fromTheFuture":{"a":1}}}`)))
		scenarios()[0].play(c, func() { c.settle(nil) })
		var got struct {
			Status map[string]any `json:"status"`
		}
		check(json.Unmarshal(c.server.raw, &got))
		if got.Status["fromTheFuture"] == nil || got.Status["completionTime"] == nil {
			t.Errorf("status is %v", got.Status)
		}
	})
}

// Copying an embedded task into the status can exceed the object size limit. The run then fails with a message.
// If even the failed condition does not fit, the error is terminal and is not retried.
func TestRunFailsIfItsStatusExceedsTheObjectSizeLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, fmt.Sprintf(oneStepThat, strings.Repeat("x", 4000)))
		c.server.MaxBytes = len(c.server.raw) + 2000
		c.settle(nil)
		condition := c.server.run.Succeeded()
		if condition.Reason != string(crds.TaskRunReasonFailedValidation) || !strings.Contains(condition.Message, "request is too large") {
			t.Errorf("Succeeded is %+v", condition)
		}
		if c.server.uids != 0 || len(c.server.Calls) != 2 {
			t.Errorf("%d pods, calls %v", c.server.uids, c.server.Calls)
		}

		c = newCluster(t, oneStep)
		c.server.MaxBytes = len(c.server.raw)
		if _, err := c.rec.Reconcile(context.Background(), c.key()); !reconcile.IsTerminal(err) || c.gate.doubt {
			t.Errorf("got %v and untrusted caches = %v, want a terminal error and false", err, c.gate.doubt)
		}
	})
}

// A run that cannot be decoded fails validation with a single status write.
func TestUndecodableRunFailsValidation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneStep)
		c.server.put([]byte(`{"metadata":{"name":"run","namespace":"default","uid":"u"},"spec":{"taskSpec":{"steps":"none"}}}`))
		c.reconcile()
		body := must(json.Marshal(c.server.Bodies[0]))
		var got struct {
			Status struct{ Conditions []crds.Condition }
		}
		check(json.Unmarshal(body, &got))
		if len(got.Status.Conditions) != 1 || got.Status.Conditions[0].Reason != string(crds.TaskRunReasonFailedValidation) {
			t.Errorf("patch is %s", body)
		}
		c.settle(nil)
		if len(c.server.Calls) != 1 {
			t.Errorf("written again: %v", c.server.Calls[1:])
		}
	})
}

func TestNoAPICallsForDeletedTerminatingOrUnmanagedTaskRuns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for name, change := range map[string]func(c *cluster){
			"gone": func(c *cluster) { c.server.removeRun() },
			"deleting": func(c *cluster) {
				now := metav1.Now()
				c.server.run.DeletionTimestamp = &now
				c.server.store(c.server.run)
			},
			"managed by another controller": func(c *cluster) {
				other := "kueue"
				c.server.run.Spec.ManagedBy = &other
				c.server.store(c.server.run)
			},
		} {
			c := newCluster(t, oneStep)
			change(c)
			if result, err := c.rec.Reconcile(context.Background(), c.key()); err != nil || result != (reconcile.Result{}) || len(c.server.Calls) > 0 {
				t.Errorf("%s: %v %v %v", name, result, err, c.server.Calls)
			}
		}
	})
}

func TestCompletionHookReceivesTheRunsOutcomeAndDuration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneStep)
		c.settle(nil)
		time.Sleep(5 * time.Second)
		c.report(ended(1))
		want := Done{Key: c.key(), Status: corev1.ConditionFalse, Reason: "StepFailed", Duration: 5 * time.Second}
		if len(c.done) != 1 || c.done[0] != want {
			t.Errorf("got %+v, want %+v", c.done, want)
		}
	})
}

// Reconcile returns the error of a failed read, so the workqueue retries the key.
func TestReadErrorsAreRetried(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneStep)
		c.gate.doubt = true
		c.server.Faults[0] = fakeapi.LostRequest
		_, err := c.rec.Reconcile(context.Background(), c.key())
		if !errors.Is(err, fakeapi.ErrLost) || !c.gate.doubt {
			t.Errorf("got %v and untrusted caches = %v, want ErrLost and true", err, c.gate.doubt)
		}
	})
}

// When the outcome of a write is unknown, the next reconcile reads the run and the pod from the API server.
func TestReconcileAfterALostWriteResponseBypassesTheCaches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneStep)
		c.server.Faults[0] = fakeapi.LostReply
		c.server.OnFault = c.server.freeze
		if _, err := c.rec.Reconcile(context.Background(), c.key()); !errors.Is(err, fakeapi.ErrLost) {
			t.Fatal(err)
		}
		c.reconcile()
		verbs := c.server.Calls
		want := []string{"patch taskrun/status", "get taskrun", "get pod", "create pod", "mark pod ready"}
		if !slices.Equal(verbs, want) || c.gate.doubt {
			t.Errorf("got calls %v, want %v; caches still untrusted: %v", verbs, want, c.gate.doubt)
		}
	})
}

// If the results make the status too large to store, the reconciler drops them and fails the run instead of retrying the write.
func TestOversizedResultsFailTheRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "metadata: {name: run}\nspec: {taskSpec: {results: [{name: r}], steps: [{name: a, image: x, script: x}]}}\n")
		c.settle(nil)
		c.report(running())
		c.server.MaxBytes = len(c.server.raw) + 2000
		status := ended(0)
		status.ContainerStatuses[0].State.Terminated.Message = `[{"key":"r","value":"` + strings.Repeat("x",
			3000) + `","type":1},{"key":"StartedAt","value":"2000-01-01T00:00:00.000Z","type":3}]`
		c.report(status)
		condition := c.server.run.Succeeded()
		if condition.Reason != string(crds.TaskRunReasonResultLargerThanAllowedLimit) || len(c.server.run.Status.Results) != 0 {
			t.Errorf("ends with %+v", condition)
		}
	})
}

// The pod started and was deleted. After a controller restart, a stale cached TaskRun may not show that start. A new pod would repeat the steps.
func TestStaleCachedRunCreatesNoPod(t *testing.T) {
	for name, gone := range map[string]bool{"its pod was deleted": false, "the run was deleted": true} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, oneStep)
			c.settle(nil)
			c.server.freeze()
			old := c.server.frozen
			c.server.frozen = nil
			c.report(running())
			clear(c.server.pods)
			clear(old.pods)
			if gone {
				c.server.removeRun()
			}
			c.restart()
			c.server.frozen = old
			_, err := c.rec.Reconcile(context.Background(), c.key())
			if err != nil || len(c.server.pods) != 0 {
				t.Errorf("%s: %d pods, %v", name, len(c.server.pods), err)
			}
			if !gone && c.server.run.Succeeded().Reason != string(crds.TaskRunReasonPodDeleted) {
				t.Errorf("%s: %+v", name, c.server.run.Succeeded())
			}
		})
	}
}

// The status write that records the running step is lost, and then the pod is deleted. The pod must not be recreated.
func TestStartedPodIsNotRecreatedAfterALostStatusWrite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneStep)
		c.settle(nil)
		c.kubelet(running())
		c.server.Faults[len(c.server.Calls)] = fakeapi.LostRequest
		if _, err := c.rec.Reconcile(context.Background(), c.key()); err == nil {
			t.Fatal("the write was not lost")
		}
		clear(c.server.pods)
		c.settle(nil)
		if reason := c.server.run.Succeeded().Reason; reason != string(crds.TaskRunReasonPodDeleted) || len(c.server.pods) != 0 {
			t.Errorf("%s, with %d pods", reason, len(c.server.pods))
		}
		c.settle(nil)
		if n := c.rec.runStates.count(isActive); n != 0 {
			t.Errorf("%d completed runs are still tracked, want 0", n)
		}
	})
}

// The pod starts and is deleted while the run is in the workqueue, so only the delete event shows that its step started.
func TestPodDeletedBetweenReconcilesIsNotRecreated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneStep)
		c.settle(nil)
		c.kubelet(running())
		last := c.pod()
		clear(c.server.pods)
		c.rec.PodGone(last, true)
		c.settle(nil)
		if reason := c.server.run.Succeeded().Reason; reason != string(crds.TaskRunReasonPodDeleted) || len(c.server.pods) != 0 {
			t.Errorf("%s, with %d pods", reason, len(c.server.pods))
		}
		c.rec.PodGone(last, true) // a late delete event for a completed run must not leak state
		c.settle(nil)
		if n := c.rec.runStates.count(isActive); n != 0 {
			t.Errorf("%d completed runs are still tracked, want 0", n)
		}
	})
}

// The watch handler frees the record of the pod's start after the reconcile has read the run, and before it plans.
func TestStartedPodIsNotRecreatedIfItsRunIsDeletedDuringAReconcile(t *testing.T) {
	for name, forget := range map[string]func(*cluster, types.NamespacedName, types.UID){
		"Forget":   func(c *cluster, key types.NamespacedName, uid types.UID) { c.rec.Forget(key, uid) },
		"RunEnded": func(c *cluster, key types.NamespacedName, _ types.UID) { c.rec.RunEnded(key) },
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, oneStep)
			c.settle(nil)
			c.kubelet(running())
			c.rec.PodGone(deletePod(c), true)
			key, uid := c.key(), c.server.run.UID
			c.rec.deps.Gate.Doubt(key)
			c.server.Calls = nil
			c.server.Faults[1] = fakeapi.Delayed
			c.server.OnFault = func() {
				c.server.removeRun()
				forget(c, key, uid)
			}
			must(c.rec.Reconcile(t.Context(), key))
			must(c.rec.Reconcile(t.Context(), key))
			if want := []string{"get taskrun", "get pod"}; !slices.Equal(c.server.Calls, want) {
				t.Errorf("calls = %q, want %q", c.server.Calls, want)
			}
			if n := len(c.rec.runStates.records); n != 0 {
				t.Errorf("%d deleted runs are still tracked, want 0", n)
			}
		})
	}
}

// The pod cache is stalled, so only the read after a rejected create shows that the pod has started.
func TestPodSeenRunningAfterARejectedCreateIsNotRecreated(t *testing.T) {
	for name, rejection := range map[string]error{"already exists": nil, "over quota": statusError(0, metav1.StatusReasonForbidden, "exceeded quota")} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, oneStep)
			c.settle(nil)
			c.kubelet(running())
			pod := deletePod(c)
			c.restart()
			c.server.freeze()
			c.server.setPod(pod)
			c.server.Calls, c.server.createErr = nil, rejection
			c.server.Faults[3] = fakeapi.LostRequest
			_, err := c.rec.Reconcile(t.Context(), c.key())
			if want := []string{"get taskrun", "create pod", "get pod", "patch taskrun/status"}; err == nil || !slices.Equal(c.server.Calls, want) {
				t.Fatalf("calls = %q, want %q with the last one lost: %v", c.server.Calls, want, err)
			}
			deletePod(c)
			c.server.frozen, c.server.createErr = nil, nil
			c.settle(nil)
			if reason := c.server.run.Succeeded().Reason; reason != string(crds.TaskRunReasonPodDeleted) || len(c.server.pods) != 0 {
				t.Errorf("%s, with %d pods", reason, len(c.server.pods))
			}
		})
	}
}

// A deleted run with the same name left a ResolutionRequest behind. The new run reports the name conflict until the old request is deleted.
func TestRunWaitsWhileADeletedRunsResolutionRequestHasTheSameName(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "metadata: {name: run, namespace: default, uid: uid-1}\nspec: {taskRef: {resolver: git, params: [{name: url, value: x}]}}")
		c.rec.config.Resolver = func(string) bool { return true }
		c.reconcile()
		c.server.request.OwnerReferences = nil
		time.Sleep(time.Minute)
		result, err := c.rec.Reconcile(t.Context(), c.key())
		if err != nil || result.RequeueAfter < 10*time.Second {
			t.Errorf("after a minute: %+v, %v", result, err)
		}
		if message := c.server.run.Succeeded().Message; !strings.Contains(message, "still being deleted") {
			t.Errorf("the run reports %q", message)
		}
		c.server.request = nil
		if _, err := c.rec.Reconcile(t.Context(), c.key()); err != nil || c.server.request == nil {
			t.Errorf("%v, after %v", err, c.server.Calls)
		}
	})
}

func TestRejectedResolutionRequestIsRetriedWithoutStatusWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "metadata: {name: run, namespace: default, uid: uid-1}\nspec: {taskRef: {resolver: git, params: [{name: url, value: x}]}}")
		c.rec.config.Resolver = func(string) bool { return true }
		c.server.createErr = statusError(403, "Forbidden", "unable to create new content in namespace default because it is being terminated")
		reconcileLater := func() string {
			time.Sleep(10 * time.Second)
			c.server.Calls = nil
			must(c.rec.Reconcile(t.Context(), c.key()))
			return verbs(c.server.Calls)
		}
		reconcileLater()
		reconcileLater()
		if got, want := reconcileLater(), "get resolutionrequest, create resolutionrequest"; got != want {
			t.Errorf("calls of a retry: %s, want %s", got, want)
		}
		c.server.createErr = nil
		reconcileLater()
		reconcileLater()
		if got := c.server.run.Succeeded().Reason; got != "ResolvingTaskRef" {
			t.Errorf("reason after the create succeeded: %s", got)
		}
	})
}

// A run times out while the TaskRun cache is stale. The first reconcile detects the newer version and keeps the pod.
// The second reconcile bypasses the cache, deletes the pod and fails the run.
func TestRunIsRereadBeforeItsPodIsDeleted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneStep+"  timeout: 10s\n")
		c.settle(nil)
		c.report(running())
		c.server.freeze()
		c.server.put(fakeapi.Merge(c.server.raw, []byte(`{"metadata":{"annotations":{"a":"b"}}}`)))
		time.Sleep(11 * time.Second)
		if result := c.reconcile(); !result.Requeue || c.pod() == nil || !c.gate.doubt {
			t.Fatalf("%+v, caches untrusted: %t, the pod is there: %t", result, c.gate.doubt, c.pod() != nil)
		}
		c.reconcile()
		if reason := c.server.run.Succeeded().Reason; reason != string(crds.TaskRunReasonTimedOut) || c.pod() != nil {
			t.Errorf("the run is %s, the pod is there: %t", reason, c.pod() != nil)
		}
	})
}

// The cached pod failed to mount the entrypoint's image volume. The fallback to an init container affects
// other runs too, so it happens only if the API server still shows the failure.
func TestInitContainerFallbackHappensOnlyIfTheLivePodShowsAnImageVolumeError(t *testing.T) {
	trouble := corev1.PodStatus{Phase: corev1.PodPending, ContainerStatuses: []corev1.ContainerStatus{{
		Name: "step-a", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CreateContainerError", Message: "no such device"}},
	}}}
	for name, tc := range map[string]struct {
		happens func(c *cluster)
		mode    Mode
		stays   bool
	}{
		"pod has started":  {func(c *cluster) { c.kubelet(running()) }, ModeImageVolume, true},
		"pod was deleted":  {func(c *cluster) { clear(c.server.pods) }, ModeImageVolume, false},
		"pod is unchanged": {func(*cluster) {}, ModeInitContainer, false},
		"pod failed again": {func(c *cluster) { c.kubelet(trouble) }, ModeInitContainer, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, oneStep)
				c.settle(nil)
				c.kubelet(trouble)
				c.server.freeze()
				tc.happens(c)
				c.reconcile()
				if mode, _ := c.rec.modeSelector.selectMode(ModeAuto, "default", time.Now()); mode != tc.mode || (c.pod() != nil) != tc.stays {
					t.Errorf("new pods get the entrypoint by %s, the pod stays: %t", mode, c.pod() != nil)
				}
			})
		})
	}
}
