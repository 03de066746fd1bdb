package taskrun

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/internal/formats/layout"
	"millrace/test/util/transcript"
)

// doPod implements the transcript command "pod", which commands_test.go describes.
func (w *world) doPod(command transcript.Command) error {
	if w.pod() == nil {
		return fmt.Errorf("the current attempt has no pod; these pods exist: %q", w.Names("Pod"))
	}
	ago, err := time.ParseDuration(cmp.Or(command.Value("ago"), "0s"))
	w.editPod(func(pod *corev1.Pod) {
		message := command.Input
		for clause := range strings.FieldsFuncSeq(strings.Join(command.Words(), " "), func(r rune) bool { return r == ',' }) {
			status, clauseErr := applyClause(pod, strings.Fields(clause))
			if err = errors.Join(err, clauseErr); err != nil {
				return
			}
			if exit := status.State.Terminated; exit != nil {
				exit.Message, exit.FinishedAt = cmp.Or(message, exit.Message), metav1.NewTime(time.Now().Add(-ago))
				message, ago = "", 0
			}
		}
		pod.Spec.NodeName = cmp.Or(command.Value("node"), pod.Spec.NodeName)
		pod.Status.Phase, pod.Status.Reason = cmp.Or(corev1.PodPhase(command.Value("phase")), phaseOf(pod)), command.Value("reason")
	})
	return err
}

// applyClause applies a clause such as "step-a exits 1" to the pod, and returns the container's status.
func applyClause(pod *corev1.Pod, words []string) (*corev1.ContainerStatus, error) {
	status := containerStatus(pod, words[0])
	if status == nil {
		return nil, fmt.Errorf("the pod has no container %q", words[0])
	}
	started := metav1.Now()
	if running := status.State.Running; running != nil {
		started = running.StartedAt
	}
	status.Ready = slices.Contains(words, "ready")
	var err error
	switch {
	case len(words) > 1 && words[1] == "waits":
		status.State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: strings.Join(words[2:], " ")}}
	case len(words) == 2 && words[1] == "runs", slices.Equal(words[1:], []string{"runs", "ready"}):
		status.State = corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: started}}
	case len(words) > 2 && words[1] == "exits":
		status.State = corev1.ContainerState{}
		status.State.Terminated, err = exitState(status.Name, started, words[2], words[3:])
	default:
		err = fmt.Errorf("cannot parse %q: want CONTAINER waits, CONTAINER runs [ready] or CONTAINER exits CODE", words)
	}
	return status, err
}

// containerStatus finds or adds the status of a container. It returns nil if the pod has no such container.
func containerStatus(pod *corev1.Pod, name string) *corev1.ContainerStatus {
	named := func(c corev1.Container) bool { return c.Name == name }
	statuses := &pod.Status.ContainerStatuses
	if slices.ContainsFunc(pod.Spec.InitContainers, named) {
		statuses = &pod.Status.InitContainerStatuses
	} else if !slices.ContainsFunc(pod.Spec.Containers, named) {
		return nil
	}
	i := slices.IndexFunc(*statuses, func(s corev1.ContainerStatus) bool { return s.Name == name })
	if i < 0 {
		i, *statuses = len(*statuses), append(*statuses, corev1.ContainerStatus{Name: name})
	}
	return &(*statuses)[i]
}

// exitState returns the state of a container that has exited. For a step, it includes the termination message that the entrypoint would write.
func exitState(container string, started metav1.Time, code string, details []string) (*corev1.ContainerStateTerminated, error) {
	exitCode, err := strconv.Atoi(code)
	exit := &corev1.ContainerStateTerminated{ExitCode: int32(exitCode), Reason: "Error", StartedAt: started}
	if exitCode == 0 {
		exit.Reason = "Completed"
	}
	report := fmt.Sprintf(`{"key":"StartedAt","value":%q,"type":3}`, started.UTC().Format("2006-01-02T15:04:05.000Z"))
	for _, detail := range details {
		switch detail {
		case "signalled":
			report += `,{"key":"Signalled","value":"true","type":3}`
		case "uncreated": // the kubelet stopped the pod before it had created the container
			report, exit.Reason, exit.StartedAt = "", "ContainerStatusUnknown", metav1.Time{}
		case "killed":
			report = ""
		default:
			exit.Reason = detail
		}
	}
	if layout.IsStep(container) && report != "" {
		exit.Message = "[" + report + "]"
	}
	return exit, err
}

// phaseOf returns the phase that follows from the states of the pod's containers, apart from its init containers.
func phaseOf(pod *corev1.Pod) corev1.PodPhase {
	statuses := pod.Status.ContainerStatuses
	switch {
	case len(statuses) == 0, slices.ContainsFunc(statuses, func(s corev1.ContainerStatus) bool { return s.State.Waiting != nil }):
		return corev1.PodPending
	case slices.ContainsFunc(statuses, func(s corev1.ContainerStatus) bool { return s.State.Running != nil }):
		return corev1.PodRunning
	case slices.ContainsFunc(statuses, func(s corev1.ContainerStatus) bool { return s.State.Terminated.ExitCode != 0 }):
		return corev1.PodFailed
	default:
		return corev1.PodSucceeded
	}
}
