package pipelinerun

import (
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/runclient"
	"millrace/internal/formats/runwarning"
	"millrace/reconcile"
)

func (p *Pass) isManaged() bool { return runinfo.IsManagedBy(p.Run, p.Config.ManagedBy) }

// UpdateIndex matches the run's children to its tasks, if the run is in progress.
func (p *Pass) UpdateIndex() {
	if status := &p.Run.Status; status.PipelineSpec != nil && !p.Run.IsDone() {
		p.Index = p.Index.Update(status.PipelineSpec, status.ChildReferences, p.Children)
	}
}

// observe reads the run and its children. It leaves Run nil if the run does not exist. While the caches
// may be stale, it reads from the API server, so that a cancelled run misses no running child.
func (p *Pass) observe(ctx context.Context, bypassCache bool) error {
	if err := p.observeRun(ctx, bypassCache); err != nil || p.Run == nil || !p.isManaged() {
		return err // make no API calls for another controller's run
	}
	if err := p.observeChildren(ctx, bypassCache); err != nil {
		return err
	}
	if !p.Confirmed && !bypassCache && len(p.missingSubmissions()) > 0 { // a stale run may name a submission that has been withdrawn
		p.Children = nil
		return p.observe(ctx, true)
	}
	if err := p.observeSubmissions(ctx); err != nil {
		return err
	}
	if bypassCache {
		p.ChildrenListed, p.AllChildrenKnown = true, true
		p.r.parts.Gate.Clear(p.Key)
	}
	return p.observePipeline(ctx)
}

// observePipeline lets the features observe the run, and then loads the Pipeline of a run that has not started.
func (p *Pass) observePipeline(ctx context.Context) (err error) {
	for i := range p.r.features {
		if observe := p.r.features[i].Observe; observe != nil {
			if held, err := observe(ctx, p); held || err != nil {
				return err
			}
		}
	}
	if !p.NeedsPipeline() {
		return nil
	}
	if err := p.observeNamespaceDefaults(); err != nil {
		return err
	}
	p.SetDefaultResolver(p.Run)
	for _, f := range p.r.features {
		if f.LoadPipeline != nil {
			if loaded, err := f.LoadPipeline(ctx, p); loaded || err != nil {
				return err
			}
		}
	}
	p.Definitions.Ancestors, err = p.ancestorPipelines(ctx, p.Run)
	if err != nil {
		return err
	}
	return p.LoadPipeline(ctx)
}

// NeedsPipeline reports whether the run can still start, and has not stored its pipeline.
func (p *Pass) NeedsPipeline() bool {
	return p.Run.Status.PipelineSpec == nil && !p.Run.IsDone() && p.DecodeErr == nil
}

func (p *Pass) performLookups(ctx context.Context, next planner.Plan) (replan bool, result reconcile.Result, err error) {
	if next.Confirm {
		return p.rereadRunFromAPIServer(ctx)
	}
	switch lookup := next.Lookup.(type) {
	case planner.ReadFinishTimes:
		return true, result, p.readFinishTimes(ctx, lookup)
	case Action:
		_, err = lookup.Perform(ctx, p)
		return true, result, err
	}
	if err := p.loadLocalDefinitions(ctx, next); err != nil {
		return true, result, err
	}
	if err := p.LookUpChildren(ctx, next); err != nil || len(next.Remote) == 0 {
		return true, result, err
	}
	return true, result, p.loadRemoteDefinitions(ctx, next.Remote)
}

func (p *Pass) observeRun(ctx context.Context, fromServer bool) (err error) {
	if p.Run != nil && !fromServer {
		return nil // p.Run was decoded by an earlier reconcile
	}
	p.Run, p.DecodeErr, err = p.r.runClient.Read(ctx, p.Key, fromServer)
	if fromServer && p.Run != nil && p.DecodeErr == nil {
		p.Confirmed = true
	}
	return err
}

func (p *Pass) observeChildren(ctx context.Context, cacheMayBeStale bool) error {
	before := p.childSnapshots
	p.childSnapshots = make([]childSnapshot, len(p.r.parts.Caches.Children))
	for i, ofKind := range p.r.parts.Caches.Children {
		var last childSnapshot
		if i < len(before) {
			last = before[i]
		}
		current, err := ofKind.snapshot(p.Run.UID, last)
		if err != nil {
			return err
		}
		p.childSnapshots[i] = current
		found := current.children
		if cacheMayBeStale {
			found, err = p.listChildrenFromAPIServer(ctx, ofKind, found)
			if err != nil {
				return err
			}
		}
		if len(p.Children) == 0 {
			p.Children = slices.Clip(found) // avoids a copy, because most runs have children of only one kind
			continue
		}
		p.Children = append(p.Children, found...)
	}
	return nil
}

// listChildrenFromAPIServer lists a run's children of one kind. The next reconcile waits until the
// cache has caught up with the list.
func (p *Pass) listChildrenFromAPIServer(ctx context.Context, childCache Children, cached []*dag.Child) ([]*dag.Child, error) {
	all, err := childCache.listAndMergeCached(ctx, p.API, p.Run, cached)
	for _, c := range all {
		p.r.parts.Gate.Wrote(p.Key, childCache.cache, c.Version)
	}
	return all, err
}

// observeNamespaceDefaults skips a nested run, which gets what applies to it from its parent.
func (p *Pass) observeNamespaceDefaults() error {
	if runinfo.IsNested(p.Run) || p.r.parts.NamespaceDefaults == nil {
		return nil
	}
	defaults, warnings, err := p.r.parts.NamespaceDefaults(p.Run.Namespace, crds.KindPipelineRun)
	for _, warning := range warnings {
		p.Warn(runwarning.InvalidNamespaceDefault, warning)
	}
	p.Defaults = defaults
	return err
}

// rereadRunFromAPIServer checks the cached run against the API server. If the run has changed, it
// loads the pipeline again, because the new version may lack status.pipelineSpec. An undecodable
// response is an error, so that the read is retried.
func (p *Pass) rereadRunFromAPIServer(ctx context.Context) (replan bool, result reconcile.Result, err error) {
	live := *p
	if err := live.observeRun(ctx, true); err != nil {
		return false, result, err
	}
	switch {
	case live.Run == nil:
		return false, reconcile.Result{RequeueAfter: runclient.AbsentFor}, nil
	case live.DecodeErr != nil:
		return false, result, fmt.Errorf("get PipelineRun: %w", live.DecodeErr)
	case live.Run.UID != p.Run.UID:
		return false, reconcile.Result{Requeue: true}, nil
	case live.Run.ResourceVersion != p.Run.ResourceVersion:
		p.Run, p.AllChildrenKnown, p.ForFeatures = live.Run, false, planner.ForFeatures{}
		if err := p.observeSubmissions(ctx); err != nil {
			return false, result, err
		}
		if err := p.observePipeline(ctx); err != nil {
			return false, result, err
		}
	}
	p.Confirmed = true
	return true, result, nil
}

// LookUpChildren reads the children and results that a plan asks for.
func (p *Pass) LookUpChildren(ctx context.Context, next planner.Plan) error {
	for _, name := range next.Results {
		results, err := p.readResults(ctx, p.childKind(name), name)
		if err != nil {
			return err
		}
		p.Results[name] = results
	}
	if len(next.Kinds) > 0 {
		if err := p.listChildrenOfKinds(ctx, next.Kinds); err != nil {
			return err
		}
	}
	for _, name := range next.Missing {
		delete(p.Results, name) // an earlier reconcile may have read them before the child was deleted
		if err := p.readChild(ctx, p.childKind(name), name); err != nil {
			return err
		}
	}
	return nil
}

func (p *Pass) listChildrenOfKinds(ctx context.Context, kinds []string) error {
	for _, ofKind := range p.r.parts.Caches.Children {
		if !slices.Contains(kinds, ofKind.kind) {
			continue
		}
		hasKind := func(c *dag.Child) bool { return c.Kind == ofKind.kind }
		known := collect.Filter(p.Children, hasKind)
		others := collect.Filter(p.Children, func(c *dag.Child) bool { return !hasKind(c) })
		listed, err := p.listChildrenFromAPIServer(ctx, ofKind, known)
		if err != nil {
			return err
		}
		p.Children = slices.Concat(others, listed)
	}
	p.ChildrenListed, p.AllChildrenKnown = true, true
	return nil
}

func (p *Pass) hasChild(id dag.ChildID) bool {
	return slices.ContainsFunc(p.Children, func(c *dag.Child) bool { return c.ID() == id })
}

func (p *Pass) childKind(name string) string {
	for _, c := range p.Children {
		if c.Name == name {
			return c.Kind
		}
	}
	for _, ref := range p.Run.Status.ChildReferences {
		if ref.Name == name {
			return ref.Kind
		}
	}
	return crds.KindTaskRun
}

// readChild gets an uncached child from the API server. An object with another owner counts as gone.
func (p *Pass) readChild(ctx context.Context, kind, name string) error {
	live, err := p.GetChild(ctx, kind, name)
	switch {
	case apierrors.IsNotFound(err):
		p.Gone[name] = true
		return nil
	case err != nil:
		return fmt.Errorf("get %s: %w", kind, err)
	}
	if controller := metav1.GetControllerOf(live.Object); controller == nil || controller.UID != p.Run.UID {
		p.Gone[name] = true
		return nil
	}
	p.addFetchedChild(live)
	return nil
}

// addFetchedChild adds a child that was read from the API server to the observation. It includes a
// completed child's results, because the cache may still lack them.
func (p *Pass) addFetchedChild(live FetchedChild) {
	p.r.parts.Gate.Wrote(p.Key, p.r.parts.Caches.cacheForKind(live.Kind), live.Object.GetResourceVersion())
	p.Children = append(p.Children, &live.Child)
	if live.Done() {
		p.Results[live.Name] = live.Results
	}
}

// A FetchedChild is a child run that was read from the API server.
type FetchedChild struct {
	dag.Child
	Object  metav1.Object
	Results []crds.TaskRunResult
	Params  crds.Params
}

// GetChild reads a child of any run in the namespace from the API server.
func (p *Pass) GetChild(ctx context.Context, kind, name string) (FetchedChild, error) {
	switch kind {
	case crds.KindCustomRun:
		run, err := p.API.GetCustomRun(ctx, p.Named(name))
		if err != nil {
			return FetchedChild{}, err
		}
		return FetchedChild{summarizeCustomRun(run), run, customRunResults(run), run.Spec.Params}, nil
	case crds.KindPipelineRun:
		run, err := p.API.GetPipelineRun(ctx, p.Named(name))
		if err != nil {
			return FetchedChild{}, err
		}
		results, err := p.pipelineResults(ctx, run)
		return FetchedChild{summarizePipelineRun(run), run, results, run.Spec.Params}, err
	default:
		run, err := p.API.GetTaskRun(ctx, p.Named(name))
		if err != nil {
			return FetchedChild{}, err
		}
		results, err := p.taskRunResults(ctx, run)
		return FetchedChild{summarizeTaskRun(run), run, results, run.Spec.Params}, err
	}
}

// prefetchResults reads from the cache the task results that the planner is about to request. That saves one planning
// pass. The planner still requests any results that are missing.
func (p *Pass) prefetchResults(ctx context.Context) {
	for _, child := range p.Index.TakeResultsToPrefetch() {
		if _, known := p.Results[child.Name]; known || child.Kind != crds.KindTaskRun || child.Child == nil {
			continue
		}
		run, found, err := p.r.parts.Caches.TaskRun(p.Named(child.Name))
		isCached := found && err == nil
		if isCached && run.IsDone() && run.UID == child.Child.UID {
			if results, err := p.taskRunResults(ctx, &run); err == nil {
				p.Results[child.Name] = results
			}
		}
	}
}

// readResults returns the results of a completed child. A deleted or undecodable child has none.
func (p *Pass) readResults(ctx context.Context, kind, name string) ([]crds.TaskRunResult, error) {
	childKey := p.Named(name)
	switch kind {
	case crds.KindCustomRun:
		run, err := getCompletedChild(ctx, childKey, p.r.parts.Caches.CustomRun, p.API.GetCustomRun)
		if run == nil || err != nil {
			return nil, err
		}
		return customRunResults(run), nil
	case crds.KindPipelineRun:
		run, err := getCompletedChild(ctx, childKey, p.r.parts.Caches.PipelineRun, p.API.GetPipelineRun)
		if run == nil || err != nil {
			return nil, err
		}
		return p.pipelineResults(ctx, run)
	default:
		run, err := getCompletedChild(ctx, childKey, p.r.parts.Caches.TaskRun, p.API.GetTaskRun)
		if run == nil || err != nil {
			return nil, err
		}
		return p.taskRunResults(ctx, run)
	}
}

// getCompletedChild reads a child from the API server, unless it is cached as completed.
func getCompletedChild[T any, P interface {
	*T
	IsDone() bool
}](
	ctx context.Context, key types.NamespacedName,
	cache func(types.NamespacedName) (T, bool, error), server func(context.Context, types.NamespacedName) (*T, error),
) (*T, error) {
	cachedIfDone := func(key types.NamespacedName) (T, bool, error) {
		run, ok, err := cache(key)
		return run, ok && (err != nil || P(&run).IsDone()), err
	}
	run, _, err := runclient.Find(ctx, key, cachedIfDone, server)
	if err != nil {
		return nil, fmt.Errorf("read the results of %s: %w", key.Name, err)
	}
	return run, nil
}

func customRunResults(run *crds.CustomRun) []crds.TaskRunResult {
	results := make([]crds.TaskRunResult, 0, len(run.Status.Results))
	for _, result := range run.Status.Results {
		results = append(results, crds.TaskRunResult{Name: result.Name, Type: crds.ParamTypeString, Value: crds.NewString(result.Value)})
	}
	return results
}

func (p *Pass) taskRunResults(ctx context.Context, run *crds.TaskRun) ([]crds.TaskRunResult, error) {
	results, err := p.withFeatureResults(ctx, run, run.Status.Results)
	return dag.WithSkippedResults(dag.WithArtifacts(results, run.Status.Artifacts), &run.Status), err
}

func (p *Pass) pipelineResults(ctx context.Context, run *crds.PipelineRun) ([]crds.TaskRunResult, error) {
	results := make([]crds.TaskRunResult, 0, len(run.Status.Results))
	for _, result := range run.Status.Results {
		results = append(results, crds.TaskRunResult{Name: result.Name, Type: result.Value.Type, Value: result.Value})
	}
	return p.withFeatureResults(ctx, run, results)
}

func keyInSameNamespace(key types.NamespacedName, name string) types.NamespacedName {
	key.Name = name
	return key
}
