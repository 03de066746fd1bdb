package registryworkspaces

import (
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/base/notes"
	"millrace/internal/engine/lostfiles"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/engine/taskrun/taskspec"
	"millrace/internal/engine/taskrun/workspace"
	"millrace/internal/engine/timing"
)

// registryFiles describes how a task uses registry workspaces, whose files are stored in an OCI registry between tasks.
type registryFiles struct {
	crds.RegistryWorkspaces

	writable lostfiles.Paths // the paths that the task can change
	missing  string          // a message, set if this task mounts a path in which an earlier task's changes were lost
}

// registryFilesOf returns how the run uses its registry workspaces, if it has any. spec is the resolved task, or nil before resolution.
func registryFilesOf(pl *planner.Planner, spec *crds.TaskSpec) (files registryFiles) {
	files.RegistryWorkspaces, _ = crds.RegistryWorkspacesOf(pl.Run.Annotations, pl.Run.Spec.Workspaces)
	if len(files.Workspaces) == 0 || spec == nil {
		return files
	}
	w, err := workspace.Bind(pl.Run, spec.Workspaces, taskspec.WithContext(pl.Run, taskspec.RunVariables(pl.Run, spec)), pl.Config.Task.Workspaces)
	if err == nil { // otherwise the run gets no pod
		var mounted lostfiles.Paths
		mounted, files.writable = mountedPaths(w, spec)
		files.missing = lostfiles.Missing(files.Lost, mounted)
	}
	return files
}

// commandsRan reports whether the attempt's steps are known to have run.
func commandsRan(o *planner.Observation) bool {
	pod := o.DeletedPod
	if o.OwnsPod() {
		pod = o.Pod
	}
	switch stopped := planner.StoppedAttemptOf(o.Run); {
	case stopped != nil: // the stop has also ended the containers that were waiting
		podShowsCommands := pod != nil && status.AllStepsStarted(pod) && !status.StepsAreBlocked(pod)
		return stopped.CommandsRan || podShowsCommands
	case pod == nil:
		return status.StepsStarted(o.Run.Status.Steps)
	default:
		return (status.PodStarted(pod) || status.StepsStarted(o.Run.Status.Steps)) && !status.StepsAreBlocked(pod)
	}
}

// commandsMayHaveRun reports whether the attempt's steps may have changed their workspaces.
func commandsMayHaveRun(o *planner.Observation) bool {
	if !o.OwnsPod() {
		return o.AttemptStarted() || o.PodMayRunSteps()
	}
	endedByCollector := status.HasFinalPhase(o.Pod) && !status.PodStarted(o.Pod) && !status.NeverStarted(o.Pod)
	return commandsRan(o) || status.MayBeAhead(o.Pod) || endedByCollector
}

// recordFileOutcome records in the final status of an attempt which workspace files were saved or lost. If the pull or
// push failed, it gives the condition a reason that onError: continue does not ignore.
func recordFileOutcome(pl *planner.Planner, out *planner.Outcome) {
	runStatus, condition := out.Status, out.Condition
	files := registryFilesOf(pl, runStatus.TaskSpec)
	if len(files.Workspaces) == 0 || pl.DecodeErr != nil || planner.HoldsFailedAttempt(pl.Run) {
		return
	}
	transfer := unfinishedTransfer(&pl.Observation)
	if stopped := planner.StoppedAttemptOf(pl.Run); stopped != nil {
		transfer = unfinished{Container: stopped.Transfer}
	}
	pod, saved, cause := pl.DeletedPod, false, "its pod is gone"
	if pl.OwnsPod() {
		pod = pl.Pod
	} else if pod != nil && !hasPushed(pod) {
		pod = nil
	}
	if pod != nil {
		pushed, failed := withWorkspaceOutputs(pl.Run, addPullReport(runStatus, pod, files.missing), pod)
		runStatus, saved = pushed, failed == nil
		if !saved {
			cause = failed.Message
		}
	}
	problems, recorded := crds.WorkspaceProblemsOf(runStatus.Annotations)
	problems.Failure = ""
	stopped := condition.Reason == string(crds.TaskRunReasonTimedOut) || condition.Reason == string(crds.TaskRunReasonCancelled)
	interrupted := transfer.Container != "" && stopped
	transferFailed := !saved && (transfer.Error != "" || interrupted)
	if transferFailed {
		condition = status.Failed(transfer.Failed(condition))
	}
	switch {
	case saved && (commandsRan(&pl.Observation) || condition.Status == corev1.ConditionTrue):
		problems.Lost = nil
	case commandsMayHaveRun(&pl.Observation) && !saved && len(files.writable) > 0: // if no case matches, problems.Lost keeps its earlier value
		if !strings.Contains(condition.Message, cause) {
			condition = status.Failed(crds.TaskRunReason(condition.Reason), condition.Message+"; its workspace files were not passed on: "+cause)
		}
		problems.Lost = lostfiles.Lose(lostfiles.Author(pl.Run), condition.Message, files.RegistryWorkspaces, files.writable)
	}
	if transferFailed || crds.IsWorkspaceFailure(condition.Reason) {
		problems.Failure = condition.Message
	}
	runStatus.Annotations = collect.Merged(runStatus.Annotations, nil)
	if recorded || condition.Status != corev1.ConditionTrue { // if a failed run lacked this annotation, its parent would assume that files were lost
		runStatus.Annotations[crds.StatusWorkspaceProblems] = problems.String()
	}
	out.Status, out.Condition = runStatus, condition
}

// transferID identifies a pull or push in a transferLog.
func transferID(pod *corev1.Pod, container string) types.UID {
	return pod.UID + "/" + types.UID(container)
}

// unfinishedTransfer returns the attempt's workspace pull or push if it is running or has failed. It returns the zero
// value if the node is not ready, because the pod's status may then be out of date.
func unfinishedTransfer(o *planner.Observation) unfinished {
	if !o.OwnsPod() || planner.HoldsFailedAttempt(o.Run) {
		return unfinished{}
	}
	transfer := transferOfPod(o.Pod)
	if transfer.Container != "" && o.NodeProblem() != "" {
		return unfinished{}
	}
	return transfer
}

// checkFiles fails a run that mounts lost files, without a retry, which would lack the same files.
func checkFiles(pl *planner.Planner, next *crds.TaskRunStatus) (planner.Plan, bool) {
	if pl.State != planner.Unresolved {
		return planner.Plan{}, false
	}
	if files := registryFilesOf(pl, next.TaskSpec); files.missing != "" && !files.AllowIncomplete {
		return pl.CompleteRun(*next, status.Failed(crds.TaskRunReasonWorkspacePullFailed, files.missing)), true
	}
	return planner.Plan{}, false
}

func withPullReport(pl *planner.Planner, runStatus crds.TaskRunStatus) crds.TaskRunStatus {
	return addPullReport(runStatus, pl.Pod, registryFilesOf(pl, runStatus.TaskSpec).missing)
}

// reportPush records the files that a completed pod has pushed, and fails the attempt if they are lost.
func reportPush(pl *planner.Planner, out *planner.Outcome) {
	pushed, lost := withWorkspaceOutputs(pl.Run, out.Status, pl.Pod)
	out.Status = pushed
	switch c := &out.Condition; {
	case lost == nil:
	case !status.PodFailed(pl.Pod):
		*c = status.Failed(lost.Reason, lost.Message)
	case status.AllStepsTerminated(pl.Pod) && status.PushDone(pl.Pod): // the run failed for another reason; also report the lost files
		c.Message += "; its workspace files were not passed on: " + lost.Message
		if c.Reason == string(crds.TaskRunReasonFailureIgnored) && !status.IsPodBeingStopped(pl.Pod) && !status.WasDisrupted(pl.Pod) {
			c.Reason = string(lost.Reason) // replace FailureIgnored, so that the PipelineRun stops
		}
	}
}

// slowTransfer is how long a pull or push may run before the controller looks for errors in the container's log.
const slowTransfer = 5 * time.Second

// A transferLog notes the error, if any, in the last log that was read. logIsCurrent notes that this reconcile has read it.
type (
	transferLog  struct{ planner.EventCheck }
	logIsCurrent bool
)

// withTransfer polls the log of a slow pull or push, and reports the error that makes it retry.
func withTransfer(pl *planner.Planner, runStatus crds.TaskRunStatus, p planner.Plan) planner.Plan {
	transfer, now := unfinishedTransfer(&pl.Observation), pl.Clock.Now
	if transfer.Container == "" || transfer.Error != "" {
		return p
	}
	if wait := transfer.Since.Add(slowTransfer).Sub(now); wait > 0 {
		p.Requeue = timing.Soonest(p.Requeue, wait)
		return p
	}
	id, log := transferID(pl.Pod, transfer.Container), notes.Get[transferLog](pl.Kept)
	if !log.IsFresh(id, now) {
		return planner.Plan{Why: "moving the files takes long", Actions: []planner.Action{readLog{transfer.Container}}}
	}
	if cause := log.WarningFor(id); cause != "" {
		if status.PodStarted(pl.Pod) {
			runStatus, _ = status.Running(runStatus, pl.Pod)
		}
		p = pl.PatchStatus("a transfer is being retried", pl.WithCondition(runStatus, status.InProgress(transfer.Retrying(cause))))
		p.Requeue = pl.CapDelayIfPodUncached(pl.Clock.UntilTimeout(runStatus))
	}
	p.Requeue = timing.Soonest(p.Requeue, log.UntilNextCheck(now))
	return p
}
