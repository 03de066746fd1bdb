package describe

import (
	"cmp"
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/cli/logs"
)

// maxEventReads bounds the requests for a run in which many pods are slow to start.
const maxEventReads = 8

// fetchEvents reads the events of the pods that wait for a sidecar or are slow to start. Only events have a probe's error, or show an image pull.
// It ignores errors, because a summary does not need the events.
func (c *client) fetchEvents(ctx context.Context, snap *snapshot, namespace string) {
	var probed, slow []string
	for i := range snap.pods {
		switch pod := &snap.pods[i]; {
		case pod.Spec.NodeName == "" || time.Since(pod.CreationTimestamp.Time) < logs.ShortWait:
		case unreadySidecar(pod) != "":
			probed = append(probed, pod.Name)
		case pod.Status.Phase == corev1.PodPending:
			slow = append(slow, pod.Name)
		}
	}
	for _, run := range append(slices.Clip(snap.taskRuns), snap.taskRun) {
		if run != nil && mayHaveWaitedForProbe(run) && !slices.Contains(probed[:min(len(probed), maxEventReads)], run.Status.PodName) {
			probed = append(probed, run.Status.PodName)
		}
	}
	pods := slices.Concat(probed, slow)
	snap.events = map[string][]corev1.Event{}
	for _, pod := range pods[:min(len(pods), maxEventReads)] {
		events, err := c.core.Events(namespace).List(ctx, metav1.ListOptions{FieldSelector: "involvedObject.name=" + pod})
		if err != nil {
			return
		}
		slices.SortStableFunc(events.Items, func(a, b corev1.Event) int {
			return cmp.Or(a.LastTimestamp.Compare(b.LastTimestamp.Time), cmp.Compare(a.Name, b.Name)) // the name ends with the time in nanoseconds
		})
		snap.events[pod] = events.Items
	}
}

// mayHaveWaitedForProbe reports whether a TaskRun was stopped before its first step completed, and has a sidecar whose probe can delay that step.
func mayHaveWaitedForProbe(run *crds.TaskRun) bool {
	status := run.Status
	stopped := run.Succeeded().Reason == string(crds.TaskRunReasonTimedOut) || run.IsFailed() && run.IsCancelled()
	if !stopped || status.TaskSpec == nil || len(status.Steps) == 0 {
		return false
	}
	exit := status.Steps[0].Terminated
	firstStepIsUnfinished := exit == nil || exit.ContainerID == ""
	hasProbe := func(s crds.Sidecar) bool { return s.ReadinessProbe != nil || s.StartupProbe != nil }
	return firstStepIsUnfinished && slices.ContainsFunc(status.TaskSpec.Sidecars, hasProbe)
}

// startActivity returns what the kubelet is doing to start a pod, or "".
func startActivity(pod *corev1.Pod, events []corev1.Event) string {
	if n := len(events); n > 0 && events[n-1].Reason == "Pulling" {
		return "waiting for an image: " + events[n-1].Message
	}
	if pod == nil {
		return ""
	}
	for _, c := range pod.Status.InitContainerStatuses {
		if c.State.Running != nil && !isSidecar(pod, c.Name) {
			return "waiting for init container " + c.Name + " to complete"
		}
	}
	return ""
}
