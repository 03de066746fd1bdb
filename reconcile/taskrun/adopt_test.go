package taskrun

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/variables"
	"millrace/test/util/fakeapi"
)

func (s *server) checkPodPreconditions(name string, uid types.UID, version string) error {
	switch pod := s.pods[name]; {
	case pod == nil:
		return notFound("pods", name)
	case pod.UID != uid || pod.ResourceVersion != version:
		return fakeapi.Conflict("pods", name)
	default:
		return nil
	}
}

func (s *server) AdoptPod(_ context.Context, key types.NamespacedName, patch []byte) (*corev1.Pod, error) {
	done, err := s.Begin("adopt pod", nil)
	if !done {
		return nil, err
	}
	if err := s.checkPodPreconditions(key.Name, fakeapi.Metadata(patch).UID, fakeapi.Metadata(patch).ResourceVersion); err != nil {
		return nil, err
	}
	pod := &corev1.Pod{}
	check(json.Unmarshal(fakeapi.Merge(must(json.Marshal(s.pods[key.Name])), patch), pod))
	s.setPod(pod)
	return pod.DeepCopy(), err
}

func (s *server) DiscardPod(_ context.Context, key types.NamespacedName, uid types.UID, version string) error {
	done, err := s.Begin("discard pod", nil)
	if !done {
		return err
	}
	if err := s.checkPodPreconditions(key.Name, uid, version); err != nil {
		return err
	}
	if pod := s.pods[key.Name]; len(pod.Finalizers) > 0 {
		pod.DeletionTimestamp, pod.DeletionGracePeriodSeconds = new(metav1.Now()), new(int64(0))
		s.setPod(pod)
	} else {
		delete(s.pods, key.Name)
	}
	return err
}

const waitingPodUID = "pod-uid-1"

var resultInArgsAndEnv = oneStepSpec(`args: ["$(params.r)"], env: [{name: A, value: "a=$(params.r)"}]`, "", "timeout: 100s")

// prestartedCluster returns a cluster with a new TaskRun and a pod that was prestarted for it a minute ago.
func prestartedCluster(t *testing.T, spec, result string, configure ...func(*Config)) *cluster {
	t.Helper()
	c := &cluster{t: t, server: newServer(childRun(t, spec, result))}
	c.restart()
	for _, change := range configure {
		change(&c.rec.config)
	}
	pod := must(c.rec.WaitingPod(t.Context(), childRun(t, spec, variables.Pending)))
	pod.OwnerReferences = parentOwner("parent-uid")
	must(c.server.CreatePod(t.Context(), pod))
	c.pod().CreationTimestamp.Time = c.pod().CreationTimestamp.Add(-time.Minute)
	status := running()
	status.ContainerStatuses[0].State.Running.StartedAt = c.pod().CreationTimestamp
	c.kubelet(status)
	c.server.Calls = nil
	return c
}

// podWrites returns the calls that created, changed or deleted a pod.
func (c *cluster) podWrites() string {
	return strings.Join(slices.DeleteFunc(slices.Clone(c.server.Calls), func(call string) bool {
		return !strings.HasSuffix(call, " pod") || call == "get pod"
	}), ", ")
}

func (c *cluster) wantPodWrites(want string) {
	c.t.Helper()
	if got := c.podWrites(); got != want {
		c.t.Errorf("got pod writes %q, want %q; all calls: %q", got, want, c.server.Calls)
	}
}

func (c *cluster) wantReason(want crds.TaskRunReason) {
	c.t.Helper()
	if got := c.server.run.Succeeded(); got.Reason != string(want) {
		c.t.Errorf("got reason %s (%s), want %s", got.Reason, got.Message, want)
	}
}

// releasedStep returns the arguments and environment of an adopted pod's step, as the entrypoint sees them.
func releasedStep(pod *corev1.Pod, step int) (args []string, env map[string]string) {
	args, env = ordinaryStep(pod, step)
	var late []struct {
		Args []any
		Env  map[string]string
	}
	check(json.Unmarshal([]byte(pod.Annotations[crds.AnnotationLateValues]), &late))
	maps.Copy(env, late[step].Env)
	if late[step].Args == nil {
		return args, env
	}
	var final []string
	for _, element := range late[step].Args {
		if index, ok := element.(float64); ok {
			element = args[int(index)]
		}
		final = append(final, element.(string))
	}
	return final, env
}

// ordinaryStep returns a step's args and env with $$ unescaped. It does not expand $(VAR) references.
func ordinaryStep(pod *corev1.Pod, step int) (args []string, env map[string]string) {
	env = map[string]string{}
	for _, argument := range pod.Spec.Containers[step].Args {
		args = append(args, strings.ReplaceAll(argument, "$$", "$"))
	}
	for _, variable := range pod.Spec.Containers[step].Env {
		env[variable.Name] = strings.ReplaceAll(variable.Value, "$$", "$")
	}
	return args, env
}

// Guarantee 11: a TaskRun adopts its prestarted pod with one patch. The time before adoption does not count towards the timeout.
func TestTaskRunAdoptsItsPrestartedPodWithOnePatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := prestartedCluster(t, resultInArgsAndEnv, "value")
		must(c.rec.Reconcile(t.Context(), c.key()))
		if want := []string{"patch taskrun/status", "adopt pod"}; !slices.Equal(c.server.Calls, want) {
			t.Errorf("got calls %q, want %q", c.server.Calls, want)
		}
		pod, run := c.pod(), c.server.run
		if len(pod.OwnerReferences) != 1 || !metav1.IsControlledBy(pod, run) || pod.Labels[layout.LabelTaskRunUID] != string(run.UID) ||
			pod.Labels[crds.LabelWaiting] != "" || pod.Annotations[layout.AnnotationReady] != layout.ReadyValue {
			t.Errorf("got %+v", pod.ObjectMeta)
		}
		if got := *pod.Spec.ActiveDeadlineSeconds; got != 150+60+1 {
			t.Errorf("got deadline %d, want 1.5 times the timeout plus the pod's age, rounded up", got)
		}
		c.settle(nil)
		c.wantReason(crds.TaskRunReasonRunning)
		if status := c.server.run.Status; !status.Steps[0].Running.StartedAt.Equal(status.StartTime) || !status.StartTime.Time.Equal(time.Now()) {
			t.Errorf("the step started at %v and the run at %v, want %v", status.Steps[0].Running.StartedAt, status.StartTime, time.Now())
		}
		time.Sleep(99 * time.Second)
		c.settle(nil)
		c.wantReason(crds.TaskRunReasonRunning)
		time.Sleep(time.Second)
		c.settle(nil)
		c.wantReason(crds.TaskRunReasonTimedOut)
	})
}

// Guarantee 11: steps get the same args and env in a prestarted pod as in a pod created normally.
func TestPrestartedStepsGetTheSameArgsAndEnvAsOrdinarySteps(t *testing.T) {
	spec := `
taskSpec:
  params: [{name: r}]
  results: [{name: out}]
  stepTemplate: {env: [{name: T, value: "$(params.r)"}]}
  steps:
  - {name: a, image: busybox, results: [{name: s}], script: "echo '$(params.r)' $$ > $(step.results.s.path)"}
  - name: b
    image: busybox
    when: [{input: "$(params.r)", operator: notin, values: ["$(steps.a.results.s)"]}]
    env: [{name: E, value: "$(params.r)$(steps.a.results.s)"}]
    command: ["echo$(params.r)"]
    args: ["$(params.r)", "$(steps.a.results.s)$(params.r)", "$(context.taskRun.uid)"]
  - {name: c, image: busybox, script: "true"}`
	results := []string{"", "$(HOME)", "$$ $", "$(params.r) $(steps.a.results.s)", "\"'`\\",
		"a\r\nb\n", "é\u2028<&>", "-entrypoint", strings.Repeat("long ", 800)}
	for _, resultsFrom := range []ResultsFrom{ResultsFromMessages, ResultsFromLogs} {
		for _, result := range results {
			c := prestartedCluster(t, spec, result, func(c *Config) { c.ResultsFrom = resultsFrom })
			c.settle(nil)
			c.wantPodWrites("adopt pod")
			adopted := c.pod()

			ordinary := &cluster{t: t, server: newServer(childRun(t, spec, result))}
			ordinary.restart()
			ordinary.rec.config.ResultsFrom = resultsFrom
			ordinary.settle(nil)
			for step := range 3 {
				args, env := releasedStep(adopted, step)
				wantArgs, wantEnv := ordinaryStep(ordinary.pod(), step)
				if !slices.Equal(args, wantArgs) || !maps.Equal(env, wantEnv) {
					t.Errorf("result %q, step %d:\ngot  %q %q\nwant %q %q", result, step, args, env, wantArgs, wantEnv)
				}
			}
		}
	}
}

// Guarantee 11: a prestarted pod that is unhealthy, or differs from the pod that the run needs, is replaced in one reconcile.
func TestUnhealthyOrMismatchedPrestartedPodIsReplaced(t *testing.T) {
	condition := func(kind corev1.PodConditionType, status corev1.ConditionStatus) corev1.PodStatus {
		return corev1.PodStatus{Conditions: []corev1.PodCondition{{Type: kind, Status: status, Message: "no room"}}}
	}
	const differs = "the waiting pod differs from the pod that the run needs"
	for name, test := range map[string]struct {
		result  string
		change  func(c *cluster)
		because string
	}{
		"another service account": {"", func(c *cluster) { c.server.userPatch([]byte(`{"spec":{"serviceAccountName":"other"}}`)) }, differs},
		"another annotation":      {"", func(c *cluster) { c.server.userPatch([]byte(`{"metadata":{"annotations":{"inject":"true"}}}`)) }, differs},
		"another entrypoint":      {"", func(c *cluster) { c.rec.config.EntrypointImage = "newer" }, differs},
		"fallback began":          {"", func(c *cluster) { c.rec.modeSelector.recordImageVolumeFailure("default", time.Now()) }, differs},
		"webhook changed args":    {"", func(c *cluster) { c.pod().Spec.Containers[0].Args[0] = "x" }, differs},
		"webhook changed env":     {"", func(c *cluster) { c.pod().Spec.Containers[0].Env[0].Value = "x" }, differs},
		"webhook removed env":     {"", func(c *cluster) { c.pod().Spec.Containers[0].Env = nil }, differs},
		"webhook wrapped command": {"", func(c *cluster) { c.pod().Spec.Containers[0].Command[0] = "wrapper" }, differs},
		"NUL":                     {"a\x00b", nil, "step-a: a step argument or environment variable is too long or is not valid text"},
		"Service variable":        {"$(KUBERNETES_PORT)", nil, "step-a: env var A changed after pod creation, but only the kubelet can set it"},
		"large values":            {strings.Repeat("\n", 70<<10), nil, "the args and env values to pass to the waiting pod are too large for an annotation"},
		"earlier PipelineRun":     {"", func(c *cluster) { c.pod().OwnerReferences = parentOwner("earlier-uid") }, "it was created for another run"},
		"orphan":                  {"", func(c *cluster) { c.pod().OwnerReferences = nil }, "it was created for another run"},
		"cannot pull":             {"", func(c *cluster) { c.kubelet(unpullable()) }, "it cannot start: ImagePullBackOff"},
		"step exited":             {"", func(c *cluster) { c.kubelet(ended(143)) }, "it has stopped"},
		"rejected by the kubelet": {"", func(c *cluster) { c.kubelet(corev1.PodStatus{Phase: corev1.PodFailed}) }, "it has stopped"},
		"unschedulable":           {"", func(c *cluster) { c.kubelet(condition(corev1.PodScheduled, corev1.ConditionFalse)) }, "it cannot be scheduled"},
		"preempted":               {"", func(c *cluster) { c.kubelet(condition(corev1.DisruptionTarget, corev1.ConditionTrue)) }, "it is being deleted"},
		"node is unreachable": {"", func(c *cluster) {
			c.pod().Spec.NodeName, c.rec.deps.Caches.NodeState = "n", func(string) string { return "is unreachable" }
		}, `node "n" is unreachable`},
		"only the pod shows its node's state": {"", func(c *cluster) { c.pod().Spec.NodeName = "n"; c.kubelet(markedNotReady()) }, `node "n" is not ready`},
		"terminating":                         {"", func(c *cluster) { c.pod().DeletionTimestamp = new(metav1.Now()) }, "it is being deleted"},
		"released by a user": {"", func(c *cluster) { c.pod().Annotations[crds.AnnotationLateValues] = "[{}]" },
			"its steps were released without a TaskRun"},
		"slow to mount a Secret": {"", func(c *cluster) {
			c.pod().Spec.Volumes[1].Secret = &corev1.SecretVolumeSource{}
			c.kubelet(condition(corev1.PodReadyToStartContainers, corev1.ConditionFalse))
		}, "it may be waiting for a Secret or ConfigMap that did not exist"},
		"API server's clock was ahead": {"", func(c *cluster) {
			c.pod().CreationTimestamp.Time = time.Now().Add(time.Hour)
		}, "its creation time is in the future"},
		"patch is rejected": {"", func(c *cluster) { c.server.Faults[1] = fakeapi.Forbidden }, "the API server rejected its adoption: not for you"},
	} {
		t.Run(name, func(t *testing.T) {
			c := prestartedCluster(t, resultInArgsAndEnv, test.result)
			if test.change != nil {
				test.change(c)
			}
			var plans string
			c.rec.deps.Trace.Planned = func(_ types.NamespacedName, p Plan) { plans += p.String() + "\n" }
			must(c.rec.Reconcile(t.Context(), c.key()))
			if want := "discard waiting pod run-pod, uid " + waitingPodUID + ": " + test.because + "\n  create pod"; !strings.Contains(plans, want) {
				t.Errorf("got plans:\n%swant %q", plans, want)
			}
			if pod := c.pod(); pod.UID == waitingPodUID || !metav1.IsControlledBy(pod, c.server.run) || len(pod.Spec.Containers[0].Command) != 1 {
				t.Errorf("got no ordinary pod: %+v", pod)
			}
			c.wantReason(crds.TaskRunReasonStarted)
		})
	}
}

func TestPrestartedPodIsAdoptedDespiteWebhookMutationsAndMetadataChanges(t *testing.T) {
	for name, change := range map[string]func(c *cluster){
		"still starting": func(c *cluster) {
			c.kubelet(corev1.PodStatus{Conditions: []corev1.PodCondition{{Type: corev1.PodReadyToStartContainers, Status: corev1.ConditionFalse}}})
		},
		"defaults and injected variables": func(c *cluster) {
			step := &c.pod().Spec.Containers[0]
			step.Env, step.Image = append([]corev1.EnvVar{{Name: "PROXY", Value: "p"}}, step.Env...), "mirror/busybox"
			c.pod().Spec.NodeName, c.pod().Labels["added"] = "node", "true"
		},
		"ready since admission": func(c *cluster) { c.pod().Annotations[layout.AnnotationReady] = "SET" },
		"tracing": func(c *cluster) {
			c.server.userPatch([]byte(`{"metadata":{"annotations":{"tekton.dev/taskrunSpanContext":"{}"}}}`))
		},
		"inherited label": func(c *cluster) {
			c.server.userPatch([]byte(`{"metadata":{"labels":{"millrace.dev/waiting":"true"}}}`))
		},
		"fallback ended": func(c *cluster) { c.rec.config.Mode = ModeAuto },
	} {
		t.Run(name, func(t *testing.T) {
			c := prestartedCluster(t, resultInArgsAndEnv, "value", func(c *Config) { c.Mode = ModeInitContainer })
			change(c)
			must(c.rec.Reconcile(t.Context(), c.key()))
			if c.pod().Annotations[layout.AnnotationReady] == "" {
				t.Error("the pod is not ready")
			}
			c.settle(nil)
			c.wantPodWrites("adopt pod")
		})
	}
}

func TestAdoptedPodWaitsForAnInjectedSidecar(t *testing.T) {
	c := prestartedCluster(t, resultInArgsAndEnv, "value")
	c.pod().Spec.Containers = append(c.pod().Spec.Containers, corev1.Container{Name: "proxy"})
	c.settle(nil)
	if pod := c.pod(); !layout.WasAdopted(pod) || pod.Annotations[layout.AnnotationReady] != "" {
		t.Fatalf("got annotations %q, want late values only", pod.Annotations)
	}
	status := running()
	status.ContainerStatuses = append(status.ContainerStatuses, corev1.ContainerStatus{Name: "proxy", Ready: true})
	c.report(status)
	if got := c.pod().Annotations[layout.AnnotationReady]; got != layout.ReadyValue {
		t.Errorf("got ready annotation %q", got)
	}
}

func TestAdoptedPodFallsBackToAnInitContainerIfTheImageVolumeFails(t *testing.T) {
	c := prestartedCluster(t, resultInArgsAndEnv, "value")
	c.report(corev1.PodStatus{Phase: corev1.PodPending})
	status := unpullable()
	status.ContainerStatuses[0].State.Waiting.Reason = "CreateContainerError"
	c.report(status)
	c.wantPodWrites("adopt pod, delete pod, create pod")
	if got := c.pod().Spec.InitContainers; len(got) != 1 {
		t.Errorf("got init containers %v, want one", got)
	}
}

func TestImagePullTimeoutOfAPrestartedPodCountsFromTaskRunStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := prestartedCluster(t, resultInArgsAndEnv, "value", func(c *Config) { c.ImagePullBackOffTimeout = 30 * time.Second })
		c.report(corev1.PodStatus{Phase: corev1.PodPending})
		c.report(unpullable())
		c.wantReason(crds.TaskRunReasonPullImageFailed)
		time.Sleep(30 * time.Second)
		c.settle(nil)
		c.wantReason(crds.TaskRunReasonImagePullFailed)
	})
}

// failAdoption runs one reconcile in which the status write succeeds and the pod adoption patch fails with fault.
func (c *cluster) failAdoption(fault fakeapi.Fault) {
	c.t.Helper()
	c.server.Faults[1] = fault
	if _, err := c.rec.Reconcile(c.t.Context(), c.key()); err == nil {
		c.t.Fatal("the adoption did not fail")
	}
	clear(c.server.Faults)
	c.server.Calls = nil
}

func TestPrestartedPodRunsNoStepsIfItsTaskRunStopsBeforeAdoption(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cancel := []byte(`{"spec":{"status":"TaskRunCancelled"}}`)
		for _, test := range []struct {
			stop   func(c *cluster)
			reason crds.TaskRunReason
			writes string
		}{
			{func(c *cluster) { c.server.userPatch(cancel) }, crds.TaskRunReasonCancelled, ""},
			{func(c *cluster) { c.server.freeze(); c.server.userPatch(cancel) }, crds.TaskRunReasonCancelled, ""},
			{func(c *cluster) {
				c.failAdoption(fakeapi.LostRequest)
				c.restart()
				c.server.freeze()
				c.server.userPatch(cancel)
			}, crds.TaskRunReasonCancelled, ""},
			{func(c *cluster) { c.failAdoption(fakeapi.LostRequest); time.Sleep(time.Hour) }, crds.TaskRunReasonTimedOut, ""},
			{func(c *cluster) {
				c.server.userPatch([]byte(`{"spec":{"retries":1}}`))
				c.failAdoption(fakeapi.LostRequest)
				time.Sleep(time.Hour)
			}, crds.TaskRunReasonPending, "discard pod, create pod"},
		} {
			c := prestartedCluster(t, resultInArgsAndEnv, "value")
			test.stop(c)
			c.settle(nil)
			c.wantReason(test.reason)
			c.wantPodWrites(test.writes)
			if steps := c.server.run.Status.Steps; len(steps) > 0 {
				t.Errorf("the status shows the waiting pod's steps: %v", steps)
			}
		}
	})
}

func TestRetryOfAPrestartedTaskRunGetsAnOrdinaryPod(t *testing.T) {
	c := prestartedCluster(t, oneStepSpec("", "", "retries: 1"), "value")
	c.settle(nil)
	c.report(ended(1))
	c.wantPodWrites("adopt pod, create pod")
	if pod := c.pod(); pod.Name != "run-pod-retry1" || len(pod.Spec.Containers[0].Command) != 1 {
		t.Errorf("got pod %s with command %q", pod.Name, pod.Spec.Containers[0].Command)
	}
}

// Guarantees 6 and 11: a stale pod cache neither runs the steps twice nor fails a run whose steps never ran.
func TestAdoptionWithStaleCachesNeverRunsStepsTwice(t *testing.T) {
	for name, test := range map[string]struct {
		play   func(c *cluster)
		writes string
		reason crds.TaskRunReason
	}{
		"the cache lacks the waiting pod": {func(c *cluster) {
			pod := deletePod(c)
			c.server.freeze()
			c.server.setPod(pod)
		}, "create pod, adopt pod", crds.TaskRunReasonRunning},
		"the kubelet has updated the pod": {func(c *cluster) {
			c.server.freeze()
			c.kubelet(running())
		}, "adopt pod, adopt pod", crds.TaskRunReasonRunning},
		"the pod has been evicted": {func(c *cluster) {
			c.server.freeze()
			c.kubelet(ended(143))
		}, "adopt pod, discard pod, create pod", crds.TaskRunReasonStarted},
		"the waiting pod has been deleted": {func(c *cluster) {
			c.server.freeze()
			c.rec.PodGone(deletePod(c), true)
		}, "adopt pod, create pod", crds.TaskRunReasonStarted},
		"an earlier leader has adopted the pod, and this one would not": {func(c *cluster) {
			c.server.freeze()
			stale := c.server.frozen
			c.failAdoption(fakeapi.LostReply)
			c.restart()
			c.rec.config.EntrypointImage = "newer"
			stale.run, stale.raw, c.server.frozen = c.server.run, c.server.raw, stale
		}, "discard pod", crds.TaskRunReasonRunning},
		"the reply is lost and the adopted pod is deleted": {func(c *cluster) {
			c.server.freeze()
			c.failAdoption(fakeapi.LostReply)
			pod := deletePod(c)
			must(c.rec.Reconcile(c.t.Context(), c.key()))
			c.server.frozen = nil
			c.rec.PodGone(pod, true)
		}, "", crds.TaskRunReasonPodDeleted},
		"the adopted pod is deleted before any event": {func(c *cluster) {
			must(c.rec.Reconcile(c.t.Context(), c.key()))
			deletePod(c)
		}, "adopt pod", crds.TaskRunReasonPodDeleted},
		"the adopted pod is deleted before it starts": {func(c *cluster) {
			c.report(corev1.PodStatus{Phase: corev1.PodPending})
			c.rec.PodGone(deletePod(c), true)
		}, "adopt pod, create pod", crds.TaskRunReasonStarted},
	} {
		t.Run(name, func(t *testing.T) {
			c := prestartedCluster(t, resultInArgsAndEnv, "value")
			test.play(c)
			c.settle(nil)
			c.wantPodWrites(test.writes)
			c.wantReason(test.reason)
		})
	}
}

// deletePod removes the run's pod from the server, and returns its last state.
func deletePod(c *cluster) *corev1.Pod {
	pod := c.pod()
	delete(c.server.pods, pod.Name)
	return pod
}

func TestRunDeletedDuringAReconcileAdoptsNoPod(t *testing.T) {
	c := prestartedCluster(t, resultInArgsAndEnv, "value")
	key, uid := c.key(), c.server.run.UID
	c.rec.runClient.Started = func(types.NamespacedName) { // called between the first status write and the adoption
		c.server.removeRun()
		c.rec.Forget(key, uid)
	}
	must(c.rec.Reconcile(t.Context(), key))
	c.wantPodWrites("")
}

func TestRunPollsWhileAFinalizerBlocksDeletionOfItsPrestartedPod(t *testing.T) {
	c := prestartedCluster(t, resultInArgsAndEnv, "a\x00")
	c.pod().Finalizers = []string{"example.com/hold"}
	if result := must(c.rec.Reconcile(t.Context(), c.key())); result.RequeueAfter == 0 {
		t.Error("the run is not requeued")
	}
	must(c.rec.Reconcile(t.Context(), c.key()))
	c.wantPodWrites("discard pod, create pod")
	clear(c.server.pods)
	c.settle(nil)
	c.wantPodWrites("discard pod, create pod, create pod")
}

// Guarantees 3 and 11: after any failed API call, with or without a crash, exactly one pod runs the steps.
func TestExactlyOnePodRunsTheStepsIfAnAPICallFailsDuringPodAdoption(t *testing.T) {
	for result, wantUID := range map[string]types.UID{"adopted": waitingPodUID, "replaced\x00": "pod-uid-2"} {
		for _, fault := range []fakeapi.Fault{fakeapi.LostRequest, fakeapi.LostReply, fakeapi.Conflicted, fakeapi.Overloaded} {
			for n := range 10 {
				call, crash := n/2, n%2 == 1
				t.Run(fmt.Sprintf("%q, fault %d of call %d, crash %v", result, fault, call, crash), func(t *testing.T) {
					synctest.Test(t, func(t *testing.T) {
						c := prestartedCluster(t, resultInArgsAndEnv, result)
						c.server.Faults[call] = fault
						c.server.OnFault = c.server.freeze
						var restart func()
						if crash {
							restart = c.restart
						}
						c.settle(restart)
						c.kubelet(ended(0))
						c.settle(restart)
						c.wantReason(crds.TaskRunReasonSuccessful)
						if pod := c.pod(); pod.UID != wantUID || !metav1.IsControlledBy(pod, c.server.run) {
							t.Errorf("got pod %s of %v, want %s; calls: %q", pod.UID, pod.OwnerReferences, wantUID, c.server.Calls)
						}
					})
				})
			}
		}
	}
}
