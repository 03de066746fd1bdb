package concurrency

import (
	"slices"
	"time"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/base/notes"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/pipelinerun/children"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/pipelinerun/runstatus"
	"millrace/internal/engine/pipelinerun/scope"
	"millrace/internal/engine/taskrun"
	taskfailure "millrace/internal/engine/taskrun/failure"
	taskplanner "millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/engine/taskrun/taskspec"
	"millrace/internal/engine/variables"
	"millrace/internal/formats/externalqueue"
)

// TaskRuns attaches the feature to the TaskRun reconciler. If groups is nil, runs join their groups but do not wait.
func TaskRuns(groups *Groups) taskrun.Feature {
	return taskrun.Feature{Plan: taskplanner.Feature{Hold: holdTaskRun, Start: joinTaskRun}, Observe: observer{groups}.taskRun}
}

// PipelineRuns attaches the feature to the PipelineRun reconciler.
func PipelineRuns(groups *Groups) pipelinerun.Feature {
	return pipelinerun.Feature{
		Plan:     planner.Feature{Override: cancelIfStoppedInQueue, Hold: holdPipelineRun, Start: joinPipelineRun},
		Children: children.Feature{Inherit: inherit}, Observe: observer{groups}.pipelineRun,
	}
}

// An arrival is the resourceVersion that will order a run in its queue. The other note is the *Wait of a queued run.
type arrival string

const whyJoin, whyWait = "the run joins its concurrency group", "the run waits for its concurrency group"

func joinTaskRun(pl *taskplanner.Planner, next *crds.TaskRunStatus) (taskplanner.Plan, bool) {
	if pl.State != taskplanner.Unresolved {
		return taskplanner.Plan{}, false
	}
	vars := func() variables.Set {
		return taskspec.WithContext(pl.Run, taskspec.RunVariables(pl.Run, next.TaskSpec))
	}
	labels, annotations, err := Join(crds.KindTaskRun, pl.Run, string(notes.Get[arrival](pl.Notes)), vars, pl.Clock.Now)
	if err != nil {
		return pl.FailWithTaskMetadata(taskfailure.Invalid("%v", err)), true
	}
	patch := taskplanner.PatchMetadata{Labels: labels, Annotations: annotations}
	return taskplanner.Plan{Why: whyJoin, Actions: []taskplanner.Action{patch}, Requeue: time.Millisecond}, labels != nil
}

func holdTaskRun(pl *taskplanner.Planner) (taskplanner.Plan, bool) {
	wait := notes.Get[*Wait](pl.Notes)
	if wait == nil {
		return taskplanner.Plan{}, false
	}
	p := taskplanner.Plan{Why: whyWait}
	if wait.Message != "" {
		p = pl.PatchStatus(p.Why, pl.WithCondition(pl.Run.Status, status.InProgress(crds.ReasonQueued, wait.Message)))
	}
	p.Requeue = wait.Retry
	return p, true
}

func joinPipelineRun(p *planner.Planner, s *scope.Scope, _ *crds.PipelineSpec) (planner.Plan, bool) {
	vars := func() variables.Set { return s.Vars }
	labels, annotations, err := Join(crds.KindPipelineRun, s.Run, string(notes.Get[arrival](p.Notes)), vars, p.Now)
	if err != nil {
		return p.FailUnstartedRun(failure.Invalid("PipelineRun %s can't be Run: %v", runinfo.Key(p.Run), err)), true
	}
	if labels == nil {
		return planner.Plan{}, false
	}
	inherited := p.InheritedMetadata()
	patch := planner.PatchMetadata{Labels: collect.Merged(inherited.Labels, labels), Annotations: collect.Merged(inherited.Annotations, annotations)}
	return planner.Plan{Why: whyJoin, Actions: []planner.Action{patch}, Requeue: time.Millisecond}, true
}

// cancelIfStoppedInQueue ends a run that was gracefully stopped or cancelled before it started.
func cancelIfStoppedInQueue(p *planner.Planner) (planner.Plan, bool) {
	if p.Run.Status.PipelineSpec != nil || !runinfo.IsEndingGracefully(p.Run) || !Joined(p.Run) {
		return planner.Plan{}, false
	}
	return p.FailEarly(p.StatusBuilder().Cancelled()), true
}

func holdPipelineRun(p *planner.Planner) (planner.Plan, bool) {
	wait := notes.Get[*Wait](p.Notes)
	if awaitsAdmission(p.Run) {
		return joinWhilePending(p, wait), true
	}
	if wait == nil {
		return planner.Plan{}, false
	}
	next := planner.Plan{Why: whyWait}
	if wait.Message != "" {
		next = p.PatchStatus(next.Why, p.StatusBuilder().WithCondition(runstatus.Ongoing(crds.ReasonQueued, wait.Message)))
	}
	next.Requeue = wait.Retry
	return next, true
}

// awaitsAdmission reports whether a run is pending in another controller's queue, such as Kueue's.
func awaitsAdmission(run *crds.PipelineRun) bool {
	return run.IsPending() && !run.HasStarted() && externalqueue.Controller(run) != ""
}

// joinWhilePending keeps such a run pending, but lets it join its group, so that cancel-in-progress applies to it.
// An invalid run does not join. It fails only after admission, because its definitions may still change.
func joinWhilePending(p *planner.Planner, wait *Wait) planner.Plan {
	const group = crds.AnnotationConcurrencyGroup
	next := p.PatchStatus("another controller queues the run", p.PendingStatus())
	switch admitted := p.Assuming(""); {
	case wait != nil:
		next.Requeue = wait.Retry
	case Joined(p.Run):
	case p.Run.Annotations[group] != "" || admitted.InheritedMetadata().Annotations[group] != "":
		start := admitted.StartRun()
		if lookups := planner.DefinitionLookups(start); planner.HasLookups(lookups) {
			return lookups
		}
		next.Actions, next.Requeue = append(slices.DeleteFunc(start.Actions, needsAdmission), next.Actions...), start.Requeue
	}
	return p.WithMetadataPatch(next)
}

// needsAdmission reports whether an action does more than resolve a definition or join a concurrency group.
func needsAdmission(a planner.Action) bool {
	switch a.(type) {
	case planner.CreateRequest, planner.PatchMetadata:
		return false
	default:
		return true
	}
}

// inherit replaces the parent's group membership in a child's metadata with the slots that its ancestors hold.
func inherit(labels, annotations map[string]string, parent *crds.PipelineRun) {
	if parent.Labels[Label] == "" && parent.Annotations[crds.AnnotationParentQueues] == "" {
		crds.StripGroupMembership(labels, annotations) // all that Inherit would change, at less cost
		return
	}
	Inherit(labels, annotations, parent)
}
