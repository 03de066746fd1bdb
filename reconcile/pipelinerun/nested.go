package pipelinerun

import (
	"context"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/call"
	"millrace/reconcile/variables"
)

// A task of a pipeline may be a pipeline: then its run is a PipelineRun, which this
// controller executes as it does any other, and knows nothing of but what it knows of a
// TaskRun.

// maxNesting is how many runs may be around a run: Pipelines that are found within
// themselves by name are told at once, and this ends those that a resolver finds within
// themselves.
const maxNesting = 10

// nested tells tasks that are pipelines.
func nested(t *crds.PipelineTask) bool { return t.PipelineRef != nil || t.PipelineSpec != nil }

// pipelineRun is the run of a task that is a pipeline.
func (d *decision) pipelineRun(t *task, name string, c combination) (_ *crds.PipelineRun, err error) {
	v := d.of(t).Marked()
	own := d.specOf(t.Name)
	pr := &crds.PipelineRun{
		TypeMeta:   metav1.TypeMeta{APIVersion: crds.APIVersion, Kind: crds.KindPipelineRun},
		ObjectMeta: d.metadata(t, name, own),
		Spec: crds.PipelineRunSpec{
			Params:          childParams(v, t, c),
			PipelineRef:     expandPipelineRef(v, t.PipelineRef),
			PipelineSpec:    t.PipelineSpec,
			TaskRunTemplate: crds.PipelineTaskRunTemplate{ServiceAccountName: own.ServiceAccountName, PodTemplate: own.PodTemplate},
			Workspaces:      d.workspaces(v, t.Workspaces),
			Timeouts:        &crds.TimeoutFields{Pipeline: d.defaultedTimeout(t, own)},
			ManagedBy:       d.Run.Spec.ManagedBy,
		},
	}
	d.place(&pr.ObjectMeta, t.Workspaces)
	d.tellClaims(pr.Annotations, pr.Spec.Workspaces)
	if hasLegacyParams(d.Run) {
		pr.Annotations[annotationLegacyParams] = "true"
	}
	if spec := t.PipelineSpec; spec != nil {
		defaults := variables.Values(spec.Params, nil) // unlike a task's, these override the outer pipeline
		for _, param := range d.inherited(referencesIn(spec), spec.Params, pr.Spec.Params) {
			if _, ok := defaults[param.Name]; !ok {
				pr.Spec.Params = append(pr.Spec.Params, param)
			}
		}
	}
	pr.Spec, err = variables.Seal(&pr.ObjectMeta, pr.Spec)
	return pr, err
}

// nestedKey returns the Pipeline that a task refers to by name, if it can be looked up at the start.
func (d *decision) nestedKey(t *task) (types.NamespacedName, bool) {
	key, err := pipelineBy(t.PipelineRef, d.Run.Namespace)
	return key, err == nil && key.Name != "" && !hasVariables(key.String()) && t.PipelineRef.Resolver == ""
}

// checkNested checks that the Pipeline which a task refers to is available.
func (d *decision) checkNested(t *task) *refusal {
	if ref := t.PipelineRef; ref != nil && ref.Resolver != "" && !d.config.mayResolve(ref.Resolver) {
		return d.badSpec("pipeline task %q: pipelineRef.resolver: %s", t.Name, resolverDisabled(ref.Resolver, crds.KindPipeline))
	}
	if key, ok := d.nestedKey(t); ok && d.Nested[key] != nil {
		return refused(crds.PipelineRunReasonCouldntGetPipeline, "Pipeline %s can't be Run; it contains child Pipelines that don't exist: Couldn't retrieve Pipeline %q: %v", d.pipelineKey(), key.Name, d.Nested[key])
	}
	return nil
}

// cycleKey identifies a Pipeline for cycle detection. The cluster resolver's default
// namespace need not be the run's, so it gets a name that no namespace has.
func cycleKey(ref *crds.PipelineRef, namespace string) (types.NamespacedName, error) {
	if ref != nil && ref.Resolver != "" {
		namespace = "(default-namespace)"
	}
	return pipelineBy(ref, namespace)
}

// checkNesting finds pipelines that would be run within themselves, for ever.
func (d *decision) checkNesting(spec *crds.PipelineSpec) *refusal {
	around := d.Around
	if own, err := cycleKey(pipelineRefOf(d.Run), d.Run.Namespace); err == nil {
		around = append([]types.NamespacedName{own}, around...)
		if r := d.within(own, d.Around); r != nil {
			return r
		}
	}
	if len(d.Around) > maxNesting {
		return refused(crds.PipelineRunReasonInvalidGraph, "PipelineRun %s is nested %d levels deep and the limit is %d; check whether a pipeline runs itself", d.key(), len(d.Around), maxNesting)
	}
	for _, t := range slices.Concat(spec.Tasks, spec.Finally) {
		if key, err := cycleKey(t.PipelineRef, d.Run.Namespace); err == nil && !hasVariables(key.Name) && !hasVariables(key.Namespace) {
			if r := d.within(key, around); r != nil {
				return r
			}
		}
	}
	return nil
}

// within refuses a pipeline that one of those around it is, too.
func (d *decision) within(key types.NamespacedName, around []types.NamespacedName) *refusal {
	at := slices.Index(around, key)
	if key.Name == "" || at < 0 {
		return nil
	}
	way := []string{key.Name}
	for _, one := range around[:at+1] {
		if one.Name != "" {
			way = append([]string{one.Name}, way...)
		}
	}
	return refused(crds.PipelineRunReasonInvalidGraph, "PipelineRun %s can't be Run: cycle detected in nested pipelines: %s; remove one of these references", d.key(), strings.Join(way, " runs "))
}

// around are the pipelines of the runs around a run, the next one first; of one that is
// embedded, or that a resolver has found, the name is empty.
func (r *Reconciler) around(ctx context.Context, run *crds.PipelineRun) (pipelines []types.NamespacedName, err error) {
	for len(pipelines) <= maxNesting {
		controller := metav1.GetControllerOf(run)
		if controller == nil || controller.Kind != crds.KindPipelineRun {
			return pipelines, nil
		}
		key := types.NamespacedName{Namespace: run.Namespace, Name: controller.Name}
		parent, _, err := call.Find(ctx, key, r.parts.Caches.PipelineRun, r.parts.Client.GetPipelineRun)
		switch {
		case err != nil:
			return nil, fmt.Errorf("get parent PipelineRun: %w", err)
		case parent == nil || parent.UID != controller.UID:
			return pipelines, nil // it has gone, and its children go with it
		}
		pipeline, _ := cycleKey(pipelineRefOf(parent), parent.Namespace) // else it is one that nobody finds by its name
		pipelines = append(pipelines, pipeline)
		run = parent
	}
	return pipelines, nil
}
