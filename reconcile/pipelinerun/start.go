package pipelinerun

import (
	"errors"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/call"
	"millrace/reconcile/coschedule"
	"millrace/reconcile/frozen"
	"millrace/reconcile/resolution"
)

// start stores the substituted pipeline before it creates any child. After a crash the
// run therefore has the same pipeline, start time and child names, even if the
// Pipeline was edited.
func (d *decision) start() Plan {
	if d.Lookup.Pending {
		return d.awaitResolver(crds.PipelineRunReasonResolvingPipelineRef, "pipeline", d.Lookup)
	}
	spec, r := d.source()
	if r != nil {
		return d.refuse(r)
	}
	begun := *d.Run
	metadata := d.fromPipeline()
	begun.Labels = call.Merged(begun.Labels, metadata.Labels)
	begun.Annotations = call.Merged(begun.Annotations, metadata.Annotations)
	begun.Status.StartTime = d.startTime()
	begun.Status.PipelineSpec = spec
	begun.Status.Annotations = call.Merged(begun.Status.Annotations, map[string]string{annotationSubstituted: "true"})
	delete(begun.Status.Annotations, annotationPipeline)
	if given := d.Run.Spec.Timeouts; given == nil || given.Pipeline == nil {
		begun.Status.Annotations = frozen.Keep(begun.Status.Annotations, d.config.defaultTimeout())
	}
	if d.config.Coschedule.PerRun() && d.config.hasObjects && !isChild(d.Run) {
		begun.Status.Annotations[annotationAssistants] = coschedule.AssistantName(d.Run.Name, "")
	}
	begun.Status.Provenance = d.provenance()
	begun.Status = d.set(begun.Status, ongoing(crds.PipelineRunReasonStarted, ""))
	begun.Status.ObservedGeneration = d.Run.Generation
	next := decision{observation: d.observation, now: d.now, config: d.config}
	next.Run, next.Confirmed = &begun, true // the status is written first, which only who has the newest can
	if r := next.checkDefinition(spec); r != nil {
		return next.refuse(r)
	}
	spec, err := next.substitute()
	if err != nil {
		return next.refuse(next.badParams(err))
	}
	begun.Status.PipelineSpec = spec
	if r := next.load(spec); r != nil {
		return next.refuse(r)
	}
	if p := next.lookups(); p.asks() {
		return p
	}
	if pending, r := next.checkRemote(); r != nil {
		return next.refuse(r)
	} else if len(pending) > 0 || len(d.Refused) > 0 { // only a request or a pin can have been refused
		return d.awaitResolver(crds.PipelineRunReasonResolvingTaskRef, "tasks", pending...)
	}
	if r := next.checkTasks(); r != nil {
		return next.refuse(r)
	}
	if p, must := d.join(&next); must {
		return p
	}
	maps.Copy(begun.Status.Annotations, next.mistypedResults())
	if next.combinesClaims() {
		begun.Status.Annotations[annotationOnePVC] = "true"
	}
	p := next.follow()
	p.Why = "the run has not started"
	p.Actions = slices.Concat(next.pins(), []Action{PatchStatus{begun.Status}}, p.Actions)
	return p
}

// pipelineOf is the Pipeline that a run refers to; none if it refers to no object of
// this cluster.
func pipelineOf(pr *crds.PipelineRun) (types.NamespacedName, error) {
	return pipelineBy(pipelineRefOf(pr), pr.Namespace)
}

// reachable is pipelineOf, or why a controller that serves one namespace does not look.
func reachable(pr *crds.PipelineRun, c Config) (types.NamespacedName, error) {
	key, err := pipelineOf(pr)
	if err == nil && key.Name != "" {
		err = resolution.Within(c.Namespace, key)
	}
	return key, err
}

func pipelineBy(ref *crds.PipelineRef, namespace string) (types.NamespacedName, error) {
	switch {
	case ref == nil:
		return types.NamespacedName{}, nil
	case ref.Resolver == resolution.ClusterResolver && ref.Name == "":
		return resolution.Cluster(ref.ResolverRef, crds.KindPipeline, namespace)
	case ref.Resolver != "":
		return types.NamespacedName{}, nil
	default:
		return types.NamespacedName{Namespace: namespace, Name: ref.Name}, nil
	}
}

// source is the pipeline as its author wrote it.
func (d *decision) source() (*crds.PipelineSpec, *refusal) {
	pr, ref := d.Run, d.Run.Spec.PipelineRef
	_, wrong := reachable(pr, d.config)
	switch {
	case d.Lookup.Rejected != nil:
		return nil, refused(crds.PipelineRunReasonResourceVerificationFailed, "%v", d.Lookup.Rejected)
	case errors.Is(d.Lookup.Err, resolution.ErrInvalid):
		return nil, invalid("Failed dryRunValidation for PipelineRun %s: %v", pr.Name, d.Lookup.Err)
	case isRerun(pr) && d.Lookup.Err != nil:
		return nil, d.unresolved("%v", d.Lookup.Err)
	case isRerun(pr):
		return &d.Pipeline.Spec, nil
	case ref == nil && pr.Spec.PipelineSpec == nil:
		return nil, d.unresolved("PipelineRun %s not providing PipelineRef or PipelineSpec", pr.Name)
	case ref == nil:
		return pr.Spec.PipelineSpec, nil
	case pr.Spec.PipelineSpec != nil:
		return nil, invalid("spec.pipelineRef and spec.pipelineSpec are both set; remove one of them")
	case ref.Resolver != "" && !d.config.mayResolve(ref.Resolver):
		return nil, d.unresolved("spec.pipelineRef.resolver: %s", resolverDisabled(ref.Resolver, crds.KindPipeline))
	case wrong != nil:
		return nil, d.unresolved("error requesting remote resource: %v", wrong)
	case ref.Resolver == "" && len(ref.Params) > 0:
		return nil, invalid("spec.pipelineRef.params requires a resolver; set pipelineRef.resolver, or move pipeline params to spec.params")
	case ref.Resolver == "" && ref.Name == "":
		return nil, d.unresolved("PipelineRun %s not providing PipelineRef or PipelineSpec: spec.pipelineRef has no name", pr.Name)
	case d.Lookup.Err != nil:
		return nil, d.unresolved("error when listing pipelines for pipelineRun %s: %v", pr.Name, d.Lookup.Err)
	case d.Pipeline == nil:
		return nil, d.unresolved("the Pipeline has not been fetched")
	default:
		return &d.Pipeline.Spec, nil
	}
}

func (d *decision) unresolved(format string, args ...any) *refusal {
	r := refused(crds.PipelineRunReasonCouldntGetPipeline, format, args...)
	r.message = "Error retrieving pipeline for pipelinerun " + d.Run.Namespace + "/" + d.Run.Name + ": " + r.message
	return r
}

// lookups plans to read the referenced Tasks and Pipelines that have not been read.
// They are needed once, for validation and to pin the remote ones.
func (d *decision) lookups() Plan {
	p := Plan{Why: "the pipeline refers to Tasks or Pipelines"}
	tasks, pipelines := map[string]bool{}, map[types.NamespacedName]bool{}
	for _, t := range d.tasks {
		name := localTask(t.PipelineTask)
		if _, read := d.Tasks[name]; name != "" && !read {
			tasks[name] = true
		}
		ref, early := d.remoteOf(t)
		if _, read := d.Remote[t.Name]; early && !read {
			p.remote = append(p.remote, ref)
		}
		key, ok := d.nestedKey(t)
		if _, read := d.Nested[key]; ok && !read && !pipelines[key] {
			pipelines[key] = true
			p.Pipelines = append(p.Pipelines, key)
		}
	}
	p.Tasks = slices.Sorted(maps.Keys(tasks))
	return p
}

// localTask is the Task of this namespace that a task refers to; empty if none, or if
// its name is known only when values have been put in.
func localTask(t *crds.PipelineTask) string {
	if t.TaskRef == nil || custom(t) || t.TaskRef.Resolver != "" || hasVariables(t.TaskRef.Name) {
		return ""
	}
	return t.TaskRef.Name
}

// provenance is the settings of the program, and where the pipeline was found if it is
// not an object of the run's own namespace.
func (d *decision) provenance() *crds.Provenance {
	ref := d.Run.Spec.PipelineRef
	if ref == nil || ref.Resolver == "" || d.Pipeline == nil || d.config.OmitRefSource || isRerun(d.Run) && d.Lookup.Source == nil {
		return d.config.Provenance
	}
	return resolution.Provenance(d.config.Provenance, d.Lookup.Source, crds.KindPipeline, d.Pipeline, d.Pipeline.Spec)
}
