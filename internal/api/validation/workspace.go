package validation

import (
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
)

func (r *validationReport) validateWorkspaceBindings(bindings []crds.WorkspaceBinding, fldPath *field.Path) {
	forEachDuplicate(bindings, func(b crds.WorkspaceBinding) string { return strings.ToLower(b.Name) }, func(i int, name string) {
		r.addInvalidf(fldPath.Index(i).Child("name"), bindings[i].Name,
			"duplicate binding for workspace %q (names are case-insensitive): remove one of them", name)
	})
	for i, b := range bindings {
		r.validateWorkspaceBinding(b, fldPath.Index(i))
	}
}

func (r *validationReport) validateWorkspaceBinding(b crds.WorkspaceBinding, fldPath *field.Path) {
	if b.Name == "" {
		r.warnf(fldPath.Child("name"), "the name is empty: use the name that the task declares")
	}
	sources := b.Sources()
	switch {
	case len(sources) == 0:
		r.addRequiredf(fldPath, "specify a volume source: emptyDir, persistentVolumeClaim, volumeClaimTemplate, configMap, secret, projected or csi")
	case len(sources) > 1:
		r.addForbiddenf(fldPath.Child(sources[1]), "%s are mutually exclusive: keep only one", strings.Join(sources, " and "))
	default:
		r.validateWorkspaceSource(b, fldPath)
	}
}

func (r *validationReport) validateWorkspaceSource(b crds.WorkspaceBinding, fldPath *field.Path) {
	switch {
	case b.PersistentVolumeClaim != nil && b.PersistentVolumeClaim.ClaimName == "":
		r.addRequiredf(fldPath.Child("persistentVolumeClaim", "claimName"), "specify the name of the PVC")
	case b.ConfigMap != nil && b.ConfigMap.Name == "":
		r.addRequiredf(fldPath.Child("configMap", "name"), "specify the name of the ConfigMap")
	case b.Secret != nil && b.Secret.SecretName == "":
		r.addRequiredf(fldPath.Child("secret", "secretName"), "specify the name of the Secret")
	case b.Projected != nil && len(b.Projected.Sources) == 0:
		r.addRequiredf(fldPath.Child("projected", "sources"), "specify at least one source")
	case b.CSI != nil && b.CSI.Driver == "":
		r.addRequiredf(fldPath.Child("csi", "driver"), "specify the CSI driver")
	}
}

// validateWorkspaceDeclarations rejects duplicate names and conflicting mount paths.
func (r *validationReport) validateWorkspaceDeclarations(spec *crds.TaskSpec, fldPath *field.Path) {
	taken := nameSet(stepMounts(spec), func(m corev1.VolumeMount) string { return path.Clean(m.MountPath) })
	hasScript := slices.ContainsFunc(spec.Steps, func(s crds.Step) bool { return s.Script != "" }) ||
		slices.ContainsFunc(spec.Sidecars, func(s crds.Sidecar) bool { return s.Script != "" })
	names := map[string]bool{}
	for i, w := range spec.Workspaces {
		if names[w.Name] {
			r.addInvalidf(fldPath.Index(i).Child("name"), w.Name, "duplicate workspace: remove one of the declarations")
		}
		names[w.Name] = true
		mountPath := path.Clean(w.Path())
		if taken[mountPath] {
			r.addInvalidf(fldPath.Index(i).Child("mountPath"), mountPath, "another volume is mounted at this path: choose another mountPath")
		}
		taken[mountPath] = true
		if isReservedPath(mountPath, hasScript) {
			r.warnRunWillFailf(fldPath.Index(i).Child("mountPath"), mountPath, "%s is reserved: choose another mountPath", mountPath)
		}
	}
}

func stepMounts(spec *crds.TaskSpec) []corev1.VolumeMount {
	var mounts []corev1.VolumeMount
	for _, step := range spec.Steps {
		mounts = append(mounts, step.VolumeMounts...)
	}
	if spec.StepTemplate != nil {
		mounts = append(mounts, spec.StepTemplate.VolumeMounts...)
	}
	return mounts
}

func (r *validationReport) validateWorkspaceUsages(usages []crds.WorkspaceUsage, declared map[string]bool, hasScript bool, fldPath *field.Path) {
	for i, usage := range usages {
		if !declared[usage.Name] {
			r.addInvalidf(fldPath.Index(i).Child("name"), usage.Name, "undeclared workspace: add it to the task's workspaces")
		}
		if usage.MountPath != "" && isReservedPath(usage.MountPath, hasScript) {
			r.warnRunWillFailf(fldPath.Index(i).Child("mountPath"), usage.MountPath, "%s is reserved: choose another mountPath", usage.MountPath)
		}
	}
}
