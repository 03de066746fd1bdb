package adopt

import (
	"context"
	"encoding/json"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/call"
)

// A newRun holds the fields of a TaskRun or PipelineRun that setDefaultRepository reads.
type newRun struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		Workspaces []crds.WorkspaceBinding `json:"workspaces"`
	} `json:"spec"`
	Status struct {
		StartTime     *metav1.Time      `json:"startTime"`
		RetriesStatus []json.RawMessage `json:"retriesStatus"`
	} `json:"status"`
}

// setDefaultRepository annotates a run with the default OCI repository for workspace files, unless the run has started.
// The webhook does the same for new runs.
func (a *Adopter) setDefaultRepository(ctx context.Context, resource string, key types.NamespacedName, uid types.UID) error {
	if a.DefaultRepository == nil {
		return nil
	}
	request := a.Tekton.Get().Namespace(key.Namespace).Resource(resource).Name(key.Name).SetHeader("Accept", "application/json")
	raw, err := call.Body(request.MaxRetries(0).Do(ctx))
	if err != nil {
		return call.UnlessGone(err)
	}
	var run newRun
	decoded := json.Unmarshal(raw, &run) == nil // ignore the error here; the run's reconciler will fail a malformed run
	repository := crds.ExpandRepository(a.DefaultRepository(), key.Namespace)
	if !decoded || run.Status.StartTime != nil || len(run.Status.RetriesStatus) > 0 || run.Annotations[crds.AnnotationDefaultRepository] == repository ||
		!slices.ContainsFunc(run.Spec.Workspaces, func(b crds.WorkspaceBinding) bool { return b.VolumeClaimTemplate != nil }) {
		return nil
	}
	patch, err := json.Marshal(map[string]any{
		"metadata": map[string]any{"uid": uid, "annotations": map[string]string{crds.AnnotationDefaultRepository: repository}},
	})
	if err == nil {
		_, err = call.Write(ctx, a.Tekton.Patch(types.MergePatchType).Namespace(key.Namespace).Resource(resource).Name(key.Name), patch)
	}
	return call.UnlessGone(err)
}
