package simulation

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// earlierPods returns the pods that a TaskRun had before its newest one.
func (r *Run) earlierPods() []*Pod { return r.Pods[:len(r.Pods)-1] }

// atMostOneLivePod checks invariant I1: a TaskRun has at most one live pod across all attempts, and never reports another run's pod as its own.
func atMostOneLivePod(c checker) {
	c.onPodCreated(func(_ apiserver.Exchange, run *Run, pod *Pod) {
		for _, other := range filtered(run.earlierPods(), (*Pod).live) {
			c.reportf("pod %s was created while pod %s of the same run was still live", pod, other)
		}
	})
	c.onTaskRunUpdate(func(_ apiserver.Exchange, run *Run, _, after *crds.TaskRun) {
		name := after.Status.PodName
		if (name != "" || len(after.Status.Steps) > 0) && !slices.ContainsFunc(run.Pods, func(pod *Pod) bool { return pod.key.Name == name }) {
			c.reportf("%s has status.podName %q, but has owned only the pods %s", run, name, run.Pods)
		}
	})
}

// noOverlappingAttempts checks invariant I1b: a retry gets no pod while the previous pod may still run. A pod that is being deleted or stopped counts as
// running here, because it does keep running if its node is unreachable.
func noOverlappingAttempts(c checker) {
	c.onPodCreated(func(_ apiserver.Exchange, run *Run, pod *Pod) {
		if earlier := run.earlierPods(); len(earlier) > 0 && earlier[len(earlier)-1].mayRunSteps() {
			c.reportf("%s is created although no kubelet has reported that %s stopped", pod, earlier[len(earlier)-1])
		}
	})
}

// mayRunSteps reports whether a pod is scheduled to a node, has unfinished steps and has no failed step.
func (p *Pod) mayRunSteps() bool {
	steps := stepStatuses(p.last)
	ended := filtered(steps, func(s corev1.ContainerStatus) bool { return s.State.Terminated != nil })
	failed := slices.ContainsFunc(ended, func(s corev1.ContainerStatus) bool { return s.State.Terminated.ExitCode != 0 })
	return !p.deleted && p.last.Spec.NodeName != "" && !stepsEnded(p.last) && !failed && (len(steps) == 0 || len(ended) < len(steps))
}

// startedPodNotRecreated checks part of invariant I3: a pod whose first step has started is never recreated, whether or not the
// controller could see that start.
func startedPodNotRecreated(c checker) {
	c.on(givesPodToRun, func(e apiserver.Exchange) {
		if c.podsByUID[e.After.GetUID()].run == nil {
			c.reportf("pod %s was created, but no existing TaskRun owns it", e.Key)
		}
	})
	c.onPodCreated(func(_ apiserver.Exchange, run *Run, pod *Pod) {
		if run.attemptOf(pod) < 0 { // reject only a pod for a future attempt, because the create request for an earlier attempt can arrive late
			c.reportf("pod %s was created, but its run is only in attempt %d", pod, len(run.taskRun().Status.RetriesStatus))
		}
		for _, earlier := range run.earlierPods() {
			if earlier.key == pod.key && earlier.hasRun() {
				c.reportf("pod %s was recreated after its first step had started", pod)
				return
			}
		}
	})
}

// attemptOf returns the number of the TaskRun attempt that the pod belongs to, judging by the pod's name. It returns -1 if the run has had no such attempt.
func (r *Run) attemptOf(pod *Pod) int {
	for attempt := range attemptsOf(r.taskRun()) {
		if pod.key.Name == podName(r.Key.Name, attempt) {
			return attempt
		}
	}
	return -1
}

// usedPVCNotRecreated checks part of invariant I3: a retry must find the data that earlier attempts left in the workspace. A PVC that is deleted
// before any step has started is empty, so the controller may recreate it.
func usedPVCNotRecreated(c checker) {
	names := map[*Run]map[string]bool{} // the PVCs created for each TaskRun
	c.on(pvcCreated, func(e apiserver.Exchange) {
		run := c.ownerOf(e.After)
		if run == nil {
			c.reportf("PVC %s was created for a run that does not exist", e.Key)
		}
		if run == nil || run.resource != "taskruns" {
			return
		}
		if names[run][e.Key.Name] && slices.ContainsFunc(run.Pods, (*Pod).hasRun) {
			c.reportf("PVC %s was recreated after a step of its run had started", e.Key)
		}
		names[run] = merged(names[run], map[string]bool{e.Key.Name: true})
		templates := count(run.taskRun().Spec.Workspaces, func(w crds.WorkspaceBinding) bool { return w.VolumeClaimTemplate != nil })
		if len(names[run]) > templates {
			c.reportf("%s is PVC number %d of a run that has only %d volumeClaimTemplates", e.Key, len(names[run]), templates)
		}
	})
	c.onPodCreated(func(_ apiserver.Exchange, run *Run, pod *Pod) {
		for _, v := range pod.last.Spec.Volumes {
			if claim := v.PersistentVolumeClaim; claim != nil && !names[run][claim.ClaimName] && !bindsPVC(run.taskRun(), claim.ClaimName) {
				c.reportf("pod %s was created before its PVC %s", pod, claim.ClaimName)
			}
		}
	})
}

// bindsPVC reports whether a workspace or volume of the TaskRun refers to the PVC by claimName. The controller does not have to create such a PVC.
func bindsPVC(run *crds.TaskRun, name string) bool {
	return strings.Contains(text(run.Spec), `"claimName":`+text(name))
}

// completedRunPodStops checks invariant I5b: at the end of the simulation, no completed run has a running pod.
func completedRunPodStops(c checker) {
	c.onEnd(func() {
		for _, pod := range c.pods {
			if run := pod.run; run != nil && !run.Completed.IsZero() && !run.Deleted && pod.live() && pod.owned() {
				c.reportf("%s has completed, but its pod %s is still running", run, pod)
			}
		}
	})
}

// podLogsAreKept checks invariant I5c: the controller deletes a started pod only on cancellation or timeout, so users can read the logs of failed
// runs. The check waits until the simulation ends, because the controller deletes the pod before marking the run as cancelled or timed out.
func podLogsAreKept(c checker) {
	c.onExchange(func(e apiserver.Exchange) {
		if e.Resource != "pods" || e.Verb != "delete" || !workWritten(e) || !firstStepRan(apiserver.As[corev1.Pod](e.Before)) {
			return
		}
		run, pod := c.ownerOf(e.Before), c.podsByUID[e.Before.GetUID()]
		c.onEnd(func() {
			if run != nil && run.resource == "taskruns" && !run.Deleted && !run.wasStoppedIn(pod) {
				c.reportf("started pod %s was deleted without a cancellation or timeout by %s; its run %s", pod, e.Request, run.progress())
			}
		})
	})
}

// wasStoppedIn reports whether the attempt that used this pod was cancelled or timed out.
func (r *Run) wasStoppedIn(pod *Pod) bool {
	attempt := r.attemptOf(pod)
	if attempt < 0 {
		return false
	}
	c := conditionOf(attemptsOf(r.taskRun())[attempt])
	return c.Reason == cancelled || outcomeOf(c) == timedOut
}

// rejectionsAreAwaitedOrReported checks that a TaskRun whose pod the API server rejects keeps waiting (fault 17 in README.md). The run may be cancelled or time
// out. It may also fail if the rejection is permanent and the run's message quotes the error.
func rejectionsAreAwaitedOrReported(c checker) {
	rejected := map[types.NamespacedName]string{} // the last pod creation error of each run that has no pod
	pods := map[types.NamespacedName]int{}        // number of existing pods, with an entry for each run that ever had one
	c.onExchange(func(e apiserver.Exchange) {
		switch run := runOf(e.Request); {
		case podCreated(e):
			pods[run]++
			delete(rejected, run)
		case e.Resource == "pods" && e.Committed() && e.After == nil:
			pods[run]--
		case createsPod(e.Request) && pods[run] == 0 && containsAny(e.Message, slices.Concat(awaitedRejections(), finalRejections())):
			rejected[run] = e.Message
		}
	})
	c.onTaskRunUpdate(func(_ apiserver.Exchange, run *Run, before, after *crds.TaskRun) {
		_, hadPod := pods[run.Key]
		switch reason := after.Succeeded().Reason; {
		case rejected[run.Key] == "" || before.IsDone() || !after.IsDone() || failedForRejection(after.Succeeded()):
		case reason == cancelled || reason == timedOut:
		case hadPod && after.IsSuccessful(): // an earlier pod of this run succeeded, and its watch event arrived late
		case reason == string(crds.TaskRunReasonPodDeleted): // an earlier pod had started and was deleted
		default:
			c.reportf("%s %s, but its only problem was this rejection of its pod: %s", run, run.progress(), rejected[run.Key])
		}
	})
}
