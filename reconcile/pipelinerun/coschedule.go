package pipelinerun

import (
	"context"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/reconcile/coschedule"
	"millrace/reconcile/variables"
)

// annotationAssistants, in the status, lists the run's affinity assistants.
const annotationAssistants = "millrace.dev/affinity-assistants"

// annotationOnePVC, in the status, marks a run whose tasks must not combine PVCs. A run
// that an earlier release started lacks it, and may.
const annotationOnePVC = "millrace.dev/one-pvc-per-task"

func assistantsOf(run *crds.PipelineRun) []string {
	return strings.FieldsFunc(run.Status.Annotations[annotationAssistants], func(r rune) bool { return r == ',' })
}

// assistantFor returns the run's assistant for a workspace, or with "" for all its pods.
func (d *decision) assistantFor(workspace string) (name string, ok bool) {
	all := assistantsOf(d.Run)
	if len(all) == 0 {
		return "", false
	}
	name = coschedule.AssistantName(d.Run.Name, workspace)
	return name, slices.Contains(all, name)
}

func isClaim(b crds.WorkspaceBinding) bool {
	return b.PersistentVolumeClaim != nil || b.VolumeClaimTemplate != nil
}

func isChild(run *crds.PipelineRun) bool {
	parent := metav1.GetControllerOfNoCopy(run)
	return parent != nil && parent.Kind == crds.KindPipelineRun
}

// place assigns a child to an assistant or to a group. The children of a nested run
// share that run's assignment.
func (d *decision) place(child *metav1.ObjectMeta, workspaces []crds.WorkspacePipelineTaskBinding) {
	delete(child.Labels, coschedule.LabelGroup)
	if !isChild(d.Run) {
		delete(child.Annotations, coschedule.AnnotationAssistant)
	}
	if name, ok := d.assistantFor(""); ok {
		child.Annotations[coschedule.AnnotationAssistant] = name
	}
	for _, w := range workspaces {
		if name, ok := d.assistantFor(workspaceOf(w)); ok {
			child.Annotations[coschedule.AnnotationAssistant] = name
		}
	}
	claims := d.claimsOf(workspaces)
	delete(child.Annotations, coschedule.AnnotationSeveralPVCs)
	if len(claims) > 1 && d.Run.Status.Annotations[annotationOnePVC] == "" {
		child.Annotations[coschedule.AnnotationSeveralPVCs] = "true"
	}
	_, uid := origin(d.Run) // reruns of one source share its PVCs
	switch inherited := d.Run.Labels[coschedule.LabelGroup]; {
	case len(claims) == 0, d.config.Coschedule.Mode == coschedule.Disabled, child.Annotations[coschedule.AnnotationAssistant] != "":
	case inherited != "" && isChild(d.Run):
		child.Labels[coschedule.LabelGroup] = inherited
	case d.combinesClaims():
		child.Labels[coschedule.LabelGroup] = coschedule.Group(uid, "")
	default:
		child.Labels[coschedule.LabelGroup] = coschedule.Group(uid, claims[0])
	}
}

// claimsOf returns the distinct PVCs behind a task's workspaces.
func (d *decision) claimsOf(workspaces []crds.WorkspacePipelineTaskBinding) (claims []string) {
	for _, w := range workspaces {
		switch b, _ := d.bindingOf(workspaceOf(w)); {
		case b.VolumeClaimTemplate != nil:
			claims = append(claims, claimName(d.Run, b))
		case b.PersistentVolumeClaim != nil:
			claims = append(claims, d.claimVariables().Text(b.PersistentVolumeClaim.ClaimName))
		}
	}
	slices.Sort(claims)
	return slices.Compact(claims)
}

// claimVariables omits results, so that claimsOf gives the same answer in every plan.
func (d *decision) claimVariables() variables.Set {
	if d.claimVars == nil {
		d.claimVars = new(d.contextVariables())
		d.claimVars.SetParams(d.values)
	}
	return *d.claimVars
}

func (d *decision) allClaims() []string {
	all := make([]crds.WorkspacePipelineTaskBinding, len(d.Run.Spec.Workspaces))
	for i, b := range d.Run.Spec.Workspaces {
		all[i].Name = b.Name
	}
	return d.claimsOf(all)
}

// combinesClaims reports whether any task mounts two PVCs. A pod can be in one group
// only, so all pods with a PVC then form one group.
func (d *decision) combinesClaims() bool {
	if d.combines == nil {
		d.combines = new(len(d.allClaims()) > 1 && slices.ContainsFunc(d.tasks, func(t *task) bool {
			workspaces := t.Workspaces
			if t.TaskSpec != nil && !custom(t.PipelineTask) {
				workspaces, _ = d.embeddedWorkspaces(t, &t.TaskSpec.TaskSpec) // the task fails when it is created
			}
			return len(d.claimsOf(workspaces)) > 1
		}))
	}
	return *d.combines
}

type createAssistant struct{ Set *appsv1.StatefulSet }

func (createAssistant) action()          {}
func (a createAssistant) String() string { return "create StatefulSet " + a.Set.Name }

// assistant plans to create the run's assistant, if it has one.
func (d *decision) assistant() []Action {
	if _, ok := d.assistantFor(""); !ok || !d.config.hasObjects {
		return nil
	}
	return []Action{createAssistant{d.config.Coschedule.Assistant(d.Run, owner(d.Run), slices.DeleteFunc(d.allClaims(), hasVariables))}}
}

func (r *Reconciler) createAssistant(ctx context.Context, o *observation, set *appsv1.StatefulSet) (again bool, err error) {
	err = r.parts.Objects.CreateObject(ctx, kindStatefulSet, set)
	if apierrors.IsAlreadyExists(err) { // an earlier run may have had the same name
		existing, found, getErr := r.findObject(ctx, kindStatefulSet, set.Namespace, set.Name)
		if getErr != nil {
			return false, getErr
		}
		if !found || !metav1.IsControlledBy(existing, o.Run) {
			err = notGone(kindStatefulSet, set.Name)
		}
	}
	return o.created(set.Name, err)
}
