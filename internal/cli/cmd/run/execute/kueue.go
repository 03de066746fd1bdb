package execute

import (
	"context"
	"fmt"

	"millrace/crds"
	"millrace/internal/cli/runspec"
	"millrace/internal/formats/externalqueue"
)

// isQueuedByKueue reports whether tekton-kueue would make the run pending. That takes a dry run, because this command makes the
// run pending too, and a run may have Kueue's label in a cluster without tekton-kueue.
func (e *execution) isQueuedByKueue(ctx context.Context, run runspec.Run) (bool, error) {
	pipelineRun, ok := run.(*crds.PipelineRun)
	if !ok || !e.needsSetUp() {
		return false, nil
	}
	probe := *pipelineRun
	probe.Spec.Status = ""
	admitted, err := e.client.DryRun(ctx, &probe)
	if err != nil {
		return false, fmt.Errorf("create %s: %w", crds.KindPipelineRun, err)
	}
	return admitted.IsPending() && admitted.GetLabels()[externalqueue.LabelKueue] != "", nil
}
