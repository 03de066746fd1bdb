// Package planner decides the next step of a PipelineRun. Next is a pure function: it reads
// no clock and does no I/O. When it lacks information, it returns a Plan that lists the lookups.
package planner

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/validate/content"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/base/collect"
	"millrace/internal/base/notes"
	"millrace/internal/engine/pipelinerun/check"
	"millrace/internal/engine/pipelinerun/children"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/pipelinerun/runstatus"
	"millrace/internal/engine/pipelinerun/scope"
	"millrace/internal/engine/resolution"
	"millrace/internal/formats/origin"
)

// An Observation is everything that one reconcile knows about a run.
type Observation struct {
	Run       *crds.PipelineRun // if DecodeErr is set, Run has only metadata, conditions and child references
	DecodeErr error             // why Run could not be decoded
	StoreErr  error             // why the API server permanently rejected a write of Run
	// Confirmed is true if this process wrote Run or read it from the API server. A cached copy
	// alone may be stale: a previous leader may have completed the run.
	Confirmed bool
	// AllChildrenKnown is true if this process started the run, or has listed its children since it
	// last decoded the run. Children then includes those that a previous leader did not record.
	AllChildrenKnown bool

	Children       []*dag.Child                    // the runs that Run controls; read-only, in any order
	ChildrenListed bool                            // Children was listed from the API server, not only read from the cache
	Gone           map[string]bool                 // children that the API server no longer has
	Untraced       []string                        // those of Gone that were submitted, and may never have been created
	Results        map[string][]crds.TaskRunResult // task results by child name; empty for a deleted child
	Rejected       Rejections                      // create requests that the API server rejected in this reconcile
	Index          *dag.Index                      // optional; reusing it avoids matching the children again

	// Finished says when the steps of completed children finished; zero means unknown. It is read only after a deadline.
	Finished map[dag.ChildID]time.Time

	// These fields are read only while the run has no status.pipelineSpec.
	Pipeline    *crds.Pipeline     // the Pipeline that spec.pipelineRef refers to
	Lookup      resolution.Outcome // the result of resolving spec.pipelineRef
	Definitions check.Definitions
	Defaults    map[string]string // the annotations that the namespace gives to its PipelineRuns

	ForFeatures
}

// ForFeatures holds what optional features have observed. It is empty for a plain run.
type ForFeatures struct {
	Notes notes.Set // for the features' own hooks

	ResolveWhilePending bool              // load the Pipeline although spec.status keeps the run from starting
	WhileResolving      map[string]string // status annotations to store while the run waits for a resolver
	Labels              map[string]string // to add to the run along with the inherited ones
	CancelNote          string            // why a feature cancelled the run
}

// HasRunningChildren reports whether any child has not completed.
func (o *Observation) HasRunningChildren() bool {
	return slices.ContainsFunc(o.Children, func(c *dag.Child) bool { return !c.Done() })
}

// Origin returns where the code of a top-level run comes from.
func (o *Observation) Origin() origin.Origin {
	return origin.Decide(o.Run, o.Run.Status.Annotations, cmp.Or(o.Pipeline, &crds.Pipeline{}).Annotations, o.Defaults)
}

// Config holds the settings that planning depends on; see pipelinerun.Config.
type Config struct {
	ManagedBy         []string
	Namespace         string
	DefaultTimeout    time.Duration // zero means no limit
	MaxMatrix         int
	Provenance        *crds.Provenance
	OmitRefSource     bool
	KeepDescriptions  bool
	SharesDefinitions bool // runs with the same definitions share the ResolutionRequests that store them

	Check    check.Options
	Children children.Config
	Features []Feature
	Tasks    []dag.Feature
	Reports  []func(*runstatus.Builder, *runstatus.Report)
}

// A Planner computes one Plan. Features use its methods to build their own plans.
type Planner struct {
	Observation
	Now    time.Time
	Config *Config
	State  State

	// LoadPipeline sets these two fields.
	DAG          *dag.DAG
	ChildBuilder *children.Builder
}

// A State says where a run is in its life.
type State int

// A plain run passes through the first three states in order.
const (
	Unresolved State = iota // the run has no status.pipelineSpec yet
	Running
	Done

	Pending        // spec.status keeps the run from starting
	CancelledEarly // the run was cancelled before it started
	Broken         // the run cannot be decoded or stored
	Ignored        // the run is being deleted, or another controller manages it
)

// Next returns the next step for a run. It does not modify its arguments.
func Next(o Observation, now time.Time, config *Config) Plan {
	p := &Planner{Observation: o, Now: now, Config: config}
	if skipsFinally(o.Run) {
		p = p.Assuming(crds.PipelineRunSpecStatusCancelled)
	}
	p.State = p.state()
	if p.State == Unresolved || p.State == Pending {
		if f := check.NewRun(p.Run, p.Pipeline); f != nil {
			return p.FailEarly(f)
		}
	}
	if plan, held := p.askFeatures(); held {
		return plan
	}
	switch p.State {
	case Unresolved:
		return p.revised(p.WithMetadataPatch(p.StartRun()))
	case Running:
		return p.withCleanup(p.revised(p.advanceRun()))
	case Done:
		return cancelLeftoverChildren(&p.Observation)

	case Pending:
		return p.StayPending()
	case CancelledEarly:
		return p.revised(p.FailEarly(p.StatusBuilder().Cancelled()))
	case Broken:
		return p.failBrokenRun()
	default:
		return p.ignore()
	}
}

// state returns the first state that applies.
func (p *Planner) state() State {
	switch run := p.Run; {
	case run.DeletionTimestamp != nil, !runinfo.IsManagedBy(run, p.Config.ManagedBy):
		return Ignored
	case run.IsDone():
		return Done
	case p.DecodeErr != nil, p.StoreErr != nil:
		return Broken
	case run.IsCancelled() && !run.HasStarted():
		return CancelledEarly
	case run.IsPending() && !run.HasStarted():
		return Pending
	case run.Status.PipelineSpec == nil:
		return Unresolved
	default:
		return Running
	}
}

func (p *Planner) ignore() Plan {
	if p.Run.DeletionTimestamp != nil {
		return Plan{Why: "the run is being deleted, and its children with it"}
	}
	return Plan{Why: fmt.Sprintf("the run is managed by %q", runinfo.Manager(p.Run))}
}

func (p *Planner) failBrokenRun() Plan {
	if p.DecodeErr != nil {
		return p.failRun(failure.Invalid("the PipelineRun cannot be decoded: %v; correct and recreate it", p.DecodeErr))
	}
	return p.withCleanup(p.failRun(statusTooLargeFailure(p.Run, p.StoreErr)))
}

// FailEarly fails a run that has not started, and gives it the labels of its Pipeline.
func (p *Planner) FailEarly(f *failure.Failure) Plan {
	return p.WithMetadataPatch(p.FailUnstartedRun(f))
}

// StayPending reports that spec.status keeps the run from starting.
func (p *Planner) StayPending() Plan {
	return p.WithMetadataPatch(p.PatchStatus("spec.status keeps the run from starting", p.PendingStatus()))
}

// PendingStatus returns the status of a pending run.
func (p *Planner) PendingStatus() crds.PipelineRunStatus {
	return p.StatusBuilder().WithCondition(runstatus.Ongoing(crds.PipelineRunReasonPending, fmt.Sprintf("PipelineRun %q is pending", p.Run.Name)))
}

// LoadPipeline builds the task graph of spec, with the run's params and children.
func (p *Planner) LoadPipeline(spec *crds.PipelineSpec) *failure.Failure {
	index, graphErr := p.Index.For(spec, p.Run.Status.ChildReferences, p.Children)
	if graphErr != nil {
		return failure.New(crds.PipelineRunReasonInvalidGraph, "PipelineRun %s's Pipeline DAG is invalid for finally or tasks: %s: %s: %s",
			runinfo.Key(p.Run), graphErr.At, graphErr.Value, graphErr.Detail)
	}
	p.Index, p.DAG = index, index.NewDAG()
	s, err := scope.New(p.Run, spec, index.Graph(), p.Config.MaxMatrix)
	if err != nil {
		return check.InvalidParams(p.Run, err)
	}
	p.ChildBuilder = children.NewBuilder(s, &p.Config.Children)
	expired := runinfo.TimeoutsOf(p.Run, p.Config.DefaultTimeout).Expired(&p.Run.Status, p.Now)
	expired.Pipeline = expired.Pipeline || parentTimedOut(p.Run)
	return p.DAG.Load(dag.Input{Scope: s, Expired: expired, Results: p.Results, Gone: p.Gone, Features: p.Config.Tasks})
}

// StatusBuilder returns the builder of the run's next status.
func (p *Planner) StatusBuilder() *runstatus.Builder {
	return &runstatus.Builder{
		Run: p.Run, DAG: p.DAG, Now: p.Now, DefaultTimeout: p.Config.DefaultTimeout, Verification: p.Lookup.Condition,
		CancelNote: p.CancelNote, Reports: p.Config.Reports,
	}
}

// PatchStatus plans to store status, unless it is unchanged.
func (p *Planner) PatchStatus(why string, status crds.PipelineRunStatus) Plan {
	if runstatus.Equal(p.Run.Status, status) {
		return Plan{Why: why}
	}
	status.ObservedGeneration = p.Run.Generation
	return Plan{Why: why, Actions: []Action{PatchStatus{status}}}
}

// AddStatusAnnotations plans to write status annotations and then requeue the run.
func (p *Planner) AddStatusAnnotations(why string, annotations map[string]string) Plan {
	status := p.Run.Status
	status.Annotations = collect.Merged(status.Annotations, annotations)
	plan := p.PatchStatus(why, status)
	plan.Requeue = time.Millisecond
	return plan
}

// WithMetadataPatch adds the Pipeline's labels and annotations to the run before the plan's first
// write. tkn lists runs by those labels, so even pending, cancelled and invalid runs need them.
func (p *Planner) WithMetadataPatch(plan Plan) Plan {
	if len(plan.Actions) == 0 {
		return plan
	}
	if _, included := plan.Actions[0].(PatchMetadata); included {
		return plan
	}
	if patch := p.InheritedMetadata(); len(patch.Labels)+len(patch.Annotations) > 0 {
		plan.Actions = append([]Action{patch}, plan.Actions...)
	}
	return plan
}

// InheritedMetadata returns the labels and annotations that a run inherits from its Pipeline. A
// pending run gets only the Pipeline's name, because the Pipeline may still change.
func (p *Planner) InheritedMetadata() PatchMetadata {
	patch := PatchMetadata{Labels: map[string]string{}}
	if p.Pipeline != nil && !p.Run.IsPending() {
		patch.Labels, patch.Annotations = resolution.Inherited(p.Pipeline, p.Run)
	}
	if (p.Pipeline != nil || p.Run.Spec.PipelineSpec != nil) && !p.Run.IsPending() {
		patch.Annotations = resolution.WithNamespaceDefaults(patch.Annotations, p.Run, p.Defaults)
	}
	for name, value := range p.Labels {
		if p.Run.Labels[name] != value {
			patch.Labels[name] = value
		}
	}
	if name := pipelineLabel(p.Run, p.Pipeline); p.Run.Labels[crds.LabelPipeline] != name && len(content.IsLabelValue(name)) == 0 {
		patch.Labels[crds.LabelPipeline] = name
	}
	return patch
}

func pipelineLabel(run *crds.PipelineRun, pipeline *crds.Pipeline) string {
	switch {
	case pipeline != nil && pipeline.Name != "":
		return pipeline.Name
	case run.Spec.PipelineRef != nil:
		return cmp.Or(run.Labels[crds.LabelPipeline], runinfo.PipelineName(run))
	default:
		return defaulting.EmbeddedPipelineLabel(run)
	}
}

// Assuming returns a planner for a copy of the run that has another spec.status.
func (p *Planner) Assuming(specStatus crds.PipelineRunSpecStatus) *Planner {
	other, run := *p, *p.Run
	run.Spec.Status, other.Run = specStatus, &run
	return &other
}
