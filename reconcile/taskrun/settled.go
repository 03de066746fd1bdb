package taskrun

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/reconcile/taskrun/internal/plan"
)

// isFinalPlan tells whether a plan is the last one for its run: it has ended, and so has
// its pod.
func (o *observation) isFinalPlan(p Plan) bool {
	if !o.Run.IsDone() || len(p.Actions) > 0 || plan.NeedsRead(p) || p.Requeue > 0 || o.PodUncached {
		return false
	}
	return !o.OwnsPod() || o.Pod.Status.Phase == corev1.PodSucceeded || o.Pod.Status.Phase == corev1.PodFailed
}

// missingPod is the pod that a run is settled without: it has gone, or the cache, which may
// be older than what the run says, has not come to it. Empty for one that has ended. What
// has its name and is somebody else's is but.
func (o *observation) missingPod() (name string, foreignUID types.UID) {
	if o.OwnsPod() {
		return "", ""
	}
	if o.Pod != nil {
		foreignUID = o.Pod.UID
	}
	return podName(o.Run), foreignUID
}

// isSettled reports whether this version of a run needs no work. A run that settled
// without its pod does again once the pod reaches the cache: the pod may need stopping.
func (r *Reconciler) isSettled(key types.NamespacedName, run types.UID, resourceVersion string) bool {
	settled, ok := r.memory.settledAt(key, resourceVersion)
	if ok {
		r.memory.complete(key, run) // its pod may have been deleted since
	}
	if !ok || settled.missingPod == "" {
		return ok
	}
	uid, _, cached := r.parts.Caches.KnownPod(types.NamespacedName{Namespace: key.Namespace, Name: settled.missingPod})
	return !cached || uid == settled.foreignPod
}
