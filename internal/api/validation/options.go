package validation

import "millrace/internal/api/defaulting"

// Options holds the cluster settings that affect validation. The zero value is Tekton's defaults.
type Options struct {
	// Alpha allows the supported alpha fields (enable-api-fields: alpha).
	Alpha bool
	// Stable rejects beta fields (enable-api-fields: stable).
	Stable bool
	// Artifacts allows artifact variables and declarations (enable-artifacts).
	Artifacts bool
	// DisableInlineSpec lists the kinds that may not embed a spec: taskrun, pipelinerun, pipeline.
	DisableInlineSpec []string
	// ParamEnum allows enum in param declarations (enable-param-enum).
	ParamEnum bool
	// CEL allows CEL in when expressions (enable-cel-in-whenexpression).
	CEL bool
	// ImmutableLabels rejects changes to the labels that say which pipeline a run belongs to (enable-immutable-labels).
	ImmutableLabels bool
	// MaxMatrix is default-max-matrix-combinations-count. Zero means 256.
	MaxMatrix int
	// ForbiddenEnv lists variables that pod templates may not set (default-forbidden-env).
	ForbiddenEnv []string
	// Resolver reports whether a resolver is installed. Using any other resolver causes a warning.
	// If Resolver is nil, all resolvers count as installed.
	Resolver func(name string) bool
	// CheckResolver, if set, returns an error for a disabled resolver. The error becomes a warning.
	CheckResolver func(name string) error
	// Strict turns "the run will fail" warnings into errors. The reconcilers set it.
	Strict bool
	// Stored is set if an earlier release may have accepted the object's metadata; see [RepeatsStored]. The mistakes that such a
	// release ran with, such as an unknown key under Millrace's prefix, are then only warnings.
	Stored bool
	// IgnoreInvalidAnnotations implies Stored, and accepts all invalid values of Millrace's annotations; see [InFlight].
	IgnoreInvalidAnnotations bool
	// Remote is set for a Task, Pipeline or StepAction that came from a resolver. Validation then accepts three things that admission rejects but that
	// work at run time: an object param without properties, a dotted param name without brackets, and a literal volume name in a StepAction.
	Remote bool
	// Supplied holds "params.NAME" and "workspaces.NAME" for each param and workspace that is passed to a Task or Pipeline from a resolver.
	// That Task or Pipeline may use them without declaring them.
	Supplied map[string]bool
	// Defaults supplies the values of unset fields.
	Defaults defaulting.Defaults
}
