package taskrun

import (
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/base/notes"
	"millrace/internal/engine/runclient"
	"millrace/internal/engine/taskrun/layout"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/engine/timing"
	"millrace/internal/runwarning"
	"millrace/reconcile"
)

const (
	// credentialsTTL is how long a run's Secret lookups are cached while it waits for a pod.
	credentialsTTL = time.Minute
	// maxUncachedRuns limits the records of runs that are not in the cache. They take about 2 MB.
	maxUncachedRuns    = 4096
	maxStartedAttempts = 8
)

// runStore keeps in-memory state for each TaskRun between reconciles. It is safe for concurrent
// use.
//
// The pod cache can be ahead of the run cache, so the store also remembers the started pods of runs
// that are not cached. It evicts the oldest of those records first.
type runStore struct {
	mu           sync.Mutex
	records      map[types.NamespacedName]runRecord
	uncachedRuns []types.NamespacedName // oldest first, for eviction; some of these runs may have been cached since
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
	missingFromRunCache bool
	// startedAttempts lists the attempts whose pod was seen running. It keeps steps from running
	// twice if a pod is deleted before the run's status shows the start. It is a list because pod
	// events for earlier attempts, or for earlier runs with this name, can arrive late.
	startedAttempts []attemptID
	rejectedAttempt attemptID // the attempt whose pod was rejected, and was then found not to exist
	backoff         createBackoff
	uncachedAttempt attemptID // the attempt whose pod exists, but lacks a label that the pod cache selects
	secrets         cachedSecrets
	lastEventCheck  planner.EventCheck
	kept            notes.Set       // see Pass.Keep
	warnings        runwarning.List // see Pass.Warn; each status write adds those that the run lacks
	deletedPod      *corev1.Pod     // see planner.PodLookup; the pod may be gone before a reconcile reads its last report
}

// A createBackoff delays the next creation of an attempt's pod after a rejection.
type createBackoff struct {
	attempt attemptID
	length  time.Duration
	until   time.Time
}

func (a *activeRun) backOff(attempt attemptID, length time.Duration) {
	a.backoff = createBackoff{attempt, length, time.Now().Add(length)}
}

func (a *activeRun) markStarted(attempt attemptID) {
	if !slices.Contains(a.startedAttempts, attempt) {
		a.startedAttempts = append(a.startedAttempts[max(0, len(a.startedAttempts)-maxStartedAttempts+1):], attempt)
	}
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

func currentAttempt(run *crds.TaskRun) attemptID { return attemptID{run.UID, layout.PodName(run)} }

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
	m.putLocked(key, runRecord{m.records[key].active, m.records[key].finished, d})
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

// freeActiveState frees the state that only a running TaskRun needs. If the run has already been
// recreated with another UID, the new run's started attempts are kept.
func (m *runStore) freeActiveState(key types.NamespacedName, uid types.UID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if active := m.records[key].active; active != nil {
		active.startedAttempts = slices.DeleteFunc(active.startedAttempts, func(a attemptID) bool { return a.runUID == uid })
		m.keepOnlyStartedAttemptsLocked(key)
	}
}

// markRunUncached drops the state of a run that the informer cache lacks, except startedAttempts.
func (m *runStore) markRunUncached(key types.NamespacedName) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.putLocked(key, runRecord{active: m.records[key].active, deletion: m.records[key].deletion})
	m.keepOnlyStartedAttemptsLocked(key)
}

func (m *runStore) keepOnlyStartedAttemptsLocked(key types.NamespacedName) {
	active := m.records[key].active
	if active == nil || len(active.startedAttempts) == 0 {
		m.putLocked(key, runRecord{finished: m.records[key].finished, deletion: m.records[key].deletion})
		return
	}
	if active.missingFromRunCache {
		return
	}
	*active = activeRun{missingFromRunCache: true, startedAttempts: active.startedAttempts}
	m.uncachedRuns = append(slices.DeleteFunc(m.uncachedRuns, func(k types.NamespacedName) bool { return k == key }), key)
	if len(m.uncachedRuns) > maxUncachedRuns {
		if oldest := m.records[m.uncachedRuns[0]].active; oldest != nil && oldest.missingFromRunCache {
			m.putLocked(m.uncachedRuns[0], runRecord{deletion: m.records[m.uncachedRuns[0]].deletion})
		}
		m.uncachedRuns = slices.Delete(m.uncachedRuns, 0, 1)
	}
}

// syncObservation records whether the observed pod has started. It then sets p.StartObserved and
// p.Events from the stored state. A nil p.Run means that the run does not exist.
func (m *runStore) syncObservation(key types.NamespacedName, p *Pass) {
	switch {
	case p.Run == nil:
		m.markRunUncached(key)
	case p.Run.IsDone():
		m.freeActiveState(key, p.Run.UID)
	default:
		m.updateActiveState(key, func(a *activeRun) {
			a.missingFromRunCache, a.uncachedAttempt = false, attemptID{}
			attempt := currentAttempt(p.Run)
			if p.Pod != nil {
				a.backoff, a.secrets = createBackoff{}, cachedSecrets{}
				if p.PodUncached {
					a.uncachedAttempt = attempt
				}
				if runUIDOf(p.Pod) == attempt.runUID && status.PodStarted(p.Pod) {
					a.markStarted(attempt)
					a.lastEventCheck = planner.EventCheck{}
				}
				p.Events, p.Kept = a.lastEventCheck, a.kept
			}
			p.DeletedPod = nil
			if a.deletedPod != nil && attempt == (attemptID{runUIDOf(a.deletedPod), a.deletedPod.Name}) {
				p.DeletedPod = a.deletedPod
			}
			p.StartObserved = slices.Contains(a.startedAttempts, attempt)
		})
	}
}

func (m *runStore) recordCreateBackoff(key types.NamespacedName, p *Pass, result reconcile.Result) {
	if p.CreateErr != nil && result.RequeueAfter > 0 {
		m.updateActiveState(key, func(a *activeRun) {
			a.rejectedAttempt = currentAttempt(p.Run)
			a.backOff(a.rejectedAttempt, result.RequeueAfter)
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
		a.secrets = cachedSecrets{currentAttempt(run), names, slices.Clone(credentials), now.Add(credentialsTTL)}
	})
}

func (m *runStore) markFinished(key types.NamespacedName, p *Pass) {
	missing, foreign := p.missingPodName()
	m.freeActiveState(key, p.Run.UID)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.putLocked(key, runRecord{m.records[key].active, finishedRun{p.Run.ResourceVersion, missing, foreign}, m.records[key].deletion})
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

// PodGone records whether a deleted pod had started. known is true if the pod's run is cached.
func (r *Reconciler) PodGone(pod *corev1.Pod, known bool) {
	key := types.NamespacedName{Namespace: pod.Namespace, Name: pod.Labels[crds.LabelTaskRun]}
	if controller := metav1.GetControllerOf(pod); controller != nil && controller.Kind == crds.KindTaskRun {
		key.Name = controller.Name
	}
	if key.Name == "" || runUIDOf(pod) == "" || !status.PodStarted(pod) {
		return
	}
	r.store.updateActiveState(key, func(a *activeRun) {
		a.markStarted(attemptID{runUIDOf(pod), pod.Name})
		if push := status.ContainerStatus(pod, layout.PushContainer).State.Terminated; known && push != nil && push.ExitCode == 0 {
			a.deletedPod = pod
		}
	})
	if !known {
		r.store.markRunUncached(key)
	}
}

// Forget frees the in-memory state of a completed or deleted run. A reconcile of it that is in progress then starts no pod.
func (r *Reconciler) Forget(key types.NamespacedName, uid types.UID) {
	r.inFlight.Invalidate(key, uid)
	r.store.freeActiveState(key, uid)
}

// StepDown drops all that the reconciler remembers, except what the watch events of a standby would also have shown.
func (r *Reconciler) StepDown() {
	m := &r.store
	m.mu.Lock()
	defer m.mu.Unlock()
	for key, record := range m.records {
		var kept runRecord
		if a := record.active; a != nil && len(a.startedAttempts) > 0 {
			kept.active = &activeRun{missingFromRunCache: a.missingFromRunCache, startedAttempts: a.startedAttempts, deletedPod: a.deletedPod}
		}
		m.putLocked(key, kept)
	}
}

func runKey(run *crds.TaskRun) types.NamespacedName {
	return types.NamespacedName{Namespace: run.Namespace, Name: run.Name}
}

// runUIDOf returns the UID of the run that created a pod. It prefers the label, because a pod that
// lost its owner reference may still have started the run's steps.
func runUIDOf(pod *corev1.Pod) types.UID {
	if uid := pod.Labels[crds.LabelTaskRunUID]; uid != "" {
		return types.UID(uid)
	}
	if controller := metav1.GetControllerOf(pod); controller != nil && controller.Kind == crds.KindTaskRun {
		return controller.UID
	}
	return ""
}

// isFinalPlan reports whether next is the run's last plan, because the run and its pod have completed.
func (p *Pass) isFinalPlan(next planner.Plan) bool {
	if !p.Run.IsDone() || len(next.Actions) > 0 || planner.HasLookups(next) || next.Requeue > 0 || p.PodUncached {
		return false
	}
	// The kubelet can report a stopped pod's final phase before the exit of a sidecar, which the run must still record.
	sidecarRuns := slices.ContainsFunc(p.Run.Status.Sidecars, func(s crds.SidecarState) bool { return s.Running != nil })
	return !p.OwnsPod() || !sidecarRuns && (p.Pod.Status.Phase == corev1.PodSucceeded || p.Pod.Status.Phase == corev1.PodFailed)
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
func (r *Reconciler) needsNoMoreWork(key types.NamespacedName, run types.UID, resourceVersion string) bool {
	settled, ok := r.store.finishedAtVersion(key, resourceVersion)
	if ok {
		r.store.freeActiveState(key, run) // PodGone may have added state since the run's last reconcile
	}
	if !ok || settled.missingPodName == "" {
		return ok
	}
	uid, _, cached := r.parts.Caches.KnownPod(types.NamespacedName{Namespace: key.Namespace, Name: settled.missingPodName})
	return !cached || uid == settled.foreignPodUID
}
