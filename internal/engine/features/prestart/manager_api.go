package prestart

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"millrace/crds"
	"millrace/handler"
	"millrace/indexer"
	"millrace/internal/engine/timing"
	"millrace/internal/formats/secretmarks"
	"millrace/internal/formats/waitingpod"
	"millrace/reconcile"
	"millrace/reconcile/call"
)

const (
	// timeLimit bounds the API calls of one Sync, because the run's next reconcile waits for them.
	timeLimit = 2 * time.Second
	// conflictRetry is the first delay after a delete failed because the cached pod was stale.
	conflictRetry = 200 * time.Millisecond
	errorRetry    = time.Second
)

// Upcoming is a TaskRun that a PipelineRun expects to create next.
type Upcoming struct {
	Run   *crds.TaskRun // has placeholders for the values that are not known yet
	After []string      // the names of the running TaskRuns that Run waits for
}

// Parts are the dependencies of a Manager. Only PriorityClasses and ManagedBy are optional.
type Parts struct {
	// The informer of Pods must extract PodFacets, and that of TaskRuns the status and reason of
	// the Succeeded condition.
	Pods, TaskRuns, PipelineRuns   *indexer.Indexer
	TaskRunQueue, PipelineRunQueue handler.Queue
	Client                         Client
	// Build returns the waiting pod of a TaskRun, or nil if the task cannot be prestarted; see Pod.
	Build func(context.Context, *crds.TaskRun) (*corev1.Pod, error)
	// MayOutgrow reports whether a policy has limited the storage for a pod's caches. Only an ordinary pod can be replaced for that. It may be nil.
	MayOutgrow func(admitted *corev1.Pod) bool
	// Count is called once for each Outcome of each pod.
	Count func(waitingpod.Outcome)
	// PriorityClasses lists the cluster's PriorityClasses. If it is nil, all pods are assumed to have a priority of at least 0.
	PriorityClasses func(context.Context) ([]schedulingv1.PriorityClass, error)
	// ManagedBy lists the values of spec.managedBy that this controller handles. Default: crds.ManagedBy.
	ManagedBy []string
}

// A Manager creates and deletes waiting pods. It is safe for concurrent use with different runs.
type Manager struct {
	parts  Parts
	caches caches

	mu       sync.Mutex
	runs     map[types.NamespacedName]*runState // the unfinished runs that have opted in
	deleting map[types.UID]waitingpod.Outcome   // the pods that this process deleted, until they leave the cache
	backoffs map[types.UID]deleteBackoff        // the waiting pods whose last delete failed
}

// A runState is used only by the worker that reconciles the run.
type runState struct {
	uid      types.UID
	attempts map[string]attempt  // by TaskRun name
	claims   map[string]claimUse // by PVC name
}

// New returns a Manager and adds its indexes to the caches. It starts no goroutines.
func New(parts Parts) *Manager {
	return &Manager{
		parts: parts, caches: newCaches(parts.Pods, parts.TaskRuns, parts.PipelineRuns),
		runs: map[types.NamespacedName]*runState{}, deleting: map[types.UID]waitingpod.Outcome{}, backoffs: map[types.UID]deleteBackoff{},
	}
}

// StepDown forgets what another leader could make untrue. Call it after losing the Lease, when no reconcile is in progress.
func (m *Manager) StepDown() {
	m.mu.Lock()
	defer m.mu.Unlock()
	clear(m.runs)
	clear(m.deleting)
	clear(m.backoffs)
}

// HasPods reports whether the PipelineRun with that UID has waiting pods.
func (m *Manager) HasPods(run types.UID) bool { return m.caches.podsByRunUID.Len(run) > 0 }

// Sync creates the waiting pods of upcoming, and deletes the run's waiting pods that no TaskRun
// will adopt. If requeue is not zero, the caller should call Sync again after that time. explain receives
// the reason for each task that gets no waiting pod.
func (m *Manager) Sync(ctx context.Context, run *crds.PipelineRun, upcoming []Upcoming, explain func(warning string)) (requeue time.Duration, err error) {
	state := m.trackRun(run) // before the caches are read, so that the handlers report every later change
	if len(upcoming) == 0 && !m.HasPods(run.UID) {
		return 0, nil
	}
	ctx, cancel := context.WithTimeout(ctx, timeLimit)
	defer cancel()
	o, err := m.observe(ctx, run, upcoming, state)
	if err != nil {
		return 0, err
	}
	a := plan(o, time.Now())
	requeue, err = m.deletePods(ctx, a.deletions, state)
	if requeue > 0 { // a pod that should be gone still takes its room
		return requeue, err
	}
	requeue = a.requeue
	shortages := sync.OnceValue(m.caches.shortages)
	for _, u := range a.candidates {
		if a.room <= 0 {
			break
		}
		if ctx.Err() != nil {
			return conflictRetry, nil
		}
		next, because := m.tryCreate(ctx, run, u, o, shortages)
		if because != nil { // it may quote an image from a result
			explain(secretmarks.Parse(u.Run.Annotations[crds.AnnotationSecretMarks]).Hide(explanation(u.Run.Labels[crds.LabelPipelineTask], because)))
		}
		state.attempts[u.Run.Name] = next
		if next.uncached {
			a.room--
		} else if !next.closed {
			requeue = timing.Soonest(requeue, max(conflictRetry, time.Until(next.notBefore)))
		}
	}
	return requeue, nil
}

func (m *Manager) trackRun(run *crds.PipelineRun) *runState {
	key := types.NamespacedName{Namespace: run.Namespace, Name: run.Name}
	m.mu.Lock()
	defer m.mu.Unlock()
	state := m.runs[key]
	if state == nil || state.uid != run.UID {
		state = &runState{uid: run.UID, attempts: map[string]attempt{}, claims: map[string]claimUse{}}
	}
	if run.IsDone() {
		delete(m.runs, key)
	} else {
		m.runs[key] = state
	}
	return state
}

// stateOf returns nil for a run that has not opted in, or has completed.
func (m *Manager) stateOf(run types.NamespacedName) *runState {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.runs[run]
}

func (m *Manager) observe(ctx context.Context, run *crds.PipelineRun, upcoming []Upcoming, state *runState) (observation, error) {
	o := observation{upcoming: upcoming, adoptable: map[string]bool{}, predecessors: map[string]podPlacement{}, claims: state.claims, attempts: state.attempts}
	for _, pod := range m.undeletedPods(types.NamespacedName{Namespace: run.Namespace, Name: run.Name}) {
		if !metav1.IsControlledBy(pod, run) {
			continue
		}
		name := taskRunOf(pod)
		o.pods, o.adoptable[name] = append(o.pods, pod), m.caches.isAdoptable(run, name)
		state.attempts[name] = attempt{tries: state.attempts[name].tries, closed: true}
		if slices.ContainsFunc(upcoming, func(u Upcoming) bool { return u.Run.Name == name }) {
			if err := m.readClaims(ctx, pod, state.claims); err != nil {
				return o, err
			}
		}
	}
	for _, u := range upcoming {
		for _, name := range u.After {
			if _, ok := o.predecessors[name]; !ok {
				o.predecessors[name] = m.caches.placementOfTaskRun(run, name)
			}
		}
	}
	return o, nil
}

// readClaims adds the pod's PVCs to claims. It reads each from the API server once.
func (m *Manager) readClaims(ctx context.Context, pod *corev1.Pod, claims map[string]claimUse) error {
	for _, name := range claimNames(pod) {
		if _, ok := claims[name]; ok {
			continue
		}
		switch claim, err := m.parts.Client.GetClaim(ctx, types.NamespacedName{Namespace: pod.Namespace, Name: name}); {
		case err == nil:
			claims[name] = claimUseOf(claim)
		case !call.IsAnswer(err):
			return fmt.Errorf("get PersistentVolumeClaim %s: %w", name, err)
		}
	}
	return nil
}

// tryCreate builds a candidate's pod and creates it if the pod may wait. It returns the candidate's
// new attempt, and the reason if the user can fix what keeps it from having a pod. Any other error only delays this candidate.
func (m *Manager) tryCreate(ctx context.Context, run *crds.PipelineRun, u Upcoming, o observation, shortages func() []shortage) (_ attempt, because error) {
	tries := o.attempts[u.Run.Name].tries
	pod, err := m.buildPod(ctx, run, u, o)
	needsNoPod := err == nil && pod == nil
	isIneligible := errors.Is(err, ErrUnverifiable) || errors.As(err, new(IneligibleError))
	if needsNoPod || isIneligible {
		return attempt{closed: true}, err
	}
	if err == nil {
		if must, _ := mustGiveWay(footprintOf(pod), shortages(), time.Now()); must {
			return attempt{tries: tries, notBefore: time.Now().Add(giveWayPause)}, nil
		}
		_, err = m.parts.Client.CreatePod(ctx, pod, false)
	}
	log := klog.FromContext(ctx).V(2).WithValues("taskRun", u.Run.Name)
	switch {
	case err == nil:
		m.parts.Count(waitingpod.Created)
		log.Info("Created a waiting pod")
		return attempt{tries: tries + 1, uncached: true, closed: true}, nil
	case apierrors.IsAlreadyExists(err):
		return attempt{tries: tries + 1, closed: true}, nil
	case call.IsAnswer(err) && !apierrors.IsConflict(err): // a Conflict means that concurrent creates updated a ResourceQuota
		m.parts.Count(waitingpod.Rejected)
		log.Info("The waiting pod was rejected; the TaskRun will create its own", "err", err)
		return attempt{closed: true}, rejectionReason(err)
	default:
		log.Info("Cannot create a waiting pod", "err", err)
		return attempt{tries: tries + 1, notBefore: time.Now().Add(errorRetry << tries)}, nil
	}
}

// buildPod returns nil if the TaskRun must not have a waiting pod.
func (m *Manager) buildPod(ctx context.Context, run *crds.PipelineRun, u Upcoming, o observation) (*corev1.Pod, error) {
	pod, err := m.parts.Build(ctx, u.Run)
	if err != nil || pod == nil {
		return nil, err
	} else if needsOwnResources(pod) {
		return nil, errOwnResources
	}
	kind := schema.FromAPIVersionAndKind(crds.APIVersion, crds.KindPipelineRun)
	pod.OwnerReferences = []metav1.OwnerReference{reconcile.ControllerReference(run, kind)}
	if err := m.readClaims(ctx, pod, o.claims); err != nil || !followsPredecessors(pod, o.placementsOf(u.After), o.claims) {
		return nil, cmp.Or(err, error(errPlacement))
	}
	admitted, err := m.parts.Client.CreatePod(ctx, pod, true)
	if err != nil {
		return nil, err
	}
	if disturbs, err := m.disturbsOthers(ctx, admitted); disturbs {
		return nil, cmp.Or(err, error(errPriority))
	}
	if err := CheckContainers(pod, admitted); err != nil {
		return nil, err
	}
	if m.parts.MayOutgrow != nil && m.parts.MayOutgrow(admitted) {
		return nil, errStorageLimit
	}
	inputs, err := m.parts.Client.ReadInputs(ctx, admitted)
	if err != nil {
		return nil, err
	}
	metav1.SetMetaDataAnnotation(&pod.ObjectMeta, crds.AnnotationPodInputs, inputs.String())
	return pod, nil
}
