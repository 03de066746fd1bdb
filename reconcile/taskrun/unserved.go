package taskrun

import (
	"fmt"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/crds/validation"
	"millrace/reconcile/resolution"
)

// checkRefs finds what is wrong with steps that refer to StepActions: once those are in
// their place, nobody could tell who said what.
func checkRefs(run *crds.TaskRun, spec *crds.TaskSpec, o validation.Options) *refusal {
	o.Strict = true
	for i := range spec.Steps {
		step, at := &spec.Steps[i], whereTask(run).Child("steps").Index(i)
		if step.Ref == nil {
			continue
		}
		if refused := refuseAll(validation.ReferringStep(step, at, o)); refused != nil {
			return refused
		}
	}
	return nil
}

// source tells where the task of a run comes from, or refuses the run. ref is
// empty for an embedded task.
func source(run *crds.TaskRun, c Config) (ref types.NamespacedName, refused *refusal) {
	task := run.Spec.TaskRef
	if task == nil {
		if run.Spec.TaskSpec == nil {
			return ref, unresolved("taskRun %s not providing TaskRef or TaskSpec", run.Name)
		}
		return ref, nil
	}
	switch {
	case run.Spec.TaskSpec != nil:
		return ref, invalid("spec.taskRef and spec.taskSpec are mutually exclusive: remove one of them")
	case task.Resolver == resolution.ClusterResolver && task.Name == "":
		ref, err := resolution.Cluster(resolverRef(run), crds.KindTask, run.Namespace)
		if err == nil {
			err = resolution.Within(c.Namespace, ref)
		}
		if err != nil {
			return ref, unresolved("error requesting remote resource: %v", err)
		}
		return ref, nil
	case task.Name == "" && task.Resolver != "" && c.mayFetch(task.Resolver):
		return ref, nil
	case task.Resolver != "" && task.Name != "":
		return ref, invalid("spec.taskRef.name and spec.taskRef.resolver are mutually exclusive: remove one of them")
	case task.Resolver != "":
		return ref, invalid("spec.taskRef.resolver: resolver %q is not enabled: add it to --resolvers, or apply the Task to the cluster and refer to it by name", task.Resolver)
	case len(task.Params) > 0:
		return ref, invalid("spec.taskRef.params require a resolver: set resolver, or move the Task's params to spec.params")
	case task.Name == "":
		return ref, unresolved("taskRun %s not providing TaskRef or TaskSpec: spec.taskRef has no name", run.Name)
	default:
		return types.NamespacedName{Namespace: run.Namespace, Name: task.Name}, nil
	}
}

func unresolved(format string, args ...any) *refusal {
	return &refusal{reason: crds.TaskRunReasonFailedResolution, message: fmt.Sprintf(format, args...)}
}
