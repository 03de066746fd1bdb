package simulation

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// podLogsAreKept checks invariant I5c: the controller deletes a started pod only on cancellation or timeout, so users can read the logs of failed
// runs. The check waits until the simulation ends, because the controller deletes the pod before marking the run as cancelled or timed out.
func podLogsAreKept(f *Facts, report report) Check {
	type removal struct {
		pod types.NamespacedName
		run types.UID
		by  apiserver.Request
	}
	var removals []removal
	return Check{
		OnExchange: func(e apiserver.Exchange) {
			if e.Resource != "pods" || e.Verb != "delete" || !e.Committed() || !isController(e.Actor) || !firstStepRan(apiserver.As[corev1.Pod](e.Before)) {
				return
			}
			if owner := metav1.GetControllerOf(e.Before); owner != nil {
				removals = append(removals, removal{e.Key, owner.UID, e.Request})
			}
		},
		OnEnd: func() {
			for _, r := range removals {
				if run := f.Runs[r.run]; run != nil && !run.Deleted && !run.stopped(r.pod.Name) {
					report("started pod %s was deleted without a cancellation or timeout (run: %s) by %s", r.pod, condition(run.Last), r.by)
				}
			}
		},
	}
}

// stopped reports whether the attempt that used this pod was cancelled or timed out.
func (r *Run) stopped(pod string) bool {
	run := apiserver.As[crds.TaskRun](r.Last)
	for i, attempt := range append(slices.Clip(run.Status.RetriesStatus), run.Status) {
		if c, _ := attempt.Conditions.Get(crds.ConditionSucceeded); podName(run.Name, i) == pod {
			return c.Reason == cancelled || outcomeOf(c) == timedOut
		}
	}
	return false
}
