package pod

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/imageconfig"
	"millrace/internal/engine/taskrun/failure"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/podflag"
)

// sidecarContainers returns the sidecar containers. Regular ones start together and are never restarted.
// Native ones (KEP-753) are init containers that the kubelet starts in order, restarts and stops.
func (b podBuilder) sidecarContainers(inputs resolvedPodInputs) (containers []corev1.Container, err error) {
	for i, sidecar := range b.Spec.Sidecars {
		c := sidecarContainer(sidecar, i)
		c.Resources = inputs.sidecarResources[i]
		name := fmt.Sprintf("sidecar %q", strings.TrimPrefix(c.Name, layout.SidecarPrefix))
		if c.VolumeMounts, err = sidecarMounts(sidecar, name, inputs.workspaces.Mounts(b.Spec, sidecar.Workspaces)); err != nil {
			return nil, failure.PodCreation(b.Run, err)
		}
		if sidecar.Script != "" {
			b.wrapSidecarScript(&c, sidecar, i)
		}
		if b.runsAsNativeSidecar(sidecar) {
			c.RestartPolicy = new(corev1.ContainerRestartPolicyAlways)
		}
		if b.writesToRegistryWorkspace(sidecar, inputs.workspaces) {
			if err := b.superviseWriter(&c, name); err != nil {
				return nil, err
			}
		} else if b.canSuperviseSidecar(sidecar) {
			b.superviseSidecar(&c)
		}
		containers = append(containers, c)
	}
	return containers, nil
}

// splitSidecars separates the native sidecars from the others. It uses a feature's replacements, if there are any.
func splitSidecars(containers, replacements []corev1.Container) (native, regular []corev1.Container) {
	if replacements != nil {
		containers = replacements
	}
	for _, c := range containers {
		if c.RestartPolicy != nil {
			native = append(native, c)
		} else {
			regular = append(regular, c)
		}
	}
	return native, regular
}

func (b podBuilder) runsAsNativeSidecar(s crds.Sidecar) bool {
	return b.Config.NativeSidecars || alwaysRestarts(s)
}

func alwaysRestarts(s crds.Sidecar) bool {
	return s.RestartPolicy != nil && *s.RestartPolicy == corev1.ContainerRestartPolicyAlways
}

func sidecarContainer(s crds.Sidecar, i int) corev1.Container {
	return corev1.Container{
		Name:                     layout.SidecarContainer(s, i),
		Image:                    s.Image,
		Command:                  s.Command,
		Args:                     s.Args,
		WorkingDir:               absoluteWorkingDir(s.WorkingDir),
		Ports:                    s.Ports,
		EnvFrom:                  s.EnvFrom,
		Env:                      s.Env,
		VolumeDevices:            s.VolumeDevices,
		LivenessProbe:            s.LivenessProbe,
		ReadinessProbe:           s.ReadinessProbe,
		StartupProbe:             s.StartupProbe,
		Lifecycle:                s.Lifecycle,
		TerminationMessagePath:   s.TerminationMessagePath,
		TerminationMessagePolicy: s.TerminationMessagePolicy,
		ImagePullPolicy:          s.ImagePullPolicy,
		SecurityContext:          s.SecurityContext,
		Stdin:                    s.Stdin,
		StdinOnce:                s.StdinOnce,
		TTY:                      s.TTY,
	}
}

// minSidecarLifetime is the least time that a native sidecar with a script keeps running. The kubelet starts the
// steps only after it has seen each native sidecar running, so a script that exits at once would block them.
const minSidecarLifetime = "5s"

// wrapSidecarScript makes the entrypoint write the sidecar's script to a file and run it.
func (b podBuilder) wrapSidecarScript(c *corev1.Container, s crds.Sidecar, i int) {
	file := crds.PathScripts + "/sidecar-script-" + strconv.Itoa(i)
	mode := []string{podflag.Exec}
	switch {
	case b.Config.NativeSidecars && !alwaysRestarts(s):
		mode = []string{podflag.Stay}
	case !b.Config.NativeSidecars && alwaysRestarts(s):
		mode = []string{podflag.MinLifetime, minSidecarLifetime}
	}
	args := slices.Concat(mode, []string{podflag.TerminationPath, ""}, scriptFlags(s.Script))
	args = append(args, podflag.ScriptFile, file, podflag.Entrypoint, file, "--")
	c.Command, c.Args = []string{layout.Entrypoint}, slices.Concat(args, s.Args)
	c.VolumeMounts = appendMissingMounts(c.VolumeMounts, []corev1.VolumeMount{
		{Name: layout.BinVolume, MountPath: crds.PathBin, ReadOnly: true},
		{Name: sidecarScriptsVolume, MountPath: crds.PathScripts},
	})
}

// stopSignal returns the Linux number of a stop signal, such as an image's STOPSIGNAL. It treats SIGRTMIN+3 as unknown,
// because that signal indicates systemd, which cannot run under the entrypoint.
func stopSignal(name string) (number int, known bool) {
	numbers := map[string]int{
		"": 15, "TERM": 15, "15": 15, "HUP": 1, "1": 1, "INT": 2, "2": 2, "QUIT": 3, "3": 3,
		"KILL": 9, "9": 9, "USR1": 10, "10": 10, "USR2": 12, "12": 12, "WINCH": 28, "28": 28,
	}
	number, known = numbers[strings.TrimPrefix(strings.ToUpper(name), "SIG")]
	return number, known
}

// canSuperviseSidecar reports whether the entrypoint may run the sidecar's default command. It may
// not if the sidecar has a preStop hook, which only the kubelet can run. Nor may it if the image is
// never pulled, because the node's image may differ from the registry's.
func (b podBuilder) canSuperviseSidecar(s crds.Sidecar) bool {
	kubeletStops := s.Lifecycle != nil && (s.Lifecycle.PreStop != nil || s.Lifecycle.StopSignal != nil)
	runsRegistryCommand := s.Script == "" && len(s.Command) == 0 && s.ImagePullPolicy != corev1.PullNever
	return runsRegistryCommand && !b.runsAsNativeSidecar(s) && !kubeletStops
}

// superviseSidecar runs the sidecar under the entrypoint, which stops it after the last step and
// exits with 0. The pod can then succeed and keep the sidecar's log. If the image lookup failed, the
// command depends on the architecture, or the image runs an init system that must be PID 1, the sidecar
// is left for StopPod to stop.
func (b podBuilder) superviseSidecar(c *corev1.Container) {
	lookup := b.Images[c.Image]
	command := sidecarCommand(lookup.Image, c.Args)
	signal, knowsSignal := stopSignal(lookup.Image.StopSignal)
	if !lookup.hasSingleCommand() || len(command) == 0 {
		return
	}
	if !knowsSignal || IsInitSystem(command[0]) {
		return
	}
	last := b.RunVolumeMounts()[len(b.Spec.Steps)-1]
	supervise(c, []string{podflag.StopFile, last.MountPath + "/out"}, signal, last, command)
	c.Image = cmp.Or(lookup.Image.Pinned, c.Image)
}

// supervise makes the entrypoint run a sidecar's command. The files that flags name are in mount.
func supervise(c *corev1.Container, flags []string, signal int, mount corev1.VolumeMount, command []string) {
	flags = append(flags, podflag.StopSignal, strconv.Itoa(signal))
	if c.TerminationMessagePath != "" {
		flags = append(flags, podflag.TerminationPath, EscapeDollars(c.TerminationMessagePath))
	}
	c.Command, c.Args = []string{layout.Entrypoint, layout.SuperviseCommand}, slices.Concat(flags, []string{"--"}, command)
	c.VolumeMounts = appendMissingMounts(c.VolumeMounts, []corev1.VolumeMount{{Name: layout.BinVolume, MountPath: crds.PathBin, ReadOnly: true}, mount})
}

// sidecarCommand returns the command line that Kubernetes runs for a container without a command.
// The result goes into args, where the kubelet expands $(NAME), so the image's part is escaped.
func sidecarCommand(image imageconfig.Image, args []string) []string {
	command := slices.Clone(image.Entrypoint)
	if len(args) == 0 {
		command = append(command, image.Cmd...)
	}
	for i := range command {
		command[i] = EscapeDollars(command[i])
	}
	return append(command, args...)
}

const (
	downwardAPIVolume   = layout.VolumePrefix + "downward"
	downwardAPIDir      = "/tekton/downward"
	readyAnnotationFile = "ready"
)

// waitsForReadyAnnotation reports whether the first step waits for the tekton.dev/ready annotation.
func (b podBuilder) waitsForReadyAnnotation() bool {
	c := b.Config
	return !c.SkipSidecarReadiness && (!c.NoInjectedSidecars || len(b.Spec.Sidecars) > 0)
}

// AnnotationVolume returns a downward API volume with one file, which holds the value of a pod annotation.
func AnnotationVolume(name, file, annotation string) corev1.Volume {
	ref := &corev1.ObjectFieldSelector{FieldPath: "metadata.annotations['" + annotation + "']"}
	source := &corev1.DownwardAPIVolumeSource{Items: []corev1.DownwardAPIVolumeFile{{Path: file, FieldRef: ref}}}
	return corev1.Volume{Name: name, DownwardAPI: source}
}

// IsInitSystem reports whether a program must be its container's first process.
func IsInitSystem(program string) bool {
	return slices.Contains([]string{"init", "systemd"}, path.Base(program))
}
