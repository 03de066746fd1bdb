package local

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/taskrun"
)

func observeTaskRun(_ context.Context, p *taskrun.Pass) (held bool, _ error) {
	p.ResolveWhilePending = p.ResolveWhilePending || crds.AwaitsRepository(p.Run, p.Run.Status.Annotations)
	return false, nil
}

func observePipelineRun(_ context.Context, p *pipelinerun.Pass) (held bool, _ error) {
	p.ResolveWhilePending = p.ResolveWhilePending || crds.AwaitsRepository(p.Run, p.Run.Status.Annotations)
	return false, nil
}

// checkUpload keeps a copy of an old run from testing the wrong files. If "millrace run" has reused one of the run's PVCs for a later
// upload, checkUpload notes that PVC and asks for a new plan. It sends requests only for a run with uploaded files.
func checkUpload(ctx context.Context, p *taskrun.Pass, _ *corev1.Pod) (replan bool, err error) {
	if p.Run.Labels[crds.LabelUpload] == "" {
		return false, nil
	}
	for _, b := range p.Run.Spec.Workspaces {
		if b.PersistentVolumeClaim == nil || strings.Contains(b.PersistentVolumeClaim.ClaimName, "$(") {
			continue
		}
		claim, name := &corev1.PersistentVolumeClaim{}, b.PersistentVolumeClaim.ClaimName
		switch err := p.API.Core().Get().MaxRetries(0).Namespace(p.Run.Namespace).Resource("persistentvolumeclaims").Name(name).Do(ctx).Into(claim); {
		case apierrors.IsNotFound(err): // the pod waits for it, as for any PVC that a run names
		case err != nil:
			return false, fmt.Errorf("get PersistentVolumeClaim: %w", err)
		case crds.UploadReplaced(p.Run, claim):
			p.Notes.Put(replacedUpload(name))
			return true, nil
		}
	}
	return false, nil
}
