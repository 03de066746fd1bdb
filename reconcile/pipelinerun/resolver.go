package pipelinerun

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/call"
	"millrace/reconcile/concurrency"
	"millrace/reconcile/resolution"
)

// A remoteRef is a pipeline task's reference to a resolver.
type remoteRef struct {
	task, kind string
	ref        crds.ResolverRef
}

// A remoteAnswer is the outcome of a remoteRef. Spec is set for a resolved Task.
type remoteAnswer struct {
	resolution.Outcome

	Ref  crds.ResolverRef
	Spec *crds.TaskSpec
}

// remoteOf returns the reference of a task, if it can be resolved before any child starts.
func (d *decision) remoteOf(t *task) (remoteRef, bool) {
	var r remoteRef
	switch {
	case t.PipelineRef != nil:
		r = remoteRef{t.Name, crds.KindPipeline, t.PipelineRef.ResolverRef}
	case t.TaskRef != nil && !custom(t.PipelineTask):
		r = remoteRef{t.Name, crds.KindTask, t.TaskRef.ResolverRef}
	}
	return r, r.ref.Resolver != "" && d.config.mayResolve(r.ref.Resolver) && !slices.ContainsFunc(r.ref.Params, func(p crds.Param) bool { return anyString(p.Value, hasVariables) })
}

func (r *Reconciler) resolutionScope(o *observation) *resolution.Scope {
	rules := o.config.rules()
	rules.Strict = false // as in admission
	return &resolution.Scope{
		Hooks: r.parts.Resolution, Run: o.Run, Owner: owner(o.Run), GetRequest: r.parts.Client.GetRequest,
		Watched: o.config.Namespace, External: o.config.Resolver, Timeout: o.config.ResolutionTimeout, Now: time.Now(), Rules: &rules,
	}
}

// setDefaultResolver completes spec.pipelineRef in memory, because admission may not have run.
func setDefaultResolver(run *crds.PipelineRun, c Config) {
	if ref := run.Spec.PipelineRef; ref != nil && ref.Name == "" && ref.Resolver == "" {
		ref.Resolver = c.DefaultResolver
	}
}

// loadPipeline loads the Pipeline of a run that has not started. The plan reports a spec
// that has no Pipeline or more than one.
func (r *Reconciler) loadPipeline(ctx context.Context, o *observation) (err error) {
	run, scope := o.Run, r.resolutionScope(o)
	switch ref := pipelineRefOf(run); {
	case run.Spec.PipelineSpec != nil:
		embedded := &crds.Pipeline{Spec: *run.Spec.PipelineSpec}
		_, _, err = resolution.Load(ctx, scope, crds.KindPipeline, resolution.Reference[crds.Pipeline]{Embedded: embedded}, r.pipeline)
		run.Spec.PipelineSpec = &embedded.Spec
	case ref == nil, (ref.Name == "") == (ref.Resolver == ""):
	case ref.Name != "" || resolvesNow(run):
		from := resolution.Reference[crds.Pipeline]{Name: ref.Name, Remote: ref.ResolverRef, PinnedBy: o.pipelinePinnedBy()}
		o.Pipeline, o.Lookup, err = resolution.Load(ctx, scope, crds.KindPipeline, from, r.pipeline)
	}
	return err
}

// resolvesNow is false for a run that is pending, or was cancelled before it started.
func resolvesNow(run *crds.PipelineRun) bool {
	return run.HasStarted() || !run.IsPending() && !run.IsCancelled()
}

// loadByName loads the Tasks and nested Pipelines that a plan asks for by name.
func (r *Reconciler) loadByName(ctx context.Context, o *observation, p Plan) error {
	scope := r.resolutionScope(o)
	for _, name := range p.Tasks {
		task, outcome, err := resolution.Load(ctx, scope, crds.KindTask, resolution.Reference[crds.Task]{Name: name}, r.task)
		if err != nil {
			return err
		}
		answer := taskAnswer{None: outcome.Err}
		if task != nil {
			answer.Spec = &task.Spec
		}
		o.Tasks[name] = answer
		o.await(outcome)
	}
	for _, key := range p.Pipelines {
		_, outcome, err := resolution.Load(ctx, scope, crds.KindPipeline, resolution.Reference[crds.Pipeline]{Name: key.Name}, r.pipeline)
		if err != nil {
			return err
		}
		o.Nested[key] = outcome.Err
		o.await(outcome)
	}
	return nil
}

func (o *observation) await(outcome resolution.Outcome) {
	if outcome.Pending {
		o.Awaited = append(o.Awaited, outcome)
	}
}

func (r *Reconciler) task(ctx context.Context, key types.NamespacedName) (task *crds.Task, none, err error) {
	if task, none, err = call.Find(ctx, key, r.parts.Caches.Task, r.parts.Client.GetTask); err != nil {
		err = fmt.Errorf("get Task: %w", err)
	}
	return task, none, err
}

func (r *Reconciler) pipeline(ctx context.Context, key types.NamespacedName) (pipeline *crds.Pipeline, none, err error) {
	if pipeline, none, err = call.Find(ctx, key, r.parts.Caches.Pipeline, r.parts.Client.GetPipeline); err != nil {
		err = fmt.Errorf("get Pipeline: %w", err)
	}
	return pipeline, none, err
}

// findRemote looks up each distinct reference once. The run reports the worst verdict
// among its Pipeline and Tasks.
func (r *Reconciler) findRemote(ctx context.Context, o *observation, refs []remoteRef) (err error) {
	scope, seen := r.resolutionScope(o), map[string]remoteAnswer{}
	for _, one := range refs {
		id := fmt.Sprintf("%s %#v", one.kind, one.ref)
		answer, ok := seen[id]
		var task *crds.Task
		switch {
		case ok:
		case one.kind == crds.KindPipeline:
			_, answer.Outcome, err = resolution.Load(ctx, scope, one.kind, resolution.Reference[crds.Pipeline]{Remote: one.ref, PinnedBy: o.pinnedBy()}, r.pipeline)
		default:
			task, answer.Outcome, err = resolution.Load(ctx, scope, one.kind, resolution.Reference[crds.Task]{Remote: one.ref, PinnedBy: o.pinnedBy()}, r.task)
		}
		if err != nil {
			return err
		}
		if task != nil {
			answer.Spec = &task.Spec
		}
		answer.Ref = one.ref
		seen[id], o.Remote[one.task] = answer, answer
		if before := o.Lookup.Condition; before == nil || before.Status == corev1.ConditionTrue || answer.Rejected != nil {
			o.Lookup.Condition = cmp.Or(answer.Condition, before)
		}
	}
	return nil
}

// checkRemote returns the first failed lookup, or else the pending ones.
func (d *decision) checkRemote() (pending []resolution.Outcome, r *refusal) {
	pending = slices.Clone(d.Awaited)
	for _, t := range d.tasks {
		switch answer := d.Remote[t.Name]; {
		case answer.Rejected != nil:
			return nil, refused(crds.PipelineRunReasonResourceVerificationFailed, "pipeline task %q: %v", t.Name, answer.Rejected)
		case answer.Err != nil && nested(t.PipelineTask):
			return nil, refused(crds.PipelineRunReasonCouldntGetPipeline, "Pipeline %s can't be Run; it contains child Pipelines that don't exist: pipeline task %q: %v", d.pipelineKey(), t.Name, answer.Err)
		case answer.Err != nil:
			return nil, refused(crds.PipelineRunReasonCouldntGetTask, "Pipeline %s can't be Run; it contains Tasks that don't exist: pipeline task %q: %v", d.pipelineKey(), t.Name, answer.Err)
		case answer.Pending:
			pending = append(pending, answer.Outcome)
		}
	}
	return pending, nil
}

// awaitResolver waits for lookups and creates the ResolutionRequests that they need.
func (d *decision) awaitResolver(reason crds.PipelineRunReason, what string, pending ...resolution.Outcome) Plan {
	if !d.Run.HasStarted() && resolution.Overdue(pending, limitsOf(d.Run, d.config).pipeline, d.now) {
		return d.refuse(refused(crds.PipelineRunReasonTimedOut, "%s", timedOut(d.Run, d.config)))
	}
	why := "a resolver fetches the " + what
	if quiet := resolution.QuietAll(pending, d.now); quiet > 0 {
		return Plan{Why: why, Requeue: quiet}
	}
	if r := d.answers(); r != nil {
		return d.refuse(r)
	}
	message := resolution.Awaiting(crds.KindPipelineRun, d.Run, pending)
	if d.waitsFor != "" {
		message += "; " + d.waitsFor
	}
	status := d.set(d.Run.Status, ongoing(reason, message))
	status.Annotations = concurrency.WithArrival(status.Annotations, d.Arrival)
	p := d.write(why, status)
	if d.waitsFor != "" {
		p.Requeue = d.retry
		return p
	}
	p.Requeue = d.soon()
	for _, request := range resolution.Requests(pending) {
		p.Actions, p.Requeue = append(p.Actions, CreateRequest{request}), time.Second
	}
	return p
}

func resolverDisabled(resolver, kind string) string {
	return fmt.Sprintf("%s is not enabled; add it to --resolvers, or apply the %s to the cluster and refer to it by name", resolver, kind)
}
