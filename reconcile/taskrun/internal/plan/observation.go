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
	Run       *crds.TaskRun // only metadata and conditions if DecodeErr is set
	DecodeErr error
	GroupWait *GroupWait // set while the run has no slot in its concurrency group

	// These fields are read only until the run has status.taskSpec.
	Task        *crds.Task // nil for an embedded task
	TaskLookup  resolution.Outcome
	StepActions taskspec.Actions

	// These fields are read only while the attempt has no pod.
	LimitRanges []corev1.LimitRange
	Credentials []pod.Credential
	SecretErr   error     // the controller may not read the ServiceAccount's Secrets
	NotBefore   time.Time // earliest retry of a rejected pod creation

	Pod           *corev1.Pod // the pod with the attempt's pod name, whichever owner it has
	PodFromServer bool        // Pod, or its absence, was read from the API server
	PodUncached   bool        // Pod lost its label, so it produces no watch events
	StartObserved bool        // this process saw the attempt's first step start
	ImageVolume   bool        // a new pod mounts the entrypoint's image
	MayFallBack   bool        // a pod whose image volume fails may be replaced

	// These fields hold the responses to the actions and reads of earlier plans.
	Images        map[string]pod.ImageLookup
	CreateErr     error  // rejection of a pod, PVC or ResolutionRequest
	StoreErr      error  // permanent rejection of a write to the run
	LostClaim     string // a PVC that FindClaim did not find
	ResultsLog    []byte // the collector's log; nil until it is read
	ResultsLogErr error  // permanent failure to read that log
	Events        EventCheck

	Derived
}

// Derived holds what the caller computes with packages that planning must not import.
type Derived struct {
	OtherManager string // the controller that manages the run; empty for this controller
	PodBlocked   bool   // Pod cannot join the node of its coscheduled peers

	CreateErrRetriable bool // time or an administrator may resolve CreateErr
	WebhookUnavailable bool // CreateErr came from an unreachable admission webhook

	// ArrivalAnnotations keep the run's place in its concurrency group while a resolver runs.
	ArrivalAnnotations map[string]string
	// JoinGroup returns the metadata that adds a run to its concurrency group, or nil maps.
	JoinGroup func(run *crds.TaskRun, vars func() variables.Set) (labels, annotations map[string]string, err error)
}

// GroupWait explains why a run has no slot in its concurrency group.
type GroupWait struct {
	Message string        // for the condition; empty if a slot may be free
	Retry   time.Duration // zero if the group will enqueue the run
}

// Config holds the settings for planning, with the defaults applied.
type Config struct {
	Task                taskspec.Config
	Pod                 pod.Config
	GracePeriods        status.GracePeriods
	DefaultTimeout      time.Duration // zero for none
	ExplainPendingAfter time.Duration
	KeepPodOnCancel     bool
	Provenance          *crds.Provenance
	OmitRefSource       bool
}

// OwnsPod reports whether Pod is controlled by Run.
func (o *Observation) OwnsPod() bool { return podOwnership(o.Pod, o.Run) == ownedByRun }

func (o *Observation) attemptStarted() bool {
	return o.StartObserved || status.StepsStarted(o.Run.Status.Steps)
}

type ownership int

const (
	noPod ownership = iota
	ownedByRun
	awaitingDeletion // another owner's pod that will soon release the name
	ownedByOther
)

// podOwnership compares UIDs, because a name does not identify an owner. The pod of a deleted run
// with the same name counts as awaitingDeletion, because the garbage collector will remove it.
func podOwnership(pod *corev1.Pod, run *crds.TaskRun) ownership {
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

// firstEventCheckDelay is the time between the first two reads of a silent pod's events. It
// doubles after each read, because the API server scans the namespace's events in etcd.
const firstEventCheckDelay = 15 * time.Second

// An EventCheck records the last read of a pod's events.
type EventCheck struct {
	pod     types.UID
	readAt  time.Time
	warning string // the last warning; empty if there is none
	delay   time.Duration
}

// Next records a new read, and doubles the delay if the pod is the same.
func (e EventCheck) Next(pod types.UID, now time.Time, warning string) EventCheck {
	if e.pod != pod {
		return EventCheck{pod, now, warning, firstEventCheckDelay}
	}
	return EventCheck{pod, now, warning, max(firstEventCheckDelay, 2*e.delay)}
}

func (e EventCheck) isFresh(pod types.UID, now time.Time) bool {
	return e.pod == pod && e.remaining(now) > 0
}

func (e EventCheck) remaining(now time.Time) time.Duration {
	return e.readAt.Add(e.delay).Sub(now)
}

func (e EventCheck) warningFor(pod types.UID) string {
	if e.pod != pod {
		return ""
	}
	return e.warning
}
