package taskrun

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/crds/defaulting"
	"millrace/crds/validation"
	"millrace/reconcile/coschedule"
	"millrace/reconcile/resolution"
	"millrace/reconcile/taskrun/internal/plan"
	"millrace/reconcile/taskrun/internal/pod"
	"millrace/reconcile/taskrun/internal/status"
	"millrace/reconcile/taskrun/internal/taskspec"
	"millrace/reconcile/taskrun/internal/workspace"
)

// Config is what an administrator decides about all runs. Its zero value needs
// an EntrypointImage and is otherwise Tekton's default configuration.
type Config struct {
	// EntrypointImage has the entrypoint program at /entrypoint, and is named as
	// nodes can pull it. There is no default.
	EntrypointImage string
	// EntrypointPullPolicy is for that image. Default: IfNotPresent.
	EntrypointPullPolicy corev1.PullPolicy
	// Mode says how the entrypoint gets into pods. Default: ModeAuto. On servers
	// that are known to have no image volumes, ModeInitContainer saves a failed
	// request now and then.
	Mode Mode
	// ManagedBy are the values of spec.managedBy that make a run ours; a run
	// without one is ours if crds.ManagedBy is among them. Default: crds.ManagedBy.
	ManagedBy []string
	// DefaultTimeout is for runs that name none. Default: one hour; negative: none.
	DefaultTimeout time.Duration
	// DefaultServiceAccount is for pods of runs that name none. Default: what the
	// API server takes, which is "default".
	DefaultServiceAccount string
	// ManagedByLabel is the value of app.kubernetes.io/managed-by on pods.
	// Default: tekton-pipelines.
	ManagedByLabel string
	// Release goes into the annotation pipeline.tekton.dev/release of pods: seven
	// hexadecimal digits. Default: "unknown".
	Release string
	// ImagePullBackOffTimeout is how long a run waits for an image that cannot be
	// pulled. Default: not at all, once the kubelet backs off.
	ImagePullBackOffTimeout time.Duration
	// CreateContainerErrorTimeout likewise, for containers that cannot be created.
	CreateContainerErrorTimeout time.Duration
	// ExplainPendingAfter is how old a pod is before its run says what an ordinary
	// start is waiting for; trouble is told at once. That write also sets
	// status.podName. Default: 5 s, because tkn waits only 10 s for the name.
	ExplainPendingAfter time.Duration
	// ResultsFrom says how results reach the controller. Default: ResultsFromMessages.
	ResultsFrom ResultsFrom
	// MaxResultSize is how many bytes one result may have with ResultsFromLogs.
	// Default: 4096.
	MaxResultSize int
	// CompressMessages has steps compress a termination message that would be too
	// large, so that some more results fit. Default: they fail, and say why.
	CompressMessages bool
	// DisableCredentials keeps the credentials of ServiceAccounts from the steps.
	DisableCredentials bool
	// KeepPodOnCancel leaves the pod of a cancelled or timed-out run, stopped, with its logs.
	// Default: it is deleted.
	KeepPodOnCancel bool
	// SkipSidecarReadiness starts the first step without waiting for sidecars.
	SkipSidecarReadiness bool
	// NoInjectedSidecars promises that admission adds no sidecars to pods, which
	// saves one write for each run that declares none.
	NoInjectedSidecars bool
	// NativeSidecars runs sidecars as restartable init containers.
	NativeSidecars bool
	// noReadyMarker is set if the Client is not a ReadyMarker.
	noReadyMarker bool
	// PodTemplate is for what the pod template of a run leaves out, field by field.
	// Default: nothing.
	PodTemplate *crds.PodTemplate
	// ContainerResources are for containers that say nothing about theirs, by the
	// container's name, by "prefix-" and what its name begins with before a "-", or
	// by "default" for the others. Default: none.
	ContainerResources map[string]corev1.ResourceRequirements
	// WorkspaceBinding is for workspaces that a task needs and a run does not bind;
	// its name is not used. Default: such a run fails.
	WorkspaceBinding *crds.WorkspaceBinding
	// SinglePVC fails a run that binds more than one PVC: coschedule: workspaces.
	SinglePVC bool
	// ParamEnum has runs held to the enum lists of parameters. Default: a task that has
	// one is refused.
	ParamEnum bool
	// CEL allows conditions of steps in CEL. Default: a task that has one is refused.
	CEL bool
	// Alpha allows debug breakpoints: enable-api-fields: alpha.
	Alpha bool
	// Stable rejects beta fields: enable-api-fields: stable.
	Stable bool
	// Artifacts enables artifact variables and status: enable-artifacts.
	Artifacts bool
	// DisableInlineSpec lists the kinds that may not embed a spec: disable-inline-spec.
	DisableInlineSpec []string
	// RequireKnownHosts fails runs whose ServiceAccount has an SSH Secret without known_hosts.
	RequireKnownHosts bool
	// RequireSPIRE fails every run before it gets a pod, because SPIRE is not supported.
	RequireSPIRE bool
	// SetSecurityContext keeps the controller's own containers non-root even if the pod runs as root.
	SetSecurityContext bool
	// Resolver selects the external resolvers, which are called through a
	// ResolutionRequest even if one of that name is built in. Default: none.
	Resolver func(name string) bool
	// DefaultResolver is for references without a name or a resolver: default-resolver-type.
	DefaultResolver string
	// ResolutionTimeout limits the resolution of one reference. Default: one minute.
	ResolutionTimeout time.Duration
	// hasRemoteResolvers is set if Parts.Resolution has the built-in remote resolvers.
	hasRemoteResolvers bool
	// Namespace is the only one whose Tasks runs may be made of. Default: all are.
	Namespace string
	// ForbiddenEnv are variables that a pod template cannot set. Default: none.
	ForbiddenEnv []string
	// Provenance goes into the status of every run that starts. Default: nothing.
	Provenance *crds.Provenance
	// OmitRefSource keeps the source of a resolved definition out of status.provenance.
	OmitRefSource bool
}

// Mode says how the entrypoint gets into the pods of runs.
type Mode string

const (
	// ModeAuto mounts the image, and copies where that turns out not to work.
	ModeAuto Mode = "auto"
	// ModeImageVolume mounts the image of the entrypoint (KEP-4639): nothing is
	// copied and no container runs before the steps.
	ModeImageVolume Mode = "image-volume"
	// ModeInitContainer has an init container copy the entrypoint, on any cluster.
	ModeInitContainer Mode = "init-container"
)

// ResultsFrom says how results come from the steps to the controller.
type ResultsFrom string

const (
	// ResultsFromMessages: in termination messages, 4 KiB for a step, 12 KiB for a pod.
	ResultsFromMessages ResultsFrom = "termination-message"
	// ResultsFromLogs: in the log of a container that prints them; Config.MaxResultSize
	// for each, and as many as fit into the run's status.
	ResultsFromLogs ResultsFrom = "sidecar-logs"
)

// currentConfig is what a reconcile that begins now goes by.
func (r *Reconciler) currentConfig() Config {
	c := r.config
	c.hasRemoteResolvers = r.parts.Resolution.Fetch != nil
	if r.parts.Settings != nil {
		r.parts.Settings(&c)
	}
	if _, ok := r.parts.Client.(ReadyMarker); !ok {
		c.noReadyMarker, c.NativeSidecars = true, true
	}
	return c
}

// planConfig applies the defaults and gives each planning package its settings.
func (c Config) planConfig(workspaces workspace.Config) plan.Config {
	defaults := defaulting.Defaults{ManagedBy: c.ManagedByLabel, Timeout: c.DefaultTimeout}
	return plan.Config{
		Task: taskspec.Config{
			Validation: c.validationOptions(), Artifacts: c.Artifacts, Namespace: c.Namespace,
			Workspaces: workspaces, ResolverEnabled: c.resolverEnabled,
		},
		Pod: pod.Config{
			EntrypointImage: c.EntrypointImage, EntrypointPullPolicy: cmp.Or(c.EntrypointPullPolicy, corev1.PullIfNotPresent),
			DefaultServiceAccount: c.DefaultServiceAccount, ManagedByLabel: defaults.Manager(), Release: c.Release,
			PodTemplate: c.PodTemplate, ContainerResources: c.ContainerResources, ForbiddenEnv: c.ForbiddenEnv, Workspaces: workspaces,
			ResultsFromLogs: c.ResultsFrom == ResultsFromLogs, CompressMessages: c.CompressMessages,
			Artifacts: c.Artifacts, MaxResultSize: cmp.Or(c.MaxResultSize, 4096),
			SkipSidecarReadiness: c.SkipSidecarReadiness, NoInjectedSidecars: c.NoInjectedSidecars,
			NativeSidecars: c.NativeSidecars, NoReadyMarker: c.noReadyMarker,
			DisableCredentials: c.DisableCredentials, RequireKnownHosts: c.RequireKnownHosts,
			RequireSPIRE: c.RequireSPIRE, SetSecurityContext: c.SetSecurityContext,
		},
		GracePeriods:        status.GracePeriods{ImagePull: c.ImagePullBackOffTimeout, CreateContainer: c.CreateContainerErrorTimeout},
		DefaultTimeout:      defaults.RunTimeout(),
		ExplainPendingAfter: cmp.Or(c.ExplainPendingAfter, 5*time.Second),
		KeepPodOnCancel:     c.KeepPodOnCancel,
		Provenance:          c.Provenance,
		OmitRefSource:       c.OmitRefSource,
	}
}

func (c Config) workspaceConfig(run *crds.TaskRun, tektonClaims bool) workspace.Config {
	w := workspace.Config{
		DefaultBinding: c.WorkspaceBinding,
		SinglePVC:      c.SinglePVC && run.Annotations[coschedule.AnnotationSeveralPVCs] == "",
		ClaimName:      coschedule.ClaimName,
	}
	if tektonClaims {
		w.ClaimName = coschedule.TektonClaimName
	}
	return w
}

// What can be known to be wrong without a cluster, crds/validation knows: here it is
// asked again, strictly, whether a webhook has asked it before or not.

// validationOptions are what the configuration changes about that.
func (c Config) validationOptions() validation.Options {
	return validation.Options{ParamEnum: c.ParamEnum, CEL: c.CEL, Alpha: c.Alpha, Stable: c.Stable, DisableInlineSpec: c.DisableInlineSpec}
}

// resolverEnabled reports whether a resolver other than cluster is available.
func (c Config) resolverEnabled(resolver string) bool {
	return c.hasRemoteResolvers && resolution.IsRemote(resolver) || c.Resolver != nil && c.Resolver(resolver)
}

// manages tells whether the run is for this controller.
func (c Config) manages(run *crds.TaskRun) bool {
	manager := managerOf(run)
	if len(c.ManagedBy) == 0 {
		return manager == crds.ManagedBy
	}
	return slices.Contains(c.ManagedBy, manager)
}

// managerOf is who executes the run.
func managerOf(run *crds.TaskRun) string {
	if run.Spec.ManagedBy == nil || *run.Spec.ManagedBy == "" {
		return crds.ManagedBy
	}
	return *run.Spec.ManagedBy
}
