package plan

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/reconcile/resolution"
	"millrace/reconcile/taskrun/internal/pod"
	"millrace/reconcile/taskrun/internal/status"
	"millrace/reconcile/taskrun/internal/taskspec"
	"millrace/reconcile/variables"
)

// An Observation is what one reconcile knows. Nothing else enters a plan but the
// time and the configuration.
type Observation struct {
	// Run is the TaskRun; of one that cannot be decoded, metadata and conditions.
	Run *crds.TaskRun
	// DecodeErr is why Run could not be decoded whole; nil as a rule.
	DecodeErr error
	// Task is the Task of spec.taskRef. It is looked at until status.taskspec.Written is
	// there, and only until then.
	Task *crds.Task
	// TaskLookup is the outcome of resolving spec.taskRef.
	TaskLookup resolution.Outcome
	// StepActions are the StepActions that the steps of the task refer to, by taskspec.ActionKey; they
	// are looked at for as long as Task is.
	StepActions taskspec.Actions
	// LimitRanges are those of the namespace; like Credentials they are looked for when
	// there is no pod yet.
	LimitRanges []corev1.LimitRange
	// Credentials are those that a new pod's steps get.
	Credentials []pod.Credential
	// SecretErr is why the secrets that say so could not be read, for now; nil as a rule.
	SecretErr error
	// Pod is the pod that has the name of the attempt's pod, whoever made it.
	Pod *corev1.Pod
	// PodFromServer is true if the server was asked for it, and not the cache alone: there
	// a pod that has lost its label looks as if it had been deleted.
	PodFromServer bool
	// StartObserved is true if this process has seen the attempt's first step begin.
	StartObserved bool
	// PodUncached is true for a pod that the server has and the cache has not,
	// because its labels were damaged: no event will come of it.
	PodUncached bool
	// Images are the answers to the look-ups that a plan has asked for.
	Images map[string]pod.ImageLookup
	// CreateErr is the server's answer to the creation of the pod, or of a claim that it
	// needs, in this reconcile.
	CreateErr error
	// LostClaim is a claim that was made for the run, or for its pipeline, that a plan had
	// looked for, and that the server has no more; empty as a rule.
	LostClaim string
	// NotBefore is when a pod that was refused in an earlier reconcile may be tried
	// again.
	NotBefore time.Time
	// StoreErr is the server's answer to a write of the run, in this reconcile,
	// that it will never take.
	StoreErr error
	// GroupWait is set while the run has no slot in its concurrency group.
	GroupWait *GroupWait
	// ResultsLog is the log of the pod's collector, once a plan has asked for it.
	ResultsLog []byte
	// ResultsLogErr is why that log could not be read, for good; nil as a rule.
	ResultsLogErr error
	// Events is what events have told when they were last asked what is the matter with the
	// run's pod, which may have been another one; zero before.
	Events EventCheck
	// MayFallBack allows to replace a pod whose image volume cannot be mounted.
	MayFallBack bool
	// ImageVolume selects an image volume instead of an init container for a new pod's entrypoint.
	ImageVolume bool

	Derived
}

// Derived holds what the caller computes with packages that planning must not import.
type Derived struct {
	PodName      string // of the current attempt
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

// attemptStarted tells whether the attempt's first step is known to have begun.
func (o *Observation) attemptStarted() bool {
	return o.StartObserved || status.StepsStarted(o.Run.Status.Steps)
}

type ownership int

const (
	noPod            ownership = iota
	ownedByRun                 // its controller is this very run
	awaitingDeletion           // somebody else's, and about to go: see whose
	ownedByOther
)

// podOwnership goes by the UID: a name says nothing about who made a pod. One that is
// being deleted will leave its name to us, and so will the pod of a deleted run of
// our name, once the garbage collector comes to it.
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
