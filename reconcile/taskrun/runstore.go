package taskrun

import (
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/plan"
	"millrace/reconcile/taskrun/internal/pod"
	"millrace/reconcile/taskrun/internal/status"
)

const (
	// credentialsTTL is how long a run without a pod reuses its credentials.
	credentialsTTL = time.Minute
	// maxOrphans bounds the records of runs that are not in the cache, to about 2 MB.
	maxOrphans         = 4096
	maxStartedAttempts = 8
)

// runStore holds one record per cached TaskRun between reconciles. It is safe for concurrent use.
//
// The pod cache can be ahead of the run cache, so the record of an uncached run is kept as an
// orphan if its pod has started. The oldest orphan is evicted first.
type runStore struct {
	mu      sync.Mutex
	records map[types.NamespacedName]runRecord
	orphans []types.NamespacedName // in eviction order; some may no longer be orphans
}

// A runRecord is small for a completed run, because a cluster may hold 50,000 completed runs.
type runRecord struct {
	active  *activeRun // nil after the run completes
	settled settledRun
}

// activeRun holds the state of a running TaskRun that is in neither its status nor the caches.
type activeRun struct {
	isOrphan bool
	// startedAttempts prevents steps from running twice if a pod is deleted before the status shows
	// its start. Events of earlier attempts, and of earlier runs with this name, can arrive late.
	startedAttempts []attemptID
	// After a pod is rejected, watch events do not trigger another create before retryAt.
	rejectedAttempt attemptID
	retryAt         time.Time
	secrets         cachedSecrets
	events          plan.EventCheck
}

func (a *activeRun) markStarted(attempt attemptID) {
	if !slices.Contains(a.startedAttempts, attempt) {
		a.startedAttempts = append(a.startedAttempts[max(0, len(a.startedAttempts)-maxStartedAttempts+1):], attempt)
	}
}

// settledRun marks a version of a completed run that needs no more work.
type settledRun struct {
	resourceVersion string
	missingPod      string    // the run's pod, if it was not in the cache
	foreignPod      types.UID // another owner's pod that had that name
}

type attemptID struct {
	run types.UID
	pod string
}

func currentAttempt(run *crds.TaskRun) attemptID { return attemptID{run.UID, layout.PodName(run)} }

// cachedSecrets describes the purpose of each Secret. It never holds a Secret's data.
type cachedSecrets struct {
	attempt     attemptID
	names       []string
	credentials []pod.Credential
	expires     time.Time
}

func (m *runStore) putLocked(key types.NamespacedName, r runRecord) {
	switch {
	case r == runRecord{}:
		delete(m.records, key)
	case m.records == nil:
		m.records = map[types.NamespacedName]runRecord{key: r}
	default:
		m.records[key] = r
	}
}

// get returns a copy of a run's state.
func (m *runStore) get(key types.NamespacedName) (state activeRun) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if active := m.records[key].active; active != nil {
		state = *active
	}
	return state
}

func (m *runStore) update(key types.NamespacedName, change func(*activeRun)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	r := m.records[key]
	if r.active == nil {
		r.active = &activeRun{}
		m.putLocked(key, r)
	}
	change(r.active)
}

// freeActiveState frees the state that only a running TaskRun needs. It keeps the started attempts
// of other runs with the same name, because the run may have been recreated already.
func (m *runStore) freeActiveState(key types.NamespacedName, uid types.UID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if active := m.records[key].active; active != nil {
		active.startedAttempts = slices.DeleteFunc(active.startedAttempts, func(a attemptID) bool { return a.run == uid })
		m.orphanLocked(key)
	}
}

// markUncached deletes a run's record, or keeps it as an orphan.
func (m *runStore) markUncached(key types.NamespacedName) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.putLocked(key, runRecord{active: m.records[key].active})
	m.orphanLocked(key)
}

// orphanLocked frees a run's active state, except for its started attempts.
func (m *runStore) orphanLocked(key types.NamespacedName) {
	active := m.records[key].active
	if active == nil || len(active.startedAttempts) == 0 {
		m.putLocked(key, runRecord{settled: m.records[key].settled})
		return
	}
	if active.isOrphan {
		return
	}
	*active = activeRun{isOrphan: true, startedAttempts: active.startedAttempts}
	m.orphans = append(slices.DeleteFunc(m.orphans, func(k types.NamespacedName) bool { return k == key }), key)
	if len(m.orphans) > maxOrphans {
		if oldest := m.records[m.orphans[0]].active; oldest != nil && oldest.isOrphan {
			delete(m.records, m.orphans[0])
		}
		m.orphans = slices.Delete(m.orphans, 0, 1)
	}
}

// sync copies state in both directions between the record and o, which is nil for a missing run.
func (m *runStore) sync(key types.NamespacedName, o *observation) {
	switch {
	case o == nil:
		m.markUncached(key)
	case o.Run.IsDone():
		m.freeActiveState(key, o.Run.UID)
	default:
		m.update(key, func(a *activeRun) {
			a.isOrphan = false
			attempt := currentAttempt(o.Run)
			if o.Pod != nil {
				a.retryAt, a.secrets = time.Time{}, cachedSecrets{}
				if runUIDOf(o.Pod) == attempt.run && status.PodStarted(o.Pod) {
					a.markStarted(attempt)
					a.events = plan.EventCheck{}
				}
				o.Events = a.events
			}
			o.StartObserved = slices.Contains(a.startedAttempts, attempt)
		})
	}
}

func (m *runStore) recordRejection(key types.NamespacedName, o *observation, result reconcile.Result) {
	if o.CreateErr != nil && result.RequeueAfter > 0 {
		m.update(key, func(a *activeRun) {
			a.rejectedAttempt, a.retryAt = currentAttempt(o.Run), time.Now().Add(result.RequeueAfter)
		})
	}
}

// credentials returns the attempt's credentials if these Secrets were read recently.
func (m *runStore) credentials(run *crds.TaskRun, names []string, now time.Time) ([]pod.Credential, bool) {
	cached := m.get(runKey(run)).secrets
	if cached.attempt != currentAttempt(run) || !slices.Equal(cached.names, names) || !now.Before(cached.expires) {
		return nil, false
	}
	return slices.Clone(cached.credentials), true
}

func (m *runStore) cacheCredentials(run *crds.TaskRun, names []string, credentials []pod.Credential, now time.Time) {
	m.update(runKey(run), func(a *activeRun) {
		a.secrets = cachedSecrets{currentAttempt(run), names, slices.Clone(credentials), now.Add(credentialsTTL)}
	})
}

func (m *runStore) markSettled(key types.NamespacedName, o *observation) {
	missing, foreign := o.missingPod()
	m.freeActiveState(key, o.Run.UID)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.putLocked(key, runRecord{m.records[key].active, settledRun{o.Run.ResourceVersion, missing, foreign}})
}

// settledAt reports whether the run needed no more work at this resource version.
func (m *runStore) settledAt(key types.NamespacedName, resourceVersion string) (settledRun, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	r := m.records[key]
	ok := resourceVersion != "" && r.settled.resourceVersion == resourceVersion
	if !ok {
		m.putLocked(key, runRecord{active: r.active})
	}
	return r.settled, ok
}

// PodGone records the last state of a deleted pod. Call it before enqueueing the run, and on a
// standby too. known reports whether the pod's run is cached. It is safe for concurrent use.
func (r *Reconciler) PodGone(pod *corev1.Pod, known bool) {
	key := types.NamespacedName{Namespace: pod.Namespace, Name: pod.Labels[layout.LabelTaskRun]}
	if controller := metav1.GetControllerOf(pod); controller != nil && controller.Kind == crds.KindTaskRun {
		key.Name = controller.Name
	}
	if key.Name == "" || runUIDOf(pod) == "" || !status.PodStarted(pod) {
		return
	}
	r.runStates.update(key, func(a *activeRun) { a.markStarted(attemptID{runUIDOf(pod), pod.Name}) })
	if !known {
		r.runStates.markUncached(key)
	}
}

// Forget frees the state of a completed or deleted run. Call it on a standby too. It is safe for
// concurrent use.
func (r *Reconciler) Forget(key types.NamespacedName, uid types.UID) {
	r.runStates.freeActiveState(key, uid)
}

// RunEnded is [Reconciler.Forget] for every run with this name. Prefer Forget, which is also
// correct when the run has been recreated.
func (r *Reconciler) RunEnded(key types.NamespacedName) {
	r.runStates.update(key, func(a *activeRun) { a.startedAttempts = nil })
	r.runStates.freeActiveState(key, "")
}

func runKey(run *crds.TaskRun) types.NamespacedName {
	return types.NamespacedName{Namespace: run.Namespace, Name: run.Name}
}

// runUIDOf returns the UID of the run that created a pod. It prefers the label, because a pod that
// lost its owner reference may still have started the run's steps.
func runUIDOf(pod *corev1.Pod) types.UID {
	if uid := pod.Labels[layout.LabelTaskRunUID]; uid != "" {
		return types.UID(uid)
	}
	if controller := metav1.GetControllerOf(pod); controller != nil && controller.Kind == crds.KindTaskRun {
		return controller.UID
	}
	return ""
}

// isFinalPlan reports whether p is the run's last plan, because the run and its pod have completed.
func (o *observation) isFinalPlan(p plan.Plan) bool {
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
