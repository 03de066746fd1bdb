package runstatus

import (
	"fmt"
	"strings"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/formats/runmessage"
)

// Blocked describes create requests that the API server rejected and that will be retried.
type Blocked struct {
	Message    string // appended to the condition's message
	PVCMessage string // replaces the condition's message, and sets its reason to Pending
}

// Cancelled returns the reason and message for a cancelled run.
func (b *Builder) Cancelled() *failure.Failure {
	if b.CancelNote != "" {
		return failure.New(crds.PipelineRunReasonCancelled, "PipelineRun %q was cancelled. %s", b.Run.Name, b.CancelNote)
	}
	return failure.New(crds.PipelineRunReasonCancelled, "PipelineRun %q was cancelled", b.Run.Name)
}

// PipelineTimedOut returns the failure of a run that exceeded timeouts.pipeline.
func (b *Builder) PipelineTimedOut() *failure.Failure {
	return failure.New(crds.PipelineRunReasonTimedOut, "PipelineRun %q failed to finish within %q",
		b.Run.Name, runinfo.TimeoutsOf(b.Run, b.DefaultTimeout).Pipeline)
}

// TasksTimedOut returns the failure of a run that exceeded timeouts.tasks.
func (b *Builder) TasksTimedOut() *failure.Failure {
	return failure.New(crds.PipelineRunReasonTimedOut, "PipelineRun %q failed due to tasks failed to finish within %q",
		b.Run.Name, runinfo.TimeoutsOf(b.Run, b.DefaultTimeout).Tasks)
}

// taskCounts holds the number of pipeline tasks in each state. A matrix counts as one task.
type taskCounts struct {
	succeeded, failed, ignored, cancelled, skipped, skippedByTimeout, invalid, incomplete int
}

func countTasks(d *dag.DAG) taskCounts {
	var n taskCounts
	for _, t := range d.Tasks {
		switch t.State {
		case dag.Succeeded:
			n.succeeded++
		case dag.Failed, dag.TimedOut:
			n.failed++
		case dag.Ignored:
			n.ignored++
		case dag.Cancelled:
			n.cancelled++
		case dag.Invalid:
			n.invalid++
		case dag.Skipped:
			n.skipped++
		default:
			n.incomplete++
		}
		if isTimeoutSkipReason(t.SkipReason) {
			n.skippedByTimeout++
		}
	}
	return n
}

func isTimeoutSkipReason(reason crds.SkippingReason) bool {
	return reason == crds.SkippingReasonPipelineTimedOut || reason == crds.SkippingReasonTasksTimedOut || reason == crds.SkippingReasonFinallyTimedOut
}

func (n taskCounts) completed() int { return n.succeeded + n.failed + n.ignored + n.cancelled }

// Summary describes the progress of the tasks, for logs and traces.
func Summary(d *dag.DAG) string {
	n := countTasks(d)
	return fmt.Sprintf("%d tasks of %d are done, %d were skipped", n.completed()+n.invalid, len(d.Tasks), n.skipped)
}

func (b *Builder) runningCondition(n taskCounts, blocked Blocked) crds.Condition {
	reason := crds.PipelineRunReasonRunning
	switch {
	case blocked.PVCMessage != "":
		return Ongoing(crds.PipelineRunReasonPending, blocked.PVCMessage)
	case b.DAG.TasksTimedOut():
		reason = crds.PipelineRunReasonTimeoutRunningFinally
	case b.Run.IsGracefullyCancelled():
		reason = crds.PipelineRunReasonCancelledRunningFinally
	case b.Run.IsGracefullyStopped():
		reason = crds.PipelineRunReasonStoppedRunningFinally
	case n.cancelled > 0 || n.failed+n.invalid > 0 && dag.AllDone(b.DAG.Finally()):
		reason = crds.PipelineRunReasonStopping
	}
	message := fmt.Sprintf("Tasks Completed: %d (Failed: %d, Cancelled %d), Incomplete: %d, Skipped: %d",
		n.completed(), n.failed, n.cancelled, n.incomplete, n.skipped) + dag.DescribeHolds(b.DAG)
	if blocked.Message != "" {
		message += "; " + blocked.Message
	}
	return Ongoing(reason, message)
}

func (b *Builder) finalCondition(n taskCounts) crds.Condition {
	message := runmessage.TaskCounts{
		Completed: n.completed(), Failed: n.failed + n.ignored, Ignored: n.ignored, Cancelled: n.cancelled, Skipped: n.skipped,
	}.String()
	if n.invalid > 0 {
		message += fmt.Sprintf(", Failed Validation: %d", n.invalid)
	}
	if f := b.firstCreateRejection(dag.Ignored); f != nil {
		message += "; " + f.Message
	}
	switch rejected := b.firstCreateRejection(dag.Failed); {
	case rejected != nil:
		return ConditionForFailure(rejected)
	case n.invalid > 0:
		return FailedCondition(crds.PipelineRunReasonFailedValidation, message+b.describeInvalidTasks())
	case b.DAG.TasksTimedOut():
		return ConditionForFailure(b.TasksTimedOut())
	case n.failed > 0 || n.skippedByTimeout > 0 || b.DAG.FailedFirst != "":
		return FailedCondition(crds.PipelineRunReasonFailed, message+b.describeDeletedChildren()+b.describeFinallyTimeout())
	case runinfo.IsEndingGracefully(b.Run):
		return ConditionForFailure(b.Cancelled())
	case n.cancelled > 0 || dag.HasUnstartedCombinations(b.DAG):
		return FailedCondition(crds.PipelineRunReasonCancelled, message)
	case n.skipped > 0:
		return succeededCondition(crds.PipelineRunReasonCompleted, message)
	default:
		return succeededCondition(crds.PipelineRunReasonSuccessful, message)
	}
}

func (b *Builder) firstCreateRejection(s dag.State) *failure.Failure {
	for _, t := range b.DAG.Tasks {
		if t.Rejection != nil && t.State == s {
			return t.Rejection
		}
	}
	return nil
}

func (b *Builder) describeInvalidTasks() string {
	var out strings.Builder
	for _, t := range b.DAG.Tasks {
		if t.State == dag.Invalid && out.Len() < 500 {
			out.WriteString("; " + t.Problem)
		}
	}
	return " (" + strings.TrimPrefix(out.String(), "; ") + ")"
}

func (b *Builder) describeFinallyTimeout() string {
	if !b.DAG.FinallyTimedOut() {
		return ""
	}
	return runmessage.FinallyTimedOut.Format(runinfo.TimeoutsOf(b.Run, b.DefaultTimeout).Finally)
}

func (b *Builder) describeDeletedChildren() string {
	var out strings.Builder
	for _, t := range b.DAG.Tasks {
		for _, r := range t.Runs {
			if b.DAG.IsMissing(r) && t.State.Unsuccessful() && out.Len() < 500 {
				fate := "was deleted before the PipelineRun completed"
				if runinfo.IsUntraced(b.Run, r.Name) {
					fate = "is missing, and nothing shows whether it ran, so it was not created again"
				}
				fmt.Fprintf(&out, "; %s %q %s", r.Kind, r.Name, fate)
			}
		}
	}
	return out.String()
}
