package planner

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/reconcile/pipelinerun/internal/failure"
	"millrace/reconcile/pipelinerun/internal/runinfo"
	"millrace/reconcile/rerun"
	"millrace/reconcile/resolution"
)

// A Snapshot holds what a rerun copies from its source run. It is taken once, before any queueing.
type Snapshot struct {
	Annotations map[string]string               // status annotations to store in the rerun
	Claims      []*metav1.PartialObjectMetadata // the PVCs that the source run created from volumeClaimTemplates
	Pinned      *resolution.Document            // the remote Pipeline that the source run resolved and stored
	Failure     *failure.Failure                // why the source run cannot be reused
	CopyOf      string                          // the rerun that the Dashboard copied to create this run
}

// recordReuseRequester plans to store which run requested reuse; see rerun.NeedsRequester.
func recordReuseRequester(run *crds.PipelineRun, snapshot *Snapshot) Plan {
	name := run.Name
	if snapshot != nil && snapshot.CopyOf != "" {
		name = snapshot.CopyOf
	}
	patch := PatchMetadata{Annotations: map[string]string{crds.AnnotationReuseRequest: name + "/" + run.Annotations[crds.AnnotationRerunOf]}}
	return Plan{Why: "copies of the rerun must run every task", Actions: []Action{patch}, Requeue: time.Millisecond}
}

func (p *planner) storeRerunSnapshot() Plan {
	if p.Snapshot.Failure != nil {
		return p.withMetadataPatch(p.failUnstartedRun(p.Snapshot.Failure))
	}
	plan := p.addStatusAnnotations("the rerun copies its source", p.Snapshot.Annotations)
	if doc := p.Snapshot.Pinned; doc != nil && len(p.Rejected) == 0 { // if storing the Pipeline was rejected, the rerun resolves it again
		plan.Actions = slices.Insert(plan.Actions, 0, pinDefinitionAction(p.Run, runinfo.PipelineRef(p.Run).ResolverRef, *doc, p.now))
	}
	for _, claim := range p.Snapshot.Claims {
		// Skip a PVC that has no owners, because a user orphaned it in order to keep it.
		if owners := claim.OwnerReferences; len(owners) > 0 && !slices.ContainsFunc(owners, func(o metav1.OwnerReference) bool { return o.UID == p.Run.UID }) {
			plan.Actions = slices.Insert(plan.Actions, 0, Action(ShareClaim{claim}))
		}
	}
	return plan
}

// annotationChainsSigned, with the value "failed", makes Tekton Chains leave a run unsigned.
const annotationChainsSigned = "chains.tekton.dev/signed"

// withSigningDisabled keeps Tekton Chains from signing a rerun whose TaskRuns report an artifact
// that depends on reused tasks. Chains' deep inspection would find that artifact even though
// status.results omits it. The TaskRun itself is still signed.
func (p *planner) withSigningDisabled(plan Plan) Plan {
	last := plan.completionActionIndex()
	if last < 0 || p.dag == nil || len(p.dag.Rerun.Reused) == 0 || p.Run.Annotations[annotationChainsSigned] != "" {
		return plan
	}
	affected := p.dag.AffectedByReuse()
	var unread []string
	for _, c := range p.Children {
		if c.Kind != crds.KindTaskRun || !c.Done() || !affected[p.dag.Task(c.PipelineTask)] {
			continue
		}
		results, read := p.dag.Results[c.Name]
		if !read {
			unread = append(unread, c.Name)
		}
		if slices.ContainsFunc(results, func(r crds.TaskRunResult) bool { return rerun.IsSubject(r.Name) }) {
			plan.Actions = slices.Insert(plan.Actions, last, Action(PatchMetadata{Annotations: map[string]string{annotationChainsSigned: "failed"}}))
			return plan
		}
	}
	if len(unread) > 0 {
		slices.Sort(unread)
		return Plan{Why: "task results may be subjects of provenance", Results: unread}
	}
	return plan
}

// ClaimsByWorkspace returns the PVC behind each workspace of a run that has started.
func ClaimsByWorkspace(run *crds.PipelineRun, config *Config) (map[string]string, *failure.Failure) {
	p := &planner{Observation: Observation{Run: run}, config: config}
	if f := p.loadPipeline(run.Status.PipelineSpec); f != nil {
		return nil, f
	}
	claims := map[string]string{}
	for _, b := range run.Spec.Workspaces {
		if names := p.childBuilder.ClaimNames([]crds.WorkspacePipelineTaskBinding{{Name: b.Name}}); len(names) > 0 {
			claims[b.Name] = names[0]
		}
	}
	return claims, nil
}

// Substituted returns spec with the variables of the original run in a series of reruns
// substituted. It returns nil if spec is invalid for that run.
func Substituted(run *crds.PipelineRun, spec *crds.PipelineSpec) *crds.PipelineSpec {
	first := *run
	first.Name, first.UID = rerun.Origin(run)
	first.Status.Annotations = map[string]string{runinfo.AnnotationSubstituted: "true"}
	first.Status.ChildReferences = nil
	p := &planner{Observation: Observation{Run: &first}, config: &Config{}}
	if f := p.loadPipeline(spec); f != nil {
		return nil
	}
	substituted, err := p.dag.Scope.Substitute()
	if err != nil {
		return nil
	}
	return substituted
}
