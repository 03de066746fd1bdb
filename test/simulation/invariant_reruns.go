package simulation

import (
	"encoding/json"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/formats/pac"
	"millrace/test/simulation/apiserver"
)

// reusedOnce checks invariant I19: a rerun reuses the original run's PVC and succeeded tasks. If it repeats such a task, its status must say so.
func reusedOnce(c checker) {
	reusable := map[*Run]map[workKey]bool{} // for each rerun, the tasks and matrix combinations that succeeded in the original run
	edited := rerunsOfEditedPipelines(c)
	c.onPipelineRunUpdate(func(p *Run, before, after *crds.PipelineRun) {
		reuses := after.Status.Annotations["millrace.dev/origin"] != ""
		if after.Labels[labelCopy] != "" && (reuses || after.Succeeded().Reason == string(crds.PipelineRunReasonRerunUnavailable)) {
			c.reportf("%s is a copy of a rerun and does not run every task: %s", p, p.state())
		}
		starts := before.Status.PipelineSpec == nil && after.Status.PipelineSpec != nil
		runsEveryTask := starts && !reuses && after.Status.Annotations[crds.StatusNotReused] != ""
		if runsEveryTask && (edited[p] || !slices.ContainsFunc(c.sourcesOf(p), p.hasPipelineOf)) {
			delete(reusable, p) // its Pipeline has changed, and its status says that every task runs
		}
		if reuses && reusable[p] == nil {
			reusable[p] = succeededWork(c.sourcesOf(p), reusable)
			c.checkContinuation(p, after)
		}
	})
	c.onChildCreated(func(_ apiserver.Exchange, p, child *Run) {
		if reusable[p][child.workKey()] && !p.announcesRepeatOf(child.task) {
			c.reportf("%s repeats a succeeded task, but the rerun's status does not report that", child)
		}
	})
	c.on(pvcCreated, func(e apiserver.Exchange) {
		owner := c.ownerOf(e.After)
		for work := range reusable[owner] {
			// No task needs the old files of a task that runs again.
			if !c.sourcesOf(owner)[0].hasFinallyTask(work.task) && !owner.announcesRepeatOf(work.task) {
				c.reportf("%s replaces the PVC of the original run", e.Key)
				return
			}
		}
	})
}

// rerunsOfEditedPipelines collects the reruns that gave up their reuse while their Pipeline differed from the one with which their source started.
// That decision stands even if the user undoes the edit while the rerun is queued.
func rerunsOfEditedPipelines(c checker) map[*Run]bool {
	edited, specAtStart, specs := map[*Run]bool{}, map[*Run]string{}, map[types.NamespacedName]string{}
	c.on(func(e apiserver.Exchange) bool { return e.Resource == "pipelines" && e.After != nil }, func(e apiserver.Exchange) {
		specs[e.Key] = text(apiserver.As[crds.Pipeline](e.After).Spec)
	})
	c.onPipelineRunUpdate(func(p *Run, before, after *crds.PipelineRun) {
		if after.Spec.PipelineRef == nil {
			return
		}
		spec := specs[keyOf(after.Namespace, after.Spec.PipelineRef.Name)]
		if before.Status.PipelineSpec == nil && after.Status.PipelineSpec != nil {
			specAtStart[p] = spec
		}
		if before.Status.Annotations[crds.StatusNotReused] == "" && after.Status.Annotations[crds.StatusNotReused] != "" {
			edited[p] = slices.ContainsFunc(c.sourcesOf(p), func(source *Run) bool { return specAtStart[source] != "" && specAtStart[source] != spec })
		}
	})
	return edited
}

func (r *Run) hasPipelineOf(other *Run) bool {
	return text(r.pipelineRun().Status.PipelineSpec) == text(other.pipelineRun().Status.PipelineSpec)
}

func (r *Run) hasFinallyTask(name string) bool {
	spec := r.pipelineRun().Status.PipelineSpec
	return spec != nil && slices.ContainsFunc(spec.Finally, func(t crds.PipelineTask) bool { return t.Name == name })
}

// checkContinuation checks that a run with a reuse key continues only a run of the same key and repository, and is alone in that.
func (c checker) checkContinuation(p *Run, run *crds.PipelineRun) {
	name := run.Status.Annotations[crds.StatusContinues]
	if name == "" {
		return
	}
	for _, source := range c.sourcesOf(p) {
		for _, key := range []string{crds.AnnotationReuseKey, pac.SourceURL} {
			if source.pipelineRun().Annotations[key] != run.Annotations[key] {
				c.reportf("%s continues %s, which has another %s", p, source, key)
			}
		}
	}
	for _, other := range c.PipelineRuns {
		if other != p && !other.Deleted && other.Key.Namespace == p.Key.Namespace && other.pipelineRun().Status.Annotations[crds.StatusContinues] == name {
			c.reportf("%s and %s both continue %s", p, other, name)
		}
	}
}

// announcesRepeatOf reports whether the status of a rerun tells the user that the task will run again.
func (r *Run) announcesRepeatOf(task string) bool {
	type repeat struct {
		Task string `json:"task"`
	}
	var repeats []repeat
	_ = json.Unmarshal([]byte(r.pipelineRun().Status.Annotations["millrace.dev/repeated"]), &repeats)
	return slices.Contains(repeats, repeat{task})
}

// succeededWork returns the tasks and matrix combinations that a rerun of the given PipelineRuns can reuse: those that succeeded in these runs, and those that
// these runs reused from earlier ones. A task counts even if its TaskRun has been deleted.
func succeededWork(sources []*Run, reusable map[*Run]map[workKey]bool) map[workKey]bool {
	all := map[workKey]bool{}
	for _, p := range sources {
		maps.Copy(all, reusable[p])
		maps.DeleteFunc(all, func(w workKey, _ bool) bool { return p.announcesRepeatOf(w.task) })
		for _, child := range filtered(p.children, (*Run).hasSucceededWork) {
			all[child.workKey()] = true
		}
	}
	return all
}

// hasSucceededWork reports whether a child run has succeeded. For a nested PipelineRun, it reports whether any descendant has succeeded.
func (r *Run) hasSucceededWork() bool {
	if r.resource == "pipelineruns" {
		return slices.ContainsFunc(r.children, (*Run).hasSucceededWork)
	}
	return r.state().Reason == succeeded
}
