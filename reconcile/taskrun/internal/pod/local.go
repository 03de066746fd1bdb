package pod

import (
	"cmp"
	"encoding/json"
	"path"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/files/edits"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/workspace"
)

// This file holds what millrace run needs in a pod, to copy files and to debug a step.

const (
	localHelperPathInImage = "/local"
	pauseDir               = "/tekton/pause"
)

func needsLocalHelper(run *crds.TaskRun, spec *crds.TaskSpec) bool {
	return pausesOnFailure(run) || slices.ContainsFunc(spec.Steps, func(step crds.Step) bool {
		return len(step.Command) > 0 && step.Command[0] == crds.PathLocalHelper
	})
}

// pausesOnFailure reports whether crds.AnnotationDebug makes failed steps pause. Tekton's spec.debug.breakpoints take precedence over it.
func pausesOnFailure(run *crds.TaskRun) bool {
	debug := run.Spec.Debug
	return run.Annotations[crds.AnnotationDebug] == "true" && (debug == nil || debug.Breakpoints == nil)
}

// addLocalAccess replaces the placeholder image crds.ImageEntrypoint with Config.EntrypointImage. If pausesOnFailure is true, it makes failed steps pause.
func (b podBuilder) addLocalAccess(pod *corev1.PodSpec) {
	for i := range b.Spec.Steps {
		c := &pod.Containers[i]
		if c.Image == crds.ImageEntrypoint {
			c.Image, c.ImagePullPolicy = b.Config.EntrypointImage, b.Config.EntrypointPullPolicy
		}
		if pausesOnFailure(b.Run) {
			// A paused step saves its env variables, which may be secret. Each step therefore gets its own in-memory volume.
			volume := emptyDir(layout.VolumePrefix + "pause-" + strconv.Itoa(i))
			volume.EmptyDir.Medium = corev1.StorageMediumMemory
			pod.Volumes = append(pod.Volumes, volume)
			c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: volume.Name, MountPath: pauseDir})
			c.Args = prependFlags(c.Args, "-pause_dir", pauseDir)
		}
	}
}

// addEditChecks tells each step where it mounts the files in crds.AnnotationEdits.
func addEditChecks(run *crds.TaskRun, workspaces workspace.Set, volumes []corev1.Volume, steps []corev1.Container) {
	var list edits.List
	if text := run.Annotations[crds.AnnotationEdits]; text == "" || json.Unmarshal([]byte(text), &list) != nil {
		return
	}
	keys := map[string]string{} // of list, by the volume's name
	for _, w := range workspaces.Registry.Workspaces {
		keys[workspaces.VolumeName(w)] = w.Name
	}
	for _, v := range volumes {
		if v.PersistentVolumeClaim != nil {
			keys[v.Name] = edits.ClaimPrefix + v.PersistentVolumeClaim.ClaimName
		}
	}
	for i, step := range steps {
		var files []edits.File
		for _, m := range step.VolumeMounts {
			files = append(files, list.Mounted(keys[m.Name], cmp.Or(m.SubPathExpr, m.SubPath), path.Join("/", m.MountPath))...)
		}
		if len(files) > 0 {
			steps[i].Args = prependFlags(step.Args, "-edits", edits.EncodeFlag(files))
		}
	}
}
