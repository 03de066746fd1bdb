package execute

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/cli/cmd/run/plan"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/runspec"
)

// A lookup is a definition that the controller has resolved for a run.
type lookup struct {
	kind, name string    // the name is empty if it is unknown
	inCluster  plan.Need // has no name if the definition may have come from elsewhere
	guessed    bool      // a Task that the command cannot read may use any StepAction
}

// lookupsOf relies on the labels in which the controller names a resolved definition.
func (e *execution) lookupsOf(ctx context.Context, runs []runspec.Run) []lookup {
	all := map[lookup]bool{}
	for _, run := range runs {
		switch run := run.(type) {
		case *crds.PipelineRun:
			if ref := run.Spec.PipelineRef; ref != nil {
				all[newLookup(crds.KindPipeline, run.Labels[crds.LabelPipeline], ref.Name, ref.ResolverRef)] = true
			}
		case *crds.TaskRun:
			e.addTaskLookups(ctx, run, all)
		}
	}
	return slices.Collect(maps.Keys(all))
}

// addTaskLookups adds the Task and the StepActions of run to all. No label names a StepAction, so it reads each Task once.
func (e *execution) addTaskLookups(ctx context.Context, run *crds.TaskRun, all map[lookup]bool) {
	spec := run.Spec.TaskSpec
	if ref := run.Spec.TaskRef; ref != nil {
		task := newLookup(crds.KindTask, run.Labels[crds.LabelTask], ref.Name, ref.ResolverRef)
		if !all[task] && ref.Resolver != "hub" {
			if spec = e.client.TaskSpec(ctx, task.inCluster.Namespace, task.inCluster.Name); spec == nil {
				all[lookup{kind: crds.KindStepAction, guessed: true}] = true
			}
		}
		all[task] = true
	}
	for _, step := range cmp.Or(spec, &crds.TaskSpec{}).Steps {
		if step.Ref != nil {
			action := newLookup(crds.KindStepAction, "", step.Ref.Name, step.Ref.ResolverRef)
			if step.Ref.Resolver == "" {
				action.inCluster.Namespace = run.Status.ResolvedTaskNamespace
			}
			all[action] = true
		}
	}
}

func newLookup(kind, label, name string, remote crds.ResolverRef) lookup {
	need := plan.InCluster(kind, name, remote)
	if strings.Contains(need.Name, "$(") {
		need = plan.Need{}
	}
	return lookup{kind: kind, name: cmp.Or(need.Name, label), inCluster: need}
}

func (l lookup) mayMean(o *lint.Object, runNamespace string) bool {
	elsewhere := l.inCluster.Name != "" && o.Namespace != "" && o.Namespace != cmp.Or(l.inCluster.Namespace, runNamespace)
	if elsewhere || l.kind != o.Kind || o.Name == "" {
		return false
	}
	meansAnyStepAction := l.name == "" && l.kind == crds.KindStepAction
	return l.name == o.Name || meansAnyStepAction
}
