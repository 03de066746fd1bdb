package taskrun

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/coschedule"
	"millrace/reconcile/taskrun/internal/plan"
	"millrace/test/util/fakeapi"
)

func TestRetryReusesAPVCThatTheUpstreamTektonControllerCreated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, retriedWithAClaim)
		c.settle(nil)
		run, claims := c.server.run, c.server.Claims
		ours, tektons := coschedule.ClaimName(run.UID, run.Spec.Workspaces[0]), coschedule.TektonClaimName(run.UID, run.Spec.Workspaces[0])
		claims[tektons] = claims[ours]
		delete(claims, ours)
		c.report(ended(1))
		isTektons := func(v corev1.Volume) bool {
			return v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == tektons
		}
		if pod := c.pod(); pod == nil || pod.Name != "run-pod-retry1" || !slices.ContainsFunc(pod.Spec.Volumes, isTektons) || len(claims) != 1 {
			t.Errorf("claims %v, pod %v", claims, pod)
		}
	})
}

// A pod may start and be deleted before the status records it. Its PVCs may hold data, so a retry must not recreate them empty.
func TestStatusMarksPVCsAsInUseOnceThePodIsSeenToStart(t *testing.T) {
	used := func(o observation) bool {
		t.Helper()
		p := makePlan(o, time.Unix(10_000, 0), Config{})
		return p.Actions[0].(plan.PatchStatus).Status.Annotations["millrace.dev/workspace-claims"] == "in-use"
	}
	outOfTime := func(bindings ...crds.WorkspaceBinding) *crds.TaskRun {
		run := &crds.TaskRun{ObjectMeta: metav1.ObjectMeta{Name: "a", UID: "uid"}}
		run.Spec.Retries, run.Spec.Workspaces = 1, bindings
		run.Status.StartTime = &metav1.Time{Time: time.Unix(1_000, 0)}
		run.Status.TaskSpec = &crds.TaskSpec{Workspaces: []crds.WorkspaceDeclaration{{Name: "source"}}}
		return run
	}
	own := crds.WorkspaceBinding{Name: "source", VolumeClaimTemplate: &corev1.PersistentVolumeClaim{}}
	shared := crds.WorkspaceBinding{Name: "source", PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "shared"}}

	if !used(observation{Observation: plan.Observation{Run: outOfTime(own), PodFromServer: true, StartObserved: true}}) {
		t.Error("the PVC is not marked as used although the pod started")
	}
	if used(observation{Observation: plan.Observation{Run: outOfTime(own), PodFromServer: true}}) {
		t.Error("the PVC is marked as used although the pod never started")
	}
	if used(observation{Observation: plan.Observation{Run: outOfTime(shared), PodFromServer: true, StartObserved: true}}) {
		t.Error("a PVC that the run does not own is marked as used")
	}
}

const retriedWithAClaim = `
metadata: {name: run}
spec:
  retries: 1
  workspaces: [{name: source, volumeClaimTemplate: {metadata: {name: src}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}]
  taskSpec: {workspaces: [{name: source}], steps: [{name: a, image: x, script: x}]}
`

// The PVC is deleted while the cache shows a pending pod. A retry with a new PVC is safe only if a live read shows no step has started.
func TestPodIsRereadBeforeRetryingWithANewPVC(t *testing.T) {
	for name, begun := range map[string]bool{"it waits": false, "it has begun": true} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, retriedWithAClaim)
			c.settle(nil)
			c.server.freeze()
			if begun {
				c.kubelet(running())
			}
			clear(c.server.Claims)
			time.Sleep(10 * time.Second)
			c.reconcile()
			attempts, reason := len(c.server.run.Status.RetriesStatus), c.server.run.Succeeded().Reason
			if begun && (attempts != 0 || c.pod() == nil || reason != string(crds.TaskRunReasonRunning)) {
				t.Errorf("%s: %d attempts have failed, its pod is %v, the run is %s", name, attempts, c.pod(), reason)
			}
			if !begun && (attempts != 1 || len(c.server.pods) != 0) {
				t.Errorf("%s: %d attempts have failed, and there are %d pods", name, attempts, len(c.server.pods))
			}
			if !begun {
				return
			}
			c.server.frozen = nil
			c.report(ended(1))
			if reason := c.server.run.Succeeded().Reason; reason != string(crds.TaskRunReasonClaimLost) || c.countCalls("create claim") != 1 {
				t.Errorf("the run ends with %s, and %d claims were created", reason, c.countCalls("create claim"))
			}
		})
	}
}

// The step starts between the read of the pod and its deletion. The delete's resourceVersion precondition must keep the pod.
func TestPodIsNotReplacedIfItStartsJustBeforeTheDeleteRequest(t *testing.T) {
	for _, uid := range []types.UID{"pod-uid-1", "of another"} {
		t.Run(string(uid), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, retriedWithAClaim)
				c.settle(nil)
				clear(c.server.Claims)
				time.Sleep(10 * time.Second)
				before := len(c.server.Calls)
				c.server.freeze()
				// Delay the fourth call, the pod delete. It follows reads of the PVC, the pod and the TaskRun.
				c.server.Faults[before+3] = fakeapi.Delayed
				c.server.OnFault = func() {
					c.pod().UID = uid
					c.kubelet(running())
				}
				if result := c.reconcile(); !result.Requeue || c.pod() == nil {
					t.Fatalf("%+v, the pod is %v, and these were the calls: %v", result, c.pod(), c.server.Calls[before:])
				}
				c.settle(nil)
				if reason := c.server.run.Succeeded().Reason; reason != string(crds.TaskRunReasonRunning) || len(c.server.run.Status.RetriesStatus) != 0 {
					t.Errorf("the run is %s, after %d attempts", reason, len(c.server.run.Status.RetriesStatus))
				}
			})
		})
	}
}

// If a cached pod does not exist on the server, the cached run may be stale too. Both are read again before a pod is created.
func TestRunIsRereadIfItsCachedPodIsMissingFromTheServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, retriedWithAClaim)
		c.settle(nil)
		c.server.freeze()
		clear(c.server.Claims)
		clear(c.server.pods)
		time.Sleep(10 * time.Second)
		if result := c.reconcile(); !result.Requeue || !c.gate.doubt {
			t.Errorf("%+v, caches untrusted: %t", result, c.gate.doubt)
		}
		if created := c.countCalls("create pod"); created != 1 || len(c.server.run.Status.RetriesStatus) != 0 {
			t.Errorf("%d pods were created, and %d attempts have failed", created, len(c.server.run.Status.RetriesStatus))
		}
	})
}

// The inherited annotation lists the PVCs "src" and "cache". The TaskRun mounts only "src", so the reconciler must ignore that "cache" is missing.
func TestMissingPVCDoesNotFailATaskRunThatDoesNotMountIt(t *testing.T) {
	const run = `
metadata: {name: run, annotations: {millrace.dev/pipeline-claims: "src,cache"}}
spec:
  workspaces: [{name: source, persistentVolumeClaim: {claimName: src}}]
  taskSpec: {workspaces: [{name: source}], steps: [{name: a, image: x, script: x}]}
`
	unscheduled := func(message string) corev1.PodStatus {
		return corev1.PodStatus{Conditions: []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Message: message}}}
	}
	for name, waits := range map[string]corev1.PodStatus{
		"no scheduling message": {},
		"unbound PVC":           unscheduled("0/1 nodes are available: pod has unbound immediate PersistentVolumeClaims."),
		"missing PVC":           unscheduled(`persistentvolumeclaim "cache" not found, persistentvolumeclaim "src" not found`),
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, run)
			c.server.Claims["src"] = true
			c.settle(nil)
			c.kubelet(waits)
			time.Sleep(time.Minute)
			c.reconcile()
			if c.server.run.IsDone() || c.countCalls("get claim") != 1 {
				t.Errorf("%s: got %d PVC reads and %+v, want one read and an incomplete run", name, c.countCalls("get claim"), c.server.run.Succeeded())
			}
			delete(c.server.Claims, "src")
			c.reconcile()
			if reason := c.server.run.Succeeded().Reason; reason != string(crds.TaskRunReasonClaimLost) {
				t.Errorf("%s: got reason %s after the mounted PVC was deleted", name, reason)
			}
		})
	}
}
