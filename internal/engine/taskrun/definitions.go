package taskrun

import (
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/runclient"
	"millrace/internal/engine/taskrun/taskspec"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/runwarning"
)

// observeTask loads the Task of a run that has no status.taskSpec yet.
func (p *Pass) observeTask(ctx context.Context) error {
	run := p.Run
	if run.Status.TaskSpec != nil || run.IsDone() {
		return nil
	}
	if ref := run.Spec.TaskRef; ref != nil && ref.Name == "" && ref.Resolver == "" { // apply the default resolver, in case the admission webhook did not
		ref.Resolver = p.Config.DefaultResolver
	}
	_, failed := taskspec.Source(run, taskspec.Config{Namespace: p.Config.Namespace, ResolverEnabled: p.Config.resolverEnabled})
	pending := run.IsPending() && !run.HasStarted() && !p.ResolveWhilePending
	needsNoTask := p.Pod == nil && (pending || run.IsCancelled())
	if failed != nil || needsNoTask {
		return nil //nolint:nilerr // the planner reports an invalid reference, and a pending or cancelled run needs no Task
	}
	scope := p.resolutionScope()
	from := taskspec.Reference(run)
	from.Supplied = resolution.Supplied(run.Spec.Params, nil)
	task, outcome, err := resolution.Load(ctx, scope, crds.KindTask, from, p.getTask)
	p.TaskLookup = outcome
	if task == nil {
		return err
	}
	if run.Spec.TaskRef == nil {
		run.Spec.TaskSpec = &task.Spec
	} else {
		p.Task = task
	}
	if err := p.observeNamespaceDefaults(); err != nil {
		return err
	}
	return p.observeStepActions(ctx, scope)
}

func (p *Pass) observeNamespaceDefaults() error {
	if p.r.parts.NamespaceDefaults == nil {
		return nil
	}
	defaults, warnings, err := p.r.parts.NamespaceDefaults(p.Run.Namespace, crds.KindTaskRun)
	for _, warning := range warnings {
		p.Warn(runwarning.InvalidNamespaceDefault, warning)
	}
	p.Defaults = defaults
	return err
}

func (p *Pass) observeStepActions(ctx context.Context, scope *resolution.Scope) error {
	p.StepActions = taskspec.Actions{}
	for _, name := range taskspec.ActionNames(taskspec.Written(p.Run, p.Task)) {
		from := resolution.Reference[crds.StepAction]{Name: name, Namespace: taskspec.ActionNamespace(p.Run, p.Task)}
		action, outcome, err := resolution.Load(ctx, scope, crds.KindStepAction, from, p.getStepAction)
		if err != nil {
			return err
		}
		p.StepActions[name] = taskspec.ActionLookup{Action: action, Outcome: outcome}
	}
	return p.observeRemoteStepActions(ctx, scope)
}

// observeRemoteStepActions looks up the StepActions that come from resolvers. It does not stop at a
// pending lookup, so the fetches run concurrently.
func (p *Pass) observeRemoteStepActions(ctx context.Context, scope *resolution.Scope) error {
	spec := taskspec.Written(p.Run, p.Task)
	if !taskspec.NeedsResolvers(p.Run, spec) {
		return nil
	}
	refs, refsErr := taskspec.StepResolverRefs(p.Run, p.Task)
	taskParams := slices.Clone(p.Run.Spec.Params) // a StepAction sees the Task's params
	for _, declared := range spec.Params {
		taskParams = append(taskParams, crds.Param{Name: declared.Name})
	}
	supplied := resolution.Supplied(taskParams, nil)
	for i, step := range spec.Steps {
		if !taskspec.UsesResolver(step) {
			continue
		}
		lookup := taskspec.ActionLookup{Err: refsErr}
		if refsErr == nil {
			var err error
			from := resolution.Reference[crds.StepAction]{Remote: refs[i], Supplied: supplied}
			lookup.Action, lookup.Outcome, err = resolution.Load(ctx, scope, crds.KindStepAction, from, p.getStepAction)
			if err != nil {
				return err
			}
		}
		p.StepActions[taskspec.ActionKey(step, i)] = lookup
	}
	return nil
}

func (p *Pass) resolutionScope() *resolution.Scope {
	rules := p.Config.validationOptions()
	rules.Defaults.Resolver = p.Config.DefaultResolver
	return &resolution.Scope{
		Hooks: p.r.parts.Resolution, Run: p.Run, Owner: layout.Owner(p.Run), GetRequest: p.API.GetRequest,
		Watched: p.Config.Namespace, External: p.Config.Resolver, Timeout: p.Config.ResolutionTimeout, Now: time.Now(), Rules: &rules,
		Warn: func(message string) {
			p.Warn(runwarning.DefinitionWarning, message)
		},
	}
}

// getTask reads a Task. It returns notFound if the Task is missing or undecodable.
func (p *Pass) getTask(ctx context.Context, key types.NamespacedName) (task *crds.Task, notFound, err error) {
	task, notFound, err = runclient.Find(ctx, key, resolution.CacheFor(p.Run, p.r.parts.Caches.Task), p.API.GetTask)
	if err != nil {
		err = fmt.Errorf("get Task: %w", err)
	}
	return task, notFound, err
}

func (p *Pass) getStepAction(ctx context.Context, key types.NamespacedName) (action *crds.StepAction, notFound, err error) {
	action, notFound, err = runclient.Find(ctx, key, resolution.CacheFor(p.Run, p.r.parts.Caches.StepAction), p.API.GetStepAction)
	if err != nil {
		err = fmt.Errorf("get StepAction: %w", err)
	}
	return action, notFound, err
}
