package plan

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"millrace/crds"
	"millrace/internal/buildcache"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/status"
)

// RecordCaches stores the entries that decide what later tasks restore.
type RecordCaches struct{ Saved []buildcache.Entry }

func (RecordCaches) String() string { return "record the saved caches" }

// cacheSaveWait ends at the run's timeout, because a slow save must not fail a task whose steps have succeeded.
func (pl planner) cacheSaveWait(runStatus crds.TaskRunStatus) time.Duration {
	wait := status.CacheSaveWait(pl.Pod, pl.clock.timeout, pl.clock.now)
	if pl.clock.timeout > 0 {
		wait = min(wait, pl.clock.deadline(runStatus.StartTime).Sub(pl.clock.now))
	}
	return wait
}

// timeoutExtension returns the time that the attempt has spent restoring caches, which must not make it time out. Beyond half of the
// timeout, the kubelet would stop the pod.
func timeoutExtension(o *Observation, clock runClock) time.Duration {
	if !o.OwnsPod() || !o.Run.HasStarted() {
		return 0
	}
	return min(status.CacheRestoreTime(o.Pod, o.Run.Status.StartTime.Time, clock.now), clock.timeout/2)
}

// MayRejectCaches reports whether the containers and volumes of caches could be why a pod was rejected. The caller must confirm
// by creating a pod without them.
func MayRejectCaches(pod *corev1.Pod, err error) bool {
	return len(layout.CacheUses(pod)) > 0 && !isOutage(err) &&
		(isQuotaExceeded(err) || MayRejectImageVolume(err) || apierrors.IsRequestEntityTooLargeError(err))
}
