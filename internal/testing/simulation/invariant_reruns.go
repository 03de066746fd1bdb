package simulation

import (
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/testing/simulation/apiserver"
)

// reusedOnce is I19.
func reusedOnce(f *Facts, report report) Check {
	reusable := map[types.UID][]string{} // by rerun, as of the controller's first write to it
	return Check{See: func(e apiserver.Exchange) {
		if _, run, ok := changesOf(e); ok && run.Annotations[crds.AnnotationRerunOf] != "" {
			if _, known := reusable[run.UID]; !known {
				reusable[run.UID] = f.succeededWork(types.NamespacedName{Namespace: run.Namespace, Name: run.Annotations[crds.AnnotationRerunOf]})
			}
		}
		if parent, ok := born(e, "taskruns"); ok && len(reusable[parent]) > 0 && slices.Contains(reusable[parent], workOf(f.PipelineRuns[parent].Children[e.After.GetUID()], e.After)) {
			report("%s repeats a task that succeeded in the source", e.Key)
		}
		if owner, ok := born(e, "persistentvolumeclaims"); ok && len(reusable[owner]) > 0 {
			report("%s replaces the PVC of the source", e.Key)
		}
	}}
}

// succeededWork lists the existing, succeeded TaskRuns of a PipelineRun outside finally.
func (f *Facts) succeededWork(key types.NamespacedName) (work []string) {
	for _, p := range f.PipelineRuns {
		if p.Key != key {
			continue
		}
		for uid, c := range p.Children {
			run := f.Runs[uid]
			if run.Gone {
				return nil // it and the tasks that depend on it run again
			}
			final := slices.ContainsFunc(specOf(p).Finally, func(t crds.PipelineTask) bool { return t.Name == c.Task })
			if !final && apiserver.As[crds.TaskRun](run.Last).Succeeded().Reason == succeeded {
				work = append(work, workOf(c, run.Last))
			}
		}
	}
	return work
}

func workOf(c *Child, run *apiserver.Object) string {
	return c.Task + text(apiserver.As[crds.TaskRun](run).Spec.Params)
}
