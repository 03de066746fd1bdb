package local

import (
	"cmp"
	"encoding/json"
	"path"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/taskrun/layout"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/files/edits"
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
	pauses, edited := pausesOnFailure(d.Run), editedFiles(d)
	if pauses || slices.ContainsFunc(d.Spec.Steps, func(step crds.Step) bool { return len(step.Command) > 0 && step.Command[0] == crds.PathLocalHelper }) {
		a.Programs = []string{helperPathInImage}
	}
	a.Steps = make([]pod.StepAddition, len(d.Steps))
	for i, c := range d.Steps {
		step := &a.Steps[i]
		step.EntrypointImage = c.Image == crds.ImageEntrypoint
		if len(edited[i]) > 0 {
			step.Flags = []string{"-edits", edits.EncodeFlag(edited[i])}
		}
		if pauses {
			// A paused step saves its env variables, which may be secret. Each step therefore gets its own in-memory volume.
			volume := pod.EmptyDir(layout.VolumePrefix + "pause-" + strconv.Itoa(i))
			volume.EmptyDir.Medium = corev1.StorageMediumMemory
			step.Volumes, step.Mounts = []corev1.Volume{volume}, []corev1.VolumeMount{{Name: volume.Name, MountPath: pauseDir}}
			step.Flags = append(step.Flags, "-pause_dir", pauseDir)
			step.NeedsWorkingDir = true // a debugging shell starts there
		}
	}
	return a
}

// editedFiles returns where each step mounts the files in crds.AnnotationEdits, by the step's index.
func editedFiles(d *pod.Draft) map[int][]edits.File {
	var list edits.List
	if text := d.Run.Annotations[crds.AnnotationEdits]; text == "" || json.Unmarshal([]byte(text), &list) != nil {
		return nil
	}
	keys := map[string]string{} // of list, by the volume's name
	for _, w := range d.Workspaces.Registry.Workspaces {
		keys[d.Workspaces.VolumeName(w)] = w.Name
	}
	for _, v := range d.Volumes {
		if v.PersistentVolumeClaim != nil {
			keys[v.Name] = edits.ClaimPrefix + v.PersistentVolumeClaim.ClaimName
		}
	}
	files := map[int][]edits.File{}
	for i, step := range d.Steps {
		for _, m := range step.VolumeMounts {
			files[i] = append(files[i], list.Mounted(keys[m.Name], cmp.Or(m.SubPathExpr, m.SubPath), path.Join("/", m.MountPath))...)
		}
	}
	return files
}
