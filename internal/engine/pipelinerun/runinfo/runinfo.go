// Package runinfo derives names, references and timeouts from a PipelineRun object alone.
package runinfo

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun/expand"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/variables"
)

// Key returns namespace/name, for messages.
func Key(run *crds.PipelineRun) string { return run.Namespace + "/" + run.Name }

// Manager returns spec.managedBy or its default.
func Manager(run *crds.PipelineRun) string {
	if run.Spec.ManagedBy == nil || *run.Spec.ManagedBy == "" {
		return crds.ManagedBy
	}
	return *run.Spec.ManagedBy
}

// IsManagedBy reports whether the run belongs to one of managers, by default crds.ManagedBy.
func IsManagedBy(run *crds.PipelineRun, managers []string) bool {
	if len(managers) == 0 {
		return Manager(run) == crds.ManagedBy
	}
	return slices.Contains(managers, Manager(run))
}

// IsNested reports whether another PipelineRun controls the run.
func IsNested(run *crds.PipelineRun) bool {
	parent := metav1.GetControllerOfNoCopy(run)
	return parent != nil && parent.Kind == crds.KindPipelineRun
}

// IsUntraced reports whether crds.StatusUntraced lists a child.
func IsUntraced(run *crds.PipelineRun, child string) bool {
	return slices.Contains(strings.Fields(run.Status.Annotations[crds.StatusUntraced]), child)
}

// IsEndingGracefully reports whether spec.status ends the run but lets its finally tasks run.
func IsEndingGracefully(run *crds.PipelineRun) bool {
	return run.IsGracefullyCancelled() || run.IsGracefullyStopped()
}

// Assistants returns the names of the run's affinity assistants.
func Assistants(run *crds.PipelineRun) []string {
	return strings.FieldsFunc(run.Status.Annotations[crds.StatusAssistants], func(r rune) bool { return r == ',' })
}

// OwnerReference returns the controller reference for objects that the run creates.
func OwnerReference(run *crds.PipelineRun) metav1.OwnerReference {
	return *metav1.NewControllerRef(run, schema.GroupVersionKind{Group: crds.Group, Version: crds.Version, Kind: crds.KindPipelineRun})
}

// Origin returns the first run in a series of reruns, which may be the run itself.
func Origin(run *crds.PipelineRun) (string, types.UID) {
	if name, uid, ok := strings.Cut(run.Status.Annotations[crds.StatusOrigin], "/"); ok {
		return name, types.UID(uid)
	}
	return run.Name, run.UID
}

// ContextVariables returns the $(context.*) variables. A rerun uses the name and UID of the
// original run, because the results and the paths in its workspaces may contain them.
func ContextVariables(run *crds.PipelineRun, pipeline string) map[string]string {
	name, uid := Origin(run)
	return map[string]string{
		"context.pipelineRun.name":      name,
		"context.pipelineRun.namespace": run.Namespace,
		"context.pipelineRun.uid":       string(uid),
		"context.pipeline.name":         pipeline,
	}
}

// PVCOwnerUID returns the UID of the run that created this run's PVCs. A rerun uses the PVCs of the original run.
func PVCOwnerUID(run *crds.PipelineRun) types.UID {
	_, uid := Origin(run)
	return uid
}

// PipelineName returns the value of $(context.pipeline.name).
func PipelineName(run *crds.PipelineRun) string {
	if name := run.Labels[crds.LabelPipeline]; name != "" && run.HasStarted() && run.Spec.PipelineRef != nil {
		return name
	}
	if key, err := PipelineKey(PipelineRef(run), run.Namespace); err == nil && key.Name != "" {
		return key.Name
	}
	name, _ := Origin(run)
	return name
}

// QualifiedPipelineName returns namespace/pipeline, for messages.
func QualifiedPipelineName(run *crds.PipelineRun) string {
	return run.Namespace + "/" + PipelineName(run)
}

// PipelineRef returns spec.pipelineRef, with variables substituted in the resolver params.
func PipelineRef(run *crds.PipelineRun) *crds.PipelineRef {
	ref := run.Spec.PipelineRef
	if ref == nil || len(ref.Params) == 0 {
		return ref
	}
	spec, err := variables.Unseal(&run.ObjectMeta, run.Spec)
	if err != nil {
		return ref // ignore the error here, because scope.New reports it
	}
	v := variables.New()
	maps.Copy(v.Strings, ContextVariables(run, ""))
	v.SetParams(expand.Values(v, variables.Values(nil, spec.Params)))
	return expand.PipelineRef(v, spec.PipelineRef)
}

// PipelineKey returns the key of the Pipeline that ref names, or an empty key if it is remote.
func PipelineKey(ref *crds.PipelineRef, namespace string) (types.NamespacedName, error) {
	switch {
	case ref == nil:
		return types.NamespacedName{}, nil
	case ref.Resolver == crds.ResolverCluster && ref.Name == "":
		return resolution.Cluster(ref.ResolverRef, crds.KindPipeline, namespace)
	case ref.Resolver != "":
		return types.NamespacedName{}, nil
	default:
		return types.NamespacedName{Namespace: namespace, Name: ref.Name}, nil
	}
}

// NestedPipelineKey returns the Pipeline that a task names, if it is known when the run starts.
func NestedPipelineKey(t *crds.PipelineTask, namespace string) (types.NamespacedName, bool) {
	key, err := PipelineKey(t.PipelineRef, namespace)
	isLiteralName := err == nil && key.Name != "" && !expand.HasVariables(key.String())
	return key, isLiteralName && t.PipelineRef.Resolver == ""
}

// LocalTaskName returns the Task that t names without a resolver or variables, or "".
func LocalTaskName(t *crds.PipelineTask) string {
	isLocal := t.TaskRef != nil && !IsCustomTask(t) && t.TaskRef.Resolver == ""
	if !isLocal || expand.HasVariables(t.TaskRef.Name) {
		return ""
	}
	return t.TaskRef.Name
}

// RunsPipeline reports whether a task's child is a nested PipelineRun.
func RunsPipeline(t *crds.PipelineTask) bool { return t.PipelineRef != nil || t.PipelineSpec != nil }

// IsCustomTask reports whether a task's child is a CustomRun.
func IsCustomTask(t *crds.PipelineTask) bool {
	if t.TaskSpec != nil {
		return t.TaskSpec.IsCustom()
	}
	ref := t.TaskRef
	if ref == nil || ref.APIVersion == "" || ref.Kind == "" {
		return false
	}
	isTektonTask := ref.Kind == crds.KindTask && strings.HasPrefix(ref.APIVersion, crds.Group+"/")
	return !isTektonTask
}

// WorkspaceName returns the pipeline workspace that a task's binding refers to.
func WorkspaceName(w crds.WorkspacePipelineTaskBinding) string { return cmp.Or(w.Workspace, w.Name) }

// IsPVC reports whether a workspace is backed by a PersistentVolumeClaim.
func IsPVC(b crds.WorkspaceBinding) bool {
	return b.PersistentVolumeClaim != nil || b.VolumeClaimTemplate != nil
}

// ByName indexes a list. If two items have the same name, the last one wins.
func ByName[T any](list []T, name func(T) string) map[string]T {
	index := make(map[string]T, len(list))
	for _, item := range list {
		index[name(item)] = item
	}
	return index
}
