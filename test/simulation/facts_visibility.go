package simulation

import (
	"slices"
	"strings"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// visibility records what the controller processes could know about a run. The invariants use it to excuse a task that did not start, if no
// process knew in time that it could.
type visibility struct {
	// The first fields apply to a PipelineRun.
	shownTo map[string]bool // processes that have received any version of the run
	// failedUnobserved lists the tasks for which this happened: a controller process created the task's TaskRun and crashed. The next process then marked the
	// TaskRun as failed before it had seen the PipelineRun.
	failedUnobserved []string
	untraced         map[string]string // the task of each submitted child that did not exist when its history was lost, by the child's name

	// The remaining fields apply to a child run.
	creator         string
	creatorSurvived bool // the process that created this child later made another write for the parent PipelineRun
}

// seeCreation records which process created a child run. Call it before appending the child to parent.children.
func (f *Facts) seeCreation(child *Run, e apiserver.Exchange) {
	child.creator = e.Actor
	child.parent.shownTo[e.Actor] = true
	child.parent.writtenBy(e.Actor)
}

// seeCompletion updates the field failedUnobserved when a controller process completes a run. Call it before recording the update e.
func (f *Facts) seeCompletion(run *Run, e apiserver.Exchange) {
	if !isController(e.Actor) {
		return
	}
	if p := run.parent; p != nil && run.resource == "taskruns" && stateOf(e.After).failed &&
		!run.creatorSurvived && e.Actor != run.creator && !p.shownTo[e.Actor] {
		p.failedUnobserved = append(p.failedUnobserved, run.task)
	}
}

// seeAccess records which runs a controller process has seen through a list, get or write request.
func (f *Facts) seeAccess(e apiserver.Exchange) {
	if !isController(e.Actor) || !isRunResource(e.Resource) {
		return
	}
	answered := e.Verb != "watch" && e.Code == 200 && !e.Lost
	accesses := e.Resource == "pipelineruns" && (answered || e.IsWrite())
	for _, p := range f.PipelineRuns {
		if accesses && (e.Verb == "list" || e.Key == p.Key) {
			p.shownTo[e.Actor] = true
		}
	}
}

// writtenBy records that a controller process updated the PipelineRun or created a child run. This proves that the process did not crash right after creating
// any of its earlier child runs.
func (r *Run) writtenBy(actor string) {
	for _, c := range r.children {
		c.creatorSurvived = c.creatorSurvived || c.creator == actor
	}
}

// outsideShard reports whether a controller process has a shard that excludes the namespace. Such a process drops the namespace's watch events, so it
// knows nothing of them if it gets the namespace later.
func (f *Facts) outsideShard(actor, namespace string) bool {
	shard := assignment{text: f.ranges[actor]}
	return shard.text != "" && !shard.holds(namespace)
}

// deliveredTo records that a controller process received a watch event for the run.
func (r *Run) deliveredTo(actor string) {
	if r.resource == "pipelineruns" {
		r.shownTo[actor] = true
	}
}

// referenced reports whether the parent's status.childReferences lists the child run.
func (r *Run) referenced() bool {
	return slices.ContainsFunc(r.parent.pipelineRun().Status.ChildReferences, func(ref crds.ChildStatusReference) bool { return ref.Name == r.Key.Name })
}

// excusedFromReferences reports whether the parent's status.childReferences may omit this child run, because it was created after the parent completed.
func (r *Run) excusedFromReferences() bool { return r.late && !r.referenced() }

// seeChildHistoryRequest allows a PipelineRun to fail if the controller asked for the history of its missing children, and the server had none
// or a fault broke the replay. The controller then cannot know that it has not created them.
func (f *Facts) seeChildHistoryRequest(e apiserver.Exchange) {
	name, ok := strings.CutPrefix(e.Labels, crds.LabelPipelineRun+"=")
	if !ok || e.Verb != "watch" || !historyIsLost(e) {
		return
	}
	for _, p := range f.PipelineRuns {
		if p.Key == keyOf(e.Key.Namespace, name) && !p.hasEnded() {
			p.disturb("its children's history was lost")
			p.seeLostHistory(e.Resource)
		}
	}
}

func (r *Run) seeLostHistory(resource string) {
	for line := range strings.Lines(r.pipelineRun().Status.Annotations[crds.StatusChildrenSubmitted]) {
		words := strings.Split(line, ",")
		if kind, name, task := words[0], words[1], words[2]; strings.ToLower(kind)+"s" == resource && !r.hadChild(name) {
			r.untraced = merged(r.untraced, map[string]string{name: task})
		}
	}
}

func (r *Run) hadChild(name string) bool {
	return slices.ContainsFunc(r.children, func(c *Run) bool { return c.Key.Name == name })
}

// failedUntraced reports whether a task counts as failed because the history of a missing child was lost. The status must name that child.
func (r *Run) failedUntraced(task string) bool {
	status := r.pipelineRun().Status
	names := strings.Fields(status.Annotations[crds.StatusUntraced])
	for _, ref := range status.ChildReferences {
		names = append(names, ref.Name)
	}
	return slices.ContainsFunc(names, func(name string) bool { return r.untraced[name] == task })
}

// untracedReferences counts the entries of status.childReferences that name no child, but a submitted one whose history was lost.
func (r *Run) untracedReferences() int {
	return count(r.pipelineRun().Status.ChildReferences, func(ref crds.ChildStatusReference) bool {
		return !r.hadChild(ref.Name) && r.untraced[ref.Name] != ""
	})
}

// excusedTasks returns the pipeline tasks that are allowed to lack a TaskRun, because a task in failedUnobserved stopped the pipeline. It never returns a
// finally task, because those must still run.
func (r *Run) excusedTasks() (names []string) {
	stopped := func(t crds.PipelineTask) bool {
		return slices.Contains(r.failedUnobserved, t.Name) && t.OnError != crds.PipelineTaskContinue
	}
	if !r.state().resolved || !slices.ContainsFunc(r.spec().Tasks, stopped) {
		return nil
	}
	for _, t := range r.spec().Tasks {
		if r.expect.Runs[t.Name] > 0 && r.childCounts()[t.Name] == 0 {
			names = append(names, t.Name)
		}
	}
	return names
}
