package simulation

import (
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// runsComplete checks invariant I2: every run completes soon after the faults stop. A nested PipelineRun must complete, but has no time limit of its own.
func runsComplete(c checker) {
	c.onEnd(func() {
		for _, run := range slices.Concat(c.TaskRuns, c.PipelineRuns) {
			nested := run.resource == "pipelineruns" && run.parent != nil
			limit := max(0, c.faultsEnd.Sub(run.created)) + recoveryTime + run.allowance()
			switch {
			case run.Deleted || nested && (run.parent.Deleted || !run.Completed.IsZero()):
			case !run.completedWithin(limit):
				c.reportf("%s %s, want it to complete within %s", run, run.progress(), limit)
			}
		}
	})
}

// conditionIsFinal checks part of invariant I4: a run that has succeeded or failed keeps that outcome.
func conditionIsFinal(c checker) {
	c.onRunUpdate(func(e apiserver.Exchange, run *Run) {
		if was, is := stateOf(e.Before), run.state(); was.done && was.Status != is.Status {
			c.reportf("the Succeeded condition of %s changed from %s to %s", run, was.Status, is.Status)
		}
	})
}

// taskRunStatusMonotonic checks part of invariant I4: the status of a TaskRun never regresses.
func taskRunStatusMonotonic(c checker) {
	c.onTaskRunUpdate(func(_ apiserver.Exchange, run *Run, before, after *crds.TaskRun) {
		task := text(before.Status.TaskSpec)
		if after.IsDone() && after.Spec.Retries > 0 {
			task = strings.ReplaceAll(task, "$(context.task.retry-count)", strconv.Itoa(len(after.Status.RetriesStatus)))
		}
		if before.Status.TaskSpec != nil && task != text(after.Status.TaskSpec) {
			c.reportf("status.taskSpec of %s changed from %s to %s", run, task, text(after.Status.TaskSpec))
		}
		if after.IsDone() && after.Status.CompletionTime == nil {
			c.reportf("%s has completed without a completionTime", run)
		}
		c.checkAttempts(run, before, after)
	})
}

// checkAttempts checks that a status update only appends to retriesStatus, one failed attempt at a time, and never exceeds spec.retries.
func (c checker) checkAttempts(run *Run, before, after *crds.TaskRun) {
	old, now := before.Status.RetriesStatus, after.Status.RetriesStatus
	if len(now) < len(old) || len(old) > 0 && text(old) != text(now[:len(old)]) {
		c.reportf("%s changed or dropped existing entries of retriesStatus: it had %s, and has %s", run, text(old), text(now))
		return
	}
	switch len(now) - len(old) {
	case 0:
		c.checkAttempt(run, before.Status, after.Status)
	case 1:
		ended := now[len(old)]
		c.checkAttempt(run, before.Status, ended)
		if ended.CompletionTime == nil {
			c.reportf("%s has an entry in retriesStatus without a completionTime", run)
		}
		if was := conditionOf(ended).Status; was != corev1.ConditionFalse || after.IsDone() {
			c.reportf("%s was retried after an attempt with status %s and now has status %s, want False and Unknown", run, was, after.Succeeded().Status)
		}
	default:
		c.reportf("%s added %d entries to retriesStatus in one write", run, len(now)-len(old))
	}
	if len(now) > after.Spec.Retries {
		c.reportf("%s was retried %d times, but spec.retries is %d", run, len(now), after.Spec.Retries)
	}
	if n := len(now); n > 0 && after.Status.StartTime.Before(now[n-1].CompletionTime) {
		c.reportf("%s started an attempt at %s, before the previous one completed at %s", run, after.Status.StartTime, now[n-1].CompletionTime)
	}
}

func conditionOf(attempt crds.TaskRunStatus) crds.Condition {
	c, _ := attempt.Conditions.Get(crds.ConditionSucceeded)
	return c
}

// checkAttempt compares two statuses of the same TaskRun attempt. It checks that the start time and the terminated steps have not changed.
func (c checker) checkAttempt(run *Run, before, after crds.TaskRunStatus) {
	// A run that waits for quota resets its startTime, so that the wait does not count towards its timeout.
	if conditionOf(after).Reason == string(crds.TaskRunReasonExceededResourceQuota) && len(before.Steps) == 0 {
		before.StartTime = nil
	}
	c.checkTimes(run, before.StartTime, after.StartTime, after.CompletionTime)
	for _, step := range before.Steps {
		i := slices.IndexFunc(after.Steps, func(s crds.StepState) bool { return s.Container == step.Container })
		if step.Terminated != nil && (i < 0 || text(after.Steps[i]) != text(step)) {
			c.reportf("%s changed the state of a terminated step: it was %s, and the steps are now %s", run, text(step), text(after.Steps))
			return
		}
	}
}

// checkTimes checks that startTime never changes once it is set, and that completionTime is not before startTime.
func (c checker) checkTimes(run *Run, oldStart, start, completion *metav1.Time) {
	if oldStart != nil && !oldStart.Equal(start) {
		c.reportf("the startTime of %s changed from %s to %s", run, text(oldStart), text(start))
	}
	if completion.Before(start) {
		c.reportf("%s has the completionTime %s, which is before its startTime %s", run, text(completion), text(start))
	}
}

// pipelineRunStatusMonotonic checks part of invariant I4: the status of a PipelineRun never regresses.
func pipelineRunStatusMonotonic(c checker) {
	c.onPipelineRunUpdate(func(p *Run, before, after *crds.PipelineRun) {
		c.checkTimes(p, before.Status.StartTime, after.Status.StartTime, after.Status.CompletionTime)
		if after.IsDone() && after.Status.CompletionTime == nil {
			c.reportf("%s has completed without a completionTime", p)
		}
		if was, is := before.Status.PipelineSpec, after.Status.PipelineSpec; was != nil && text(was) != text(is) {
			c.reportf("status.pipelineSpec of %s changed from %s to %s", p, text(was), text(is))
		}
		for _, child := range before.Status.ChildReferences {
			if !slices.ContainsFunc(after.Status.ChildReferences, func(ref crds.ChildStatusReference) bool { return ref.Name == child.Name }) {
				c.reportf("%s dropped %s from its childReferences", p, child.Name)
			}
		}
	})
}

// timestampsAreConsistent checks invariant I4b for TaskRuns: lastTransitionTime changes only when the condition's status changes, results appear only at
// completion, and no timeout fires early.
func timestampsAreConsistent(c checker) {
	c.onTaskRunUpdate(func(_ apiserver.Exchange, run *Run, before, after *crds.TaskRun) {
		was, is := before.Succeeded(), after.Succeeded()
		if was.Status == is.Status && !was.LastTransitionTime.IsZero() && !was.LastTransitionTime.Equal(&is.LastTransitionTime) {
			c.reportf("%s kept the status %s, but lastTransitionTime changed from %s to %s", run, is.Status, was.LastTransitionTime, is.LastTransitionTime)
		}
		if !after.IsDone() && len(after.Status.Results) > 0 {
			c.reportf("%s has results but has not completed", run)
		}
		limit, start, end := after.Spec.Timeout, after.Status.StartTime, after.Status.CompletionTime
		if is.Reason == timedOut && !before.IsDone() && limit != nil && start != nil && end != nil && end.Sub(start.Time) < limit.Duration {
			c.reportf("%s timed out after %s, but its timeout is %s", run, end.Sub(start.Time), limit.Duration)
		}
	})
}

// completedRunIsFinal checks part of invariant I5: the controller does not update a completed run.
func completedRunIsFinal(c checker) {
	c.onRunUpdate(func(e apiserver.Exchange, run *Run) {
		// A delete is allowed. It appears as an update if the run has a finalizer.
		if stateOf(e.Before).done && e.Verb != "delete" && !onlySidecarsStopped(e) && !onlyReserved(e) {
			c.reportf("%s was modified after completion by %s", run, e.Request)
		}
	})
}

// onlyReserved reports whether e only adds crds.AnnotationContinuedBy to a failed PipelineRun that has a reuse key.
func onlyReserved(e apiserver.Exchange) bool {
	if e.Resource != "pipelineruns" {
		return false
	}
	before, after := clone(apiserver.As[crds.PipelineRun](e.Before)), clone(apiserver.As[crds.PipelineRun](e.After))
	if !strings.HasPrefix(before.Annotations[crds.AnnotationContinuedBy], string(before.UID)) { // a copy has the original's value
		delete(before.Annotations, crds.AnnotationContinuedBy)
	}
	delete(after.Annotations, crds.AnnotationContinuedBy)
	after.ResourceVersion, after.ManagedFields = before.ResourceVersion, before.ManagedFields
	return before.IsFailed() && before.Annotations[crds.AnnotationReuseKey] != "" && text(before) == text(after)
}

// onlySidecarsStopped reports whether e is a TaskRun update whose only status change is that sidecars have terminated.
func onlySidecarsStopped(e apiserver.Exchange) bool {
	if e.Resource != "taskruns" {
		return false
	}
	before, after := apiserver.As[crds.TaskRun](e.Before).Status, apiserver.As[crds.TaskRun](e.After).Status
	if len(before.Sidecars) != len(after.Sidecars) {
		return false
	}
	stopped := false
	before.Sidecars, before.ObservedGeneration = slices.Clone(before.Sidecars), after.ObservedGeneration
	for i, sidecar := range after.Sidecars {
		if before.Sidecars[i].Terminated == nil && sidecar.Terminated != nil {
			before.Sidecars[i], stopped = sidecar, true
		}
	}
	return stopped && reflect.DeepEqual(before, after)
}

// completedTaskRunGetsNothing checks part of invariant I5: once a controller process knows that a TaskRun has completed, it creates no pod or PVC for that run.
func completedTaskRunGetsNothing(c checker) {
	known := map[observation]time.Time{} // when each controller process learned of each completion
	learn := func(o observation, at time.Time) {
		if known[o].IsZero() {
			known[o] = at
		}
	}
	c.onTaskRunUpdate(func(e apiserver.Exchange, run *Run, _, after *crds.TaskRun) {
		if after.IsDone() {
			learn(observation{e.Actor, run}, e.At)
		}
	})
	c.onEvent(func(e apiserver.Event) {
		if run := c.runs[e.Object.GetUID()]; run != nil && run.resource == "taskruns" && stateOf(e.Object).done {
			learn(observation{e.Watch.Actor, run}, time.Now().Add(time.Second)) // give the controller process a second to receive and handle the event
		}
	})
	c.on(func(e apiserver.Exchange) bool { return givesPodToRun(e) || pvcCreated(e) }, func(e apiserver.Exchange) {
		if since, knows := known[observation{e.Actor, c.ownerOf(e.After)}]; knows && e.Sent.After(since) {
			c.reportf("%s was created for a completed run by %s", e.Key, e.Request)
		}
	})
}

// An observation is a run as seen by one controller process.
type observation struct {
	actor string
	run   *Run
}

// sameTaskRunOutcomes checks part of invariant I16: a TaskRun has its expected outcome unless a fault or user action legitimately changed it.
func sameTaskRunOutcomes(c checker) {
	c.onEnd(func() {
		for _, run := range filtered(c.TaskRuns, (*Run).hasExpectedOutcome) {
			if run.isDisturbed() {
				continue
			}
			status := run.taskRun().Status
			results := make([]string, len(status.Results))
			for i, r := range status.Results {
				results[i] = r.Name + "=" + r.Value.StringVal
			}
			c.checkOutcome(run, outcomeOf(conditionOf(status)), results)
			if got, want := len(status.RetriesStatus)+1, max(1, run.expect.Attempts); got != want {
				c.reportf("%s had %d attempts, want %d as without faults", run, got, want)
			}
			if run.claims != run.expect.Claims {
				c.reportf("%s had %d PVCs created, want %d as without faults", run, run.claims, run.expect.Claims)
			}
		}
	})
}

// samePipelineRunOutcomes checks two parts of invariant I16. First, childReferences lists every child run. Second, a
// PipelineRun has its expected outcome unless a fault or user action legitimately changed it.
func samePipelineRunOutcomes(c checker) {
	c.onEnd(func() {
		for _, p := range filtered(c.PipelineRuns, (*Run).hasExpectedOutcome) {
			status := p.pipelineRun().Status
			if got, want := len(status.ChildReferences)-p.untracedReferences(), len(p.children)-count(p.children, (*Run).excusedFromReferences); got != want {
				c.reportf("%s had the children %s, and childReferences lists %d, want %d", p, p.children, got, want)
			}
			if p.isDisturbed() {
				continue
			}
			results := make([]string, len(status.Results))
			for i, r := range status.Results {
				results[i] = r.Name + "=" + r.Value.StringVal
			}
			c.checkOutcome(p, p.state().Reason, results)
			c.checkChildCounts(p)
		}
	})
}

// hasExpectedOutcome reports whether the run's outcome can be checked. The run must have completed, must still exist, and must have an expected reason.
func (r *Run) hasExpectedOutcome() bool {
	return !r.Deleted && !r.Completed.IsZero() && r.expect.Reason != ""
}

func (c checker) checkOutcome(run *Run, reason string, results []string) {
	if reason != run.expect.Reason {
		c.reportf("%s %s, want the reason %s as without faults", run, run.progress(), run.expect.Reason)
	}
	if got := strings.Join(results, ","); got != run.expect.Results {
		c.reportf("%s has the results %q, want %q as without faults", run, got, run.expect.Results)
	}
}

func (c checker) checkChildCounts(p *Run) {
	want := maps.Clone(p.expect.Runs)
	for _, task := range p.excusedTasks() {
		delete(want, task)
	}
	timedOutFirst := p.expect.Reason == string(crds.PipelineRunReasonTimedOut) && len(p.children) == 0 // the run timed out before its first task started
	if got := p.childCounts(); !maps.Equal(got, want) && !p.expect.Partial && !timedOutFirst {
		c.reportf("%s has the child counts %v, want %v as without faults", p, got, want)
	}
}

// outcomeOf returns the reason in a TaskRun's condition, with one exception. If the run timed out and also failed to transfer its workspace files, the
// condition's reason names the failed transfer, but outcomeOf returns the timeout reason.
func outcomeOf(c crds.Condition) string {
	if crds.IsWorkspaceFailure(c.Reason) && strings.HasPrefix(c.Message, `TaskRun "`) && strings.Contains(c.Message, "failed to finish within") {
		return timedOut
	}
	return c.Reason
}
