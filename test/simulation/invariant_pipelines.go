package simulation

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// This file checks the PipelineRun part of each invariant. The TaskRun checks also cover the children of PipelineRuns.

// pipelineRunsComplete checks part of invariant I2: every PipelineRun completes soon after the faults stop.
func pipelineRunsComplete(f *Facts, report report) Check {
	return Check{OnEnd: func() {
		for _, run := range f.PipelineRuns {
			if run.Deleted {
				continue
			}
			since := f.FaultsEnd
			if around := run.Parent; around != nil {
				if run.Completed.IsZero() && !around.Deleted {
					report("%s, nested in %s, has not completed", run.Key, around.Key)
				}
				continue // a nested PipelineRun is checked as part of its parent
			}
			if run.Created.After(since) {
				since = run.Created
			}
			due := since.Add(recoveryTime + f.allowanceOf(run))
			c := apiserver.As[crds.PipelineRun](run.Last).Succeeded()
			switch {
			case run.Completed.IsZero():
				report("%s has not completed: Succeeded %s %s: %s", run.Key, c.Status, c.Reason, c.Message)
			case run.Completed.After(due):
				report("%s completed %s too late", run.Key, run.Completed.Sub(due))
			}
		}
	}}
}

// tasksRunOnceInOrder checks part of invariant I3: a task gets one child run, or one per matrix combination, and only after its predecessors have
// completed.
func tasksRunOnceInOrder(f *Facts, report report) Check {
	return Check{OnExchange: func(e apiserver.Exchange) {
		if !isRunResource(e.Resource) || !e.Committed() || e.Before != nil {
			return
		}
		run := f.parent(e.After)
		if run == nil {
			return
		}
		task := run.Children[e.After.GetUID()].Task
		if n, most := run.childCounts()[task], max(1, run.Expect.Runs[task]); n > most {
			report("%s is child number %d for task %s of %s, want at most %d", e.Key, n, task, run.Key, most)
		}
		follows := predecessorsOf(specOf(run), task)
		for _, other := range run.Children {
			if !other.Done && slices.Contains(follows, other.Task) {
				report("%s of %s was created before its predecessor %s completed", e.Key, run.Key, other.Key)
			}
		}
	}}
}

// specOf returns the resolved or embedded pipeline spec of a PipelineRun.
func specOf(p *PipelineRun) crds.PipelineSpec {
	run := apiserver.As[crds.PipelineRun](p.Last)
	for _, spec := range []*crds.PipelineSpec{run.Status.PipelineSpec, run.Spec.PipelineSpec} {
		if spec != nil {
			return *spec
		}
	}
	return crds.PipelineSpec{}
}

// predecessorsOf returns the tasks that must complete before the given task starts.
func predecessorsOf(spec crds.PipelineSpec, task string) (names []string) {
	for _, t := range spec.Tasks {
		text := text(t)
		for _, other := range spec.Tasks {
			if t.Name == task && (slices.Contains(t.RunAfter, other.Name) || strings.Contains(text, "$(tasks."+other.Name+".")) {
				names = append(names, other.Name)
			}
		}
	}
	for _, t := range spec.Finally {
		for _, other := range spec.Tasks {
			if t.Name == task {
				names = append(names, other.Name)
			}
		}
	}
	return names
}

// pipelineRunUpdate returns the old and new object if the API call is a controller update of a PipelineRun.
func pipelineRunUpdate(e apiserver.Exchange) (before, after *crds.PipelineRun, ok bool) {
	if e.Resource != "pipelineruns" || !isController(e.Actor) || !e.Committed() || e.Before == nil || e.After == nil {
		return nil, nil, false
	}
	return apiserver.As[crds.PipelineRun](e.Before), apiserver.As[crds.PipelineRun](e.After), true
}

// pipelineRunStatusMonotonic checks part of invariant I4: the status of a PipelineRun never regresses.
func pipelineRunStatusMonotonic(_ *Facts, report report) Check {
	return Check{OnExchange: func(e apiserver.Exchange) {
		before, after, ok := pipelineRunUpdate(e)
		if !ok {
			return
		}
		was, is := before.Succeeded(), after.Succeeded()
		if was.Status != is.Status && was.Status != "" && was.Status != corev1.ConditionUnknown {
			report("the Succeeded condition of %s changed from %s to %s", e.Key, was.Status, is.Status)
		}
		if a, b := before.Status.StartTime, after.Status.StartTime; a != nil && (b == nil || !a.Equal(b)) {
			report("the startTime of %s changed from %s to %v", e.Key, a, b)
		}
		if a, b := after.Status.StartTime, after.Status.CompletionTime; after.IsDone() && (b == nil || a != nil && b.Before(a)) {
			report("%s has startTime %v, but its completionTime is %v", e.Key, a, b)
		}
		if before.Status.PipelineSpec != nil && text(before.Status.PipelineSpec) != text(after.Status.PipelineSpec) {
			report("status.pipelineSpec of %s changed after it was recorded", e.Key)
		}
		for _, child := range before.Status.ChildReferences {
			if !slices.ContainsFunc(after.Status.ChildReferences, func(c crds.ChildStatusReference) bool { return c.Name == child.Name }) {
				report("%s dropped %s from its childReferences", e.Key, child.Name)
			}
		}
	}}
}

// pipelineRunCompletesLast checks part of invariant I5: a PipelineRun completes only after its children have completed or been cancelled, and gets no
// writes afterwards.
func pipelineRunCompletesLast(f *Facts, report report) Check {
	return Check{OnExchange: func(e apiserver.Exchange) {
		before, after, ok := pipelineRunUpdate(e)
		if !ok || e.Verb == "delete" { // with a finalizer, a delete updates the object
			return
		}
		if before.IsDone() {
			report("%s was modified after completion by %s", e.Key, e.Request)
			return
		}
		for uid, c := range f.PipelineRuns[after.UID].Children {
			if after.IsDone() && !c.Done && (!after.IsFailed() || !f.stopping(uid)) {
				report("%s completed while child %s of task %s was neither complete nor cancelled", e.Key, c.Key, c.Task)
			}
		}
	}}
}

// finallyTimesOut checks invariant I30: timeouts.finally expires on time. It counts from the first attempt to create a finally task, because a quota
// may reject every attempt.
func finallyTimesOut(f *Facts, report report) Check {
	const slack = 3 * promptly // allows for one-second timestamp precision and for the time to cancel the child runs
	return Check{OnEnd: func() {
		for _, p := range f.PipelineRuns {
			limits := apiserver.As[crds.PipelineRun](p.Last).Spec.Timeouts
			if limits == nil || limits.Finally == nil || limits.Finally.Duration == 0 || p.Completed.IsZero() { // unfinished runs are checked elsewhere
				continue
			}
			if start := p.finallyStart(); !start.IsZero() && f.recoveredBy(start) && p.Completed.Sub(start) > limits.Finally.Duration+slack {
				report("%s completed %s after finally was due to start, but timeouts.finally is %s", p.Key, p.Completed.Sub(start), limits.Finally.Duration)
			}
		}
	}}
}

// stopping reports whether a child is cancelled or being deleted.
func (f *Facts) stopping(uid types.UID) bool {
	if p := f.PipelineRuns[uid]; p != nil {
		return apiserver.As[crds.PipelineRun](p.Last).IsCancelled() || p.Last.GetDeletionTimestamp() != nil
	}
	if run := f.customRuns[uid]; run != nil {
		return stateOf("customruns", run.Last).cancelled
	}
	last := f.Runs[uid].Last
	return apiserver.As[crds.TaskRun](last).IsCancelled() || last.GetDeletionTimestamp() != nil
}

// samePipelineRunOutcomes checks part of invariant I16: childReferences lists every child run that the controller could have observed, and a
// PipelineRun has its expected outcome unless a fault or user action legitimately changed it.
func samePipelineRunOutcomes(f *Facts, report report) Check {
	return Check{OnEnd: func() {
		for _, run := range f.PipelineRuns {
			if run.Deleted || run.Completed.IsZero() || run.Expect.Reason == "" {
				continue
			}
			last := apiserver.As[crds.PipelineRun](run.Last)
			refs := last.Status.ChildReferences
			if got, want := len(refs), len(run.Children)-run.excusedChildren(refs); got != want {
				report("%s had %d children, but childReferences lists %d", run.Key, len(run.Children), got)
			}
			if !f.isDisturbed(run) {
				run.compare(last, func(format string, args ...any) { report("%s "+format, append([]any{run.Key}, args...)...) })
			}
		}
	}}
}

func (p *PipelineRun) compare(last *crds.PipelineRun, report report) {
	if c := last.Succeeded(); c.Reason != p.Expect.Reason {
		report("completed with %s (%s), want %s as without faults", c.Reason, c.Message, p.Expect.Reason)
	}
	late := p.Expect.Reason == string(crds.PipelineRunReasonTimedOut) // the run may time out before its first task starts
	if got, want := fmt.Sprint(p.childCounts()), fmt.Sprint(p.expected()); got != want && !p.Expect.Partial && !(late && len(p.Children) == 0) {
		report("has the child counts %s, want %s as without faults", got, want)
	}
	results := make([]string, 0, len(last.Status.Results))
	for _, r := range last.Status.Results {
		results = append(results, r.Name+"="+r.Value.StringVal)
	}
	if got := strings.Join(results, ","); got != p.Expect.Results {
		report("has the results %q, want %q as without faults", got, p.Expect.Results)
	}
}
