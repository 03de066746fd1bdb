package planner

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/engine/controls"
	"millrace/internal/engine/pipelinerun/check"
	"millrace/internal/engine/pipelinerun/expand"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/pipelinerun/runstatus"
	"millrace/internal/engine/pipelinerun/scope"
	"millrace/internal/engine/placement"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/timing"
	"millrace/internal/formats/frozen"
	"millrace/internal/formats/origin"
	"millrace/internal/formats/runwarning"
)

// StartRun validates a run and stores its substituted pipeline before it creates any child. After a
// crash the run therefore has the same pipeline and start time, even if the Pipeline was edited.
func (p *Planner) StartRun() Plan {
	if p.Lookup.Pending {
		return p.AwaitResolver(crds.PipelineRunReasonResolvingPipelineRef, "pipeline", p.Lookup)
	}
	spec, f := p.WrittenPipeline()
	if f != nil {
		return p.FailUnstartedRun(f)
	}
	for _, feature := range p.Config.Features {
		if feature.Written != nil {
			spec = feature.Written(p.Run, spec)
		}
	}
	started := &Planner{Observation: p.Observation, Now: p.Now, Config: p.Config}
	started.Run, f = p.runWithInitialStatus(spec)
	if f != nil {
		return p.FailUnstartedRun(f)
	}
	started.Confirmed = true        // no need to reread the run: if the cached copy is stale, the first status write fails with a conflict
	started.AllChildrenKnown = true // a run has no child before that write
	if f := started.validateAndSubstitute(spec); f != nil {
		return started.FailUnstartedRun(f)
	}
	s := started.DAG.Scope
	if plan := planDefinitionLookups(s, p.Definitions, p.Config.Check.CanResolve); HasLookups(plan) {
		return plan
	}
	if pending, f := check.Resolved(s, p.Definitions); f != nil {
		return started.FailUnstartedRun(f)
	} else if len(pending) > 0 || len(p.Rejected) > 0 { // a run that has not started creates only ResolutionRequests, so a rejected create is one of those
		return p.AwaitResolver(crds.PipelineRunReasonResolvingTaskRef, "tasks", pending...)
	}
	if f := check.Tasks(s, p.Definitions, p.Config.Check); f != nil {
		return started.FailUnstartedRun(f)
	}
	for _, feature := range p.Config.Features {
		if feature.Start != nil {
			if plan, ok := feature.Start(p, s, spec); ok {
				return plan
			}
		}
	}
	started.recordTaskChecks(spec)
	plan := started.advanceRun()
	plan.Why = "the run has not started"
	plan.Actions = slices.Concat(started.storeDefinitionActions(), started.afterStatusWrite(plan.Actions))
	return plan
}

// recordTaskChecks adds to the first status what later plans need to know about the Tasks, which are read only once.
func (p *Planner) recordTaskChecks(written *crds.PipelineSpec) {
	s, status := p.DAG.Scope, &p.Run.Status
	stale, warnings := check.StaleReferences(s, written, p.Definitions)
	maps.Copy(status.Annotations, stale)
	maps.Copy(status.Annotations, check.MistypedResults(s, p.Definitions))
	maps.Copy(status.Annotations, check.BindingParams(s, p.Definitions))
	status.Annotations = runwarning.Add(status.Annotations, append(warnings, check.IgnoredValues(s, written)...)...)
}

// runWithInitialStatus returns a copy of the run with its inherited metadata and its first status.
func (p *Planner) runWithInitialStatus(spec *crds.PipelineSpec) (*crds.PipelineRun, *failure.Failure) {
	run, inherited := *p.Run, p.InheritedMetadata()
	run.Labels, run.Annotations = collect.Merged(run.Labels, inherited.Labels), collect.Merged(run.Annotations, inherited.Annotations)
	run.Status = p.StatusBuilder().WithCondition(runstatus.Ongoing(crds.PipelineRunReasonStarted, ""))
	run.Status.StartTime = timing.StartTime(p.Now, run.CreationTimestamp)
	run.Status.PipelineSpec = p.Config.specForStatus(spec)
	run.Status.Provenance = runProvenance(&p.Observation, p.Config)
	run.Status.ObservedGeneration = run.Generation
	run.Status.Annotations = collect.Merged(run.Status.Annotations, p.StartAnnotations(spec))
	if origin.Undecided(p.Run, p.Run.Status.Annotations) {
		maps.Copy(run.Status.Annotations, p.Origin().Record())
	}
	for _, feature := range p.Config.Features {
		if feature.Prepare != nil {
			if f := feature.Prepare(p, &run); f != nil {
				return nil, f
			}
		}
	}
	controls.Freeze(&run)
	if given := run.Spec.Timeouts; given == nil || given.Pipeline == nil {
		run.Status.Annotations = frozen.Record(run.Status.Annotations, p.Config.DefaultTimeout)
	}
	return &run, nil
}

// StartAnnotations returns the status annotations that every run gets when it starts.
func (p *Planner) StartAnnotations(spec *crds.PipelineSpec) map[string]string {
	annotations := map[string]string{crds.StatusSubstituted: "true"}
	if tasks := p.namedMatrices(spec); len(tasks) > 0 {
		annotations[crds.StatusNamedMatrices] = strings.Join(tasks, ",")
	}
	if p.Config.Children.Placement.PerRun() && !runinfo.IsNested(p.Run) {
		annotations[crds.StatusAssistants] = placement.AssistantName(p.Run.Name, "")
	}
	return annotations
}

// validateAndSubstitute validates spec, then stores its substituted copy in p.Run and loads that copy.
func (p *Planner) validateAndSubstitute(spec *crds.PipelineSpec) *failure.Failure {
	if f := p.LoadPipeline(spec); f != nil {
		return f
	}
	if f := check.Run(p.DAG.Scope, p.Config.Check); f != nil {
		return f
	}
	spec, err := p.DAG.Scope.Substitute()
	if err != nil {
		return check.InvalidParams(p.Run, err)
	}
	p.Run.Status.PipelineSpec = p.Config.specForStatus(spec)
	return p.LoadPipeline(p.Run.Status.PipelineSpec)
}

// specForStatus returns spec as status.pipelineSpec stores it. It does not modify spec.
func (c *Config) specForStatus(spec *crds.PipelineSpec) *crds.PipelineSpec {
	if c.KeepDescriptions {
		return spec
	}
	return spec.WithoutDescriptions()
}

// WrittenPipeline returns the run's pipeline as its author wrote it.
func (p *Planner) WrittenPipeline() (*crds.PipelineSpec, *failure.Failure) {
	o, config := &p.Observation, p.Config
	run, ref := o.Run, o.Run.Spec.PipelineRef
	key, refErr := runinfo.PipelineKey(runinfo.PipelineRef(run), run.Namespace)
	if refErr == nil && key.Name != "" {
		refErr = resolution.Within(config.Namespace, key)
	}
	switch {
	case o.Lookup.Rejected != nil:
		return nil, failure.New(crds.PipelineRunReasonResourceVerificationFailed, "%v", o.Lookup.Rejected)
	case errors.Is(o.Lookup.Err, resolution.ErrInvalid):
		return nil, failure.Invalid("Failed dryRunValidation for PipelineRun %s: %v", run.Name, o.Lookup.Err)
	case ref == nil && run.Spec.PipelineSpec == nil:
		return nil, pipelineUnavailableFailure(run, "PipelineRun %s not providing PipelineRef or PipelineSpec", run.Name)
	case ref == nil:
		return run.Spec.PipelineSpec, nil
	case run.Spec.PipelineSpec != nil:
		return nil, failure.Invalid("spec.pipelineRef and spec.pipelineSpec are both set; remove one of them")
	case ref.Resolver != "" && !config.Check.CanResolve(ref.Resolver):
		return nil, pipelineUnavailableFailure(run, "spec.pipelineRef.resolver: %s", check.ResolverDisabled(ref.Resolver, crds.KindPipeline))
	case refErr != nil:
		return nil, pipelineUnavailableFailure(run, "error requesting remote resource: %v", refErr)
	case ref.Resolver == "" && len(ref.Params) > 0:
		return nil, failure.Invalid("spec.pipelineRef.params requires a resolver; set pipelineRef.resolver, or move pipeline params to spec.params")
	case ref.Resolver == "" && ref.Name == "":
		return nil, pipelineUnavailableFailure(run, "PipelineRun %s not providing PipelineRef or PipelineSpec: spec.pipelineRef has no name", run.Name)
	case o.Lookup.Err != nil:
		return nil, pipelineUnavailableFailure(run, "error when listing pipelines for pipelineRun %s: %v", run.Name, o.Lookup.Err)
	case o.Pipeline == nil:
		return nil, pipelineUnavailableFailure(run, "the Pipeline has not been fetched")
	default:
		return &o.Pipeline.Spec, nil
	}
}

func pipelineUnavailableFailure(run *crds.PipelineRun, format string, args ...any) *failure.Failure {
	return failure.New(crds.PipelineRunReasonCouldntGetPipeline, "Error retrieving pipeline for pipelinerun %s: %s",
		runinfo.Key(run), fmt.Sprintf(format, args...))
}

// runProvenance returns the controller's settings and the source of a remote Pipeline.
func runProvenance(o *Observation, config *Config) *crds.Provenance {
	ref := o.Run.Spec.PipelineRef
	isResolved := ref != nil && ref.Resolver != "" && o.Pipeline != nil
	if !isResolved || config.OmitRefSource {
		return config.Provenance
	}
	return resolution.Provenance(config.Provenance, o.Lookup.Source, crds.KindPipeline, o.Pipeline, o.Pipeline.Spec)
}

// planDefinitionLookups plans to read the referenced Tasks and Pipelines that are not loaded yet.
func planDefinitionLookups(s *scope.Scope, known check.Definitions, canResolve func(string) bool) Plan {
	plan := Plan{Why: "the pipeline refers to Tasks or Pipelines"}
	tasks, pipelines := map[string]bool{}, map[types.NamespacedName]bool{}
	for _, t := range s.Graph.Nodes {
		name := runinfo.LocalTaskName(t.PipelineTask)
		if _, read := known.Tasks[name]; name != "" && !read {
			tasks[name] = true
		}
		ref, resolvable := remoteRefOf(t.PipelineTask, canResolve)
		if _, read := known.Remote[t.Name]; resolvable && !read {
			plan.Remote = append(plan.Remote, ref)
		}
		key, ok := runinfo.NestedPipelineKey(t.PipelineTask, s.Run.Namespace)
		if _, read := known.Pipelines[key]; ok && !read && !pipelines[key] {
			pipelines[key] = true
			plan.Pipelines = append(plan.Pipelines, key)
		}
	}
	plan.Tasks = slices.Sorted(maps.Keys(tasks))
	return plan
}

// remoteRefOf returns a task's remote reference, if it can be resolved before any child starts.
func remoteRefOf(t *crds.PipelineTask, canResolve func(string) bool) (RemoteRef, bool) {
	var r RemoteRef
	switch {
	case t.PipelineRef != nil:
		r = RemoteRef{t.Name, crds.KindPipeline, t.PipelineRef.ResolverRef}
	case t.TaskRef != nil && !runinfo.IsCustomTask(t):
		r = RemoteRef{t.Name, crds.KindTask, t.TaskRef.ResolverRef}
	}
	return r, r.Ref.Resolver != "" && canResolve(r.Ref.Resolver) &&
		!slices.ContainsFunc(r.Ref.Params, func(p crds.Param) bool { return expand.AnyString(p.Value, expand.HasVariables) })
}

// AwaitResolver waits for lookups and creates the ResolutionRequests that they need.
func (p *Planner) AwaitResolver(reason crds.PipelineRunReason, subject string, pending ...resolution.Outcome) Plan {
	if !p.Run.HasStarted() && resolution.Overdue(pending, runinfo.TimeoutsOf(p.Run, p.Config.DefaultTimeout).Pipeline, p.Now) {
		return p.FailUnstartedRun(p.StatusBuilder().PipelineTimedOut())
	}
	why := "a resolver fetches the " + subject
	if quiet := resolution.QuietAll(pending, p.Now); quiet > 0 {
		return Plan{Why: why, Requeue: quiet}
	}
	blocked, retry, f := p.checkRejectedCreates()
	if f != nil {
		return p.FailUnstartedRun(f)
	}
	message := resolution.Awaiting(crds.KindPipelineRun, p.Run, pending)
	if blocked.Message != "" {
		message += "; " + blocked.Message
	}
	status := p.StatusBuilder().WithCondition(runstatus.Ongoing(reason, message))
	if len(p.WhileResolving) > 0 {
		status.Annotations = collect.Merged(status.Annotations, p.WhileResolving)
	}
	plan := p.PatchStatus(why, status)
	if blocked.Message != "" {
		plan.Requeue = retry
		return plan
	}
	plan.Requeue = backoffSinceLastTransition(p.Run, p.Now)
	for _, request := range resolution.Requests(pending) {
		plan.Actions, plan.Requeue = append(plan.Actions, CreateRequest{request}), time.Second
	}
	return plan
}

// storeDefinitionActions plans to store each resolved remote definition that is not stored yet.
func (p *Planner) storeDefinitionActions() []Action {
	var actions []Action
	// If the controller crashes before the run starts, the stored Pipeline still matches the stored Tasks. A nested run's parent stores its Pipeline.
	ref, doc := runinfo.PipelineRef(p.Run), p.Lookup.Document
	needsPin := doc != nil && !p.Lookup.Pinned
	if needsPin && ref != nil && !runinfo.IsNested(p.Run) {
		actions = append(actions, StoreDefinition(p.Run, ref.ResolverRef, *doc, p.Now)) // not shared, because it often changes with each commit
	}
	var pins []resolution.Pin
	var planned []*resolution.Document // tasks with the same reference share a Document
	for _, t := range p.DAG.Tasks {
		if r := p.Definitions.Remote[t.Name]; r.Document != nil && !r.Pinned && !slices.Contains(planned, r.Document) {
			pins, planned = append(pins, resolution.Pin{Ref: r.Ref, Document: *r.Document}), append(planned, r.Document)
		}
	}
	if p.Config.SharesDefinitions && len(pins) > 1 { // sharing takes up to two objects, so a single pin would need more of a quota
		return append(actions, ShareDefinitions{pins})
	}
	for _, pin := range pins {
		actions = append(actions, StoreDefinition(p.Run, pin.Ref, pin.Document, p.Now))
	}
	return actions
}

// StoreDefinition returns the action that stores a run's own copy of one definition.
func StoreDefinition(run *crds.PipelineRun, ref crds.ResolverRef, doc resolution.Document, now time.Time) Action {
	pin := resolution.NewPin(runinfo.OwnerReference(run), ref, doc, metav1.NewTime(now))
	if engine, ok := run.Labels[crds.LabelEngine]; ok { // pin is a ResolutionRequest; without this label, Tekton could overwrite its status
		pin.Labels[crds.LabelEngine] = engine
	}
	return StoreResolvedDefinition{pin}
}
