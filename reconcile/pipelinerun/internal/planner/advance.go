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
	"millrace/internal/base/pure"
	"millrace/reconcile/internal/registryworkspaces"
	"millrace/reconcile/pipelinerun/internal/check"
	"millrace/reconcile/pipelinerun/internal/children"
	"millrace/reconcile/pipelinerun/internal/dag"
	"millrace/reconcile/pipelinerun/internal/failure"
	"millrace/reconcile/pipelinerun/internal/runinfo"
	"millrace/reconcile/pipelinerun/internal/runstatus"
	"millrace/reconcile/variables"
)

// advanceRun plans the next step of a run that has started.
func (p *planner) advanceRun() Plan {
	if hasOverdueCustomRuns(&p.Observation, p.now) {
		if !p.ChildrenListed && p.Run.Status.FinallyStartTime == nil {
			return Plan{Why: "a custom task has not stopped, or the cache is stale", Kinds: allChildKinds()}
		}
		p.Children = withCustomRunsStopped(p.Children)
	}
	if f := p.loadPipeline(p.Run.Status.PipelineSpec); f != nil {
		return p.failRun(f) // status.pipelineSpec was valid when the controller wrote it, so another client has modified it
	}
	if missing := p.dag.Restore(); len(missing) > 0 {
		slices.Sort(missing)
		return Plan{Why: "recorded children are missing from the cache", Missing: missing}
	}
	if p.Run.IsCancelled() {
		return p.cancelAndComplete(p.statusBuilder().Cancelled(), messageCancelled)
	}
	if plan, ok := p.evaluateTasks(); !ok {
		return plan
	}
	if p.dag.PipelineTimedOut() {
		return p.cancelAndComplete(p.statusBuilder().PipelineTimedOut(), messageTimedOut)
	}
	if len(p.dag.Finally()) == 0 && p.dag.TasksTimedOut() {
		return p.cancelAndComplete(p.statusBuilder().TasksTimedOut(), messageTimedOut)
	}
	return p.scheduleTasks()
}

// evaluateTasks updates the task states. If ok is false, the caller must return the plan.
func (p *planner) evaluateTasks() (_ Plan, ok bool) {
	if f := p.dag.Evaluate(); f != nil {
		return p.failRun(f), false
	}
	decisions := p.unstoredDecisions()
	if needed := p.dag.NeededResults(); len(needed) > 0 {
		return Plan{Why: "task results are needed to continue", Results: needed}, false
	}
	if len(decisions) > 0 {
		return p.storeThenAdvance(decisions), false
	}
	return Plan{}, true
}

// scheduleTasks cancels the children that must stop, starts the ready tasks and writes the status.
func (p *planner) scheduleTasks() Plan {
	if deadline := unstoredCustomTaskDeadline(p.dag, p.Children, p.now); deadline != nil {
		return p.storeThenAdvance(deadline)
	}
	blocked, retry, f := p.checkRejectedCreates()
	if f != nil {
		return p.failRun(f)
	}
	plan := cancelStoppedTasks(p.dag)
	needsVolumes := len(p.Run.Status.ChildReferences) == 0
	started := map[*dag.Task]bool{}
	for i := 0; i < len(p.dag.Tasks); i++ {
		t := p.dag.Tasks[i]
		if t.State != dag.Ready || started[t] {
			continue
		}
		started[t] = true
		files, f := dag.WorkspaceInputs(p.dag, t)
		if f != nil {
			return p.failRun(f)
		} else if needed := p.dag.NeededResults(); files.Digests != nil && len(needed) > 0 {
			return Plan{Why: "the workspace files of earlier tasks are needed", Results: needed}
		}
		creates, f := p.startTask(t, files)
		if t.Rejection != nil { // save the error in the status, so that the task stays failed even if a later create would succeed
			return p.addStatusAnnotations("task "+t.Name+" cannot be run",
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
func (p *planner) withStatusUpdate(plan Plan, blocked runstatus.Blocked, retry time.Duration) Plan {
	// A create cannot have a precondition on the parent's resourceVersion, so check first that the cached run is current.
	if plan.createsChild() && !p.Confirmed {
		return Plan{Why: "a task is ready but the cached run may be stale", Confirm: true}
	}
	if lookup := p.lookUpAllChildren(plan); lookup.HasLookups() {
		return lookup
	}
	status := p.statusBuilder().Progress(blocked)
	if needed := p.dag.NeededResults(); len(needed) > 0 {
		return Plan{Why: "task results are needed for the pipeline results", Results: needed}
	}
	if status.CompletionTime == nil {
		grace, _ := customTaskGraceLeft(p.Run, p.now)
		retry = pure.Soonest(retry, grace)
		plan.Requeue = pure.Soonest(pure.Soonest(plan.Requeue, retry), runinfo.TimeoutsOf(p.Run, p.config.DefaultTimeout).UntilNext(&status, p.now))
	} else if kinds := p.childKindsToList(); len(kinds) > 0 && p.dag.EndsEarly() {
		return Plan{Why: "the run is stopping early and may have uncached children", Kinds: kinds}
	}
	plan.Why = runstatus.Summary(p.dag)
	plan.Actions = append(plan.Actions, p.writeStatus("", status).Actions...)
	return plan
}

// maxRejectedCreates is the number of rejected creates after which a reconcile stops creating
// children. That many rejections probably share a cause, such as a quota.
const maxRejectedCreates = 3

func (p *planner) startTask(t *dag.Task, files registryworkspaces.Files) (creates []Action, _ *failure.Failure) {
	f := p.dag.Start(t, func(name string, combination crds.Params) (bool, *failure.Failure) {
		switch rejection, rejected := p.Rejected[name]; {
		case apierrors.IsAlreadyExists(rejection.Err):
			return false, t.Reject(childCreationFailure(name, rejection.Err))
		case rejected, len(p.Rejected) >= maxRejectedCreates, p.Rejected.includesPVCOrAssistant(p.Run, &p.config.Children.Coschedule):
			return false, nil
		}
		action, err := createChild(p.childBuilder, t.Kind(), children.Request{
			Task: t.Node, Name: name, Combination: combination, IgnoreFailure: t.IgnoresFailure(), Files: files,
		})
		if create, ok := action.(CreateTaskRun); ok && err == nil {
			if invalid := check.Child(create.Run, p.config.Check); invalid != nil {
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
		if errors.Is(err, variables.ErrTooManyLiterals) || p.dag.Scope.Vars.Overspent() != nil {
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
func (p *planner) createPVCAndAssistantActions() (actions []Action) {
	for _, claim := range p.config.Children.Coschedule.Claims(p.Run) {
		actions = append(actions, CreateClaim{claim})
	}
	if _, ok := p.config.Children.Coschedule.AssistantFor(p.Run, ""); ok && p.config.CanManageObjects {
		actions = append(actions, CreateAssistant{p.childBuilder.Assistant()})
	}
	return actions
}

// Rejections are the creates that the API server rejected, by object name.
type Rejections map[string]Rejection

// A Rejection is the API server's error for one create.
type Rejection struct {
	Err                error
	Retryable          bool // the error may clear with time or after an administrator acts
	WebhookUnavailable bool
}

func (r Rejections) includesPVCOrAssistant(run *crds.PipelineRun, c *children.Coschedule) bool {
	if name, ok := c.AssistantFor(run, ""); ok && r[name].Err != nil {
		return true
	}
	return len(r) > 0 && slices.ContainsFunc(run.Spec.Workspaces, func(b crds.WorkspaceBinding) bool {
		return b.VolumeClaimTemplate != nil && r[c.TemplateClaimName(run, b)].Err != nil
	})
}

// checkRejectedCreates fails the run for a permanent rejection, and schedules a retry for the others.
func (p *planner) checkRejectedCreates() (blocked runstatus.Blocked, retry time.Duration, _ *failure.Failure) {
	if len(p.Rejected) == 0 {
		return blocked, 0, nil
	}
	for _, name := range slices.Sorted(maps.Keys(p.Rejected)) {
		rejection := p.Rejected[name]
		isPVC := slices.ContainsFunc(p.config.Children.Coschedule.Claims(p.Run), func(claim *corev1.PersistentVolumeClaim) bool { return claim.Name == name })
		switch err := rejection.Err; {
		case apierrors.IsAlreadyExists(err):
			continue // a name conflict fails only the task; see startTask
		case isPVC && !rejection.shouldRetryPVC(p.Run, p.now):
			return blocked, 0, failure.New(crds.PipelineRunReasonCouldntCreateWorkspacePVC,
				"Failed to create PVC for PipelineRun %s correctly: PVC creation error for %s: %v", runinfo.Key(p.Run), name, err)
		case isPVC:
			blocked.PVCMessage = fmt.Sprintf("Waiting for PVC creation to succeed: PVC creation error, retryable for %s: %v", name, err)
		case !rejection.Retryable:
			return blocked, 0, childCreationFailure(name, err)
		case blocked.Message == "":
			blocked.Message = fmt.Sprintf("%s was rejected and will be retried: %v", name, err)
		}
		retry = backoffSinceLastTransition(p.Run, p.now)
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
func (r Rejection) shouldRetryPVC(run *crds.PipelineRun, now time.Time) bool {
	temporary := slices.ContainsFunc([]string{"exceeded quota", "status unknown for quota", "being terminated", "cannot create resource"},
		func(phrase string) bool {
			return apierrors.IsForbidden(r.Err) && strings.Contains(r.Err.Error(), phrase)
		})
	return temporary || apierrors.IsConflict(r.Err) || apierrors.IsUnauthorized(r.Err) || r.WebhookUnavailable ||
		r.Retryable && !runinfo.HasElapsed(run.Status.StartTime, pvcGracePeriod, now)
}

func backoffSinceLastTransition(run *crds.PipelineRun, now time.Time) time.Duration {
	since := run.CreationTimestamp.Time
	if c := run.Succeeded(); !c.LastTransitionTime.IsZero() {
		since = c.LastTransitionTime.Time
	}
	return pure.Pause(now.Sub(since))
}
