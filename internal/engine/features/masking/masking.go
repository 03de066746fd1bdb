// Package masking keeps secrets out of logs and messages. It tells each step and sidecar where its secrets are, and the program
// entrypoint/mask reads them and hides them in the log. It also follows a secret that a task passes on in a result or a workspace;
// see results.go, workspaces.go and parallel.go.
package masking

import (
	"path"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/logsecrets"
	"millrace/internal/engine/taskrun"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/formats/podflag"
)

// TaskRuns gives each step a log filter, hides secrets in the run's message, and records where the steps have left secrets.
func TaskRuns() taskrun.Feature {
	return taskrun.Feature{
		Pod: pod.Feature{Resize: makeRoom, Add: addToPod},
		Plan: planner.Feature{
			Message: hideInMessage, Progress: recordLocations, Stop: awaitLocations, Revise: measureBeforePod,
			End: func(pl *planner.Planner, out *planner.Outcome) {
				recordMarks(pl, out)
				recordUnseenPod(pl, out)
			},
		},
		ObservePodInputs: expectSecrets,
		Rejected:         dropRoom,
	}
}

const (
	maskProgramPathInImage = "/mask"
	maskStateDir           = "/tekton/mask"
	stepMountsDir          = "/tekton/mask-steps"
)

// A mode says which tasks are masked.
type mode int

const (
	whereNeeded mode = iota
	always           // a user has asked for it, so user and host names are masked too, and the log says what is not masked
	never
)

// modeOf returns the run's mode. An invalid annotation that validation has not seen turns masking on.
func modeOf(d *pod.Draft) mode {
	for _, pattern := range d.Config.RequireMaskSecrets {
		if matches, err := path.Match(pattern, d.Run.Namespace); matches || err != nil {
			return always
		}
	}
	switch value, set := d.Run.Annotations[crds.AnnotationMaskSecrets]; {
	case !set && d.Config.MaskSecrets == nil:
		return whereNeeded
	case set && value != "false", !set && *d.Config.MaskSecrets:
		return always
	default:
		return never
	}
}

// masksSteps reports whether the steps' logs are masked. A task that has no secret needs no masking, unless it will register
// one, or its log may be copied to its status.
func masksSteps(d *pod.Draft) bool {
	if m := modeOf(d); m != whereNeeded {
		return m == always
	}
	return hasSecrets(d) || d.Run.Annotations[crds.AnnotationKeepFailedLog] == "true"
}

func hasSecrets(d *pod.Draft) bool {
	hasAny := func(c corev1.Container) bool { return isGivenSecrets(d, c) || canReadEarlierSecrets(d, c) }
	return slices.ContainsFunc(d.Steps, hasAny) || len(passedSecrets(d.Run)) > 0 || slices.ContainsFunc(d.Spec.Steps, pod.RegistersSecrets)
}

// addToPod makes every step and sidecar mask the secrets that its container is given. It gives none a secret that it did not have.
func addToPod(d *pod.Draft) (a pod.Addition) {
	maskSidecars(d, &a)
	if !masksSteps(d) {
		return a
	}
	state := pod.EmptyDir(pod.MaskStateVolume)
	state.EmptyDir.Medium = corev1.StorageMediumMemory
	a.Programs = []string{maskProgramPathInImage}
	passed := passedSecrets(d.Run)
	search := hasSecrets(d) || modeOf(d) == always // a step may register a value from a file that it runs
	for i, c := range d.Steps {
		options := workspaceOptions(d, c, search)
		if i == len(d.Steps)-1 {
			options = append(options, podflag.MaskLast)
		}
		step := filterFor(d, c, passed, options...)
		step.Volumes = slices.Insert(step.Volumes, 0, state)
		step.Mounts = append(step.Mounts, corev1.VolumeMount{Name: pod.MaskStateVolume, MountPath: maskStateDir})
		a.Steps = append(a.Steps, step)
		passed = nil // the first step's filter hands them on
	}
	return a
}

// filterFor returns what a container needs to run the filter with these options.
func filterFor(d *pod.Draft, c corev1.Container, passed []string, options ...string) pod.StepAddition {
	if modeOf(d) == always {
		options = append(options, podflag.MaskExplain, podflag.MaskAll)
	}
	a, secretArgs := findSecrets(d, c, passed)
	names, unnamed := nameSecretVariables(d, c)
	a.Env, a.EnvFrom = copySecretVariables(unnamed)
	for _, arg := range slices.Concat([]string{"filter"}, options, names, secretArgs) {
		a.Flags = append(a.Flags, podflag.Mask, pod.EscapeDollars(arg))
	}
	return a
}

// Scan returns what a trailing container needs to look for the secrets of all steps and sidecars, whether or not their logs are masked.
// That container must run none of the task's code.
func Scan(d *pod.Draft) (scan pod.StepAddition) {
	var all corev1.Container
	for _, step := range slices.Concat(d.Steps, d.SidecarContainers) {
		all.Env, all.EnvFrom = pod.AppendNew(all.Env, step.Env...), pod.AppendNew(all.EnvFrom, step.EnvFrom...)
		for _, m := range step.VolumeMounts {
			if pod.HoldsSecrets(d.Volume(m.Name)) {
				all.VolumeMounts = pod.AppendNew(all.VolumeMounts, corev1.VolumeMount{Name: m.Name, SubPath: m.SubPath, ReadOnly: true})
			}
		}
	}
	for i := range all.VolumeMounts {
		all.VolumeMounts[i].MountPath = path.Join(stepMountsDir, strconv.Itoa(i))
	}
	scan, secretArgs := findSecrets(d, all, passedSecrets(d.Run))
	scan.Env, scan.EnvFrom = copySecretVariables(all)
	command := []string{maskProgramPathInImage, "scan", podflag.MaskState + "=" + maskStateDir}
	if !masksSteps(d) && !isGivenSecrets(d, all) { // the pod's own API token cannot be in the files that it has restored
		command = append(command, podflag.MaskOnlyNamed)
	}
	sharesFiles := func(c corev1.Container) bool { return len(sharedMounts(d, c)) > 0 }
	if why := logsecrets.UnknownSecrets(d.Run); why != "" && slices.ContainsFunc(d.Steps, sharesFiles) {
		command = append(command, podflag.MaskIncomplete+"="+why)
	}
	for _, word := range append(command, secretArgs...) {
		scan.Flags = append(scan.Flags, podflag.TransferMask, word)
	}
	scan.Mounts = slices.Concat(all.VolumeMounts, scan.Mounts)
	if masksSteps(d) { // for the registered values
		scan.Mounts = append(scan.Mounts, corev1.VolumeMount{Name: pod.MaskStateVolume, MountPath: maskStateDir, ReadOnly: true})
	}
	return scan
}
