package pipelinerun

import (
	"cmp"
	"time"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/validation"
	"millrace/internal/engine/pipelinerun/check"
	"millrace/internal/engine/pipelinerun/children"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/placement"
	"millrace/internal/engine/resolution"
)

// Config holds the administrator's settings. Its zero value is Tekton's default configuration.
type Config struct {
	// ManagedBy lists the values of spec.managedBy to reconcile. Default: crds.ManagedBy.
	ManagedBy []string
	// ManagedByLabel is the default app.kubernetes.io/managed-by of TaskRuns. Default: tekton-pipelines.
	ManagedByLabel string
	// Release sets the annotation pipeline.tekton.dev/release on TaskRuns. Default: none.
	Release string

	// DefaultTimeout applies to runs and children without a timeout. Default: one hour; negative: none.
	DefaultTimeout time.Duration
	// MaxMatrix limits the number of matrix combinations of one task. Default: 256.
	MaxMatrix int

	ParamEnum         bool     // Tekton's feature flag enable-param-enum
	Alpha             bool     // set for enable-api-fields: alpha, which allows nested pipelines
	CEL               bool     // Tekton's feature flag enable-cel-in-whenexpression
	Stable            bool     // set for enable-api-fields: stable, which rejects beta fields
	Artifacts         bool     // Tekton's feature flag enable-artifacts
	DisableInlineSpec []string // disable-inline-spec: the kinds that may not embed a spec

	// Resolver reports whether the named resolver is external. An external resolver is called
	// through a ResolutionRequest, even if a built-in resolver has the same name. Default: none.
	Resolver func(name string) bool
	// DefaultResolver (default-resolver-type) resolves references that have no name or resolver.
	DefaultResolver string
	// ResolutionTimeout limits the resolution of one reference. Default: one minute.
	ResolutionTimeout time.Duration
	// Namespace, if set, is the only namespace in which a run may refer to Pipelines.
	Namespace string

	// Provenance is copied into the status of every run that starts. Default: none.
	Provenance *crds.Provenance
	// OmitRefSource keeps the source of a resolved definition out of status.provenance.
	OmitRefSource bool
	// OmitDescriptions strips the descriptions of a pipeline from status.pipelineSpec and from child runs.
	OmitDescriptions bool

	// PodTemplate is default-pod-template. Its volumes count when the reconciler decides whether to reuse a task.
	PodTemplate *crds.PodTemplate

	// Coschedule places the pods of a run. Default: pods that share a PVC share a node.
	Coschedule placement.Config

	hasRemoteResolvers bool // Parts.Resolution.Fetch is set
	sharesDefinitions  bool // Parts.Resolution.SharedPins is set
}

func (c *Config) canResolve(resolver string) bool {
	isBuiltIn := resolver == crds.ResolverCluster || c.hasRemoteResolvers && resolution.IsRemote(resolver)
	return isBuiltIn || c.Resolver != nil && c.Resolver(resolver)
}

func (c *Config) validationOptions() validation.Options {
	return validation.Options{
		Strict: true, Alpha: c.Alpha, ParamEnum: c.ParamEnum, CEL: c.CEL, MaxMatrix: c.MaxMatrix,
		Stable: c.Stable, Artifacts: c.Artifacts, DisableInlineSpec: c.DisableInlineSpec,
		Defaults: defaulting.Defaults{Timeout: c.DefaultTimeout, Resolver: c.DefaultResolver},
	}
}

// plannerConfig converts c to the planner's configuration and fills in the defaults.
func (c *Config) plannerConfig() *planner.Config {
	timeout := defaulting.Defaults{Timeout: c.DefaultTimeout}.RunTimeout()
	return &planner.Config{
		ManagedBy: c.ManagedBy, Namespace: c.Namespace, DefaultTimeout: timeout, MaxMatrix: cmp.Or(c.MaxMatrix, 256), KeepDescriptions: !c.OmitDescriptions,
		Provenance: c.Provenance, OmitRefSource: c.OmitRefSource, SharesDefinitions: c.sharesDefinitions,
		Check:    check.Options{Rules: c.validationOptions(), CanResolve: c.canResolve},
		Children: children.Config{ManagedByLabel: c.ManagedByLabel, Release: c.Release, DefaultTimeout: timeout, Placement: c.Coschedule},
	}
}
