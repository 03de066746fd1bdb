package planner

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/base/notes"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/engine/taskrun/taskspec"
)

// An Observation is what one reconcile has read. Each [State] says which of the embedded groups of fields it has.
type Observation struct {
	Run       *crds.TaskRun // if DecodeErr is set, Run holds only its metadata and conditions
	DecodeErr error
	StoreErr  error // set if the API server rejected an update of the run as invalid or too large

	Definitions
	PodInputs
	PodLookup
	PodDetails
	ForFeatures
}

// Definitions are read while the run has no status.taskSpec.
type Definitions struct {
	Task        *crds.Task // nil for an embedded task
	TaskLookup  resolution.Outcome
	StepActions taskspec.Actions
	Defaults    map[string]string // the annotations that the namespace gives to its TaskRuns
}

// PodInputs are read while the attempt has no pod.
type PodInputs struct {
	LimitRanges  []corev1.LimitRange
	Credentials  []pod.Credential
	SecretErr    error // set if the controller lacks RBAC permission to read the ServiceAccount's Secrets
	Images       map[string]pod.ImageLookup
	ImageVolume  bool      // the pod should get the entrypoint binary from an image volume
	PreviousNode string    // the node that the run's coscheduling group used last
	CreateErr    error     // the error with which the API server rejected a new pod, PVC or ResolutionRequest
	PodAdmitted  bool      // a TryPod has succeeded
	NotBefore    time.Time // the earliest time to retry a rejected pod; if it is set, the other inputs were not read
}

// A PodLookup says what has the attempt's pod name. It is read in every state but Ignored.
type PodLookup struct {
	Pod           *corev1.Pod // it may belong to another owner
	Waiting       *corev1.Pod // a pod for which layout.IsWaiting is true; it is never in Pod, because it runs nothing
	PodFromServer bool        // Pod was read from the API server; a nil Pod then means that it does not exist
	PodUncached   bool        // Pod lacks a label that the cache selects, so it produces no watch events
	DeletedPod    *corev1.Pod // the last state of the attempt's pod, if it was deleted and that state is known
	NodeState     string      // the state of the node of Pod or Waiting, such as "is unreachable"; empty if it is ready
	MayFallBack   bool        // if the image volume fails, the pod may be recreated with an init container
	LostClaim     string      // a PVC of the pod that FindClaim did not find

	// These fields are about crds.StatusPodSubmitted; see submission.go.
	StartRuledOut    bool   // the submitted pod was never created, or was deleted without running a step
	SubmissionUnused bool   // this process wrote the submission, and no pod has been accepted since
	PodsVersion      string // the value for a new submission
}

// PodDetails are read when a plan asks for them.
type PodDetails struct {
	ResultsLog    []byte // the log of the results sidecar; nil until it is read
	ResultsLogErr error  // a permanent error from reading that log
	Events        EventCheck
}

// ForFeatures holds what optional features have observed. It is empty for a plain run.
type ForFeatures struct {
	Notes notes.Set // for the features' own hooks
	Kept  notes.Set // the notes that features have kept from earlier reconciles of the run

	ResolveWhilePending bool              // load the Task although spec.status keeps the run from starting
	WhileResolving      map[string]string // status annotations to store while the run waits for a resolver
}

// Config holds the settings for planning, with the defaults applied.
type Config struct {
	Features            []Feature
	ManagedBy           []string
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

// PodHasOtherOwner reports whether Pod is not the run's, and will not go away by itself.
func (o *Observation) PodHasOtherOwner() bool { return podOwnership(o.Pod, o.Run) == ownedByOther }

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
		return EventCheck{podUID: pod, readAt: now, warning: warning, recheckDelay: firstEventCheckDelay}
	}
	return EventCheck{podUID: pod, readAt: now, warning: warning, recheckDelay: max(firstEventCheckDelay, 2*e.recheckDelay)}
}

// IsFresh reports whether the last read for this pod is recent enough.
func (e EventCheck) IsFresh(pod types.UID, now time.Time) bool {
	return e.podUID == pod && e.UntilNextCheck(now) > 0
}

// UntilNextCheck returns how long the last read stays fresh.
func (e EventCheck) UntilNextCheck(now time.Time) time.Duration {
	return e.readAt.Add(e.recheckDelay).Sub(now)
}

// WarningFor returns the warning that was last read for a pod.
func (e EventCheck) WarningFor(pod types.UID) string {
	if e.podUID != pod {
		return ""
	}
	return e.warning
}

// PodIsLeaving reports whether the attempt must wait because a finalizer still holds a deleted waiting pod.
func (o *Observation) PodIsLeaving() bool {
	if o.Waiting == nil {
		return false
	}
	grace := o.Waiting.DeletionGracePeriodSeconds
	return o.Waiting.DeletionTimestamp != nil && grace != nil && *grace == 0
}
