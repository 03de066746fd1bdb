package pipelinerun

import (
	"cmp"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"millrace/crds"
	"millrace/internal/runs/reuse"
	"millrace/reconcile"
	"millrace/reconcile/coschedule"
	"millrace/reconcile/resolution"
)

// Labels and annotations that tkn, dashboards and Tekton's own tests look for.
const (
	labelPipeline       = crds.LabelPipeline
	labelPipelineRun    = "tekton.dev/pipelineRun"
	labelPipelineRunUID = "tekton.dev/pipelineRunUID"
	labelPipelineTask   = "tekton.dev/pipelineTask"
	labelMemberOf       = "tekton.dev/memberOf"

	memberOfTasks   = "tasks"
	memberOfFinally = "finally"

	// annotationOnError tells the run of a task that its pipeline ignores its failure.
	annotationOnError     = "pipeline.tekton.dev/pipeline-task-on-error"
	annotationLastApplied = "kubectl.kubernetes.io/last-applied-configuration"
	// annotationMessage is, of a PipelineRun, what spec.statusMessage is of a TaskRun: why
	// the PipelineRun around it has asked it to end.
	annotationMessage = "millrace.dev/status-message"
	// annotationClaims tells a run which claims of its workspaces were made for its
	// pipeline before it: their names, with commas between them.
	annotationClaims = "millrace.dev/pipeline-claims"
)

// staysWithRun reports whether a run's annotation is withheld from its children.
// Tekton Chains would skip a child that had its annotations from the start.
func staysWithRun(annotation string) bool {
	return !resolution.IsInheritable(annotation) || annotation == annotationMessage || crds.IsReservedAnnotation(annotation)
}

// childName is the run of a task, or the one of a combination of its matrix. It is
// the same for every reconcile, so that a second run for the same cannot be made: the
// API server refuses the name. A matrix of one combination has no number, as in Tekton.
func childName(run *crds.PipelineRun, task string, combination, combinations int) string {
	base := reconcile.ChildName(run.Name, "-"+task)
	if combinations <= 1 {
		return base
	}
	index := "-" + strconv.Itoa(combination)
	name := reconcile.ChildName(run.Name, "-"+task+index)
	if strings.HasSuffix(name, index) || isLegacy(run) {
		return name
	}
	// Truncation removed the index.
	room := reconcile.MaxName - len("-"+strconv.Itoa(combinations))
	return base[:min(len(base), room)] + index
}

const annotationClaimOf = reuse.AnnotationClaimOf

// claimName returns the PVC of a volumeClaimTemplate.
func claimName(run *crds.PipelineRun, b crds.WorkspaceBinding) string {
	return cmp.Or(run.Status.Annotations[annotationClaimOf+b.Name], coschedule.ClaimName(run.UID, b))
}

// pipelineName is what $(context.pipeline.name) and messages call the pipeline.
func pipelineName(run *crds.PipelineRun) string {
	if name := run.Labels[labelPipeline]; name != "" && run.HasStarted() && run.Spec.PipelineRef != nil {
		return name
	}
	if key, err := pipelineOf(run); err == nil && key.Name != "" {
		return key.Name
	}
	return run.Name
}

func owner(run *crds.PipelineRun) metav1.OwnerReference {
	return reconcile.ControllerReference(run, schema.GroupVersionKind{Group: crds.Group, Version: crds.Version, Kind: crds.KindPipelineRun})
}
