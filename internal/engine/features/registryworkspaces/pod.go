package registryworkspaces

import (
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/engine/lostfiles"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/engine/taskrun/transfer"
	"millrace/internal/engine/taskrun/workspace"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/podflag"
)

// addContainers adds the init container that pulls the files, and the container that pushes the changes.
func addContainers(d *pod.Draft) pod.Addition {
	if len(d.Workspaces.Registry.Workspaces) == 0 {
		return pod.Addition{}
	}
	registry := d.Workspaces.Registry.WithOutputs(d.Run.Status.Annotations) // a retry starts from the files of the failed attempt
	var names, inputs []string
	for _, w := range registry.Workspaces {
		names, inputs = append(names, w.Name), append(inputs, w.Name+"="+strings.Join(w.Inputs, ","))
	}
	pull, push := containers(d, registry, inputs)
	withoutDigests := func(*corev1.Pod) (_, _ []string) {
		pull, push := containers(d, registry, names)
		return pull.Args, push.Args
	}
	volumes := []corev1.Volume{pod.EmptyDir(transfer.StateVolume)}
	if slices.ContainsFunc(d.SidecarContainers, isWriter) {
		volumes = append(volumes, pod.EmptyDir(pod.SidecarControl().Name))
	}
	return pod.Addition{
		Volumes: volumes, Init: []corev1.Container{pull}, Trailing: []corev1.Container{push},
		Late: &pod.Late{Name: "workspaces", Value: inputs, Args: withoutDigests},
	}
}

// containers takes the value of the flag -workspace for each workspace.
func containers(d *pod.Draft, registry crds.RegistryWorkspaces, workspaceFlags []string) (pull, push corev1.Container) {
	pull = transfer.Container(d, registry.Repository)
	if registry.IgnoreOwners {
		pull.Args = append(pull.Args, podflag.TransferIgnoreOwners)
	}
	for i, w := range registry.Workspaces {
		pull.Args = append(pull.Args, podflag.TransferWorkspace, pod.EscapeDollars(workspaceFlags[i]))
		pull.VolumeMounts = append(pull.VolumeMounts, corev1.VolumeMount{Name: d.Workspaces.VolumeName(w), MountPath: transfer.Dir + "/" + strconv.Itoa(i)})
	}
	if patterns := d.Run.Annotations[crds.AnnotationWorkspaceExclude]; patterns != "" {
		pull.Args = append(pull.Args, podflag.TransferExclude, pod.EscapeDollars(patterns))
	}

	push = transfer.AfterSteps(d, pull)
	push.Args = append(push.Args, stepMountFlags(d, registry)...)
	if flags := sidecarFlags(d.SidecarContainers); len(flags) > 0 {
		push.Args, push.VolumeMounts = append(push.Args, flags...), append(push.VolumeMounts, pod.SidecarControl())
	}
	if patterns := d.Run.Annotations[crds.AnnotationWorkspaceIdentical]; patterns != "" {
		push.Args = append(push.Args, podflag.TransferIdentical, pod.EscapeDollars(patterns))
	}
	push.Name, push.Args = layout.PushContainer, append(push.Args, podflag.TransferAuthor, lostfiles.Author(d.Run), "push")

	if registry.AllowIncomplete {
		pull.Args = append(pull.Args, podflag.TransferAllowConflicts)
	}
	pull.Name, pull.Args = layout.PullContainer, slices.Concat(pull.Args, fsGroupFlags(d.Template.SecurityContext), []string{"pull"})
	return pull, push
}

// sidecarFlags tells the push container to stop the sidecars that can write to a workspace. The order is the kubelet's: the regular
// sidecars together, and then each native sidecar, from the last to the first.
func sidecarFlags(sidecars []corev1.Container) (flags []string) {
	var regular []string
	for _, c := range slices.Backward(sidecars) {
		switch {
		case !isWriter(c):
		case c.RestartPolicy == nil:
			regular = append(regular, pod.ControlFile(c))
		default:
			flags = append(flags, podflag.TransferSidecars, pod.ControlFile(c))
		}
	}
	if len(regular) == 0 {
		return flags
	}
	return append([]string{podflag.TransferSidecars, strings.Join(regular, ",")}, flags...)
}

func isWriter(sidecar corev1.Container) bool {
	return slices.ContainsFunc(sidecar.VolumeMounts, func(m corev1.VolumeMount) bool { return m.Name == pod.SidecarControl().Name })
}

// stepMountFlags tells the push container where the steps can write to each workspace. It needs that to find the credential files in their HOME.
func stepMountFlags(d *pod.Draft, registry crds.RegistryWorkspaces) (flags []string) {
	for i, w := range registry.Workspaces {
		for _, step := range d.Steps {
			for _, m := range step.VolumeMounts {
				if m.Name != d.Workspaces.VolumeName(w) || m.ReadOnly {
					continue
				}
				value := strconv.Itoa(i) + ":" + strings.NewReplacer(":", "%3A", "%", "%25").Replace(validation.InContainer(m.MountPath))
				if m.SubPathExpr != "" {
					value += ":.." // only the kubelet knows the value
				} else if m.SubPath != "" {
					value += ":" + m.SubPath
				}
				if value = pod.EscapeDollars(value); !slices.Contains(flags, value) {
					flags = append(flags, podflag.TransferStepMount, value)
				}
			}
		}
	}
	return flags
}

func fsGroupFlags(context *corev1.PodSecurityContext) (flags []string) {
	if context == nil {
		return nil
	}
	if context.FSGroup != nil { // if admission sets fsGroup later, the pull container detects the group itself
		flags = []string{podflag.TransferFSGroup, strconv.FormatInt(*context.FSGroup, 10)}
	}
	if policy := context.FSGroupChangePolicy; policy != nil && *policy == corev1.FSGroupChangeOnRootMismatch {
		flags = append(flags, podflag.TransferOnRootMismatch)
	}
	return flags
}

// mountedPaths returns the paths that the task's containers mount from each registry workspace, and which of those paths are writable.
func mountedPaths(w workspace.Set, spec *crds.TaskSpec) (mounted, writable lostfiles.Paths) {
	var mounts []corev1.VolumeMount
	add := func(own []corev1.VolumeMount, usages []crds.WorkspaceUsage) {
		mounts = append(mounts, own...) // a container's own mounts may name $(workspaces.NAME.volume)
		for _, m := range w.Mounts(spec, usages) {
			mounts = append(mounts, m.VolumeMount)
		}
	}
	for _, step := range spec.Steps {
		add(step.VolumeMounts, step.Workspaces)
	}
	for _, sidecar := range spec.Sidecars {
		add(sidecar.VolumeMounts, sidecar.Workspaces)
	}
	if spec.StepTemplate != nil {
		mounts = append(mounts, spec.StepTemplate.VolumeMounts...)
	}
	return lostfiles.MountedPaths(w.Registry, w.VolumeName, mounts)
}
