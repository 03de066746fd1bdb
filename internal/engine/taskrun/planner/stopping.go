package planner

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/base/kubetext"
	"millrace/internal/engine/controls"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/runmessage"
)

// A timer says nothing about a pod, because the kubelet's report can be late by any amount. So when a timer expires, the planner
// stops the pod, and the kubelet's last report decides. If the steps had ended by themselves and in time, their outcome counts.

// reportWait limits the wait for that report. It is longer than the 350 s after which Kubernetes evicts the pods of a silent node by default.
const reportWait = 10 * time.Minute

// A StoppedAttempt is the failure with which an attempt ends, unless its pod's last report says otherwise. It is saved in the
// status annotation crds.StatusStoppedAttempt, because the status of a stopped pod no longer shows why it was stopped.
type StoppedAttempt struct {
	Pod     string             `json:"pod"`
	Reason  crds.TaskRunReason `json:"reason"`
	Message string             `json:"message"`
	Cause   controls.Cause     `json:"cause"`
	Until   metav1.Time        `json:"until"`

	// Signalled is set if the steps had ended after a signal, and only the report of an eviction was missing.
	Signalled bool `json:"signalled,omitempty"`
	// NeedsReport is set if a feature needs the report, even though it may not change the outcome.
	NeedsReport bool `json:"needsReport,omitempty"`

	CommandsRan bool   `json:"commandsRan,omitempty"`
	Transfer    string `json:"transfer,omitempty"` // the workspace pull or push that was unfinished when the attempt failed

	// Results and Artifacts move to the status only when the attempt ends, because clients take them as a sign of completion.
	Results   []crds.TaskRunResult `json:"results,omitempty"`
	Artifacts *crds.Artifacts      `json:"artifacts,omitempty"`
}

// StoppedAttemptOf returns the run's current attempt if it waits for its stopped pod, and otherwise nil.
func StoppedAttemptOf(run *crds.TaskRun) *StoppedAttempt {
	var stopped StoppedAttempt
	text, ok := run.Status.Annotations[crds.StatusStoppedAttempt]
	if !ok || json.Unmarshal([]byte(text), &stopped) != nil || stopped.Pod != layout.PodName(run) {
		return nil
	}
	return &stopped
}

func (a StoppedAttempt) String() string {
	raw, err := json.Marshal(a)
	if err != nil {
		panic(err) // encoding strings, numbers and a time as JSON cannot fail
	}
	return string(raw)
}

// StopAndAwaitReport records an attempt's failure and stops its pod. The pod is not deleted, because its status will hold the report.
func (pl *Planner) StopAndAwaitReport(out Outcome, stopped StoppedAttempt) Plan {
	runStatus := out.Status
	wait := reportWait
	if pl.mayRetry() { // a retry could not start before the report anyway
		wait = maxStopWait
	}
	stopped.Pod, stopped.Until = pl.Pod.Name, metav1.NewTime(pl.Clock.Now.Add(wait))
	stopped.Reason, stopped.Message, stopped.Cause = crds.TaskRunReason(out.Condition.Reason), out.Condition.Message, pl.CauseOf(out.Condition)
	stopped.Results, stopped.Artifacts, runStatus.Results, runStatus.Artifacts = runStatus.Results, runStatus.Artifacts, nil, nil
	runStatus.Annotations = collect.Merged(runStatus.Annotations, map[string]string{crds.StatusStoppedAttempt: stopped.String()})
	p := pl.awaitReport(runStatus, &stopped)
	// A kubelet that waits for a volume sees the stop only after two minutes, but a deletion at once. It reports the pod's end in both cases.
	if kubetext.IsMountWarning(pl.Events.WarningFor(pl.Pod.UID)) && !status.PodStarted(pl.Pod) && status.NeedsStop(pl.Pod) {
		p.Actions[len(p.Actions)-1] = DeleteIfUnchanged(pl.Pod)
	}
	return p
}

func (pl *Planner) awaitReport(runStatus crds.TaskRunStatus, stopped *StoppedAttempt) Plan {
	failure, _, _ := strings.Cut(stopped.Message, "\n")
	message := runmessage.AboutNode.Format(pl.Pod.Spec.NodeName, "has yet to report how the stopped pod ended: "+failure)
	if status.HasContainer(pl.Pod, layout.PushContainer) {
		message = runmessage.SavingFiles.Format(stopped.Message)
	}
	waiting := pl.withNodeProblem(status.InProgress(crds.TaskRunReasonRunning, message))
	p := pl.PatchStatus("the attempt ends with its pod's last report: "+string(stopped.Reason), pl.WithCondition(runStatus, waiting))
	if status.NeedsStop(pl.Pod) {
		p.Actions = append(p.Actions, StopPod{Name: pl.Pod.Name, UID: pl.Pod.UID})
	}
	p.Requeue = pl.CapDelayIfPodUncached(stopped.Until.Sub(pl.Clock.Now))
	return p
}

// confirmPodStatus returns a plan unless the pod's status is known to be current. Call it before a timer ends an attempt.
func (pl *Planner) confirmPodStatus(out Outcome) (Plan, bool) {
	switch {
	case status.MayBeAhead(pl.Pod) && !pl.clusterGaveUp():
		return pl.StopAndAwaitReport(out, StoppedAttempt{}), true
	case !status.IsComplete(pl.Pod) && !pl.PodFromServer:
		return Plan{Why: "the steps cannot be running, according to the cache", FindPod: true}, true
	default:
		return Plan{}, false
	}
}

func (pl *Planner) mayRetry() bool { return pl.Run.IsRetriable() && !pl.Run.IsCancelled() }

// clusterGaveUp reports whether the pod was evicted from a node that does not answer, and only the verdict waits for that node.
func (pl *Planner) clusterGaveUp() bool {
	return pl.NodeProblem() != "" && pl.Pod.DeletionTimestamp != nil && !pl.mayRetry()
}

// isCausedByTimer reports whether a timer has caused the failure, so that the pod's last report can overrule it.
func (pl *Planner) isCausedByTimer(reason crds.TaskRunReason) bool {
	if pl.Run.IsCancelled() {
		return crds.CancelledByTimeout(pl.Run.Spec.StatusMessage)
	}
	switch reason {
	case crds.TaskRunReasonTimedOut, crds.TaskRunReasonImagePullFailed, crds.TaskRunReasonPodCreationFailed, crds.TaskRunReasonCreateContainerConfigError:
		return true
	default:
		return false
	}
}

// endStoppedAttempt waits for the last report of the pod that StopAndAwaitReport stopped, and then ends the attempt.
func (pl *Planner) endStoppedAttempt() Plan {
	stopped := StoppedAttemptOf(pl.Run)
	if !pl.OwnsPod() {
		removed := pl.DeletedPod == nil || !status.NeverStarted(pl.DeletedPod) // otherwise the controller may have deleted it
		stopped.Cause.Evicted = stopped.Cause.Evicted || stopped.Reason == crds.TaskRunReasonTimedOut && removed
		return pl.failStoppedAttempt(pl.Run.Status, stopped)
	}
	if !status.EndIsReported(pl.Pod) || stopped.Signalled && !status.HasFinalPhase(pl.Pod) {
		return pl.endWithoutReport(stopped)
	}
	if stopped.Signalled && !pl.isCancelledByUser() {
		pl.Pod = pl.Pod.DeepCopy()
		if pl.Pod.Status.Reason == status.ReasonDeadlineExceeded { // the stop came after the steps
			pl.Pod.Status.Reason, pl.Pod.Status.Message = "", ""
		}
		return pl.ReportCompleted(pl.StatusForPod())
	}
	before, runStatus := status.BeforeStop(pl.Pod), pl.StatusForPod()
	if pl.isCausedByTimer(stopped.Reason) && pl.completedInTime(before) {
		pl.Pod = before
		return pl.ReportCompleted(pl.StatusForPod())
	}
	if pl.isCausedByTimer(stopped.Reason) && status.PodStarted(before) { // more steps may have finished than the status showed
		runStatus, _ = status.WithResults(runStatus, before, nil)
		stopped.Results, stopped.Artifacts, runStatus.Sidecars = runStatus.Results, runStatus.Artifacts, pl.Run.Status.Sidecars
	}
	stopped.Cause.Evicted = stopped.Cause.Evicted || stopped.Reason == crds.TaskRunReasonTimedOut && status.WasDisrupted(pl.Pod)
	return pl.failStoppedAttempt(runStatus, stopped)
}

// endWithoutReport waits as long as the report may come and can change anything. It then fails the attempt, and says what is unknown.
func (pl *Planner) endWithoutReport(stopped *StoppedAttempt) Plan {
	open := pl.isCausedByTimer(stopped.Reason) || stopped.Signalled && !pl.isCancelledByUser()
	needed := (stopped.NeedsReport || status.HasContainer(pl.Pod, layout.PushContainer)) && pl.NodeProblem() == ""
	reportMayCome := pl.Clock.Now.Before(stopped.Until.Time) && !pl.clusterGaveUp()
	if (open || needed) && reportMayCome {
		return pl.awaitReport(pl.Run.Status, stopped)
	}
	if !pl.PodFromServer {
		return Plan{Why: "the node has not reported the pod's end, according to the cache", FindPod: true}
	}
	if open {
		stopped.Message += pl.unreportedSuffix()
	}
	if open && pl.mayRetry() {
		return pl.CompleteRun(pl.Run.Status, status.Failed(stopped.Reason, stopped.Message+"; not retried, because they may still be running"))
	}
	stopped.Cause.Evicted = stopped.Cause.Evicted || pl.NodeProblem() != "" || status.WasDisrupted(pl.Pod)
	return pl.failStoppedAttempt(pl.Run.Status, stopped)
}

func (pl *Planner) unreportedSuffix() string {
	return fmt.Sprintf("; node %q has not reported how the steps ended, so they may have finished", pl.Pod.Spec.NodeName)
}

func (pl *Planner) failStoppedAttempt(runStatus crds.TaskRunStatus, stopped *StoppedAttempt) Plan {
	pl.Cause = &stopped.Cause
	reason, message := stopped.Reason, stopped.Message
	if pl.Run.IsCancelled() && reason != crds.TaskRunReasonCancelled {
		_, cancelled := pl.StopReason()
		reason, message = crds.TaskRunReasonCancelled, cancelled+"\nPrevious status: ["+string(reason)+"] "+message
	}
	var stop Action
	if pl.OwnsPod() && status.NeedsStop(pl.Pod) {
		stop = StopPod{Name: pl.Pod.Name, UID: pl.Pod.UID}
	}
	runStatus.Results, runStatus.Artifacts = stopped.Results, stopped.Artifacts
	var p Plan
	if reason == crds.TaskRunReasonCancelled || pl.PodHasOtherOwner() { // see StopAttempt
		p = pl.CompleteRun(runStatus, status.Failed(reason, message))
	} else {
		p = pl.CompleteAttempt(runStatus, status.Failed(reason, message), stop)
	}
	// Delete the pod last, because its status holds the report. Keep it if that report is still to come.
	mustDelete := pl.OwnsPod() && pl.Pod.DeletionTimestamp == nil && !pl.Config.KeepsPod(reason)
	if mustDelete && (status.EndIsReported(pl.Pod) || pl.isCancelledByUser()) {
		p.Actions = append(p.Actions, DeletePod{Name: pl.Pod.Name, UID: pl.Pod.UID})
	}
	return p
}

// completedInTime reports whether the pod's steps have ended before the attempt's own deadline, and the stop has cost no workspace files.
// A PipelineRun compares the steps' times with its deadlines itself.
func (pl *Planner) completedInTime(pod *corev1.Pod) bool {
	push := status.ContainerStatus(pod, layout.PushContainer).State.Terminated
	return status.IsComplete(pod) && !pl.Clock.TimedOut(pod) && !crds.StepFailed(push)
}

func (pl *Planner) isCancelledByUser() bool {
	return pl.Run.IsCancelled() && !crds.CancelledByTimeout(pl.Run.Spec.StatusMessage)
}
