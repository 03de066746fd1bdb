package pipelinerun

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/crds/reference"
	"millrace/reconcile/variables"
)

// bindingOf is what the run binds to a workspace of the pipeline.
func (d *decision) bindingOf(workspace string) (crds.WorkspaceBinding, bool) {
	if d.bindings == nil {
		d.bindings = keyed(d.runSpec.Workspaces, func(b crds.WorkspaceBinding) string { return b.Name })
	}
	b, ok := d.bindings[workspace]
	return b, ok
}

// bindingRefs returns the results that the run's workspace bindings refer to.
func (d *decision) bindingRefs() []reference.Task {
	if d.boundRefs == nil {
		d.boundRefs = []reference.Task{}
		for _, name := range referencesIn(d.runSpec.Workspaces) {
			if r, ok := reference.OfTask(name); ok {
				d.boundRefs = append(d.boundRefs, r)
			}
		}
	}
	return d.boundRefs
}

// keyed is a list for looking up; of two with one name, the last.
func keyed[T any](list []T, name func(T) string) map[string]T {
	all := make(map[string]T, len(list))
	for _, one := range list {
		all[name(one)] = one
	}
	return all
}

// workspaceOf tells which workspace of the pipeline a task means.
func workspaceOf(w crds.WorkspacePipelineTaskBinding) string {
	if w.Workspace != "" {
		return w.Workspace
	}
	return w.Name
}

// workspaces returns a child's bindings, omitting those that the run does not provide.
func (d *decision) workspaces(v variables.Set, wanted []crds.WorkspacePipelineTaskBinding) []crds.WorkspaceBinding {
	var bindings []crds.WorkspaceBinding
	for _, w := range wanted {
		if b, bound := d.bindingOf(workspaceOf(w)); bound {
			bindings = append(bindings, d.bind(v, b, w.Name, w.SubPath))
		}
	}
	return bindings
}

// bind gives a workspace of the run another name, and a directory below its own. A
// claim that is made for the run is there for all of its tasks.
func (d *decision) bind(v variables.Set, b crds.WorkspaceBinding, name, subPath string) crds.WorkspaceBinding {
	if b.VolumeClaimTemplate != nil {
		b.PersistentVolumeClaim = &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claimName(d.Run, b)}
		b.VolumeClaimTemplate = nil
	}
	if replaced, err := variables.Apply(v, b); err == nil { // else it is overspent, and that is found
		b = replaced
	}
	b.Name = name
	if subPath = expandSubPath(v, subPath); isLegacy(d.Run) {
		subPath = below(subPath)
	}
	if subPath != "" {
		b.SubPath = path.Join(b.SubPath, subPath)
	}
	return b
}

// expandSubPath replaces the variables of a task's subPath. Only the pipeline's author
// can leave the binding's directory with ".."; a param or result cannot.
func expandSubPath(v variables.Set, written string) string {
	subPath := v.Text(written)
	if hasResultText(subPath) || strings.Count(subPath, "..") > strings.Count(written, "..") {
		return below(subPath)
	}
	return subPath
}

// below is a path that stays below where it begins: what a result says about a
// directory, "../secrets" say, cannot lead out of the one that the run was given.
func below(subPath string) string {
	segments := strings.Split(subPath, "/")
	for i, segment := range segments {
		if plain := variables.Plain(segment); plain == "" || plain == "." || plain == ".." {
			segments[i] = plain // path.Clean does not recognize a marked segment
		}
	}
	return strings.TrimPrefix(path.Clean("/"+strings.Join(segments, "/")), "/")
}

// embeddedWorkspaces returns the pipeline task's workspaces, followed by the others
// that its embedded task refers to or requires.
func (d *decision) embeddedWorkspaces(t *task, spec *crds.TaskSpec) ([]crds.WorkspacePipelineTaskBinding, error) {
	used, optional, legacy := map[string]bool{}, map[string]bool{}, isLegacy(d.Run)
	containers := &crds.TaskSpec{Steps: spec.Steps, Sidecars: spec.Sidecars, StepTemplate: spec.StepTemplate}
	if legacy {
		containers = &t.TaskSpec.TaskSpec
	}
	for _, name := range referencesIn(containers) {
		if w, ok := reference.Of("workspaces", name); ok && !hasResultText(name) {
			used[w.Name] = true
		}
	}
	for _, w := range spec.Workspaces {
		optional[w.Name] = w.Optional
		if _, bound := d.bindingOf(w.Name); bound && (!w.Optional || legacy) {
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
		if _, bound := d.bindingOf(workspaceOf(w)); !bound && !optional[w.Name] && !legacy {
			return nil, fmt.Errorf("expected workspace %q to be provided by pipelinerun; add it to spec.workspaces", workspaceOf(w))
		}
	}
	return all, nil
}

// tellClaims tells a run of those of its claims that were made for this one: were one
// gone, it would be waited for as if somebody might yet make it. What was said so to a
// pipeline within a pipeline has come to its runs with the other annotations.
func (d *decision) tellClaims(annotations map[string]string, bound []crds.WorkspaceBinding) {
	for _, own := range d.Run.Spec.Workspaces {
		if own.VolumeClaimTemplate == nil {
			continue
		}
		name := claimName(d.Run, own)
		uses := func(b crds.WorkspaceBinding) bool {
			return b.PersistentVolumeClaim != nil && b.PersistentVolumeClaim.ClaimName == name
		}
		if slices.ContainsFunc(bound, uses) {
			annotations[annotationClaims] = strings.TrimPrefix(annotations[annotationClaims]+","+name, ",")
		}
	}
}

// lacksClaim tells that a claim or the assistant was refused: nothing begins without them.
func (d *decision) lacksClaim() bool {
	if name, ok := d.assistantFor(""); ok && d.Refused[name] != nil {
		return true
	}
	return len(d.Refused) > 0 && slices.ContainsFunc(d.Run.Spec.Workspaces, func(b crds.WorkspaceBinding) bool {
		return b.VolumeClaimTemplate != nil && d.Refused[claimName(d.Run, b)] != nil
	})
}

// claims are made once, before the first child.
func (d *decision) claims() []Action {
	var actions []Action
	for _, b := range d.Run.Spec.Workspaces {
		template := b.VolumeClaimTemplate
		if template == nil || d.Run.Status.Annotations[annotationClaimOf+b.Name] != "" {
			continue
		}
		actions = append(actions, CreateClaim{&corev1.PersistentVolumeClaim{
			TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "PersistentVolumeClaim"},
			ObjectMeta: metav1.ObjectMeta{
				Namespace: d.Run.Namespace, Name: claimName(d.Run, b),
				Labels: template.Labels, Annotations: template.Annotations, Finalizers: template.Finalizers,
				OwnerReferences: []metav1.OwnerReference{owner(d.Run)},
			},
			Spec: template.Spec,
		}})
	}
	return actions
}
