package validation

import (
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
)

// resultsSidecarName names the container that collects results too large for termination messages.
const resultsSidecarName = "tekton-log-results"

// validateSidecars checks a task's sidecars, including names that would make the pod invalid.
func (r *validationReport) validateSidecars(spec *crds.TaskSpec, fldPath *field.Path) {
	taken, workspaces := map[string]bool{}, declaredWorkspaces(spec)
	for i := range spec.Sidecars {
		sidecar, fldPath := &spec.Sidecars[i], fldPath.Index(i)
		r.validateSidecarName(sidecar.Name, fldPath.Child("name"), taken)
		if sidecar.Image == "" {
			r.addRequiredf(fldPath.Child("image"), "specify the image to run")
		}
		if sidecar.Script != "" && len(sidecar.Command) > 0 {
			r.addForbiddenf(fldPath.Child("script"), "script and command are mutually exclusive: remove one of them")
		}
		r.validateSidecarMounts(sidecar, fldPath.Child("volumeMounts"))
		r.validateWorkspaceUsages(sidecar.Workspaces, workspaces, sidecar.Script != "", fldPath.Child("workspaces"))
	}
}

func (r *validationReport) validateSidecarName(name string, fldPath *field.Path, taken map[string]bool) {
	container := containerName("sidecar-", name)
	switch {
	case name == "", mayHaveVariable(name) && !r.variablesSubstituted:
		return
	case name == resultsSidecarName:
		r.addInvalidf(fldPath, name, "this name is reserved: rename the sidecar")
	case len(validation.IsDNS1123Label(container)) > 0:
		r.warnInvalidPodf(fldPath, name, "invalid container name: use lowercase letters, digits and -, starting and ending with a letter or digit")
	case taken[container]:
		r.warnInvalidPodf(fldPath, name, "duplicate sidecar container name: rename one of the sidecars")
	}
	taken[container] = true
}
