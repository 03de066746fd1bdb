package prestart

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"millrace/internal/engine/timing"
	"millrace/internal/formats/waitingpod"
)

// maxDeleteRetry is short, because a real pod may need the waiting pod's room.
const maxDeleteRetry = 10 * time.Second

// A deleteBackoff delays the next delete of one version of a pod. The work queue's backoff cannot
// do that, because a failed delete does not fail the reconcile, and any event starts another one.
type deleteBackoff struct {
	resourceVersion string
	delay           time.Duration
	notBefore       time.Time
}

// undeletedPods returns the waiting pods of the runs with this key, except those being deleted.
func (m *Manager) undeletedPods(run types.NamespacedName) []*corev1.Pod {
	pods := m.caches.waitingPods(run)
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.DeleteFunc(pods, func(pod *corev1.Pod) bool { return m.deleting[pod.UID] != "" })
}

// deletePods returns a delay if a pod may still exist. state may be nil.
func (m *Manager) deletePods(ctx context.Context, deletions []deletion, state *runState) (requeue time.Duration, errs error) {
	for _, d := range deletions {
		if wait := m.beginDeletion(d); wait > 0 {
			requeue = timing.Soonest(requeue, wait)
			continue
		}
		err := m.parts.Client.DeletePod(ctx, d.pod)
		switch {
		case err == nil:
			klog.FromContext(ctx).V(2).Info("Deleted a waiting pod", "pod", d.pod.Name, "because", d.why)
			if name := taskRunOf(d.pod); state != nil && d.why == waitingpod.GaveWay {
				state.attempts[name] = attempt{tries: state.attempts[name].tries, notBefore: time.Now().Add(giveWayPause)}
			}
		case apierrors.IsNotFound(err), apierrors.IsConflict(err):
			requeue = timing.Soonest(requeue, m.failDeletion(d.pod, conflictRetry))
		default:
			requeue = timing.Soonest(requeue, m.failDeletion(d.pod, errorRetry))
			errs = errors.Join(errs, fmt.Errorf("delete waiting pod %s: %w", d.pod.Name, err))
		}
	}
	return requeue, errs
}

// beginDeletion returns the rest of the pod's backoff. If there is none, it records the deletion.
// That precedes the request, because the watch event can precede the response.
func (m *Manager) beginDeletion(d deletion) (wait time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if b := m.backoffs[d.pod.UID]; b.resourceVersion == d.pod.ResourceVersion {
		wait = max(0, time.Until(b.notBefore))
	}
	if wait == 0 {
		m.deleting[d.pod.UID] = d.why
	}
	return wait
}

// failDeletion forgets the deletion, and doubles and returns the pod's backoff.
func (m *Manager) failDeletion(pod *corev1.Pod, atLeast time.Duration) time.Duration {
	m.mu.Lock()
	delete(m.deleting, pod.UID)
	delay := min(max(2*m.backoffs[pod.UID].delay, atLeast), maxDeleteRetry)
	m.backoffs[pod.UID] = deleteBackoff{resourceVersion: pod.ResourceVersion, delay: delay, notBefore: time.Now().Add(delay)}
	m.mu.Unlock()
	cached, ok := m.caches.pods.Object(types.NamespacedName{Namespace: pod.Namespace, Name: pod.Name})
	if !ok || cached.ResourceVersion() != pod.ResourceVersion { // the event that ends the backoff may have been handled already
		m.endBackoff(pod.UID)
		return atLeast
	}
	return delay
}

// endBackoff reports whether the pod had a backoff.
func (m *Manager) endBackoff(pod types.UID) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	_, had := m.backoffs[pod]
	delete(m.backoffs, pod)
	return had
}

// takeDeletion returns and forgets why this process deleted a pod. It returns "" if it did not.
func (m *Manager) takeDeletion(pod types.UID) waitingpod.Outcome {
	m.mu.Lock()
	defer m.mu.Unlock()
	why := m.deleting[pod]
	delete(m.deleting, pod)
	return why
}
