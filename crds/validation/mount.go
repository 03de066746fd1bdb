package validation

import (
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
)

// volumePrefix starts the names of the volumes that the controller adds to a pod.
const volumePrefix = "tekton-internal-"

// validateMounts reserves /tekton. A mount there could block a step or hide its results.
func (r *report) validateMounts(mounts []corev1.VolumeMount, fldPath *field.Path) {
	for i, mount := range mounts {
		if isUnderTektonDir(mount.MountPath) {
			r.invalid(fldPath.Index(i).Child("mountPath"), mount.MountPath, "paths under /tekton are reserved, except %s: choose another mountPath", crds.PathHome)
		}
		if strings.HasPrefix(mount.Name, volumePrefix) {
			r.invalid(fldPath.Index(i).Child("name"), mount.Name, "this volume is reserved: use one of the task's volumes")
		}
	}
}

// validateActionMountPaths only warns, because Tekton checks these when a step uses the action.
func (r *report) validateActionMountPaths(mounts []corev1.VolumeMount, fldPath *field.Path) {
	for i, mount := range mounts {
		switch {
		case isUnderTektonDir(mount.MountPath):
			r.willFail(fldPath.Index(i).Child("mountPath"), mount.MountPath, "paths under /tekton are reserved, except %s: choose another mountPath", crds.PathHome)
		case strings.HasPrefix(mount.Name, volumePrefix):
			r.willFail(fldPath.Index(i).Child("name"), mount.Name, "this volume is reserved: use one of the task's volumes")
		}
	}
}

// validateSidecarMounts allows the volumes that all steps share, at any unreserved path.
func (r *report) validateSidecarMounts(mounts []corev1.VolumeMount, fldPath *field.Path) {
	for i, mount := range mounts {
		name, internal := strings.CutPrefix(mount.Name, volumePrefix)
		switch {
		case internal && !slices.Contains([]string{"workspace", "home", "results"}, name):
			r.willFail(fldPath.Index(i).Child("name"), mount.Name, "this volume is reserved: use one of the task's volumes")
		case isReservedPath(mount.MountPath) && InContainer(mount.MountPath) != crds.PathResults:
			r.willFail(fldPath.Index(i).Child("mountPath"), mount.MountPath, "this path is reserved: choose another mountPath")
		}
	}
}

// InContainer returns the absolute, cleaned mount path, so /x/../tekton cannot bypass a check.
func InContainer(mountPath string) string { return path.Clean("/" + mountPath) }

func isUnderTektonDir(mountPath string) bool {
	cleaned := InContainer(mountPath)
	return strings.HasPrefix(cleaned, "/tekton/") && !strings.HasPrefix(cleaned, crds.PathHome)
}

// isReservedPath reports whether a mount would hide a directory that the controller uses.
func isReservedPath(mountPath string) bool {
	reserved := []string{
		crds.PathBin, crds.PathRun, crds.PathSteps, crds.PathResults, crds.PathScripts,
		crds.PathCredentialSecrets, crds.PathTermination, "/tekton/downward", "/tekton/links", "/tekton/script-source",
	}
	cleaned := InContainer(mountPath)
	return slices.ContainsFunc(reserved, func(dir string) bool { return cleaned == dir || strings.HasPrefix(cleaned, dir+"/") })
}

func (r *report) validateVolumes(volumes []corev1.Volume, fldPath *field.Path) {
	forEachDuplicate(volumes, func(v corev1.Volume) string { return v.Name }, func(i int, name string) {
		r.invalid(fldPath.Index(i).Child("name"), name, "duplicate volume name: rename one of the volumes")
	})
}
