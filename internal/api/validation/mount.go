package validation

import (
	"path"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
)

// internalVolumePrefix starts the names of the volumes that the controller adds to a pod.
const internalVolumePrefix = "tekton-internal-"

// validateMounts rejects mounts under /tekton, which could block a step or hide its results.
func (r *validationReport) validateMounts(mounts []corev1.VolumeMount, fldPath *field.Path) {
	for i, mount := range mounts {
		if isUnderTektonDir(mount.MountPath) {
			r.addInvalidf(fldPath.Index(i).Child("mountPath"), mount.MountPath,
				"paths under /tekton are reserved, except %s: choose another mountPath", crds.PathHome)
		}
		if strings.HasPrefix(mount.Name, internalVolumePrefix) {
			r.addInvalidf(fldPath.Index(i).Child("name"), mount.Name, "this volume is reserved: use one of the task's volumes")
		}
	}
}

// validateActionMountPaths warns about reserved paths and volumes in a StepAction. Tekton rejects
// them only when a step uses the StepAction.
func (r *validationReport) validateActionMountPaths(mounts []corev1.VolumeMount, fldPath *field.Path) {
	for i, mount := range mounts {
		switch {
		case isUnderTektonDir(mount.MountPath):
			r.warnRunWillFailf(fldPath.Index(i).Child("mountPath"), mount.MountPath,
				"paths under /tekton are reserved, except %s: choose another mountPath", crds.PathHome)
		case strings.HasPrefix(mount.Name, internalVolumePrefix):
			r.warnRunWillFailf(fldPath.Index(i).Child("name"), mount.Name, "this volume is reserved: use one of the task's volumes")
		}
	}
}

// validateSidecarMounts reports a sidecar's mounts that use a reserved path or an internal volume. It allows the internal volumes that all
// steps share, such as home and results. It also allows those that hold the steps' state, because the controller mounts them read-only.
func (r *validationReport) validateSidecarMounts(sidecar *crds.Sidecar, fldPath *field.Path) {
	for i, mount := range sidecar.VolumeMounts {
		name, internal := strings.CutPrefix(mount.Name, internalVolumePrefix)
		step, isState := strings.CutPrefix(name, "run-")
		switch {
		case internal && isState && InContainer(mount.MountPath) == crds.PathRun+"/"+step:
		case internal && !isState && !slices.Contains([]string{"workspace", "home", "results", "artifacts", "steps"}, name):
			r.warnInvalidPodf(fldPath.Index(i).Child("name"), mount.Name, "this volume is reserved: use one of the task's volumes")
		case isReservedPath(mount.MountPath, sidecar.Script != ""):
			r.warnRunWillFailf(fldPath.Index(i).Child("mountPath"), mount.MountPath, "this path is reserved: choose another mountPath")
		}
	}
}

// InContainer returns the absolute, cleaned mount path, so /x/../tekton cannot bypass a check.
func InContainer(mountPath string) string { return path.Clean("/" + mountPath) }

func isUnderTektonDir(mountPath string) bool {
	cleaned := InContainer(mountPath)
	return strings.HasPrefix(cleaned, "/tekton/") && !strings.HasPrefix(cleaned, crds.PathHome)
}

// isReservedPath reports whether a mount at mountPath would hide a file that the entrypoint needs, or would be inside a read-only volume.
// As in Tekton, the results, home and credentials directories are not reserved.
func isReservedPath(mountPath string, hasScript bool) bool {
	reserved := []string{crds.PathBin, crds.PathTermination, "/tekton/downward", "/tekton/links"}
	if hasScript {
		reserved = append(reserved, crds.PathScripts, "/tekton/script-source")
	}
	cleaned := InContainer(mountPath)
	return stepStatePattern.MatchString(cleaned) ||
		slices.ContainsFunc(reserved, func(dir string) bool { return cleaned == dir || strings.HasPrefix(cleaned, dir+"/") })
}

// stepStatePattern matches the directories that hold one step's state, such as /tekton/run/0 and /tekton/steps/NAME, and the paths in them.
var stepStatePattern = regexp.MustCompile(`^` + crds.PathRun + `/\d+(/|$)|^` + crds.PathSteps + `/`)

func (r *validationReport) validateVolumes(volumes []corev1.Volume, fldPath *field.Path) {
	forEachDuplicate(volumes, func(v corev1.Volume) string { return v.Name }, func(i int, name string) {
		r.addInvalidf(fldPath.Index(i).Child("name"), name, "duplicate volume name: rename one of the volumes")
	})
}
