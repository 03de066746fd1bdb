package adopt

import (
	"context"
	"slices"

	"millrace/crds"
)

// setDefaultRepository annotates a run with the default OCI repository for workspace files, unless the run has started.
// The webhook does the same for new runs.
func (a *Adopter) setDefaultRepository(ctx context.Context, run *object) error {
	if a.DefaultRepository == nil || run.Status.StartTime != nil || len(run.Status.RetriesStatus) > 0 || len(run.owned) > 0 {
		return nil
	}
	repository := crds.ExpandRepository(a.DefaultRepository(), run.Namespace)
	if run.Annotations[crds.AnnotationDefaultRepository] == repository ||
		!slices.ContainsFunc(run.Spec.Workspaces, func(b crds.WorkspaceBinding) bool { return b.VolumeClaimTemplate != nil }) {
		return nil
	}
	return patchMetadata(ctx, a.patchRequest(run), run, "annotations", map[string]any{crds.AnnotationDefaultRepository: repository})
}
