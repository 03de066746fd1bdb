package dag

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/api/graph"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/pipelinerun/runinfo"
)

// A Child summarizes a TaskRun, CustomRun or nested PipelineRun.
type Child struct {
	Kind         string
	Name         string
	UID          types.UID              // empty if the child was just created
	Version      string                 // metadata.resourceVersion
	PipelineTask string                 // value of the label tekton.dev/pipelineTask
	Status       corev1.ConditionStatus // status of the Succeeded condition
	Reason       string                 // reason of the Succeeded condition
	Cancelled    bool                   // spec.status requests cancellation
	TimedOut     bool                   // the child was cancelled because its PipelineRun timed out
	Deleting     bool                   // the child has a deletionTimestamp

	SpecStatus crds.PipelineRunSpecStatus // set only for a nested PipelineRun
}

// A ChildID identifies a child within its namespace.
type ChildID struct{ Kind, Name string }

// ID returns the child's kind and name.
func (c *Child) ID() ChildID { return ChildID{c.Kind, c.Name} }

// Done reports whether the child has completed.
func (c *Child) Done() bool {
	return c.Status == corev1.ConditionTrue || c.Status == corev1.ConditionFalse
}

// MayBelongTo reports whether the child's pipelineTask label equals task or is missing. The child's
// name alone is ambiguous: combination 0 of task "a" and task "a-0" get the same name.
func (c *Child) MayBelongTo(task string) bool { return c.PipelineTask == "" || c.PipelineTask == task }

// ReasonCustomRunCancelled is the conventional reason of a CustomRun that has stopped after a cancellation.
const ReasonCustomRunCancelled = "CustomRunCancelled"

// WasCancelled reports whether the child ended because it was cancelled.
func (c *Child) WasCancelled() bool {
	switch c.Reason {
	case string(crds.TaskRunReasonCancelled), ReasonCustomRunCancelled:
		return true
	case string(crds.PipelineRunReasonCancelled):
		return c.Kind == crds.KindPipelineRun
	default:
		return false
	}
}

// CompareNames orders names by length and then alphabetically, so that "a-2" precedes "a-10".
func CompareNames(a, b string) int {
	return cmp.Or(cmp.Compare(len(a), len(b)), strings.Compare(a, b))
}

// A State is the progress of a pipeline task.
type State int

// The states of a task. A matrix takes the highest state among its completed children.
const (
	Waiting   State = iota // the task's dependencies are not done
	Ready                  // the task's children can be created
	Running                // a child has not completed
	Succeeded              // all children succeeded
	Failed                 // a child failed or was deleted
	Ignored                // the task failed, but has onError: continue
	Cancelled              // a child was cancelled
	TimedOut               // one of the run's timeouts cancelled a child, or expired before the child's steps finished
	Skipped                // the task will not run
	Invalid                // the task refers to a result that was not emitted
)

// Done reports whether the task has finished or will never run.
func (s State) Done() bool { return s >= Succeeded }

// Finished reports whether the task ran and has completed.
func (s State) Finished() bool { return s >= Succeeded && s <= TimedOut }

// Unsuccessful reports whether the task ran and did not succeed.
func (s State) Unsuccessful() bool { return s >= Failed && s <= TimedOut }

// A Task is a pipeline task and its progress.
type Task struct {
	*graph.Node

	State         State
	Runs          []Run                // the task's child runs, in creation order
	Recorded      bool                 // Runs lists all of the task's children so far and can be written to status.childReferences
	SkipReason    crds.SkippingReason  // why the task is Skipped, or why some of its combinations will not start
	EvaluatedWhen crds.WhenExpressions // the when expressions, with variables replaced
	Problem       string               // why the task is Invalid
	Rejection     *failure.Failure     // why the children cannot be created
	Hold          Hold                 // set by Start

	earlierRuns     []Run // see DAG.Supply
	resultsLoaded   bool  // the task's results are in Scope.Vars
	continueOnError bool  // onError is continue after substitution
	failingFast     bool  // the run fails fast, so cancelled combinations must not hide a failed one
	keepsNumbers    bool  // see KeepNumbers
	size            int   // the number of combinations of a limited matrix, or 0; see limitedmatrix.go
	unstoredSize    int   // set by recordWithoutStarting
	continued       bool  // limitedMatrix.start has handled the task in this plan

	missed runinfo.Expired // the timeouts that expired before the steps of a completed child finished
}

// A Run pairs an entry of status.childReferences with the child run that it names.
type Run struct {
	*crds.ChildStatusReference

	Child           *Child // nil if the child was deleted or is about to be created
	alreadyInStatus bool   // the reference needs no write: it is already in the status, or names a child of an earlier run
}

// IsJustCreated reports whether the child is known only from the request that created it, so that its UID is unknown.
func (r Run) IsJustCreated() bool { return r.Child != nil && r.Child.UID == "" }

// Kind returns TaskRun, CustomRun or, for a nested pipeline, PipelineRun.
func (t *Task) Kind() string {
	switch {
	case runinfo.RunsPipeline(t.PipelineTask):
		return crds.KindPipelineRun
	case runinfo.IsCustomTask(t.PipelineTask):
		return crds.KindCustomRun
	default:
		return crds.KindTaskRun
	}
}

// IgnoresFailure reports whether the run continues if the task fails. It cannot after a failed pull or push, because the
// task or later ones would miss files.
func (t *Task) IgnoresFailure() bool {
	return (t.OnError == crds.PipelineTaskContinue || t.continueOnError) && !slices.ContainsFunc(t.Runs, func(r Run) bool {
		return r.Child != nil && crds.IsWorkspaceFailure(r.Child.Reason)
	})
}

// Reject records that the task's children cannot be created, and returns f. Only the task fails, so
// running tasks complete and finally runs, as they would in Tekton.
func (t *Task) Reject(f *failure.Failure) *failure.Failure {
	t.Rejection = f
	return f
}

// Missed records the timeouts that had expired when the steps of a child finished. If one applies to the task, the
// task ends as if the controller had cancelled the child on time. Call it before Evaluate.
func (t *Task) Missed(expired runinfo.Expired) {
	t.missed.Pipeline = t.missed.Pipeline || expired.Pipeline
	t.missed.Tasks = t.missed.Tasks || expired.Tasks && !t.Final
	t.missed.Finally = t.missed.Finally || expired.Finally && t.Final
	if t.finishedLate() && t.State.Finished() {
		t.State = TimedOut
	}
}

func (t *Task) finishedLate() bool { return t.missed != runinfo.Expired{} }

func (t *Task) stateFromRuns() State {
	worst := Succeeded
	if t.finishedLate() {
		worst = TimedOut
	} else if t.Rejection != nil {
		worst = t.failedState()
	}
	for _, r := range t.Runs {
		switch state := t.stateFromChild(r.Child); {
		case state == Running:
			return Running
		case state > worst:
			worst = state
		}
	}
	if worst == Cancelled && t.failingFast && t.hasFailedCombination() {
		return Failed
	}
	return worst
}

// hasFailedCombination reports whether a child failed by itself or could not be created, and the run does not ignore that.
func (t *Task) hasFailedCombination() bool {
	return t.firstFailedRun() >= 0 || t.Rejection != nil && !t.IgnoresFailure()
}

func (t *Task) stateFromChild(c *Child) State {
	switch {
	case c == nil: // the child was deleted, so count it as failed
		return t.failedState()
	case !c.Done():
		return Running
	case c.Status == corev1.ConditionTrue:
		return Succeeded
	case c.WasCancelled() && c.TimedOut:
		return TimedOut
	case c.WasCancelled():
		return Cancelled
	default:
		return t.failedState()
	}
}

func (t *Task) failedState() State {
	if t.IgnoresFailure() {
		return Ignored
	}
	return Failed
}

// cutShortBy reports whether a timeout cancelled a child of the task, or kept one from starting. The argument identifies
// the timeout by its skip reason, such as SkippingReasonTasksTimedOut.
func (t *Task) cutShortBy(timeout crds.SkippingReason) bool {
	return t.SkipReason == timeout || slices.ContainsFunc(t.Runs, func(r Run) bool {
		if r.Child == nil {
			return false
		}
		endedByItself := r.Child.Done() && !r.Child.WasCancelled()
		return r.Child.TimedOut && !endedByItself
	})
}

// stopsRun reports whether the task has failed in a way that lets only finally tasks start.
func (t *Task) stopsRun() bool {
	failsRun := t.State.Unsuccessful() && !t.IgnoresFailure() || t.State == Invalid
	return failsRun && !t.Final
}

func (t *Task) skip(reason crds.SkippingReason) {
	t.State, t.SkipReason = Skipped, reason
	switch {
	case t.Final && reason != crds.SkippingReasonWhen:
		t.EvaluatedWhen = nil
	case t.EvaluatedWhen == nil:
		t.EvaluatedWhen = t.When
	}
}

// childReason returns the reason of the first child that did not succeed, or else of the first child.
func (t *Task) childReason() string {
	if t.finishedLate() {
		return cancelledReason(t.Kind())
	}
	i := slices.IndexFunc(t.Runs, func(r Run) bool { return t.stateFromChild(r.Child) != Succeeded })
	if t.failingFast {
		i = max(i, t.firstFailedRun())
	}
	if c := t.Runs[max(i, 0)].Child; c != nil {
		return c.Reason
	}
	return string(crds.TaskRunReasonFailed)
}

func cancelledReason(kind string) string {
	switch kind {
	case crds.KindCustomRun:
		return ReasonCustomRunCancelled
	case crds.KindPipelineRun:
		return string(crds.PipelineRunReasonCancelled)
	default:
		return string(crds.TaskRunReasonCancelled)
	}
}

func (t *Task) childReference(kind, name string) *crds.ChildStatusReference {
	version := crds.APIVersion
	if kind == crds.KindCustomRun {
		version = crds.APIVersionCustomRuns
	}
	return &crds.ChildStatusReference{APIVersion: version, Kind: kind, Name: name, PipelineTaskName: t.Name}
}
