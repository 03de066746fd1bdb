package plan

import (
	"cmp"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/base/pure"
	"millrace/reconcile/internal/registryworkspaces"
	"millrace/reconcile/internal/registryworkspaces/transfer"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/status"
	"millrace/reconcile/taskrun/internal/taskspec"
	"millrace/reconcile/taskrun/internal/workspace"
)

// registryFiles describes how a task uses registry workspaces, whose files are stored in an OCI registry between tasks.
type registryFiles struct {
	crds.RegistryWorkspaces

	writable registryworkspaces.Paths // the paths that the task can change
	missing  string                   // a message, set if this task mounts a path in which an earlier task's changes were lost
}

// registryFilesOf returns how the run uses its registry workspaces, if it has any. spec is the resolved task, or nil before resolution.
func registryFilesOf(pl planner, spec *crds.TaskSpec) (files registryFiles) {
	files.RegistryWorkspaces, _ = crds.RegistryWorkspacesOf(pl.Run.Annotations, pl.Run.Spec.Workspaces)
	if len(files.Workspaces) == 0 || spec == nil {
		return files
	}
	w, err := workspace.Bind(pl.Run, spec.Workspaces, taskspec.WithContext(pl.Run, taskspec.RunVariables(pl.Run, spec)), pl.config.Task.Workspaces)
	if err == nil { // otherwise the run gets no pod
		var mounted registryworkspaces.Paths
		mounted, files.writable = w.RegistryPaths(spec)
		files.missing = registryworkspaces.Missing(files.Lost, mounted)
	}
	return files
}

func withPullReport(pl planner, runStatus crds.TaskRunStatus, pod *corev1.Pod) crds.TaskRunStatus {
	return transfer.WithPullReport(runStatus, pod, registryFilesOf(pl, runStatus.TaskSpec).missing)
}

// commandsMayHaveRun reports whether the attempt's steps may have changed their workspaces.
func commandsMayHaveRun(o *Observation) bool {
	if !o.OwnsPod() {
		return o.attemptStarted() || o.podMayRunSteps()
	}
	return o.nodeProblem() != "" || (status.PodStarted(o.Pod) || o.attemptStarted()) && !status.StepsAreBlocked(o.Pod)
}

// stoppedAttemptOf returns the failed attempt whose stopped pod is still pushing its workspace files, or nil.
func stoppedAttemptOf(run *crds.TaskRun) *transfer.StoppedAttempt {
	text, ok := run.Status.Annotations[crds.StatusWorkspaceSaving]
	if !ok {
		return nil
	}
	return transfer.ParseStoppedAttempt(text, layout.PodName(run))
}

// saveFilesFirst delays the end of a failed attempt until its pod has pushed the workspace files. It records the failure and stops the pod,
// which pushes during its termination grace period. The pod is not deleted, because its status reports whether the push succeeded.
func saveFilesFirst(pl planner, runStatus crds.TaskRunStatus, failed crds.Condition) (_ Plan, ok bool) {
	if !transfer.MaySaveFiles(pl.Pod) || pl.nodeProblem() != "" || len(registryFilesOf(pl, runStatus.TaskSpec).writable) == 0 {
		return Plan{}, false
	}
	ran := commandsMayHaveRun(&pl.Observation)
	switch {
	case !ran && !pl.PodFromServer:
		return Plan{Why: "the steps have changed no files, according to the cache", FindPod: true}, true
	case !ran && !transfer.PushStarted(pl.Pod): // nothing to save; a push that has started must finish, because a sidecar may have written files
		return Plan{}, false
	}
	stopped := transfer.StoppedAttempt{
		Pod: pl.Pod.Name, Reason: crds.TaskRunReason(failed.Reason), Message: failed.Message, Cause: retryPolicyOf(&pl.Observation).cause(failed),
		CommandsRan: ran, Transfer: unfinishedTransfer(&pl.Observation).Container, Until: metav1.NewTime(pl.clock.now.Add(transfer.SaveWait)),
		Results: runStatus.Results, Artifacts: runStatus.Artifacts,
	}
	runStatus.Results, runStatus.Artifacts = nil, nil
	runStatus.Annotations = pure.Merged(runStatus.Annotations, map[string]string{crds.StatusWorkspaceSaving: stopped.String()})
	saving := status.InProgress(crds.TaskRunReasonRunning, "saving the workspace files of the stopped attempt: "+failed.Message)
	p := pl.patchStatus("the attempt ends once it has saved its files: "+failed.Reason, pl.withCondition(runStatus, saving))
	if status.NeedsStop(pl.Pod) {
		p.Actions = append(p.Actions, StopPod{pl.Pod.Name, pl.Pod.UID})
	}
	p.Requeue = pl.capDelayIfPodUncached(transfer.SaveWait)
	return p, true
}

// awaitSavedFiles ends the attempt that saveFilesFirst stopped, once the workspace push has ended or transfer.SaveWait has passed.
func awaitSavedFiles(pl planner) Plan {
	stopped, owned := stoppedAttemptOf(pl.Run), pl.OwnsPod()
	var stop Action
	if owned && status.NeedsStop(pl.Pod) {
		stop = StopPod{pl.Pod.Name, pl.Pod.UID}
	}
	if wait := stopped.Until.Sub(pl.clock.now); wait > 0 && owned && transfer.MayReportPush(pl.Pod) && pl.nodeProblem() == "" {
		p := Plan{Why: "the stopped pod saves its files", Requeue: pl.capDelayIfPodUncached(wait)}
		if stop != nil {
			p.Actions = []Action{stop}
		}
		return p
	}
	if owned && transfer.MayReportPush(pl.Pod) && !pl.PodFromServer {
		return Plan{Why: "the push has not ended in time, according to the cache", FindPod: true}
	}
	reason, message := stopped.Reason, stopped.Message
	if pl.Run.IsCancelled() && reason != crds.TaskRunReasonCancelled {
		reason, message = crds.TaskRunReasonCancelled, cancelMessage(pl.Run)+"\nPrevious status: ["+string(reason)+"] "+message
	}
	if reason == crds.TaskRunReasonTimedOut && stopped.Transfer == transfer.PushContainer && owned && status.HasPushed(pl.Pod) &&
		!status.PodFailed(pl.Pod) && !pl.clock.timedOut(pl.Pod) {
		return pl.reportCompleted(pl.Run.Status) // only the push exceeded the timeout, so the run succeeds, as it would with a PVC
	}
	runStatus := pl.Run.Status
	runStatus.Results, runStatus.Artifacts = stopped.Results, stopped.Artifacts
	var p Plan
	if reason == crds.TaskRunReasonCancelled || podOwnership(pl.Pod, pl.Run) == ownedByOther { // see stopAttempt
		p = pl.completeRun(runStatus, status.Failed(reason, message))
	} else {
		p = pl.completeAttempt(runStatus, status.Failed(reason, message), stop)
	}
	if owned && pl.Pod.DeletionTimestamp == nil && !pl.config.keepsPod(reason) { // delete the pod last, because its status holds the result of the push
		p.Actions = append(p.Actions, DeletePod{Name: pl.Pod.Name, UID: pl.Pod.UID})
	}
	return p
}

// withFileOutcome records in the final status of an attempt which workspace files were saved or lost. If the pull or
// push failed, it gives the condition a reason that onError: continue does not ignore.
func withFileOutcome(pl planner, runStatus crds.TaskRunStatus, condition crds.Condition) (crds.TaskRunStatus, crds.Condition) {
	files := registryFilesOf(pl, runStatus.TaskSpec)
	if len(files.Workspaces) == 0 || pl.DecodeErr != nil || holdsFailedAttempt(pl.Run) {
		return runStatus, condition
	}
	ran, unfinished := commandsMayHaveRun(&pl.Observation), unfinishedTransfer(&pl.Observation)
	if stopped := stoppedAttemptOf(pl.Run); stopped != nil {
		ran, unfinished = stopped.CommandsRan, transfer.Unfinished{Container: stopped.Transfer}
	}
	pod, saved, cause := pl.PushedPod, false, "its pod is gone"
	if pl.OwnsPod() {
		pod = pl.Pod
	}
	if pod != nil {
		pushed, failed := status.WithWorkspaceOutputs(pl.Run, withPullReport(pl, runStatus, pod), pod)
		if runStatus, saved = pushed, failed == nil; !saved {
			cause = failed.Message
		}
	}
	problems, recorded := crds.WorkspaceProblemsOf(runStatus.Annotations)
	problems.Failure = ""
	stopped := condition.Reason == string(crds.TaskRunReasonTimedOut) || condition.Reason == string(crds.TaskRunReasonCancelled)
	transferFailed := !saved && (unfinished.Error != "" || unfinished.Container != "" && stopped)
	if transferFailed {
		condition = status.Failed(unfinished.Failed(condition))
	}
	switch {
	case saved && (ran || condition.Status == corev1.ConditionTrue):
		problems.Lost = nil
	case ran && !saved && len(files.writable) > 0: // this attempt's changes are lost; if no case matches, problems.Lost keeps its earlier value
		if !strings.Contains(condition.Message, cause) {
			condition = status.Failed(crds.TaskRunReason(condition.Reason), condition.Message+"; its workspace files were not passed on: "+cause)
		}
		problems.Lost = registryworkspaces.Lose(registryworkspaces.Author(pl.Run), condition.Message, files.RegistryWorkspaces, files.writable)
	}
	if transferFailed || crds.IsWorkspaceFailure(condition.Reason) {
		problems.Failure = condition.Message
	}
	runStatus.Annotations = pure.Merged(runStatus.Annotations, nil)
	delete(runStatus.Annotations, crds.StatusWorkspaceSaving)
	if recorded || condition.Status != corev1.ConditionTrue { // if a failed run lacked this annotation, its parent would assume that files were lost
		runStatus.Annotations[crds.StatusWorkspaceProblems] = problems.String()
	}
	return runStatus, condition
}

// slowTransfer is how long a workspace pull or push may run before the controller looks for errors in the container's log.
const slowTransfer = 5 * time.Second

// TransferID identifies a pull or push in Observation.TransferLog.
func TransferID(pod *corev1.Pod, container string) types.UID {
	return pod.UID + "/" + types.UID(container)
}

// unfinishedTransfer returns the attempt's workspace pull or push if it is running or has failed. It returns the zero
// value if the node is not ready, because the pod's status may then be out of date.
func unfinishedTransfer(o *Observation) transfer.Unfinished {
	if !o.OwnsPod() || holdsFailedAttempt(o.Run) {
		return transfer.Unfinished{}
	}
	unfinished := status.UnfinishedTransfer(o.Pod)
	if unfinished.Container != "" && o.nodeProblem() != "" {
		return transfer.Unfinished{}
	}
	return unfinished
}

// checkTransfer returns a condition if the attempt's workspace pull or push is retrying after an error. nextRead is the delay until
// the controller must read the pull or push container's log. A negative value means now, and 0 means that neither container is running.
func checkTransfer(o *Observation, now time.Time) (retried *crds.Condition, nextRead time.Duration) {
	unfinished := unfinishedTransfer(o)
	if unfinished.Container == "" || unfinished.Error != "" {
		return nil, 0
	}
	id := TransferID(o.Pod, unfinished.Container)
	if wait := unfinished.Since.Add(slowTransfer).Sub(now); wait > 0 {
		return nil, wait
	}
	if !o.TransferLog.isFresh(id, now) {
		return nil, -1
	}
	if cause := o.TransferLog.WarningFor(id); cause != "" {
		retried = new(status.InProgress(unfinished.Retrying(cause)))
	}
	return retried, o.TransferLog.untilNextCheck(now)
}

// describeInterruptedTransfer returns the text to append to the message of an attempt that ends during a pull or push.
func describeInterruptedTransfer(o *Observation, unfinished transfer.Unfinished) string {
	return unfinished.Interrupted(cmp.Or(unfinished.Error, o.TransferLog.WarningFor(TransferID(o.Pod, unfinished.Container))))
}
