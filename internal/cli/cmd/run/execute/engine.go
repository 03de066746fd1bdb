package execute

import (
	"context"
	"fmt"
	"time"

	"millrace/crds"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/runspec"
)

// This file handles a cluster that Millrace shares with Tekton. There, only a run with crds.LabelEngine is Millrace's, and
// Tekton's webhook admits it.

// awaitEngine checks that the run's controller is Millrace, in a version that supports -w ./DIR, --out and --debug. That is certain if Millrace's
// webhook admitted the run. Otherwise awaitEngine waits for the label crds.LabelEngine, which Millrace adds before it writes any status.
func (e *execution) awaitEngine(ctx context.Context) error {
	if e.run.GetLabels()[crds.LabelEngine] != "" || e.admittedByMillrace(ctx) {
		return nil
	}
	start, explained := time.Now(), false
	return cluster.Poll(ctx, e.client, runspec.Kind(e.run), e.run.GetName(), func(state *cluster.RunState) (bool, error) {
		switch {
		case state.Labels[crds.LabelEngine] != "":
			e.run.SetLabels(state.Labels)
			e.run.SetAnnotations(state.Annotations) // these now include the cluster's default OCI repository for workspace files
			return true, nil
		case len(state.Status.Conditions) == 0 && time.Since(start) < cluster.FirstStatusTimeout:
			if !explained && time.Since(start) > 5*time.Second {
				explained = true
				e.helpers.Printf("-- Waiting for a controller to take the run\n")
			}
			return false, nil
		default:
			return false, fmt.Errorf("the cluster's controller does not support -w ./DIR, --out and --debug; if it is Tekton, use a namespace "+
				"with the label %s=%s, and if it is Millrace, upgrade it to this command's version", crds.LabelEngine, crds.EngineMillrace)
		}
	})
}

// admittedByMillrace reports whether Millrace's webhook admitted run. That webhook keeps crds.AnnotationChainsSigned, while those of Tekton and of older
// Millrace releases remove it. Only a run with uploads or --debug has the annotation, so for other runs this function submits a dry-run TaskRun with it.
func (e *execution) admittedByMillrace(ctx context.Context) bool {
	if len(e.plan.Uploads) > 0 || e.plan.Debug {
		return e.run.GetAnnotations()[crds.AnnotationChainsSigned] != ""
	}
	probe := &crds.TaskRun{
		APIVersion: crds.APIVersion, Kind: crds.KindTaskRun,
		GenerateName: "probe-", Annotations: map[string]string{crds.AnnotationDebug: "true"},
		Spec: crds.TaskRunSpec{TaskRef: &crds.TaskRef{Name: "probe"}},
	}
	crds.PreventSigning(probe.Annotations)
	admitted, err := e.client.DryRun(ctx, probe)
	return err != nil || admitted.GetAnnotations()[crds.AnnotationChainsSigned] != "" // if the dry run fails, assume that the webhook is Millrace's
}

// recreate replaces a pending run with a copy, because Tekton's webhook rejects any update to a run's workspaces. The copy gets
// a new name, because the finalizers of Tekton Chains and Results can delay the old run's deletion.
func (e *execution) recreate(ctx context.Context) error {
	if err := e.client.DeleteRun(ctx, e.run); err != nil {
		return err
	}
	created, err := e.client.CreateRun(ctx, e.newRun(e.run)) // keeps crds.LabelEngine, so that Millrace handles the copy from the start
	if err != nil {
		return err
	}
	e.helpers.Printf("Replaced %s %s with %s, which binds its own PVCs\n", runspec.Kind(e.run), e.run.GetName(), created.GetName())
	e.run = created
	return e.awaitEngine(ctx)
}
