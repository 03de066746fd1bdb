package simulation

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/testing/simulation/apiserver"
)

// What holds of TaskRuns holds of those of PipelineRuns, too. Here is what holds of
// the PipelineRuns themselves; each is a part of the invariant of its number.

// noPipelineLost is of I2.
func noPipelineLost(f *Facts, report report) Check {
	return Check{OnEnd: func() {
		for _, run := range f.PipelineRuns {
			if run.Deleted {
				continue
			}
			since := f.FaultsEnd
			if around := run.Parent; around != nil {
				if run.Completed.IsZero() && !around.Deleted {
					report("%s, within %s, has not ended", run.Key, around.Key)
				}
				continue // in time is what the one around it is
			}
			if run.Created.After(since) {
				since = run.Created
			}
			due := since.Add(healing + f.allowanceOf(run))
			c := apiserver.As[crds.PipelineRun](run.Last).Succeeded()
			switch {
			case run.Completed.IsZero():
				report("%s has not ended: Succeeded %s %s: %s", run.Key, c.Status, c.Reason, c.Message)
			case run.Completed.After(due):
				report("%s ended %s too late", run.Key, run.Completed.Sub(due))
			}
		}
	}}
}

// eachTaskOnceInItsTurn is of I3: a task has one run, or one for each combination
// of its matrix, and none before those have ended that it follows.
func eachTaskOnceInItsTurn(f *Facts, report report) Check {
	return Check{OnExchange: func(e apiserver.Exchange) {
		if !isRunResource(e.Resource) || !e.Committed() || e.Before != nil {
			return
		}
		run := f.parent(e.After)
		if run == nil {
			return
		}
		task := run.Children[e.After.GetUID()].Task
		if n, most := run.made()[task], max(1, run.Expect.Runs[task]); n > most {
			report("%s is run %d of task %s of %s, which has %d", e.Key, n, task, run.Key, most)
		}
		follows := follows(specOf(run), task)
		for _, other := range run.Children {
			if !other.Done && slices.Contains(follows, other.Task) {
				report("%s of %s is made before %s has ended", e.Key, run.Key, other.Key)
			}
		}
	}}
}

// specOf is what a PipelineRun executes.
func specOf(p *PipelineRun) crds.PipelineSpec {
	run := apiserver.As[crds.PipelineRun](p.Last)
	for _, spec := range []*crds.PipelineSpec{run.Status.PipelineSpec, run.Spec.PipelineSpec} {
		if spec != nil {
			return *spec
		}
	}
	return crds.PipelineSpec{}
}

// follows are the tasks that must have ended before one begins.
func follows(spec crds.PipelineSpec, task string) (names []string) {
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

// changesOf are a program's changes of a PipelineRun.
func changesOf(e apiserver.Exchange) (before, after *crds.PipelineRun, ok bool) {
	if e.Resource != "pipelineruns" || !program(e.Actor) || !e.Committed() || e.Before == nil || e.After == nil {
		return nil, nil, false
	}
	return apiserver.As[crds.PipelineRun](e.Before), apiserver.As[crds.PipelineRun](e.After), true
}

// pipelinesGoForward is of I4.
func pipelinesGoForward(_ *Facts, report report) Check {
	return Check{OnExchange: func(e apiserver.Exchange) {
		before, after, ok := changesOf(e)
		if !ok {
			return
		}
		was, is := before.Succeeded(), after.Succeeded()
		if was.Status != is.Status && was.Status != "" && was.Status != corev1.ConditionUnknown {
			report("%s was %s and is %s", e.Key, was.Status, is.Status)
		}
		if a, b := before.Status.StartTime, after.Status.StartTime; a != nil && (b == nil || !a.Equal(b)) {
			report("%s started at %s and now at %v", e.Key, a, b)
		}
		if a, b := after.Status.StartTime, after.Status.CompletionTime; after.IsDone() && (b == nil || a != nil && b.Before(a)) {
			report("%s started at %v and has ended at %v", e.Key, a, b)
		}
		if before.Status.PipelineSpec != nil && text(before.Status.PipelineSpec) != text(after.Status.PipelineSpec) {
			report("%s executes something else than was written down", e.Key)
		}
		for _, child := range before.Status.ChildReferences {
			if !slices.ContainsFunc(after.Status.ChildReferences, func(c crds.ChildStatusReference) bool { return c.Name == child.Name }) {
				report("%s has told of %s, and does not any more", e.Key, child.Name)
			}
		}
	}}
}

// pipelinesEndLast is of I5.
func pipelinesEndLast(f *Facts, report report) Check {
	return Check{OnExchange: func(e apiserver.Exchange) {
		before, after, ok := changesOf(e)
		if !ok || e.Verb == "delete" { // a finalizer makes a deletion a change
			return
		}
		if before.IsDone() {
			report("%s had ended, and is written by %s", e.Key, e.Request)
			return
		}
		for uid, c := range f.PipelineRuns[after.UID].Children {
			if after.IsDone() && !c.Done && (!after.IsFailed() || !f.stopping(uid)) {
				report("%s has ended before %s of its task %s, and has not cancelled it", e.Key, c.Key, c.Task)
			}
		}
	}}
}

// finallyTimesOut is I30. The time counts from the first attempt, because a quota may reject them all.
func finallyTimesOut(f *Facts, report report) Check {
	const slack = 3 * promptly // for timestamps in whole seconds, and the cancellation of the children
	return Check{OnEnd: func() {
		for _, p := range f.PipelineRuns {
			limits := apiserver.As[crds.PipelineRun](p.Last).Spec.Timeouts
			if limits == nil || limits.Finally == nil || limits.Finally.Duration == 0 || p.Completed.IsZero() { // I2 reports a run that never completes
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

// samePipelineEnds is of I16: it tells of every TaskRun that was made and that anybody
// could know of, and if nothing but faults happened to it, these are what they are without.
func samePipelineEnds(f *Facts, report report) Check {
	return Check{OnEnd: func() {
		for _, run := range f.PipelineRuns {
			if run.Deleted || run.Completed.IsZero() || run.Expect.Reason == "" {
				continue
			}
			last := apiserver.As[crds.PipelineRun](run.Last)
			refs := last.Status.ChildReferences
			if got, want := len(refs), len(run.Children)-run.untold(refs); got != want {
				report("%s has had %d TaskRuns made, and tells of %d", run.Key, len(run.Children), got)
			}
			if !f.troubled(run) {
				run.compare(last, func(format string, args ...any) { report("%s "+format, append([]any{run.Key}, args...)...) })
			}
		}
	}}
}

func (p *PipelineRun) compare(last *crds.PipelineRun, report report) {
	if c := last.Succeeded(); c.Reason != p.Expect.Reason {
		report("ended with %s (%s), and ends with %s without faults", c.Reason, c.Message, p.Expect.Reason)
	}
	late := p.Expect.Reason == string(crds.PipelineRunReasonTimedOut) // and may have been before its first task
	if got, want := fmt.Sprint(p.made()), fmt.Sprint(p.expected()); got != want && !p.Expect.Partial && !(late && len(p.Children) == 0) {
		report("has had TaskRuns made by task %s, and %s without faults", got, want)
	}
	results := make([]string, 0, len(last.Status.Results))
	for _, r := range last.Status.Results {
		results = append(results, r.Name+"="+r.Value.StringVal)
	}
	if got := strings.Join(results, ","); got != p.Expect.Results {
		report("has the results %q, and %q without faults", got, p.Expect.Results)
	}
}
