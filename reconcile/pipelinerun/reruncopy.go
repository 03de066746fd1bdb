package pipelinerun

import (
	"context"
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"

	"millrace/crds"
	"millrace/internal/runs/runcopy"
)

// Tools that copy a run also copy its rerun-of annotation, but their users expect every
// task to run. So the controller first records which run the request belongs to, in
// crds.AnnotationReuseRequest. A copy inherits that record under another name.

// requester returns the run for which the current rerun-of annotation was written, or ""
// if that is not recorded.
func requester(run *crds.PipelineRun) string {
	if name, source, _ := strings.Cut(run.Annotations[crds.AnnotationReuseRequest], "/"); source == run.Annotations[crds.AnnotationRerunOf] {
		return name
	}
	return ""
}

func lacksRequester(run *crds.PipelineRun) bool {
	return run.Annotations[crds.AnnotationRerunOf] != "" && requester(run) == ""
}

// wantsReuse reports whether a run is a rerun, or asks to be one and is not a copy.
func wantsReuse(run *crds.PipelineRun) bool {
	return isRerun(run) || lacksRequester(run) || requester(run) == run.Name
}

// findCopied returns the rerun that the Dashboard copied to create this run, if any. It
// recognizes copies of reruns that completed without a requester.
func (r *Reconciler) findCopied(ctx context.Context, run *crds.PipelineRun) (string, error) {
	name := run.Labels[runcopy.LabelDashboardRerunOf]
	if len(validation.IsDNS1123Subdomain(name)) > 0 {
		return "", nil
	}
	switch copied, err := r.parts.Client.GetPipelineRun(ctx, types.NamespacedName{Namespace: run.Namespace, Name: name}); {
	case apierrors.IsNotFound(err):
	case err != nil:
		return "", fmt.Errorf("get the PipelineRun that the Dashboard copied: %w", err)
	case copied.Annotations[crds.AnnotationRerunOf] == run.Annotations[crds.AnnotationRerunOf]:
		return name, nil
	}
	return "", nil
}

func (d *decision) recordRequester() Plan {
	name := d.Run.Name
	if d.Snapshot != nil && d.Snapshot.copyOf != "" {
		name = d.Snapshot.copyOf
	}
	patch := PatchMetadata{Annotations: map[string]string{crds.AnnotationReuseRequest: name + "/" + d.Run.Annotations[crds.AnnotationRerunOf]}}
	return Plan{Why: "copies of the rerun must run every task", Actions: []Action{patch}, Requeue: time.Millisecond}
}
