package simulation

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// keptPod returns a workload that cancels a run while keep-pod-on-cancel is enabled.
func keptPod() Workload {
	return Workload{Name: "cancel of a run whose pod is kept", check: isStoppedAndKept, Users: func(w *World) {
		w.account("blue")
		w.flags(map[string]string{"keep-pod-on-cancel": "true"})
		w.creates(soon, "blue", "a", longRun)
		w.cancels(soon+45*time.Second, "blue", "a") // late enough for a crashed controller to have recovered
	}}
}

// longRun returns a run that keeps running until a user cancels it.
func longRun(draw) (crds.TaskRunSpec, Expect) {
	return embedded(stepOf("long", sleeping(30*time.Minute))), Expect{Reason: cancelled, Work: 5 * time.Second}
}

// isStoppedAndKept checks that the run is cancelled, and that its pod still exists and was stopped by activeDeadlineSeconds.
func isStoppedAndKept(f *Facts, report report) Check {
	key := types.NamespacedName{Namespace: "blue", Name: "a-pod"}
	var last *apiserver.Object
	return Check{
		OnExchange: func(e apiserver.Exchange) {
			if e.Resource == "pods" && e.Key == key && e.Committed() {
				last = e.After
			}
		},
		OnEnd: func() {
			for _, run := range f.Runs {
				if c := apiserver.As[crds.TaskRun](run.Last).Succeeded(); c.Reason != cancelled {
					report("%s was cancelled, and ended with %q", run.Key, c.Reason)
				}
			}
			if len(f.Runs) > 0 && last == nil {
				report("pod %s was deleted despite keep-pod-on-cancel", key)
			}
			if last == nil {
				return
			}
			pod := apiserver.As[corev1.Pod](last)
			if s := pod.Status; s.Phase != corev1.PodFailed || s.Reason != "DeadlineExceeded" || pod.DeletionTimestamp != nil {
				report("pod %s should be stopped and kept, but is %s (%s)", key, s.Phase, s.Reason)
			}
		},
	}
}
