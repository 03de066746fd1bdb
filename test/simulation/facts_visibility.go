package simulation

import (
	"slices"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// visibility records what the controller processes could know about a run. The invariants use it to tolerate a mistake, such as running a task twice, when no
// process had the information to avoid the mistake.
type visibility struct {
	// The first fields apply to a PipelineRun.
	shownTo map[string]bool // processes that have received any version of the run
	// failedUnobserved lists the tasks for which this happened: a controller process created the task's TaskRun and crashed. The next process then marked the
	// TaskRun as failed before it had seen the PipelineRun.
	failedUnobserved []string

	// The remaining fields apply to a child run.
	creator         string
	creatorSurvived bool     // the process that created this child later made another write for the parent PipelineRun
	responseLost    bool     // the create response was lost, and the child ended before any get or write of the parent, or any list of its children
	unlisted        bool     // like responseLost, but a get of the parent does not count, and the cutoff is the child's deletion
	listFailed      bool     // the process that created this child later tried to list the PipelineRun's children, and the list failed
	noticed         bool     // the child has been updated, or the process that created it has received a watch event for it
	met             []string // the processes, other than its creator, that could have seen the child before it was deleted
	// forgotten is true if a child run was deleted without a trace: status.childReferences never listed the child, and the restarted controller
	// never saw the child. The controller may then run the task again, which is a documented limitation.
	forgotten bool
}

// seeCreation records which process created a child run. Call it before appending the child to parent.children.
func (f *Facts) seeCreation(child *Run, e apiserver.Exchange) {
	child.creator, child.responseLost, child.unlisted = e.Actor, e.Lost, e.Lost
	child.parent.shownTo[e.Actor] = true
	child.parent.writtenBy(e.Actor)
	f.forgetUnseenBy(child.parent, e.Actor)
}

// seeCompletion updates the fields forgotten and failedUnobserved when a controller process completes a run. Call it before recording the update e.
func (f *Facts) seeCompletion(run *Run, e apiserver.Exchange) {
	if !isController(e.Actor) {
		return
	}
	f.forgetUnseenBy(run, e.Actor)
	if p := run.parent; p != nil && run.resource == "taskruns" && stateOf(e.After).failed &&
		!run.creatorSurvived && e.Actor != run.creator && !p.shownTo[e.Actor] {
		p.failedUnobserved = append(p.failedUnobserved, run.task)
	}
}

// seeChange updates what the controller is assumed to know about a run. Call it after recording the run's update or deletion.
func (f *Facts) seeChange(run *Run, e apiserver.Exchange) {
	run.writtenBy(e.Actor)
	for _, c := range run.children {
		// An entry in childReferences proves that the controller saw the child, even if the simulation recorded no such read.
		if c.forgotten && !c.replaced() && c.referenced() {
			c.forgotten = false
		}
	}
	run.noticed = run.noticed || !run.Deleted
	if run.Deleted && run.parent != nil {
		run.forgotten = f.leftNoRecord(run) && len(run.met) == 0
	}
}

// seeAccess records which runs a controller process has seen through a list, get or write request.
func (f *Facts) seeAccess(e apiserver.Exchange) {
	if !isController(e.Actor) || !isRunResource(e.Resource) {
		return
	}
	answered := e.Verb != "watch" && e.Code == 200 && !e.Lost
	// A list request for a single namespace means that a reconciler is looking for child runs that may be missing from its cache.
	listsChildren := e.Verb == "list" && e.Key.Namespace != "" && e.OnlyName == ""
	accesses := e.Resource == "pipelineruns" && (answered || e.IsWrite())
	for _, p := range f.PipelineRuns {
		if listsChildren && p.Key.Namespace == e.Key.Namespace {
			p.childrenListedBy(e.Actor, answered)
		}
		if accesses && (e.Verb == "list" || e.Key == p.Key) {
			p.shownTo[e.Actor] = true
		}
		if accesses && e.Key == p.Key {
			p.accessedBy(e.Actor, e.IsWrite())
		}
	}
}

func (r *Run) childrenListedBy(actor string, answered bool) {
	if answered {
		r.accessedBy(actor, true)
		return
	}
	for _, c := range r.children {
		c.listFailed = c.listFailed || c.creator == actor
	}
}

// accessedBy records that a controller process has probably seen the PipelineRun's children, because it accessed the PipelineRun. The argument listed is true
// if that is certain: the process listed the children or wrote the PipelineRun.
func (r *Run) accessedBy(actor string, listed bool) {
	for _, c := range r.children {
		c.responseLost = c.responseLost && c.hasEnded()
		c.unlisted = c.unlisted && (c.Deleted || !listed)
		c.metBy(actor)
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
	r.metBy(actor)
	r.noticed = r.noticed || r.creator == actor
	if r.resource == "pipelineruns" {
		r.shownTo[actor] = true
	}
}

func (r *Run) metBy(actor string) {
	if !r.Deleted && r.creator != actor && !slices.Contains(r.met, actor) {
		r.met = append(r.met, actor)
	}
}

// forgetUnseenBy marks each deleted child of p as forgotten if the given controller process had no way to discover that child. The invariants allow a forgotten
// child to be created again.
func (f *Facts) forgetUnseenBy(p *Run, actor string) {
	for _, c := range p.children {
		c.forgotten = c.forgotten || c.Deleted && !slices.Contains(c.met, actor) && (f.leftNoRecord(c) || c.looksUncreated())
	}
}

// leftNoRecord reports whether the controller process that created a child run has exited, and status.childReferences does not list the child.
func (f *Facts) leftNoRecord(child *Run) bool { return f.gone[child.creator] && !child.referenced() }

// looksUncreated reports whether the controller has no evidence that it created a child run, because it received neither the create response nor
// a watch event. Such a child never started, so creating it again repeats no work.
func (r *Run) looksUncreated() bool {
	return (r.responseLost || r.unlisted && r.listFailed) && !r.noticed
}

// referenced reports whether the parent's status.childReferences lists the child run.
func (r *Run) referenced() bool {
	return slices.ContainsFunc(r.parent.pipelineRun().Status.ChildReferences, func(ref crds.ChildStatusReference) bool { return ref.Name == r.Key.Name })
}

// replaced reports whether the parent has had another child with the same name and pipeline task, which means that the child was recreated.
func (r *Run) replaced() bool {
	return slices.ContainsFunc(r.parent.childrenOf(r.task), func(other *Run) bool { return other != r && other.Key == r.Key })
}

// excusedFromReferences reports whether the parent's status.childReferences may omit this child run. It may if the child was deleted before any controller
// process saw it, or was created after the parent completed.
func (r *Run) excusedFromReferences() bool {
	return r.forgotten || (r.responseLost && r.hasEnded() || r.late) && !r.referenced()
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
