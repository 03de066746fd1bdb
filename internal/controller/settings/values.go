package settings

import (
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/placement"
	"millrace/internal/engine/taskrun"
	"millrace/internal/network/plainhttp"
	"millrace/internal/remote/trust"
	"millrace/transform"
)

// Values is an immutable snapshot of all parsed settings.
type Values struct {
	// Set by the feature-flags ConfigMap.
	APIFields          APIFields
	Coschedule         string
	ResultsFrom        taskrun.ResultsFrom
	MaxResultSize      int
	CompressMessages   bool
	KeepPodOnCancel    bool
	AwaitSidecars      bool
	InjectedSidecars   bool
	NativeSidecars     bool
	DisableCredentials bool
	ParamEnum          bool
	CEL                bool
	ProvenanceInStatus bool
	KeepDescriptions   bool
	Artifacts          bool
	DisableInlineSpec  []string
	RequireKnownHosts  bool
	SetSecurityContext bool
	ForbidRoot         bool // set-security-context is true, and not by default
	WaitBackoff        bool
	ReadOnlyRoot       bool
	Nonfalsifiability  string
	NoMatchPolicy      trust.NoMatchPolicy
	CacheTransforms    bool
	SurfacePodEvents   bool
	ImmutableLabels    bool
	ReserveLargestStep bool
	MaskSecrets        *bool
	RequireMaskSecrets []string
	PerNamespace       bool
	NonOverridable     string // as the operator wrote it, which is what provenance records

	// Set by the config-defaults ConfigMap.
	DefaultTimeout              time.Duration // negative disables the timeout
	DefaultServiceAccount       string
	ManagedByLabel              string
	MaxMatrix                   int
	DefaultResolver             string
	ResolutionTimeout           time.Duration
	ImagePullBackOffTimeout     time.Duration
	CreateContainerErrorTimeout time.Duration
	ForbiddenEnv                []string
	PodTemplate                 *crds.PodTemplate
	AssistantTemplate           *placement.Template
	ContainerResources          map[string]corev1.ResourceRequirements
	WorkspaceBinding            *crds.WorkspaceBinding
	WorkspaceRepository         string
	WorkspacePlainHTTP          plainhttp.Policy

	Metrics Metrics
	Events  Events
}

// APIFields is the stability level of the Tekton API fields that runs may use.
type APIFields string

// The values of enable-api-fields. Each allows the fields of the one before it.
const (
	Stable APIFields = "stable"
	Beta   APIFields = "beta"
	Alpha  APIFields = "alpha"
)

// TaskRuns copies the settings into the TaskRun reconciler's configuration.
func (v *Values) TaskRuns(c *taskrun.Config) {
	c.ResolutionTimeout, c.DefaultResolver = v.ResolutionTimeout, v.DefaultResolver
	c.ResultsFrom = v.ResultsFrom
	c.MaxResultSize = v.MaxResultSize
	c.CompressMessages = v.CompressMessages
	c.KeepPodOnCancel = v.KeepPodOnCancel
	c.SkipSidecarReadiness = !v.AwaitSidecars
	c.NoInjectedSidecars = !v.InjectedSidecars
	c.NativeSidecars = v.NativeSidecars
	c.DisableCredentials = v.DisableCredentials
	c.RequireKnownHosts = v.RequireKnownHosts
	c.RequireSPIRE = v.Nonfalsifiability == "spire"
	c.SetSecurityContext = v.ForbidRoot
	c.SurfacePodEvents = v.SurfacePodEvents
	c.ReserveLargestStep = v.ReserveLargestStep
	c.MaskSecrets, c.RequireMaskSecrets = v.MaskSecrets, v.RequireMaskSecrets
	c.Alpha = v.APIFields == Alpha
	c.ParamEnum = v.ParamEnum
	c.CEL = v.CEL
	c.Stable = v.APIFields == Stable
	c.Artifacts = v.Artifacts
	c.DisableInlineSpec = v.DisableInlineSpec
	c.Provenance, c.OmitRefSource = v.provenance(), !v.ProvenanceInStatus
	c.OmitDescriptions = !v.KeepDescriptions
	c.DefaultTimeout = v.DefaultTimeout
	c.DefaultServiceAccount = v.DefaultServiceAccount
	c.ManagedByLabel = v.ManagedByLabel
	c.ImagePullBackOffTimeout = v.ImagePullBackOffTimeout
	c.CreateContainerErrorTimeout = v.CreateContainerErrorTimeout
	c.ForbiddenEnv = v.ForbiddenEnv
	c.PodTemplate = v.PodTemplate
	c.ContainerResources = v.ContainerResources
	c.CacheRepository = v.WorkspaceRepository
	c.WorkspaceBinding = v.WorkspaceBinding
	c.WorkspacePlainHTTP = v.WorkspacePlainHTTP.String()
}

// PipelineRuns copies the settings into the PipelineRun reconciler's configuration.
func (v *Values) PipelineRuns(c *pipelinerun.Config) {
	c.ResolutionTimeout, c.DefaultResolver = v.ResolutionTimeout, v.DefaultResolver
	c.Alpha = v.APIFields == Alpha
	c.ParamEnum = v.ParamEnum
	c.CEL = v.CEL
	c.Stable = v.APIFields == Stable
	c.Artifacts = v.Artifacts
	c.DisableInlineSpec = v.DisableInlineSpec
	c.Provenance, c.OmitRefSource = v.provenance(), !v.ProvenanceInStatus
	c.OmitDescriptions = !v.KeepDescriptions
	c.DefaultTimeout = v.DefaultTimeout
	c.Coschedule.Mode, c.Coschedule.Template = v.Coschedule, v.AssistantTemplate
	c.Coschedule.NonRoot = v.ForbidRoot
	c.MaxMatrix = v.MaxMatrix
	c.ManagedByLabel = v.ManagedByLabel
	c.PodTemplate = v.PodTemplate
}

// Transform returns the transform that strips fields from objects before they are cached.
func (v *Values) Transform() transform.Func {
	if v.CacheTransforms {
		return transform.Default()
	}
	return transform.Chain()
}

// provenance returns the feature flags to record in a run's status.provenance, or nil if that is
// disabled. As in Tekton, flags that are off are omitted.
func (v *Values) provenance() *crds.Provenance {
	if !v.ProvenanceInStatus {
		return nil
	}
	flags := map[string]any{
		"awaitSidecarReadiness":               v.AwaitSidecars,
		"coschedule":                          v.Coschedule,
		"disableCredsInit":                    v.DisableCredentials,
		"enableAPIFields":                     string(v.APIFields),
		"enableCELInWhenExpression":           v.CEL,
		"enableKeepPodOnCancel":               v.KeepPodOnCancel,
		"enableKubernetesSidecar":             v.NativeSidecars,
		"enableParamEnum":                     v.ParamEnum,
		"enableProvenanceInStatus":            true,
		"enableSurfacePodEvents":              v.SurfacePodEvents,
		"enableTerminationMessageCompression": v.CompressMessages,
		"enableWaitExponentialBackoff":        v.WaitBackoff,
		"keepStatusSpecDescriptions":          v.KeepDescriptions,
		"maxResultSize":                       v.MaxResultSize,
		"resultExtractionMethod":              string(v.ResultsFrom),
		"runningInEnvWithInjectedSidecars":    v.InjectedSidecars,

		"disableInlineSpec":                        formatList(v.DisableInlineSpec),
		"enableArtifacts":                          v.Artifacts,
		"enforceNonfalsifiability":                 v.Nonfalsifiability,
		"nonOverridableFields":                     v.NonOverridable,
		"perNamespaceConfiguration":                v.PerNamespace,
		"requireGitSSHSecretKnownHosts":            v.RequireKnownHosts,
		"sendCloudEventsForRuns":                   v.Events.CustomRuns,
		"setSecurityContext":                       v.SetSecurityContext,
		"setSecurityContextReadOnlyRootFilesystem": v.ReadOnlyRoot,
		"verificationNoMatchPolicy":                string(v.NoMatchPolicy),
	}
	maps.DeleteFunc(flags, func(_ string, value any) bool {
		on, isBool := value.(bool)
		return isBool && !on || value == ""
	})
	return &crds.Provenance{FeatureFlags: flags}
}
