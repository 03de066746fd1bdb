package pipelinerun

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile"
	"millrace/reconcile/call"
	"millrace/reconcile/concurrency"
	"millrace/reconcile/internal/namespacedefaults"
	"millrace/reconcile/internal/registryworkspaces"
	"millrace/reconcile/pipelinerun/internal/check"
	"millrace/reconcile/pipelinerun/internal/dag"
	"millrace/reconcile/pipelinerun/internal/planner"
	"millrace/reconcile/pipelinerun/internal/runinfo"
	"millrace/reconcile/rerun"
)

// An observation is the planner's input, plus state that only the reconciler uses.
type observation struct {
	planner.Observation

	config          Config
	childSnapshots  []childSnapshot // one snapshot for each entry of Caches.Children
	noTektonObjects bool            // the API server has no PVC or affinity assistant that Tekton created for this run
}

func (o *observation) isManaged() bool { return runinfo.IsManagedBy(o.Run, o.config.ManagedBy) }

// updateIndex matches the run's children to its tasks, if the run is in progress.
func (o *observation) updateIndex() {
	if status := &o.Run.Status; status.PipelineSpec != nil && !o.Run.IsDone() {
		o.Index = o.Index.Update(status.PipelineSpec, status.ChildReferences, o.Children)
	}
}

// observe reads a run and its children. It returns nil if the run does not exist. While the caches
// may be stale, it reads from the API server, so that a cancelled run misses no running child.
func (r *Reconciler) observe(ctx context.Context, key types.NamespacedName) (*observation, error) {
	uid, version, _ := r.parts.Caches.Known(key)
	last := r.runStates.takeDecoded(key, uid, version)
	untrusted := r.parts.Gate.InDoubt(key)
	o := &observation{config: r.currentConfig(), childSnapshots: last.childSnapshots, Observation: planner.Observation{
		Run: last.run, Index: last.dagIndex, Gone: last.deletedChildren, Confirmed: last.confirmedByAPIServer, AllChildrenKnown: last.allChildrenKnown,
		Results: last.results, Rejected: planner.Rejections{},
		Definitions: check.Definitions{Tasks: map[string]check.LocalTask{}, Remote: map[string]check.Remote{}, Pipelines: map[types.NamespacedName]error{}},
	}}
	o.noTektonObjects = last.noTektonObjects && !untrusted
	if o.Gone == nil {
		o.Gone = map[string]bool{}
	}
	if o.Results == nil || untrusted {
		o.Results = map[string][]crds.TaskRunResult{}
	}
	if err := r.observeRun(ctx, key, untrusted, o); err != nil || o.Run == nil {
		if err == nil {
			r.runStates.save(key, o)
		}
		return nil, err
	}
	if !o.isManaged() {
		return o, nil // no API calls for another controller's run
	}
	if err := r.observeChildren(ctx, key, untrusted, o); err != nil {
		return nil, err
	}
	if err := r.observeUnrecordedChildren(ctx, key, o); err != nil {
		return nil, err
	}
	if o.ChildrenListed = untrusted; untrusted {
		o.AllChildrenKnown = true
		r.parts.Gate.Clear(key)
	}
	return o, r.observePipeline(ctx, o)
}

func (r *Reconciler) observeRun(ctx context.Context, key types.NamespacedName, fromServer bool, o *observation) (err error) {
	if o.Run != nil && !fromServer {
		return nil // o.Run was decoded by an earlier reconcile
	}
	o.Run, o.Unreadable, err = r.runClient.Read(ctx, key, fromServer)
	o.Confirmed = o.Confirmed || fromServer && o.Run != nil && o.Unreadable == nil
	return err
}

func (r *Reconciler) readPartialRun(key types.NamespacedName) (crds.PipelineRun, bool, error) {
	head, ok, err := r.parts.Caches.Head(key)
	return crds.PipelineRun{
		ObjectMeta: head.ObjectMeta,
		Spec:       crds.PipelineRunSpec{ManagedBy: head.Spec.ManagedBy},
		Status:     crds.PipelineRunStatus{Conditions: head.Status.Conditions, ChildReferences: head.Status.ChildReferences},
	}, ok, err
}

func (r *Reconciler) observeChildren(ctx context.Context, key types.NamespacedName, cacheMayBeStale bool, o *observation) error {
	before := o.childSnapshots
	o.childSnapshots = make([]childSnapshot, len(r.parts.Caches.Children))
	for i, ofKind := range r.parts.Caches.Children {
		var last childSnapshot
		if i < len(before) {
			last = before[i]
		}
		current, err := ofKind.snapshot(o.Run.UID, last)
		if err != nil {
			return err
		}
		o.childSnapshots[i] = current
		found := current.children
		if cacheMayBeStale {
			if found, err = r.listChildrenFromAPIServer(ctx, key, ofKind, o.Run, found); err != nil {
				return err
			}
		}
		if len(o.Children) == 0 {
			o.Children = slices.Clip(found) // avoids a copy, because most runs have children of only one kind
			continue
		}
		o.Children = append(o.Children, found...)
	}
	return nil
}

// listChildrenFromAPIServer lists a run's children of one kind. The next reconcile waits until the
// cache has caught up with the list.
func (r *Reconciler) listChildrenFromAPIServer(ctx context.Context, key types.NamespacedName, childCache Children, run *crds.PipelineRun, cached []*dag.Child,
) ([]*dag.Child, error) {
	all, err := childCache.listAndMergeCached(ctx, r.parts.Client, run, cached)
	for _, c := range all {
		r.parts.Gate.Wrote(key, childCache.cache, c.Version)
	}
	return all, err
}

// observePipeline loads the Pipeline of a run that has not started. For a run that Tekton started,
// it finds the PVCs and affinity assistants.
func (r *Reconciler) observePipeline(ctx context.Context, o *observation) (err error) {
	// Only Tekton creates a child before it stores the pipeline. A stale cache can look the same, so this is checked only beside Tekton.
	if runinfo.IsLegacy(o.Run) || o.Run.Status.PipelineSpec == nil && len(o.Children) > 0 && o.Run.Labels[crds.LabelEngine] != "" {
		if err := r.pvcsAndAssistants.observeTektonObjects(ctx, o); err != nil {
			return err
		}
	}
	if o.Run.Status.PipelineSpec != nil || o.Run.IsDone() || o.Unreadable != nil {
		return nil //nolint:nilerr // the plan reports an unreadable run
	}
	if err := r.observeConcurrency(ctx, o); err != nil || o.Wait != nil {
		return err
	}
	if err := r.observeNamespaceDefaults(o); err != nil {
		return err
	}
	setDefaultResolver(o.Run, o.config)
	if rerun.Requested(o.Run) {
		return rerunSourceLoader{&r.parts, r.definitions, r.pvcsAndAssistants}.observe(ctx, o)
	}
	if o.Definitions.Ancestors, err = r.definitions.ancestorPipelines(ctx, o.Run); err != nil {
		return err
	}
	return r.definitions.loadPipeline(ctx, o)
}

// observeNamespaceDefaults skips a nested run, which gets what applies to it from its parent.
func (r *Reconciler) observeNamespaceDefaults(o *observation) error {
	if runinfo.IsNested(o.Run) {
		return nil
	}
	defaults, warnings, err := namespacedefaults.Read(r.parts.Caches.ServiceAccount, o.Run.Namespace, crds.KindPipelineRun)
	for _, warning := range warnings {
		r.runClient.Event(o.Run, corev1.EventTypeWarning, namespacedefaults.EventInvalid, warning)
	}
	o.Defaults = defaults
	return err
}

// observeConcurrency checks whether the run's concurrency group lets it start. If the run has not
// joined a group, it records the resourceVersion that will order the run in the queue.
func (r *Reconciler) observeConcurrency(ctx context.Context, o *observation) (err error) {
	o.Wait, o.Arrival = nil, ""
	switch run := o.Run; {
	case r.parts.Groups == nil:
	case !concurrency.Joined(run):
		o.Arrival = r.parts.Groups.Arrival(run, run.Status.Annotations)
	case (run.Spec.Status == "" || planner.AwaitsAdmission(run)) && run.DeletionTimestamp == nil:
		var wait *concurrency.Wait
		wait, err = r.parts.Groups.Admit(ctx, run)
		o.Wait = (*planner.Wait)(wait)
	}
	return err
}

func (r *Reconciler) performLookups(ctx context.Context, key types.NamespacedName, o *observation, p planner.Plan,
) (replan bool, result reconcile.Result, err error) {
	if p.Confirm {
		return r.rereadRunFromAPIServer(ctx, key, o)
	}
	if p.Reuse != nil {
		o.Reuse, err = rerunSourceLoader{&r.parts, r.definitions, r.pvcsAndAssistants}.findReuse(ctx, o, p.Reuse)
		return true, result, err
	}
	if err := r.definitions.loadLocalDefinitions(ctx, o, p); err != nil {
		return true, result, err
	}
	if err := r.lookUpChildren(ctx, key, o, p); err != nil || len(p.Remote) == 0 {
		return true, result, err
	}
	return true, result, r.definitions.loadRemoteDefinitions(ctx, o, p.Remote)
}

// rereadRunFromAPIServer checks the cached run against the API server. If the run has changed, it
// loads the pipeline again, because the new version may lack status.pipelineSpec. An undecodable
// response is an error, so that the read is retried.
func (r *Reconciler) rereadRunFromAPIServer(ctx context.Context, key types.NamespacedName, o *observation) (replan bool, result reconcile.Result, err error) {
	live := *o
	if err := r.observeRun(ctx, key, true, &live); err != nil {
		return false, result, err
	}
	switch {
	case live.Run == nil:
		return false, reconcile.Result{RequeueAfter: call.AbsentFor}, nil
	case live.Unreadable != nil:
		return false, result, fmt.Errorf("get PipelineRun: %w", live.Unreadable)
	case live.Run.UID != o.Run.UID:
		return false, reconcile.Result{Requeue: true}, nil
	case live.Run.ResourceVersion != o.Run.ResourceVersion:
		o.Run, o.AllChildrenKnown, o.Reuse = live.Run, false, nil
		if err := r.observePipeline(ctx, o); err != nil {
			return false, result, err
		}
	}
	o.Confirmed = true
	return true, result, nil
}

func (r *Reconciler) lookUpChildren(ctx context.Context, key types.NamespacedName, o *observation, p planner.Plan) error {
	for _, name := range p.Results {
		results, err := r.readResults(ctx, key, o.childKind(name), name)
		if err != nil {
			return err
		}
		o.Results[name] = results
	}
	if len(p.Kinds) > 0 {
		if err := r.listChildrenOfKinds(ctx, key, o, p.Kinds); err != nil {
			return err
		}
	}
	for _, name := range p.Missing {
		delete(o.Results, name) // an earlier reconcile may have read them before the child was deleted
		if err := r.readChild(ctx, key, o, o.childKind(name), name); err != nil {
			return err
		}
	}
	return nil
}

func (r *Reconciler) listChildrenOfKinds(ctx context.Context, key types.NamespacedName, o *observation, kinds []string) error {
	for _, ofKind := range r.parts.Caches.Children {
		if !slices.Contains(kinds, ofKind.kind) {
			continue
		}
		hasKind := func(c *dag.Child) bool { return c.Kind == ofKind.kind }
		others := slices.DeleteFunc(slices.Clone(o.Children), hasKind)
		known := slices.DeleteFunc(slices.Clone(o.Children), func(c *dag.Child) bool { return !hasKind(c) })
		listed, err := r.listChildrenFromAPIServer(ctx, key, ofKind, o.Run, known)
		if err != nil {
			return err
		}
		o.Children = slices.Concat(others, listed)
	}
	o.ChildrenListed, o.AllChildrenKnown = true, true
	return nil
}

func (o *observation) hasChild(id dag.ChildID) bool {
	return slices.ContainsFunc(o.Children, func(c *dag.Child) bool { return c.ID() == id })
}

func (o *observation) childKind(name string) string {
	for _, c := range o.Children {
		if c.Name == name {
			return c.Kind
		}
	}
	for _, ref := range o.Run.Status.ChildReferences {
		if ref.Name == name {
			return ref.Kind
		}
	}
	return crds.KindTaskRun
}

// readChild gets an uncached child from the API server. An object with another owner counts as gone.
func (r *Reconciler) readChild(ctx context.Context, key types.NamespacedName, o *observation, kind, name string) error {
	live, err := getChild(ctx, r.parts.Client, keyInSameNamespace(key, name), kind)
	switch {
	case apierrors.IsNotFound(err):
		o.Gone[name] = true
		return nil
	case err != nil:
		return fmt.Errorf("get %s: %w", kind, err)
	}
	if controller := metav1.GetControllerOf(live.object); controller == nil || controller.UID != o.Run.UID {
		o.Gone[name] = true
		return nil
	}
	r.addFetchedChild(key, o, live)
	return nil
}

// addFetchedChild adds a child that was read from the API server to the observation. It includes a
// completed child's results, because the cache may still lack them.
func (r *Reconciler) addFetchedChild(key types.NamespacedName, o *observation, live fetchedChild) {
	r.parts.Gate.Wrote(key, r.parts.Caches.cacheForKind(live.Kind), live.object.GetResourceVersion())
	o.Children = append(o.Children, &live.Child)
	if live.Done() {
		o.Results[live.Name] = live.results
	}
}

type fetchedChild struct {
	dag.Child

	object  metav1.Object
	results []crds.TaskRunResult
	params  crds.Params
}

func getChild(ctx context.Context, client Client, key types.NamespacedName, kind string) (fetchedChild, error) {
	switch kind {
	case crds.KindCustomRun:
		run, err := client.GetCustomRun(ctx, key)
		if err != nil {
			return fetchedChild{}, err
		}
		return fetchedChild{summarizeCustomRun(run), run, customRunResults(run), run.Spec.Params}, nil
	case crds.KindPipelineRun:
		run, err := client.GetPipelineRun(ctx, key)
		if err != nil {
			return fetchedChild{}, err
		}
		results, err := pipelineResults(ctx, client, run)
		return fetchedChild{summarizePipelineRun(run), run, results, run.Spec.Params}, err
	default:
		run, err := client.GetTaskRun(ctx, key)
		if err != nil {
			return fetchedChild{}, err
		}
		return fetchedChild{summarizeTaskRun(run), run, dag.TaskRunResults(run), run.Spec.Params}, nil
	}
}

// prefetchResults reads from the cache the task results that the planner is about to request. That saves one planning
// pass. The planner still requests any results that are missing.
func (r *Reconciler) prefetchResults(key types.NamespacedName, o *observation) {
	for _, child := range o.Index.TakeResultsToPrefetch() {
		if _, known := o.Results[child.Name]; known || child.Kind != crds.KindTaskRun || child.Child == nil {
			continue
		}
		if run, ok, err := r.parts.Caches.TaskRun(keyInSameNamespace(key, child.Name)); ok && err == nil && run.IsDone() && run.UID == child.Child.UID {
			o.Results[child.Name] = dag.TaskRunResults(&run)
		}
	}
}

// readResults returns the results of a completed child. A deleted or undecodable child has none.
func (r *Reconciler) readResults(ctx context.Context, key types.NamespacedName, kind, name string) ([]crds.TaskRunResult, error) {
	childKey := keyInSameNamespace(key, name)
	switch kind {
	case crds.KindCustomRun:
		run, err := getCompletedChild(ctx, childKey, r.parts.Caches.CustomRun, r.parts.Client.GetCustomRun)
		if run == nil || err != nil {
			return nil, err
		}
		return customRunResults(run), nil
	case crds.KindPipelineRun:
		run, err := getCompletedChild(ctx, childKey, r.parts.Caches.PipelineRun, r.parts.Client.GetPipelineRun)
		if run == nil || err != nil {
			return nil, err
		}
		return pipelineResults(ctx, r.parts.Client, run)
	default:
		run, err := getCompletedChild(ctx, childKey, r.parts.Caches.TaskRun, r.parts.Client.GetTaskRun)
		if run == nil || err != nil {
			return nil, err
		}
		return dag.TaskRunResults(run), nil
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
	run, _, err := call.Find(ctx, key, cachedIfDone, server)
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

func pipelineResults(ctx context.Context, client Client, run *crds.PipelineRun) ([]crds.TaskRunResult, error) {
	results := make([]crds.TaskRunResult, 0, len(run.Status.Results))
	for _, result := range run.Status.Results {
		results = append(results, crds.TaskRunResult{Name: result.Name, Type: result.Value.Type, Value: result.Value})
	}
	results = registryworkspaces.WithOutputs(results, run.Annotations, run.Status.Annotations)
	record, ok := registryworkspaces.RecordOf(run)
	if !ok && run.Annotations[crds.AnnotationWorkspaceInputs] != "" && run.Status.Annotations[crds.StatusWorkspaceOutputs] != "" {
		var err error
		if record.Lost, err = lostFilesOfChildren(ctx, client, run); err != nil {
			return nil, err
		}
	} else if !ok {
		return results, nil
	}
	return registryworkspaces.WithRecord(results, record, run.IsFailed()), nil
}

// lostFilesOfChildren collects the workspace changes that a nested run's children failed to push. Older Millrace
// releases did not list those changes in the nested run's status.
func lostFilesOfChildren(ctx context.Context, client Client, run *crds.PipelineRun) (lost []crds.LostFiles, _ error) {
	for _, ref := range run.Status.ChildReferences {
		child, err := getChild(ctx, client, types.NamespacedName{Namespace: run.Namespace, Name: ref.Name}, ref.Kind)
		if err != nil && !apierrors.IsNotFound(err) {
			return nil, fmt.Errorf("get %s: %w", ref.Kind, err)
		}
		record, _ := registryworkspaces.RecordIn(child.results)
		lost = append(lost, record.Lost...)
	}
	return registryworkspaces.Compact(lost), nil
}

func keyInSameNamespace(key types.NamespacedName, name string) types.NamespacedName {
	key.Name = name
	return key
}
