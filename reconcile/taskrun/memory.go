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
	// credentialsTTL is how long a run that waits for its pod reuses what it read from Secrets.
	credentialsTTL = time.Minute
	// maxOrphans bounds the records of runs that are not in the cache, to about 2 MB.
	maxOrphans = 4096
	// maxStartedAttempts bounds the started attempts that are kept for one name.
	maxStartedAttempts = 8
)

// memory holds one record for each TaskRun, between reconciles. A record lives as long
// as its run is in the cache. The zero value is empty and safe for concurrent use.
//
// The pod cache can be ahead of the run cache. The record of a run that is not cached
// is therefore kept as an orphan if its pod has started, and evicted oldest first.
type memory struct {
	mu      sync.Mutex
	records map[types.NamespacedName]runRecord
	orphans []types.NamespacedName // in eviction order; some may no longer be orphans
}

// A record is small for a completed run, because a cluster may hold 50,000 of those.
type runRecord struct {
	active  *activeRun // nil after the run completes
	settled settledRun
}

// activeRun is what neither the status nor the caches say about a running TaskRun.
// Each fact names the attempt or pod that it is valid for.
type activeRun struct {
	orphan bool
	// startedAttempts lists the attempts whose pods were seen to start. A pod may be deleted before
	// the status says so, and its steps must not run twice. Events of earlier attempts, and
	// of earlier runs with this name, can arrive late.
	startedAttempts []attemptID
	// After a pod is rejected, events of the run do not cause another create before retryAt.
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

func currentAttempt(run *crds.TaskRun) attemptID { return attemptID{run.UID, podName(run)} }

// cachedSecrets says what each Secret is for. It never holds a Secret's data.
type cachedSecrets struct {
	attempt     attemptID
	names       []string
	credentials []pod.Credential
	expires     time.Time
}

func (m *memory) putLocked(key types.NamespacedName, r runRecord) {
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
func (m *memory) get(key types.NamespacedName) (state activeRun) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if active := m.records[key].active; active != nil {
		state = *active
	}
	return state
}

func (m *memory) update(key types.NamespacedName, change func(*activeRun)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	r := m.records[key]
	if r.active == nil {
		r.active = &activeRun{}
		m.putLocked(key, r)
	}
	change(r.active)
}

// complete frees what only a running TaskRun needs. It keeps the started attempts of
// other runs with that name, because the run may have been recreated already.
func (m *memory) complete(key types.NamespacedName, uid types.UID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if active := m.records[key].active; active != nil {
		active.startedAttempts = slices.DeleteFunc(active.startedAttempts, func(a attemptID) bool { return a.run == uid })
		m.orphanLocked(key)
	}
}

// notCached deletes a run's record, or keeps it as an orphan.
func (m *memory) notCached(key types.NamespacedName) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.putLocked(key, runRecord{active: m.records[key].active})
	m.orphanLocked(key)
}

// orphanLocked frees a run's active state, except for its started attempts.
func (m *memory) orphanLocked(key types.NamespacedName) {
	active := m.records[key].active
	if active == nil || len(active.startedAttempts) == 0 {
		m.putLocked(key, runRecord{settled: m.records[key].settled})
		return
	}
	if active.orphan {
		return
	}
	*active = activeRun{orphan: true, startedAttempts: active.startedAttempts}
	m.orphans = append(slices.DeleteFunc(m.orphans, func(k types.NamespacedName) bool { return k == key }), key)
	if len(m.orphans) > maxOrphans {
		if oldest := m.records[m.orphans[0]].active; oldest != nil && oldest.orphan {
			delete(m.records, m.orphans[0])
		}
		m.orphans = slices.Delete(m.orphans, 0, 1)
	}
}

// sync updates the record from an observation, which is nil for a missing run, and
// completes the observation from the record.
func (m *memory) sync(key types.NamespacedName, o *observation) {
	switch {
	case o == nil:
		m.notCached(key)
	case o.Run.IsDone():
		m.complete(key, o.Run.UID)
	default:
		m.update(key, func(a *activeRun) {
			a.orphan = false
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

func (m *memory) recordRejection(key types.NamespacedName, o *observation, result reconcile.Result) {
	if o.CreateErr != nil && result.RequeueAfter > 0 {
		m.update(key, func(a *activeRun) {
			a.rejectedAttempt, a.retryAt = currentAttempt(o.Run), time.Now().Add(result.RequeueAfter)
		})
	}
}

// credentials returns the attempt's credentials if these Secrets were read recently.
func (m *memory) credentials(run *crds.TaskRun, names []string, now time.Time) ([]pod.Credential, bool) {
	cached := m.get(runKey(run)).secrets
	if cached.attempt != currentAttempt(run) || !slices.Equal(cached.names, names) || !now.Before(cached.expires) {
		return nil, false
	}
	return slices.Clone(cached.credentials), true
}

func (m *memory) cacheCredentials(run *crds.TaskRun, names []string, credentials []pod.Credential, now time.Time) {
	m.update(runKey(run), func(a *activeRun) {
		a.secrets = cachedSecrets{currentAttempt(run), names, slices.Clone(credentials), now.Add(credentialsTTL)}
	})
}

func (m *memory) settle(key types.NamespacedName, o *observation) {
	missing, foreign := o.missingPod()
	m.complete(key, o.Run.UID)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.putLocked(key, runRecord{m.records[key].active, settledRun{o.Run.ResourceVersion, missing, foreign}})
}

// settledAt reports whether the run settled in this version.
func (m *memory) settledAt(key types.NamespacedName, resourceVersion string) (settledRun, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	r := m.records[key]
	ok := resourceVersion != "" && r.settled.resourceVersion == resourceVersion
	if !ok {
		m.putLocked(key, runRecord{active: r.active})
	}
	return r.settled, ok
}

// PodGone records the last state of a deleted pod, which no reconcile can see any more.
// Call it before enqueueing the run, and on a standby too. known says whether the pod's
// run is in the cache. It is safe for concurrent use.
func (r *Reconciler) PodGone(pod *corev1.Pod, known bool) {
	key := types.NamespacedName{Namespace: pod.Namespace, Name: pod.Labels[layout.LabelTaskRun]}
	if controller := metav1.GetControllerOf(pod); controller != nil && controller.Kind == crds.KindTaskRun {
		key.Name = controller.Name
	}
	if key.Name == "" || runUIDOf(pod) == "" || !status.PodStarted(pod) {
		return
	}
	r.memory.update(key, func(a *activeRun) { a.markStarted(attemptID{runUIDOf(pod), pod.Name}) })
	if !known {
		r.memory.notCached(key)
	}
}

// Forget frees the state of a run that has completed or was deleted. Call it on a
// standby too. It is safe for concurrent use.
func (r *Reconciler) Forget(key types.NamespacedName, uid types.UID) { r.memory.complete(key, uid) }

// RunEnded is [Reconciler.Forget] for every run of that name. Prefer Forget, which is
// also correct when the run has been recreated.
func (r *Reconciler) RunEnded(key types.NamespacedName) {
	r.memory.update(key, func(a *activeRun) { a.startedAttempts = nil })
	r.memory.complete(key, "")
}

func runKey(run *crds.TaskRun) types.NamespacedName {
	return types.NamespacedName{Namespace: run.Namespace, Name: run.Name}
}

// runUIDOf is the UID of the run that a pod was made for. Its label outlives an owner
// reference that somebody has changed or taken away: such a pod is ours no more, and
// what it has begun has begun.
func runUIDOf(pod *corev1.Pod) types.UID {
	if uid := pod.Labels[layout.LabelTaskRunUID]; uid != "" {
		return types.UID(uid)
	}
	if controller := metav1.GetControllerOf(pod); controller != nil && controller.Kind == crds.KindTaskRun {
		return controller.UID
	}
	return ""
}
