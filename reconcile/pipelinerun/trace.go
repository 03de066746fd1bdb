package pipelinerun

import (
	"cmp"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/pipelinerun/internal/planner"
)

// Trace holds optional hooks. They run on the reconcile worker's goroutine and block it.
type Trace struct {
	Started func(key types.NamespacedName)         // called after the status write that starts a run
	Done    func(Done)                             // called after the status write that completes a run
	Planned func(key types.NamespacedName, p Plan) // called before a plan is performed
	Noop    func(key types.NamespacedName)         // called after Planned, if the plan has nothing to do
}

// Done describes a completed run.
type Done struct {
	Key      types.NamespacedName
	Pipeline string // name in spec.pipelineRef; empty for an embedded pipeline
	Status   corev1.ConditionStatus
	Reason   string
	Duration time.Duration // from start to completion
}

func (r *Reconciler) traceDone(key types.NamespacedName, run *crds.PipelineRun) {
	if c := run.Succeeded(); r.parts.Trace.Done != nil {
		r.parts.Trace.Done(Done{
			Key:      key,
			Pipeline: cmp.Or(run.Spec.PipelineRef, &crds.PipelineRef{}).Name,
			Status:   c.Status,
			Reason:   c.Reason,
			Duration: run.Status.CompletionTime.Sub(run.Status.StartTime.Time),
		})
	}
}

// A Plan is the next step for a run, as reported to Trace.Planned: actions, then lookups.
type Plan struct {
	Why     string        // the reason for the plan
	Actions []Action      // idempotent writes, in order
	Tasks   []string      // Tasks to look up
	Results []string      // child runs whose results must be read
	Missing []string      // children to get from the API server
	Kinds   []string      // kinds of children to list from the API server
	Confirm bool          // get the run from the API server
	Requeue time.Duration // reconcile again after this delay; zero waits for a watch event

	Pipelines  []types.NamespacedName // nested Pipelines to look up
	remoteRefs []planner.RemoteRef
}

// String returns the reason, followed by one line for each step.
func (p Plan) String() string {
	internal := planner.Plan{
		Why: p.Why, Tasks: p.Tasks, Results: p.Results, Missing: p.Missing, Kinds: p.Kinds,
		Confirm: p.Confirm, Requeue: p.Requeue, Pipelines: p.Pipelines, Remote: p.remoteRefs,
	}
	for _, action := range p.Actions {
		internal.Actions = append(internal.Actions, action)
	}
	return internal.String()
}

func toTracePlan(p planner.Plan) Plan {
	public := Plan{
		Why: p.Why, Tasks: p.Tasks, Results: p.Results, Missing: p.Missing, Kinds: p.Kinds,
		Confirm: p.Confirm, Requeue: p.Requeue, Pipelines: p.Pipelines, remoteRefs: p.Remote,
	}
	for _, action := range p.Actions {
		public.Actions = append(public.Actions, toTraceAction(action))
	}
	return public
}

// An Action is one idempotent API write.
type Action interface {
	fmt.Stringer
	isAction()
}

// PatchMetadata adds labels and annotations to the run.
type PatchMetadata struct{ Labels, Annotations map[string]string }

// PatchStatus replaces the run's status.
type PatchStatus struct{ Status crds.PipelineRunStatus }

// CreateTaskRun creates the child of an ordinary task.
type CreateTaskRun struct{ Run *crds.TaskRun }

// CreateCustomRun creates the child of a custom task.
type CreateCustomRun struct{ Run *crds.CustomRun }

// CreatePipelineRun creates the child of a task that runs a pipeline.
type CreatePipelineRun struct{ Run *crds.PipelineRun }

// CreateClaim creates the PVC for a volumeClaimTemplate.
type CreateClaim struct{ Claim *corev1.PersistentVolumeClaim }

// CreateRequest creates a ResolutionRequest for an external resolver.
type CreateRequest struct{ Request *crds.ResolutionRequest }

// CancelChild sets a child's spec.status, with UID and Version as preconditions.
type CancelChild struct {
	Kind, Name       string
	UID              types.UID
	Version, Message string
	As               crds.PipelineRunSpecStatus // spec.status for a nested PipelineRun
}

// internalAction wraps a planner action that has no exported type in this package.
type internalAction struct{ planner.Action }

func toTraceAction(action planner.Action) Action {
	switch a := action.(type) {
	case planner.PatchMetadata:
		return PatchMetadata(a)
	case planner.PatchStatus:
		return PatchStatus(a)
	case planner.CreateTaskRun:
		return CreateTaskRun(a)
	case planner.CreateCustomRun:
		return CreateCustomRun(a)
	case planner.CreatePipelineRun:
		return CreatePipelineRun(a)
	case planner.CreateClaim:
		return CreateClaim(a)
	case planner.CreateRequest:
		return CreateRequest(a)
	case planner.CancelChild:
		return CancelChild(a)
	default:
		return internalAction{a}
	}
}

func (PatchMetadata) isAction()     {}
func (PatchStatus) isAction()       {}
func (CreateTaskRun) isAction()     {}
func (CreateCustomRun) isAction()   {}
func (CreatePipelineRun) isAction() {}
func (CreateClaim) isAction()       {}
func (CreateRequest) isAction()     {}
func (CancelChild) isAction()       {}
func (internalAction) isAction()    {}

func (a PatchMetadata) String() string     { return planner.PatchMetadata(a).String() }
func (a PatchStatus) String() string       { return planner.PatchStatus(a).String() }
func (a CreateTaskRun) String() string     { return planner.CreateTaskRun(a).String() }
func (a CreateCustomRun) String() string   { return planner.CreateCustomRun(a).String() }
func (a CreatePipelineRun) String() string { return planner.CreatePipelineRun(a).String() }
func (a CreateClaim) String() string       { return planner.CreateClaim(a).String() }
func (a CreateRequest) String() string     { return planner.CreateRequest(a).String() }
func (a CancelChild) String() string       { return planner.CancelChild(a).String() }
