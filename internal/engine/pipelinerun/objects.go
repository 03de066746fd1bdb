package pipelinerun

import (
	"context"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilvalidation "k8s.io/apimachinery/pkg/util/validation"

	"millrace/internal/engine/pipelinerun/planner"
)

// pvcProtectionFinalizer keeps a deleted PVC while any pod refers to it, even a completed pod.
const pvcProtectionFinalizer = "kubernetes.io/pvc-protection"

// FindFirstExisting reads the first of these PVCs or StatefulSets that exists. They are not cached.
func (p *Pass) FindFirstExisting(ctx context.Context, kind string, names ...string) (_ *metav1.PartialObjectMetadata, found bool, _ error) {
	for _, name := range names {
		if len(utilvalidation.IsDNS1123Subdomain(name)) > 0 {
			continue
		}
		object, err := p.API.GetObject(ctx, kind, p.Named(name))
		if err == nil {
			return object, true, nil
		}
		if !apierrors.IsNotFound(err) {
			return nil, false, fmt.Errorf("get %s %s: %w", kind, name, err)
		}
	}
	return nil, false, nil
}

func (p *Pass) deleteObject(ctx context.Context, a planner.DeleteObject) error {
	run := p.Run
	object, found, err := p.FindFirstExisting(ctx, a.Kind, a.Name)
	if !found || slices.ContainsFunc(object.OwnerReferences, func(owner metav1.OwnerReference) bool { return owner.UID != run.UID }) {
		return err
	}
	if a.Kind == planner.KindStatefulSet && !metav1.IsControlledBy(object, run) {
		return nil // the StatefulSet is named after the run, so it may belong to another run of the same name
	}
	if object.DeletionTimestamp == nil {
		if err := p.API.DeleteObject(ctx, object); err != nil || !a.Unprotect {
			return err
		}
		object, found, err = p.FindFirstExisting(ctx, a.Kind, a.Name)
		if !found {
			return err
		}
	}
	i := slices.Index(object.Finalizers, pvcProtectionFinalizer)
	if i < 0 || !a.Unprotect || object.DeletionTimestamp == nil {
		return nil
	}
	return p.API.PatchObject(ctx, object, map[string]any{"finalizers": slices.Delete(object.Finalizers, i, i+1)})
}

// createPVC creates a PVC. After a rejection it checks whether the PVC already exists, because the
// API server checks quota before it detects a duplicate name.
func (p *Pass) createPVC(ctx context.Context, claim *corev1.PersistentVolumeClaim) (replan bool, err error) {
	err = p.API.CreateClaim(ctx, claim)
	if apierrors.IsForbidden(err) {
		existing, found, getErr := p.FindFirstExisting(ctx, planner.KindPVC, claim.Name)
		if found && existing.DeletionTimestamp == nil {
			return false, nil
		}
		if getErr != nil && !apierrors.IsForbidden(getErr) { // if RBAC forbids the read, report the create error instead
			return false, getErr
		}
	}
	return p.handleCreateResult(claim.Name, err)
}

func (p *Pass) createAssistant(ctx context.Context, set *appsv1.StatefulSet) (replan bool, err error) {
	err = p.API.CreateObject(ctx, planner.KindStatefulSet, set)
	if apierrors.IsAlreadyExists(err) { // the StatefulSet may belong to an earlier PipelineRun of the same name
		existing, found, getErr := p.FindFirstExisting(ctx, planner.KindStatefulSet, set.Name)
		if getErr != nil {
			return false, getErr
		}
		if !found || !metav1.IsControlledBy(existing, p.Run) {
			err = errNameInUse(planner.KindStatefulSet, set.Name)
		}
	}
	return p.handleCreateResult(set.Name, err)
}
