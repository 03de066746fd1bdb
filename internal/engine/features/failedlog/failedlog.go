// Package failedlog keeps the end of a failed step's log in the status; see crds.AnnotationKeepFailedLog.
//
// The controller reads the log, because the entrypoint does not survive an OOM kill on cgroup v2, and a timeout deletes the pod.
package failedlog

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/base/notes"
	"millrace/internal/engine/taskrun"
	"millrace/internal/engine/taskrun/layout"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/runwarning"
)

// These constants limit the part of the log that is kept.
const (
	maxLines = 50
	maxBytes = 4 << 10
)

const useCollector = "to keep the log in such cases, use the cluster's log collector"

// A keeper knows which pods hide their secrets.
type keeper struct{ masks func(*corev1.Pod) bool }

// TaskRuns attaches the feature to the TaskRun reconciler. It keeps only the log of a pod for which masks is true.
func TaskRuns(masks func(*corev1.Pod) bool) taskrun.Feature {
	k := keeper{masks}
	return taskrun.Feature{Plan: planner.Feature{Revise: k.keepLog}, BeforePodStarts: k.warnIfUnmasked}
}

// A logTail is the note of a reconcile that has tried to read the log.
type logTail struct{ container, text string }

func isWanted(run *crds.TaskRun) bool { return run.Annotations[crds.AnnotationKeepFailedLog] == "true" }

// keepLog reads the log before any action of a plan that fails the run, because one of them may delete the pod.
func (k keeper) keepLog(pl *planner.Planner, p planner.Plan) planner.Plan {
	if !isWanted(pl.Run) || pl.StoreErr != nil {
		return p
	}
	i, final := pl.FailureWrite(p)
	if i < 0 || pl.Run.IsCancelled() && !crds.CancelledByTimeout(pl.Run.Spec.StatusMessage) {
		return p
	}
	withAnnotations := func(annotations map[string]string) planner.Plan {
		final.Annotations, p.Actions = annotations, slices.Clone(p.Actions)
		p.Actions[i] = planner.PatchStatus{Status: final}
		return p
	}
	if !pl.OwnsPod() || pl.NodeProblem() != "" {
		if !slices.ContainsFunc(pl.Run.Status.Steps, func(s crds.StepState) bool { return s.Running != nil || s.Terminated != nil }) {
			return p
		}
		return withAnnotations(runwarning.Add(final.Annotations,
			runwarning.Warning{Reason: runwarning.LogNotKept, Message: "the pod is gone or its node does not answer; " + useCollector}))
	}
	container := failedContainer(pl.Pod)
	if container == "" || !k.masks(pl.Pod) {
		return p
	}
	switch tail := notes.Get[logTail](pl.Notes); {
	case tail.container != container:
		read := readTail{container, mayBeRotated(final.Steps, container)}
		return planner.Plan{Why: "the run keeps the log of its failed step", Actions: []planner.Action{read}}
	case tail.text != "":
		return withAnnotations(collect.Merged(final.Annotations, map[string]string{crds.StatusFailedLog: tail.text, crds.StatusFailedContainer: container}))
	}
	return p
}

// mayBeRotated is false for a step that failed at once. The kubelet looks for large logs only every few seconds, and a log is empty
// only if it was rotated between the step's last output and its end.
func mayBeRotated(steps []crds.StepState, container string) bool {
	return !slices.ContainsFunc(steps, func(s crds.StepState) bool {
		return s.Container == container && s.Terminated != nil && s.Terminated.FinishedAt.Sub(s.Terminated.StartedAt.Time) < 2*time.Second
	})
}

// failedContainer returns the first step that has failed or, in a pod that must be stopped, still runs. Otherwise it returns "".
func failedContainer(pod *corev1.Pod) string {
	for i := range pod.Spec.Containers {
		name := pod.Spec.Containers[i].Name
		state := status.ContainerStatus(pod, name).State
		if layout.IsStep(name) && (crds.StepFailed(state.Terminated) || state.Running != nil && !status.StepsAreBlocked(pod)) {
			return name
		}
	}
	return ""
}

// lastLines returns the end of a log as valid text. It replaces NUL, which Tekton Results cannot store and a variable cannot hold.
// Dropping it could join the pieces of a secret.
func lastLines(log []byte) string {
	text := strings.ToValidUTF8(strings.ReplaceAll(string(log), "\x00", "\uFFFD"), "\uFFFD")
	if len(text) <= maxBytes {
		return text
	}
	text = strings.ToValidUTF8(text[len(text)-maxBytes:], "")
	if _, whole, _ := strings.Cut(text, "\n"); len(whole) > maxBytes/2 {
		return whole
	}
	return text
}
