package simulation

import (
	"encoding/json"
	"slices"
	"strconv"
	"time"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
)

// retriesListedCauses checks invariant I28: a failed attempt is retried if and only if the retry policy lists the cause of the failure.
//
// The exception is an attempt whose pod lost its owner reference. The controller must not stop that pod, so it could still be running during a retry.
func retriesListedCauses(c checker) {
	c.onTaskRunUpdate(func(_ apiserver.Exchange, run *Run, before, after *crds.TaskRun) {
		if run.expect.Controls == nil {
			return
		}
		policy := run.expect.Controls.Retry
		switch attempt, retried := retriedAttempt(before, after); {
		case retried:
			if causes := causesOf(attempt); before.IsCancelled() || !policy.retries(causes...) {
				c.reportf("%s is retried after %q; it retries on %q, and is cancelled: %t", run, causes, policy.On, before.IsCancelled())
			}
		case !before.IsDone() && after.IsFailed() && len(before.Status.RetriesStatus) < after.Spec.Retries && !after.IsCancelled():
			orphaned := after.Succeeded().Reason == string(crds.TaskRunReasonPodCreationFailed) &&
				slices.ContainsFunc(run.Pods, func(pod *Pod) bool { return pod.key == podOf(run.last) && !pod.owned() })
			if causes := causesOf(after.Status); policy.retries(causes...) && !orphaned {
				c.reportf("%s is not retried after %q; it retries on %q", run, causes, policy.On)
			}
			c.Counts["not_retried"]++
		}
	})
}

// causesOf returns the retry policy entries that would match a failed attempt: its reason and the exit code of its failed step. PodEvicted also
// matches pod deletion, node shutdown and node reboot.
func causesOf(attempt crds.TaskRunStatus) []string {
	c := conditionOf(attempt)
	causes := []string{c.Reason}
	rebooted := slices.ContainsFunc(attempt.Steps, func(s crds.StepState) bool { return s.Terminated != nil && s.Terminated.Reason == "Unknown" })
	nodeFailed := rebooted || containsAny(c.Message, []string{"DeletionByPodGC", kubelet.ShuttingDown, kubelet.NoDevices})
	if nodeFailed || c.Reason == string(crds.TaskRunReasonPodDeleted) {
		causes = append(causes, string(crds.TaskRunReasonPodEvicted))
	}
	i := slices.IndexFunc(attempt.Steps, func(s crds.StepState) bool { return s.Terminated != nil && s.Terminated.ExitCode != 0 })
	if c.Reason == failed && i >= 0 {
		causes = append(causes, strconv.Itoa(int(attempt.Steps[i].Terminated.ExitCode)))
	}
	return causes
}

// retriedAttempt returns the failed attempt if the status update schedules a retry, either by appending to retriesStatus or by starting a backoff.
func retriedAttempt(before, after *crds.TaskRun) (crds.TaskRunStatus, bool) {
	if n := len(before.Status.RetriesStatus); len(after.Status.RetriesStatus) > n {
		return after.Status.RetriesStatus[n], true
	}
	attempt, held := heldAttempt(after)
	return attempt, held && !holdsAttempt(before)
}

const annotationFailedAttempt = "millrace.dev/failed-attempt"

// heldAttempt returns the status of the last failed attempt if the TaskRun is waiting out a retry backoff.
func heldAttempt(run *crds.TaskRun) (attempt crds.TaskRunStatus, held bool) {
	var failure crds.Condition
	held = json.Unmarshal([]byte(run.Status.Annotations[annotationFailedAttempt]), &failure) == nil
	attempt = run.Status
	attempt.Conditions, attempt.CompletionTime = crds.Conditions{failure}, &failure.LastTransitionTime
	return attempt, held
}

func holdsAttempt(run *crds.TaskRun) bool {
	_, held := heldAttempt(run)
	return held
}

// backoffPrecision allows for timestamps in whole seconds, and for the latency of a write.
const backoffPrecision = 1500 * time.Millisecond

// A backoff is the wait before the current attempt of a TaskRun.
type backoff struct {
	due       time.Time
	cancelled time.Time // when the run was cancelled during the backoff, or zero
	shown     string    // the pod name and start time that the status must show during the backoff
}

// retriesAfterBackoff checks invariant I28b: a retry starts when its backoff ends. Timestamps have whole seconds, so a retry may be a second early.
func retriesAfterBackoff(c checker) {
	waits := map[*Run]*backoff{}
	c.onWrite("taskruns", func(e apiserver.Exchange) {
		run := c.runs[e.After.GetUID()]
		if wait := c.backoffStartedBy(e, run); wait != nil {
			waits[run] = wait
		}
		if wait := waits[run]; wait != nil {
			c.checkBackoff(e, run, wait)
		}
	})
	c.onPodCreated(func(e apiserver.Exchange, run *Run, pod *Pod) {
		wait := waits[run]
		if wait == nil || pod.key != podOf(run.last) {
			return
		}
		delete(waits, run)
		c.Counts["delayed_retries"]++
		mayBeLate := !c.recoveredBy(wait.due) || run.taskRun().Annotations[crds.AnnotationConcurrencyGroup] != "" || run.isDisturbed()
		if late := e.At.Sub(wait.due); late < -backoffPrecision || late > backoffPrecision && !mayBeLate {
			c.reportf("%s is created %s after the end of the backoff, want at most ±%s", pod, late, backoffPrecision)
		}
	})
}

// backoffStartedBy returns the retry backoff that begins with the TaskRun update e, or nil if e does not begin one.
func (f *Facts) backoffStartedBy(e apiserver.Exchange, run *Run) *backoff {
	if e.Before == nil || run.expect.Controls == nil || run.expect.Controls.Retry.Backoff == 0 {
		return nil
	}
	before, after := apiserver.As[crds.TaskRun](e.Before), run.taskRun()
	attempt, retried := retriedAttempt(before, after)
	if !retried || holdsAttempt(before) {
		return nil
	}
	start, shown := e.Sent, crds.TaskRunStatus{}
	if !f.recoveredBy(start) && attempt.CompletionTime.Time.Before(start) { // a fault may have delayed the write
		start = attempt.CompletionTime.Time
	}
	if holdsAttempt(after) {
		shown = attempt
	}
	return &backoff{due: start.Add(run.expect.Controls.Retry.Backoff << len(before.Status.RetriesStatus)), shown: shownAttempt(shown)}
}

func shownAttempt(status crds.TaskRunStatus) string {
	return "the pod " + text(status.PodName) + " and the start time " + text(status.StartTime)
}

// checkBackoff checks that a TaskRun in retry backoff has the reason ToBeRetried, keeps its pod name and start time, and stops promptly if cancelled.
func (c checker) checkBackoff(e apiserver.Exchange, run *Run, b *backoff) {
	switch s, shown := run.state(), shownAttempt(run.taskRun().Status); {
	case s.cancelled && b.cancelled.IsZero():
		b.cancelled = e.At
	case s.cancelled:
		if took := e.At.Sub(b.cancelled); took > promptly && c.recoveredBy(b.cancelled) && !stateOf(e.Before).done {
			c.reportf("%s is still in its backoff %s after its cancellation", run, took)
		}
	case b.due.Sub(e.At) > backoffPrecision && (s.Reason != string(crds.TaskRunReasonToBeRetried) || shown != b.shown):
		c.reportf("%s is in its backoff, but has the reason %s, %s; want ToBeRetried, %s", run, s.Reason, shown, b.shown)
	}
}
