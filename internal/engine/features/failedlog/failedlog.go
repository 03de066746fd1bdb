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
	"millrace/internal/base/notes"
	"millrace/internal/engine/logsecrets"
	"millrace/internal/engine/taskrun"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/formats/keptlog"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/runwarning"
)

// These constants limit the part of the log that is kept.
const (
	maxLines     = 50
	maxBytes     = 4 << 10
	maxLineBytes = 500
)

const useCollector = "to keep the log in such cases, use the cluster's log collector"

// TaskRuns reads the log before any action that fails the run, and warns if a kept log would not be masked.
func TaskRuns() taskrun.Feature {
	return taskrun.Feature{Plan: planner.Feature{Revise: keepLog}, BeforePodStarts: warnIfUnmasked}
}

// logTails is the note of a reconcile that has tried to read logs. It maps each container to the end of its log.
type logTails map[string]string

func isWanted(run *crds.TaskRun) bool { return run.Annotations[crds.AnnotationKeepFailedLog] == "true" }

// keepLog reads the logs before any action of a plan that fails the run, because one of them may delete the pod.
func keepLog(pl *planner.Planner, p planner.Plan) planner.Plan {
	if !isWanted(pl.Run) || pl.StoreErr != nil {
		return p
	}
	i, final := pl.FailureWrite(p)
	if i < 0 || pl.Run.IsCancelled() && !crds.CancelledByTimeout(pl.Run.Spec.StatusMessage) {
		return p
	}
	switch {
	case !pl.OwnsPod() || pl.NodeProblem() != "":
		if slices.ContainsFunc(pl.Run.Status.Steps, func(s crds.StepState) bool { return s.Running != nil || s.Terminated != nil }) {
			final = withWarning(final, "the pod is gone or its node does not answer; "+useCollector)
		}
	case !logsecrets.Masks(pl.Pod):
	case logsecrets.UnknownSecrets(pl.Run) != "":
		final = withWarning(final, logsecrets.UnknownSecrets(pl.Run)+", so the log could show them; read it with kubectl logs before the pod is deleted")
	default:
		var read *readTail
		if final, read = withLogs(pl, final); read != nil {
			return planner.Plan{Why: "the run keeps the log of its failed step", Actions: []planner.Action{*read}}
		}
	}
	p.Actions = slices.Clone(p.Actions)
	p.Actions[i] = planner.PatchStatus{Status: final}
	return p
}

// withLogs returns the final status with the logs, or else the action that reads one of them.
func withLogs(pl *planner.Planner, final crds.TaskRunStatus) (crds.TaskRunStatus, *readTail) {
	step, sidecar := keptlog.Log{Container: failedContainer(pl.Pod)}, keptlog.Log{Container: crashedSidecar(pl.Pod)}
	if pl.State == planner.Stopping {
		step.Container = failedContainer(status.BeforeStop(pl.Pod))
	}
	if sidecar.Container != "" && logsecrets.Withheld(pl.Run, pl.Pod, sidecar.Container) != "" {
		final = withWarning(final, "the log of "+sidecar.Container+" could show the task's secrets; read it with kubectl logs before the pod is deleted")
		sidecar.Container = ""
	}
	tails := notes.Get[logTails](pl.Notes)
	for _, log := range []*keptlog.Log{&step, &sidecar} {
		var wasRead bool
		if log.Text, wasRead = tails[log.Container]; !wasRead && log.Container != "" {
			return final, &readTail{log.Container, log == &step && mayBeRotated(final.Steps, log.Container)}
		}
	}
	final.Annotations = keptlog.Add(final.Annotations, step, sidecar)
	condition, _ := final.Conditions.Get(crds.ConditionSucceeded)
	if explained := withRunningStep(condition, step); explained.Message != condition.Message {
		final = pl.WithCondition(final, explained)
	}
	return final, nil
}

func withWarning(s crds.TaskRunStatus, message string) crds.TaskRunStatus {
	s.Annotations = runwarning.Add(s.Annotations, runwarning.Warning{Reason: runwarning.LogNotKept, Message: message})
	return s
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
		isExecuting := state.Running != nil && !status.StepsAreBlocked(pod)
		if layout.IsStep(name) && (crds.StepFailed(state.Terminated) || isExecuting) {
			return name
		}
	}
	return ""
}

// crashedSidecar returns the first sidecar that has exited with an error, or "". A sidecar that was stopped after the steps does not count.
func crashedSidecar(pod *corev1.Pod) string {
	const exitOnSIGTERM = 128 + 15
	for _, c := range pod.Status.ContainerStatuses {
		exit := c.State.Terminated
		crashed := exit != nil && exit.ExitCode != 0 && exit.ExitCode != exitOnSIGTERM
		if crashed && strings.HasPrefix(c.Name, layout.SidecarPrefix) {
			return c.Name
		}
	}
	return ""
}

// lastLines returns the end of a log as valid text, with long lines shortened. It replaces NUL, which Tekton Results cannot store and a
// variable cannot hold. Dropping it could join the pieces of a secret.
func lastLines(log []byte) string {
	var kept []string
	size := 0
	for _, line := range slices.Backward(slices.Collect(strings.Lines(string(log)))) {
		line = strings.ToValidUTF8(strings.ReplaceAll(line, "\x00", "\uFFFD"), "\uFFFD")
		if len(line) > maxLineBytes {
			line = strings.ToValidUTF8(line[:maxLineBytes/2]+" … "+line[len(line)-maxLineBytes/2:], "")
		}
		if size += len(line); size > maxBytes || len(kept) == maxLines {
			break
		}
		kept = append(kept, line)
	}
	slices.Reverse(kept)
	return strings.Join(kept, "")
}
