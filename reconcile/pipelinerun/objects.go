package pipelinerun

import (
	"context"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	utilvalidation "k8s.io/apimachinery/pkg/util/validation"

	"millrace/crds"
	"millrace/reconcile/coschedule"
	"millrace/reconcile/pipelinerun/internal/planner"
	"millrace/reconcile/pipelinerun/internal/runinfo"
)

// pvcProtectionFinalizer keeps a deleted PVC while any pod refers to it, even a completed pod.
const pvcProtectionFinalizer = "kubernetes.io/pvc-protection"

// A pvcAndAssistantManager reads and writes a run's PVCs and affinity assistants, which are not
// cached.
type pvcAndAssistantManager struct{ parts *Parts }

func (m pvcAndAssistantManager) findFirstExisting(ctx context.Context, kind, namespace string, names ...string,
) (_ *metav1.PartialObjectMetadata, found bool, _ error) {
	for _, name := range names {
		if len(utilvalidation.IsDNS1123Subdomain(name)) > 0 {
			continue
		}
		object, err := m.parts.Objects.GetObject(ctx, kind, types.NamespacedName{Namespace: namespace, Name: name})
		if err == nil {
			return object, true, nil
		}
		if !apierrors.IsNotFound(err) {
			return nil, false, fmt.Errorf("get %s %s: %w", kind, name, err)
		}
	}
	return nil, false, nil
}

func (m pvcAndAssistantManager) delete(ctx context.Context, run *crds.PipelineRun, a planner.DeleteObject) error {
	object, found, err := m.findFirstExisting(ctx, a.Kind, run.Namespace, a.Name)
	if !found || slices.ContainsFunc(object.OwnerReferences, func(owner metav1.OwnerReference) bool { return owner.UID != run.UID }) {
		return err
	}
	if a.Kind == planner.KindStatefulSet && !metav1.IsControlledBy(object, run) {
		return nil // the StatefulSet is named after the run, so it may belong to another run of the same name
	}
	if object.DeletionTimestamp == nil {
		if err := m.parts.Objects.DeleteObject(ctx, object); err != nil || !a.Unprotect {
			return err
		}
		if object, found, err = m.findFirstExisting(ctx, a.Kind, run.Namespace, a.Name); !found {
			return err
		}
	}
	i := slices.Index(object.Finalizers, pvcProtectionFinalizer)
	if i < 0 || !a.Unprotect || object.DeletionTimestamp == nil {
		return nil
	}
	return m.parts.Objects.PatchObject(ctx, object, map[string]any{"finalizers": slices.Delete(object.Finalizers, i, i+1)})
}

// createPVC creates a PVC. After a rejection it checks whether the PVC already exists, because the
// API server checks quota before it detects a duplicate name.
func (m pvcAndAssistantManager) createPVC(ctx context.Context, o *observation, claim *corev1.PersistentVolumeClaim) (replan bool, err error) {
	err = m.parts.Client.CreateClaim(ctx, claim)
	if m.parts.Objects != nil && apierrors.IsForbidden(err) {
		existing, found, getErr := m.findFirstExisting(ctx, planner.KindPVC, claim.Namespace, claim.Name)
		if found && existing.DeletionTimestamp == nil {
			return false, nil
		}
		if getErr != nil && !apierrors.IsForbidden(getErr) { // if RBAC forbids the read, report the create error instead
			return false, getErr
		}
	}
	return o.handleCreateResult(claim.Name, err)
}

func (m pvcAndAssistantManager) createAssistant(ctx context.Context, o *observation, set *appsv1.StatefulSet) (replan bool, err error) {
	err = m.parts.Objects.CreateObject(ctx, planner.KindStatefulSet, set)
	if apierrors.IsAlreadyExists(err) { // the StatefulSet may belong to an earlier PipelineRun of the same name
		existing, found, getErr := m.findFirstExisting(ctx, planner.KindStatefulSet, set.Namespace, set.Name)
		if getErr != nil {
			return false, getErr
		}
		if !found || !metav1.IsControlledBy(existing, o.Run) {
			err = errNameInUse(planner.KindStatefulSet, set.Name)
		}
	}
	return o.handleCreateResult(set.Name, err)
}

// observeTektonObjects finds the PVCs and affinity assistants of a run that Tekton started.
func (m pvcAndAssistantManager) observeTektonObjects(ctx context.Context, o *observation) error {
	run := o.Run
	if m.parts.Objects == nil || run.IsDone() || o.noTektonObjects {
		return nil
	}
	var flags map[string]any
	if run.Status.Provenance != nil {
		flags = run.Status.Provenance.FeatureFlags
	}
	if _, legacy := flags["keepPodOnCancel"]; legacy { // an older Millrace started the run; Tekton names this flag enableKeepPodOnCancel
		return nil
	}
	assistants, err := m.findAssistants(ctx, run)
	if err != nil {
		return err
	}
	annotations := map[string]string{}
	if len(assistants) > 0 {
		annotations[crds.StatusAssistants] = strings.Join(assistants, ",")
	}
	for _, b := range run.Spec.Workspaces {
		if b.VolumeClaimTemplate == nil {
			continue
		}
		assistantClaim := coschedule.TektonAssistantClaimName(run, b)
		switch claim, found, err := m.findFirstExisting(ctx, planner.KindPVC, run.Namespace, coschedule.TektonClaimName(run.UID, b), assistantClaim); {
		case err != nil:
			return err
		case found:
			annotations[crds.StatusClaimOf+b.Name] = claim.Name
		case slices.Contains(assistants, coschedule.AssistantName(run.Name, "")): // the StatefulSet will create the PVC
			annotations[crds.StatusClaimOf+b.Name] = assistantClaim
		}
	}
	// Every release of Millrace sets observedGeneration, and Tekton never does.
	if o.noTektonObjects = len(flags)+len(annotations) == 0 && (run.Status.ObservedGeneration > 0 || run.Generation == 0); !o.noTektonObjects {
		o.Takeover = annotations
	}
	return nil
}

func (m pvcAndAssistantManager) findAssistants(ctx context.Context, run *crds.PipelineRun) (names []string, _ error) {
	workspaces := []string{""}
	for _, b := range run.Spec.Workspaces {
		if runinfo.IsPVC(b) {
			workspaces = append(workspaces, b.Name)
		}
	}
	for _, workspace := range workspaces {
		set, found, err := m.findFirstExisting(ctx, planner.KindStatefulSet, run.Namespace, coschedule.AssistantName(run.Name, workspace))
		if err != nil {
			return nil, err
		}
		if found && set.DeletionTimestamp == nil && metav1.IsControlledBy(set, run) {
			names = append(names, set.Name)
		}
	}
	return names, nil
}
