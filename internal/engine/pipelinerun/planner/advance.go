package planner

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"millrace/crds"
	"millrace/internal/base/kubetext"
	"millrace/internal/base/notes"
	"millrace/internal/engine/pipelinerun/check"
	"millrace/internal/engine/pipelinerun/children"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/pipelinerun/runstatus"
	"millrace/internal/engine/rejection"
	"millrace/internal/engine/timing"
	"millrace/internal/engine/variables"
)

// advanceRun plans the next step of a run that has started.
func (p *Planner) advanceRun() Plan {
	for _, name := range p.Untraced {
		if !runinfo.IsUntraced(p.Run, name) { // a later process may get the history, but cannot undo what follows from this failure
			all := strings.TrimSpace(p.Run.Status.Annotations[crds.StatusUntraced] + " " + name)
			return p.storeThenAdvance(map[string]string{crds.StatusUntraced: all})
		}
	}
	if hasOverdueCustomRuns(&p.Observation, p.Now) {
		if !p.ChildrenListed && p.Run.Status.FinallyStartTime == nil {
			return Plan{Why: "a custom task has not stopped, or the cache is stale", Kinds: allChildKinds()}
		}
		p.Children = withCustomRunsStopped(p.Children)
	}
	if f := p.LoadPipeline(p.Run.Status.PipelineSpec); f != nil {
		return p.failRun(f) // status.pipelineSpec was valid when the controller wrote it, so another client has modified it
	}
	if missing := p.DAG.Restore(); len(missing) > 0 {
		slices.Sort(missing)
		return Plan{Why: "recorded children are missing from the cache", Missing: missing}
	}
	if p.Run.IsCancelled() && !parentTimedOut(p.Run) {
		return p.cancelAndComplete(p.StatusBuilder().Cancelled(), messageCancelled)
	}
	if plan, ok := p.applyDeadlines(); !ok {
		return plan
	}
	if plan, ok := p.evaluateTasks(); !ok {
		return plan
	}
	if p.DAG.PipelineTimedOut() && parentTimedOut(p.Run) {
		return p.cancelAndComplete(p.StatusBuilder().Cancelled(), messageTimedOut)
	}
	if p.DAG.PipelineTimedOut() {
		return p.cancelAndComplete(p.StatusBuilder().PipelineTimedOut(), messageTimedOut)
	}
	if len(p.DAG.Finally()) == 0 && p.DAG.TasksTimedOut() {
		return p.cancelAndComplete(p.StatusBuilder().TasksTimedOut(), messageTimedOut)
	}
	return p.scheduleTasks()
}

// evaluateTasks updates the task states. If ok is false, the caller must return the plan.
func (p *Planner) evaluateTasks() (_ Plan, ok bool) {
	if f := p.DAG.Evaluate(); f != nil {
		return p.failRun(f), false
	}
	decisions := p.unstoredDecisions()
	if needed := p.DAG.NeededResults(); len(needed) > 0 {
		return Plan{Why: "task results are needed to continue", Results: needed}, false
	}
	if len(decisions) > 0 {
		return p.storeThenAdvance(decisions), false
	}
	return Plan{}, true
}

// scheduleTasks cancels the children that must stop, starts the ready tasks and writes the status.
func (p *Planner) scheduleTasks() Plan {
	if deadline := unstoredCustomTaskDeadline(p.DAG, p.Children, p.Now); deadline != nil {
		return p.storeThenAdvance(deadline)
	}
	blocked, retry, f := p.checkRejectedCreates()
	if f != nil {
		return p.failRun(f)
	}
	plan := cancelStoppedTasks(p.DAG)
	needsVolumes := len(p.Run.Status.ChildReferences) == 0
	started := map[*dag.Task]bool{}
	for i := 0; i < len(p.DAG.Tasks); i++ {
		t := p.DAG.Tasks[i]
		if t.State != dag.Ready || started[t] {
			continue
		}
		started[t] = true
		inputs, f := p.notesForTask(t)
		if f != nil {
			return p.failRun(f)
		}
		if needed := p.DAG.NeededResults(); len(inputs) > 0 && len(needed) > 0 {
			return Plan{Why: "the outputs of earlier tasks are needed", Results: needed}
		}
		creates, f := p.startTask(t, inputs)
		if t.Rejection != nil { // save the error in the status, so that the task stays failed even if a later create would succeed
			return p.AddStatusAnnotations("task "+t.Name+" cannot be run",
				map[string]string{crds.StatusRejected + t.Name: string(t.Rejection.Reason) + ": " + t.Rejection.Message})
		}
		if f != nil {
			return p.failRun(f)
		}
		if len(creates) > 0 && needsVolumes {
			plan.Actions, needsVolumes = append(plan.Actions, p.createPVCAndAssistantActions()...), false
		}
		plan.Actions = append(plan.Actions, creates...)
		if t.State.Done() { // the task's children already existed and have completed, so no watch event will trigger another evaluation
			if other, ok := p.evaluateTasks(); !ok {
				return other
			}
			i = -1 // restart the loop, because earlier tasks may be ready now
		}
	}
	return p.withStatusUpdate(plan, blocked, retry)
}

// withStatusUpdate adds the status write to a plan. If information is missing, it returns a plan of
// lookups instead.
func (p *Planner) withStatusUpdate(plan Plan, blocked runstatus.Blocked, retry time.Duration) Plan {
	// A create cannot have a precondition on the parent's resourceVersion, so check first that the cached run is current.
	if plan.createsChild() && !p.Confirmed {
		return Plan{Why: "a task is ready but the cached run may be stale", Confirm: true}
	}
	if lookup := p.lookUpAllChildren(plan); HasLookups(lookup) {
		return lookup
	}
	status := p.StatusBuilder().Progress(blocked)
	if needed := p.DAG.NeededResults(); len(needed) > 0 {
		return Plan{Why: "task results are needed for the pipeline results", Results: needed}
	}
	if status.CompletionTime == nil {
		grace, _ := customTaskGraceLeft(p.Run, p.Now)
		retry = timing.Soonest(retry, grace)
		plan.Requeue = timing.Soonest(timing.Soonest(plan.Requeue, retry), runinfo.TimeoutsOf(p.Run, p.Config.DefaultTimeout).UntilNext(&status, p.Now))
	} else if kinds := p.childKindsToList(); len(kinds) > 0 && p.DAG.EndsEarly() {
		return Plan{Why: "the run is stopping early and may have uncached children", Kinds: kinds}
	}
	plan.Why = runstatus.Summary(p.DAG)
	plan.Actions = append(plan.Actions, p.PatchStatus("", status).Actions...)
	return plan
}

// maxRejectedCreates is the number of rejected creates after which a reconcile stops creating
// children. That many rejections probably share a cause, such as a quota.
const maxRejectedCreates = 3

func (p *Planner) startTask(t *dag.Task, inputs notes.Set) (creates []Action, _ *failure.Failure) {
	f := p.DAG.Start(t, func(name string, combination crds.Params) (bool, *failure.Failure) {
		switch err := p.Rejected[name]; {
		case apierrors.IsAlreadyExists(err):
			return false, t.Reject(childCreationFailure(name, err))
		case err != nil, len(p.Rejected) >= maxRejectedCreates, p.Rejected.includesPVCOrAssistant(p.Run):
			return false, nil
		}
		action, err := createChild(p.ChildBuilder, t.Kind(), children.Request{
			Task: t.Node, Name: name, Combination: combination, IgnoreFailure: t.IgnoresFailure(), Notes: inputs, Results: p.DAG.Results,
		})
		if create, ok := action.(CreateTaskRun); ok && err == nil {
			if invalid := check.Child(create.Run, p.Config.Check); invalid != nil {
				return false, t.Reject(childCreationFailure(name, invalid))
			}
		}
		if err == nil {
			creates = append(creates, action)
			return true, nil
		}
		// Exceeding a size limit in variable substitution fails only the task. Other errors fail
		// the run, as in Tekton.
		f := failure.New(crds.PipelineRunReasonCreateRunFailed, "pipeline task %q: %v", t.Name, err)
		if errors.Is(err, variables.ErrTooManyLiterals) || p.DAG.Scope.Vars.Overspent() != nil {
			return false, t.Reject(f)
		}
		return false, f
	})
	return creates, f
}

func createChild(b *children.Builder, kind string, req children.Request) (Action, error) {
	switch kind {
	case crds.KindPipelineRun:
		run, err := b.PipelineRun(req)
		return CreatePipelineRun{run}, err
	case crds.KindCustomRun:
		run, err := b.CustomRun(req)
		return CreateCustomRun{run}, err
	default:
		run, err := b.TaskRun(req)
		return CreateTaskRun{run}, err
	}
}

// createPVCAndAssistantActions returns the creates that must precede the run's first child.
func (p *Planner) createPVCAndAssistantActions() (actions []Action) {
	for _, claim := range children.Claims(p.Run) {
		actions = append(actions, CreateClaim{claim})
	}
	if _, ok := children.AssistantFor(p.Run, ""); ok {
		actions = append(actions, CreateAssistant{p.ChildBuilder.Assistant()})
	}
	return actions
}

// Rejections are the creates that the API server rejected, by object name.
type Rejections map[string]error

func (r Rejections) includesPVCOrAssistant(run *crds.PipelineRun) bool {
	if name, ok := children.AssistantFor(run, ""); ok && r[name] != nil {
		return true
	}
	return len(r) > 0 && slices.ContainsFunc(run.Spec.Workspaces, func(b crds.WorkspaceBinding) bool {
		return b.VolumeClaimTemplate != nil && r[children.TemplateClaimName(run, b)] != nil
	})
}

// checkRejectedCreates fails the run for a permanent rejection, and schedules a retry for the others.
func (p *Planner) checkRejectedCreates() (blocked runstatus.Blocked, retry time.Duration, _ *failure.Failure) {
	if len(p.Rejected) == 0 {
		return blocked, 0, nil
	}
	for _, name := range slices.Sorted(maps.Keys(p.Rejected)) {
		isPVC := slices.ContainsFunc(children.Claims(p.Run), func(claim *corev1.PersistentVolumeClaim) bool { return claim.Name == name })
		switch err := p.Rejected[name]; {
		case apierrors.IsAlreadyExists(err):
			continue // a name conflict fails only the task; see startTask
		case isPVC && !shouldRetryPVC(err, p.Run, p.Now):
			return blocked, 0, failure.New(crds.PipelineRunReasonCouldntCreateWorkspacePVC,
				"Failed to create PVC for PipelineRun %s correctly: PVC creation error for %s: %v", runinfo.Key(p.Run), name, err)
		case isPVC:
			blocked.PVCMessage = fmt.Sprintf("Waiting for PVC creation to succeed: PVC creation error, retryable for %s: %v", name, err)
		case !rejection.MayBeLifted(err):
			return blocked, 0, childCreationFailure(name, err)
		case blocked.Message == "":
			blocked.Message = fmt.Sprintf("%s was rejected and will be retried: %v", name, err)
		}
		retry = backoffSinceLastTransition(p.Run, p.Now)
	}
	return blocked, retry, nil
}

func childCreationFailure(name string, err error) *failure.Failure {
	return failure.New(crds.PipelineRunReasonCreateRunFailed, "error creating %s: %v", name, err)
}

// pvcGracePeriod is how long a run waits for a user to fix the cause of a rejected PVC. A TaskRun waits equally long.
const pvcGracePeriod = time.Minute

// shouldRetryPVC reports whether to retry a rejected PVC create. Only the run's timeouts limit the
// wait for quota or for the end of an outage. A LimitRange or a policy gets pvcGracePeriod.
func shouldRetryPVC(err error, run *crds.PipelineRun, now time.Time) bool {
	awaitsQuota := kubetext.IsQuotaExceeded(err) || kubetext.IsQuotaUnknown(err)
	lacksAccess := apierrors.IsUnauthorized(err) || kubetext.LacksCreatePermission(err) || kubetext.IsNamespaceTerminating(err)
	isTransient := apierrors.IsConflict(err) || kubetext.IsWebhookUnavailable(err)
	if awaitsQuota || lacksAccess || isTransient {
		return true
	}
	return rejection.MayBeLifted(err) && !runinfo.HasElapsed(run.Status.StartTime, pvcGracePeriod, now)
}

func backoffSinceLastTransition(run *crds.PipelineRun, now time.Time) time.Duration {
	since := run.CreationTimestamp.Time
	if c := run.Succeeded(); !c.LastTransitionTime.IsZero() {
		since = c.LastTransitionTime.Time
	}
	return timing.Pause(now.Sub(since))
}
