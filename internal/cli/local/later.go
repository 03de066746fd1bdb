package local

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
	"millrace/reconcile/coschedule"
	"millrace/reconcile/variables"
)

// This file implements millrace download, which copies files from a run that an earlier command or another tool has created.

// NewDownloadPlan returns a Plan for Session.DownloadLater. Each argument has the form WORKSPACE:PATH=DIR.
func NewDownloadPlan(arguments []string) (*Plan, error) {
	p := &Plan{}
	for _, text := range arguments {
		o, err := parseOutput(text)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", text, err)
		}
		p.outputs = append(p.outputs, o)
	}
	return p, nil
}

// DownloadLater is like Download, but accepts any completed run. It changes run.
func (s *Session) DownloadLater(ctx context.Context, run metav1.Object) error {
	if err := s.checkPermission(ctx); err != nil {
		return err
	}
	// The run's copy of a file may be older than any edit since the run was created, so the download keeps those edits.
	s.plan.created = run.GetCreationTimestamp().Time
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
	registry, err := crds.RegistryWorkspacesOf(labels.Merge(run.GetAnnotations(), status), bindingsOf(run))
	if err != nil {
		return err
	}
	for _, workspace := range s.plan.downloaded() {
		b := binding(run, workspace)
		if b == nil {
			return fmt.Errorf("the run has no workspace %q; %s", workspace, listWorkspaces(run))
		}
		switch *b = substitute(*b, params); {
		case b.VolumeClaimTemplate == nil && b.PersistentVolumeClaim == nil:
			return fmt.Errorf("workspace %q did not keep its files; to keep them next time, pass -w %[1]s=new-pvc:1Gi to millrace run", workspace)
		case strings.Contains(b.SubPath, "$(") || b.PersistentVolumeClaim != nil && strings.Contains(b.PersistentVolumeClaim.ClaimName, "$("):
			return fmt.Errorf("the binding of workspace %q contains a variable; download from one of the run's TaskRuns instead", workspace)
		case registry.Find(workspace) == nil:
			if err := s.bindExistingClaim(ctx, run, b, status); err != nil {
				return err
			}
		}
	}
	return s.Download(ctx, run)
}

func listWorkspaces(run metav1.Object) string {
	names := make([]string, 0, len(bindingsOf(run)))
	for _, b := range bindingsOf(run) {
		names = append(names, b.Name)
	}
	return "it has " + cmp.Or(strings.Join(names, ", "), "none")
}

// bindExistingClaim points b at the PVC that holds the workspace's files. The argument status is the run's status.annotations.
func (s *Session) bindExistingClaim(ctx context.Context, run metav1.Object, b *crds.WorkspaceBinding, status map[string]string) error {
	var names []string
	if b.PersistentVolumeClaim != nil {
		names = []string{b.PersistentVolumeClaim.ClaimName}
	} else {
		names = []string{cmp.Or(status[crds.StatusClaimOf+b.Name], coschedule.ClaimName(run.GetUID(), *b)), coschedule.TektonClaimName(run.GetUID(), *b)}
	}
	for _, name := range names {
		switch claim, err := get[corev1.PersistentVolumeClaim](ctx, s, resourceClaims, name); {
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
