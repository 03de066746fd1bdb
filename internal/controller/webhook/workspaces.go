package webhook

import (
	"encoding/json"
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/api/validation"
)

// defaultWorkspaceRepository annotates a new run with the cluster's default OCI repository, which stores workspace
// files. The run then keeps using that repository even if the default changes.
func defaultWorkspaceRepository(repository string, object any) {
	var meta *metav1.ObjectMeta
	var bindings []crds.WorkspaceBinding
	switch run := object.(type) {
	case *crds.TaskRun:
		meta, bindings = &run.ObjectMeta, run.Spec.Workspaces
	case *crds.PipelineRun:
		meta, bindings = &run.ObjectMeta, run.Spec.Workspaces
	}
	if !slices.ContainsFunc(bindings, func(b crds.WorkspaceBinding) bool { return b.VolumeClaimTemplate != nil }) {
		return
	}
	delete(meta.Annotations, crds.AnnotationDefaultRepository) // a run that was copied from an older run may have an outdated value
	if repository != "" {
		metav1.SetMetaDataAnnotation(meta, crds.AnnotationDefaultRepository, crds.ExpandRepository(repository, meta.Namespace))
	}
}

// withDefaultRepository adds the changes of defaultWorkspaceRepository to result, as a patch. It is used if Tekton is installed too,
// and Tekton's webhook sets all other defaults. It reads only fields that are the same in v1 and v1beta1.
func withDefaultRepository(result admissionResult, req admissionRequest, o validation.Options) admissionResult {
	var written struct {
		metav1.ObjectMeta `json:"metadata"`

		Spec struct {
			Workspaces []crds.WorkspaceBinding `json:"workspaces"`
		} `json:"spec"`
	}
	if req.isUpdate || hasTooManyValues(req.object) || json.Unmarshal(req.object, &written) != nil {
		return result
	}
	before := maps.Clone(written.Annotations)
	run := &crds.TaskRun{ObjectMeta: written.ObjectMeta, Spec: crds.TaskRunSpec{Workspaces: written.Spec.Workspaces}}
	defaultWorkspaceRepository(o.Defaults.WorkspaceRepository, run)
	if !maps.Equal(before, run.Annotations) {
		result.patch = append(result.patch, patchOperation{Op: "add", Path: "/metadata/annotations", Value: run.Annotations})
	}
	return result
}
