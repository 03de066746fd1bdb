package status

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/internal/formats/layout"
	"millrace/internal/formats/logcipher"
)

// A step prints its termination message to its log if only the working directory initializers
// keep the message from fitting. See the entrypoint's -overflow_up_to.
const (
	messageInLog        = "see the log"
	loggedMessagePrefix = "entrypoint: termination message: "
)

// isInLog reports whether a termination message is the placeholder. A key may follow it; see package logcipher.
func isInLog(message string) bool {
	return message == messageInLog || strings.HasPrefix(message, messageInLog+" ")
}

// LoggedMessages returns the terminated state of each step that wrote its termination message to its log, by
// container name. The returned pointers refer to pod.Status.
func LoggedMessages(pod *corev1.Pod) map[string]*corev1.ContainerStateTerminated {
	states := map[string]*corev1.ContainerStateTerminated{}
	for _, status := range stepStatuses(pod) {
		if terminated := status.State.Terminated; terminated != nil && isInLog(terminated.Message) {
			states[status.Name] = terminated
		}
	}
	return states
}

// RestoreMessage sets state.Message to the last termination message in the step's log. If the log has none, state is
// unchanged, and the run fails as it does for a truncated message.
func RestoreMessage(state *corev1.ContainerStateTerminated, log []byte) {
	if _, after, ok := bytes.CutLast(log, []byte(loggedMessagePrefix)); ok {
		message, _, _ := bytes.Cut(after, []byte("\n"))
		if key, encrypted := strings.CutPrefix(state.Message, messageInLog+" "); !encrypted {
			state.Message = string(message)
		} else if plain, err := logcipher.Decrypt(string(message), key); err == nil {
			state.Message = plain
		}
	}
}

// ResultsInLog returns the results sidecar's log, decrypted if that container has reported a key. Its other lines are the entrypoint's remarks.
func ResultsInLog(pod *corev1.Pod, log []byte) ([]byte, error) {
	exit := cmp.Or(ContainerStatus(pod, layout.ResultsSidecarName).State.Terminated, &corev1.ContainerStateTerminated{})
	key, encrypted := strings.CutPrefix(exit.Message, messageInLog+" ")
	if !encrypted {
		return log, nil
	}
	lines := slices.DeleteFunc(strings.Split(string(log), "\n"), func(line string) bool { return strings.Contains(line, " ") })
	plain, err := logcipher.Decrypt(strings.Join(lines, ""), key)
	return []byte(plain), err
}

// messageWasRestored reports whether RestoreMessage has replaced the placeholder messageInLog since the state was recorded.
// If so, the recorded state is out of date: it lacks the command's exit code and start time.
func messageWasRestored(recorded, current *corev1.ContainerStateTerminated) bool {
	return isInLog(recorded.Message) && current != nil && !isInLog(current.Message)
}
