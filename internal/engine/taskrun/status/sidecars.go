package status

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/engine/taskrun/failure"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/runmessage"
	"millrace/internal/formats/steplog"
)

// sidecarStatuses returns the statuses of the task's sidecars, in the order of the pod's spec.
func sidecarStatuses(pod *corev1.Pod) []corev1.ContainerStatus {
	all := slices.Concat(pod.Status.ContainerStatuses, pod.Status.InitContainerStatuses)
	isSidecar := func(c corev1.Container) bool { return strings.HasPrefix(c.Name, layout.SidecarPrefix) }
	return statusesOf(slices.Concat(pod.Spec.Containers, pod.Spec.InitContainers), all, isSidecar)
}

func isNativeSidecar(container corev1.Container) bool {
	return container.RestartPolicy != nil && *container.RestartPolicy == corev1.ContainerRestartPolicyAlways
}

func sidecarStates(pod *corev1.Pod) []crds.SidecarState {
	statuses := sidecarStatuses(pod)
	states := make([]crds.SidecarState, 0, len(statuses))
	for _, status := range statuses {
		if isSupervisedSidecar(pod, status.Name) {
			status.State = supervisedSidecarState(status.State)
		}
		if wasStoppedAfterSteps(pod, status) {
			status.State.Terminated = asStopped(status.State.Terminated)
		}
		states = append(states, crds.SidecarState{
			ContainerState: crds.ContainerState(status.State),
			Name:           strings.TrimPrefix(status.Name, layout.SidecarPrefix),
			Container:      status.Name,
			ImageID:        status.ImageID,
		})
	}
	return states
}

// wasStoppedAfterSteps reports whether the controller, or the kubelet for a native sidecar, stopped
// a sidecar after the last step.
func wasStoppedAfterSteps(pod *corev1.Pod, sidecar corev1.ContainerStatus) bool {
	terminated := sidecar.State.Terminated
	if terminated == nil || !AllStepsTerminated(pod) || terminated.FinishedAt.Time.Before(FinishedAt(pod)) {
		return false
	}
	_, native := findContainerStatus(pod.Status.InitContainerStatuses, sidecar.Name)
	return native || HasStopDeadline(pod)
}

// asStopped gives a stopped sidecar the reason Completed, as Tekton does, because tools show any
// other reason as a failure. It keeps the exit code, and reasons such as OOMKilled.
func asStopped(terminated *corev1.ContainerStateTerminated) *corev1.ContainerStateTerminated {
	stopped := *terminated
	if stopped.Reason == "Error" || stopped.Reason == "ContainerStatusUnknown" {
		stopped.Reason = "Completed"
	}
	return &stopped
}

// WithStoppedSidecars updates the states of sidecars that terminated after the attempt completed.
func WithStoppedSidecars(states []crds.SidecarState, pod *corev1.Pod) []crds.SidecarState {
	states = slices.Clone(states)
	for _, current := range sidecarStates(pod) {
		i := slices.IndexFunc(states, func(s crds.SidecarState) bool { return s.Container == current.Container })
		if i >= 0 && states[i].Terminated == nil && current.Terminated != nil {
			states[i] = current
			states[i].Terminated = asStopped(current.Terminated)
		}
	}
	return states
}

// maxSidecarStarts is the number of failed starts of a native sidecar that fails its run.
const maxSidecarStarts = 4

// CrashLoopingSidecar returns an error if a crashing sidecar keeps the steps from starting.
func CrashLoopingSidecar(pod *corev1.Pod) *failure.Error {
	if PodStarted(pod) && hasReadyAnnotation(pod) {
		return nil
	}
	for _, status := range sidecarStatuses(pod) {
		last := lastTermination(status)
		hasCrashed := last != nil && last.ExitCode != 0
		isUp := status.Started != nil && *status.Started || status.State.Running != nil
		hasStartsLeft := int(status.RestartCount) < maxSidecarStarts-1
		if !hasCrashed || isUp || hasStartsLeft {
			continue
		}
		reason := crds.TaskRunReasonSidecarFailed
		if last.Reason == ReasonOOMKilled {
			reason = crds.TaskRunReasonSidecarOOM
		}
		return failure.Newf(reason, "%s: %s; it was started %d times, and the steps wait for it",
			runmessage.Exited.Format(status.Name, last.ExitCode), last.Reason, status.RestartCount+1)
	}
	return nil
}

func lastTermination(status corev1.ContainerStatus) *corev1.ContainerStateTerminated {
	return cmp.Or(status.State.Terminated, status.LastTerminationState.Terminated)
}

// describeSidecarCrashes describes earlier sidecar crashes, which may explain a step's failure.
func describeSidecarCrashes(pod *corev1.Pod) string {
	var message strings.Builder
	for _, status := range sidecarStatuses(pod) {
		if last := status.LastTerminationState.Terminated; last != nil && last.ExitCode != 0 {
			fmt.Fprintf(&message, "; %q had exited with code %d: %s", status.Name, last.ExitCode, last.Reason)
		}
	}
	return message.String()
}

// sidecarFailure finds a non-native sidecar that failed before the steps finished. If a step also
// failed, the run reports the sidecar's failure as the reason, as Tekton does.
func sidecarFailure(pod *corev1.Pod) (crds.TaskRunReason, string, bool) {
	last := FinishedAt(pod)
	early := collect.Filter(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool {
		t := s.State.Terminated
		if !strings.HasPrefix(s.Name, layout.SidecarPrefix) || t == nil {
			return false
		}
		stoppedWithSteps := IsPodBeingStopped(pod) && t.FinishedAt.Time.Equal(last)
		return !t.FinishedAt.After(last) && !stoppedWithSteps
	})
	return describeFirstFailedContainer(early, crds.TaskRunReasonSidecarOOM, crds.TaskRunReasonSidecarFailed)
}

func hasReadyAnnotation(pod *corev1.Pod) bool { return pod.Annotations[crds.AnnotationReady] != "" }

// NeedsReadyAnnotation reports whether the controller should now set the pod's ready annotation: it
// is not set yet, and every declared or injected sidecar is ready or has finished.
func NeedsReadyAnnotation(pod *corev1.Pod) bool {
	return !hasReadyAnnotation(pod) && len(UnreadySidecars(pod)) == 0
}

// UnreadySidecars returns the container names of the declared and injected sidecars that keep the first step from starting.
func UnreadySidecars(pod *corev1.Pod) (names []string) {
	if hasReadyAnnotation(pod) {
		return nil
	}
	// Check native sidecars too: the kubelet starts the steps without waiting for their readiness.
	for _, c := range pod.Spec.InitContainers {
		status, _ := findContainerStatus(pod.Status.InitContainerStatuses, c.Name)
		finished := lastTermination(status) != nil && lastTermination(status).ExitCode == 0
		isProbed := isNativeSidecar(c) && c.ReadinessProbe != nil
		if isProbed && !status.Ready && !finished {
			names = append(names, c.Name)
		}
	}
	for _, c := range pod.Spec.Containers {
		status, _ := findContainerStatus(pod.Status.ContainerStatuses, c.Name)
		isSidecar := !layout.IsStep(c.Name) && !layout.IsTrailing(c.Name)
		if isSidecar && !status.Ready && status.State.Terminated == nil {
			names = append(names, c.Name)
		}
	}
	return names
}

// InjectedSidecarWait returns a message if a started pod's steps wait for an injected sidecar, or else "". Nothing else in the run's
// status shows such a sidecar. It does not fail the run, because the sidecar may recover, for example when its mesh does.
func InjectedSidecarWait(pod *corev1.Pod) string {
	name, found := find(UnreadySidecars(pod), layout.IsInjected)
	if !found || !PodStarted(pod) {
		return ""
	}
	state := "is not ready"
	if w := ContainerStatus(pod, name).State.Waiting; w != nil && w.Reason != "" {
		state = "is waiting with the reason " + w.Reason
	}
	return fmt.Sprintf("%s %s; if this lasts, check its log and the pod's events, or exempt the run's pods from the injection",
		runmessage.AwaitsInjectedSidecar.Format(name), state)
}

func isSupervisedSidecar(pod *corev1.Pod, container string) bool {
	isIt := func(c corev1.Container) bool {
		return c.Name == container && slices.Equal(c.Command, []string{layout.Entrypoint, layout.SuperviseCommand})
	}
	return slices.ContainsFunc(pod.Spec.Containers, isIt) || slices.ContainsFunc(pod.Spec.InitContainers, isIt)
}

// supervisedSidecarState replaces the entrypoint's exit code with that of the sidecar's command.
func supervisedSidecarState(state corev1.ContainerState) corev1.ContainerState {
	if state.Terminated == nil {
		return state
	}
	line, message, _ := strings.Cut(state.Terminated.Message, "\n")
	number, reported := strings.CutPrefix(line, steplog.SidecarStopped)
	code, err := strconv.ParseUint(number, 10, 8)
	if !reported || err != nil {
		return state
	}
	terminated := *state.Terminated
	terminated.ExitCode, terminated.Message = int32(code), message
	return corev1.ContainerState{Terminated: &terminated}
}
