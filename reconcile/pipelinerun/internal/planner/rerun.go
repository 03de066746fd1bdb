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

// A Snapshot holds what a rerun copies from its source run. It is taken once, before the rerun
// waits in a concurrency group.
type Snapshot struct {
	Annotations    map[string]string               // status annotations to store in the rerun
	Claims         []*metav1.PartialObjectMetadata // the PVCs that the source run created from volumeClaimTemplates
	StoredPipeline *resolution.Document            // the remote Pipeline, as the source run stored it in a ResolutionRequest
	Failure        *failure.Failure                // why the source run cannot be reused
	CopyOf         string                          // if set, another run gets the reuse, such as the rerun that the Dashboard copied
}

// setReuseRequestAnnotation plans to write the annotation that tells a rerun from copies of it; see
// rerun.NeedsRequester.
func setReuseRequestAnnotation(run *crds.PipelineRun, snapshot *Snapshot) Plan {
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
	// If the API server rejected the ResolutionRequest that stores the Pipeline, the rerun resolves the Pipeline again.
	if doc := p.Snapshot.StoredPipeline; doc != nil && len(p.Rejected) == 0 {
		plan.Actions = slices.Insert(plan.Actions, 0, StoreDefinition(p.Run, runinfo.PipelineRef(p.Run).ResolverRef, *doc, p.now))
	}
	for _, claim := range p.Snapshot.Claims {
		if NeedsOwner(claim, p.Run) {
			plan.Actions = slices.Insert(plan.Actions, 0, Action(ShareClaim{claim}))
		}
	}
	return plan
}

// withSigningDisabled stops Tekton Chains from signing a rerun in which a TaskRun built an artifact
// from reused tasks. Omitting the artifact from status.results is not enough, because Chains can
// also read the TaskRuns' results. The TaskRun itself is still signed. It also covers a rerun that
// keeps its artifact results, because Chains signs completed runs if it is installed later.
func (p *planner) withSigningDisabled(plan Plan) Plan {
	last := plan.completionActionIndex()
	if last < 0 || p.dag == nil || len(p.dag.Rerun.Reused) == 0 || p.Run.Annotations[crds.AnnotationChainsSigned] != "" {
		return plan
	}
	disable := func() Plan {
		plan.Actions = slices.Insert(plan.Actions, last, Action(PatchMetadata{Annotations: map[string]string{crds.AnnotationChainsSigned: "failed"}}))
		return plan
	}
	completion, _ := plan.Actions[last].(PatchStatus)
	if !rerun.ChainsWatches(p.Run) && slices.ContainsFunc(completion.Status.Results, func(r crds.PipelineRunResult) bool { return rerun.IsSubject(r.Name) }) {
		return disable()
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
			return disable()
		}
	}
	if len(unread) > 0 {
		slices.Sort(unread)
		return Plan{Why: "task results may name artifacts that Tekton Chains would sign", Results: unread}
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

// Substituted replaces the variables in spec. For a rerun, the context variables name the first run
// of the series. It returns nil if spec is invalid.
func Substituted(run *crds.PipelineRun, spec *crds.PipelineSpec) *crds.PipelineSpec {
	first := *run
	first.Name, first.UID = rerun.Origin(run)
	first.Status.Annotations = map[string]string{crds.StatusSubstituted: "true"}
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

// mayBecomeSource reports whether a user can later rerun this run, which requires storing its resolved Pipeline.
func mayBecomeSource(run *crds.PipelineRun) bool { return !runinfo.IsNested(run) }

// ShareClaim adds a rerun to the owners of a PVC, so that the PVC outlives the source run.
type ShareClaim struct{ Claim *metav1.PartialObjectMetadata }

func (a ShareClaim) String() string { return "add an owner to PVC " + a.Claim.Name }

// NeedsOwner reports whether run must become an owner of a PVC that it reuses. If the PVC has no owners, a user orphaned it in order to keep it.
func NeedsOwner(claim *metav1.PartialObjectMetadata, run *crds.PipelineRun) bool {
	owners := claim.OwnerReferences
	return len(owners) > 0 && !slices.ContainsFunc(owners, func(o metav1.OwnerReference) bool { return o.UID == run.UID })
}
