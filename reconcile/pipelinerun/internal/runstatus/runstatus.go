// Package runstatus computes the status of a PipelineRun: its condition, results, child
// references and skipped tasks. Reasons and messages are Tekton's, because tools match on them.
package runstatus

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/crds/reference"
	"millrace/reconcile/internal/describe"
	"millrace/reconcile/internal/pure"
	"millrace/reconcile/pipelinerun/internal/dag"
	"millrace/reconcile/pipelinerun/internal/expand"
	"millrace/reconcile/pipelinerun/internal/failure"
	"millrace/reconcile/pipelinerun/internal/runinfo"
	"millrace/reconcile/rerun"
	"millrace/reconcile/variables"
)

// A Builder derives new statuses from that of Run, which it does not modify.
type Builder struct {
	Run            *crds.PipelineRun
	DAG            *dag.DAG // nil if the pipeline has not been loaded
	Now            time.Time
	DefaultTimeout time.Duration
	Verification   *crds.Condition // the outcome of signature verification, if any
	CancelNote     string          // why the run's concurrency group cancelled it, if it did
}

// Equal compares statuses without observedGeneration, which alone does not justify a write.
func Equal(a, b crds.PipelineRunStatus) bool {
	a.ObservedGeneration, b.ObservedGeneration = 0, 0
	return equality.Semantic.DeepEqual(a, b)
}

// Ongoing returns the Succeeded condition of a run that has not completed.
func Ongoing(reason crds.PipelineRunReason, message string) crds.Condition {
	return crds.Condition{Type: crds.ConditionSucceeded, Status: corev1.ConditionUnknown, Reason: string(reason), Message: message}
}

func newFailed(reason crds.PipelineRunReason, message string) crds.Condition {
	return crds.Condition{Type: crds.ConditionSucceeded, Status: corev1.ConditionFalse, Reason: string(reason), Message: message}
}

func newSucceeded(reason crds.PipelineRunReason, message string) crds.Condition {
	return crds.Condition{Type: crds.ConditionSucceeded, Status: corev1.ConditionTrue, Reason: string(reason), Message: message}
}

func conditionOf(f *failure.Failure) crds.Condition {
	if f.IsUserError() {
		return newFailed(f.Reason, describe.UserError(f.Message))
	}
	return newFailed(f.Reason, f.Message)
}

// WithCondition returns the run's status with a new Succeeded condition.
func (b *Builder) WithCondition(condition crds.Condition) crds.PipelineRunStatus {
	return b.setCondition(b.Run.Status, condition)
}

func (b *Builder) setCondition(status crds.PipelineRunStatus, condition crds.Condition) crds.PipelineRunStatus {
	status.Conditions = slices.Clone(status.Conditions)
	status.Conditions.Set(condition, b.Now)
	if verified := b.Verification; verified != nil { // set second, because tkn reads only the first condition
		status.Conditions.Set(*verified, b.Now)
	}
	return status
}

// Progress returns the status for the current task states, which is final if all tasks are
// done. It is incomplete if DAG.NeededResults is not empty afterwards.
func (b *Builder) Progress(blocked Blocked) crds.PipelineRunStatus {
	status := b.Run.Status
	if status.FinallyStartTime == nil && b.DAG.FinallyStarted() {
		status.FinallyStartTime = new(metav1.NewTime(b.Now.Truncate(time.Second)))
	}
	status.ChildReferences = b.DAG.AppendReferences(status.ChildReferences)
	status.SkippedTasks = b.skippedTasks()
	n := countTasks(b.DAG)
	if n.incomplete > 0 {
		return b.setCondition(status, b.withReuse(b.runningCondition(n, blocked), nil))
	}
	// Tekton reports a stopped run's reason for every skipped task. The original reasons
	// were needed until now, because they decide which tasks can run.
	for i, skip := range status.SkippedTasks {
		status.SkippedTasks[i].Reason = cmp.Or(b.DAG.StopReason(b.DAG.Task(skip.Name)), skip.Reason)
	}
	results, withheld, f := b.results()
	if len(results) > 0 {
		status.Results = results
	}
	if f != nil {
		return b.complete(status, conditionOf(f), withheld)
	}
	return b.complete(status, b.withReuse(b.finalCondition(n), withheld), withheld)
}

// Interrupted returns the final status of a run that is cancelled or has timed out. It is
// incomplete if DAG.NeededResults is not empty afterwards.
func (b *Builder) Interrupted(f *failure.Failure, children []*dag.Child) crds.PipelineRunStatus {
	status := b.Run.Status
	status.ChildReferences = b.DAG.AppendReferences(status.ChildReferences)
	// Tekton completes the run at the deadline, so it lists no task skipped after that.
	if !slices.ContainsFunc(children, func(c *dag.Child) bool { return c.TimedOut && c.Done() }) {
		status.SkippedTasks = b.skippedTasks()
	}
	var withheld []crds.PipelineRunResult
	if f.Reason == crds.PipelineRunReasonTimedOut {
		status.Results, withheld, _ = b.results() // the timeout is the failure to report
	}
	return b.complete(status, conditionOf(f), withheld)
}

// Failed returns the final status of a run that cannot continue and has the given children.
func (b *Builder) Failed(f *failure.Failure, refs []crds.ChildStatusReference) crds.PipelineRunStatus {
	status := b.Run.Status
	status.ChildReferences = refs
	return b.complete(status, conditionOf(f), nil)
}

// complete sets the final condition and removes the annotations that only a running run needs.
func (b *Builder) complete(status crds.PipelineRunStatus, condition crds.Condition, withheld []crds.PipelineRunResult) crds.PipelineRunStatus {
	status = b.setCondition(status, condition)
	if status.StartTime == nil {
		status.StartTime = pure.StartTime(b.Now, b.Run.CreationTimestamp)
	}
	status.CompletionTime = pure.CompletionTime(b.Now, *status.StartTime)
	status.Annotations = maps.Clone(status.Annotations)
	delete(status.Annotations, runinfo.AnnotationSubstituted)
	delete(status.Annotations, rerun.AnnotationPipeline)
	if len(withheld) > 0 {
		raw, err := json.Marshal(withheld)
		if err != nil {
			panic(err) // strings always encode
		}
		status.Annotations[rerun.AnnotationWithheld] = string(raw)
	}
	maps.DeleteFunc(status.Annotations, func(key, _ string) bool {
		return strings.HasPrefix(key, runinfo.AnnotationRejected) || strings.HasPrefix(key, runinfo.AnnotationMistyped)
	})
	if b.DAG != nil { // sort only at the end, because appending keeps patches small
		status.ChildReferences = b.DAG.SortReferences(status.ChildReferences)
	}
	return status
}

func (b *Builder) skippedTasks() []crds.SkippedTask {
	var all []crds.SkippedTask
	for _, t := range b.DAG.Tasks {
		if t.State == dag.Skipped {
			all = append(all, crds.SkippedTask{Name: t.Name, Reason: t.SkipReason, WhenExpressions: t.EvaluatedWhen})
		}
	}
	return all
}

// results returns the pipeline results, and separately those that a rerun withholds. A result
// is omitted if its task did not succeed. It is a failure if a succeeded task did not emit it.
func (b *Builder) results() (results, withheld []crds.PipelineRunResult, _ *failure.Failure) {
	var missing []string
	vars := b.DAG.Scope.Vars
	for _, declared := range b.DAG.Scope.Spec.Results {
		written, refs := expand.PipelineResult(declared.Value)
		if !b.DAG.LoadResults(refs) {
			continue
		}
		if unresolved := slices.DeleteFunc(slices.Clone(refs), func(r reference.Task) bool { return vars.Known(r.Name) }); len(unresolved) > 0 {
			if slices.ContainsFunc(unresolved, b.shouldExist) {
				missing = append(missing, declared.Name)
			}
			continue
		}
		result := crds.PipelineRunResult{Name: declared.Name, Value: vars.Param(written)}
		name, _ := reference.Whole(written.StringVal)
		if text, isString := vars.Strings[name]; isString { // a string stays a string, even if a CustomRun wrote a JSON array
			result.Value = crds.NewString(variables.Plain(text))
		}
		if b.withholds(declared.Name, refs) {
			withheld = append(withheld, result)
		} else {
			results = append(results, result)
		}
	}
	if len(missing) > 0 {
		return results, withheld, failure.New(crds.PipelineRunReasonCouldntGetPipelineResult,
			"Failed to get PipelineResult from TaskRun Results for PipelineRun %s: invalid pipelineresults %v, the referenced results don't exist", b.Run.Name, missing)
	}
	return results, withheld, nil
}

// shouldExist is false for a result that is missing because its task did not succeed.
func (b *Builder) shouldExist(r reference.Task) bool {
	from := b.DAG.Task(r.Task)
	return from == nil || from.State == dag.Succeeded || !b.DAG.IsResultMissing(r)
}

// withholds reports whether a result names an artifact that reused work contributed to.
func (b *Builder) withholds(result string, refs []reference.Task) bool {
	if len(b.DAG.Rerun.Reused) == 0 || !rerun.IsSubject(result) {
		return false
	}
	affected := b.DAG.AffectedByReuse()
	return slices.ContainsFunc(refs, func(r reference.Task) bool { return affected[b.DAG.Task(r.Task)] })
}
