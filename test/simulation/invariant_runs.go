package simulation

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// taskRunsComplete checks part of invariant I2: every TaskRun completes soon after the faults stop.
func taskRunsComplete(f *Facts, report report) Check {
	return Check{OnEnd: func() {
		for _, run := range f.Runs {
			if run.Deleted {
				continue
			}
			since := f.FaultsEnd
			if run.Created.After(since) {
				since = run.Created
			}
			due := since.Add(recoveryTime + run.allowance())
			switch {
			case run.Completed.IsZero():
				report("%s has not completed: %s", run.Key, condition(run.Last))
			case run.Completed.After(due):
				report("%s completed %s too late", run.Key, run.Completed.Sub(due))
			}
		}
	}}
}

func condition(o *apiserver.Object) string {
	c := apiserver.As[crds.TaskRun](o).Succeeded()
	return fmt.Sprintf("Succeeded %s %s: %s", c.Status, c.Reason, c.Message)
}

// taskRunUpdate returns the old and new object if the API call is a controller update of a TaskRun.
func taskRunUpdate(e apiserver.Exchange) (before, after *crds.TaskRun, ok bool) {
	if e.Resource != "taskruns" || !isController(e.Actor) || !e.Committed() || e.Before == nil || e.After == nil {
		return nil, nil, false
	}
	return apiserver.As[crds.TaskRun](e.Before), apiserver.As[crds.TaskRun](e.After), true
}

// taskRunStatusMonotonic checks part of invariant I4: the status of a TaskRun never regresses.
func taskRunStatusMonotonic(_ *Facts, report report) Check {
	return Check{OnExchange: func(e apiserver.Exchange) {
		before, after, ok := taskRunUpdate(e)
		if !ok {
			return
		}
		was, is := before.Succeeded(), after.Succeeded()
		if was.Status != is.Status && was.Status != "" && was.Status != corev1.ConditionUnknown {
			report("the Succeeded condition of %s changed from %s to %s", e.Key, was.Status, is.Status)
		}
		task := text(before.Status.TaskSpec)
		if after.IsDone() && after.Spec.Retries > 0 {
			task = strings.ReplaceAll(task, "$(context.task.retry-count)", strconv.Itoa(len(after.Status.RetriesStatus)))
		}
		if before.Status.TaskSpec != nil && task != text(after.Status.TaskSpec) {
			report("status.taskSpec of %s changed after it was recorded", e.Key)
		}
		if after.IsDone() && after.Status.CompletionTime == nil {
			report("%s has completed without a completionTime", e.Key)
		}
		checkAttempts(before, after, func(format string, args ...any) { report("%s "+format, append([]any{e.Key}, args...)...) })
	}}
}

// checkAttempts checks that a status update only appends to retriesStatus, one failed attempt at a time, and never exceeds spec.retries.
func checkAttempts(before, after *crds.TaskRun, report report) {
	old, now := before.Status.RetriesStatus, after.Status.RetriesStatus
	if len(now) < len(old) || len(old) > 0 && text(old) != text(now[:len(old)]) {
		report("changed or dropped existing entries of retriesStatus")
		return
	}
	switch len(now) - len(old) {
	case 0:
		checkAttempt(before.Status, after.Status, report)
	case 1:
		ended := now[len(old)]
		checkAttempt(before.Status, ended, report)
		if ended.CompletionTime == nil {
			report("has an entry in retriesStatus without a completionTime")
		}
		if c, _ := ended.Conditions.Get(crds.ConditionSucceeded); c.Status != corev1.ConditionFalse || after.IsDone() {
			report("was retried after an attempt with status %s and now has status %s, want False and Unknown", c.Status, after.Succeeded().Status)
		}
	default:
		report("added %d entries to retriesStatus in one write", len(now)-len(old))
	}
	if len(now) > after.Spec.Retries {
		report("was retried %d times, but spec.retries is %d", len(now), after.Spec.Retries)
	}
	if n := len(now); n > 0 && after.Status.StartTime != nil && after.Status.StartTime.Before(now[n-1].CompletionTime) {
		report("started an attempt before the previous one completed")
	}
}

// checkAttempt checks that an update of one attempt preserves its start time and its terminated steps.
func checkAttempt(before, after crds.TaskRunStatus, report report) {
	// A run that waits for quota resets its startTime, so that the wait does not count towards its timeout.
	c, _ := after.Conditions.Get(crds.ConditionSucceeded)
	waits := c.Reason == string(crds.TaskRunReasonExceededResourceQuota) && len(before.Steps) == 0
	if a, b := before.StartTime, after.StartTime; a != nil && (b == nil || !a.Equal(b)) && !waits {
		report("changed its startTime from %s to %v", a, b)
	}
	if a, b := after.StartTime, after.CompletionTime; a != nil && b != nil && b.Before(a) {
		report("has a completionTime before its startTime")
	}
	if step := changedTerminatedStep(before.Steps, after.Steps); step != "" {
		report("changed the state of terminated step %s", step)
	}
}

// changedTerminatedStep returns the container name of a step whose state changed after it terminated, or "".
func changedTerminatedStep(before, after []crds.StepState) string {
	for _, step := range before {
		i := slices.IndexFunc(after, func(s crds.StepState) bool { return s.Container == step.Container })
		if step.Terminated != nil && (i < 0 || text(after[i]) != text(step)) {
			return step.Container
		}
	}
	return ""
}

func text(v any) string {
	raw, err := json.Marshal(v)
	if err != nil {
		return err.Error()
	}
	return string(raw)
}

// onlySidecarsStopped reports whether a status update only records that sidecars terminated. No other update of a completed TaskRun is allowed.
func onlySidecarsStopped(before, after crds.TaskRunStatus) bool {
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

// completedTaskRunIsFinal checks part of invariant I5: the controller does not update a completed TaskRun or create pods or PVCs for it. Creating
// a pod or PVC is tolerated if the controller had not yet seen that the TaskRun completed.
func completedTaskRunIsFinal(_ *Facts, report report) Check {
	ended := map[types.UID]map[string]time.Time{} // when each controller process learned of the completion, by run
	know := func(run types.UID, actor string, since time.Time) {
		if ended[run] == nil {
			ended[run] = map[string]time.Time{}
		}
		if _, knows := ended[run][actor]; !knows {
			ended[run][actor] = since
		}
	}
	return Check{
		OnExchange: func(e apiserver.Exchange) {
			before, after, ok := taskRunUpdate(e)
			if ok && before.IsDone() && e.Verb != "delete" && !onlySidecarsStopped(before.Status, after.Status) {
				report("%s was modified after completion by %s", e.Key, e.Request)
			}
			if ok && after.IsDone() {
				know(after.UID, e.Actor, e.At)
			}
			for _, resource := range []string{"pods", "persistentvolumeclaims"} {
				if run, ok := createdFor(e, resource); ok {
					if since, knows := ended[run][e.Actor]; knows && e.Sent.After(since) {
						report("%s was created for a completed run by %s", e.Key, e.Request)
					}
				}
			}
		},
		OnEvent: func(e apiserver.Event) {
			if e.Watch.Resource == "taskruns" && apiserver.As[crds.TaskRun](e.Object).IsDone() {
				// Allow a second for the process to receive and handle the event.
				know(e.Object.GetUID(), e.Watch.Actor, time.Now().Add(time.Second))
			}
		},
	}
}

// sameTaskRunOutcomes checks part of invariant I16: a TaskRun has its expected outcome unless a fault or user action legitimately changed it.
func sameTaskRunOutcomes(f *Facts, report report) Check {
	return Check{OnEnd: func() {
		for uid, run := range f.Runs {
			if run.Deleted || len(run.Disturbances) > 0 || run.Completed.IsZero() || run.Expect.Reason == "" {
				continue
			}
			status := apiserver.As[crds.TaskRun](run.Last).Status
			c, _ := status.Conditions.Get(crds.ConditionSucceeded)
			if outcomeOf(c) != run.Expect.Reason {
				report("%s completed with %s (%s), want %s as without faults", run.Key, c.Reason, c.Message, run.Expect.Reason)
			}
			results := make([]string, 0, len(status.Results))
			for _, r := range status.Results {
				results = append(results, r.Name+"="+r.Value.StringVal)
			}
			if got := len(status.RetriesStatus) + 1; got != max(1, run.Expect.Attempts) {
				report("%s had %d attempts, want %d as without faults", run.Key, got, max(1, run.Expect.Attempts))
			}
			if got := f.ClaimsCreated[uid]; got != run.Expect.Claims {
				report("%s had %d PVCs created, want %d as without faults", run.Key, got, run.Expect.Claims)
			}
			if got := strings.Join(results, ","); got != run.Expect.Results {
				report("%s has the results %q, want %q as without faults", run.Key, got, run.Expect.Results)
			}
		}
	}}
}
