package defaulting

import (
	"cmp"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
)

// LabelManagedBy is the label that names the tool that manages a run.
const LabelManagedBy = "app.kubernetes.io/managed-by"

// Defaults holds the settings of the config-defaults ConfigMap. The zero value is Tekton's
// defaults.
type Defaults struct {
	// Timeout is default-timeout-minutes. Zero means one hour, and negative means no timeout.
	Timeout time.Duration
	// ServiceAccount is default-service-account. Empty means "default".
	ServiceAccount string
	// ManagedBy is default-managed-by-label-value. Empty means "tekton-pipelines".
	ManagedBy string
	// PodTemplate is default-pod-template; see MergePodTemplate.
	PodTemplate *crds.PodTemplate
	// Resolver is default-resolver-type, for references with neither a name nor a resolver.
	Resolver string
	// WorkspaceRepository is the setting default-workspace-repository. Admission applies it to each new run that has a volumeClaimTemplate.
	WorkspaceRepository string
	// Release, if set, is written to crds.AnnotationRelease on TaskRuns that have not started.
	Release string
}

// RunTimeout returns the default timeout of a run. Zero means no timeout.
func (d Defaults) RunTimeout() time.Duration {
	switch {
	case d.Timeout < 0:
		return 0
	case d.Timeout == 0:
		return time.Hour
	default:
		return d.Timeout
	}
}

// Manager returns the default value of LabelManagedBy.
func (d Defaults) Manager() string { return cmp.Or(d.ManagedBy, "tekton-pipelines") }

func (d Defaults) defaultServiceAccount(name *string) {
	*name = cmp.Or(*name, d.ServiceAccount, "default")
}

func (d Defaults) defaultTimeout(timeout **metav1.Duration) {
	if *timeout == nil {
		*timeout = &metav1.Duration{Duration: d.RunTimeout()}
	}
}

func (d Defaults) defaultResolver(name string, ref *crds.ResolverRef) {
	if name == "" && ref.Resolver == "" {
		ref.Resolver = d.Resolver
	}
}

// defaultTaskRef sets the resolver or kind, unless the reference is to a custom task.
func (d Defaults) defaultTaskRef(ref *crds.TaskRef) {
	if ref == nil || !crds.IsGroup(ref.APIVersion) {
		return
	}
	d.defaultResolver(ref.Name, &ref.ResolverRef)
	if ref.Kind == "" && ref.Resolver == "" {
		ref.Kind = crds.KindTask
	}
}
