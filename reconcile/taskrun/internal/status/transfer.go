package status

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/pure"
	"millrace/reconcile/taskrun/internal/failure"
	"millrace/reconcile/taskrun/internal/layout"
)

// A pushReport is the termination message of a push that succeeded. The program entrypoint/transfer writes it.
type pushReport struct {
	Outputs map[string]string `json:"outputs"` // the new manifest of each workspace that changed
	Seconds float64           `json:"seconds"` // the time of the pull and the push
}

func pushesWorkspaces(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.Containers, func(c corev1.Container) bool { return c.Name == layout.PushContainer })
}

func pushDone(pod *corev1.Pod) bool {
	status, _ := findContainerStatus(pod.Status.ContainerStatuses, layout.PushContainer)
	return status.State.Terminated != nil || !pushesWorkspaces(pod)
}

// readPush returns the report of a push that has saved all changes, and otherwise a failure.
func readPush(pod *corev1.Pod) (report pushReport, _ *failure.Error) {
	container, _ := findContainerStatus(pod.Status.ContainerStatuses, layout.PushContainer)
	switch terminated := container.State.Terminated; {
	case terminated == nil:
		return report, failure.Newf(crds.TaskRunReasonWorkspacePushFailed, "the workspace files are lost: the pod ended before %q did", layout.PushContainer)
	case terminated.ExitCode != 0 || json.Unmarshal([]byte(terminated.Message), &report) != nil:
		return report, failure.Newf(crds.TaskRunReasonWorkspacePushFailed, "%s", transferError(container))
	case !savesWhenStopped(pod) && countSteps(pod) > 1 && anyStepReceivedSignal(pod):
		return report, failure.Newf(crds.TaskRunReasonWorkspacePushFailed, "the workspace files are lost: a step may have run during %q", layout.PushContainer)
	}
	return report, nil
}

// transferError describes a pull or push that has failed.
func transferError(container corev1.ContainerStatus) string {
	switch terminated := container.State.Terminated; {
	case terminated.Reason == reasonOOMKilled:
		return exitMessage(container) + "; raise its memory limit in default-container-resource-requirements or the namespace's LimitRange"
	case terminated.ExitCode == exitCodeKilled && terminated.Message == "":
		return fmt.Sprintf("%q was killed with its pod; the steps must exit on SIGTERM, and the push must end, within the grace period", container.Name)
	default:
		return cmp.Or(terminated.Message, exitMessage(container))
	}
}

// savesWhenStopped is false for a pod of an older release, whose push does not wait for steps that were interrupted.
func savesWhenStopped(pod *corev1.Pod) bool {
	if !pushesWorkspaces(pod) {
		return false
	}
	args := pod.Spec.Containers[0].Args
	return slices.Contains(args[:max(0, slices.Index(args, "-step"))], layout.LockFlag)
}

// MaySaveFiles reports whether the pod's push may yet succeed, if the pod is stopped.
func MaySaveFiles(pod *corev1.Pod) bool {
	return savesWhenStopped(pod) && !pushDone(pod) && pod.Status.Phase != corev1.PodSucceeded && pod.Status.Phase != corev1.PodFailed
}

// PushStarted reports whether the container that pushes the files is running.
func PushStarted(pod *corev1.Pod) bool {
	container, _ := findContainerStatus(pod.Status.ContainerStatuses, layout.PushContainer)
	return container.State.Running != nil
}

// StepsAreBlocked reports whether no step can have run its command. Each waits for the sidecars, and for the containers of
// all steps to start.
func StepsAreBlocked(pod *corev1.Pod) bool {
	return !hasReadyAnnotation(pod) || slices.ContainsFunc(stepStatuses(pod), func(s corev1.ContainerStatus) bool {
		t := s.State.Terminated
		return s.State.Waiting != nil && s.LastTerminationState.Terminated == nil || t != nil && t.Reason != reasonNotFound && !ranBeforeTerminating(t)
	})
}

// A Transfer is a pull or push that has begun and has not succeeded.
type Transfer struct {
	Container string    // empty if there is none
	Since     time.Time // by the node's clock
	Error     string    // empty while it runs
}

// UnfinishedTransfer returns the pod's running or failed transfer. It returns none if the cluster or a user has stopped the
// pod, because that is then the cause of the failure.
func UnfinishedTransfer(pod *corev1.Pod) Transfer {
	pull, _ := findContainerStatus(pod.Status.InitContainerStatuses, layout.PullContainer)
	pullFailed := pull.State.Terminated != nil && pull.State.Terminated.ExitCode != 0
	if pullFailed && pod.Status.Reason == reasonEvicted && strings.Contains(pod.Status.Message, "ephemeral") { // a PVC would have held the files
		return Transfer{Container: layout.PullContainer, Error: "the workspace files count as ephemeral storage, so request more of it or use a PVC"}
	}
	timedOut := pod.Status.Reason == "DeadlineExceeded"
	if !pushesWorkspaces(pod) || pod.DeletionTimestamp != nil || pod.Status.Reason != "" && !timedOut || hasStopDeadline(pod) ||
		disruptionTarget(pod) != "" || lostContainer(pod) {
		return Transfer{}
	}
	switch {
	case pull.State.Running != nil:
		return Transfer{Container: layout.PullContainer, Since: pull.State.Running.StartedAt.Time}
	case pullFailed:
		return Transfer{Container: layout.PullContainer, Error: transferError(pull)}
	case !allStepsTerminated(pod) || anyStepReceivedSignal(pod) || failedStepBlockingNext(pod) != "":
		return Transfer{}
	case !pushDone(pod):
		return Transfer{Container: layout.PushContainer, Since: FinishedAt(pod)}
	}
	if _, failed := readPush(pod); failed != nil {
		return Transfer{Container: layout.PushContainer, Error: failed.Message}
	}
	return Transfer{}
}

// LastRetryCause returns the cause in the last line "retrying in DELAY: CAUSE" of a transfer's log, or "".
func LastRetryCause(log []byte) (cause string) {
	for line := range strings.Lines(string(log)) {
		if rest, ok := strings.CutPrefix(line, "retrying in "); ok {
			_, cause, _ = strings.Cut(rest, ": ")
		}
	}
	return truncateMessage(strings.TrimSpace(cause))
}

// WithPullReport records how the files that the pod has pulled may differ from a PVC's. missing describes the lost files
// that the steps run without. A retry keeps what an earlier attempt recorded, because it continues from that attempt's files.
func WithPullReport(status crds.TaskRunStatus, pod *corev1.Pod, missing string) crds.TaskRunStatus {
	container, _ := findContainerStatus(pod.Status.InitContainerStatuses, layout.PullContainer)
	terminated := container.State.Terminated
	if terminated == nil || terminated.ExitCode != 0 {
		return status
	}
	var report struct {
		Warning  string `json:"warning"`
		Conflict string `json:"conflict"`
	}
	if message := terminated.Message; message != "" && json.Unmarshal([]byte(message), &report) != nil { // the kubelet has truncated it
		key, text, _ := strings.Cut(message, `":"`)
		if text += fmt.Sprintf(" (see the log of %q)", layout.PullContainer); key == `{"warning` { // a conflict would come first
			report.Warning = text
		} else {
			report.Conflict = text
		}
	}
	join := func(texts ...string) string {
		return strings.Join(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), "; ")
	}
	problems, _ := crds.WorkspaceProblemsOf(status.Annotations)
	problems.Incomplete = cmp.Or(problems.Incomplete, join(missing, report.Conflict))
	if problems.Incomplete != "" {
		status.Annotations = pure.Merged(status.Annotations, map[string]string{crds.StatusWorkspaceProblems: problems.String()})
	}
	if warning := join(problems.Incomplete, report.Warning); warning != "" {
		status.Annotations = pure.Merged(status.Annotations, map[string]string{crds.StatusWorkspaceWarning: warning})
	}
	return status
}

// WithWorkspaceOutputs records the files that a pod has pushed. It returns a failure if the push did not succeed.
func WithWorkspaceOutputs(run *crds.TaskRun, status crds.TaskRunStatus, pod *corev1.Pod) (crds.TaskRunStatus, *failure.Error) {
	if !pushesWorkspaces(pod) {
		return status, nil
	}
	report, failed := readPush(pod)
	if failed != nil {
		return status, failed
	}
	registry, err := crds.RegistryWorkspacesOf(run.Annotations, run.Spec.Workspaces)
	if err != nil {
		return status, failure.Newf(crds.TaskRunReasonWorkspacePushFailed, "%v", err)
	}
	outputs := crds.WorkspaceDigests{}
	for _, w := range registry.WithOutputs(run.Status.Annotations).Workspaces {
		outputs[w.Name] = append([]string{}, w.Inputs...)
	}
	for name, digest := range report.Outputs {
		outputs[name] = []string{digest}
	}
	status.Annotations = pure.Merged(status.Annotations, map[string]string{
		crds.StatusWorkspaceOutputs: outputs.String(), crds.StatusWorkspaceSeconds: strconv.FormatFloat(report.Seconds, 'f', -1, 64),
	})
	return status, nil
}

// HasPushed reports whether the pod has saved all its changes to a registry.
func HasPushed(pod *corev1.Pod) bool {
	_, failed := readPush(pod)
	return failed == nil
}

// pullFailure returns the message of a pull that failed by itself, or "".
func pullFailure(pod *corev1.Pod) string {
	container, _ := findContainerStatus(pod.Status.InitContainerStatuses, layout.PullContainer)
	if terminated := container.State.Terminated; terminated != nil && terminated.ExitCode == 1 {
		return terminated.Message
	}
	return ""
}
