package local

import (
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/podflag"
)

const (
	helperPathInImage = "/local"
	pauseDir          = "/tekton/pause"
)

// pausesOnFailure reports whether crds.AnnotationDebug makes failed steps pause. Tekton's spec.debug.breakpoints take precedence over it.
func pausesOnFailure(run *crds.TaskRun) bool {
	debug := run.Spec.Debug
	return run.Annotations[crds.AnnotationDebug] == "true" && (debug == nil || debug.Breakpoints == nil)
}

func addToPod(d *pod.Draft) (a pod.Addition) {
	pauses := pausesOnFailure(d.Run)
	hasRepository := slices.ContainsFunc(d.Workspaces.Declared, func(w crds.WorkspaceDeclaration) bool {
		return w.Name == crds.WorkspaceRepository && w.MountPath == crds.PathRepository
	})
	isHelper := slices.ContainsFunc(d.Spec.Steps, func(step crds.Step) bool { return len(step.Command) > 0 && step.Command[0] == crds.PathLocalHelper })
	if pauses || hasRepository || isHelper {
		a.Programs = []string{helperPathInImage}
	}
	a.EachSidecar = configureGit(d, hasRepository)
	a.Steps = make([]pod.StepAddition, len(d.Steps))
	for i, c := range d.Steps {
		step := &a.Steps[i]
		step.EntrypointImage = c.Image == crds.ImageEntrypoint
		if hasRepository {
			step.Flags = []string{podflag.Repository, crds.PathRepository}
		}
		if pauses {
			// A paused step saves its env variables, which may be secret. Each step therefore gets its own in-memory volume.
			volume := pod.EmptyDir(layout.VolumePrefix + "pause-" + strconv.Itoa(i))
			volume.EmptyDir.Medium = corev1.StorageMediumMemory
			step.Volumes, step.Mounts = []corev1.Volume{volume}, []corev1.VolumeMount{{Name: volume.Name, MountPath: pauseDir}}
			step.Flags = append(step.Flags, podflag.PauseDir, pauseDir)
			step.NeedsWorkingDir = true // a debugging shell starts there
		}
	}
	return a
}
