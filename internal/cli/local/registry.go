package local

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/reconcile/call"
)

// This file handles the workspaces that pass through a registry. Their helper is like any other task of the run: its pod
// gets the files before its step, and pushes the changes afterwards.

// keepsInputs reports whether an exported child run still binds its workspaces as its parent did. It then starts from the
// same files, as it would on a PVC.
func keepsInputs(run metav1.Object) bool {
	registry, err := crds.RegistryWorkspacesOf(run.GetAnnotations(), nil)
	return err == nil && len(registry.Workspaces) > 0 &&
		!slices.ContainsFunc(bindingsOf(run), func(b crds.WorkspaceBinding) bool { return registry.Find(b.Name) != nil && b.EmptyDir == nil })
}

// registryOf returns the workspaces that will pass through a registry. A dry run shows the cluster's default.
func (s *Session) registryOf(ctx context.Context, run metav1.Object) (crds.RegistryWorkspaces, error) {
	body, err := json.Marshal(run)
	if err != nil {
		return crds.RegistryWorkspaces{}, err
	}
	request := s.runRequest(s.API.Post(), kindOf(run)).Param("dryRun", metav1.DryRunAll).SetHeader("Content-Type", "application/json").Body(body)
	admitted, err := call.Get[metav1.PartialObjectMetadata](ctx, request, kindOf(run))
	if err != nil {
		return crds.RegistryWorkspaces{}, fmt.Errorf("create %s: %w", kindOf(run), err)
	}
	return crds.RegistryWorkspacesOf(admitted.Annotations, bindingsOf(run))
}

// useRegistry binds those of a helper's workspaces that pass through the registry, and reports whether there are any.
func useRegistry(helper *crds.TaskRun, registry crds.RegistryWorkspaces) bool {
	assigned := crds.RegistryWorkspaces{Repository: registry.Repository}
	for i, b := range helper.Spec.Workspaces {
		if w := registry.Find(b.Name); w != nil {
			assigned.Workspaces = append(assigned.Workspaces, *w)
			helper.Spec.Workspaces[i] = crds.WorkspaceBinding{Name: b.Name, SubPath: b.SubPath, EmptyDir: &corev1.EmptyDirVolumeSource{}}
		}
	}
	if len(assigned.Workspaces) > 0 {
		metav1.SetMetaDataAnnotation(&helper.ObjectMeta, crds.AnnotationWorkspaceInputs, assigned.String())
	}
	return len(assigned.Workspaces) > 0
}

// push ends a helper's step, and returns the workspaces with the files that its pod then pushes.
func (s *Session) push(ctx context.Context, c container, registry crds.RegistryWorkspaces) (crds.RegistryWorkspaces, error) {
	// The container exits while the command runs, so the command's own outcome means nothing.
	_ = s.call(ctx, c, nil, nil, "stop")
	err := s.poll(ctx, c.taskRun, func(helper *crds.TaskRun) (bool, error) {
		if helper.IsFailed() {
			return false, fmt.Errorf("push the uploaded files: %s", helper.Succeeded().Message)
		}
		if steps := helper.Status.Steps; len(steps) > 0 && steps[0].Running != nil {
			_ = s.call(ctx, c, nil, nil, "stop") // the first request may have been lost
		}
		if helper.IsDone() {
			registry = registry.WithOutputs(helper.Status.Annotations)
		}
		return helper.IsDone(), nil
	})
	return registry, err
}

// finalFiles returns the workspaces of a completed run that pass through a registry, with their last files as inputs.
func (s *Session) finalFiles(ctx context.Context, run metav1.Object) (crds.RegistryWorkspaces, error) {
	if !slices.ContainsFunc(s.plan.downloaded(), func(name string) bool { return binding(run, name).VolumeClaimTemplate != nil }) {
		return crds.RegistryWorkspaces{}, nil
	}
	type completedRun struct {
		metav1.PartialObjectMetadata `json:",inline"`

		Status struct {
			Annotations map[string]string `json:"annotations"`
		} `json:"status"`
	}
	completed, err := call.Get[completedRun](ctx, s.runRequest(s.API.Get(), kindOf(run)).Name(run.GetName()), kindOf(run))
	if err != nil {
		return crds.RegistryWorkspaces{}, err
	}
	registry, err := crds.RegistryWorkspacesOf(completed.Annotations, bindingsOf(run))
	if _, pushed := completed.Status.Annotations[crds.StatusWorkspaceOutputs]; !pushed && registry.Repository != "" {
		s.printf("millrace: warning: the run ended before it pushed its files, so --out copies only what it started with\n")
	}
	return registry.WithOutputs(completed.Status.Annotations), err
}
