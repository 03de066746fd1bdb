package masking

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/logsecrets"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/podflag"
	"millrace/internal/formats/secretmarks"
)

// maskSidecars runs each sidecar that has a secret under the entrypoint, if its command is known. A sidecar masks only its own secrets.
func maskSidecars(d *pod.Draft, a *pod.Addition) {
	marks := secretmarks.Parse(d.Run.Annotations[crds.AnnotationSecretMarks])
	for _, c := range d.SidecarContainers {
		var passed []string
		if len(marks.Find(c)) > 0 {
			passed = passedSecrets(d.Run)
		}
		hasSecrets := isGivenSecrets(d, c) || len(passed) > 0
		if hasSecrets && modeOf(d) != never && canWrite(sharedMounts(d, c)) { // it runs until after the task's last report
			a.Annotations = map[string]string{crds.AnnotationSidecarSecrets: "true"}
		}
		mayShowSecrets := logsecrets.UnknownSecrets(d.Run) != ""
		switch {
		case !hasSecrets && !canReadEarlierSecrets(d, c):
		case modeOf(d) != never && len(c.Command) > 0 && !pod.IsInitSystem(c.Command[0]):
			message := podflag.MaskMessage + "=" + cmp.Or(c.TerminationMessagePath, corev1.TerminationMessagePathDefault)
			filter := filterFor(d, c, passed, append(workspaceOptions(d, c, false), podflag.MaskAlone, message)...)
			c = withFilter(c, filter)
			c.Resources = withRoomForFilter(d, c.Resources)
			a.Programs, a.Volumes = []string{maskProgramPathInImage}, pod.AppendNew(a.Volumes, filter.Volumes...)
		default:
			mayShowSecrets = true
		}
		if mayShowSecrets && c.TerminationMessagePolicy == corev1.TerminationMessageFallbackToLogsOnError { // the kubelet would copy its log to the status
			c.TerminationMessagePolicy = corev1.TerminationMessageReadFile
		}
		a.Sidecars = append(a.Sidecars, c)
	}
}

func withFilter(c corev1.Container, filter pod.StepAddition) corev1.Container {
	if slices.Equal(c.Command, []string{layout.Entrypoint, layout.SuperviseCommand}) {
		c.Args = slices.Concat(filter.Flags, c.Args)
	} else { // the subcommand is not part of Command, which would say that the entrypoint stops the sidecar
		c.Command, c.Args = []string{layout.Entrypoint}, slices.Concat([]string{layout.SuperviseCommand}, filter.Flags, []string{"--"}, c.Command, c.Args)
	}
	c.Env, c.EnvFrom = slices.Concat(c.Env, filter.Env), slices.Concat(c.EnvFrom, filter.EnvFrom)
	programs := corev1.VolumeMount{Name: layout.BinVolume, MountPath: crds.PathBin, ReadOnly: true}
	c.VolumeMounts = pod.AppendNew(slices.Concat(c.VolumeMounts, filter.Mounts), programs)
	return c
}
