package simulation

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// runVisibility records which controller processes have seen a PipelineRun.
type runVisibility struct {
	shownTo map[string]bool // processes that have received any version of the run
	// failedUnobserved lists the tasks that failed during a controller restart: the controller crashed right after creating the TaskRun, and the
	// new process marked the TaskRun as failed before receiving the PipelineRun from the API server.
	failedUnobserved []string
}

// childVisibility records which controller process created a child run, and which processes could have observed the child.
type childVisibility struct {
	by              string
	creatorSurvived bool // the controller process that created the child lived to make another write for the PipelineRun
	responseLost    bool // the create response was dropped, and the controller did not read or write the PipelineRun while the child ran
	unlisted        bool // the create response was dropped, and no list of children or write of the PipelineRun succeeded while the child existed
	listFailed      bool // the process that created it tried such a list, so its read of the PipelineRun showed it nothing
	noticed         bool // the child was updated, or the process that created it received its watch event
	deleted         bool
	met             []string // the other processes that could have seen the child before it was deleted
	// forgotten is true if a child run was deleted without a trace: status.childReferences never listed the child, and the restarted controller
	// never saw the child. The controller may then run the task again, which is a documented limitation.
	forgotten bool
}

// accessedBy records that a controller process read or wrote the PipelineRun. The process is then assumed to have seen the existing child runs.
func (p *PipelineRun) accessedBy(actor string) {
	for _, c := range p.Children {
		c.responseLost = c.responseLost && c.Done
		c.metBy(actor)
	}
}

func (c *Child) metBy(actor string) {
	if !c.deleted && c.by != actor && !slices.Contains(c.met, actor) {
		c.met = append(c.met, actor)
	}
}

// excusedChildren counts the children that may be missing from childReferences, because they were deleted before any
// process saw them or were created after the PipelineRun completed.
func (p *PipelineRun) excusedChildren(told []crds.ChildStatusReference) (n int) {
	for _, c := range p.Children {
		if c.forgotten || (c.responseLost && c.Done || c.Late) && !references(told, c) {
			n++
		}
	}
	return n
}

func references(told []crds.ChildStatusReference, c *Child) bool {
	return slices.ContainsFunc(told, func(r crds.ChildStatusReference) bool { return r.Name == c.Key.Name })
}

// childDeleted records the deletion of a child run.
func (f *Facts) childDeleted(p *PipelineRun, c *Child) {
	c.deleted = true
	c.forgotten = f.leftNoRecord(p, c) && len(c.met) == 0
}

// forgetUnseenBy marks the deleted child runs that the given controller process had no way to discover. The invariants allow that process to
// create these runs again.
func (f *Facts) forgetUnseenBy(p *PipelineRun, actor string) {
	for _, c := range p.Children {
		c.forgotten = c.forgotten || c.deleted && !slices.Contains(c.met, actor) && (f.leftNoRecord(p, c) || c.looksUncreated())
	}
}

// looksUncreated reports whether the controller has no evidence that it created a child run, because it received neither the create response nor
// a watch event. Such a child never started, so creating it again repeats no work.
func (c *Child) looksUncreated() bool {
	return (c.responseLost || c.unlisted && c.listFailed) && !c.noticed
}

// remember forbids the recreation of each deleted child run that status.childReferences lists. The reference proves that the controller saw the
// child, even if the simulation recorded no such read.
func (p *PipelineRun) remember() {
	for _, c := range p.Children {
		if c.forgotten && !p.replaced(c) && references(apiserver.As[crds.PipelineRun](p.Last).Status.ChildReferences, c) {
			c.forgotten = false
		}
	}
}

func (p *PipelineRun) replaced(c *Child) bool {
	for _, other := range p.Children {
		if other != c && other.Key == c.Key && other.Task == c.Task {
			return true
		}
	}
	return false
}

// leftNoRecord reports whether the controller process that created a child run has exited, and status.childReferences does not list the child.
func (f *Facts) leftNoRecord(p *PipelineRun, c *Child) bool {
	return (f.dead[c.by] || f.exited[c.by]) && !references(apiserver.As[crds.PipelineRun](p.Last).Status.ChildReferences, c)
}

// excusedTasks returns the tasks that legitimately have no TaskRun, because another task failed during a controller restart and stopped the
// pipeline. Finally tasks must still run, so they are not included.
func (p *PipelineRun) excusedTasks() (names []string) {
	last := apiserver.As[crds.PipelineRun](p.Last)
	spec := last.Status.PipelineSpec
	if spec == nil || !slices.ContainsFunc(spec.Tasks, p.stoppedBy) {
		return nil
	}
	made := p.childCounts()
	for _, t := range spec.Tasks {
		if p.Expect.Runs[t.Name] > 0 && made[t.Name] == 0 {
			names = append(names, t.Name)
		}
	}
	return names
}

// stoppedBy reports whether the task stopped the pipeline by failing during a controller restart.
func (p *PipelineRun) stoppedBy(t crds.PipelineTask) bool {
	return slices.Contains(p.failedUnobserved, t.Name) && t.OnError != crds.PipelineTaskContinue
}

// expected returns the expected number of child runs per task, omitting tasks that an earlier failure prevented from starting.
func (p *PipelineRun) expected() map[string]int {
	expected := maps.Clone(p.Expect.Runs)
	for _, name := range p.excusedTasks() {
		delete(expected, name)
	}
	return expected
}

// seeAccess records which PipelineRuns a controller process has seen through a list, get or write request.
func (f *Facts) seeAccess(e apiserver.Exchange) {
	answered := e.Verb != "watch" && e.Code == 200 && !e.Lost
	if isController(e.Actor) && listsChildren(e.Request) {
		f.listedIn(e, answered)
	}
	if e.Resource != "pipelineruns" || !isController(e.Actor) || !answered && !e.IsWrite() {
		return
	}
	for _, p := range f.PipelineRuns {
		if e.Verb == "list" || e.Key == p.Key {
			p.shownTo[e.Actor] = true
		}
		if e.Key == p.Key {
			p.accessedBy(e.Actor)
			for _, c := range p.Children {
				c.unlisted = c.unlisted && (c.deleted || !e.IsWrite())
			}
		}
	}
}

// listsChildren reports whether a request lists child runs in one namespace, as a reconciler does when its cache may be stale.
func listsChildren(r apiserver.Request) bool {
	return r.Verb == "list" && r.Key.Namespace != "" && r.OnlyName == "" && slices.Contains([]string{"taskruns", "customruns", "pipelineruns"}, r.Resource)
}

func (f *Facts) listedIn(e apiserver.Exchange, answered bool) {
	for _, p := range f.PipelineRuns {
		if p.Key.Namespace != e.Key.Namespace {
			continue
		}
		if answered {
			p.accessedBy(e.Actor)
		}
		for _, c := range p.Children {
			c.unlisted = c.unlisted && (c.deleted || !answered)
			c.listFailed = c.listFailed || !answered && c.by == e.Actor
		}
	}
}

// seeEvent records that a watch has delivered a PipelineRun or a child run to a controller process.
func (f *Facts) seeEvent(e apiserver.Event) {
	if e.Object == nil {
		return
	}
	if p := f.parent(e.Object); p != nil && p.Children[e.Object.GetUID()] != nil {
		c := p.Children[e.Object.GetUID()]
		c.metBy(e.Watch.Actor)
		c.noticed = c.noticed || c.by == e.Watch.Actor
	}
	if e.Watch.Resource != "pipelineruns" {
		return
	}
	if p := f.PipelineRuns[e.Object.GetUID()]; p != nil {
		p.shownTo[e.Watch.Actor] = true
	}
}

// writtenBy is called when a controller process makes an API write for the PipelineRun. It records that the process was still alive after
// creating its earlier child runs.
func (p *PipelineRun) writtenBy(actor string) {
	for _, c := range p.Children {
		c.creatorSurvived = c.creatorSurvived || c.by == actor
	}
}

// childEnded records a TaskRun failure that a restarted controller reported before it had received the parent PipelineRun.
func (p *PipelineRun) childEnded(c *Child, e apiserver.Exchange) {
	if e.After == nil || e.Resource != "taskruns" || apiserver.As[crds.TaskRun](e.After).Succeeded().Status != corev1.ConditionFalse {
		return
	}
	if !c.creatorSurvived && e.Actor != c.by && isController(e.Actor) && !p.shownTo[e.Actor] {
		p.failedUnobserved = append(p.failedUnobserved, c.Task)
	}
}
