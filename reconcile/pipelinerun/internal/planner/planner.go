// Package planner decides the next step of a PipelineRun. Next is a pure function: it reads
// no clock and does no I/O. When it lacks information, it returns a Plan that lists the lookups.
package planner

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilvalidation "k8s.io/apimachinery/pkg/util/validation"

	"millrace/crds"
	"millrace/crds/defaulting"
	"millrace/internal/base/pure"
	"millrace/internal/origin"
	"millrace/reconcile/internal/beside"
	"millrace/reconcile/internal/namespacedefaults"
	"millrace/reconcile/pipelinerun/internal/check"
	"millrace/reconcile/pipelinerun/internal/children"
	"millrace/reconcile/pipelinerun/internal/dag"
	"millrace/reconcile/pipelinerun/internal/failure"
	"millrace/reconcile/pipelinerun/internal/runinfo"
	"millrace/reconcile/pipelinerun/internal/runstatus"
	"millrace/reconcile/pipelinerun/internal/scope"
	"millrace/reconcile/rerun"
	"millrace/reconcile/resolution"
	"millrace/reconcile/variables"
)

// An Observation is everything that one reconcile knows about a run.
type Observation struct {
	Run        *crds.PipelineRun // if Unreadable is set, Run has only metadata, conditions and child references
	Unreadable error             // why Run could not be decoded
	Unstorable error             // why the API server permanently rejected a write of Run
	// Confirmed is true if this process wrote Run or read it from the API server. A cached copy
	// alone may be stale: a previous leader may have completed the run.
	Confirmed bool
	// AllChildrenKnown is true if this process started the run, or has listed its children since it
	// last decoded the run. Children then includes those that a previous leader did not record.
	AllChildrenKnown bool

	Children       []*dag.Child                    // the runs that Run controls; read-only, in any order
	ChildrenListed bool                            // Children was listed from the API server, not only read from the cache
	Gone           map[string]bool                 // children that the API server no longer has
	Results        map[string][]crds.TaskRunResult // task results by child name; empty for a deleted child
	Rejected       Rejections                      // create requests that the API server rejected in this reconcile
	Index          *dag.Index                      // optional; reusing it avoids matching the children again

	// These fields matter only until the run has started.
	Pipeline    *crds.Pipeline     // the Pipeline that spec.pipelineRef refers to
	Lookup      resolution.Outcome // the result of resolving spec.pipelineRef
	Definitions check.Definitions
	Snapshot    *Snapshot         // set for a rerun that has not yet stored what it reuses from its source run
	Reuse       *Reuse            // the answer to Plan.Reuse
	Defaults    map[string]string // the annotations that the namespace gives to its PipelineRuns
	Wait        *Wait             // set while the run is queued in its concurrency group
	Arrival     string            // the resourceVersion that orders the run in the queue, if it joins a concurrency group

	Takeover map[string]string // for a run that Tekton started, the status annotations that name its PVCs and assistants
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
	ManagedBy           []string
	Namespace           string
	DefaultTimeout      time.Duration // zero means no limit
	MaxMatrix           int
	Provenance          *crds.Provenance
	OmitRefSource       bool
	KeepDescriptions    bool
	CanStoreDefinitions bool // resolved remote Tasks and Pipelines can be saved in ResolutionRequests
	SharesDefinitions   bool // runs with the same definitions share those ResolutionRequests
	CanManageObjects    bool // the reconciler has a client to create affinity assistants and to delete them and PVCs

	Check       check.Options
	Children    children.Config
	Concurrency Concurrency
}

type planner struct {
	Observation

	now    time.Time
	config *Config

	dag          *dag.DAG
	childBuilder *children.Builder
}

// Next returns the next step for a run. It does not modify its arguments.
func Next(o Observation, now time.Time, config *Config) Plan {
	p := &planner{Observation: o, now: now, config: config}
	if skipsFinally(o.Run) {
		p = p.assuming(crds.PipelineRunSpecStatusCancelled)
	}
	switch run := p.Run; {
	case run.DeletionTimestamp != nil:
		return Plan{Why: "the run is being deleted, and its children with it"}
	case !runinfo.IsManagedBy(run, config.ManagedBy):
		return Plan{Why: fmt.Sprintf("the run is managed by %q", runinfo.Manager(run))}
	case run.IsDone():
		return cancelLeftoverChildren(&o)
	case o.Unreadable != nil:
		return p.failRun(failure.Invalid("the PipelineRun cannot be decoded: %v; correct and recreate it", o.Unreadable))
	case o.Unstorable != nil:
		return p.withCleanup(p.failRun(statusTooLargeFailure(run, o.Unstorable)))
	case beside.SigningAnnotations(run) != nil:
		patch := PatchMetadata{Annotations: beside.SigningAnnotations(run)}
		return Plan{Why: "Tekton Chains must not sign the run", Actions: []Action{patch}, Requeue: time.Millisecond}
	case rerun.NeedsRequester(run):
		return setReuseRequestAnnotation(run, o.Snapshot)
	case run.IsCancelled() && !run.HasStarted(), p.stoppedWhileQueued():
		return p.withMetadataPatch(p.failUnstartedRun(p.statusBuilder().Cancelled()))
	case o.Snapshot != nil && !rerun.IsRerun(run):
		return p.storeRerunSnapshot()
	case admittedDuringUpload(run):
		return p.assuming(crds.PipelineRunSpecStatusPending).awaitUpload()
	case run.Labels[crds.LabelUploading] != "" && !run.HasStarted():
		return p.awaitUpload()
	case AwaitsAdmission(run):
		return p.awaitAdmission()
	case run.IsPending() && !run.HasStarted():
		return p.stayPending()
	case run.Status.PipelineSpec == nil && o.Wait != nil:
		return p.waitInQueue()
	case run.Status.PipelineSpec == nil:
		return p.withMetadataPatch(p.startRun())
	case o.Takeover != nil && runinfo.IsLegacy(run):
		return p.addStatusAnnotations("Tekton started the run", startAnnotations(&o, config))
	default:
		return p.withCleanup(p.withSigningDisabled(p.advanceRun()))
	}
}

func (p *planner) stayPending() Plan {
	return p.withMetadataPatch(p.writeStatus("spec.status keeps the run from starting", p.pendingStatus()))
}

func (p *planner) pendingStatus() crds.PipelineRunStatus {
	return p.statusBuilder().WithCondition(runstatus.Ongoing(crds.PipelineRunReasonPending, fmt.Sprintf("PipelineRun %q is pending", p.Run.Name)))
}

// awaitUpload keeps a run pending while the command "millrace run" uploads local files. It fails the run if the upload can no longer complete.
func (p *planner) awaitUpload() Plan {
	left := pure.UploadTimeLeft(p.Run.CreationTimestamp.Time, p.now)
	if left <= 0 || !p.Run.IsPending() {
		return p.withMetadataPatch(p.failUnstartedRun(failure.New(crds.PipelineRunReasonFailed, pure.UploadUnfinished)))
	}
	if crds.AwaitsRepository(p.Run, p.Run.Status.Annotations) {
		return p.reportRepository(left)
	}
	plan := p.stayPending()
	plan.Requeue = left
	return plan
}

func (p *planner) loadPipeline(spec *crds.PipelineSpec) *failure.Failure {
	index, graphErr := p.Index.For(spec, p.Run.Status.ChildReferences, p.Children)
	if graphErr != nil {
		return failure.New(crds.PipelineRunReasonInvalidGraph, "PipelineRun %s's Pipeline DAG is invalid for finally or tasks: %s: %s: %s",
			runinfo.Key(p.Run), graphErr.At, graphErr.Value, graphErr.Detail)
	}
	p.Index, p.dag = index, index.NewDAG()
	s, err := scope.New(p.Run, spec, index.Graph(), p.config.MaxMatrix)
	if err != nil {
		return check.InvalidParams(p.Run, err)
	}
	p.childBuilder = children.NewBuilder(s, &p.config.Children)
	expired := runinfo.TimeoutsOf(p.Run, p.config.DefaultTimeout).Expired(&p.Run.Status, p.now)
	return p.dag.Load(dag.Input{Scope: s, Expired: expired, Results: p.Results, Gone: p.Gone})
}

func (p *planner) statusBuilder() *runstatus.Builder {
	b := &runstatus.Builder{Run: p.Run, DAG: p.dag, Now: p.now, DefaultTimeout: p.config.DefaultTimeout, Verification: p.Lookup.Condition}
	if note := p.Run.Annotations[crds.AnnotationStatusMessage]; note != "" && p.config.Concurrency.Joined(p.Run) {
		b.CancelNote = note
	}
	return b
}

// writeStatus plans to store status, unless it is unchanged.
func (p *planner) writeStatus(why string, status crds.PipelineRunStatus) Plan {
	if runstatus.Equal(p.Run.Status, status) {
		return Plan{Why: why}
	}
	status.ObservedGeneration = p.Run.Generation
	return Plan{Why: why, Actions: []Action{PatchStatus{status}}}
}

// addStatusAnnotations plans to write status annotations and then requeue the run.
func (p *planner) addStatusAnnotations(why string, annotations map[string]string) Plan {
	status := p.Run.Status
	status.Annotations = pure.Merged(status.Annotations, annotations)
	plan := p.writeStatus(why, status)
	plan.Requeue = time.Millisecond
	return plan
}

// withMetadataPatch adds the Pipeline's labels and annotations to the run before the plan's first
// write. tkn lists runs by those labels, so even pending, cancelled and invalid runs need them.
func (p *planner) withMetadataPatch(plan Plan) Plan {
	if len(plan.Actions) == 0 {
		return plan
	}
	if _, included := plan.Actions[0].(PatchMetadata); included {
		return plan
	}
	if patch := p.inheritedMetadata(); len(patch.Labels)+len(patch.Annotations) > 0 {
		plan.Actions = append([]Action{patch}, plan.Actions...)
	}
	return plan
}

// inheritedMetadata returns the labels and annotations that a run inherits from its Pipeline. A
// pending run gets only the Pipeline's name, because the Pipeline may still change.
func (p *planner) inheritedMetadata() PatchMetadata {
	patch := PatchMetadata{Labels: map[string]string{}}
	if p.Pipeline != nil && !p.Run.IsPending() {
		patch.Labels, patch.Annotations = resolution.Inherited(p.Pipeline, p.Run)
	}
	if (p.Pipeline != nil || p.Run.Spec.PipelineSpec != nil) && !p.Run.IsPending() {
		patch.Annotations = namespacedefaults.Fill(patch.Annotations, p.Run, p.Defaults)
	}
	if p.Reuse != nil && p.Reuse.Label != "" && p.Reuse.Label != p.Run.Labels[crds.LabelReuse] {
		patch.Labels[crds.LabelReuse] = p.Reuse.Label
	}
	if name := pipelineLabel(p.Run, p.Pipeline); p.Run.Labels[crds.LabelPipeline] != name && len(utilvalidation.IsValidLabelValue(name)) == 0 {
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

// Concurrency holds functions from package concurrency. The planner does no I/O, so it must not
// import that package, which makes API calls.
type Concurrency struct {
	Joined func(run metav1.Object) bool
	Join   func(kind string, run metav1.Object, arrival string, vars func() variables.Set,
		now time.Time) (labels, annotations map[string]string, err error)
	WithArrival func(statusAnnotations map[string]string, arrival string) map[string]string
}

// A Wait says why a run is queued and when to check again. It mirrors concurrency.Wait.
type Wait struct {
	Message string
	Retry   time.Duration
}

// joinConcurrencyGroup plans to add a valid run to its concurrency group. ok is false if it need not join.
func (p *planner) joinConcurrencyGroup(runScope *scope.Scope) (plan Plan, ok bool) {
	labels, annotations, err := p.config.Concurrency.Join(crds.KindPipelineRun, runScope.Run, p.Arrival, func() variables.Set { return runScope.Vars }, p.now)
	if err != nil {
		return p.failUnstartedRun(failure.Invalid("PipelineRun %s can't be Run: %v", runinfo.Key(p.Run), err)), true
	}
	if labels == nil {
		return plan, false
	}
	inherited := p.inheritedMetadata()
	patch := PatchMetadata{pure.Merged(inherited.Labels, labels), pure.Merged(inherited.Annotations, annotations)}
	return Plan{Why: "the run joins its concurrency group", Actions: []Action{patch}, Requeue: time.Millisecond}, true
}

// stoppedWhileQueued reports whether a run was gracefully stopped or cancelled before it started.
func (p *planner) stoppedWhileQueued() bool {
	return p.Run.Status.PipelineSpec == nil && runinfo.IsEndingGracefully(p.Run) && p.config.Concurrency.Joined(p.Run)
}

func (p *planner) waitInQueue() Plan {
	plan := Plan{Why: "the run waits for its concurrency group"}
	if p.Wait.Message != "" {
		plan = p.writeStatus(plan.Why, p.statusBuilder().WithCondition(runstatus.Ongoing(crds.ReasonQueued, p.Wait.Message)))
	}
	plan.Requeue = p.Wait.Retry
	return plan
}
