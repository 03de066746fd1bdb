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
	"millrace/internal/base/collect"
	"millrace/internal/engine/pipelinerun/check"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/runclient"
	"millrace/internal/formats/runwarning"
)

// ResolutionScope returns the scope in which the run's references are resolved.
func (p *Pass) ResolutionScope() *resolution.Scope {
	rules := p.Config.validationOptions()
	rules.Strict = false // as in admission, warnings about a definition are not errors
	return &resolution.Scope{
		Hooks: p.r.parts.Resolution, Run: p.Run, Owner: runinfo.OwnerReference(p.Run), GetRequest: p.API.GetRequest,
		Watched: p.Config.Namespace, External: p.Config.Resolver, Timeout: p.Config.ResolutionTimeout, Now: time.Now(), Rules: &rules,
		Warn: func(message string) {
			p.Warn(runwarning.DefinitionWarning, message)
		},
	}
}

// SetDefaultResolver completes spec.pipelineRef in memory, because admission may not have run.
func (p *Pass) SetDefaultResolver(run *crds.PipelineRun) {
	if ref := run.Spec.PipelineRef; ref != nil && ref.Name == "" && ref.Resolver == "" {
		ref.Resolver = p.Config.DefaultResolver
	}
}

// LoadPipeline loads the run's Pipeline. The planner reports a missing or ambiguous reference.
func (p *Pass) LoadPipeline(ctx context.Context) (err error) {
	run, s := p.Run, p.ResolutionScope()
	switch ref := runinfo.PipelineRef(run); {
	case run.Spec.PipelineSpec != nil:
		embedded := &crds.Pipeline{Spec: *run.Spec.PipelineSpec}
		_, _, err = resolution.Load(ctx, s, crds.KindPipeline, resolution.Reference[crds.Pipeline]{Embedded: embedded}, p.GetPipeline)
		run.Spec.PipelineSpec = &embedded.Spec
	case ref == nil, (ref.Name == "") == (ref.Resolver == ""):
	case ref.Name != "" || p.shouldResolvePipeline():
		from := resolution.Reference[crds.Pipeline]{Name: ref.Name, Remote: ref.ResolverRef, PinnedBy: p.storedPipelineOwnerUID()}
		from.Supplied = resolution.Supplied(run.Spec.Params, run.Spec.Workspaces)
		p.Pipeline, p.Lookup, err = resolution.Load(ctx, s, crds.KindPipeline, from, p.GetPipeline)
	}
	return err
}

// shouldResolvePipeline reports whether the run needs its remote Pipeline yet.
func (p *Pass) shouldResolvePipeline() bool {
	isHeldBack := p.Run.IsPending() && !p.ResolveWhilePending
	return p.Run.HasStarted() || !p.Run.IsCancelled() && !isHeldBack
}

func (p *Pass) loadLocalDefinitions(ctx context.Context, next planner.Plan) error {
	s := p.ResolutionScope()
	for _, name := range next.Tasks {
		task, outcome, err := resolution.Load(ctx, s, crds.KindTask, resolution.Reference[crds.Task]{Name: name}, p.GetTask)
		if err != nil {
			return err
		}
		local := check.LocalTask{Err: outcome.Err}
		if task != nil {
			local.Spec = &task.Spec
		}
		p.Definitions.Tasks[name] = local
		p.recordResolutionIfPending(outcome)
	}
	for _, key := range next.Pipelines {
		_, outcome, err := resolution.Load(ctx, s, crds.KindPipeline, resolution.Reference[crds.Pipeline]{Name: key.Name}, p.GetPipeline)
		if err != nil {
			return err
		}
		p.Definitions.Pipelines[key] = outcome.Err
		p.recordResolutionIfPending(outcome)
	}
	return nil
}

func (p *Pass) recordResolutionIfPending(outcome resolution.Outcome) {
	if outcome.Pending {
		p.Definitions.Pending = append(p.Definitions.Pending, outcome)
	}
}

// GetTask reads a Task that the run refers to.
func (p *Pass) GetTask(ctx context.Context, key types.NamespacedName) (task *crds.Task, unavailable, err error) {
	task, unavailable, err = runclient.Find(ctx, key, resolution.CacheFor(p.Run, p.r.parts.Caches.Task), p.API.GetTask)
	if err != nil {
		err = fmt.Errorf("get Task: %w", err)
	}
	return task, unavailable, err
}

// GetPipeline is like GetTask, for a Pipeline.
func (p *Pass) GetPipeline(ctx context.Context, key types.NamespacedName) (pipeline *crds.Pipeline, unavailable, err error) {
	pipeline, unavailable, err = runclient.Find(ctx, key, resolution.CacheFor(p.Run, p.r.parts.Caches.Pipeline), p.API.GetPipeline)
	if err != nil {
		err = fmt.Errorf("get Pipeline: %w", err)
	}
	return pipeline, unavailable, err
}

// loadRemoteDefinitions resolves each distinct reference once, and keeps the worst verification result.
func (p *Pass) loadRemoteDefinitions(ctx context.Context, refs []planner.RemoteRef) (err error) {
	s, resolved := p.ResolutionScope(), map[string]check.Remote{}
	supplied := p.suppliedByReference(refs)
	for _, ref := range refs {
		id := referenceID(ref)
		remote, ok := resolved[id]
		var task *crds.Task
		switch {
		case ok:
		case ref.Kind == crds.KindPipeline:
			_, remote.Outcome, err = resolution.Load(ctx, s, ref.Kind,
				resolution.Reference[crds.Pipeline]{Remote: ref.Ref, PinnedBy: p.Run.UID, Supplied: supplied[id]}, p.GetPipeline)
		default:
			task, remote.Outcome, err = resolution.Load(ctx, s, ref.Kind,
				resolution.Reference[crds.Task]{Remote: ref.Ref, PinnedBy: p.Run.UID, Supplied: supplied[id]}, p.GetTask)
		}
		if err != nil {
			return err
		}
		if task != nil {
			remote.Spec, remote.ActionNamespace = &task.Spec, resolution.ActionNamespace(p.Run, ref.Ref.Resolver, task)
		}
		remote.Ref = ref.Ref
		resolved[id], p.Definitions.Remote[ref.Task] = remote, remote
		if before := p.Lookup.Condition; before == nil || before.Status == corev1.ConditionTrue || remote.Rejected != nil {
			p.Lookup.Condition = cmp.Or(remote.Condition, before)
		}
	}
	return nil
}

func referenceID(ref planner.RemoteRef) string { return fmt.Sprintf("%s %#v", ref.Kind, ref.Ref) }

// suppliedByReference returns, keyed by referenceID, the params and workspaces that pipeline tasks pass to each Task or Pipeline in refs.
func (p *Pass) suppliedByReference(refs []planner.RemoteRef) map[string]map[string]bool {
	spec := p.Run.Spec.PipelineSpec
	if p.Pipeline != nil {
		spec = &p.Pipeline.Spec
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
func (p *Pass) ancestorPipelines(ctx context.Context, run *crds.PipelineRun) (pipelines []types.NamespacedName, err error) {
	for len(pipelines) <= check.MaxNesting {
		controller := metav1.GetControllerOf(run)
		if controller == nil || controller.Kind != crds.KindPipelineRun {
			return pipelines, nil
		}
		parent, _, err := runclient.Find(ctx, p.Named(controller.Name), p.r.parts.Caches.PipelineRun, p.API.GetPipelineRun)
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

// storedPipelineOwnerUID returns the UID of the run that stores this run's resolved Pipeline: the
// parent for a nested run, or else the run itself.
func (p *Pass) storedPipelineOwnerUID() types.UID {
	if runinfo.IsNested(p.Run) {
		return metav1.GetControllerOfNoCopy(p.Run).UID
	}
	return p.Run.UID
}

// storeResolvedDefinition creates a ResolutionRequest whose status holds the definition. It needs
// two writes, because the API server ignores the status in a create.
func (p *Pass) storeResolvedDefinition(ctx context.Context, request *crds.ResolutionRequest) error {
	empty := *request
	empty.Status = crds.ResolutionRequestStatus{}
	if err := p.API.CreateRequest(ctx, &empty); err != nil && !apierrors.IsAlreadyExists(err) {
		return err
	}
	return p.API.PatchRequestStatus(ctx, request)
}

// shareDefinitions stores the pins in a shared set, or else each by itself.
func (p *Pass) shareDefinitions(ctx context.Context, pins []resolution.Pin) (replan bool, _ error) {
	stored, err := p.r.parts.Resolution.SharedPins.Store(ctx, p.Run, runinfo.OwnerReference(p.Run), pins)
	if stored || err != nil {
		return p.handleCreateResult("the ResolutionRequest for the pins", err)
	}
	for _, pin := range pins {
		if replan, err := p.perform(ctx, planner.StoreDefinition(p.Run, pin.Ref, pin.Document, time.Now())); replan || err != nil {
			return replan, err
		}
	}
	return false, nil
}

// RanPipeline reports whether pipeline, once substituted, equals the run's status.pipelineSpec. It
// ignores descriptions, which the status may omit.
func RanPipeline(run *crds.PipelineRun, pipeline *crds.Pipeline) bool {
	first := *run // the context variables name the first run of a series of reruns
	first.Name, first.UID = runinfo.Origin(run)
	first.Status.Annotations = map[string]string{crds.StatusSubstituted: "true"}
	first.Status.ChildReferences = nil
	p := planner.Planner{Run: &first, Config: &planner.Config{}}
	if p.LoadPipeline(&pipeline.Spec) != nil {
		return false
	}
	spec, err := p.DAG.Scope.Substitute()
	return err == nil && collect.Same(spec.WithoutDescriptions(), run.Status.PipelineSpec.WithoutDescriptions())
}
