package planner

import (
	"slices"
	"time"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun/children"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/placement"
	"millrace/internal/formats/runmessage"
)

// Tekton's status messages for a cancelled child. stopChildActions puts the child's kind in front.
const (
	messageCancelled = string(runmessage.ParentCancelled)
	messageTimedOut  = string(runmessage.ParentTimedOut)
)

// skipsFinally reports whether a run of Pipelines-as-Code was cancelled without its finally tasks; see crds.AnnotationSkipFinally.
func skipsFinally(run *crds.PipelineRun) bool {
	value := run.Annotations[crds.AnnotationSkipFinally]
	namesRun := value == string(run.UID) || value == crds.SkipFinallyOfNewRun && !run.HasStarted()
	return run.IsGracefullyCancelled() && value != "" && namesRun
}

// stopChildActions plans to stop a child, unless it is done or already stopping. A nested run that
// is stopping gracefully is updated if specStatus would stop it sooner.
func stopChildActions(c *dag.Child, specStatus crds.PipelineRunSpecStatus, message string) []Action {
	isRunning := c != nil && !c.Done()
	if !isRunning || c.Cancelled || c.Deleting {
		return nil
	}
	a := CancelChild{Kind: c.Kind, Name: c.Name, UID: c.UID, Version: c.Version, Message: c.Kind + " " + message}
	if c.Kind == crds.KindPipelineRun {
		if stopUrgency(c.SpecStatus) >= stopUrgency(specStatus) {
			return nil
		}
		a.As = specStatus
	}
	return []Action{a}
}

func stopUrgency(specStatus crds.PipelineRunSpecStatus) int {
	switch specStatus {
	case crds.PipelineRunSpecStatusCancelled:
		return 3
	case crds.PipelineRunSpecStatusCancelledRunFinally:
		return 2
	case crds.PipelineRunSpecStatusStoppedRunFinally:
		return 1
	default:
		return 0
	}
}

// cancelAllChildren plans to cancel every child, in name order. The UID of a child that was just
// created is not known yet, so the plan requeues the run to cancel that child later.
func cancelAllChildren(all []*dag.Child, message string) (plan Plan) {
	all = slices.Clone(all)
	slices.SortFunc(all, func(a, b *dag.Child) int { return dag.CompareNames(a.Name, b.Name) })
	for _, c := range all {
		if c.UID == "" {
			plan.Requeue = time.Second
			continue
		}
		plan.Actions = append(plan.Actions, stopChildActions(c, crds.PipelineRunSpecStatusCancelled, message)...)
	}
	return plan
}

// cancelStoppedTasks plans to stop children after a tasks or finally timeout, a graceful stop, or
// a failure in a run that fails fast.
func cancelStoppedTasks(d *dag.DAG) (plan Plan) {
	var actions []Action
	run := d.Scope.Run
	for _, t := range d.Tasks {
		if t.State.Done() {
			continue
		}
		for _, r := range t.Runs {
			switch {
			case !t.Final && d.Expired.Tasks, t.Final && d.Expired.Finally:
				actions = append(actions, stopChildActions(r.Child, crds.PipelineRunSpecStatusCancelled, messageTimedOut)...)
			case !t.Final && run.IsGracefullyCancelled():
				actions = append(actions, stopChildActions(r.Child, run.Spec.Status, messageCancelled)...)
			case !t.Final && d.FailedFirst != "" && r.IsJustCreated(): // it cannot be cancelled yet
				plan.Requeue = time.Millisecond
			case !t.Final && d.FailedFirst != "":
				actions = append(actions, stopChildActions(r.Child, crds.PipelineRunSpecStatusCancelledRunFinally, siblingFailedMessage(d.FailedFirst))...)
			case !t.Final && run.IsGracefullyStopped() && t.Kind() == crds.KindPipelineRun: // keeps the nested run's remaining tasks from starting
				actions = append(actions, stopChildActions(r.Child, run.Spec.Status, messageCancelled)...)
			}
		}
	}
	if slices.ContainsFunc(actions, cancelsCustomRun) {
		plan.Requeue = time.Millisecond // starts customTaskGracePeriod; a change to a child's spec enqueues nothing
	}
	plan.Actions = actions
	return plan
}

// cancelAndComplete completes a run that is cancelled or has timed out. As in Tekton, it does not
// wait for the children that are left. It cancels them before the status write, so that a crash loses no
// cancellation. Only a feature can make it wait.
func (p *Planner) cancelAndComplete(f *failure.Failure, childMessage string) Plan {
	if kinds := p.childKindsToList(); len(kinds) > 0 {
		return Plan{Why: "the run is stopping and may have uncached children", Kinds: kinds}
	}
	for _, feature := range p.Config.Features {
		if feature.Stop == nil {
			continue
		}
		if awaited := feature.Stop(p); awaited != "" {
			plan := cancelAllChildren(p.Children, childMessage)
			status := p.StatusBuilder().Stopping(f.Message+"; "+awaited, p.Children)
			plan.Why, plan.Actions = "the run is stopping, but "+awaited, append(plan.Actions, p.PatchStatus("", status).Actions...)
			return plan
		}
	}
	p.DAG.RecordAll()
	status := p.StatusBuilder().Interrupted(f, p.Children)
	if needed := p.DAG.NeededResults(); len(needed) > 0 {
		return Plan{Why: "task results are needed for the pipeline results", Results: needed}
	}
	plan := cancelAllChildren(p.Children, childMessage)
	plan.Why, plan.Actions = "the run is stopping: "+string(f.Reason), append(plan.Actions, p.PatchStatus("", status).Actions...)
	return plan
}

func allChildKinds() []string {
	return []string{crds.KindTaskRun, crds.KindCustomRun, crds.KindPipelineRun}
}

// childKindsToList returns the kinds of children to list from the API server before a run ends
// early. A previous leader may have created a child that neither the status nor the cache shows.
func (p *Planner) childKindsToList() (kinds []string) {
	// startTime is not decoded for an unreadable run, so check its conditions.
	started := p.Run.HasStarted() || p.DecodeErr != nil && len(p.Run.Status.Conditions) > 0
	if p.ChildrenListed || !started {
		return nil
	}
	if p.DAG == nil {
		return allChildKinds()
	}
	for _, t := range p.DAG.Tasks {
		if known := t.Recorded && t.Matrix == nil; !known && !slices.Contains(kinds, t.Kind()) {
			kinds = append(kinds, t.Kind())
		}
	}
	return kinds
}

func (p *Planner) failRun(f *failure.Failure) (plan Plan) {
	if kinds := p.childKindsToList(); len(kinds) > 0 {
		return Plan{Why: "the run is failing and may have uncached children", Kinds: kinds}
	}
	refs := p.Run.Status.ChildReferences
	if p.DAG != nil {
		p.DAG.DropUncreated()
		p.DAG.RecordAll()
		refs = p.DAG.AppendReferences(refs)
	}
	b := p.StatusBuilder()
	status := b.Failed(f, refs)
	if b.NeedsResults {
		if needed := p.DAG.NeededResults(); len(needed) > 0 {
			return Plan{Why: "the outputs of the completed tasks are needed", Results: needed}
		}
	}
	if !leavesChildrenRunning(&p.Observation, f.Reason) {
		plan = cancelAllChildren(p.Children, messageCancelled)
	}
	plan.Why, plan.Actions = "the run fails: "+string(f.Reason), append(plan.Actions, p.PatchStatus("", status).Actions...)
	return plan
}

// FailUnstartedRun fails a run that has no children.
func (p *Planner) FailUnstartedRun(f *failure.Failure) Plan {
	return p.PatchStatus("the run fails: "+string(f.Reason), p.StatusBuilder().Failed(f, p.Run.Status.ChildReferences))
}

func statusTooLargeFailure(run *crds.PipelineRun, err error) *failure.Failure {
	advice := "reduce the size of the pipeline or its params"
	if run.Status.PipelineSpec != nil {
		advice = "use fewer tasks or smaller results"
	}
	return failure.New(crds.PipelineRunReasonFailed, "the run cannot be stored: %v; %s", err, advice)
}

// cancelLeftoverChildren cancels the children that still run after their parent has completed.
func cancelLeftoverChildren(o *Observation) (plan Plan) {
	if !leavesChildrenRunning(o, crds.PipelineRunReason(o.Run.Succeeded().Reason)) {
		plan = cancelAllChildren(o.Children, messageCancelled)
	}
	plan.Why = "the run is done"
	if len(plan.Actions) > 0 {
		plan.Why = "the run is done and its children are not"
	}
	return plan
}

// withCleanup deletes affinity assistants and PVCs just before the write that completes the run. In
// this order, a crash only repeats the deletions, and a completed run needs no API call.
func (p *Planner) withCleanup(plan Plan) Plan {
	last := CompletionActionIndex(plan)
	if last < 0 || p.Run.Status.PipelineSpec == nil {
		return plan
	}
	var deletions []Action
	for _, name := range runinfo.Assistants(p.Run) {
		deletions = append(deletions, DeleteObject{Kind: KindStatefulSet, Name: name})
	}
	// Remove the PVC finalizer even if a cancelled or timed-out run still has running children. The
	// run does not wait for them, and nothing would remove the finalizer later.
	timedOut := p.DAG != nil && (p.DAG.Expired.Pipeline || p.DAG.Expired.Tasks)
	unprotect := !p.HasRunningChildren() || p.Run.IsCancelled() || timedOut
	_, perRun := children.AssistantFor(p.Run, "")
	requested := p.Run.Annotations[crds.AnnotationAutoCleanupPVC] == "true" && p.Config.Children.Placement.Mode != placement.Disabled
	for _, b := range p.Run.Spec.Workspaces {
		if b.VolumeClaimTemplate != nil && (perRun || requested) {
			deletions = append(deletions, DeleteObject{KindPVC, children.TemplateClaimName(p.Run, b), unprotect})
		}
	}
	if len(deletions) > 0 && !p.Confirmed {
		return Plan{Why: "the run needs cleanup but the cached run may be stale", Confirm: true}
	}
	plan.Actions = slices.Insert(plan.Actions, last, deletions...)
	return plan
}
