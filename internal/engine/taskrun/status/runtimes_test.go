package status

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

func TestOnlyAMessageAboutTheImageVolumeIsAnImageVolumeFailure(t *testing.T) {
	for message, want := range map[string]bool{
		`Error response from daemon: invalid volume specification: ':/tekton/bin:ro'`:                        true,
		`failed to generate spec: failed to mkdir "": mkdir : no such file or directory`:                     true,
		`failed to mount image volume: image not found`:                                                      true,
		`ImageVolumeMountFailed: mount storage: no space left on device`:                                     true,
		`mount image: get storage image status: layer not known`:                                             true,
		`mount.HostPath is empty`:                                                                            true,
		"container create failed: mount `overlay` to `tekton/bin`: No such device":                           true,
		"container create failed: mount `/var/lib/kubelet/pods/1/volumes/v` to `etc/group`: Not a directory": false,
		"container create failed: chdir to `/workspace/link`: No such file or directory":                     false,
		`set memory limit 8388608 too low; should be at least 12582912 bytes`:                                false,
		`Error response from daemon: Minimum memory limit allowed is 6MB`:                                    false,
		`failed to generate spec: failed to mkdir "/data": mkdir /data: read-only file system`:               false,
		`failed to create containerd container: no users found`:                                              false,
	} {
		pod := podWithInitializer(corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reasonCreateError, Message: message}})
		if got := ImageVolumeFailure(pod, "", "entrypoint") != ""; got != want {
			t.Errorf("%s: got %t, want %t", message, got, want)
		}
	}
}

func TestOnlyASandboxThatIsRefusedForGoodFailsTheRun(t *testing.T) {
	const refused, noUserNamespaces = "FailedCreatePodSandBox: ", "can't set `spec.hostUsers: false`, runtime does not support user namespaces"
	const tooLow = "pod set memory limit 8388608 too low; should be at least 12582912 bytes"
	for event, want := range map[string]string{
		refused + tooLow:           "Raise the memory limits",
		refused + noUserNamespaces: "Remove hostUsers",
		refused + noUserNamespaces + ": runtime handlers are not set": "",
		refused + `no runtime for "kata" is configured`:               "", // an installer may yet add it to a new node
		refused + "no IP addresses available in range set":            "",
		"FailedMount: " + tooLow:                                      "",
	} {
		failed := SandboxFailure(&corev1.Pod{}, &crds.TaskRun{}, event)
		if (failed == nil) != (want == "") || failed != nil && !strings.Contains(failed.Message, want) {
			t.Errorf("%s: got %v, want %q", event, failed, want)
		}
	}
}

func TestLostContainerIsRecognizedOnEachRuntime(t *testing.T) {
	const report = `[{"key":"StartedAt","value":"2026-01-01T00:00:00.000Z","type":3}]`
	for name, c := range map[string]struct {
		exit corev1.ContainerStateTerminated
		lost bool
	}{
		"containerd":             {corev1.ContainerStateTerminated{ExitCode: 255, Reason: "Unknown"}, true},
		"CRI-O and Docker":       {corev1.ContainerStateTerminated{ExitCode: 255, Reason: "Error"}, true},
		"command exits with 255": {corev1.ContainerStateTerminated{ExitCode: 255, Reason: "Error", Message: report}, false},
		"entrypoint is killed":   {corev1.ContainerStateTerminated{ExitCode: 137, Reason: "Error"}, false},
	} {
		status := corev1.ContainerStatus{Name: "step-a", State: corev1.ContainerState{Terminated: &c.exit}}
		pod := &corev1.Pod{
			Spec:   corev1.PodSpec{Containers: []corev1.Container{{Name: status.Name}}},
			Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{status}},
		}
		if WasDisrupted(pod) != c.lost || strings.Contains(ExitMessage(status), "restarted") != c.lost {
			t.Errorf("%s: disrupted is %t, and the message is: %s", name, WasDisrupted(pod), ExitMessage(status))
		}
	}
}
