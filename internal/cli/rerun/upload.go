package rerun

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/runspec"
	"millrace/internal/engine/rerunplan"
)

// uploadedWorkspaces returns the bindings of the workspaces to which the command "millrace run" uploaded local files.
func uploadedWorkspaces(source *crds.PipelineRun) []crds.WorkspaceBinding {
	names := strings.Split(source.Annotations[crds.AnnotationLocalSource], ",")
	return collect.Filter(source.Spec.Workspaces, func(b crds.WorkspaceBinding) bool { return slices.Contains(names, b.Name) })
}

// checkUpload returns an error if a rerun of the given run would lack the uploaded files, or would wait for a deleted PVC.
func checkUpload(ctx context.Context, client *cluster.Client, source *crds.PipelineRun) error {
	unusable := func(format string, args ...any) error {
		return rejection(source, fmt.Errorf("%w; use millrace run to upload your files again", fmt.Errorf(format, args...)))
	}
	uploaded := uploadedWorkspaces(source)
	if source.Labels[crds.LabelUploading] != "" || len(uploaded) > 0 && source.IsPending() {
		return unusable("its upload did not complete")
	}
	for _, b := range uploaded {
		if b.PersistentVolumeClaim == nil {
			continue
		}
		claim, err := cluster.Get[metav1.PartialObjectMetadata](ctx, client, cluster.ResourceClaims, b.PersistentVolumeClaim.ClaimName)
		switch {
		case apierrors.IsNotFound(err) || err == nil && claim.DeletionTimestamp != nil:
			return unusable("the PVC of the uploaded workspace %q has been deleted", b.Name)
		case err == nil && crds.UploadReplaced(source, claim):
			return unusable("a later run has reused the PVC of the uploaded workspace %q", b.Name)
		case err != nil && !apierrors.IsForbidden(err) && source.Labels[crds.LabelUpload] != "":
			return unusable("read the PVC of the uploaded workspace %q: %w", b.Name, err)
		}
	}
	return nil
}

// checkUploadUnchanged returns a rerunplan.UploadError if a run of every task would find what a failed task left in the uploaded files.
func checkUploadUnchanged(ctx context.Context, client *cluster.Client, source *crds.PipelineRun) error {
	if !slices.ContainsFunc(uploadedWorkspaces(source), func(b crds.WorkspaceBinding) bool { return b.PersistentVolumeClaim != nil }) {
		return nil
	}
	if _, _, err := new(Preview).decide(ctx, client, source); errors.As(err, new(rerunplan.UploadError)) {
		return rejection(source, err)
	}
	return nil
}

func rejection(source *crds.PipelineRun, err error) error {
	return fmt.Errorf("%s cannot be rerun: %w", runspec.Name(source), err)
}

// uploadWarning returns a warning that a rerun uses the original run's upload, not the user's current files. It returns "" if that run had no upload.
func uploadWarning(source *crds.PipelineRun) string {
	uploaded := uploadedWorkspaces(source)
	if len(uploaded) == 0 {
		return ""
	}
	changed := ""
	// Only a PVC is shared; with a registry, each task gets its own copy of the files. No task can write to the repository.
	if uploaded[0].PersistentVolumeClaim != nil && uploaded[0].Name != crds.WorkspaceRepository {
		changed = ", which earlier tasks may have changed"
		if !source.IsDone() {
			changed = ", and both runs write to it until " + source.Name + " completes"
		}
	}
	return fmt.Sprintf("the workspace %q holds an earlier upload%s; to test your local files, use millrace run", uploaded[0].Name, changed)
}
