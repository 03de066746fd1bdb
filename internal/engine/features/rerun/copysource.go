package rerun

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/base/notes"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/pipelinerun/scope"
	"millrace/internal/engine/rerunplan"
	"millrace/internal/engine/resolution"
	"millrace/internal/formats/runwarning"
)

// A snapshot holds what a rerun copies from its source run. It is taken once, before the rerun
// waits in a concurrency group.
type snapshot struct {
	Pending     []resolution.Outcome            // definitions that a resolver is still fetching; if there are any, no other field counts
	Annotations map[string]string               // status annotations to store in the rerun
	Claims      []*metav1.PartialObjectMetadata // the PVCs from volumeClaimTemplates that the rerun takes over
	Failure     *failure.Failure                // why the source run cannot be reused
	CopyOf      string                          // if set, another run gets the reuse, such as the rerun that the Dashboard copied
}

// copySource makes the writes that precede a rerun's start.
func copySource(p *planner.Planner) (planner.Plan, bool) {
	s := notes.Get[*snapshot](p.Notes)
	switch {
	case rerunplan.NeedsRequester(p.Run):
		return nameRequester(p, cmp.Or(s, &snapshot{})), true
	case s == nil, rerunplan.IsRerun(p.Run), p.State == planner.CancelledEarly:
		return planner.Plan{}, false
	case len(s.Pending) > 0:
		return p.AwaitResolver(crds.PipelineRunReasonResolvingTaskRef, "definitions to compare", s.Pending...), true
	default:
		return storeSnapshot(p, s), true
	}
}

// nameRequester writes the annotation that tells a rerun from copies of it; see rerunplan.NeedsRequester.
func nameRequester(p *planner.Planner, s *snapshot) planner.Plan {
	name := cmp.Or(s.CopyOf, p.Run.Name)
	patch := planner.PatchMetadata{Annotations: map[string]string{crds.AnnotationReuseRequest: name + "/" + p.Run.Annotations[crds.AnnotationRerunOf]}}
	return planner.Plan{Why: "copies of the rerun must run every task", Actions: []planner.Action{patch}, Requeue: time.Millisecond}
}

// restartIfEdited turns a rerun into an ordinary run if its Pipeline is not the one that its source executed. It is called
// whenever the rerun is about to start, so it also finds an edit that was made while the rerun was queued.
func restartIfEdited(p *planner.Planner, s *scope.Scope, _ *crds.PipelineSpec) (planner.Plan, bool) {
	if !rerunplan.IsRerun(p.Run) || rerunplan.RanPipeline(p.Run, s.Run.Status.PipelineSpec) {
		return planner.Plan{}, false
	}
	status := p.Run.Status
	status.Annotations = withObstacle(status.Annotations, p.Run.Annotations[crds.AnnotationRerunOf], "the Pipeline has changed")
	maps.DeleteFunc(status.Annotations, func(name, _ string) bool { return storesDecision(name) })
	plan := p.PatchStatus("the rerun's Pipeline has changed", status)
	plan.Requeue = time.Millisecond
	return plan, true
}

// withObstacle returns a copy of a rerun's status annotations that says why every task runs.
func withObstacle(annotations map[string]string, source, obstacle string) map[string]string {
	why := fmt.Sprintf("cannot continue PipelineRun %q: %s", source, obstacle)
	return runwarning.Add(collect.Merged(annotations, map[string]string{crds.StatusNotReused: why}), notReused(why))
}

func prepareStatus(p *planner.Planner, started *crds.PipelineRun) *failure.Failure {
	delete(started.Status.Annotations, crds.StatusSourcePipeline)
	recordNestedPipeline(p, started)
	return nil
}

func storeSnapshot(p *planner.Planner, s *snapshot) planner.Plan {
	if s.Failure != nil {
		return p.FailEarly(s.Failure)
	}
	next := p.AddStatusAnnotations("the rerun copies its source", s.Annotations)
	for _, claim := range s.Claims {
		if !hasTakenOver(p.Run, claim) {
			next.Actions = slices.Insert(next.Actions, 0, planner.Action(shareClaim{claim}))
		}
	}
	return next
}

// withSigningDisabled stops Tekton Chains from signing a rerun in which a TaskRun built an artifact
// from reused tasks. Omitting the artifact from status.results is not enough, because Chains can
// also read the TaskRuns' results. The TaskRun itself is still signed. It also covers a rerun that
// keeps its artifact results, because Chains signs completed runs if it is installed later.
func withSigningDisabled(p *planner.Planner, next planner.Plan) planner.Plan {
	last := planner.CompletionActionIndex(next)
	reusesTasks := p.DAG != nil && len(p.DAG.Earlier) > 0
	if last < 0 || !reusesTasks || p.Run.Annotations[crds.AnnotationChainsSigned] != "" {
		return next
	}
	disable := func() planner.Plan {
		unsigned := planner.PatchMetadata{Annotations: map[string]string{crds.AnnotationChainsSigned: "failed"}}
		next.Actions = slices.Insert(next.Actions, last, planner.Action(unsigned))
		return next
	}
	completion, _ := next.Actions[last].(planner.PatchStatus)
	isSubject := func(r crds.PipelineRunResult) bool { return rerunplan.IsSubject(r.Name) }
	if !rerunplan.ChainsWatches(p.Run) && slices.ContainsFunc(completion.Status.Results, isSubject) {
		return disable()
	}
	affected := affectedByReuse(p.DAG)
	var unread []string
	for _, c := range p.Children {
		if c.Kind != crds.KindTaskRun || !c.Done() || !affected[p.DAG.Task(c.PipelineTask)] {
			continue
		}
		results, read := p.DAG.Results[c.Name]
		if !read {
			unread = append(unread, c.Name)
		}
		if slices.ContainsFunc(results, func(r crds.TaskRunResult) bool { return rerunplan.IsSubject(r.Name) }) {
			return disable()
		}
	}
	if len(unread) > 0 {
		slices.Sort(unread)
		return planner.Plan{Why: "task results may name artifacts that Tekton Chains would sign", Results: unread}
	}
	return next
}

// claimsByWorkspace returns the PVC behind each workspace of a run that has started.
func claimsByWorkspace(run *crds.PipelineRun, config *planner.Config) (map[string]string, *failure.Failure) {
	p := &planner.Planner{Run: run, Config: config}
	if f := p.LoadPipeline(run.Status.PipelineSpec); f != nil {
		return nil, f
	}
	claims := map[string]string{}
	for _, b := range run.Spec.Workspaces {
		if names := p.ChildBuilder.ClaimNames([]crds.WorkspacePipelineTaskBinding{{Name: b.Name}}); len(names) > 0 {
			claims[b.Name] = names[0]
		}
	}
	return claims, nil
}

// hasTakenOver reports whether run is already the last run of a PVC; see takeOver.
func hasTakenOver(run *crds.PipelineRun, claim *metav1.PartialObjectMetadata) bool {
	return claim.Annotations[crds.AnnotationLastRun] == lastRunValue(run)
}

func lastRunValue(run *crds.PipelineRun) string { return run.Name + "/" + string(run.UID) }
