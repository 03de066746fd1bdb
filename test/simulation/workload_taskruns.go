package simulation

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// recovered is late enough that the controller has restarted, even if it crashed at one of its first API writes.
const recovered = soon + 45*time.Second

// oneTaskRun returns a Workload.Users function that creates the single run blue/a and the definitions that the run may refer to.
func oneTaskRun(what template) func(*World) {
	return func(w *World) {
		w.definitions("blue")
		w.creates(soon, "blue", "a", what)
	}
}

func taskRunWorkloads() []Workload {
	return []Workload{
		{Name: "one step", Users: oneTaskRun(oneStep)},
		{Name: "three steps, the middle one fails", Users: oneTaskRun(failingMiddle)},
		{Name: "results", Users: oneTaskRun(withResults)},
		{Name: "params from a Task", Users: oneTaskRun(fromTask)},
		// The timeout must outlast a controller restart, or the run might never get a pod.
		{Name: "timeout", Users: oneTaskRun(func(draw) manifest { return endless(30 * time.Second).withTimeout(30 * time.Second) })},
		{Name: "cancel", Users: func(w *World) { w.creates(soon, "blue", "a", twoSteps).cancels(soon + 4*time.Second) }},
		{Name: "pod deleted before its first step", Users: oneTaskRun(twoSteps), PodFaults: podFault("a-pod", "deleted before it starts", time.Millisecond)},
		{Name: "pod deleted after its first step", Users: oneTaskRun(twoSteps), PodFaults: podFault("a-pod", "deleted", 8*time.Second)},
		{Name: "burst of 50", Users: func(w *World) {
			for i := range 50 {
				w.creates(soon, "blue", fmt.Sprint("a", i), oneStep)
			}
		}},
		{Name: "run deleted while running", Users: func(w *World) { w.creates(soon, "blue", "a", twoSteps).deletes(soon + 4*time.Second) }},
		{Name: "Task edited while running", Users: func(w *World) {
			oneTaskRun(fromTask)(w)
			w.editsTask(soon+2*time.Second, "blue", 2)
		}},
		{Name: "restart while pending", PodFaults: podFault("a-pod", "image pull fails once", time.Millisecond), Users: func(w *World) {
			w.creates(soon, "blue", "a", twoSteps)
			w.restarts(soon + time.Second)
		}},
		{Name: "retries", Users: oneTaskRun(succeedsOnThirdAttempt)},
		{Name: "retries in vain", Users: oneTaskRun(exhaustsRetries)},
		{Name: "a time for each attempt", Users: oneTaskRun(twiceTooSlow)},
		{Name: "cancel during a retry", Users: func(w *World) {
			m := taskRun(stepOf("first", "exit=1"), stepOf("second", "sleep=15s")).withRetries(3, 1).
				expecting(Expect{Reason: succeeded, Work: 15 * time.Second, Attempts: 2, Results: "attempt=1"})
			w.submits(soon, "blue", "a", m).cancels(soon + 12*time.Second)
		}},
		{Name: "sidecars", Users: oneTaskRun(withSidecar)},
		{Name: "a sidecar that never comes up", Users: func(w *World) {
			w.flag("enable-kubernetes-sidecar", "true")
			oneTaskRun(sidecarThatNeverComes)(w)
		}},
		{Name: "a sidecar that does not stop", Users: oneTaskRun(stubbornSidecar)},
		{Name: "a claim of its own", Users: func(w *World) {
			w.fullQuota()
			oneTaskRun(ownClaim)(w)
		}},
		{Name: "a claim that comes late", Users: func(w *World) {
			w.creates(soon, "blue", "a", sharedClaim)
			w.providesSharedPVC(soon+15*time.Second, "blue")
		}},
		{Name: "a StepAction and its results", Users: oneTaskRun(fromAction)},
		{Name: "no image volumes", Users: oneTaskRun(twoSteps), PodFaults: podFault("a-pod", "node knows no image volumes", 0)},
		{Name: "two namespaces", Users: func(w *World) {
			w.definitions("blue", "green")
			for i := range 3 {
				w.creates(soon, "blue", fmt.Sprint("a", i), fromTask)
				w.creates(soon, "green", fmt.Sprint("a", i), withResults)
			}
		}},
	}
}

// singleFaultWorkloads returns workloads that each inject one fixed fault, to test it in isolation.
func singleFaultWorkloads() []Workload {
	return []Workload{
		{Name: "quota refuses at first", Users: func(w *World) {
			w.submits(soon, "blue", "a", twoSteps(nil).withTimeout(time.Minute))
			w.rejects(0, 70*time.Second, "quota exceeded", createsPod, quotaExceeded())
		}},
		{Name: "server in trouble", Users: func(w *World) {
			w.definitions("blue")
			for i := range 3 {
				w.creates(soon, "blue", fmt.Sprint("a", i), twoSteps)
			}
			w.endsWatches(soon+time.Second, apiserver.Close)
			w.rejects(soon+time.Millisecond, 40*time.Second, "500", all, internalError())
		}},
		{Name: "server down", Users: func(w *World) {
			w.creates(soon, "blue", "a", twoSteps)
			w.rejects(0, soon+time.Second, "500", createsPod, internalError()) // so that a worker is retrying when the outage begins
			w.Agenda.After(soon+100*time.Millisecond, func() { w.Agenda.After(20*time.Second, w.takeDown()) })
		}},
		{Name: "no pod can be made for a while", Users: func(w *World) {
			w.creates(soon, "blue", "a", twoSteps)
			w.rejects(0, 20*time.Second, "500", createsPod, internalError())
		}},
		{Name: "cancel of a long run", Users: func(w *World) { w.creates(soon, "blue", "a", longRun).cancels(recovered) }},
		{Name: "cancel of a run whose pod is kept", check: podIsStoppedAndKept, Users: func(w *World) {
			w.creates(soon, "blue", "a", longRun).cancels(recovered)
			w.flag("keep-pod-on-cancel", "true")
		}},
		// A user shortens the default timeout while the first run is running. That run must keep its timeout, and the next run must get the new one.
		// The user waits 65 s, so that the controller has time to recover from a crash first.
		{Name: "a shorter default time-out", Users: func(w *World) {
			w.submits(soon, "blue", "before", lasting(2*time.Minute+30*time.Second))
			w.setsDefaults(soon+65*time.Second, "1")
			w.submits(soon+70*time.Second, "blue", "after", endless(time.Minute))
		}},
		{Name: "compaction while cut off", Users: func(w *World) {
			const cut = soon + 20*time.Second
			w.creates(soon, "blue", "a", twoSteps)
			w.creates(soon, "blue", "b", twoSteps).deletes(cut + time.Second)
			w.endsWatches(cut, apiserver.Reset)
			w.rejects(cut-time.Millisecond, 5*time.Second, "503", watches, shuttingDown())
			w.creates(cut+2*time.Second, "blue", "c", twoSteps)
			w.Agenda.After(cut+4*time.Second, w.Server.Compact)
		}},
		{Name: "watches fall silent", Users: func(w *World) {
			w.creates(soon, "blue", "a", twoSteps)
			w.endsWatches(soon+3*time.Second, apiserver.StopSending)
		}},
		{Name: "Lease cannot be renewed", Replicas: 2, Users: func(w *World) {
			w.rejects(soon, time.Minute, "Lease cannot be renewed", renewsLease, etcdTimeout())
			w.creates(soon+45*time.Second, "blue", "a", twoSteps)
		}},
		{Name: "two replicas", Replicas: 2, Users: func(w *World) {
			for i := range 3 {
				w.creates(soon+time.Duration(i)*10*time.Second, "blue", fmt.Sprint("a", i), twoSteps).deletes(soon + time.Minute)
			}
		}},
		{Name: "run made again under its name", Users: func(w *World) {
			w.creates(soon, "blue", "a", twoSteps).recreates(soon+4*time.Second, twoSteps(nil))
		}},
		{Name: "pod goes while its run cannot be written", PodFaults: podFault("a-pod", "deleted", 3*time.Second), Users: func(w *World) {
			w.creates(soon, "blue", "a", twoSteps)
			updatesRun := func(r apiserver.Request) bool { return updates(r) && r.Resource == "taskruns" }
			w.rejects(soon+200*time.Millisecond, 15*time.Second, "503", updatesRun, shuttingDown())
		}},
		{Name: "pod loses its labels", Users: func(w *World) {
			w.creates(soon, "blue", "a", twoSteps)
			w.editsPod(soon+100*time.Millisecond, "user takes a pod's labels", func(p *corev1.Pod) { p.Labels = nil })
		}},
		// Tools that group the objects of an application prepend an owner reference.
		{Name: "pod gets another owner", Users: func(w *World) {
			w.creates(soon, "blue", "a", twoSteps)
			w.editsPod(soon+4*time.Second, "user owns a pod, too", func(p *corev1.Pod) {
				another := metav1.OwnerReference{APIVersion: "example.com/v1", Kind: "Application", Name: "shop", UID: "of-a-shop"}
				p.OwnerReferences = append([]metav1.OwnerReference{another}, p.OwnerReferences...)
			})
		}},
		{Name: "a claim that is lost", Users: losesClaim},
	}
}

// losesClaim creates a TaskRun with a PVC, and deletes the PVC as soon as the first step has started.
func losesClaim(w *World) {
	m := w.drawn("blue", "a", ownClaim)
	m.expect.Reason, m.expect.Results = string(crds.TaskRunReasonClaimLost), ""
	w.submits(soon, "blue", "a", m)
	starts := func(e apiserver.Exchange) bool {
		return e.Resource == "pods" && e.Committed() && e.After != nil && e.Key.Name == "a-pod" && firstStepRan(apiserver.As[corev1.Pod](e.After))
	}
	w.afterNext(starts, time.Millisecond, func(e apiserver.Exchange) {
		for _, v := range apiserver.As[corev1.Pod](e.After).Spec.Volumes {
			if c := v.PersistentVolumeClaim; c != nil {
				_, _ = w.user.Delete("persistentvolumeclaims", keyOf("blue", c.ClaimName), metav1.DeleteOptions{})
			}
		}
	})
}

// podIsStoppedAndKept checks that the run is cancelled, and that its pod still exists and was stopped by activeDeadlineSeconds.
func podIsStoppedAndKept(c checker) {
	c.onEnd(func() {
		for _, run := range c.TaskRuns {
			if run.state().Reason != cancelled {
				c.reportf("%s %s, want it cancelled", run, run.progress())
			}
			if len(run.Pods) == 0 || run.Pods[len(run.Pods)-1].deletedBy != "" {
				c.reportf("%s has no pod left despite keep-pod-on-cancel", run)
			} else if s := run.Pods[len(run.Pods)-1].last.Status; s.Phase != corev1.PodFailed || s.Reason != "DeadlineExceeded" {
				c.reportf("the pod of %s is %s (%s), want Failed (DeadlineExceeded)", run, s.Phase, s.Reason)
			}
		}
	})
}
