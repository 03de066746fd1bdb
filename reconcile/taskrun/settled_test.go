package taskrun

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/status"
	"millrace/test/util/fakeapi"
)

// After a run and its pod complete, resyncs and pod events do not decode the run. An update of the run decodes it once.
func TestCompletedRunIsNotDecodedAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneStep)
		scenarios()[0].play(c, func() { c.settle(nil) })
		decodes, calls := c.server.decodes, len(c.server.Calls)
		for range 3 {
			c.settle(nil)
		}
		delete(c.server.pods, "run-pod")
		c.settle(nil)
		if c.server.decodes != decodes || len(c.server.Calls) != calls {
			t.Errorf("%d decodes and %d calls for a run that is done", c.server.decodes-decodes, len(c.server.Calls)-calls)
		}
		c.server.userPatch([]byte(`{"metadata":{"labels":{"a":"b"}}}`))
		c.settle(nil)
		c.settle(nil)
		if n := c.server.decodes - decodes; n != 1 {
			t.Errorf("%d decodes for a change of the run", n)
		}
		c.server.removeRun()
		c.settle(nil)
		if n := c.rec.runStates.count(isSettled); n != 0 {
			t.Errorf("%d deleted runs are still tracked, want 0", n)
		}
	})
}

// The reconciler skips runs that it has marked as needing no more work. It must not mark a completed run whose pod is still running.
func TestCompletedRunIsReconciledUntilItsPodCompletes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneStep)
		c.settle(nil)
		still := ended(0)
		still.Phase = running().Phase
		c.report(still)
		if !c.server.run.IsDone() || c.rec.runStates.count(isSettled) != 0 {
			t.Errorf("done %v, settled %v", c.server.run.IsDone(), c.rec.runStates.count(isSettled))
		}
		time.Sleep(time.Second)
		c.report(ended(0))
		if c.rec.runStates.count(isSettled) != 1 {
			t.Error("not settled with its pod")
		}
	})
}

// The controller completes a run and crashes before stopping its pod. The next controller stops the pod when it reaches the cache.
func TestPodOfACompletedRunIsStoppedOnceThePodIsCached(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneStep)
		c.settle(nil)
		pod := c.pod()
		c.kubelet(running())
		c.server.run.Status.Conditions.Set(status.Failed(crds.TaskRunReasonStepFailed, "x"), time.Now())
		c.server.store(c.server.run)
		c.restart()
		c.server.freeze()
		delete(c.server.frozen.pods, pod.Name)
		c.reconcile()
		if n := c.countCalls("stop pod"); n != 0 || c.rec.runStates.count(isSettled) != 1 {
			t.Fatalf("a pod that no cache shows was stopped %d times, %d runs are settled", n, c.rec.runStates.count(isSettled))
		}
		c.server.frozen = nil
		c.settle(nil)
		c.settle(nil)
		if n := c.countCalls("stop pod"); n != 1 {
			t.Errorf("the pod was stopped %d times, want once", n)
		}
		if name := c.rec.runStates.records[c.key()].finished.missingPodName; c.rec.runStates.count(isSettled) != 1 || name != "" {
			t.Errorf("%d runs are settled, without %q", c.rec.runStates.count(isSettled), name)
		}
	})
}

// An unrelated pod has the same name as a completed run's pod. Updates to it must not make the reconciler decode any object.
func TestUpdatesToAnUnrelatedPodWithTheSameNameCauseNoDecoding(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneStep)
		c.settle(nil)
		ours := c.pod()
		c.kubelet(running())
		c.server.run.Status.Conditions.Set(status.Failed(crds.TaskRunReasonStepFailed, "x"), time.Now())
		c.server.store(c.server.run)
		c.restart()
		c.server.freeze()
		theirs := ours.DeepCopy()
		theirs.UID, theirs.OwnerReferences = "theirs", nil
		c.server.frozen.pods[ours.Name] = theirs
		c.reconcile()
		decodes, pods := c.server.decodes, c.server.podDecodes
		for range 3 {
			c.reconcile()
		}
		if c.server.decodes != decodes || c.server.podDecodes != pods || c.countCalls("stop pod") != 0 {
			t.Errorf("got %d run decodes and %d pod decodes for an unrelated pod, want none; calls: %v",
				c.server.decodes-decodes, c.server.podDecodes-pods, c.server.Calls)
		}
		c.server.frozen = nil // the cache now shows the run's own pod
		c.settle(nil)
		if n := c.countCalls("stop pod"); n != 1 {
			t.Errorf("the run's pod was stopped %d times, want once", n)
		}
	})
}

// After a restart, the stale cache shows a started pod as unstarted. Deleting the pod would lose its logs, so the reconciler does a live read first.
func TestCompletedRunRereadsPodBeforeDeletion(t *testing.T) {
	for name, reason := range map[string]crds.TaskRunReason{
		"kept": crds.TaskRunReasonCancelled, "failed": crds.TaskRunReasonStepFailed,
	} {
		for _, damaged := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, damaged %t", name, damaged), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					c := newCluster(t, oneStep)
					c.settle(nil)
					c.server.run.Status.Conditions.Set(status.Failed(reason, "x"), time.Now())
					c.server.store(c.server.run)
					c.restart()
					c.rec.deps.Settings = func(to *Config) { to.KeepPodOnCancel = true }
					c.server.freeze()
					c.kubelet(running())
					if damaged {
						c.server.frozen.pods["run-pod"].ResourceVersion = c.pod().ResourceVersion
					}
					c.reconcile()
					if c.server.pods["run-pod"] == nil || c.countCalls("stop pod") != 1 {
						t.Errorf("the pod is there: %t, and was stopped %d times", c.server.pods["run-pod"] != nil, c.countCalls("stop pod"))
					}
				})
			})
		}
	}
}

// With KeepPodOnCancel, only an unstarted pod is deleted. If it starts just before the delete, it is stopped and kept.
func TestCancelledRunKeepsAPodThatStartsJustBeforeTheDeleteRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneStep)
		c.rec.deps.Settings = func(to *Config) { to.KeepPodOnCancel = true }
		c.settle(nil)
		c.server.userPatch([]byte(`{"spec":{"status":"TaskRunCancelled"}}`))
		c.server.Faults[len(c.server.Calls)+2] = fakeapi.Delayed // delays the delete, which follows reads of the pod and the run
		c.server.OnFault = func() { c.kubelet(running()) }
		c.settle(nil)
		if c.server.pods["run-pod"] == nil || c.countCalls("delete pod") != 1 || c.countCalls("stop pod") != 1 {
			t.Errorf("the pod is there: %t, after %d deletions, and was stopped %d times",
				c.server.pods["run-pod"] != nil, c.countCalls("delete pod"), c.countCalls("stop pod"))
		}
	})
}

// The cached pod is corrupt, and no further watch event will replace it. The reconciler must read the pod from the API server.
func TestCachedPodWithoutContainersIsReread(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneStep)
		c.settle(nil)
		c.kubelet(ended(0))
		c.restart()
		c.server.freeze()
		c.server.frozen.pods["run-pod"].Spec, c.server.frozen.pods["run-pod"].Status = corev1.PodSpec{}, corev1.PodStatus{}
		c.reconcile()
		if !c.server.run.IsDone() || c.server.pods["run-pod"] == nil || c.countCalls("get pod") != 1 {
			t.Errorf("the run has ended: %t, and the pod was asked for %d times", c.server.run.IsDone(), c.countCalls("get pod"))
		}
	})
}
