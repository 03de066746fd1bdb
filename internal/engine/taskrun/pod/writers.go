package pod

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/imageconfig"
	"millrace/internal/engine/taskrun/failure"
	"millrace/internal/engine/taskrun/workspace"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/podflag"
)

// SidecarControl returns a mount of each sidecar that can write to a registry workspace, and of the container that pushes the workspace.
// That container stops those sidecars first, so that it also pushes what they write as they stop. The kubelet cannot stop them
// instead: it stops only whole pods, and would kill the push after the grace period.
func SidecarControl() corev1.VolumeMount {
	return corev1.VolumeMount{Name: layout.VolumePrefix + "sidecar-control", MountPath: "/tekton/sidecar-control"}
}

// ControlFile returns the prefix of a sidecar's files in SidecarControl.
func ControlFile(sidecar corev1.Container) string {
	return SidecarControl().MountPath + "/" + sidecar.Name
}

func (b podBuilder) writesToRegistryWorkspace(s crds.Sidecar, workspaces workspace.Set) bool {
	if len(workspaces.Registry.Workspaces) == 0 {
		return false
	}
	mounts, _ := sidecarMounts(s, "", workspaces.Mounts(b.Spec, s.Workspaces)) // sidecarContainers reports the error
	return slices.ContainsFunc(workspaces.Registry.Workspaces, func(w crds.RegistryWorkspace) bool {
		return slices.ContainsFunc(mounts, func(m corev1.VolumeMount) bool { return m.Name == workspaces.VolumeName(w) && !m.ReadOnly })
	})
}

// superviseWriter runs a sidecar that can write to a registry workspace under the entrypoint. It rejects a sidecar that the entrypoint
// cannot stop as the kubelet would, because its last files could be lost.
func (b podBuilder) superviseWriter(c *corev1.Container, name string) error {
	var lookup ImageLookup
	if c.ImagePullPolicy != corev1.PullNever { // otherwise the node's image may differ from the registry's
		lookup = b.Images[c.Image]
	}
	command := slices.Concat(c.Command, c.Args)
	if len(c.Command) == 0 {
		if lookup.Err != nil && !errors.Is(lookup.Err, imageconfig.ErrNoImage) {
			return fmt.Errorf("%s has neither command nor script, and the entrypoint of image %q could not be looked up: %w", name, c.Image, lookup.Err)
		}
		command = sidecarCommand(lookup.Image, c.Args)
		if !lookup.hasSingleCommand() || c.ImagePullPolicy == corev1.PullNever || len(command) == 0 {
			return rejectWriter(name, fmt.Sprintf("the command of its image %q is unknown", c.Image), "set its command")
		}
		c.Image = cmp.Or(lookup.Image.Pinned, c.Image)
	}
	lifecycle := *cmp.Or(c.Lifecycle, &corev1.Lifecycle{})
	hook := cmp.Or(lifecycle.PreStop, &corev1.LifecycleHandler{})
	signalName := string(*cmp.Or(lifecycle.StopSignal, new(corev1.Signal(lookup.Image.StopSignal))))
	signal, known := stopSignal(signalName)
	switch {
	case hook.HTTPGet != nil:
		return rejectWriter(name, "only the kubelet can run a preStop hook with httpGet", "use a hook with exec")
	case IsInitSystem(command[0]):
		return rejectWriter(name, command[0]+" must be its first process", "set its command to the service's own program")
	case !known:
		return rejectWriter(name, "its stop signal "+signalName+" is not supported", "use an image with another STOPSIGNAL")
	}
	flags := append([]string{podflag.Control, ControlFile(*c)}, preStopFlags(hook)...)
	if lifecycle.PreStop != nil { // the kubelet must not run it a second time
		lifecycle.PreStop = nil
		c.Lifecycle = &lifecycle
	}
	if c.RestartPolicy != nil {
		flags = append(flags, podflag.Stay)
	}
	supervise(c, flags, signal, SidecarControl(), command)
	return nil
}

func preStopFlags(hook *corev1.LifecycleHandler) (flags []string) {
	if hook.Sleep != nil {
		return []string{podflag.PreStopSleep, fmt.Sprint(hook.Sleep.Seconds, "s")}
	}
	for _, word := range cmp.Or(hook.Exec, &corev1.ExecAction{}).Command {
		flags = append(flags, podflag.PreStop, EscapeDollars(word)) // the kubelet expands no variable in a hook
	}
	return flags
}

func rejectWriter(name, cause, fix string) error {
	return failure.Newf(crds.TaskRunReasonPodCreationFailed,
		"%s can write to a workspace that passes through a registry, and cannot be stopped before the push, because "+
			"%s; %s, or list the workspace only in the workspaces of the steps, or set the run's annotation %s to %q",
		name, cause, fix, crds.AnnotationWorkspaceRepository, crds.NoWorkspaceRepository)
}
