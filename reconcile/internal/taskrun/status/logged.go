package status

import (
	"bytes"

	corev1 "k8s.io/api/core/v1"
)

// A step prints its termination message to its log if only the working directory initializers
// keep the message from fitting. See the entrypoint's -overflow_up_to.
const (
	messageInLog        = "see the log"
	loggedMessagePrefix = "entrypoint: termination message: "
)

// LoggedMessages returns the terminated state of each step that wrote its termination message to its log, by
// container name. The returned pointers refer to pod.Status.
func LoggedMessages(pod *corev1.Pod) map[string]*corev1.ContainerStateTerminated {
	states := map[string]*corev1.ContainerStateTerminated{}
	for _, status := range stepStatuses(pod) {
		if terminated := status.State.Terminated; terminated != nil && terminated.Message == messageInLog {
			states[status.Name] = terminated
		}
	}
	return states
}

// RestoreMessage sets state.Message to the last termination message in the step's log. If the log has none, state is
// unchanged, and the run fails as it does for a truncated message.
func RestoreMessage(state *corev1.ContainerStateTerminated, log []byte) {
	if i := bytes.LastIndex(log, []byte(loggedMessagePrefix)); i >= 0 {
		message, _, _ := bytes.Cut(log[i+len(loggedMessagePrefix):], []byte("\n"))
		state.Message = string(message)
	}
}

// messageWasRestored reports whether RestoreMessage has replaced the placeholder messageInLog since the state was recorded.
// If so, the recorded state is out of date: it lacks the command's exit code and start time.
func messageWasRestored(recorded, current *corev1.ContainerStateTerminated) bool {
	return recorded.Message == messageInLog && current != nil && current.Message != messageInLog
}
