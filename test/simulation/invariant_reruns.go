package simulation

import (
	"encoding/json"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// A taskKey identifies a task, or one combination of its matrix.
type taskKey struct{ task, params string }

// reusedOnce checks invariant I19: a rerun reuses the original run's PVC, and does not repeat a task that already succeeded unless the rerun's status
// says that the task is repeated.
func reusedOnce(f *Facts, report report) Check {
	done := map[types.UID]map[taskKey]bool{} // maps a rerun's UID to the tasks that had succeeded in the original run
	return Check{OnExchange: func(e apiserver.Exchange) {
		if _, run, ok := pipelineRunUpdate(e); ok {
			reuses := run.Status.Annotations["millrace.dev/origin"] != ""
			if run.Labels[labelCopy] != "" && (reuses || run.Succeeded().Reason == string(crds.PipelineRunReasonRerunUnavailable)) {
				report("%s is a copy of a rerun and does not run every task", e.Key)
			}
			if reuses && done[run.UID] == nil {
				done[run.UID] = f.succeededWork(types.NamespacedName{Namespace: run.Namespace, Name: run.Annotations[crds.AnnotationRerunOf]}, done)
			}
		}
		for _, resource := range []string{"taskruns", "pipelineruns", "customruns"} {
			if parent, ok := createdFor(e, resource); ok && len(done[parent]) > 0 {
				p := f.PipelineRuns[parent]
				if w := f.workOf(p, e.After.GetUID()); done[parent][w] && !announces(p, w.task) {
					report("%s repeats a succeeded task, but the rerun's status does not report that", e.Key)
				}
			}
		}
		if owner, ok := createdFor(e, "persistentvolumeclaims"); ok && len(done[owner]) > 0 {
			report("%s replaces the PVC of the original run", e.Key)
		}
	}}
}

// announces reports whether the status of a rerun tells the user that the task will run again.
func announces(p *PipelineRun, task string) bool {
	type repeat struct {
		Task string `json:"task"`
	}
	var repeats []repeat
	_ = json.Unmarshal([]byte(apiserver.As[crds.PipelineRun](p.Last).Status.Annotations["millrace.dev/repeated"]), &repeats)
	return slices.Contains(repeats, repeat{task})
}

// succeededWork returns the tasks that a PipelineRun completed successfully or reused, even if their TaskRuns are deleted.
func (f *Facts) succeededWork(key types.NamespacedName, done map[types.UID]map[taskKey]bool) map[taskKey]bool {
	all := map[taskKey]bool{}
	for uid, p := range f.PipelineRuns {
		if p.Key != key {
			continue
		}
		maps.Copy(all, done[uid])
		maps.DeleteFunc(all, func(w taskKey, _ bool) bool { return announces(p, w.task) })
		for child, c := range p.Children {
			if !c.forgotten && f.hasSucceededWork(child) {
				all[f.workOf(p, child)] = true
			}
		}
	}
	return all
}

// hasSucceededWork reports whether uid identifies a succeeded TaskRun, or a nested PipelineRun that contains one.
func (f *Facts) hasSucceededWork(uid types.UID) bool {
	p := f.PipelineRuns[uid]
	if run := f.customRuns[uid]; run != nil {
		return apiserver.As[crds.CustomRun](run.Last).Succeeded().Reason == succeeded
	}
	if p == nil {
		return apiserver.As[crds.TaskRun](f.Runs[uid].Last).Succeeded().Reason == succeeded
	}
	for child, c := range p.Children {
		if !c.forgotten && f.hasSucceededWork(child) {
			return true
		}
	}
	return false
}

func (f *Facts) workOf(p *PipelineRun, child types.UID) taskKey {
	w := taskKey{task: p.Children[child].Task}
	if run := f.Runs[child]; run != nil {
		w.params = text(apiserver.As[crds.TaskRun](run.Last).Spec.Params)
	}
	return w
}
