// Package runstatus computes the status of a PipelineRun: its condition, results, child
// references and skipped tasks. Reasons and messages are Tekton's, because tools match on them.
package runstatus

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/api/reference"
	"millrace/internal/base/collect"
	"millrace/internal/engine/describe"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/expand"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/timing"
	"millrace/internal/engine/variables"
	"millrace/internal/formats/origin"
)

// A Builder computes a new status from the current status of Run. It does not modify Run.
type Builder struct {
	Run            *crds.PipelineRun
	DAG            *dag.DAG // nil if the pipeline has not been loaded
	Now            time.Time
	DefaultTimeout time.Duration
	Verification   *crds.Condition           // the condition that reports signature verification, if any
	CancelNote     string                    // why a feature cancelled the run, if one did
	Reports        []func(*Builder, *Report) // the hooks with which optional features add to the status

	// NeedsResults is set by a hook whose part of a failed run's status depends on DAG.NeededResults.
	NeedsResults bool
}

// A Report is a status that is about to get its condition.
type Report struct {
	Status    crds.PipelineRunStatus
	Condition crds.Condition
	Final     bool // the run completes
	Regular   bool // the condition counts the tasks, instead of reporting a timeout, a cancellation or an error
}

// finish lets the features add to r, and returns its status with its condition.
func (b *Builder) finish(r *Report) crds.PipelineRunStatus {
	if r.Regular {
		r.Condition.Message += dag.DescribeFirstFailure(b.DAG)
	}
	if r.Final {
		delete(r.Status.Annotations, crds.StatusUntraced)
	}
	for _, report := range b.Reports {
		report(b, r)
	}
	return b.setCondition(r.Status, r.Condition)
}

// Equal compares statuses without observedGeneration, which alone does not justify a write.
func Equal(a, b crds.PipelineRunStatus) bool {
	if len(a.Conditions) > 0 && len(b.Conditions) > 0 && a.Conditions[0].Message != b.Conditions[0].Message {
		return false // the usual change, because the message counts the tasks
	}
	a.ObservedGeneration, b.ObservedGeneration = 0, 0
	return equality.Semantic.DeepEqual(a, b)
}

// Ongoing returns a Succeeded condition with the status Unknown.
func Ongoing(reason crds.PipelineRunReason, message string) crds.Condition {
	return crds.Condition{Type: crds.ConditionSucceeded, Status: corev1.ConditionUnknown, Reason: string(reason), Message: message}
}

// FailedCondition returns a Succeeded condition with the status False.
func FailedCondition(reason crds.PipelineRunReason, message string) crds.Condition {
	return crds.Condition{Type: crds.ConditionSucceeded, Status: corev1.ConditionFalse, Reason: string(reason), Message: message}
}

func succeededCondition(reason crds.PipelineRunReason, message string) crds.Condition {
	return crds.Condition{Type: crds.ConditionSucceeded, Status: corev1.ConditionTrue, Reason: string(reason), Message: message}
}

// ConditionForFailure returns the condition of a run that f has ended.
func ConditionForFailure(f *failure.Failure) crds.Condition {
	if f.IsUserError() {
		return FailedCondition(f.Reason, describe.UserError(f.Message))
	}
	return FailedCondition(f.Reason, f.Message)
}

// WithCondition returns the run's status with a new Succeeded condition.
func (b *Builder) WithCondition(condition crds.Condition) crds.PipelineRunStatus {
	return b.setCondition(b.Run.Status, condition)
}

func (b *Builder) setCondition(status crds.PipelineRunStatus, condition crds.Condition) crds.PipelineRunStatus {
	status.Conditions = slices.Clone(status.Conditions)
	status.Conditions.Set(condition, b.Now)
	if verified := b.Verification; verified != nil { // add it after Succeeded, because tkn reads only the first condition
		status.Conditions.Set(*verified, b.Now)
	}
	return status
}

// Progress returns the run's status for the current task states. If DAG.NeededResults is not empty
// afterwards, the caller must read those results and call Progress again.
func (b *Builder) Progress(blocked Blocked) crds.PipelineRunStatus {
	status := b.Run.Status
	if status.FinallyStartTime == nil && b.DAG.FinallyStarted() {
		status.FinallyStartTime = new(metav1.NewTime(b.Now.Truncate(time.Second)))
	}
	status.ChildReferences = b.DAG.AppendReferences(status.ChildReferences)
	status.SkippedTasks = b.skippedTasks()
	n := countTasks(b.DAG)
	if n.incomplete > 0 {
		return b.finish(&Report{Status: status, Condition: b.runningCondition(n, blocked), Regular: true})
	}
	// In a stopped run, Tekton gives every skipped task the run's stop reason. Overwrite the
	// reasons only on completion, because until then they decide whether dependent tasks run.
	for i, skip := range status.SkippedTasks {
		status.SkippedTasks[i].Reason = cmp.Or(b.DAG.StopReason(b.DAG.Task(skip.Name)), skip.Reason)
	}
	if condition := b.finalCondition(n); condition.Reason == string(crds.PipelineRunReasonCreateRunFailed) {
		return b.completedStatus(status, condition, true) // as in Tekton, such a run has no results
	}
	results, f := b.pipelineResults()
	if len(results) > 0 {
		status.Results = results
	}
	if f != nil {
		return b.completedStatus(status, ConditionForFailure(f), false)
	}
	return b.completedStatus(status, b.finalCondition(n), true)
}

// Interrupted returns the final status of a run that is cancelled or has timed out. If
// DAG.NeededResults is not empty afterwards, the caller must read those results and try again.
func (b *Builder) Interrupted(f *failure.Failure, children []*dag.Child) crds.PipelineRunStatus {
	status := b.interruptedTasks(children)
	if f.Reason == crds.PipelineRunReasonTimedOut {
		status.Results, _ = b.pipelineResults() // ignore missing results, because the timeout is the failure to report
	}
	return b.completedStatus(status, ConditionForFailure(f), false)
}

// Stopping returns the interim status of a cancelled or timed-out run that waits for its children.
func (b *Builder) Stopping(message string, children []*dag.Child) crds.PipelineRunStatus {
	return b.setCondition(b.interruptedTasks(children), Ongoing(crds.PipelineRunReasonStopping, message))
}

func (b *Builder) interruptedTasks(children []*dag.Child) crds.PipelineRunStatus {
	status := b.Run.Status
	status.ChildReferences = b.DAG.AppendReferences(status.ChildReferences)
	// Tekton completes the run as soon as it times out, so it lists no task that is skipped because the deadline has ended a child.
	if !slices.ContainsFunc(children, func(c *dag.Child) bool { return c.TimedOut && c.WasCancelled() }) {
		status.SkippedTasks = b.skippedTasks()
	}
	return status
}

// Failed returns the final status of a run that cannot continue and has the given children. If NeedsResults is set
// and DAG.NeededResults is not empty afterwards, the caller must read those results and try again.
func (b *Builder) Failed(f *failure.Failure, refs []crds.ChildStatusReference) crds.PipelineRunStatus {
	status := b.Run.Status
	status.ChildReferences = refs
	return b.completedStatus(status, ConditionForFailure(f), false)
}

// completedStatus sets the final condition and removes the annotations that only a running run needs.
func (b *Builder) completedStatus(status crds.PipelineRunStatus, condition crds.Condition, regular bool) crds.PipelineRunStatus {
	if status.StartTime == nil {
		status.StartTime = timing.StartTime(b.Now, b.Run.CreationTimestamp)
	}
	status.CompletionTime = timing.CompletionTime(b.Now, *status.StartTime)
	status.Annotations = maps.Clone(status.Annotations)
	delete(status.Annotations, crds.StatusSubstituted)
	delete(status.Annotations, crds.StatusNamedMatrices)
	delete(status.Annotations, crds.StatusTasksStoppedAt)
	if status.Annotations[crds.StatusReuseInputs] == "" && origin.Of(b.Run, status.Annotations) == origin.Of(b.Run, nil) {
		delete(status.Annotations, crds.StatusCodeOrigin) // no retest needs it, and a rerun finds the same in the metadata
	}
	maps.DeleteFunc(status.Annotations, func(key, _ string) bool {
		return strings.HasPrefix(key, crds.StatusRejected) || strings.HasPrefix(key, crds.StatusMistyped)
	})
	if b.DAG != nil { // sort only on completion; until then, appending keeps the status patches small
		status.ChildReferences = b.DAG.SortReferences(status.ChildReferences)
	}
	return b.finish(&Report{Status: status, Condition: condition, Final: true, Regular: regular})
}

func (b *Builder) skippedTasks() []crds.SkippedTask {
	var all []crds.SkippedTask
	for _, t := range b.DAG.Tasks {
		if t.State == dag.Skipped {
			all = append(all, crds.SkippedTask{Name: t.Name, Reason: t.SkipReason, WhenExpressions: b.DAG.SkippedWhen(t)})
		}
	}
	return all
}

// pipelineResults returns the pipeline's results. It omits a result whose task did not succeed. It fails if a task succeeded without
// emitting a referenced result.
func (b *Builder) pipelineResults() (results []crds.PipelineRunResult, _ *failure.Failure) {
	var missing []string
	vars := b.DAG.Scope.Vars
	for _, declared := range b.DAG.Scope.Spec.Results {
		written, refs := expand.PipelineResult(declared.Value)
		if !b.DAG.LoadResults(refs) {
			continue
		}
		if unresolved := collect.Filter(refs, func(r reference.Task) bool { return !vars.Known(r.Name) }); len(unresolved) > 0 {
			if slices.ContainsFunc(unresolved, b.isMissingResultAnError) {
				missing = append(missing, declared.Name)
			}
			continue
		}
		result := crds.PipelineRunResult{Name: declared.Name, Value: vars.Param(written)}
		name, _ := reference.Whole(written.StringVal)
		if text, isString := vars.Strings[name]; isString { // keep a string result as a string, even if a CustomRun wrote a JSON array into it
			result.Value = crds.NewString(variables.Plain(text))
		}
		results = append(results, result)
	}
	if len(missing) > 0 {
		return results, failure.New(crds.PipelineRunReasonCouldntGetPipelineResult,
			"Failed to get PipelineResult from TaskRun Results for PipelineRun %s: invalid pipelineresults %v, the referenced results don't exist",
			b.Run.Name, missing)
	}
	return results, nil
}

// isMissingResultAnError reports whether the unresolved reference r fails the run. It does not if
// the result is missing because its task failed or was skipped, or because its step was skipped.
func (b *Builder) isMissingResultAnError(r reference.Task) bool {
	from := b.DAG.Task(r.Task)
	if from == nil {
		return true
	}
	shouldHaveEmitted := from.State == dag.Succeeded && !b.DAG.IsFromSkippedStep(r)
	return shouldHaveEmitted || !b.DAG.IsResultMissing(r)
}
