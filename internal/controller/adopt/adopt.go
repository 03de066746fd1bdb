// Package adopt takes over unfinished runs when Millrace shares a cluster with Tekton.
//
// In such a cluster, the label crds.LabelEngine marks Millrace's runs. Millrace caches only those, and an admission policy rejects
// Tekton's writes to them. The webhook labels new runs, and this package labels existing ones. The label is never
// removed, because Tekton cannot continue a run that Millrace has worked on.
package adopt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"

	"millrace/crds"
	"millrace/handler"
	"millrace/indexer"
	"millrace/internal/base/kubetext"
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
	Tekton, TektonBeta, Core, Apps rest.Interface
	Recorder                       call.Recorder

	TaskRuns, PipelineRuns runs.Active // the unlabelled runs
	OwnPipelineRuns        runs.Active
	ManagedByFacet         wire.Facet
	Queue                  handler.Queue

	ManagedBy       []string // the values of spec.managedBy that Millrace reconciles
	TektonNamespace string
	TektonStopped   func() bool // reports whether Tekton's controller has stopped and Millrace should adopt its runs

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

// WillAdopt reports whether an unfinished run with the given label has yet to be taken over.
func (a *Adopter) WillAdopt(namespace, label, value string) bool {
	return slices.ContainsFunc([]runs.Active{a.PipelineRuns, a.TaskRuns}, func(cache runs.Active) bool {
		return slices.ContainsFunc(cache.Unfinished(), func(unfinished indexer.Metadata) bool {
			if unfinished.Key().Namespace != namespace {
				return false
			}
			run, ok := cache.Store().Object(unfinished.Key())
			if !ok {
				return false
			}
			own, _ := run.Label(label)
			return own == value && a.wants(cache, run)
		})
	})
}

func (a *Adopter) wants(cache runs.Active, run *wire.Object) bool {
	parent, _ := run.Controller()
	if parent.Kind == crds.KindPipelineRun && a.OwnPipelineRuns.OwnerRunning(run) {
		return true // Tekton created the child while it was stopping
	}
	if uid, _ := run.Label(crds.LabelTakeover); uid != "" && (uid == string(run.UID()) || uid == string(parent.UID)) {
		return true // see takeOver; a child inherits the label from its parent
	}
	manager, _ := run.Facet(a.ManagedByFacet)
	manager = cmp.Or(manager, crds.ManagedBy)
	return cache.Running(run) && slices.Contains(a.ManagedBy, manager) && (manager != crds.ManagedBy || a.TektonStopped())
}

// Reconcile adopts the PipelineRun and the TaskRun that have the given name.
func (a *Adopter) Reconcile(ctx context.Context, key types.NamespacedName) (reconcile.Result, error) {
	first, firstErr := a.reconcileRun(ctx, a.PipelineRuns, crds.KindPipelineRun, key)
	second, secondErr := a.reconcileRun(ctx, a.TaskRuns, crds.KindTaskRun, key)
	return reconcile.Result{RequeueAfter: cmp.Or(first, second)}, errors.Join(firstErr, secondErr)
}

func (a *Adopter) reconcileRun(ctx context.Context, cache runs.Active, kind string, key types.NamespacedName) (retryAfter time.Duration, _ error) {
	cached, ok := cache.Store().Object(key)
	if !ok || !a.wants(cache, cached) {
		return 0, nil
	}
	if exiting, err := a.tektonIsExiting(ctx); exiting || err != nil {
		return time.Second, err
	}
	run, err := a.get(ctx, strings.ToLower(kind)+"s", key)
	if err != nil || run.UID != cached.UID() || run.Labels[crds.LabelEngine] != "" {
		return 0, call.UnlessGone(err)
	}
	if err := a.findOwned(ctx, run); err != nil {
		return 0, fmt.Errorf("find the objects of %s %s: %w", kind, key, err)
	}
	switch err := a.takeOver(ctx, run); {
	case err == nil:
		klog.FromContext(ctx).Info("Took over a run", "resource", run.resource, "run", key)
		return 0, nil
	case call.IsAnswer(err), kubetext.IsWebhookUnavailable(err):
		return retryRejectedAfter, a.handleRejection(ctx, kind, run, err)
	default:
		return 0, fmt.Errorf("take over %s %s: %w", kind, key, err)
	}
}

// takeOver sets crds.LabelEngine on everything that a run owns, and then on the run. In this order, Millrace never reconciles a run
// before its children are labelled, and Tekton is not denied a write to the run while it can still delete the run's PVCs.
//
// Neither engine can finish a run that is labelled in part. So dry runs come first, and crds.LabelTakeover then commits Millrace to
// finishing the takeover, even if Tekton starts again.
func (a *Adopter) takeOver(ctx context.Context, run *object) error {
	objects, labels := run.unlabelled(), map[string]any{crds.LabelEngine: crds.EngineMillrace, crds.LabelTakeover: nil}
	if len(objects) > 1 {
		for _, o := range objects {
			if err := patchMetadata(ctx, a.patchRequest(o).Param("dryRun", metav1.DryRunAll), o, "labels", labels); err != nil {
				return err
			}
		}
		if err := patchMetadata(ctx, a.patchRequest(run), run, "labels", map[string]any{crds.LabelTakeover: run.UID}); err != nil {
			return err
		}
	}
	if err := a.setDefaultRepository(ctx, run); err != nil {
		return err
	}
	for _, o := range objects {
		if err := patchMetadata(ctx, a.patchRequest(o), o, "labels", labels); err != nil {
			return err
		}
	}
	return nil
}
