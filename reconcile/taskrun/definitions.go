package taskrun

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/call"
	"millrace/reconcile/internal/namespacedefaults"
	"millrace/reconcile/resolution"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/taskspec"
)

// A definitionLoader loads the Task and the StepActions of a run.
type definitionLoader struct {
	deps        *Parts
	recordEvent func(run *crds.TaskRun, eventType, reason, message string)
}

// observeTask loads the Task of a run that has no status.taskSpec yet. A new Task may reach its
// cache after the run does, so a cache miss is confirmed with the API server.
func (l definitionLoader) observeTask(ctx context.Context, o *observation) error {
	run := o.Run
	if run.Status.TaskSpec != nil || run.IsDone() {
		return nil
	}
	if ref := run.Spec.TaskRef; ref != nil && ref.Name == "" && ref.Resolver == "" { // apply the default resolver, in case the admission webhook did not
		ref.Resolver = o.config.DefaultResolver
	}
	_, failed := taskspec.Source(run, taskspec.Config{Namespace: o.config.Namespace, ResolverEnabled: o.config.resolverEnabled})
	pending := run.IsPending() && !run.HasStarted() && !crds.AwaitsRepository(run, run.Status.Annotations)
	if failed != nil || o.Pod == nil && (pending || run.IsCancelled()) {
		return nil //nolint:nilerr // the planner reports an invalid reference, and a pending or cancelled run needs no Task
	}
	scope := l.resolutionScope(o)
	from := taskspec.Reference(run)
	from.Supplied = resolution.Supplied(run.Spec.Params, nil)
	task, outcome, err := resolution.Load(ctx, scope, crds.KindTask, from, l.getTask)
	if o.TaskLookup = outcome; task == nil {
		return err
	}
	if run.Spec.TaskRef == nil {
		run.Spec.TaskSpec = &task.Spec
	} else {
		o.Task = task
	}
	if err := l.observeNamespaceDefaults(o); err != nil {
		return err
	}
	return l.observeStepActions(ctx, o, scope)
}

func (l definitionLoader) observeNamespaceDefaults(o *observation) error {
	defaults, warnings, err := namespacedefaults.Read(l.deps.Caches.ServiceAccount, o.Run.Namespace, crds.KindTaskRun)
	for _, warning := range warnings {
		l.recordEvent(o.Run, corev1.EventTypeWarning, namespacedefaults.EventInvalid, warning)
	}
	o.Defaults = defaults
	return err
}

func (l definitionLoader) observeStepActions(ctx context.Context, o *observation, scope *resolution.Scope) error {
	o.StepActions = taskspec.Actions{}
	for _, name := range taskspec.ActionNames(taskspec.Written(o.Run, o.Task)) {
		action, outcome, err := resolution.Load(ctx, scope, crds.KindStepAction, resolution.Reference[crds.StepAction]{Name: name}, l.getStepAction)
		if err != nil {
			return err
		}
		o.StepActions[name] = taskspec.ActionLookup{Action: action, Outcome: outcome}
	}
	return l.observeRemoteStepActions(ctx, o, scope)
}

// observeRemoteStepActions looks up the StepActions that come from resolvers. It does not stop at a
// pending lookup, so the fetches run concurrently.
func (l definitionLoader) observeRemoteStepActions(ctx context.Context, o *observation, scope *resolution.Scope) error {
	spec := taskspec.Written(o.Run, o.Task)
	if !taskspec.NeedsResolvers(o.Run, spec) {
		return nil
	}
	refs, refsErr := taskspec.StepResolverRefs(o.Run, o.Task)
	taskParams := slices.Clone(o.Run.Spec.Params) // a StepAction sees the Task's params
	for _, declared := range spec.Params {
		taskParams = append(taskParams, crds.Param{Name: declared.Name})
	}
	supplied := resolution.Supplied(taskParams, nil)
	for i, step := range spec.Steps {
		if !taskspec.UsesResolver(step) {
			continue
		}
		lookup := taskspec.ActionLookup{Outcome: resolution.Outcome{Err: refsErr}}
		if refsErr == nil {
			var err error
			from := resolution.Reference[crds.StepAction]{Remote: refs[i], Supplied: supplied}
			if lookup.Action, lookup.Outcome, err = resolution.Load(ctx, scope, crds.KindStepAction, from, l.getStepAction); err != nil {
				return err
			}
		}
		o.StepActions[taskspec.ActionKey(step, i)] = lookup
	}
	return nil
}

func (l definitionLoader) resolutionScope(o *observation) *resolution.Scope {
	rules := o.config.validationOptions()
	rules.Artifacts, rules.Defaults.Resolver = o.config.Artifacts, o.config.DefaultResolver
	return &resolution.Scope{
		Hooks: l.deps.Resolution, Run: o.Run, Owner: layout.Owner(o.Run), GetRequest: l.deps.Client.GetRequest,
		Watched: o.config.Namespace, External: o.config.Resolver, Timeout: o.config.ResolutionTimeout, Now: time.Now(), Rules: &rules,
		Warn: func(message string) {
			l.recordEvent(o.Run, corev1.EventTypeWarning, resolution.EventDefinitionWarning, message)
		},
	}
}

// getTask reads a Task. It returns notFound if the Task is missing or undecodable.
func (l definitionLoader) getTask(ctx context.Context, key types.NamespacedName) (task *crds.Task, notFound, err error) {
	if task, notFound, err = call.Find(ctx, key, l.deps.Caches.Task, l.deps.Client.GetTask); err != nil {
		err = fmt.Errorf("get Task: %w", err)
	}
	return task, notFound, err
}

func (l definitionLoader) getStepAction(ctx context.Context, key types.NamespacedName) (action *crds.StepAction, notFound, err error) {
	if action, notFound, err = call.Find(ctx, key, l.deps.Caches.StepAction, l.deps.Client.GetStepAction); err != nil {
		err = fmt.Errorf("get StepAction: %w", err)
	}
	return action, notFound, err
}
