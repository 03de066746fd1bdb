package children

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/api/graph"
	"millrace/internal/api/reference"
	"millrace/internal/engine/legacy"
	"millrace/internal/engine/pipelinerun/expand"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/placement"
	"millrace/internal/engine/variables"
)

// TemplateClaimName returns the name of the PVC that backs a run's volumeClaimTemplate.
func TemplateClaimName(run *crds.PipelineRun, b crds.WorkspaceBinding) string {
	return cmp.Or(run.Status.Annotations[crds.StatusClaimOf+b.Name], placement.ClaimName(run.UID, b))
}

// Claims returns the PVCs to create before the run's first child.
func Claims(run *crds.PipelineRun) (claims []*corev1.PersistentVolumeClaim) {
	registry := crds.StoredRegistryWorkspaces(run)
	for _, b := range run.Spec.Workspaces {
		template := b.VolumeClaimTemplate
		if template == nil || registry.Find(b.Name) != nil || run.Status.Annotations[crds.StatusClaimOf+b.Name] != "" {
			continue
		}
		claims = append(claims, &corev1.PersistentVolumeClaim{
			APIVersion: "v1", Kind: "PersistentVolumeClaim",
			Namespace: run.Namespace, Name: TemplateClaimName(run, b),
			Labels: template.Labels, Annotations: template.Annotations, Finalizers: template.Finalizers,
			OwnerReferences: []metav1.OwnerReference{runinfo.OwnerReference(run)},
			Spec:            template.Spec,
		})
	}
	return claims
}

// AssistantFor returns the affinity assistant of a workspace, or of the whole run if workspace is
// "".
func AssistantFor(run *crds.PipelineRun, workspace string) (name string, ok bool) {
	all := runinfo.Assistants(run)
	if len(all) == 0 {
		return "", false
	}
	name = placement.AssistantName(run.Name, workspace)
	return name, slices.Contains(all, name)
}

// Assistant builds the run's affinity assistant.
func (b *Builder) Assistant() *appsv1.StatefulSet {
	run := b.scope.Run
	return b.config.Placement.Assistant(run, runinfo.OwnerReference(run), slices.DeleteFunc(b.allPVCNames(), expand.HasVariables))
}

// setCoschedulingMetadata assigns a child to an affinity assistant or a coscheduling group. A
// nested run passes its own assignment on to its children.
func (b *Builder) setCoschedulingMetadata(child *metav1.ObjectMeta, workspaces []crds.WorkspacePipelineTaskBinding) {
	run := b.scope.Run
	delete(child.Labels, placement.LabelGroup)
	if !runinfo.IsNested(run) {
		delete(child.Annotations, placement.AnnotationAssistant)
	}
	if name, ok := AssistantFor(run, ""); ok {
		child.Annotations[placement.AnnotationAssistant] = name
	}
	for _, w := range workspaces {
		if name, ok := AssistantFor(run, runinfo.WorkspaceName(w)); ok {
			child.Annotations[placement.AnnotationAssistant] = name
		}
	}
	claims, uid := b.ClaimNames(workspaces), runinfo.PVCOwnerUID(run)
	switch inherited := run.Labels[placement.LabelGroup]; {
	case len(claims) == 0, b.config.Placement.Mode == placement.Disabled, child.Annotations[placement.AnnotationAssistant] != "":
	case inherited != "" && runinfo.IsNested(run):
		child.Labels[placement.LabelGroup] = inherited
	case b.combinesClaims():
		child.Labels[placement.LabelGroup] = placement.Group(uid, "")
	default:
		child.Labels[placement.LabelGroup] = placement.Group(uid, claims[0])
	}
}

// ClaimNames returns the distinct PVC names of a task's workspaces. It does not substitute task
// results or a task's own params in the names, so the names do not change while the run progresses.
func (b *Builder) ClaimNames(workspaces []crds.WorkspacePipelineTaskBinding) (claims []string) {
	for _, w := range workspaces {
		switch binding, _ := b.scope.Binding(runinfo.WorkspaceName(w)); {
		case b.Registry.Find(binding.Name) != nil:
		case binding.VolumeClaimTemplate != nil:
			claims = append(claims, TemplateClaimName(b.scope.Run, binding))
		case binding.PersistentVolumeClaim != nil:
			if b.pvcNameVariables == nil {
				b.pvcNameVariables = new(b.scope.ForBindings(b.scope.WithoutResults(), b.scope.Graph.Nodes...))
			}
			claims = append(claims, b.pvcNameVariables.Text(binding.PersistentVolumeClaim.ClaimName))
		}
	}
	slices.Sort(claims)
	return slices.Compact(claims)
}

func (b *Builder) allPVCNames() []string {
	all := make([]crds.WorkspacePipelineTaskBinding, len(b.scope.Run.Spec.Workspaces))
	for i, binding := range b.scope.Run.Spec.Workspaces {
		all[i].Name = binding.Name
	}
	return b.ClaimNames(all)
}

// combinesClaims reports whether any task mounts more than one PVC. If so, all of the run's pods that mount a PVC share one
// coscheduling group. A group per PVC would not work, because a pod can be in only one group.
func (b *Builder) combinesClaims() bool {
	if b.anyTaskMountsSeveralPVCs == nil {
		b.anyTaskMountsSeveralPVCs = new(len(b.allPVCNames()) > 1 && slices.ContainsFunc(b.scope.Graph.Nodes, func(t graph.Node) bool {
			return len(b.ClaimNames(b.Workspaces(&t))) > 1
		}))
	}
	return *b.anyTaskMountsSeveralPVCs
}

// Workspaces returns t's workspaces, including those that an embedded task gets without a binding.
func (b *Builder) Workspaces(t *graph.Node) []crds.WorkspacePipelineTaskBinding {
	if t.TaskSpec == nil || runinfo.IsCustomTask(t.PipelineTask) {
		return t.Workspaces
	}
	spec := &t.TaskSpec.TaskSpec
	workspaces, _ := b.embeddedWorkspaces(t, spec, expand.References(spec)) // an error is reported later, when the child is built
	return workspaces
}

// childWorkspaces returns a child's bindings, omitting those that the run does not provide.
func (b *Builder) childWorkspaces(v variables.Set, t *graph.Node, wanted []crds.WorkspacePipelineTaskBinding) []crds.WorkspaceBinding {
	var bindings []crds.WorkspaceBinding
	for _, w := range wanted {
		if binding, bound := b.scope.Binding(runinfo.WorkspaceName(w)); bound {
			bindings = append(bindings, b.childBinding(v, t, binding, w.Name, w.SubPath))
		}
	}
	return bindings
}

// childBinding adapts one of the run's workspace bindings for a child, with its name and subPath.
func (b *Builder) childBinding(v variables.Set, t *graph.Node, binding crds.WorkspaceBinding, name, subPath string) crds.WorkspaceBinding {
	if b.Registry.Find(binding.Name) != nil {
		binding = crds.WorkspaceBinding{SubPath: binding.SubPath, EmptyDir: &corev1.EmptyDirVolumeSource{}}
	} else if binding.VolumeClaimTemplate != nil {
		binding.PersistentVolumeClaim = &corev1.PersistentVolumeClaimVolumeSource{ClaimName: TemplateClaimName(b.scope.Run, binding)}
		binding.VolumeClaimTemplate = nil
	}
	// Apply fails only if the substituted text exceeds its size limit, which the caller checks.
	if replaced, err := variables.Apply(b.scope.ForChildBindings(v, t), binding); err == nil {
		binding = replaced
	}
	binding.Name = name
	subPath = expand.SubPath(v, subPath)
	if legacy.IsUnsubstituted(b.scope.Run) {
		subPath = expand.Confine(subPath)
	}
	if subPath != "" {
		binding.SubPath = path.Join(binding.SubPath, subPath)
	}
	return binding
}

// embeddedWorkspaces returns t's workspaces, plus those that its embedded task uses or requires.
// `references` holds the names of the $(...) variables in spec.
func (b *Builder) embeddedWorkspaces(t *graph.Node, spec *crds.TaskSpec, references []string) ([]crds.WorkspacePipelineTaskBinding, error) {
	used, optional, old := map[string]bool{}, map[string]bool{}, legacy.IsUnsubstituted(b.scope.Run)
	switch {
	case old:
		references = expand.References(&t.TaskSpec.TaskSpec)
	case slices.ContainsFunc(references, func(name string) bool { return strings.HasPrefix(name, "workspaces") }):
		// A $(workspaces...) reference counts only in steps, sidecars and stepTemplate.
		references = expand.References(&crds.TaskSpec{Steps: spec.Steps, Sidecars: spec.Sidecars, StepTemplate: spec.StepTemplate})
	}
	for _, name := range references {
		if w, ok := reference.Of("workspaces", name); ok && !expand.HasResultText(name) {
			used[w.Name] = true
		}
	}
	for _, w := range spec.Workspaces {
		optional[w.Name] = w.Optional
		if _, bound := b.scope.Binding(w.Name); bound && (!w.Optional || old) {
			used[w.Name] = true
		}
	}
	all := slices.Clone(t.Workspaces)
	for _, w := range all {
		delete(used, w.Name)
	}
	for _, name := range slices.Sorted(maps.Keys(used)) {
		all = append(all, crds.WorkspacePipelineTaskBinding{Name: name})
	}
	for _, w := range all {
		if _, bound := b.scope.Binding(runinfo.WorkspaceName(w)); !bound && !optional[w.Name] && !old {
			return nil, fmt.Errorf("expected workspace %q to be provided by pipelinerun; add it to spec.workspaces", runinfo.WorkspaceName(w))
		}
	}
	return all, nil
}

// annotatePipelinePVCs records which of a child's PVCs the pipeline created. If one is deleted, the
// child then fails instead of waiting for it. A nested run's children inherit the annotation.
func (b *Builder) annotatePipelinePVCs(annotations map[string]string, bound []crds.WorkspaceBinding) {
	for _, declared := range b.scope.Run.Spec.Workspaces {
		if declared.VolumeClaimTemplate == nil {
			continue
		}
		name := TemplateClaimName(b.scope.Run, declared)
		uses := func(binding crds.WorkspaceBinding) bool {
			return binding.PersistentVolumeClaim != nil && binding.PersistentVolumeClaim.ClaimName == name
		}
		if slices.ContainsFunc(bound, uses) {
			annotations[crds.AnnotationPipelineClaims] = strings.TrimPrefix(annotations[crds.AnnotationPipelineClaims]+","+name, ",")
		}
	}
}
