package taskspec

import (
	"cmp"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/taskrun/failure"
	"millrace/internal/engine/variables"
)

// Source validates a run's taskRef. If the Task is an object in the cluster, ref is its key.
func Source(run *crds.TaskRun, c Config) (ref types.NamespacedName, failed *failure.Error) {
	task := run.Spec.TaskRef
	switch {
	case task == nil && run.Spec.TaskSpec == nil:
		return ref, failure.Unresolved("taskRun %s not providing TaskRef or TaskSpec", run.Name)
	case task == nil:
		return ref, nil
	case run.Spec.TaskSpec != nil:
		return ref, failure.Invalid("spec.taskRef and spec.taskSpec are mutually exclusive: remove one of them")
	case task.Resolver == crds.ResolverCluster && task.Name == "":
		ref, err := resolution.Cluster(resolverRef(run), crds.KindTask, run.Namespace)
		if err == nil {
			err = resolution.Within(c.Namespace, ref)
		}
		if err != nil {
			return ref, failure.Unresolved("error requesting remote resource: %v", err)
		}
		return ref, nil
	case task.Name == "" && task.Resolver != "" && c.ResolverEnabled(task.Resolver):
		return ref, nil
	case task.Resolver != "" && task.Name != "":
		return ref, failure.Invalid("spec.taskRef.name and spec.taskRef.resolver are mutually exclusive: remove one of them")
	case task.Resolver != "":
		return ref, failure.Invalid("spec.taskRef.resolver: resolver %q is not enabled: "+
			"add it to --resolvers, or apply the Task to the cluster and refer to it by name", task.Resolver)
	case len(task.Params) > 0:
		return ref, failure.Invalid("spec.taskRef.params require a resolver: set resolver, or move the Task's params to spec.params")
	case task.Name == "":
		return ref, failure.Unresolved("taskRun %s not providing TaskRef or TaskSpec: spec.taskRef has no name", run.Name)
	default:
		return types.NamespacedName{Namespace: run.Namespace, Name: task.Name}, nil
	}
}

// Name returns the task's name for $(context.task.name) and for messages.
func Name(run *crds.TaskRun) string {
	ref := run.Spec.TaskRef
	switch {
	case ref == nil:
		return run.Name
	case ref.Resolver == "":
		return ref.Name
	}
	if key, err := resolution.Cluster(resolverRef(run), crds.KindTask, run.Namespace); err == nil && ref.Resolver == crds.ResolverCluster {
		return key.Name
	}
	return cmp.Or(run.Labels[crds.LabelTask], run.Name) // the controller sets this label after a resolver has returned the Task
}

// Reference returns where to load a run's Task from. If the parent PipelineRun stored a copy of a
// remote Task, that copy takes precedence.
func Reference(run *crds.TaskRun) resolution.Reference[crds.Task] {
	if run.Spec.TaskRef == nil {
		return resolution.Reference[crds.Task]{Embedded: &crds.Task{Spec: *run.Spec.TaskSpec}}
	}
	ref := resolution.Reference[crds.Task]{Name: run.Spec.TaskRef.Name, Remote: resolverRef(run)}
	if parent := metav1.GetControllerOfNoCopy(run); parent != nil && parent.Kind == crds.KindPipelineRun {
		ref.PinnedBy = parent.UID
	}
	return ref
}

// ActionNamespace is [resolution.ActionNamespace] for a run and the Task of its taskRef, which is nil for an embedded task.
func ActionNamespace(run *crds.TaskRun, task *crds.Task) string {
	if task == nil || run.Spec.TaskRef == nil {
		return ""
	}
	return resolution.ActionNamespace(run, run.Spec.TaskRef.Resolver, task)
}

// resolverRef returns the run's resolver reference with param and context variables substituted.
// The Task is not loaded yet, so its name and its param defaults are not available.
func resolverRef(run *crds.TaskRun) crds.ResolverRef {
	ref := run.Spec.TaskRef.ResolverRef
	marked, err := variables.Unseal(&run.ObjectMeta, crds.TaskRunSpec{TaskRef: run.Spec.TaskRef})
	if err != nil || len(ref.Params) == 0 {
		return ref
	}
	v := contextVariables(run, "")
	v.SetParams(variables.Values(nil, run.Spec.Params))
	// Substitution drops values once it exceeds its size limit, so use the result only if it fit.
	if params := v.Params(marked.TaskRef.Params); v.Overspent() == nil {
		ref.Params = params
	}
	return ref
}

// StepResolverRefs maps each step's index to its resolver reference, with variables substituted.
func StepResolverRefs(run *crds.TaskRun, task *crds.Task) (map[int]crds.ResolverRef, error) {
	marked, err := variables.Unseal(&run.ObjectMeta, run.Spec)
	if err != nil {
		return nil, err
	}
	spec, name := marked.TaskSpec, Name(run)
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
		if UsesResolver(step) {
			refs[i] = crds.ResolverRef{Resolver: step.Ref.Resolver, Params: others.Params(params.Marked().Params(step.Ref.Params))}
		}
	}
	return refs, params.Overspent()
}

// UsesResolver reports whether the step's StepAction comes from a resolver.
func UsesResolver(step crds.Step) bool {
	return step.Ref != nil && step.Ref.Name == "" && step.Ref.Resolver != ""
}

// NeedsResolvers reports whether a step gets its StepAction from a resolver. It returns false for a
// task that exceeds the size limits, because that task will fail validation anyway.
func NeedsResolvers(run *crds.TaskRun, spec *crds.TaskSpec) bool {
	return slices.ContainsFunc(spec.Steps, UsesResolver) && len(validation.TooMany(spec, specFieldPath(run))) == 0
}
