// Package retrywait stores a TaskRun's failed attempt while the retry waits for its backoff, or for
// the attempt's pod to stop.
//
// The attempt stays in the status, with its podName, startTime and steps, and moves to
// retriesStatus when the wait ends. tkn needs that: it finds no logs without podName and
// startTime, and stops waiting for another pod once retriesStatus has an entry for every retry.
//
// An older Millrace release ignores the annotation crds.StatusFailedAttempt. It sees an attempt whose pod has failed, and retries it.
package retrywait

import (
	"encoding/json"
	"maps"
	"slices"

	"millrace/crds"
	"millrace/internal/base/collect"
)

// Hold returns the status of a run that is waiting to retry. It is the failed attempt's status with the given
// conditions, whose reason must be ToBeRetried. [FailedAttempt] recovers the original status.
func Hold(failed crds.TaskRunStatus, conditions crds.Conditions) crds.TaskRunStatus {
	condition, _ := failed.Conditions.Get(crds.ConditionSucceeded)
	condition.LastTransitionTime = *failed.CompletionTime
	raw, err := json.Marshal(condition)
	if err != nil {
		panic(err) // unreachable: a condition has only strings and a time
	}
	failed.Annotations = collect.Merged(failed.Annotations, map[string]string{crds.StatusFailedAttempt: string(raw)})
	failed.Conditions, failed.CompletionTime = conditions, nil
	return failed
}

// FailedAttempt returns the completed attempt that was passed to [Hold]. ok is false if the status
// holds none. It ignores an annotation that an older release left behind when it retried the run.
func FailedAttempt(status crds.TaskRunStatus) (failed crds.TaskRunStatus, ok bool) {
	var condition crds.Condition
	waiting, _ := status.Conditions.Get(crds.ConditionSucceeded)
	if waiting.Reason != string(crds.TaskRunReasonToBeRetried) || status.StartTime == nil ||
		json.Unmarshal([]byte(status.Annotations[crds.StatusFailedAttempt]), &condition) != nil {
		return failed, false
	}
	failed = Release(status)
	failed.Conditions, failed.CompletionTime = slices.Clone(status.Conditions), &condition.LastTransitionTime
	failed.Conditions.Set(condition, condition.LastTransitionTime.Time)
	return failed, true
}

// Release returns the status without the annotation that [Hold] added.
func Release(status crds.TaskRunStatus) crds.TaskRunStatus {
	if _, held := status.Annotations[crds.StatusFailedAttempt]; held {
		status.Annotations = maps.Clone(status.Annotations)
		delete(status.Annotations, crds.StatusFailedAttempt)
	}
	return status
}
