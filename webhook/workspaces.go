package webhook

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/crds/validation"
)

// defaultWorkspaceRepository annotates a new run with the cluster's default repository, so that a later change of the setting cannot
// move the files of a run that has started.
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
	delete(meta.Annotations, crds.AnnotationDefaultRepository) // a copied run carries the original's default, which may be outdated
	if repository != "" {
		metav1.SetMetaDataAnnotation(meta, crds.AnnotationDefaultRepository, crds.ExpandRepository(repository, meta.Namespace))
	}
}

// repositoryWarnings returns the warnings about a new object's workspace repository. A child run gets none, because they were
// already reported for its parent.
func repositoryWarnings(object any, o validation.Options) []string {
	meta, ok := object.(metav1.Object)
	if !ok || o.RepositoryWarning == nil {
		return nil
	}
	if parent := metav1.GetControllerOfNoCopy(meta); parent != nil && parent.Kind == crds.KindPipelineRun {
		return nil
	}
	repository := cmp.Or(meta.GetAnnotations()[crds.AnnotationWorkspaceRepository], meta.GetAnnotations()[crds.AnnotationDefaultRepository])
	if warning := o.RepositoryWarning(crds.ExpandRepository(repository, meta.GetNamespace())); warning != "" {
		return []string{warning}
	}
	return nil
}

// withDefaultRepository adds the patch of defaultWorkspaceRepository to result, for a run whose other defaults come from Tekton's
// webhook. It reads only fields that v1 and v1beta1 share.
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
		result.patch = append(result.patch, patchOperation{"add", "/metadata/annotations", run.Annotations})
	}
	result.warnings = append(result.warnings, repositoryWarnings(run, o)...)
	return result
}
