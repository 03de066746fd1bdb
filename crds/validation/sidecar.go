package validation

import (
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
)

// resultsSidecar is the container that Tekton's controller, and ours, adds for results
// that are too large for termination messages.
const resultsSidecar = "tekton-log-results"

// sidecars looks at what runs beside the steps. Much of it Tekton leaves to the API
// server, which refuses the pod.
func (r *report) sidecars(spec *crds.TaskSpec, at *field.Path) {
	taken, workspaces := map[string]bool{}, declaredWorkspaces(spec)
	for i := range spec.Sidecars {
		sidecar, at := &spec.Sidecars[i], at.Index(i)
		r.sidecarName(sidecar.Name, at.Child("name"), taken)
		if sidecar.Image == "" {
			r.required(at.Child("image"), "specify the image to run")
		}
		if sidecar.Script != "" && len(sidecar.Command) > 0 {
			r.forbidden(at.Child("script"), "script and command are mutually exclusive: remove one of them")
		}
		r.sidecarMounts(sidecar.VolumeMounts, at.Child("volumeMounts"))
		r.workspaceUsages(sidecar.Workspaces, workspaces, at.Child("workspaces"))
	}
}

func (r *report) sidecarName(name string, at *field.Path, taken map[string]bool) {
	container := "sidecar-" + name
	container = container[:min(len(container), validation.DNS1123LabelMaxLength)]
	switch {
	case name == "", refers(name) && !r.resolved:
		return
	case name == resultsSidecar:
		r.invalid(at, name, "this name is reserved: rename the sidecar")
	case len(validation.IsDNS1123Label(container)) > 0:
		r.fails(at, name, "invalid container name: use lowercase letters, digits and -, starting and ending with a letter or digit")
	case taken[container]:
		r.fails(at, name, "duplicate sidecar container name: rename one of the sidecars")
	}
	taken[container] = true
}
