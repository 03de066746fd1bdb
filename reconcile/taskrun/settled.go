package taskrun

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/plan"
)

// isFinalPlan reports whether p is the run's last plan, because the run and its pod have completed.
func (o *observation) isFinalPlan(p Plan) bool {
	if !o.Run.IsDone() || len(p.Actions) > 0 || plan.NeedsRead(p) || p.Requeue > 0 || o.PodUncached {
		return false
	}
	return !o.OwnsPod() || o.Pod.Status.Phase == corev1.PodSucceeded || o.Pod.Status.Phase == corev1.PodFailed
}

// missingPod returns the name of the run's pod if that pod is deleted or not cached yet. foreignUID
// identifies another owner's pod with the same name.
func (o *observation) missingPod() (name string, foreignUID types.UID) {
	if o.OwnsPod() {
		return "", ""
	}
	if o.Pod != nil {
		foreignUID = o.Pod.UID
	}
	return layout.PodName(o.Run), foreignUID
}

// isSettled reports whether this version of a run needs no work. A run that settled without its pod
// is reconciled again if the pod reaches the cache, because the pod may need stopping.
func (r *Reconciler) isSettled(key types.NamespacedName, run types.UID, resourceVersion string) bool {
	settled, ok := r.runStates.settledAt(key, resourceVersion)
	if ok {
		r.runStates.freeActiveState(key, run) // PodGone may have added state since the run settled
	}
	if !ok || settled.missingPod == "" {
		return ok
	}
	uid, _, cached := r.parts.Caches.KnownPod(types.NamespacedName{Namespace: key.Namespace, Name: settled.missingPod})
	return !cached || uid == settled.foreignPod
}
