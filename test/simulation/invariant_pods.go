package simulation

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// podRecord is the history of one pod in the API server. The pod's name identifies the attempt.
type podRecord struct {
	key         types.NamespacedName
	run         types.UID
	owned       bool                 // the run is still the pod's controller owner
	live        bool                 // steps are unfinished, and the pod is not being deleted or stopped
	started     bool                 // the kubelet has reported the start of the first step
	deliveredTo map[string]time.Time // when each controller process first received a watch event showing that the first step started
	inStatus    bool                 // the run's status records the start of a step
}

// podRecords tracks the pods of TaskRuns. A pod that was created ahead of its TaskRun is added when the TaskRun becomes its owner.
type podRecords map[types.UID]*podRecord

func (p podRecords) see(e apiserver.Exchange) {
	if e.Resource != "pods" || !e.Committed() || isWaiting(e.After) {
		return
	}
	if e.After == nil {
		if record := p[e.Before.GetUID()]; record != nil {
			record.live = false
		}
		return
	}
	pod := apiserver.As[corev1.Pod](e.After)
	record := p[pod.UID]
	if record == nil {
		record = &podRecord{key: e.Key, live: true, deliveredTo: map[string]time.Time{}}
		if owner := metav1.GetControllerOf(pod); owner != nil {
			record.run = owner.UID
		}
		p[pod.UID] = record
	}
	owner := metav1.GetControllerOf(pod)
	record.owned = owner != nil && owner.UID == record.run
	record.live = pod.DeletionTimestamp == nil && !stopRequested(pod) && !stepsEnded(pod)
	record.started = record.started || firstStepRan(pod)
}

// seeRunStatus marks the pods that have a started step in their TaskRun's status.
func (p podRecords) seeRunStatus(e apiserver.Exchange) {
	if e.Resource != "taskruns" || !e.Committed() || e.After == nil {
		return
	}
	run := apiserver.As[crds.TaskRun](e.After)
	for _, attempt := range append(slices.Clip(run.Status.RetriesStatus), run.Status) {
		for _, step := range attempt.Steps {
			if step.Running == nil && step.Terminated == nil {
				continue
			}
			for _, record := range p.of(run.UID) {
				record.inStatus = record.inStatus || record.key.Name == attempt.PodName
			}
		}
	}
}

// seeEvent records which processes have received a watch event showing that a pod's first step started.
func (p podRecords) seeEvent(e apiserver.Event) {
	if record := p[e.Object.GetUID()]; record != nil && e.Watch.Resource == "pods" && !isWaiting(e.Object) && firstStepRan(apiserver.As[corev1.Pod](e.Object)) {
		record.deliveredTo[e.Watch.Actor] = cmp.Or(record.deliveredTo[e.Watch.Actor], time.Now())
	}
}

// knownTo reports whether a watch event or the TaskRun's status has shown the controller process that the pod's first step started.
// An event that arrives after the process has sent its request is too late.
func (l *podRecord) knownTo(e apiserver.Exchange) bool {
	at, delivered := l.deliveredTo[e.Actor]
	return l.started && (delivered && !at.After(e.Sent) || l.inStatus)
}

// stopRequested reports whether activeDeadlineSeconds was lowered to make the kubelet stop the pod.
func stopRequested(pod *corev1.Pod) bool {
	return pod.Spec.ActiveDeadlineSeconds != nil && *pod.Spec.ActiveDeadlineSeconds <= 1
}

// stepsEnded reports whether all steps and regular sidecars have terminated. The kubelet stops native sidecars itself.
func stepsEnded(pod *corev1.Pod) bool {
	if pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed {
		return true
	}
	ended := 0
	for _, s := range pod.Status.ContainerStatuses {
		if s.State.Terminated != nil {
			ended++
		}
	}
	return ended > 0 && ended == len(pod.Spec.Containers)
}

// firstStepRan reports whether the first step has started. A container that was terminated without starting does not count.
func firstStepRan(pod *corev1.Pod) bool {
	for _, s := range pod.Status.ContainerStatuses {
		if s.Name == pod.Spec.Containers[0].Name {
			return s.State.Running != nil || s.State.Terminated != nil && !s.State.Terminated.StartedAt.IsZero()
		}
	}
	return false
}

func (p podRecords) of(run types.UID) []*podRecord {
	var uids []types.UID
	for uid, record := range p {
		if record.run == run {
			uids = append(uids, uid)
		}
	}
	slices.Sort(uids)
	all := make([]*podRecord, len(uids))
	for i, uid := range uids {
		all[i] = p[uid]
	}
	return all
}

// createdFor reports whether the controller created an object of this resource in the API call, and returns the UID of the owning run. A TaskRun's
// adoption of a prestarted pod also counts as a creation, so that the same invariants apply.
func createdFor(e apiserver.Exchange, resource string) (run types.UID, ok bool) {
	if e.Resource != resource || !e.Committed() || e.Before != nil && !isAdoption(e) || !isController(e.Actor) || isWaiting(e.After) {
		return "", false
	}
	for _, owner := range e.After.GetOwnerReferences() {
		if owner.Controller != nil && *owner.Controller {
			return owner.UID, true
		}
	}
	return "", true
}

// podNameProblem returns an error message if the pod name belongs to neither the current nor an earlier attempt of the run, and "" otherwise.
// Earlier attempts are accepted because a create request can arrive late.
func (r *Run) podNameProblem(pod string) string {
	if r == nil {
		return "but its run does not exist"
	}
	run := apiserver.As[crds.TaskRun](r.Last)
	for attempt := range len(run.Status.RetriesStatus) + 1 {
		if pod == podName(run.Name, attempt) {
			return ""
		}
	}
	return fmt.Sprintf("but its run is only in attempt %d", len(run.Status.RetriesStatus))
}

// podName returns the name of an attempt's pod. Simulated names are short enough to need no truncation.
func podName(run string, attempt int) string {
	if attempt == 0 {
		return run + "-pod"
	}
	return fmt.Sprint(run, "-pod-retry", attempt)
}

// atMostOneLivePod checks invariant I1: a TaskRun has at most one live pod across all attempts, and never reports another run's pod as its own.
func atMostOneLivePod(_ *Facts, report report) Check {
	records := podRecords{}
	return Check{OnExchange: func(e apiserver.Exchange) {
		if run, ok := createdFor(e, "pods"); ok {
			for _, other := range records.of(run) {
				if other.live {
					report("pod %s was created while pod %s of the same run was still live", e.Key, other.key)
				}
			}
		}
		records.see(e)
		if e.Resource != "taskruns" || !isController(e.Actor) || !e.Committed() || e.After == nil {
			return
		}
		run := apiserver.As[crds.TaskRun](e.After)
		if len(run.Status.Steps) == 0 && run.Status.PodName == "" {
			return
		}
		for _, record := range records {
			if record.run == run.UID && record.key.Name == run.Status.PodName {
				return
			}
		}
		report("%s has status.podName %q, but never owned that pod", e.Key, run.Status.PodName)
	}}
}

// startedPodNotRecreated checks part of invariant I3: a pod whose first step has started is never recreated. It applies only if a watch event or the
// run's status showed that start to the controller. See docs/contribute/decisions.md.
func startedPodNotRecreated(f *Facts, report report) Check {
	records := podRecords{}
	return Check{
		OnExchange: func(e apiserver.Exchange) {
			if run, ok := createdFor(e, "pods"); ok {
				if why := f.Runs[run].podNameProblem(e.Key.Name); why != "" {
					report("pod %s was created, %s", e.Key, why)
				}
				for _, earlier := range records.of(run) {
					if earlier.key != e.Key {
						continue // this pod belongs to a different attempt of the run
					}
					if earlier.knownTo(e) {
						report("pod %s was recreated after its first step had started (watch event sent to %s: %t; recorded in the status: %t)",
							e.Key, e.Actor, !earlier.deliveredTo[e.Actor].IsZero(), earlier.inStatus)
						break
					}
				}
			}
			records.see(e)
			records.seeRunStatus(e)
		},
		OnEvent: records.seeEvent,
	}
}
