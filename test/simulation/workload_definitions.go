package simulation

import (
	"fmt"
	"slices"
	"time"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

const (
	definitionsDuration = 8 * time.Minute
	branchResolver      = "branch" // its Task changes every pushInterval
	pushInterval        = 100 * time.Second
)

// definitionUsers starts overlapping runs of a remote Task that keeps changing. Users and cleanup delete some while others run.
func definitionUsers(w *World) {
	w.setCleanupPolicy()
	w.startGitResolver()
	w.startBranchResolver()
	for i := range 10 {
		name := fmt.Sprint("pinned-", i)
		d := w.dice(name)
		at := w.dice(fmt.Sprint(i/2)).delay(0, 2*pushInterval, "created") // two runs start together
		run := w.submits(at, pick(d, "namespace", expiring, expiring, "blue"), name, usesBranch(d.delay(0, pushInterval, "pause")))
		switch at += d.delay(0, 20*time.Second, "soon"); d.below(5, "then") {
		case 0:
			run.deletes(at)
		case 1:
			run.recreates(at, usesBranch(time.Second))
		}
	}
}

// sharesDefinitions deletes the run that stored a definition, while a second run still needs it.
func sharesDefinitions(w *World) {
	w.startGitResolver()
	w.startBranchResolver()
	w.submits(soon, "blue", "p", usesBranch(time.Second)).deletes(90 * time.Second)
	w.submits(80*time.Second, "blue", "q", usesBranch(30*time.Second))
}

func usesBranch(pause time.Duration) manifest {
	return pipelineRun(remoteTask("a", branchResolver), remoteTask("fixed", gitResolver), pipelineTask("pause", sleeping(pause))).
		withFinally(remoteTask("b", branchResolver)).
		expecting(Expect{Reason: succeeded, Runs: once("a", "fixed", "pause", "b"), Work: pause + 2*time.Second, TaskWork: pause + time.Second})
}

func (w *World) startBranchResolver() {
	start := time.Now()
	w.resolves(repositoryFile(branchResolver, "task.yaml"), func(*crds.ResolutionRequest) (time.Duration, string) {
		task := pipelineTask("", "sleep=1s").alone()
		task.task.TaskSpec.DisplayName = fmt.Sprint("commit ", int(time.Since(start)/pushInterval))
		return 500 * time.Millisecond, resolvedAs(definitionOf(task, "", "fetched", nil))
	})
}

// pinsLastAsLongAsTheirRuns checks invariant I32.
func pinsLastAsLongAsTheirRuns(c checker) {
	commits := map[*Run]string{}
	c.onTaskRunUpdate(func(_ apiserver.Exchange, run *Run, before, after *crds.TaskRun) {
		if ref := after.Spec.TaskRef; ref == nil || ref.Resolver != branchResolver || before.Status.TaskSpec != nil || after.Status.TaskSpec == nil {
			return
		}
		commit := after.Status.TaskSpec.DisplayName
		if first, ok := commits[run.parent]; ok && first != commit && !run.parent.Deleted {
			c.reportf("%s runs %s, but its sibling ran %s", run, commit, first)
		}
		commits[run.parent] = commit
	})
	stored := map[string]int{} // by namespace
	c.on(func(e apiserver.Exchange) bool { return e.Resource == "resolutionrequests" && e.Committed() }, func(e apiserver.Exchange) {
		if e.Verb == "delete" {
			stored[e.Key.Namespace]--
		} else if created(e) && len(e.After.GetOwnerReferences()) > 0 { // the record of the build caches has no owner, and stays
			stored[e.Key.Namespace]++
			owner := c.runs[e.After.GetOwnerReferences()[0].UID]
			if e.After.GetLabels()[crds.LabelResolver] == branchResolver && owner.parent != nil && !owner.parent.Deleted {
				c.reportf("%s resolves its Task again", owner)
			}
		}
	})
	c.onEnd(func() {
		remains := func(r *Run) bool { return r.Key.Namespace == expiring && !r.Deleted }
		if stored[expiring] > 0 && !slices.ContainsFunc(slices.Concat(c.TaskRuns, c.PipelineRuns), remains) {
			c.reportf("%d ResolutionRequests remain in %s after its last run", stored[expiring], expiring)
		}
	})
}
