package plan

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/resolution"
	"millrace/reconcile/taskrun/internal/pod"
	"millrace/reconcile/taskrun/internal/status"
	"millrace/reconcile/taskrun/internal/taskspec"
	"millrace/reconcile/variables"
)

// An Observation is the state that one reconcile has read.
type Observation struct {
	Run       *crds.TaskRun // if DecodeErr is set, Run holds only its metadata and conditions
	DecodeErr error
	GroupWait *GroupWait // set while the run has no slot in its concurrency group

	// These fields are filled in only while the run has no status.taskSpec.
	Task        *crds.Task // nil for an embedded task
	TaskLookup  resolution.Outcome
	StepActions taskspec.Actions

	// These fields are filled in only while the attempt has no pod.
	LimitRanges []corev1.LimitRange
	Caches      []pod.Cache
	Defaults    map[string]string // the annotations that the namespace gives to its TaskRuns
	Credentials []pod.Credential
	SecretErr   error     // set if the controller lacks RBAC permission to read the ServiceAccount's Secrets
	NotBefore   time.Time // the earliest time to retry a rejected pod creation; zero if it had passed when the run was observed

	Pod           *corev1.Pod // the pod that has the attempt's pod name; it may belong to another owner
	PodFromServer bool        // Pod was read from the API server; a nil Pod then means that it does not exist
	PodVanished   bool        // the run's pod, or one prestarted for it, is still cached but gone from the API server
	PodUncached   bool        // Pod lacks a label that the cache selects, so it is not cached and produces no watch events
	NodeState     string      // the state of the node of Pod or Waiting, such as "is unreachable"; empty if it is ready
	PushedPod     *corev1.Pod // the last state of the attempt's pod, if it was deleted after it had pushed its files
	StartObserved bool        // this process saw the attempt's first step start
	ImageVolume   bool        // a new pod should get the entrypoint binary from an image volume
	MayFallBack   bool        // if the image volume fails, the pod may be recreated with an init container

	// These fields are for prestart. A waiting pod is never in Pod, so it is never a started attempt.
	Predicted     bool        // Run does not exist yet; plan its waiting pod
	MayShareFiles bool        // the predicted run has crds.PrestartSharedFiles
	Waiting       *corev1.Pod // the waiting pod that has the attempt's pod name
	AdoptErr      error       // the error with which the API server rejected the adoption

	// These fields hold the responses to the actions and reads of earlier plans.
	Images               map[string]pod.ImageLookup
	CreateErr            error  // the error with which the API server rejected a new pod, PVC or ResolutionRequest
	StoreErr             error  // set if the API server rejected an update of the run as invalid or too large
	LostClaim            string // a PVC that FindClaim did not find, or that holds a later upload
	ResultsLog           []byte // the log of the results sidecar; nil until it is read
	ResultsLogErr        error  // a permanent error from reading the log of the results sidecar
	Events               EventCheck
	TransferLog          EventCheck // the error, if any, in the last log read from the container that pulls or pushes workspace files
	TransferLogIsCurrent bool       // this reconcile has read TransferLog

	Derived
}

// Derived holds planner inputs that the caller computes, so that this package imports no API
// client.
type Derived struct {
	OtherManager string // the run's spec.managedBy if another controller manages it; otherwise empty
	PodBlocked   bool   // Pod cannot be scheduled on the node of its coscheduling group

	CreateErrRetriable bool // the request that failed with CreateErr may succeed later, for example once quota is free
	WebhookUnavailable bool // CreateErr came from an unreachable admission webhook

	// ArrivalAnnotations keep the run's place in its concurrency queue while it waits for a
	// resolver.
	ArrivalAnnotations map[string]string
	// JoinGroup returns the labels and annotations that add a run to its concurrency group, if any.
	JoinGroup func(run *crds.TaskRun, vars func() variables.Set) (labels, annotations map[string]string, err error)
}

// GroupWait explains why a run has no slot in its concurrency group.
type GroupWait struct {
	Message string        // the message for the run's condition; empty if a slot may be free
	Retry   time.Duration // delay until the next reconcile; zero if the concurrency group will enqueue the run
}

// Config holds the settings for planning, with the defaults applied.
type Config struct {
	Task                taskspec.Config
	Pod                 pod.Config
	GracePeriods        status.GracePeriods
	DefaultTimeout      time.Duration // zero means no timeout
	ExplainPendingAfter time.Duration
	SurfacePodEvents    bool
	KeepPodOnCancel     bool
	Provenance          *crds.Provenance
	OmitRefSource       bool
}

// OwnsPod reports whether Pod is controlled by Run.
func (o *Observation) OwnsPod() bool { return podOwnership(o.Pod, o.Run) == ownedByRun }

func (o *Observation) attemptStarted() bool {
	return o.StartObserved || status.StepsStarted(o.Run.Status.Steps)
}

type podOwnershipState int

const (
	noPod podOwnershipState = iota
	ownedByRun
	awaitingDeletion // the pod belongs to another owner and will soon be deleted
	ownedByOther
)

// podOwnership classifies the pod by its controller's UID. The pod of an earlier run with the same
// name counts as awaitingDeletion, because the garbage collector will remove it.
func podOwnership(pod *corev1.Pod, run *crds.TaskRun) podOwnershipState {
	if pod == nil {
		return noPod
	}
	controller := metav1.GetControllerOf(pod)
	switch {
	case controller != nil && controller.UID == run.UID:
		return ownedByRun
	case pod.DeletionTimestamp != nil:
		return awaitingDeletion
	case controller != nil && controller.Kind == crds.KindTaskRun && controller.Name == run.Name:
		return awaitingDeletion
	default:
		return ownedByOther
	}
}

// firstEventCheckDelay is the initial interval between reads of a pending pod's events. The
// interval doubles after each read, because a read scans all of the namespace's events in etcd.
const firstEventCheckDelay = 15 * time.Second

// An EventCheck records the last read of a pod's events.
type EventCheck struct {
	podUID       types.UID
	readAt       time.Time
	warning      string // the pod's latest warning event; empty if there is none
	recheckDelay time.Duration
}

// Next records a new read of the pod's events. For the same pod, it doubles the delay between
// reads.
func (e EventCheck) Next(pod types.UID, now time.Time, warning string) EventCheck {
	if e.podUID != pod {
		return EventCheck{pod, now, warning, firstEventCheckDelay}
	}
	return EventCheck{pod, now, warning, max(firstEventCheckDelay, 2*e.recheckDelay)}
}

func (e EventCheck) isFresh(pod types.UID, now time.Time) bool {
	return e.podUID == pod && e.untilNextCheck(now) > 0
}

func (e EventCheck) untilNextCheck(now time.Time) time.Duration {
	return e.readAt.Add(e.recheckDelay).Sub(now)
}

// WarningFor returns the warning that was last read for a pod.
func (e EventCheck) WarningFor(pod types.UID) string {
	if e.podUID != pod {
		return ""
	}
	return e.warning
}
