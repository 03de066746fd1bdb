package simulation

import (
	"encoding/json"
	"slices"
	"strconv"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
)

// retryPolicyOf returns the retry policy that the workload expects for a TaskRun, if it specifies one.
func (f *Facts) retryPolicyOf(uid types.UID) (RetryPolicy, bool) {
	if run := f.Runs[uid]; run != nil && run.Expect.Controls != nil {
		return run.Expect.Controls.Retry, true
	}
	return RetryPolicy{}, false
}

// causesOf returns the retry policy entries that would match a failed attempt: its reason and the exit code of its failed step. PodEvicted also
// matches pod deletion, node shutdown and node reboot.
func causesOf(attempt crds.TaskRunStatus) []string {
	c, _ := attempt.Conditions.Get(crds.ConditionSucceeded)
	causes := []string{c.Reason}
	rebooted := slices.ContainsFunc(attempt.Steps, func(s crds.StepState) bool { return s.Terminated != nil && s.Terminated.Reason == "Unknown" })
	if rebooted || containsAny(c.Message, []string{"DeletionByPodGC", kubelet.ShuttingDown}) {
		causes = append(causes, string(crds.TaskRunReasonPodEvicted))
	}
	switch c.Reason {
	case string(crds.TaskRunReasonPodDeleted):
		return append(causes, string(crds.TaskRunReasonPodEvicted))
	case failed:
		if i := slices.IndexFunc(attempt.Steps, func(s crds.StepState) bool { return s.Terminated != nil && s.Terminated.ExitCode != 0 }); i >= 0 {
			return append(causes, strconv.Itoa(int(attempt.Steps[i].Terminated.ExitCode)))
		}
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

// retriesListedCauses checks invariant I28: a failed attempt is retried if and only if the retry policy lists its cause.
//
// The exception is an attempt that fails because its pod has lost its owner reference. The controller may not stop that pod, so a retry could
// run beside it.
func retriesListedCauses(f *Facts, report report) Check {
	records := podRecords{}
	return Check{OnExchange: func(e apiserver.Exchange) {
		records.see(e)
		before, after, ok := taskRunUpdate(e)
		if !ok {
			return
		}
		policy, ok := f.retryPolicyOf(after.UID)
		if !ok {
			return
		}
		attempt, retried := retriedAttempt(before, after)
		switch n := len(before.Status.RetriesStatus); {
		case retried:
			if causes := causesOf(attempt); before.IsCancelled() || !policy.retries(causes...) {
				report("%s is retried after %q; it retries on %q, and is cancelled: %t", e.Key, causes, policy.On, before.IsCancelled())
			}
		case !before.IsDone() && stateOf(e.Resource, e.After).failed && n < after.Spec.Retries && !after.IsCancelled():
			orphaned := after.Succeeded().Reason == string(crds.TaskRunReasonPodCreationFailed) &&
				slices.ContainsFunc(records.of(after.UID), func(pod *podRecord) bool { return pod.key == podOf(e.After) && !pod.owned })
			if causes := causesOf(after.Status); policy.retries(causes...) && !orphaned {
				report("%s is not retried after %q; it retries on %q", e.Key, causes, policy.On)
			}
			f.Controls.NotRetried++
		}
	}}
}

// A backoff is the wait before the current attempt of a TaskRun.
type backoff struct {
	due       time.Time
	cancelled time.Time // when the run was cancelled during the backoff, or zero
	shown     string    // the pod name and start time that the status must show during the backoff
}

// retriesAfterBackoff checks invariant I28b: a retry starts when its backoff ends. Timestamps have whole seconds, so a retry may be a second early.
func retriesAfterBackoff(f *Facts, report report) Check {
	waits := map[types.UID]*backoff{}
	return Check{OnExchange: func(e apiserver.Exchange) {
		if uid, ok := createdFor(e, "pods"); ok && waits[uid] != nil && e.Key == podOf(f.Runs[uid].Last) {
			f.checkStartOfRetry(e, f.Runs[uid], waits[uid].due, report)
			delete(waits, uid)
		}
		if e.Resource != "taskruns" || !e.Committed() || e.Before == nil || e.After == nil {
			return
		}
		before, after := apiserver.As[crds.TaskRun](e.Before), apiserver.As[crds.TaskRun](e.After)
		policy, _ := f.retryPolicyOf(after.UID)
		if attempt, retried := retriedAttempt(before, after); retried && !holdsAttempt(before) && policy.Backoff > 0 {
			n := len(before.Status.RetriesStatus)
			waits[after.UID] = &backoff{due: e.Sent.Add(policy.Backoff << n), shown: shownAttempt(crds.TaskRunStatus{})}
			if holdsAttempt(after) {
				waits[after.UID].shown = shownAttempt(attempt)
			}
			if !f.recoveredBy(e.Sent) { // a fault may have delayed the write
				waits[after.UID].due = earlier(e.Sent, attempt.CompletionTime.Time).Add(policy.Backoff << n)
			}
		}
		if wait := waits[after.UID]; wait != nil {
			wait.check(f, e, after, report)
		}
	}}
}

func shownAttempt(status crds.TaskRunStatus) string {
	return "the pod " + text(status.PodName) + " and the start time " + text(status.StartTime)
}

func earlier(a, b time.Time) time.Time {
	if a.Before(b) {
		return a
	}
	return b
}

func (f *Facts) checkStartOfRetry(e apiserver.Exchange, run *Run, due time.Time, report report) {
	f.Controls.Delayed++
	late := e.At.Sub(due)
	queues := run.Last.GetAnnotations()[crds.AnnotationConcurrencyGroup] != ""
	if late < -backoffPrecision || late > backoffPrecision && f.recoveredBy(due) && !queues && len(run.Disturbances) == 0 {
		report("%s is created %s after the end of the backoff", e.Key, late)
	}
}

// backoffPrecision allows for timestamps in whole seconds, and for the latency of a write.
const backoffPrecision = 1500 * time.Millisecond

// check verifies that a TaskRun in retry backoff has the reason ToBeRetried, keeps its pod name and start time, and stops promptly if cancelled.
func (b *backoff) check(f *Facts, e apiserver.Exchange, run *crds.TaskRun, report report) {
	if run.IsCancelled() && b.cancelled.IsZero() {
		b.cancelled = e.At
	}
	switch c := run.Succeeded(); {
	case run.IsCancelled():
		if took := e.At.Sub(b.cancelled); took > promptly && f.recoveredBy(b.cancelled) && !isDone[crds.TaskRun](e.Before) {
			report("%s is still in its backoff %s after its cancellation", e.Key, took)
		}
	case b.due.Sub(e.At) > backoffPrecision && (c.Reason != string(crds.TaskRunReasonToBeRetried) || shownAttempt(run.Status) != b.shown):
		report("%s is in its backoff, but has the reason %s, %s; want %s", e.Key, c.Reason, shownAttempt(run.Status), b.shown)
	}
}
