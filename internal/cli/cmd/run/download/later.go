package download

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"millrace/crds"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/cmd/run/helperpod"
	"millrace/internal/cli/cmd/run/plan"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/worktree"
	"millrace/internal/engine/placement"
	"millrace/internal/engine/variables"
)

// This file implements millrace download, which copies files from a run that an earlier command or another tool has created.

// Later is like Downloader.Download, but accepts any completed run. It changes run.
func Later(ctx context.Context, runner helperpod.Runner, run metav1.Object, outputs []plan.Output) error {
	if err := runner.CheckExec(ctx); err != nil {
		return err
	}
	// The run's copy of a file may be older than any edit since the run was created, so the download keeps those edits.
	d := New(runner, outputs, run.GetCreationTimestamp().Time, worktree.LoadManifest(run.GetLabels()[crds.LabelUpload]))
	var status map[string]string
	var params map[string]crds.ParamValue
	// Use the definition from the status, so that the helper TaskRun gets the user of a step even if the run has only a reference.
	switch run := run.(type) {
	case *crds.PipelineRun:
		run.Spec.PipelineSpec = cmp.Or(run.Spec.PipelineSpec, run.Status.PipelineSpec, &crds.PipelineSpec{})
		status, params = run.Status.Annotations, variables.Values(run.Spec.PipelineSpec.Params, run.Spec.Params)
	case *crds.TaskRun:
		run.Spec.TaskSpec = cmp.Or(run.Spec.TaskSpec, run.Status.TaskSpec, &crds.TaskSpec{})
		status, params = run.Status.Annotations, variables.Values(run.Spec.TaskSpec.Params, run.Spec.Params)
	}
	registry, err := crds.RegistryWorkspacesOf(labels.Merge(run.GetAnnotations(), status), runspec.Bindings(run))
	if err != nil {
		return err
	}
	for _, workspace := range d.workspaces() {
		b := runspec.Binding(run, workspace)
		if b == nil {
			return fmt.Errorf("the run has no workspace %q; it has %s", workspace, cmp.Or(strings.Join(runspec.Workspaces(run), ", "), "none"))
		}
		switch *b = runspec.Substitute(*b, params); {
		case b.VolumeClaimTemplate == nil && b.PersistentVolumeClaim == nil:
			return fmt.Errorf("workspace %q did not keep its files; to get them, run it again with millrace run --out %[1]s:PATH=DIR", workspace)
		case runspec.HasVariable(b):
			return fmt.Errorf("the binding of workspace %q contains a variable; download from one of the run's TaskRuns instead", workspace)
		case registry.Find(workspace) == nil:
			if err := d.bindExistingClaim(ctx, run, b, status); err != nil {
				return err
			}
		}
	}
	return d.Download(ctx, run)
}

// bindExistingClaim points b at the PVC that holds the workspace's files. The argument status is the run's status.annotations.
func (d *Downloader) bindExistingClaim(ctx context.Context, run metav1.Object, b *crds.WorkspaceBinding, status map[string]string) error {
	var names []string
	if b.PersistentVolumeClaim != nil {
		names = []string{b.PersistentVolumeClaim.ClaimName}
	} else {
		names = []string{cmp.Or(status[crds.StatusClaimOf+b.Name], placement.ClaimName(run.GetUID(), *b)), placement.TektonClaimName(run.GetUID(), *b)}
	}
	for _, name := range names {
		switch claim, err := cluster.Get[corev1.PersistentVolumeClaim](ctx, d.Client, cluster.ResourceClaims, name); {
		case apierrors.IsNotFound(err) || err == nil && claim.DeletionTimestamp != nil:
		case err != nil:
			return fmt.Errorf("find the PVC of workspace %q: %w", b.Name, err)
		default:
			b.VolumeClaimTemplate, b.PersistentVolumeClaim = nil, &corev1.PersistentVolumeClaimVolumeSource{ClaimName: name}
			return nil
		}
	}
	return fmt.Errorf("the files of workspace %q are gone, because its PVC %s has been deleted; run it again with millrace run --out", b.Name, names[0])
}
