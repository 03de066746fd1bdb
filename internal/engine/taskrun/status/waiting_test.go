package status

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/formats/layout"
)

func podWithInitializer(state corev1.ContainerState) *corev1.Pod {
	return &corev1.Pod{
		Spec: corev1.PodSpec{
			Volumes:        []corev1.Volume{{Name: layout.BinVolume, Image: &corev1.ImageVolumeSource{}}},
			InitContainers: []corev1.Container{{Name: layout.WorkingDirInitializer, Image: "typo"}},
			Containers:     []corev1.Container{{Name: "step-clone", Image: "git"}, {Name: "step-build", Image: "typo"}},
		},
		Status: corev1.PodStatus{InitContainerStatuses: []corev1.ContainerStatus{{Name: layout.WorkingDirInitializer, State: state}}},
	}
}

func TestInitContainerImagePullErrorNamesTheStep(t *testing.T) {
	pod := podWithInitializer(corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reasonPullBackOff}})
	failed, _ := StartFailure(pod, &crds.TaskRun{}, time.Time{}, GracePeriods{})
	if failed == nil || failed.Reason != crds.TaskRunReasonImagePullFailed || !strings.HasPrefix(failed.Message, `the step "build" in`) {
		t.Errorf("got %v", failed)
	}
}

func TestMissingEntrypointInAnInitContainerIsReportedAsImageVolumeFailure(t *testing.T) {
	const message = "stat " + layout.Entrypoint + ": no such file or directory"
	pod := podWithInitializer(corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: "StartError", Message: message}})
	if got := ImageVolumeFailure(pod, "", "entrypoint"); got != "StartError: "+message {
		t.Errorf("got %q", got)
	}
}
