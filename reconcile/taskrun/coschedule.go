package taskrun

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/reconcile"
	"millrace/reconcile/coschedule"
)

// coschedule places the pod as the parent run asked. A user's copy of a child has no
// parent, and the assistant that it names is gone.
func (b blueprint) coschedule(pod *corev1.Pod) {
	if metav1.GetControllerOf(b.run) == nil {
		delete(pod.Annotations, coschedule.AnnotationAssistant)
	}
	coschedule.Apply(pod, b.previousNode)
}

// observePreviousNode finds the node that the run's coscheduling group used last.
func (r *Reconciler) observePreviousNode(o *observation) {
	if group := o.Run.Labels[coschedule.LabelGroup]; group != "" && r.parts.Caches.PreviousNode != nil {
		o.PreviousNode = r.parts.Caches.PreviousNode(o.Run.Namespace, group)
	}
}

// unblockPod checks a pod that cannot join the node of its peers.
type unblockPod struct{ Recreate DeletePod }

func (unblockPod) action()          {}
func (a unblockPod) String() string { return "check the peers of pod " + a.Recreate.Name }

// withUnblock adds that check to the plan for a pending pod.
func (d decision) withUnblock(p Plan) Plan {
	if p.asks() || !coschedule.Blocked(d.Pod, unschedulable(d.Pod)) {
		return p
	}
	if !d.now.Before(d.explainAt()) {
		p.Actions = append(p.Actions, unblockPod{d.removeUnbegun()})
	}
	p.Requeue = reconcile.Soonest(p.Requeue, 10*time.Second)
	return p
}

func (r *Reconciler) unblock(ctx context.Context, key types.NamespacedName, o *observation, a unblockPod) (again bool, err error) {
	client, ok := r.parts.Client.(*APIClient)
	if !ok {
		return false, nil
	}
	if recreate, err := coschedule.Unblock(ctx, client.core, o.Pod); !recreate {
		return false, err
	}
	return r.do(ctx, key, o, a.Recreate)
}
