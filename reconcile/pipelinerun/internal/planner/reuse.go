package planner

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/reconcile/pipelinerun/internal/runinfo"
	"millrace/reconcile/pipelinerun/internal/scope"
	"millrace/reconcile/rerun"
	"millrace/reconcile/resolution"
)

// A ReuseQuery asks which earlier run a starting run with crds.AnnotationReuseKey can continue.
type ReuseQuery struct {
	Key      string
	Run      *crds.PipelineRun  // with its inherited metadata and its substituted pipeline
	Pipeline *crds.PipelineSpec // as its author wrote it
}

// Reuse answers a ReuseQuery. It is stored by the status write that starts the run, so a crash cannot leave half of it.
type Reuse struct {
	Pending     []resolution.Outcome // definitions that a resolver is still fetching; if there are any, no other field is set
	Label       string               // the value of crds.LabelReuse
	Annotations map[string]string    // for the run's status
	Reserve     *ReserveSource       // nil if every task runs, and once the action has succeeded
}

// ReserveSource makes a run the only one that continues Source, and an owner of the PVCs of Source.
type ReserveSource struct {
	Source *crds.PipelineRun
	Claims []*metav1.PartialObjectMetadata
}

func (a ReserveSource) String() string { return "reserve PipelineRun " + a.Source.Name }

// prepareReuse plans what a run with a reuse key needs before it starts. ok is false if the run can start.
func (p *planner) prepareReuse(s *scope.Scope, written *crds.PipelineSpec) (_ Plan, ok bool) {
	key := s.Run.Annotations[crds.AnnotationReuseKey]
	switch {
	// No key describes uploaded files. A run that already has children was started by Tekton.
	case key == "", runinfo.IsNested(p.Run), rerun.IsRerun(p.Run), p.Run.Annotations[crds.AnnotationLocalSource] != "", len(p.Children) > 0:
		return Plan{}, false
	case p.Reuse == nil:
		return Plan{Why: "the run has a reuse key", Reuse: &ReuseQuery{s.Vars.Text(key), s.Run, written}}, true
	case len(p.Reuse.Pending) > 0:
		return p.awaitResolver(crds.PipelineRunReasonResolvingTaskRef, "definitions to compare", p.Reuse.Pending...), true
	case p.Reuse.Reserve == nil:
		return Plan{}, false
	case !p.Confirmed:
		return Plan{Why: "the run may have started already", Confirm: true}, true
	default:
		return Plan{Why: "the run continues an earlier one", Actions: []Action{*p.Reuse.Reserve}}, true
	}
}
