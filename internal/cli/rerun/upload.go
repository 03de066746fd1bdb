package rerun

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/reconcile/call"
)

// uploadedWorkspaces returns the bindings of the workspaces to which the command "millrace run" uploaded local files.
func uploadedWorkspaces(source *crds.PipelineRun) []crds.WorkspaceBinding {
	names := strings.Split(source.Annotations[crds.AnnotationLocalSource], ",")
	return slices.DeleteFunc(slices.Clone(source.Spec.Workspaces), func(b crds.WorkspaceBinding) bool { return !slices.Contains(names, b.Name) })
}

// checkUpload returns an error if a rerun of the given run would lack the uploaded files, or would wait for a deleted PVC.
func checkUpload(ctx context.Context, api rest.Interface, source *crds.PipelineRun) error {
	uploaded := uploadedWorkspaces(source)
	if source.Labels[crds.LabelUploading] != "" || len(uploaded) > 0 && source.IsPending() {
		return errors.New("its upload did not complete")
	}
	for _, b := range uploaded {
		if b.PersistentVolumeClaim == nil {
			continue
		}
		request := api.Get().AbsPath("/api/v1").Namespace(source.Namespace).Resource("persistentvolumeclaims").Name(b.PersistentVolumeClaim.ClaimName)
		claim, err := call.Get[metav1.PartialObjectMetadata](ctx, request, "PersistentVolumeClaim")
		switch {
		case apierrors.IsNotFound(err) || err == nil && claim.DeletionTimestamp != nil:
			return fmt.Errorf("the PVC of the uploaded workspace %q has been deleted", b.Name)
		case err == nil && crds.UploadReplaced(source, claim):
			return fmt.Errorf("a later run has reused the PVC of the uploaded workspace %q", b.Name)
		case err != nil && !apierrors.IsForbidden(err) && source.Labels[crds.LabelUpload] != "":
			return fmt.Errorf("read the PVC of the uploaded workspace %q: %w", b.Name, err)
		}
	}
	return nil
}

// uploadWarning returns a warning that a rerun uses the original run's upload, not the user's current files. It returns "" if that run had no upload.
func uploadWarning(source *crds.PipelineRun) string {
	uploaded := uploadedWorkspaces(source)
	if len(uploaded) == 0 {
		return ""
	}
	changed := ""
	if uploaded[0].PersistentVolumeClaim != nil { // only a PVC is shared; with a registry, each task gets its own copy of the files
		changed = ", which earlier tasks may have changed"
		if !source.IsDone() {
			changed = ", and both runs write to it until " + source.Name + " completes"
		}
	}
	return fmt.Sprintf("the workspace %q holds an earlier upload%s; to test your local files, use millrace run", uploaded[0].Name, changed)
}
