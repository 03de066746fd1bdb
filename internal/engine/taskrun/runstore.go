package taskrun

import (
	"cmp"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/base/kubetext"
	"millrace/internal/base/notes"
	"millrace/internal/engine/runclient"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/engine/timing"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/runwarning"
	"millrace/reconcile"
)

// credentialsTTL is how long a run's Secret lookups are cached while it waits for a pod.
const credentialsTTL = time.Minute

// runStore keeps in-memory state for each TaskRun between reconciles. It is safe for concurrent use.
type runStore struct {
	mu      sync.Mutex
	records map[types.NamespacedName]runRecord
}

// A runRecord is the in-memory state of one run. It is kept small for a completed run, because a
// cluster may hold 50,000 of them.
type runRecord struct {
	active   *activeRun // nil after the run completes
	finished finishedRun
	deletion *runclient.Deletion
}

// activeRun holds the memory-only state of a TaskRun that has not completed.
type activeRun struct {
	runUID          types.UID // a late event of an earlier run with this name must not free the state
	backoff         createBackoff
	uncachedAttempt attemptID // the attempt whose pod exists, but lacks a label that the pod cache selects
	secrets         cachedSecrets
	lastEventCheck  planner.EventCheck
	kept            notes.Set       // see Pass.Keep
	warnings        runwarning.List // see Pass.Warn; each status write adds those that the run lacks

	// These fields say what became of a submitted pod; see missingpod.go.
	deletedPod *corev1.Pod
	unused     submission
	ruledOut   submission
	ruledOutAt string // the resource version up to which the history was read
}

// A createBackoff delays the next creation of an attempt's pod after a rejection.
type createBackoff struct {
	attempt attemptID
	length  time.Duration
	until   time.Time

	overQuotaAt string // the run's resource version, if a ResourceQuota rejected the pod and the API server had none of that name
}

func (a *activeRun) backOff(attempt attemptID, length time.Duration) {
	a.backoff = createBackoff{attempt: attempt, length: length, until: time.Now().Add(length)}
}

// finishedRun identifies the resource version at which a completed run needed no more work.
type finishedRun struct {
	resourceVersion string
	missingPodName  string    // the name of the run's pod, if that pod was not in the cache
	foreignPodUID   types.UID // the UID of another owner's pod that had the same name as the run's pod
}

type attemptID struct {
	runUID  types.UID
	podName string
}

func currentAttempt(run *crds.TaskRun) attemptID {
	return attemptID{runUID: run.UID, podName: layout.PodName(run)}
}

// cachedSecrets holds the credentials found in a ServiceAccount's Secrets, without the Secret data.
type cachedSecrets struct {
	attempt     attemptID
	secretNames []string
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

func (m *runStore) Deletion(key types.NamespacedName) *runclient.Deletion {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.records[key].deletion
}

func (m *runStore) SetDeletion(key types.NamespacedName, d *runclient.Deletion) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.putLocked(key, runRecord{active: m.records[key].active, finished: m.records[key].finished, deletion: d})
}

func (m *runStore) getActiveState(key types.NamespacedName) (state activeRun) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if active := m.records[key].active; active != nil {
		state = *active
	}
	return state
}

func (m *runStore) updateActiveState(key types.NamespacedName, change func(*activeRun)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	r := m.records[key]
	if r.active == nil {
		r.active = &activeRun{}
		m.putLocked(key, r)
	}
	change(r.active)
}

// freeActiveState frees the state that only a running TaskRun needs.
func (m *runStore) freeActiveState(key types.NamespacedName) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.putLocked(key, runRecord{finished: m.records[key].finished, deletion: m.records[key].deletion})
}

// syncObservation exchanges what the reconcile has observed and what the store remembers. A nil p.Run means that the run does not exist.
func (m *runStore) syncObservation(key types.NamespacedName, p *Pass) {
	switch {
	case p.Run == nil:
		m.mu.Lock()
		defer m.mu.Unlock()
		m.putLocked(key, runRecord{deletion: m.records[key].deletion})
	case p.Run.IsDone():
		m.freeActiveState(key)
	default:
		m.updateActiveState(key, func(a *activeRun) {
			a.runUID, a.uncachedAttempt = p.Run.UID, attemptID{}
			if p.Pod != nil {
				a.backoff, a.secrets = createBackoff{}, cachedSecrets{}
				if p.PodUncached {
					a.uncachedAttempt = currentAttempt(p.Run)
				}
				if status.PodStarted(p.Pod) {
					a.lastEventCheck = planner.EventCheck{}
				}
				p.Events, p.Kept = a.lastEventCheck, a.kept
			}
			a.addRemembered(p)
		})
	}
}

func (m *runStore) recordCreateBackoff(key types.NamespacedName, p *Pass, result reconcile.Result) {
	if p.CreateErr != nil && result.RequeueAfter > 0 {
		m.updateActiveState(key, func(a *activeRun) {
			a.backOff(currentAttempt(p.Run), result.RequeueAfter)
			if p.rejected == a.backoff.attempt && kubetext.IsQuotaExceeded(p.CreateErr) {
				a.backoff.overQuotaAt = p.Run.ResourceVersion
			}
		})
	}
}

// extendCreateBackoff starts or doubles the backoff, for a reconcile that fails after a rejection and so plans no wait.
func (m *runStore) extendCreateBackoff(key types.NamespacedName, attempt attemptID) {
	m.updateActiveState(key, func(a *activeRun) { a.backOff(attempt, timing.Pause(2*a.backoff.length)) })
}

// cachedCredentials returns the credentials from a recent read of these Secrets for this attempt.
func (m *runStore) cachedCredentials(run *crds.TaskRun, names []string, now time.Time) ([]pod.Credential, bool) {
	cached := m.getActiveState(runKey(run)).secrets
	if cached.attempt != currentAttempt(run) || !slices.Equal(cached.secretNames, names) || !now.Before(cached.expires) {
		return nil, false
	}
	return slices.Clone(cached.credentials), true
}

func (m *runStore) cacheCredentials(run *crds.TaskRun, names []string, credentials []pod.Credential, now time.Time) {
	m.updateActiveState(runKey(run), func(a *activeRun) {
		a.secrets = cachedSecrets{attempt: currentAttempt(run), secretNames: names, credentials: slices.Clone(credentials), expires: now.Add(credentialsTTL)}
	})
}

func (m *runStore) markFinished(key types.NamespacedName, p *Pass) {
	missing, foreign := p.missingPodName()
	m.mu.Lock()
	defer m.mu.Unlock()
	finished := finishedRun{resourceVersion: p.Run.ResourceVersion, missingPodName: missing, foreignPodUID: foreign}
	m.putLocked(key, runRecord{finished: finished, deletion: m.records[key].deletion})
}

// finishedAtVersion reports whether the run needed no more work at this resource version.
func (m *runStore) finishedAtVersion(key types.NamespacedName, resourceVersion string) (finishedRun, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	r := m.records[key]
	ok := resourceVersion != "" && r.finished.resourceVersion == resourceVersion
	if !ok {
		m.putLocked(key, runRecord{active: r.active, deletion: r.deletion})
	}
	return r.finished, ok
}

// Forget frees the in-memory state of a completed or deleted run. A reconcile of it that is in progress then starts no pod.
func (r *Reconciler) Forget(key types.NamespacedName, uid types.UID) {
	r.inFlight.Invalidate(key, uid)
	m := &r.store
	m.mu.Lock()
	defer m.mu.Unlock()
	if record := m.records[key]; record.active != nil && cmp.Or(record.active.runUID, uid) == uid {
		m.putLocked(key, runRecord{finished: record.finished, deletion: record.deletion})
	}
}

// StepDown drops all that the reconciler remembers, except what the watch events of a standby would also have shown.
func (r *Reconciler) StepDown() {
	m := &r.store
	m.mu.Lock()
	defer m.mu.Unlock()
	for key, record := range m.records {
		var kept runRecord
		if a := record.active; a != nil && a.deletedPod != nil {
			kept.active = &activeRun{deletedPod: a.deletedPod}
		}
		m.putLocked(key, kept)
	}
}

func runKey(run *crds.TaskRun) types.NamespacedName {
	return types.NamespacedName{Namespace: run.Namespace, Name: run.Name}
}

// isFinalPlan reports whether next is the run's last plan, because the run and its pod have completed.
func (p *Pass) isFinalPlan(next planner.Plan) bool {
	hasWork := len(next.Actions) > 0 || planner.HasLookups(next) || next.Requeue > 0
	if !p.Run.IsDone() || hasWork || p.PodUncached {
		return false
	}
	// The kubelet can report a stopped pod's final phase before the exit of a sidecar, which the run must still record.
	sidecarRuns := slices.ContainsFunc(p.Run.Status.Sidecars, func(s crds.SidecarState) bool { return s.Running != nil })
	return !p.OwnsPod() || !sidecarRuns && status.HasFinalPhase(p.Pod)
}

// missingPodName returns the name of the run's pod if that pod is deleted or not cached yet. If another
// owner's pod has that name, foreignUID is its UID.
func (p *Pass) missingPodName() (name string, foreignUID types.UID) {
	if p.OwnsPod() {
		return "", ""
	}
	if p.Pod != nil {
		foreignUID = p.Pod.UID
	}
	return layout.PodName(p.Run), foreignUID
}

// needsNoMoreWork reports whether this version of a completed run can be skipped. It returns false
// if the run's pod has reached the cache since the last reconcile, because the pod may need
// stopping.
func (r *Reconciler) needsNoMoreWork(key types.NamespacedName, resourceVersion string) bool {
	settled, ok := r.store.finishedAtVersion(key, resourceVersion)
	if ok {
		r.store.freeActiveState(key) // PodGone may have added state since the run's last reconcile
	}
	if !ok || settled.missingPodName == "" {
		return ok
	}
	uid, _, cached := r.parts.Caches.KnownPod(types.NamespacedName{Namespace: key.Namespace, Name: settled.missingPodName})
	return !cached || uid == settled.foreignPodUID
}
