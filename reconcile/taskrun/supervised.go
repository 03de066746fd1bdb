package taskrun

import (
	"path"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

// Tekton stops a sidecar by replacing its image with one that exits with 0. That lets
// the pod succeed if the sidecar has no command or script, but discards the sidecar's log.
// Here such a sidecar is supervised instead: the entrypoint runs the image's command, stops
// it after the last step and exits with 0. Other sidecars are stopped with StopPod.

// superviseCommand is the entrypoint's subcommand.
const superviseCommand = "sidecar"

// stopSignal returns the Linux number of an image's STOPSIGNAL. SIGRTMIN+3 is left out,
// because it identifies images that run systemd.
func stopSignal(image Image) (number int, known bool) {
	numbers := map[string]int{
		"": 15, "TERM": 15, "15": 15, "HUP": 1, "1": 1, "INT": 2, "2": 2, "QUIT": 3, "3": 3,
		"KILL": 9, "9": 9, "USR1": 10, "10": 10, "USR2": 12, "12": 12, "WINCH": 28, "28": 28,
	}
	number, known = numbers[strings.TrimPrefix(strings.ToUpper(image.StopSignal), "SIG")]
	return number, known
}

// maySupervise reports whether a sidecar's image should be looked up. Only the kubelet can
// run a preStop hook, and an image that is never pulled may differ from the registry's.
func (b blueprint) maySupervise(s crds.Sidecar) bool {
	kubeletStops := s.Lifecycle != nil && (s.Lifecycle.PreStop != nil || s.Lifecycle.StopSignal != nil)
	return s.Script == "" && len(s.Command) == 0 && !b.config.NativeSidecars &&
		!kubeletStops && s.ImagePullPolicy != corev1.PullNever
}

// supervise runs the sidecar under the entrypoint. It leaves the container unchanged if
// the image lookup failed, or if the image runs an init system, which must be process 1.
func (b blueprint) supervise(c *corev1.Container) {
	answer := b.images[c.Image]
	command := sidecarCommand(answer.Image, c.Args)
	signal, known := stopSignal(answer.Image)
	if answer.Err != nil || !known || len(command) == 0 || slices.Contains([]string{"init", "systemd"}, path.Base(command[0])) {
		return
	}
	last := b.runMounts()[len(b.spec.Steps)-1]
	flags := []string{"-stop_file", last.MountPath + "/out", "-stop_signal", strconv.Itoa(signal)}
	if c.TerminationMessagePath != "" {
		flags = append(flags, "-termination_path", escape(c.TerminationMessagePath))
	}
	c.Command, c.Args = []string{entrypoint, superviseCommand}, slices.Concat(flags, []string{"--"}, command)
	c.VolumeMounts = withMounts(c.VolumeMounts, []corev1.VolumeMount{{Name: binVolume, MountPath: binDir, ReadOnly: true}, last})
	if answer.Image.Pinned != "" {
		c.Image = answer.Image.Pinned
	}
}

// sidecarCommand is what Kubernetes runs for a container without a command. The kubelet
// expands variables in args, but not in what comes from the image.
func sidecarCommand(image Image, args []string) []string {
	command := slices.Clone(image.Entrypoint)
	if len(args) == 0 {
		command = append(command, image.Cmd...)
	}
	for i := range command {
		command[i] = escape(command[i])
	}
	return append(command, args...)
}

func isSupervised(pod *corev1.Pod, container string) bool {
	return slices.ContainsFunc(pod.Spec.Containers, func(c corev1.Container) bool {
		return c.Name == container && slices.Equal(c.Command, []string{entrypoint, superviseCommand})
	})
}

// commandState replaces the supervisor's exit code with the one that it reported for
// the sidecar's command.
func commandState(state corev1.ContainerState) corev1.ContainerState {
	if state.Terminated == nil {
		return state
	}
	line, message, _ := strings.Cut(state.Terminated.Message, "\n")
	number, reported := strings.CutPrefix(line, "stopped after the steps with exit code ")
	code, err := strconv.ParseUint(number, 10, 8)
	if !reported || err != nil {
		return state
	}
	terminated := *state.Terminated
	terminated.ExitCode, terminated.Message = int32(code), message
	return corev1.ContainerState{Terminated: &terminated}
}
