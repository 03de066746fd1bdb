package taskrun

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/crds/validation"
	"millrace/reconcile/concurrency"
	"millrace/reconcile/resolution"
	"millrace/reconcile/variables"
)

// mayFetch reports whether a resolver other than cluster is available.
func (c Config) mayFetch(resolver string) bool {
	return c.canFetch && resolution.IsRemote(resolver) || c.Resolver != nil && c.Resolver(resolver)
}

func (r *Reconciler) resolutionScope(o *observation) *resolution.Scope {
	rules := o.config.options()
	rules.Artifacts, rules.Defaults.Resolver = o.config.Artifacts, o.config.DefaultResolver
	return &resolution.Scope{
		Hooks: r.parts.Resolution, Run: o.Run, Owner: owner(o.Run), GetRequest: r.parts.Client.GetRequest,
		Watched: o.config.Namespace, External: o.config.Resolver, Timeout: o.config.ResolutionTimeout, Now: time.Now(), Rules: &rules,
	}
}

// taskReference returns where the Task of a run is. The child of a PipelineRun uses the
// remote Task that its parent pinned.
func taskReference(run *crds.TaskRun) resolution.Reference[crds.Task] {
	if run.Spec.TaskRef == nil {
		return resolution.Reference[crds.Task]{Embedded: &crds.Task{Spec: *run.Spec.TaskSpec}}
	}
	ref := resolution.Reference[crds.Task]{Name: run.Spec.TaskRef.Name, Remote: resolverRef(run)}
	if parent := metav1.GetControllerOfNoCopy(run); parent != nil && parent.Kind == crds.KindPipelineRun {
		ref.PinnedBy = parent.UID
	}
	return ref
}

// resolverRef returns the run's resolver reference with params and context replaced.
// The Task is not known yet, so its name and its defaults are not available.
func resolverRef(run *crds.TaskRun) crds.ResolverRef {
	ref := run.Spec.TaskRef.ResolverRef
	marked, err := variables.Unseal(&run.ObjectMeta, crds.TaskRunSpec{TaskRef: run.Spec.TaskRef})
	if err != nil || len(ref.Params) == 0 {
		return ref
	}
	v := contextVariables(run, "")
	v.SetParams(variables.Values(nil, run.Spec.Params))
	if params := v.Params(marked.TaskRef.Params); v.Overspent() == nil { // never request a truncated name
		ref.Params = params
	}
	return ref
}

// stepResolverRefs returns the resolver references of steps, by index, with params and
// context replaced.
func stepResolverRefs(run *crds.TaskRun, task *crds.Task) (map[int]crds.ResolverRef, error) {
	marked, err := variables.Unseal(&run.ObjectMeta, run.Spec)
	if err != nil {
		return nil, err
	}
	spec, name := marked.TaskSpec, taskName(run)
	if task != nil {
		spec, name = &task.Spec, cmp.Or(task.Name, name)
	}
	params, others := variables.New(), contextVariables(run, name)
	others.Budget = params.Budget
	values, err := paramValues(spec, marked.Params, params.Budget)
	if err != nil {
		return nil, err
	}
	params.SetParams(values)
	refs := map[int]crds.ResolverRef{}
	for i, step := range spec.Steps {
		if usesResolver(step) {
			refs[i] = crds.ResolverRef{Resolver: step.Ref.Resolver, Params: others.Params(params.Marked().Params(step.Ref.Params))}
		}
	}
	return refs, params.Overspent()
}

func usesResolver(step crds.Step) bool {
	return step.Ref != nil && step.Ref.Name == "" && step.Ref.Resolver != ""
}

// observeRemoteActions starts the lookups of all steps, so that they run concurrently.
func (r *Reconciler) observeRemoteActions(ctx context.Context, o *observation, scope *resolution.Scope) error {
	spec := taskSpec(o.Run, o.Task)
	if !slices.ContainsFunc(spec.Steps, usesResolver) || len(validation.TooMany(spec, whereTask(o.Run))) > 0 {
		return nil
	}
	refs, invalid := stepResolverRefs(o.Run, o.Task)
	for i, step := range spec.Steps {
		if !usesResolver(step) {
			continue
		}
		answer := actionAnswer{Outcome: resolution.Outcome{Err: invalid}}
		if invalid == nil {
			var err error
			if answer.Action, answer.Outcome, err = resolution.Lookup(ctx, scope, crds.KindStepAction, refs[i], r.stepAction); err != nil {
				return err
			}
		}
		o.Actions[actionKey(step, i)] = answer
	}
	return nil
}

func (d decision) pendingActions() []resolution.Outcome {
	var pending []resolution.Outcome
	for i, step := range taskSpec(d.Run, d.Task).Steps {
		if answer := d.Actions[actionKey(step, i)]; answer.Pending {
			pending = append(pending, answer.Outcome)
		}
	}
	return pending
}

// awaitResolver waits for lookups and creates the ResolutionRequests that they need.
func (d decision) awaitResolver(reason crds.TaskRunReason, what string, pending ...resolution.Outcome) Plan {
	if d.Refused != nil {
		return d.refusedRequest()
	}
	if limit := timeout(d.Run, d.config); resolution.Overdue(pending, limit, d.now) {
		return d.end(crds.TaskRunReasonTimedOut, fmt.Sprintf("TaskRun %q failed to finish within %q", d.Run.Name, limit))
	}
	p := Plan{Why: "a resolver fetches the " + what, Requeue: resolution.QuietAll(pending, d.now)}
	if p.Requeue == 0 {
		status := d.set(d.Run.Status, ongoing(reason, resolution.Awaiting(crds.KindTaskRun, d.Run, pending)))
		status.Annotations = concurrency.WithArrival(status.Annotations, d.Arrival)
		p = d.write(p.Why, status)
		p.Requeue = d.soon()
	}
	for _, request := range resolution.Requests(pending) {
		p.Actions, p.Requeue = append(p.Actions, CreateRequest{request}), time.Second
	}
	return p
}
