package taskrun

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/coschedule"
	"millrace/reconcile/taskrun/internal/plan"
)

// applyCoscheduling adds the affinity that the parent PipelineRun requested to a planned pod. If
// the run has no parent, it removes the affinity assistant annotation. Such a run is a user's copy
// of a child run, and its affinity assistant no longer exists.
func applyCoscheduling(p plan.Plan, run *crds.TaskRun, previousNode string) {
	for _, action := range p.Actions {
		if create, ok := action.(plan.CreatePod); ok {
			if metav1.GetControllerOf(run) == nil {
				delete(create.Pod.Annotations, coschedule.AnnotationAssistant)
			}
			coschedule.Apply(create.Pod, previousNode)
		}
	}
}

func (r *Reconciler) observePreviousNode(o *observation) {
	if group := o.Run.Labels[coschedule.LabelGroup]; group != "" && r.deps.Caches.PreviousNode != nil {
		o.previousNode = r.deps.Caches.PreviousNode(o.Run.Namespace, group)
	}
}

func (r *Reconciler) unblockPod(ctx context.Context, key types.NamespacedName, o *observation, a plan.UnblockPod) (replan bool, err error) {
	client, ok := r.deps.Client.(*APIClient)
	if !ok {
		return false, nil
	}
	if recreate, err := coschedule.Unblock(ctx, client.coreClient, o.Pod); !recreate {
		return false, err
	}
	return r.executeAction(ctx, key, o, a.Recreate)
}
