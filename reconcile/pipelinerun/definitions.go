package pipelinerun

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/call"
	"millrace/reconcile/pipelinerun/internal/check"
	"millrace/reconcile/pipelinerun/internal/planner"
	"millrace/reconcile/pipelinerun/internal/runinfo"
	"millrace/reconcile/resolution"
)

// A definitionLoader reads the Pipelines and Tasks that a run refers to.
type definitionLoader struct {
	parts       *Parts
	recordEvent func(run *crds.PipelineRun, eventType, reason, message string)
}

func (l definitionLoader) resolutionScope(o *observation) *resolution.Scope {
	rules := o.config.validationOptions()
	rules.Strict = false // as in admission, warnings about a definition are not errors
	return &resolution.Scope{
		Hooks: l.parts.Resolution, Run: o.Run, Owner: runinfo.OwnerReference(o.Run), GetRequest: l.parts.Client.GetRequest,
		Watched: o.config.Namespace, External: o.config.Resolver, Timeout: o.config.ResolutionTimeout, Now: time.Now(), Rules: &rules,
		Warn: func(message string) {
			l.recordEvent(o.Run, corev1.EventTypeWarning, resolution.EventDefinitionWarning, message)
		},
	}
}

// setDefaultResolver completes spec.pipelineRef in memory, because admission may not have run.
func setDefaultResolver(run *crds.PipelineRun, c Config) {
	if ref := run.Spec.PipelineRef; ref != nil && ref.Name == "" && ref.Resolver == "" {
		ref.Resolver = c.DefaultResolver
	}
}

// loadPipeline loads the run's Pipeline. The planner reports a missing or ambiguous reference.
func (l definitionLoader) loadPipeline(ctx context.Context, o *observation) (err error) {
	run, s := o.Run, l.resolutionScope(o)
	switch ref := runinfo.PipelineRef(run); {
	case run.Spec.PipelineSpec != nil:
		embedded := &crds.Pipeline{Spec: *run.Spec.PipelineSpec}
		_, _, err = resolution.Load(ctx, s, crds.KindPipeline, resolution.Reference[crds.Pipeline]{Embedded: embedded}, l.getPipeline)
		run.Spec.PipelineSpec = &embedded.Spec
	case ref == nil, (ref.Name == "") == (ref.Resolver == ""):
	case ref.Name != "" || shouldResolvePipeline(run):
		from := resolution.Reference[crds.Pipeline]{Name: ref.Name, Remote: ref.ResolverRef, PinnedBy: o.storedPipelineOwnerUID()}
		from.Supplied = resolution.Supplied(run.Spec.Params, run.Spec.Workspaces)
		o.Pipeline, o.Lookup, err = resolution.Load(ctx, s, crds.KindPipeline, from, l.getPipeline)
	}
	return err
}

func shouldResolvePipeline(run *crds.PipelineRun) bool {
	joinsGroup := planner.AwaitsAdmission(run) && run.Annotations[crds.AnnotationConcurrencyGroup] != ""
	return run.HasStarted() || !run.IsCancelled() && (!run.IsPending() || joinsGroup || crds.AwaitsRepository(run, run.Status.Annotations))
}

func (l definitionLoader) loadLocalDefinitions(ctx context.Context, o *observation, p planner.Plan) error {
	s := l.resolutionScope(o)
	for _, name := range p.Tasks {
		task, outcome, err := resolution.Load(ctx, s, crds.KindTask, resolution.Reference[crds.Task]{Name: name}, l.getTask)
		if err != nil {
			return err
		}
		local := check.LocalTask{Err: outcome.Err}
		if task != nil {
			local.Spec = &task.Spec
		}
		o.Definitions.Tasks[name] = local
		o.recordResolutionIfPending(outcome)
	}
	for _, key := range p.Pipelines {
		_, outcome, err := resolution.Load(ctx, s, crds.KindPipeline, resolution.Reference[crds.Pipeline]{Name: key.Name}, l.getPipeline)
		if err != nil {
			return err
		}
		o.Definitions.Pipelines[key] = outcome.Err
		o.recordResolutionIfPending(outcome)
	}
	return nil
}

func (o *observation) recordResolutionIfPending(outcome resolution.Outcome) {
	if outcome.Pending {
		o.Definitions.Pending = append(o.Definitions.Pending, outcome)
	}
}

// getTask reads a Task from the cache, or else from the API server. A Task that was created
// together with its run may not be cached yet.
func (l definitionLoader) getTask(ctx context.Context, key types.NamespacedName) (task *crds.Task, unavailable, err error) {
	if task, unavailable, err = call.Find(ctx, key, l.parts.Caches.Task, l.parts.Client.GetTask); err != nil {
		err = fmt.Errorf("get Task: %w", err)
	}
	return task, unavailable, err
}

func (l definitionLoader) getPipeline(ctx context.Context, key types.NamespacedName) (pipeline *crds.Pipeline, unavailable, err error) {
	if pipeline, unavailable, err = call.Find(ctx, key, l.parts.Caches.Pipeline, l.parts.Client.GetPipeline); err != nil {
		err = fmt.Errorf("get Pipeline: %w", err)
	}
	return pipeline, unavailable, err
}

// loadRemoteDefinitions resolves each distinct reference once, and keeps the worst verification result.
func (l definitionLoader) loadRemoteDefinitions(ctx context.Context, o *observation, refs []planner.RemoteRef) (err error) {
	s, resolved := l.resolutionScope(o), map[string]check.Remote{}
	supplied := o.suppliedByReference(refs)
	for _, ref := range refs {
		id := referenceID(ref)
		remote, ok := resolved[id]
		var task *crds.Task
		switch {
		case ok:
		case ref.Kind == crds.KindPipeline:
			_, remote.Outcome, err = resolution.Load(ctx, s, ref.Kind,
				resolution.Reference[crds.Pipeline]{Remote: ref.Ref, PinnedBy: o.storedTasksOwnerUID(), Supplied: supplied[id]}, l.getPipeline)
		default:
			task, remote.Outcome, err = resolution.Load(ctx, s, ref.Kind,
				resolution.Reference[crds.Task]{Remote: ref.Ref, PinnedBy: o.storedTasksOwnerUID(), Supplied: supplied[id]}, l.getTask)
		}
		if err != nil {
			return err
		}
		if task != nil {
			remote.Spec = &task.Spec
		}
		remote.Ref = ref.Ref
		resolved[id], o.Definitions.Remote[ref.Task] = remote, remote
		if before := o.Lookup.Condition; before == nil || before.Status == corev1.ConditionTrue || remote.Rejected != nil {
			o.Lookup.Condition = cmp.Or(remote.Condition, before)
		}
	}
	return nil
}

func referenceID(ref planner.RemoteRef) string { return fmt.Sprintf("%s %#v", ref.Kind, ref.Ref) }

// suppliedByReference returns, keyed by referenceID, the params and workspaces that pipeline tasks pass to each Task or Pipeline in refs.
func (o *observation) suppliedByReference(refs []planner.RemoteRef) map[string]map[string]bool {
	spec := o.Run.Spec.PipelineSpec
	if o.Pipeline != nil {
		spec = &o.Pipeline.Spec
	}
	if spec == nil {
		return nil
	}
	tasks := runinfo.ByName(slices.Concat(spec.Tasks, spec.Finally), func(t crds.PipelineTask) string { return t.Name })
	supplied := map[string]map[string]bool{}
	for _, ref := range refs {
		t := tasks[ref.Task]
		params := slices.Clone(t.Params)
		if t.Matrix != nil {
			params = append(params, t.Matrix.Params...)
			for _, include := range t.Matrix.Include {
				params = append(params, include.Params...)
			}
		}
		var workspaces []crds.WorkspaceBinding
		for _, w := range t.Workspaces {
			workspaces = append(workspaces, crds.WorkspaceBinding{Name: w.Name})
		}
		id, passed := referenceID(ref), resolution.Supplied(params, workspaces)
		maps.Copy(passed, supplied[id])
		supplied[id] = passed
	}
	return supplied
}

// ancestorPipelines returns the Pipeline key of each PipelineRun that encloses run, nearest first.
func (l definitionLoader) ancestorPipelines(ctx context.Context, run *crds.PipelineRun) (pipelines []types.NamespacedName, err error) {
	for len(pipelines) <= check.MaxNesting {
		controller := metav1.GetControllerOf(run)
		if controller == nil || controller.Kind != crds.KindPipelineRun {
			return pipelines, nil
		}
		key := types.NamespacedName{Namespace: run.Namespace, Name: controller.Name}
		parent, _, err := call.Find(ctx, key, l.parts.Caches.PipelineRun, l.parts.Client.GetPipelineRun)
		switch {
		case err != nil:
			return nil, fmt.Errorf("get parent PipelineRun: %w", err)
		case parent == nil || parent.UID != controller.UID:
			return pipelines, nil // the parent is gone, and garbage collection will delete this run
		}
		pipeline, _ := check.AncestorKey(runinfo.PipelineRef(parent), parent.Namespace) // ignore the error: an invalid reference cannot be part of a cycle
		pipelines = append(pipelines, pipeline)
		run = parent
	}
	return pipelines, nil
}

// storedTasksOwnerUID returns the UID of the run that stores this run's resolved Tasks, or "" if
// storing is disabled. If a crash interrupts the run's start, the retry reads the stored Tasks.
func (o *observation) storedTasksOwnerUID() types.UID {
	if !o.config.canStoreDefinitions {
		return ""
	}
	return o.Run.UID
}

// storedPipelineOwnerUID returns the UID of the run that stores this run's resolved Pipeline: the
// parent for a nested run, or else the run itself.
func (o *observation) storedPipelineOwnerUID() types.UID {
	if o.config.canStoreDefinitions && runinfo.IsNested(o.Run) {
		return metav1.GetControllerOfNoCopy(o.Run).UID
	}
	return o.storedTasksOwnerUID()
}

// storeResolvedDefinition creates a ResolutionRequest whose status holds the definition. It needs
// two writes, because the API server ignores the status in a create.
func (l definitionLoader) storeResolvedDefinition(ctx context.Context, request *crds.ResolutionRequest) error {
	empty := *request
	empty.Status = crds.ResolutionRequestStatus{}
	if err := l.parts.Client.CreateRequest(ctx, &empty); err != nil && !apierrors.IsAlreadyExists(err) {
		return err
	}
	return l.parts.Pins.PatchRequestStatus(ctx, request)
}

// shareDefinitions stores the pins in a shared set, or else each by itself.
func (r *Reconciler) shareDefinitions(ctx context.Context, key types.NamespacedName, o *observation, pins []resolution.Pin) (replan bool, _ error) {
	stored, err := r.parts.Resolution.SharedPins.Store(ctx, o.Run, runinfo.OwnerReference(o.Run), pins)
	if stored || err != nil {
		return o.handleCreateResult("the ResolutionRequest for the pins", err)
	}
	for _, pin := range pins {
		if replan, err := r.performAction(ctx, key, o, planner.StoreDefinition(o.Run, pin.Ref, pin.Document, time.Now())); replan || err != nil {
			return replan, err
		}
	}
	return false, nil
}
