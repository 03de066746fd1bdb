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
	"millrace/reconcile/internal/pure"
	"millrace/reconcile/pipelinerun/internal/children"
	"millrace/reconcile/pipelinerun/internal/dag"
	"millrace/reconcile/pipelinerun/internal/failure"
	"millrace/reconcile/pipelinerun/internal/runinfo"
	"millrace/reconcile/pipelinerun/internal/runstatus"
	"millrace/reconcile/variables"
)

// advance plans the next step of a run that has started.
func (p *planner) advance() Plan {
	if f := p.load(p.Run.Status.PipelineSpec); f != nil {
		return p.fail(f) // the spec was valid when stored, so another writer has changed it
	}
	if missing := p.dag.Restore(); len(missing) > 0 {
		slices.Sort(missing)
		return Plan{Why: "recorded children are missing from the cache", Missing: missing}
	}
	if p.Run.IsCancelled() {
		return p.interrupt(p.statusBuilder().Cancelled(), messageCancelled)
	}
	if plan, ok := p.evaluate(); !ok {
		return plan
	}
	if p.dag.PipelineTimedOut() {
		return p.interrupt(p.statusBuilder().PipelineTimedOut(), messageTimedOut)
	}
	if len(p.dag.Finally()) == 0 && p.dag.TasksTimedOut() {
		return p.interrupt(p.statusBuilder().TasksTimedOut(), messageTimedOut)
	}
	return p.schedule()
}

// evaluate updates the task states. If ok is false, the caller must return the plan.
func (p *planner) evaluate() (_ Plan, ok bool) {
	if f := p.dag.Evaluate(); f != nil {
		return p.fail(f), false
	}
	if needed := p.dag.NeededResults(); len(needed) > 0 {
		return Plan{Why: "task results are needed to continue", Results: needed}, false
	}
	return Plan{}, true
}

// schedule cancels the children that must stop, starts the ready tasks and writes the status.
func (p *planner) schedule() Plan {
	blocked, retry, f := p.checkRejections()
	if f != nil {
		return p.fail(f)
	}
	plan := Plan{Actions: cancelStoppedTasks(p.dag)}
	needsVolumes := len(p.Run.Status.ChildReferences) == 0
	started := map[*dag.Task]bool{}
	for i := 0; i < len(p.dag.Tasks); i++ {
		t := p.dag.Tasks[i]
		if t.State != dag.Ready || started[t] {
			continue
		}
		started[t] = true
		creates, f := p.startTask(t)
		if t.Rejection != nil { // store the rejection, because its cause may pass before the run completes
			return p.annotate("task "+t.Name+" cannot be run", map[string]string{runinfo.AnnotationRejected + t.Name: string(t.Rejection.Reason) + ": " + t.Rejection.Message})
		}
		if f != nil {
			return p.fail(f)
		}
		if len(creates) > 0 && needsVolumes {
			plan.Actions, needsVolumes = append(plan.Actions, p.createVolumes()...), false
		}
		plan.Actions = append(plan.Actions, creates...)
		if t.State.Done() { // adopted children that have already completed cause no watch event
			if other, ok := p.evaluate(); !ok {
				return other
			}
			i = -1 // earlier tasks may be ready now
		}
	}
	return p.withProgress(plan, blocked, retry)
}

// withProgress adds the status write to a plan, or replaces the plan with the lookups it needs.
func (p *planner) withProgress(plan Plan, blocked runstatus.Blocked, retry time.Duration) Plan {
	if plan.createsChild() && !p.Confirmed { // a create has no precondition on the run's version
		return Plan{Why: "a task is ready but the cached run may be stale", Confirm: true}
	}
	status := p.statusBuilder().Progress(blocked)
	if needed := p.dag.NeededResults(); len(needed) > 0 {
		return Plan{Why: "task results are needed for the pipeline results", Results: needed}
	}
	if status.CompletionTime == nil {
		plan.Requeue = pure.Soonest(retry, runinfo.TimeoutsOf(p.Run, p.config.DefaultTimeout).UntilNext(&status, p.now))
	} else if kinds := p.unlistedKinds(); len(kinds) > 0 && p.dag.EndsEarly() {
		return Plan{Why: "the run is stopping early and may have uncached children", Kinds: kinds}
	}
	plan.Why = runstatus.Summary(p.dag)
	plan.Actions = append(plan.Actions, p.writeStatus("", status).Actions...)
	return plan
}

// maxRejections ends a reconcile's creates: so many rejections share a cause, such as a quota.
const maxRejections = 3

func (p *planner) startTask(t *dag.Task) (creates []Action, _ *failure.Failure) {
	f := p.dag.Start(t, func(name string, combination crds.Params) (bool, *failure.Failure) {
		switch rejection, rejected := p.Rejected[name]; {
		case apierrors.IsAlreadyExists(rejection.Err):
			return false, t.Reject(createFailed(name, rejection.Err))
		case rejected, len(p.Rejected) >= maxRejections, p.Rejected.includesVolume(p.Run, &p.config.Children.Coschedule):
			return false, nil
		}
		action, err := createChild(p.builder, t.Kind(), children.Request{Task: t.Node, Name: name, Combination: combination, IgnoreFailure: t.IgnoresFailure()})
		if err == nil {
			creates = append(creates, action)
			return true, nil
		}
		// A limit fails only the task. Any other error fails the run at once, as in Tekton.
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

// createVolumes plans the PVCs and the affinity assistant, which precede the first child.
func (p *planner) createVolumes() (actions []Action) {
	for _, claim := range p.config.Children.Coschedule.Claims(p.Run) {
		actions = append(actions, CreateClaim{claim})
	}
	if _, ok := p.config.Children.Coschedule.AssistantFor(p.Run, ""); ok && p.config.CanManageObjects {
		actions = append(actions, CreateAssistant{p.builder.Assistant()})
	}
	return actions
}

// Rejections are the creates that the API server rejected, by object name.
type Rejections map[string]Rejection

// A Rejection is the API server's error for one create.
type Rejection struct {
	Err                error
	Retryable          bool // time or an administrator may remove the cause
	WebhookUnavailable bool
}

// includesVolume reports whether a PVC or the assistant was rejected. No child starts without them.
func (r Rejections) includesVolume(run *crds.PipelineRun, c *children.Coschedule) bool {
	if name, ok := c.AssistantFor(run, ""); ok && r[name].Err != nil {
		return true
	}
	return len(r) > 0 && slices.ContainsFunc(run.Spec.Workspaces, func(b crds.WorkspaceBinding) bool {
		return b.VolumeClaimTemplate != nil && r[c.TemplateClaimName(run, b)].Err != nil
	})
}

// checkRejections fails the run for a permanent rejection, and schedules a retry for the others.
func (p *planner) checkRejections() (blocked runstatus.Blocked, retry time.Duration, _ *failure.Failure) {
	for _, name := range slices.Sorted(maps.Keys(p.Rejected)) {
		rejection := p.Rejected[name]
		isPVC := slices.ContainsFunc(p.config.Children.Coschedule.Claims(p.Run), func(claim *corev1.PersistentVolumeClaim) bool { return claim.Name == name })
		switch err := rejection.Err; {
		case apierrors.IsAlreadyExists(err):
			continue // only the task fails; see startTask
		case isPVC && !rejection.shouldRetryPVC(p.Run, p.now):
			return blocked, 0, failure.New(crds.PipelineRunReasonCouldntCreateWorkspacePVC, "Failed to create PVC for PipelineRun %s correctly: PVC creation error for %s: %v", runinfo.Key(p.Run), name, err)
		case isPVC:
			blocked.PVCMessage = fmt.Sprintf("Waiting for PVC creation to succeed: PVC creation error, retryable for %s: %v", name, err)
		case !rejection.Retryable:
			return blocked, 0, createFailed(name, err)
		case blocked.Message == "":
			blocked.Message = fmt.Sprintf("%s was rejected and will be retried: %v", name, err)
		}
		retry = retryDelay(p.Run, p.now)
	}
	return blocked, retry, nil
}

func createFailed(name string, err error) *failure.Failure {
	return failure.New(crds.PipelineRunReasonCreateRunFailed, "error creating %s: %v", name, err)
}

const pvcGracePeriod = 5 * time.Second

// shouldRetryPVC retries an exhausted quota and a conflict, as Tekton does. A new quota, missing RBAC
// permissions and an unavailable webhook are retried for pvcGracePeriod.
func (r Rejection) shouldRetryPVC(run *crds.PipelineRun, now time.Time) bool {
	forbidden := func(phrase string) bool {
		return apierrors.IsForbidden(r.Err) && strings.Contains(r.Err.Error(), phrase)
	}
	if forbidden("exceeded quota") || forbidden("being terminated") || apierrors.IsConflict(r.Err) {
		return true
	}
	transient := forbidden("status unknown for quota") || forbidden("cannot create resource") || apierrors.IsUnauthorized(r.Err) || r.WebhookUnavailable
	return transient && !runinfo.HasElapsed(run.Status.StartTime, pvcGracePeriod, now)
}

// retryDelay grows with the time since the run's condition last changed.
func retryDelay(run *crds.PipelineRun, now time.Time) time.Duration {
	since := run.CreationTimestamp.Time
	if c := run.Succeeded(); !c.LastTransitionTime.IsZero() {
		since = c.LastTransitionTime.Time
	}
	return pure.Pause(now.Sub(since))
}
