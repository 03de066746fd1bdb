package status

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/internal/formats/logcipher"
)

// An oversized termination message is read from the log only when the pod completes, so it must update the stored step state.
func TestTerminationMessageReadFromTheLogUpdatesTheStepState(t *testing.T) {
	pod := &corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "step-a"}}}}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "step-a"}}
	stale := pod.DeepCopy()
	pod.Status.ContainerStatuses[0].State.Terminated = &corev1.ContainerStateTerminated{Message: messageInLog}
	stored := stepStates(pod, nil)
	if got := stepStates(stale, stored)[0]; got.Terminated == nil {
		t.Errorf("a stale pod replaced the terminated state with %+v", got)
	}
	RestoreMessage(LoggedMessages(pod)["step-a"], []byte(loggedMessagePrefix+`[{"key":"ExitCode","value":"3","type":3}]`))
	if got := stepStates(pod, stored)[0]; got.Terminated.ExitCode != 3 || got.TerminationReason != "Continued" || got.Terminated.Message != "" {
		t.Errorf("got %s, %+v; want Continued with exit code 3", got.TerminationReason, got.Terminated)
	}
}

func TestEncryptedTerminationMessageIsRestoredWithItsKey(t *testing.T) {
	const message = `[{"key":"token","value":"tok-7fQx2mVd","type":1}]`
	encrypted, key := logcipher.Encrypt(message)
	for log, want := range map[string]string{encrypted: message, "damaged": messageInLog + " " + key} {
		state := &corev1.ContainerStateTerminated{Message: messageInLog + " " + key}
		if RestoreMessage(state, []byte(loggedMessagePrefix+log+"\n")); state.Message != want {
			t.Errorf("got %q, want %q", state.Message, want)
		}
	}
}
