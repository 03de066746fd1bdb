package pipelinerun

import (
	"slices"
	"time"

	"millrace/crds"
	"millrace/crds/defaulting"
	"millrace/reconcile/coschedule"
	"millrace/reconcile/resolution"
)

// Config is what an administrator decides about all runs. Its zero value is Tekton's
// default configuration.
type Config struct {
	// ManagedBy are the values of spec.managedBy that make a run ours; a run without
	// one is ours if crds.ManagedBy is among them. Default: crds.ManagedBy.
	ManagedBy []string
	// ManagedByLabel is app.kubernetes.io/managed-by for TaskRuns that inherit no such
	// label. Default: tekton-pipelines.
	ManagedByLabel string
	// Release is the annotation pipeline.tekton.dev/release of child TaskRuns. Default: none.
	Release string
	// DefaultTimeout is for runs that name none, and what a TaskRun gets that names
	// none. Default: one hour; negative: none.
	DefaultTimeout time.Duration
	// MaxMatrix is how many runs one task may fan out to. Default: 256.
	MaxMatrix int
	// ParamEnum has runs held to the enum lists of parameters. Default: a pipeline that
	// has one is refused.
	ParamEnum bool
	// Alpha allows pipelines to be tasks of others, as Tekton's feature flag
	// enable-api-fields: alpha does. Default: a pipeline that has one is refused.
	Alpha bool
	// CEL allows conditions of tasks in CEL. Default: a pipeline that has one is refused.
	CEL bool
	// Stable rejects beta fields: enable-api-fields: stable.
	Stable bool
	// Artifacts enables artifact variables and status: enable-artifacts.
	Artifacts bool
	// DisableInlineSpec lists the kinds that may not embed a spec: disable-inline-spec.
	DisableInlineSpec []string
	// Resolver selects the external resolvers, which are called through a
	// ResolutionRequest even if one of that name is built in. Default: none.
	Resolver func(name string) bool
	// DefaultResolver is for references without a name or a resolver: default-resolver-type.
	DefaultResolver string
	// ResolutionTimeout limits the resolution of one reference. Default: one minute.
	ResolutionTimeout time.Duration
	// canFetch is set if Parts.Resolution has the built-in remote resolvers.
	canFetch bool
	// Namespace is the only one whose Pipelines runs may be made of. Default: all are.
	Namespace string
	// Provenance goes into the status of every run that starts. Default: nothing.
	Provenance *crds.Provenance
	// OmitRefSource keeps the source of a resolved definition out of status.provenance.
	OmitRefSource bool
	// Coschedule places the pods of a run. Default: pods that share a PVC share a node.
	Coschedule coschedule.Config
	// hasObjects is set if Parts.Objects is.
	hasObjects bool
	// canPin is set if Parts.Pins is.
	canPin bool
}

func (c Config) maxMatrix() int {
	if c.MaxMatrix == 0 {
		return 256
	}
	return c.MaxMatrix
}

// defaultTimeout is 0 for ever.
func (c Config) defaultTimeout() time.Duration {
	return defaulting.Defaults{Timeout: c.DefaultTimeout}.RunTimeout()
}

func (c Config) mayResolve(resolver string) bool { return c.external(resolver) || c.builtin(resolver) }

func (c Config) external(resolver string) bool { return c.Resolver != nil && c.Resolver(resolver) }

func (c Config) builtin(resolver string) bool {
	return resolver == resolution.ClusterResolver || c.canFetch && resolution.IsRemote(resolver) && !c.external(resolver)
}

// manager is who executes the run.
func manager(run *crds.PipelineRun) string {
	if run.Spec.ManagedBy == nil || *run.Spec.ManagedBy == "" {
		return crds.ManagedBy
	}
	return *run.Spec.ManagedBy
}

// ours tells whether the run is for this controller.
func (c Config) ours(run *crds.PipelineRun) bool {
	by := manager(run)
	if len(c.ManagedBy) == 0 {
		return by == crds.ManagedBy
	}
	return slices.Contains(c.ManagedBy, by)
}
