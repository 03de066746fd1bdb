package taskrun

import (
	"cmp"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/validation"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/engine/taskrun/taskspec"
	"millrace/internal/engine/taskrun/workspace"
)

// Config holds the settings for all runs. Only EntrypointImage is required; defaults match Tekton.
type Config struct {
	// EntrypointImage is an image that nodes can pull, with the entrypoint binary at /entrypoint.
	EntrypointImage string
	// EntrypointPullPolicy is the pull policy of EntrypointImage. Default: IfNotPresent.
	EntrypointPullPolicy corev1.PullPolicy
	// Mode selects how pods get the entrypoint binary. Default: ModeAuto. On clusters without image
	// volumes, set ModeInitContainer, because ModeAuto tries an image volume periodically.
	Mode Mode
	// ManagedBy lists the spec.managedBy values that this controller handles. An unset
	// spec.managedBy counts as crds.ManagedBy. Default: crds.ManagedBy.
	ManagedBy []string
	// DefaultTimeout applies to runs without a timeout. Default: one hour. Negative: no timeout.
	DefaultTimeout time.Duration
	// DefaultServiceAccount applies to runs without a ServiceAccount. Default: "default".
	DefaultServiceAccount string
	// ManagedByLabel is the app.kubernetes.io/managed-by label of pods. Default: tekton-pipelines.
	ManagedByLabel string
	// Release is the pods' pipeline.tekton.dev/release annotation (7 hex digits). Default:
	// "unknown".
	Release string
	// ImagePullBackOffTimeout is how long a run tolerates ImagePullBackOff. Default: zero, which fails it at once.
	ImagePullBackOffTimeout time.Duration
	// CreateContainerErrorTimeout is how long a run tolerates CreateContainerError. Default: zero, which fails it at once.
	CreateContainerErrorTimeout time.Duration
	// ExplainPendingAfter is how long a pod may be pending before the run's status shows the pod's
	// name and why it is pending. Errors are shown at once. Default: 5 s, because the tkn CLI waits
	// only 10 s for the pod's name.
	ExplainPendingAfter time.Duration
	// ResultsFrom selects how results reach the controller. Default: ResultsFromMessages.
	ResultsFrom ResultsFrom
	// MaxResultSize is the byte limit of one result when ResultsFromLogs is used. Default: 4096.
	MaxResultSize int
	// CompressMessages makes a step compress an oversized termination message instead of failing.
	CompressMessages bool
	// DisableCredentials stops the ServiceAccount's Secrets from being mounted into steps.
	DisableCredentials bool
	// KeepPodOnCancel stops the pod of a cancelled or timed-out run instead of deleting it.
	KeepPodOnCancel bool
	// SkipSidecarReadiness starts the first step without waiting for sidecars.
	SkipSidecarReadiness bool
	// NoInjectedSidecars declares that no webhook injects sidecars. The pod of a task without
	// sidecars then does not wait for the tekton.dev/ready annotation.
	NoInjectedSidecars bool
	// NativeSidecars runs sidecars as restartable init containers.
	NativeSidecars bool
	// PodTemplate supplies the fields that a run's pod template omits.
	PodTemplate *crds.PodTemplate
	// ContainerResources sets default resources for containers that specify none. A key is a
	// container name, "prefix-NAME" for names that start with "NAME-", or "default".
	ContainerResources map[string]corev1.ResourceRequirements
	// WorkspaceBinding is the default for required workspaces. Its Name field is ignored.
	WorkspaceBinding *crds.WorkspaceBinding
	// ParamEnum enforces the enum lists of params. Without it, a task with an enum is rejected.
	ParamEnum bool
	// CEL allows CEL in the when expressions of steps.
	CEL bool
	// Alpha allows debug breakpoints (enable-api-fields: alpha).
	Alpha bool
	// Stable rejects beta fields (enable-api-fields: stable).
	Stable bool
	// Artifacts enables artifact variables and status (enable-artifacts).
	Artifacts bool
	// DisableInlineSpec lists the kinds that may not embed a spec (disable-inline-spec).
	DisableInlineSpec []string
	// RequireKnownHosts fails runs whose ServiceAccount has an SSH Secret without known_hosts.
	RequireKnownHosts bool
	// RequireSPIRE fails every run before it gets a pod, because SPIRE is not supported.
	RequireSPIRE bool
	// SetSecurityContext keeps the controller's own containers non-root even if the pod runs as root.
	SetSecurityContext bool
	// OpenShift adapts the controller's own containers to OpenShift's pipelines SCC. It also turns ModeAuto into ModeInitContainer.
	OpenShift bool
	// ReserveLargestStep makes a pod request the CPU and memory of its largest step. crds.AnnotationReserveLargestStep on a run overrides it.
	ReserveLargestStep bool
	// MaskSecrets makes the steps' logs show *** in place of their secrets. If it is nil, that applies to the
	// tasks that have a secret. crds.AnnotationMaskSecrets on a run overrides it.
	MaskSecrets *bool
	// RequireMaskSecrets lists the namespaces in which no annotation turns masking off. A name can have the wildcard "*".
	RequireMaskSecrets []string
	// CacheRepository is the OCI repository for the caches of runs that name none.
	CacheRepository string
	// RegistryCertificates holds the private CAs, as PEM, that pods trust when they pull or push workspace files in an OCI registry.
	RegistryCertificates string
	// WorkspacePlainHTTP is the setting workspace-plain-http: the hosts that pods may reach without TLS to transfer workspace files. Default: "none".
	WorkspacePlainHTTP string
	// SurfacePodEvents makes the condition of a pending run quote its pod's warning Event in Tekton's format (surface-pod-events).
	SurfacePodEvents bool
	// Resolver reports whether a resolver is external. An external resolver is called through a
	// ResolutionRequest, and overrides a built-in one of the same name. Default: none.
	Resolver func(name string) bool
	// DefaultResolver applies to references without a name or a resolver (default-resolver-type).
	DefaultResolver string
	// ResolutionTimeout limits the resolution of one reference. Default: one minute.
	ResolutionTimeout time.Duration
	// hasRemoteResolvers is true if the built-in git, bundles, http and hub resolvers are enabled.
	hasRemoteResolvers bool
	// Namespace restricts Task references to one namespace. Default: all namespaces.
	Namespace string
	// ForbiddenEnv lists the environment variables that a pod template may not set.
	ForbiddenEnv []string
	// Provenance is copied into the status of each run when it starts.
	Provenance *crds.Provenance
	// OmitRefSource keeps the source of a resolved definition out of status.provenance.
	OmitRefSource bool
	// OmitDescriptions strips the descriptions of a task from status.taskSpec.
	OmitDescriptions bool
}

// Mode selects how the entrypoint binary gets into a run's pod.
type Mode string

const (
	// ModeAuto uses ModeImageVolume, and falls back to ModeInitContainer where that fails.
	ModeAuto Mode = "auto"
	// ModeImageVolume mounts the entrypoint's image (KEP-4639), so no init container is needed.
	ModeImageVolume Mode = "image-volume"
	// ModeInitContainer copies the entrypoint in an init container. It works on any cluster.
	ModeInitContainer Mode = "init-container"
)

// ResultsFrom selects how results travel from the steps to the controller.
type ResultsFrom string

const (
	// ResultsFromMessages uses termination messages, which hold 4 KiB per step and 12 KiB per pod.
	ResultsFromMessages ResultsFrom = "termination-message"
	// ResultsFromLogs uses the log of a sidecar that prints the results; see Config.MaxResultSize.
	ResultsFromLogs ResultsFrom = "sidecar-logs"
)

func (r *Reconciler) currentConfig(namespace string) Config {
	c := r.config
	c.hasRemoteResolvers = r.parts.Resolution.Fetch != nil
	if r.parts.Settings != nil {
		r.parts.Settings(namespace, &c)
	}
	// On OpenShift, use an image volume only if the operator chose that mode. The pipelines SCC forbids image volumes,
	// so the pod might get the restricted-v2 SCC instead, and run as another user.
	if c.OpenShift && c.Mode != ModeImageVolume {
		c.Mode = ModeInitContainer
	}
	return c
}

// plannerConfig converts c to the planner's Config, with the defaults applied.
func (c Config) plannerConfig(workspaces workspace.Config) planner.Config {
	defaults := defaulting.Defaults{ManagedBy: c.ManagedByLabel, Timeout: c.DefaultTimeout}
	return planner.Config{
		ManagedBy: c.ManagedBy,
		Task: taskspec.Config{
			Validation: c.validationOptions(), Artifacts: c.Artifacts, Namespace: c.Namespace,
			Workspaces: workspaces, ResolverEnabled: c.resolverEnabled, KeepDescriptions: !c.OmitDescriptions,
		},
		Pod: pod.Config{
			EntrypointImage: c.EntrypointImage, EntrypointPullPolicy: cmp.Or(c.EntrypointPullPolicy, corev1.PullIfNotPresent),
			DefaultServiceAccount: c.DefaultServiceAccount, ManagedByLabel: defaults.Manager(), Release: c.Release,
			PodTemplate: c.PodTemplate, ContainerResources: c.ContainerResources, ForbiddenEnv: c.ForbiddenEnv, Workspaces: workspaces,
			ResultsFromLogs: c.ResultsFrom == ResultsFromLogs, CompressMessages: c.CompressMessages,
			Artifacts: c.Artifacts, MaxResultSize: cmp.Or(c.MaxResultSize, 4096),
			SkipSidecarReadiness: c.SkipSidecarReadiness, NoInjectedSidecars: c.NoInjectedSidecars,
			NativeSidecars:     c.NativeSidecars,
			DisableCredentials: c.DisableCredentials, RequireKnownHosts: c.RequireKnownHosts,
			RequireSPIRE: c.RequireSPIRE, SetSecurityContext: c.SetSecurityContext, ReserveLargestStep: c.ReserveLargestStep, MaskSecrets: c.MaskSecrets,
			RegistryCertificates: c.RegistryCertificates, WorkspacePlainHTTP: c.WorkspacePlainHTTP, OpenShift: c.OpenShift,
			RequireMaskSecrets: c.RequireMaskSecrets,
		},
		GracePeriods:        status.GracePeriods{ImagePull: c.ImagePullBackOffTimeout, CreateContainer: c.CreateContainerErrorTimeout},
		DefaultTimeout:      defaults.RunTimeout(),
		ExplainPendingAfter: cmp.Or(c.ExplainPendingAfter, 5*time.Second),
		SurfacePodEvents:    c.SurfacePodEvents,
		KeepPodOnCancel:     c.KeepPodOnCancel,
		Provenance:          c.Provenance,
		OmitRefSource:       c.OmitRefSource,
	}
}

func (c Config) validationOptions() validation.Options {
	return validation.Options{
		ParamEnum: c.ParamEnum, CEL: c.CEL, Alpha: c.Alpha, Stable: c.Stable, Artifacts: c.Artifacts, DisableInlineSpec: c.DisableInlineSpec,
	}
}

// resolverEnabled reports whether the named remote or external resolver can be used.
func (c Config) resolverEnabled(resolver string) bool {
	if c.hasRemoteResolvers && resolution.IsRemote(resolver) {
		return true
	}
	return c.Resolver != nil && c.Resolver(resolver)
}
