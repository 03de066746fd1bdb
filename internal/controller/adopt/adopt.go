// Package adopt takes over unfinished runs when Millrace shares a cluster with Tekton.
//
// In such a cluster, the label crds.LabelEngine marks Millrace's runs. Millrace caches only those, and an admission policy rejects
// Tekton's writes to them. The webhook labels new runs, and this package labels existing ones. The label is never
// removed, because Tekton cannot continue a run that Millrace has worked on.
package adopt

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"

	"millrace/crds"
	"millrace/handler"
	"millrace/indexer"
	"millrace/internal/controller/runs"
	"millrace/reconcile"
	"millrace/reconcile/call"
	"millrace/wire"
	"millrace/workqueue"
)

// Unlabelled is the label selector for objects without crds.LabelEngine, which belong to Tekton.
const Unlabelled = "!" + crds.LabelEngine

// ManagedByFacet returns the facet (a field that the cache extracts) for spec.managedBy. The caches of unlabelled runs need it.
func ManagedByFacet() wire.Facet { return wire.NewFacet("spec.managedBy") }

// An Adopter takes over the runs that no other controller will finish, by adding the label crds.LabelEngine to them.
type Adopter struct {
	Tekton, TektonBeta, Core rest.Interface

	TaskRuns, PipelineRuns runs.Active // the unlabelled runs
	OwnPipelineRuns        runs.Active
	ManagedByFacet         wire.Facet
	Queue                  handler.Queue

	ManagedBy     []string    // the values of spec.managedBy that Millrace reconciles
	TektonStopped func() bool // reports whether Tekton's controller has stopped and Millrace should adopt its runs

	DefaultRepository func() string // returns the setting default-workspace-repository, an OCI repository for workspace files; may be nil
}

// Handler returns the event handler for a cache of unlabelled runs.
func (a *Adopter) Handler(cache runs.Active) func(indexer.Change) {
	wanted := func(change indexer.Change) bool { return change.New != nil && a.wants(cache, change.New) }
	return handler.When(wanted, handler.Enqueue(cache.Store().Name(), a.Queue))
}

// EnqueueAll enqueues every unfinished run.
func (a *Adopter) EnqueueAll(cause workqueue.Cause) {
	for _, run := range slices.Concat(a.PipelineRuns.Unfinished(), a.TaskRuns.Unfinished()) {
		a.Queue.Add(types.NamespacedName{Namespace: strings.Clone(run.Key().Namespace), Name: strings.Clone(run.Key().Name)}, cause)
	}
}

func (a *Adopter) wants(cache runs.Active, run *wire.Object) bool {
	if parent, _ := run.Controller(); parent.Kind == crds.KindPipelineRun && a.OwnPipelineRuns.OwnerRunning(run) {
		return true // Tekton created the child while it was stopping
	}
	manager, _ := run.Facet(a.ManagedByFacet)
	manager = cmp.Or(manager, crds.ManagedBy)
	return cache.Running(run) && slices.Contains(a.ManagedBy, manager) && (manager != crds.ManagedBy || a.TektonStopped())
}

// Reconcile adopts the PipelineRun and the TaskRun that have the given name.
func (a *Adopter) Reconcile(ctx context.Context, key types.NamespacedName) (reconcile.Result, error) {
	for _, kind := range []struct {
		resource string
		cache    runs.Active
	}{{crds.ResourcePipelineRuns, a.PipelineRuns}, {crds.ResourceTaskRuns, a.TaskRuns}} {
		if run, ok := kind.cache.Store().Object(key); ok && a.wants(kind.cache, run) {
			if err := a.setDefaultRepository(ctx, kind.resource, key, run.UID()); err != nil {
				return reconcile.Result{}, fmt.Errorf("set the default repository of %s %s: %w", kind.resource, key, err)
			}
			if err := a.label(ctx, kind.resource, key, run.UID()); err != nil {
				return reconcile.Result{}, err
			}
			klog.FromContext(ctx).Info("Took over a run", "resource", kind.resource, "run", key)
		}
	}
	return reconcile.Result{}, nil
}

// label sets crds.LabelEngine on everything that an object owns, and then on the object itself. This order ensures that Millrace
// never reconciles a run before its children are labelled. It also leaves the run unlabelled after a failure, so the adoption is retried.
func (a *Adopter) label(ctx context.Context, resource string, key types.NamespacedName, uid types.UID) error {
	ownerLabel, dependents := dependentsOf(resource)
	for _, dependent := range dependents {
		request := a.client(dependent).Get().Namespace(key.Namespace).Resource(dependent).Param("labelSelector", ownerLabel+"="+key.Name+","+Unlabelled).
			SetHeader("Accept", "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1")
		var list metav1.PartialObjectMetadataList
		raw, err := call.Body(request.MaxRetries(0).Do(ctx))
		if err == nil {
			err = json.Unmarshal(raw, &list)
		}
		if err != nil {
			return fmt.Errorf("list the %s of %s: %w", dependent, key, err)
		}
		for _, object := range list.Items {
			if !slices.ContainsFunc(object.OwnerReferences, func(owner metav1.OwnerReference) bool { return owner.UID == uid }) {
				continue
			}
			if err := a.label(ctx, dependent, types.NamespacedName{Namespace: key.Namespace, Name: object.Name}, object.UID); err != nil {
				return err
			}
		}
	}
	// The patch includes the UID, so the API server rejects it if the object was recreated under the same name.
	patch := fmt.Appendf(nil, `{"metadata":{"uid":%q,"labels":{%q:%q}}}`, uid, crds.LabelEngine, crds.EngineMillrace)
	_, err := call.Write(ctx, a.client(resource).Patch(types.MergePatchType).Namespace(key.Namespace).Resource(resource).Name(key.Name).
		SetHeader("Accept", "application/json"), patch)
	if err = call.UnlessGone(err); err != nil {
		return fmt.Errorf("label %s %s: %w", resource, key, err)
	}
	return nil
}

// dependentsOf returns the resources that a run can own, and the key of the label that holds the run's name on those objects.
// A PipelineRun can own pods directly: these are prestarted pods, which are created before their TaskRuns.
func dependentsOf(resource string) (ownerLabel string, dependents []string) {
	switch resource {
	case crds.ResourcePipelineRuns:
		return "tekton.dev/pipelineRun", []string{crds.ResourceTaskRuns, crds.ResourceCustomRuns, crds.ResourcePipelineRuns, "pods"}
	case crds.ResourceTaskRuns:
		return "tekton.dev/taskRun", []string{"pods"}
	default:
		return "", nil
	}
}

func (a *Adopter) client(resource string) rest.Interface {
	switch resource {
	case "pods":
		return a.Core
	case crds.ResourceCustomRuns:
		return a.TektonBeta
	default:
		return a.Tekton
	}
}
