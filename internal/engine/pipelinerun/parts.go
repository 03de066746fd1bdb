package pipelinerun

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/runclient"
	"millrace/reconcile"
	"millrace/reconcile/call"
)

// Parts are the dependencies of a Reconciler. Client, Caches and Gate are required.
type Parts struct {
	Client   Client
	Caches   Caches
	Gate     runclient.Gate
	Recorder call.Recorder
	Trace    Trace
	// Settings overrides the Config passed to New with the settings of a namespace. It is called once per reconcile.
	Settings func(namespace string, c *Config)
	// NamespaceDefaults returns a namespace's default annotations for a kind of run, and a warning for each ignored setting. Optional.
	NamespaceDefaults func(namespace, kind string) (annotations map[string]string, warnings []string, _ error)
	// Resolution adds the built-in remote resolvers and verification.
	Resolution resolution.Hooks
	// ConcurrentCancels is the number of children that one reconcile may cancel at a time. Default: 1.
	// If it is greater than 1, Client must be safe for concurrent use.
	ConcurrentCancels int
}

// Caches are the informer caches that a reconcile reads. Each getter returns a private copy,
// false if the object does not exist, or an error if it cannot be decoded.
type Caches struct {
	PipelineRun func(types.NamespacedName) (crds.PipelineRun, bool, error)
	Head        func(types.NamespacedName) (Head, bool, error)
	Known       func(types.NamespacedName) (uid types.UID, resourceVersion string, ok bool)
	Pipeline    func(types.NamespacedName) (crds.Pipeline, bool, error)
	Task        func(types.NamespacedName) (crds.Task, bool, error)
	TaskRun     func(types.NamespacedName) (crds.TaskRun, bool, error)
	CustomRun   func(types.NamespacedName) (crds.CustomRun, bool, error)
	Children    []Children

	// The Gate uses these three caches to delay a reconcile until they show this process's writes.
	PipelineRuns reconcile.Cache
	TaskRuns     reconcile.Cache
	CustomRuns   reconcile.Cache
}

func (c *Caches) cacheForKind(kind string) reconcile.Cache {
	switch kind {
	case crds.KindCustomRun:
		return c.CustomRuns
	case crds.KindPipelineRun:
		return c.PipelineRuns
	default:
		return c.TaskRuns
	}
}

// versionOf returns the resource version that the cache of a kind has reached.
func (c *Caches) versionOf(kind string) string {
	for _, children := range c.Children {
		if children.kind == kind {
			return children.cache.ResourceVersion()
		}
	}
	return ""
}

// Head is the subset of a PipelineRun that is decoded as a fallback if the whole object is
// malformed.
type Head struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		ManagedBy *string                    `json:"managedBy"`
		Status    crds.PipelineRunSpecStatus `json:"status"`
	} `json:"spec"`
	Status struct {
		StartTime       *metav1.Time                `json:"startTime"`
		Conditions      crds.Conditions             `json:"conditions"`
		ChildReferences []crds.ChildStatusReference `json:"childReferences"`
	} `json:"status"`
}
