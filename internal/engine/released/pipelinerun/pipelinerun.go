package pipelinerun

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/types"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/indexer"
	"millrace/internal/engine/features"
	"millrace/internal/engine/features/concurrency"
	"millrace/internal/engine/features/prestart"
	core "millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/resolution"
	"millrace/reconcile"
	"millrace/reconcile/call"
	"millrace/wire"
)

// Parts are the dependencies of a Reconciler. Caches, Client and Gate are required.
type Parts struct {
	Caches   Caches
	Client   Client
	Gate     call.Gate
	Recorder call.Recorder
	Trace    Trace
	// Settings overrides the Config passed to New. It is called once per reconcile. Optional.
	Settings func(*Config)
	// Resolution adds the built-in remote resolvers and verification. Optional.
	Resolution resolution.Hooks
	// Objects enables PVC cleanup, affinity assistants and migration from Tekton. Optional.
	Objects ObjectClient
	// Pins stores each resolved remote Task and Pipeline, so that child runs use the same version.
	// Optional.
	Pins PinClient
	// Reuse enables crds.AnnotationRerunOf and crds.AnnotationReuseKey, together with Objects. Optional.
	Reuse ReuseClient
	// RegistryLacks reports whether a run's workspace repository is known to lack one of these manifests. Optional.
	RegistryLacks func(ctx context.Context, run *crds.PipelineRun, digests []string) bool
	// Groups enforces the limits of concurrency groups. Optional.
	Groups *concurrency.Groups
	// Prestart creates pods early for runs with the annotation crds.AnnotationPrestart. Optional.
	Prestart Prestarter
	// ConcurrentCancels is the number of children that one reconcile may cancel at a time. Default: 1.
	// If it is greater than 1, Client must be safe for concurrent use.
	ConcurrentCancels int
}

// A Prestarter creates the pods of upcoming TaskRuns. *prestart.Manager implements it.
type Prestarter interface {
	Sync(ctx context.Context, run *crds.PipelineRun, upcoming []prestart.Upcoming) (requeue time.Duration, err error)
	HasPods(run types.UID) bool
}

// Reconciler executes PipelineRuns.
type Reconciler core.Reconciler

func (r *Reconciler) core() *core.Reconciler { return (*core.Reconciler)(r) }

// New returns a Reconciler with all optional features. It starts no goroutines.
func New(config Config, parts Parts) *Reconciler {
	return (*Reconciler)(core.New(config, core.Parts{
		API:    core.API{Client: parts.Client, Objects: parts.Objects, Pins: parts.Pins, Reuse: parts.Reuse},
		Caches: parts.Caches, Gate: parts.Gate, Recorder: parts.Recorder, Trace: parts.Trace,
		Settings: parts.Settings, Resolution: parts.Resolution, ConcurrentCancels: parts.ConcurrentCancels,
	}, features.ForPipelineRuns(features.Parts{Groups: parts.Groups, Prestart: parts.Prestart, RegistryLacks: parts.RegistryLacks})))
}

// Reconcile advances one run as far as it can. It is safe for concurrent use with different keys.
// An error means that an API call failed. An invalid run gets a failed condition, not an error.
func (r *Reconciler) Reconcile(ctx context.Context, key types.NamespacedName) (reconcile.Result, error) {
	return r.core().Reconcile(ctx, key)
}

// StepDown forgets what another leader could make untrue. Call it after losing the Lease, when no reconcile is in progress.
func (r *Reconciler) StepDown() { r.core().StepDown() }

// HasUnended reports whether a run has a cached child that has not completed.
func (r *Reconciler) HasUnended(run types.UID) bool { return r.core().HasUnended(run) }

// UnfinishedTaskRuns returns the cached TaskRuns of a PipelineRun that have not completed.
func (r *Reconciler) UnfinishedTaskRuns(run types.UID) []types.NamespacedName {
	return r.core().UnfinishedTaskRuns(run)
}

// HasControls reports whether a run had fail fast or a parallelism limit in its last reconcile.
func (r *Reconciler) HasControls(key types.NamespacedName) bool { return r.core().HasControls(key) }

// ChildSeen records a child's watch event. Like the three methods above, it decodes nothing and is safe for concurrent use.
func (r *Reconciler) ChildSeen(kind string, run *wire.Object) { r.core().ChildSeen(kind, run) }

// NewDeletedChildren returns the DeletedChildren of r.
func NewDeletedChildren(r *Reconciler) DeletedChildren { return core.NewDeletedChildren(r.core()) }

// NewAPIClient takes clients for tekton.dev/v1, tekton.dev/v1beta1 and the core group.
func NewAPIClient(tekton, beta rest.Interface, coreV1 typedcorev1.CoreV1Interface) *APIClient {
	return core.NewAPIClient(tekton, beta, coreV1)
}

// TaskRunsOf indexes the TaskRun cache by parent. The informer must extract the fields in facets.
func TaskRunsOf(cache *indexer.Indexer, facets Facets) Children {
	return core.TaskRunsOf(cache, facets)
}

// CustomRunsOf is like TaskRunsOf, but for CustomRuns.
func CustomRunsOf(cache *indexer.Indexer, facets Facets) Children {
	return core.CustomRunsOf(cache, facets)
}

// PipelineRunsOf is like TaskRunsOf, but for nested PipelineRuns.
func PipelineRunsOf(cache *indexer.Indexer, facets Facets) Children {
	return core.PipelineRunsOf(cache, facets)
}

// TaskRunFacets returns the fields to extract from TaskRuns.
func TaskRunFacets() Facets { return core.TaskRunFacets() }

// CustomRunFacets returns the fields to extract from CustomRuns.
func CustomRunFacets() Facets { return core.TaskRunFacets() }

// InnerFacets returns the fields to extract from nested PipelineRuns.
func InnerFacets() Facets { return core.InnerFacets() }

// RanPipeline reports whether pipeline, once substituted, equals the run's status.pipelineSpec. It
// ignores descriptions, which the status may omit.
func RanPipeline(run *crds.PipelineRun, pipeline *crds.Pipeline) bool {
	return core.RanPipeline(run, pipeline)
}

//nolint:revive // each type is documented where it is defined
type (
	Config          = core.Config
	Caches          = core.Caches
	Head            = core.Head
	Children        = core.Children
	Facets          = core.Facets
	DeletedChildren = core.DeletedChildren
	Client          = core.Client
	ObjectClient    = core.ObjectClient
	PinClient       = core.PinClient
	ReuseClient     = core.ReuseClient
	APIClient       = core.APIClient
	Trace           = core.Trace
	Done            = core.Done

	Plan              = planner.Plan
	Action            = planner.Action
	PatchMetadata     = planner.PatchMetadata
	PatchStatus       = planner.PatchStatus
	CreateTaskRun     = planner.CreateTaskRun
	CreateCustomRun   = planner.CreateCustomRun
	CreatePipelineRun = planner.CreatePipelineRun
	CreateClaim       = planner.CreateClaim
	CreateRequest     = planner.CreateRequest
	CancelChild       = planner.CancelChild
)
