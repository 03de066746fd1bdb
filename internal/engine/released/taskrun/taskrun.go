package taskrun

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/base/imageconfig"
	"millrace/internal/engine/features"
	"millrace/internal/engine/features/concurrency"
	"millrace/internal/engine/resolution"
	core "millrace/internal/engine/taskrun"
	"millrace/internal/engine/taskrun/layout"
	"millrace/internal/engine/taskrun/plan"
	"millrace/internal/network/imagelookup"
	"millrace/reconcile"
	"millrace/reconcile/call"
)

// PodSelector is the label selector for TaskRun pods. The pod cache needs no other pods.
const PodSelector = layout.LabelTaskRun

// Parts are the dependencies of a Reconciler. Recorder, Trace and Settings are optional.
type Parts struct {
	Caches   Caches
	Client   Client
	Gate     call.Gate
	Images   Images
	Recorder call.Recorder
	Trace    Trace
	// Settings applies the current settings to a copy of the Config, once per reconcile.
	Settings func(*Config)
	// Resolution adds the built-in remote resolvers and verification. Optional.
	Resolution resolution.Hooks
	// Groups enforces the limits of concurrency groups. Optional.
	Groups *concurrency.Groups
	// SidecarPolicyInstalled reports whether crds.PolicySidecars is in effect. Only then is a pod
	// without sidecars created as ready. Optional.
	SidecarPolicyInstalled func() bool
	// CountCaches receives crds.StatusCaches of each run that completes. Optional.
	CountCaches func(reports string)
}

// Reconciler executes TaskRuns.
type Reconciler core.Reconciler

func (r *Reconciler) core() *core.Reconciler { return (*core.Reconciler)(r) }

// New returns a Reconciler with all optional features. It starts no goroutines.
func New(config Config, parts Parts) *Reconciler {
	return (*Reconciler)(core.New(config, core.Parts{
		Caches: parts.Caches, Client: parts.Client, Gate: parts.Gate, Images: parts.Images, Recorder: parts.Recorder, Trace: parts.Trace,
		Settings: parts.Settings, Resolution: parts.Resolution, SidecarPolicyInstalled: parts.SidecarPolicyInstalled,
	}, features.ForTaskRuns(features.Parts{Groups: parts.Groups, CountCaches: parts.CountCaches})))
}

// Reconcile advances one run as far as possible. It is safe for concurrent use with different keys.
// An error means that an API call failed and the key should be retried; an invalid run is reported
// in the run's condition instead.
func (r *Reconciler) Reconcile(ctx context.Context, key types.NamespacedName) (reconcile.Result, error) {
	return r.core().Reconcile(ctx, key)
}

// PodGone records whether a deleted pod had started. Call it before enqueueing the run, even on a
// standby replica. known is true if the pod's run is cached. It is safe for concurrent use.
func (r *Reconciler) PodGone(pod *corev1.Pod, known bool) { r.core().PodGone(pod, known) }

// Forget frees the in-memory state of a completed or deleted run. Standby replicas must call it
// too. A reconcile of the run that is in progress then starts no pod. Forget is safe for concurrent use.
func (r *Reconciler) Forget(key types.NamespacedName, uid types.UID) { r.core().Forget(key, uid) }

// RunEnded frees the in-memory state of every run with this name. Prefer [Reconciler.Forget], which
// leaves the state of a recreated run intact.
func (r *Reconciler) RunEnded(key types.NamespacedName) { r.core().RunEnded(key) }

// StepDown forgets what another leader could make untrue. Call it after losing the Lease, when no reconcile is in progress.
func (r *Reconciler) StepDown() { r.core().StepDown() }

// WaitingPod builds the pod that waits for run, a TaskRun that does not exist yet and has
// variables.Pending in place of each unknown value. The pod has no owner. WaitingPod returns nil if
// the task cannot be prestarted. It resolves the Task as the real run will. To pass on the PipelineRun's
// crds.PrestartSharedFiles, set crds.AnnotationPrestart on run.
//
// WaitingPod writes nothing, but may read Secrets and images. It is safe for concurrent use.
func (r *Reconciler) WaitingPod(ctx context.Context, run *crds.TaskRun) (*corev1.Pod, error) {
	return features.WaitingPod(ctx, r.core(), run)
}

// NewAPIClient returns an APIClient for tekton.dev/v1 and the core group. coreV1 may use protobuf.
func NewAPIClient(tekton rest.Interface, coreV1 typedcorev1.CoreV1Interface) *APIClient {
	return core.NewAPIClient(tekton, coreV1)
}

// NewRegistry returns a Registry, which implements Images, or an error if the mirror URL is invalid.
func NewRegistry(config RegistryConfig) (*Registry, error) { return imagelookup.NewRegistry(config) }

// ErrNoImage means that an image name is invalid, or that the image is missing or inaccessible.
var ErrNoImage = imageconfig.ErrNoImage

//nolint:revive // each type is documented where it is defined
type (
	Config         = core.Config
	Mode           = core.Mode
	ResultsFrom    = core.ResultsFrom
	Caches         = core.Caches
	Head           = core.Head
	Images         = core.Images
	Image          = imageconfig.Image
	Registry       = imagelookup.Registry
	RegistryConfig = imagelookup.RegistryConfig
	Client         = core.Client
	ReadyMarker    = core.ReadyMarker
	Adopter        = core.Adopter
	VolumeClient   = core.VolumeClient
	CacheClient    = core.CacheClient
	APIClient      = core.APIClient
	Trace          = core.Trace
	Done           = core.Done

	Plan          = plan.Plan
	Action        = plan.Action
	PatchMetadata = plan.PatchMetadata
	PatchStatus   = plan.PatchStatus
	CreatePod     = plan.CreatePod
	CreateClaim   = plan.CreateClaim
	FindClaim     = plan.FindClaim
	CreateRequest = plan.CreateRequest
	DeletePod     = plan.DeletePod
	StopPod       = plan.StopPod
	MarkPodReady  = plan.MarkPodReady
	FallBack      = plan.FallBack
)

// The values of Mode and ResultsFrom.
const (
	ModeAuto            = core.ModeAuto
	ModeImageVolume     = core.ModeImageVolume
	ModeInitContainer   = core.ModeInitContainer
	ResultsFromMessages = core.ResultsFromMessages
	ResultsFromLogs     = core.ResultsFromLogs
)
