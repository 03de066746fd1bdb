package taskrun

import (
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"millrace/crds"
	"millrace/crds/defaulting"
	"millrace/reconcile"
	"millrace/reconcile/call"
	"millrace/reconcile/concurrency"
	"millrace/reconcile/frozen"
	"millrace/reconcile/internal/shell"
	"millrace/reconcile/resolution"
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
	// that are known to have no image volumes, ModeInitContainer saves a refused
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
	// tektonClaims is set for one run, if its PVCs have Tekton's names.
	tektonClaims bool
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
	// canFetch is set if Parts.Resolution has the built-in remote resolvers.
	canFetch bool
	// Namespace is the only one whose Tasks runs may be made of. Default: all are.
	Namespace string
	// ForbiddenEnv are variables that a pod template cannot set. Default: none.
	ForbiddenEnv []string
	// Provenance goes into the status of every run that starts. Default: nothing.
	Provenance *crds.Provenance
	// OmitRefSource keeps the source of a resolved definition out of status.provenance.
	OmitRefSource bool
}

func (c Config) entrypointPullPolicy() corev1.PullPolicy {
	if c.EntrypointPullPolicy == "" {
		return corev1.PullIfNotPresent
	}
	return c.EntrypointPullPolicy
}

func (c Config) managedByLabel() string {
	return defaulting.Defaults{ManagedBy: c.ManagedByLabel}.Manager()
}

func (c Config) maxResultSize() int {
	if c.MaxResultSize == 0 {
		return 4096
	}
	return c.MaxResultSize
}

// defaultTimeout is 0 for ever.
func (c Config) defaultTimeout() time.Duration {
	return defaulting.Defaults{Timeout: c.DefaultTimeout}.RunTimeout()
}

func (c Config) explainPendingAfter() time.Duration {
	if c.ExplainPendingAfter == 0 {
		return 5 * time.Second
	}
	return c.ExplainPendingAfter
}

// manager is who executes the run.
func manager(run *crds.TaskRun) string {
	if run.Spec.ManagedBy == nil || *run.Spec.ManagedBy == "" {
		return crds.ManagedBy
	}
	return *run.Spec.ManagedBy
}

// ours tells whether the run is for this controller.
func (c Config) ours(run *crds.TaskRun) bool {
	by := manager(run)
	if len(c.ManagedBy) == 0 {
		return by == crds.ManagedBy
	}
	return slices.Contains(c.ManagedBy, by)
}

// timeout is how long one attempt of the run may take; 0 for ever.
func timeout(run *crds.TaskRun, c Config) time.Duration {
	if run.Spec.Timeout != nil {
		return run.Spec.Timeout.Duration
	}
	return frozen.Timeout(run.Status.Annotations, run.Status.TaskSpec != nil, c.defaultTimeout())
}

// Caches are where a reconcile reads. The functions return private copies that
// the reconcile may change, false for what is not there, and an error for what is
// there and cannot be decoded.
type Caches struct {
	TaskRun func(types.NamespacedName) (crds.TaskRun, bool, error)
	Head    func(types.NamespacedName) (Head, bool, error)
	// Known is which version of a TaskRun there is, without decoding it.
	Known func(types.NamespacedName) (uid types.UID, resourceVersion string, ok bool)
	Task  func(types.NamespacedName) (crds.Task, bool, error)
	Pod   func(types.NamespacedName) (corev1.Pod, bool, error)
	// KnownPod is Known of pods.
	KnownPod func(types.NamespacedName) (uid types.UID, resourceVersion string, ok bool)

	StepAction func(types.NamespacedName) (crds.StepAction, bool, error)
	// LimitRanges are those of a namespace.
	LimitRanges    func(namespace string) ([]corev1.LimitRange, error)
	ServiceAccount func(types.NamespacedName) (corev1.ServiceAccount, bool, error)
	// PreviousNode returns the node that a coscheduling group used last, or "". It may be nil.
	PreviousNode func(namespace, group string) string

	// TaskRuns and Pods are the caches that the functions read, for the gate.
	TaskRuns reconcile.Cache
	Pods     reconcile.Cache
}

// Head is as much of a TaskRun as can be decoded when the whole cannot.
type Head struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		ManagedBy *string `json:"managedBy"`
	} `json:"spec"`
	Status struct {
		Conditions crds.Conditions `json:"conditions"`
	} `json:"status"`
}

// Trace is told what happens; every func may be nil. They are called by the
// worker that did it, after the API server has answered, and hold it up.
type Trace struct {
	// Started: an attempt has been written down. Not called again after a restart.
	Started func(key types.NamespacedName)
	// Done: the run has ended, and this process has written so.
	Done func(Done)
	// Planned: a plan has been made and is about to be acted on.
	Planned func(key types.NamespacedName, p Plan)
	// Noop: that plan had nothing to do.
	Noop func(key types.NamespacedName)
	// FellBack: a pod could not use the image volume.
	FellBack func(key types.NamespacedName, because string)
}

// Done is the end of a run.
type Done struct {
	Key      types.NamespacedName
	Task     string // of spec.taskRef; empty for an embedded task
	Status   corev1.ConditionStatus
	Reason   string
	Duration time.Duration // from start to completion

	PipelineRun string // that the run belongs to; empty for one on its own
}

// Parts are what a Reconciler works with; all are needed but Recorder, Trace and
// Settings.
type Parts struct {
	Caches   Caches
	Client   Client
	Gate     call.Gate
	Images   Images
	Recorder call.Recorder
	Trace    Trace
	// Settings fills in, over the Config that New was given, what an administrator may
	// have changed since. It is asked once in each reconcile, which goes by that to its
	// end. Default: nothing changes.
	Settings func(*Config)
	// Resolution adds the built-in remote resolvers and verification. Optional.
	Resolution resolution.Hooks
	// Groups enforces the limits of concurrency groups. Optional.
	Groups *concurrency.Groups
}

// Reconciler executes TaskRuns.
type Reconciler struct {
	config   Config
	parts    Parts
	runs     shell.Runs[crds.TaskRun, *crds.TaskRun]
	memory   memory
	injector injector
}

// New returns a Reconciler, which does nothing by itself.
func New(config Config, parts Parts) *Reconciler {
	r := &Reconciler{config: config, parts: parts}
	tracker := &shell.Tracker{Gate: parts.Gate, Cache: parts.Caches.TaskRuns, Known: parts.Caches.Known}
	r.runs = shell.Runs[crds.TaskRun, *crds.TaskRun]{
		Tracker: tracker, Kind: crds.KindTaskRun, Cached: parts.Caches.TaskRun, Head: r.head,
		Recorder: parts.Recorder, Started: parts.Trace.Started, Completed: r.completed,
	}
	if parts.Client != nil { // a Reconciler that only receives events needs none
		r.runs.Get, r.runs.Patch = parts.Client.GetTaskRun, parts.Client.PatchTaskRun
	}
	return r
}

// configNow is what a reconcile that begins now goes by.
func (r *Reconciler) configNow() Config {
	c := r.config
	c.canFetch = r.parts.Resolution.Fetch != nil
	if r.parts.Settings != nil {
		r.parts.Settings(&c)
	}
	if _, ok := r.parts.Client.(ReadyMarker); !ok {
		c.noReadyMarker, c.NativeSidecars = true, true
	}
	return c
}

// A reconcile plans at most this often: for the look-ups of images, for the
// answers to two creations, for the pod of an attempt that is to end, and for what came of
// that.
const maxPlans = 6

// Reconcile brings one run forward by as much as can be done now. It may be
// called by many workers at once, for different keys.
//
// An error is trouble with the API server or the network, and asks for the key to
// be tried again; a run that is wrong is no error but a condition of that run.
func (r *Reconciler) Reconcile(ctx context.Context, key types.NamespacedName) (result reconcile.Result, err error) {
	uid, version, _ := r.parts.Caches.Known(key)
	if r.isSettled(key, uid, version) {
		return result, nil
	}
	if wait := r.runs.DeferIfDeleted(key, uid); wait > 0 {
		return reconcile.Result{RequeueAfter: wait}, nil
	}
	o, err := r.observeAndRecall(ctx, key)
	if o == nil || err != nil {
		return r.runs.NotObserved(key, uid), err
	}
	defer func() { r.memory.noteRefusal(key, o, result) }()
	for range maxPlans {
		p := r.plan(ctx, key, o)
		if replan, result, err := r.act(ctx, key, o, p); !replan || err != nil {
			return result, err
		}
	}
	return reconcile.Result{Requeue: true}, nil
}

// act performs a plan's actions in order, then its lookups, and stops at the first failure.
// It returns replan if a response changed the observation.
func (r *Reconciler) act(ctx context.Context, key types.NamespacedName, o *observation, p Plan) (replan bool, result reconcile.Result, err error) {
	uid := o.Run.UID
	for _, action := range p.Actions {
		if replan, err = r.do(ctx, key, o, action); err != nil {
			result, err = r.runs.WriteFailed(key, uid, verb(action), err)
			return false, result, err
		}
		if replan {
			return true, result, nil
		}
	}
	if p.asks() {
		return r.answer(ctx, key, o, p)
	}
	return false, reconcile.Result{RequeueAfter: p.Requeue}, nil
}

// plan calls the pure planner and reports the plan to the log and the trace hooks.
func (r *Reconciler) plan(ctx context.Context, key types.NamespacedName, o *observation) Plan {
	p := plan(*o, time.Now(), o.config)
	if o.settles(p) {
		r.memory.settle(key, o)
	}
	klog.FromContext(ctx).V(4).Info("Planned", "plan", p)
	if r.parts.Trace.Planned != nil {
		r.parts.Trace.Planned(key, p)
	}
	if len(p.Actions) == 0 && !p.asks() && r.parts.Trace.Noop != nil {
		r.parts.Trace.Noop(key)
	}
	return p
}
