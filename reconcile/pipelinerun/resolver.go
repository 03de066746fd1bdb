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
	"millrace/reconcile/resolution"
)

// A remoteRef is a pipeline task's reference to a built-in resolver.
type remoteRef struct {
	task, kind string
	ref        crds.ResolverRef
}

// A remoteAnswer is the outcome of a remoteRef. Spec is set for a resolved Task.
type remoteAnswer struct {
	resolution.Outcome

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
	return r, d.config.builtin(r.ref.Resolver) && !slices.ContainsFunc(r.ref.Params, func(p crds.Param) bool { return anyString(p.Value, hasVariables) })
}

func (r *Reconciler) resolutionScope(o *observation) *resolution.Scope {
	return &resolution.Scope{
		Hooks: r.parts.Resolution, Run: o.Run, Owner: owner(o.Run), GetRequest: r.parts.Client.GetRequest,
		Watched: o.config.Namespace, External: o.config.Resolver, Timeout: o.config.ResolutionTimeout, Now: time.Now(),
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
			_, answer.Outcome, err = resolution.Lookup(ctx, scope, one.kind, one.ref, r.pipeline)
		default:
			task, answer.Outcome, err = resolution.Lookup(ctx, scope, one.kind, one.ref, r.task)
		}
		if err != nil {
			return err
		}
		if task != nil {
			answer.Spec = &task.Spec
		}
		seen[id], o.Remote[one.task] = answer, answer
		if before := o.Lookup.Condition; before == nil || before.Status == corev1.ConditionTrue || answer.Rejected != nil {
			o.Lookup.Condition = cmp.Or(answer.Condition, before)
		}
	}
	return nil
}

// checkRemote returns the first failed lookup, or else a pending one, if any.
func (d *decision) checkRemote() (pending resolution.Outcome, r *refusal) {
	for _, t := range d.tasks {
		switch answer := d.Remote[t.Name]; {
		case answer.Rejected != nil:
			return pending, refused(crds.PipelineRunReasonResourceVerificationFailed, "pipeline task %q: %v", t.Name, answer.Rejected)
		case answer.Err != nil && nested(t.PipelineTask):
			return pending, refused(crds.PipelineRunReasonCouldntGetPipeline, "Pipeline %s can't be Run; it contains child Pipelines that don't exist: pipeline task %q: %v", d.pipelineKey(), t.Name, answer.Err)
		case answer.Err != nil:
			return pending, refused(crds.PipelineRunReasonCouldntGetTask, "Pipeline %s can't be Run; it contains Tasks that don't exist: pipeline task %q: %v", d.pipelineKey(), t.Name, answer.Err)
		case answer.Pending:
			pending = answer.Outcome
		}
	}
	return pending, nil
}

// awaitResolver waits for a lookup and creates its ResolutionRequest, if it needs one.
func (d *decision) awaitResolver(reason crds.PipelineRunReason, what string, pending resolution.Outcome) Plan {
	why := "a resolver fetches the " + what
	if quiet := pending.Quiet(d.now); quiet > 0 {
		return Plan{Why: why, Requeue: quiet}
	}
	if r := d.answers(); r != nil {
		return d.refuse(r)
	}
	message := fmt.Sprintf("PipelineRun %s awaiting remote resource", d.key())
	if d.waitsFor != "" {
		message += "; " + d.waitsFor
	}
	p := d.write(why, d.set(d.Run.Status, ongoing(reason, message)))
	switch {
	case d.waitsFor != "":
		p.Requeue = d.retry
	case pending.Create != nil:
		p.Actions, p.Requeue = append(p.Actions, CreateRequest{pending.Create}), time.Second
	default:
		p.Requeue = d.soon()
	}
	return p
}

func resolverDisabled(resolver, kind string) string {
	return fmt.Sprintf("%s is not enabled; add it to --resolvers, or apply the %s to the cluster and refer to it by name", resolver, kind)
}
