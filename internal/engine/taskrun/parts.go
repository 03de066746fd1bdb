package taskrun

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/runclient"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/formats/runwarning"
	"millrace/reconcile"
	"millrace/reconcile/call"
)

// PodSelector is the label selector for TaskRun pods. The pod cache needs no other pods.
const PodSelector = crds.LabelTaskRun

// Parts are the dependencies of a Reconciler. Recorder, Trace and Settings are optional.
type Parts struct {
	Caches   Caches
	Client   Client
	Gate     runclient.Gate
	Images   Images
	Recorder call.Recorder
	Trace    Trace
	// Settings applies the current settings of a namespace to a copy of the Config, once per reconcile.
	Settings func(namespace string, c *Config)
	// NamespaceDefaults returns a namespace's default annotations for a kind of run, and a warning for each ignored setting. Optional.
	NamespaceDefaults func(namespace, kind string) (annotations map[string]string, warnings []string, _ error)
	// Resolution adds the built-in remote resolvers and verification. Optional.
	Resolution resolution.Hooks
	// SidecarPolicyInstalled reports whether crds.PolicySidecars is in effect. Only then is a pod
	// without sidecars created as ready. Optional.
	SidecarPolicyInstalled func() bool
}

// Caches give a reconcile access to cached objects. The functions return a private copy, false for
// a missing object, or an error for an object that cannot be decoded.
type Caches struct {
	TaskRun func(types.NamespacedName) (crds.TaskRun, bool, error)
	Head    func(types.NamespacedName) (Head, bool, error)
	// Known returns the UID and resource version of a TaskRun without decoding it.
	Known func(types.NamespacedName) (uid types.UID, resourceVersion string, ok bool)
	Task  func(types.NamespacedName) (crds.Task, bool, error)
	Pod   func(types.NamespacedName) (corev1.Pod, bool, error)
	// KnownPod returns the UID and resource version of a pod without decoding it.
	KnownPod func(types.NamespacedName) (uid types.UID, resourceVersion string, ok bool)

	// PodsVersion returns the resource version that the pod cache has reached.
	PodsVersion func() string

	StepAction     func(types.NamespacedName) (crds.StepAction, bool, error)
	LimitRanges    func(namespace string) ([]corev1.LimitRange, error)
	ServiceAccount func(types.NamespacedName) (corev1.ServiceAccount, bool, error)
	// PreviousNode returns the node that a coscheduling group used last, or "". It may be nil.
	PreviousNode func(namespace, group string) string
	// NodeState describes a node that is not ready, such as "is unreachable", or returns "". It may be nil.
	NodeState func(name string) string
	// AvoidImageVolumes reports whether the nodes' runtimes rule image volumes out. It may be nil.
	AvoidImageVolumes func() bool

	// TaskRuns and Pods are the caches that must reflect a run's writes before its next reconcile.
	TaskRuns reconcile.Cache
	Pods     reconcile.Cache
}

// Head holds the fields that are needed to mark a TaskRun as failed if it cannot be fully decoded.
type Head struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		ManagedBy *string                `json:"managedBy"`
		Status    crds.TaskRunSpecStatus `json:"status"`
	} `json:"spec"`
	Status struct {
		StartTime  *metav1.Time    `json:"startTime"`
		Conditions crds.Conditions `json:"conditions"`
	} `json:"status"`
}

// Trace holds optional hooks. The reconciling worker calls them synchronously.
type Trace struct {
	// Started is called once an attempt's start time is stored, but not again after a restart.
	Started func(key types.NamespacedName)
	// Done is called after this process has stored a run's completion.
	Done func(Done)
	// AttemptFailed is called after this process has stored the failure of an attempt, whether or not a retry follows.
	AttemptFailed func(key types.NamespacedName, reason crds.TaskRunReason)
	// Warned is called once for each new warning of a run.
	Warned func(runwarning.Reason)
	// Planned is called before a plan is executed.
	Planned func(key types.NamespacedName, p planner.Plan)
	// Noop is called for a plan without actions or reads.
	Noop func(key types.NamespacedName)
	// FellBack is called when a pod could not use the image volume.
	FellBack func(key types.NamespacedName, because string)
}

// Done describes a completed run.
type Done struct {
	Key      types.NamespacedName
	Task     string // name in spec.taskRef; empty for an embedded task
	Status   corev1.ConditionStatus
	Reason   string
	Duration time.Duration // from start to completion

	PipelineRun string // name of the parent PipelineRun; empty for a standalone run
}
