package prestart

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"

	"millrace/crds"
	"millrace/fifo"
	"millrace/indexer"
	"millrace/internal/formats/secretmarks"
	"millrace/test/util/reconciletest"
)

// Guarantee 1: a task's pod is prestarted once the preceding task's pod is bound to a node, and is later adopted by its TaskRun.
func TestPodIsPrestartedOnceThePrecedingTasksPodIsScheduled(t *testing.T) {
	withFixture(t, func(r *harness) {
		b := upcoming("b", "a")
		r.sync(b)
		r.apply(fifo.Updated, taskRun("a", corev1.ConditionUnknown, crds.TaskRunReasonStarted, ""))
		r.apply(fifo.Updated, realPod("a"))
		r.sync(b)
		r.expect("enqueue run")
		r.apply(fifo.Updated, realPod("a", boundTo("n1")))
		r.sync(b)
		r.sync(b) // the new pod is not cached yet, and must not be created twice
		r.expect("enqueue run, create b-pod, created")
		r.apply(fifo.Updated, waitingPod("b", boundTo("n1")))
		r.apply(fifo.Updated, waitingPod("b", boundTo("n1"))) // a status update from the kubelet
		r.sync(b)
		r.run.Status.ChildReferences = []crds.ChildStatusReference{{Name: "b"}}
		r.sync() // the TaskRun is not cached yet
		r.expect("enqueue run")
		r.cache(fifo.Updated, taskRun("b", corev1.ConditionUnknown, crds.TaskRunReasonStarted, ""))
		r.sync()
		r.apply(fifo.Updated, realPod("b", boundTo("n1")))
		r.sync(upcoming("c", "b"))
		r.expect("adopted, enqueue run, enqueue b, create c-pod, created")
	})
}

func TestPodIsNotPrestartedUntilTheRetryOfThePreviousTaskIsScheduled(t *testing.T) {
	withFixture(t, func(r *harness) {
		a := taskRun("a", corev1.ConditionUnknown, crds.TaskRunReasonStarted, "")
		a.Status.PodName = "a-pod-retry1"
		r.cache(fifo.Updated, a)
		r.cache(fifo.Updated, realPod("a", rejectedBy("n1", "Evicted")))
		r.sync(upcoming("b", "a"))
		r.expect("")
		r.apply(fifo.Updated, realPod("a", boundTo("n1"), func(p *corev1.Pod) { p.Name = a.Status.PodName }))
		r.sync(upcoming("b", "a"))
		r.expect("enqueue run, create b-pod, created")
	})
}

// Guarantee 1: the limit on prestarted pods per run includes pods that are not cached yet.
func TestNumberOfPrestartedPodsPerRunIsLimited(t *testing.T) {
	withFixture(t, func(r *harness) {
		r.cache(fifo.Updated, realPod("a", boundTo("n1")))
		var all []Upcoming
		for i := range 30 {
			all = append(all, upcoming(fmt.Sprint("b", i), "a"))
		}
		r.sync(all...)
		r.cache(fifo.Updated, waitingPod("b0"))
		r.sync(all...)
		if got := strings.Count(fmt.Sprint(r.log), "created"); got != 10 {
			t.Errorf("%d pods were created, want 10", got)
		}
	})
}

// Guarantee 2: after a failover, the new leader deletes the prestarted pods of a completed run.
func TestNewLeaderDeletesPrestartedPodsOfACompletedRun(t *testing.T) {
	withFixture(t, func(r *harness) {
		r.run.Status.Conditions = crds.Conditions{{Type: crds.ConditionSucceeded, Status: corev1.ConditionFalse}}
		r.run.Status.ChildReferences = []crds.ChildStatusReference{{Name: "b"}}
		r.cache(fifo.Updated, taskRun("b", corev1.ConditionFalse, crds.TaskRunReasonCancelled, ""))
		r.apply(fifo.Updated, waitingPod("b"))
		if !r.HasPods(r.run.UID) {
			t.Error("HasPods is false")
		}
		r.apiErr = apierrors.NewConflict(corev1.Resource("pods"), "b-pod", nil)
		if requeue := r.sync(); requeue != conflictRetry {
			t.Errorf("after a conflict, the requeue is %v", requeue)
		}
		r.expect("enqueue run, enqueue b, delete b-pod")
		r.apiErr = nil
		time.Sleep(conflictRetry)
		r.sync()
		r.sync() // the deleted pod is still cached, and must not be deleted twice
		r.apply(fifo.Deleted, waitingPod("b"))
		r.expect("delete b-pod, unneeded, enqueue run, enqueue b")
		if r.HasPods(r.run.UID) || len(r.runs)+len(r.deleting)+len(r.backoffs) > 0 {
			t.Errorf("state is left: %v, %v", r.runs, r.deleting)
		}
	})
}

// Guarantee 2: the controller deletes a prestarted pod that has no owner, because the garbage collector will not.
func TestOrphanedPodIsDeleted(t *testing.T) {
	withFixture(t, func(r *harness) {
		r.sync()
		r.cache(fifo.Updated, waitingPod("b"))
		r.cache(fifo.Deleted, r.run)
		r.apply(fifo.Updated, waitingPod("b", func(p *corev1.Pod) { p.OwnerReferences = nil }))
		r.failReconcile()
		r.expect("enqueue run, delete b-pod")
		if len(r.runs) > 0 {
			t.Error("the deleted run's state is left")
		}
	})
}

// Guarantee 3: a failed pod delete is retried with exponential backoff, or immediately after the pod's next watch event.
func TestFailedDeleteBacksOff(t *testing.T) {
	const stale = "[200ms 400ms 800ms 1.6s 3.2s 6.4s 10s 10s]"
	for err, want := range map[error]string{
		apierrors.NewConflict(corev1.Resource("pods"), "b-pod", nil): stale,
		apierrors.NewNotFound(corev1.Resource("pods"), "b-pod"):      stale,
		io.ErrUnexpectedEOF: "[1s 2s 4s 8s 10s 10s 10s 10s]",
	} {
		withFixture(t, func(r *harness) {
			orphan := waitingPod("b", func(p *corev1.Pod) { p.OwnerReferences = nil })
			r.cache(fifo.Updated, orphan)
			r.apiErr = err
			var delays []time.Duration
			for range 8 {
				delay := r.sync()
				time.Sleep(delay / 2)
				time.Sleep(r.sync())
				r.expect("delete b-pod")
				delays = append(delays, delay)
			}
			if got := fmt.Sprint(delays); got != want {
				t.Errorf("after %v, the delays are %s, want %s", err, got, want)
			}
			r.sync()
			r.apply(fifo.Updated, orphan)
			r.sync()
			r.expect("delete b-pod, enqueue run, delete b-pod")
			r.apply(fifo.Deleted, orphan)
			r.failDeletion(orphan, conflictRetry) // the error response arrives after the delete event
			if len(r.deleting)+len(r.backoffs) > 0 {
				t.Errorf("state is left: %v, %v", r.deleting, r.backoffs)
			}
		})
	}
}

// Guarantee 4: creating a pod is not retried after a rejection, and is tried at most five times after network errors.
func TestPodCreateRetriesAreBounded(t *testing.T) {
	const rejected = `create b-pod, rejected, task "b" is not prestarted, because the API server rejected its waiting pod as Forbidden; ` +
		"check the namespace's quota and admission policies"
	const asRoot = `create b-pod, rejected, task "b" is not prestarted, because Pod Security or an SCC rejected its waiting pod; ` +
		"for a task with a cache or a registry workspace, set runAsNonRoot in the pod template"
	for want, err := range map[string]error{
		rejected:       apierrors.NewForbidden(corev1.Resource("pods"), "b-pod", errors.New("exceeded quota")),
		asRoot:         apierrors.NewForbidden(corev1.Resource("pods"), "b-pod", errors.New("violates PodSecurity")),
		"create b-pod": apierrors.NewAlreadyExists(corev1.Resource("pods"), "b-pod"),
		strings.Repeat("create b-pod, ", 4) + "create b-pod": io.ErrUnexpectedEOF,
	} {
		withFixture(t, func(r *harness) {
			r.cache(fifo.Updated, realPod("a", boundTo("n1")))
			r.apiErr = err
			for range 20 {
				time.Sleep(r.sync(upcoming("b", "a")))
			}
			r.expect(want)
		})
	}
}

// Guarantee 4: a pod that another client deleted is not replaced.
func TestExternallyDeletedPrestartedPodIsNotRecreated(t *testing.T) {
	withFixture(t, func(r *harness) {
		r.cache(fifo.Updated, realPod("a", boundTo("n1")))
		r.cache(fifo.Updated, waitingPod("b"))
		r.sync(upcoming("b", "a"))
		r.apply(fifo.Deleted, waitingPod("b"))
		time.Sleep(time.Hour)
		r.sync(upcoming("b", "a"))
		r.expect("discarded, enqueue run")
	})
}

// Guarantee 5: a prestarted pod is deleted when a ResourceQuota blocks another TaskRun, and is recreated later.
func TestPrestartedPodIsDeletedToFreeQuota(t *testing.T) {
	withFixture(t, func(r *harness) {
		b := upcoming("b", "a")
		r.cache(fifo.Updated, realPod("a", boundTo("n1")))
		r.cache(fifo.Updated, waitingPod("b"))
		r.sync(b)
		blocked := taskRun("x", corev1.ConditionUnknown, crds.TaskRunReasonExceededResourceQuota, noPodQuota)
		blocked.Labels = nil
		r.apply(fifo.Updated, blocked)
		time.Sleep(r.sync(b))
		r.apply(fifo.Deleted, waitingPod("b"))
		r.expect("urgent run, delete b-pod, gave_way, enqueue run")
		pause := r.sync(b)
		r.apply(fifo.Deleted, blocked)
		r.sync(b)
		r.expect("")
		time.Sleep(pause)
		r.sync(b)
		r.expect("create b-pod, created")
	})
}

// Guarantee 5: a prestarted pod is deleted when a pending pod needs the CPU that it holds. The test caches the pods without calling event handlers.
func TestPrestartedPodIsDeletedToFreeCPUEvenIfItsRunsReconcileFails(t *testing.T) {
	for managedBy, want := range map[string]string{"": "delete b-pod", "example.com/other": ""} {
		withFixture(t, func(r *harness) {
			r.run.Spec.ManagedBy = &managedBy
			r.cache(fifo.Updated, r.run)
			r.cache(fifo.Updated, realPod("x", ofOtherRun, pending(noCPU)))
			r.cache(fifo.Updated, waitingPod("b", usesCPU))
			r.cache(fifo.Updated, waitingPod("c"))
			r.failReconcile()
			r.expect(want)
		})
	}
}

func TestRunIsEnqueuedIfItsPrestartedPodHoldsResourcesThatAnotherPodNeeds(t *testing.T) {
	withFixture(t, func(r *harness) {
		r.cache(fifo.Updated, waitingPod("b", usesCPU))
		r.apply(fifo.Updated, realPod("x", ofOtherRun, pending(noSuchNode)))
		r.apply(fifo.Updated, realPod("y", ofOtherRun, rejectedBy("n1", "OutOfmemory")))
		r.expect("")
		r.apply(fifo.Updated, realPod("x", ofOtherRun, pending(noCPU)))
		r.expect("urgent run")
		r.apply(fifo.Updated, waitingPod("b", usesCPU)) // an update can make the delete conflict, so it enqueues the run again
		r.expect("urgent run")
	})
}

// Guarantee 7: a pod is not prestarted if a dry run shows that it could preempt other pods or has scheduling gates.
func TestPodIsNotPrestartedIfItCanPreemptOthersOrHasSchedulingGates(t *testing.T) {
	priority := func(value int32) option { return func(p *corev1.Pod) { p.Spec.Priority = &value } }
	never := func(p *corev1.Pod) { p.Spec.PreemptionPolicy = new(corev1.PreemptNever) }
	gated := func(p *corev1.Pod) { p.Spec.SchedulingGates = []corev1.PodSchedulingGate{{Name: "example.com/queue"}} }
	for name, tc := range map[string]struct {
		admission   []option
		lowestClass int32
		created     bool
	}{
		"no class":                {nil, 1000, true},
		"global default":          {[]option{priority(5)}, 5, false},
		"a negative class exists": {nil, -1, false},
		"the lowest class":        {[]option{priority(-1)}, -1, true},
		"never preempts":          {[]option{priority(5), never}, -1, true},
		"gated":                   {[]option{gated}, 1000, false},
	} {
		withFixture(t, func(r *harness) {
			r.admission = tc.admission
			r.parts.PriorityClasses = func(context.Context) ([]schedulingv1.PriorityClass, error) {
				return []schedulingv1.PriorityClass{{Value: tc.lowestClass}}, nil
			}
			r.cache(fifo.Updated, realPod("a", boundTo("n1")))
			want := `task "b" is not prestarted, because ` + string(errPriority)
			if tc.created {
				want = "create b-pod, created"
			}
			if r.sync(upcoming("b", "a")); strings.Join(r.log, ", ") != want {
				t.Errorf("%s: got %q, want %q", name, r.log, want)
			}
		})
	}
	withFixture(t, func(r *harness) { // a gated pod left by an earlier release is deleted
		r.cache(fifo.Updated, realPod("a", boundTo("n1")))
		r.cache(fifo.Updated, waitingPod("b", gated))
		r.sync(upcoming("b", "a"))
		r.expect("delete b-pod")
	})
}

// Guarantee 9: the pod is judged as admission would change it.
func TestPodIsNotPrestartedIfAChangeToItsInputsCouldGoUnnoticed(t *testing.T) {
	const rejected = `task "b" is not prestarted, because a change to its inputs could go unnoticed: `
	image := func(name string) option { return func(p *corev1.Pod) { p.Spec.Containers[0].Image = name } }
	csi := corev1.Volume{Name: "vault", CSI: &corev1.CSIVolumeSource{}}
	for _, tc := range []struct {
		admission option
		want      string
	}{
		{image("mirror/app@sha256:1"), "create b-pod, created"},
		{image("mirror/app:dev"), rejected + `a webhook has replaced the image of the container "step-s"; let the webhook keep the digest`},
		{func(p *corev1.Pod) { p.Spec.InitContainers = []corev1.Container{{Name: "agent"}} },
			rejected + `a webhook has added the container "agent"` + webhookFix},
		{func(p *corev1.Pod) { p.Spec.Volumes = []corev1.Volume{csi} }, rejected + `the volume "vault"; remove it`},
	} {
		withFixture(t, func(r *harness) {
			r.shape, r.admission = []option{image("app:dev@sha256:1")}, []option{tc.admission}
			r.cache(fifo.Updated, realPod("a", boundTo("n1")))
			r.sync(upcoming("b", "a"))
			r.sync(upcoming("b", "a")) // the decision is final
			r.expect(tc.want)
		})
	}
}

func TestPodIsNotPrestartedIfAPolicyCouldGetItEvictedForItsCaches(t *testing.T) {
	withFixture(t, func(r *harness) {
		r.admission = []option{func(p *corev1.Pod) {
			p.Spec.Containers[0].Resources.Limits = corev1.ResourceList{corev1.ResourceEphemeralStorage: resource.MustParse("100Mi")}
		}}
		r.cache(fifo.Updated, realPod("a", boundTo("n1")))
		r.sync(upcoming("b", "a"))
		r.expect(`task "b" is not prestarted, because ` + string(errStorageLimit))
	})
}

const webhookFix = "; exempt the run's pods from that webhook"

func TestEventHidesASecretFromAResult(t *testing.T) {
	const token = "7fQx2mVd9kLp4sR"
	withFixture(t, func(r *harness) {
		r.admission = []option{func(p *corev1.Pod) { p.Spec.InitContainers = []corev1.Container{{Name: "agent-" + token}} }}
		r.cache(fifo.Updated, realPod("a", boundTo("n1")))
		b := upcoming("b", "a")
		b.Run.Annotations = map[string]string{crds.AnnotationSecretMarks: secretmarks.Of(token).String()}
		r.sync(b)
		r.expect(`task "b" is not prestarted, because a change to its inputs could go unnoticed: ` +
			`a webhook has added the container "agent-***"` + webhookFix)
	})
}

// Guarantee 7: the PVC's access mode is read from the API server once, before the pod is prestarted.
func TestPodWithAReadWriteOncePodPVCIsNotPrestarted(t *testing.T) {
	for _, tc := range []struct {
		shape  []option
		access corev1.PersistentVolumeAccessMode
		want   string
	}{
		{[]option{inGroup, mounts("disk")}, corev1.ReadWriteOnce, "get disk, create b-pod, created"},
		{[]option{inGroup, mounts("disk")}, corev1.ReadWriteOncePod, "get disk, " + explanation("b", errPlacement)},
	} {
		withFixture(t, func(r *harness) {
			r.shape, r.access = tc.shape, tc.access
			r.cache(fifo.Updated, realPod("a", boundTo("n1"), inGroup, mounts("disk")))
			r.sync(upcoming("b", "a"))
			r.sync(upcoming("b", "a"))
			r.expect(tc.want)
		})
	}
}

// Guarantee 8: watch events are not decoded for runs that do not use prestart. Decoding allocates, so the test requires zero allocations.
func TestEventsOfUnrelatedRunsCauseNoAllocations(t *testing.T) {
	withFixture(t, func(r *harness) {
		r.sync()
		started := taskRun("x", corev1.ConditionUnknown, crds.TaskRunReasonStarted, "")
		started.Labels[crds.LabelPipelineRun] = "other"
		start := r.cache(fifo.Updated, started)
		changes := []indexer.Change{
			r.cache(fifo.Updated, realPod("x", ofOtherRun)),
			r.cache(fifo.Updated, realPod("x", ofOtherRun, pending(noCPU))),
			r.cache(fifo.Updated, realPod("x", ofOtherRun, boundTo("n1"))),
			r.cache(fifo.Deleted, realPod("x", ofOtherRun, boundTo("n1"))),
		}
		allocations := testing.AllocsPerRun(10, func() {
			r.HandleTaskRun(start)
			for _, c := range changes {
				r.HandlePod(c)
			}
		})
		if r.expect(""); allocations != 0 {
			t.Errorf("the handlers made %v allocations", allocations)
		}
	})
}

// Guarantee 3: the UID and resourceVersion preconditions prevent deleting a pod that a TaskRun has just adopted.
func TestDeleteHasPreconditionsAndNoGracePeriod(t *testing.T) {
	server := &reconciletest.Stub{Status: http.StatusConflict}
	client := APIClient{reconciletest.CoreClient(server).RESTClient()}
	err := client.DeletePod(t.Context(), waitingPod("b", func(p *corev1.Pod) { p.ResourceVersion = "7" }))
	want := `DELETE /api/v1/namespaces/ci/pods/b-pod application/json {"kind":"DeleteOptions","apiVersion":"v1",` +
		`"gracePeriodSeconds":0,"preconditions":{"uid":"b-pod","resourceVersion":"7"}}`
	if got := strings.Join(server.Seen, "\n"); got != want || !apierrors.IsConflict(err) {
		t.Errorf("got %q and %v, want %q and a Conflict", got, err, want)
	}
}
