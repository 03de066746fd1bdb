package plan

import (
	"encoding/json"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/base/pure"
	"millrace/reconcile/controls"
	"millrace/reconcile/internal/workspacefiles"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/status"
	"millrace/reconcile/taskrun/internal/taskspec"
	"millrace/reconcile/taskrun/internal/workspace"
)

// registryFiles describes how a task uses the workspaces that pass through a registry.
type registryFiles struct {
	crds.RegistryWorkspaces

	writable map[string][]string // the paths that the task can change, by workspace
	missing  string              // describes an earlier task's lost changes to a path that this task mounts
}

// registryFilesOf returns no workspaces if the run uses no registry. spec is the resolved task, or nil before there is one.
func registryFilesOf(pl planner, spec *crds.TaskSpec) (files registryFiles) {
	files.RegistryWorkspaces, _ = crds.RegistryWorkspacesOf(pl.Run.Annotations, pl.Run.Spec.Workspaces)
	if len(files.Workspaces) == 0 || spec == nil {
		return files
	}
	w, err := workspace.Bind(pl.Run, spec.Workspaces, taskspec.WithContext(pl.Run, taskspec.RunVariables(pl.Run, spec)), pl.config.Task.Workspaces)
	if err == nil { // otherwise the run gets no pod
		var mounted map[string][]string
		mounted, files.writable = w.RegistryPaths(spec)
		files.missing = workspacefiles.Missing(files.Lost, mounted)
	}
	return files
}

func withPullReport(pl planner, runStatus crds.TaskRunStatus, pod *corev1.Pod) crds.TaskRunStatus {
	return status.WithPullReport(runStatus, pod, registryFilesOf(pl, runStatus.TaskSpec).missing)
}

// commandsMayHaveRun reports whether the attempt's steps may have changed their workspaces.
func commandsMayHaveRun(o *Observation) bool {
	if !o.OwnsPod() {
		return o.attemptStarted() || o.podMayRunSteps()
	}
	return o.nodeProblem() != "" || (status.PodStarted(o.Pod) || o.attemptStarted()) && !status.StepsAreBlocked(o.Pod)
}

// saveWait is how long a stopped pod has to report its push: the grace period, after which the kubelet kills it, plus 15 s.
const saveWait = (corev1.DefaultTerminationGracePeriodSeconds + 15) * time.Second

// A stoppedAttempt is the value of crds.StatusWorkspaceSaving. It keeps what stopping the pod erases from the pod's status.
type stoppedAttempt struct {
	Pod         string             `json:"pod"`
	Reason      crds.TaskRunReason `json:"reason"`
	Message     string             `json:"message"`
	Cause       controls.Cause     `json:"cause"`
	CommandsRan bool               `json:"commandsRan,omitempty"`
	Transfer    string             `json:"transfer,omitempty"` // the container that was moving files
	Until       metav1.Time        `json:"until"`

	// These move to the status when the attempt ends, because clients take them as a sign of completion.
	Results   []crds.TaskRunResult `json:"results,omitempty"`
	Artifacts *crds.Artifacts      `json:"artifacts,omitempty"`
}

// stoppedAttemptOf returns the attempt that waits for its push, or nil.
func stoppedAttemptOf(run *crds.TaskRun) *stoppedAttempt {
	text, ok := run.Status.Annotations[crds.StatusWorkspaceSaving]
	if !ok {
		return nil
	}
	var stopped stoppedAttempt
	if json.Unmarshal([]byte(text), &stopped) != nil || stopped.Pod != layout.PodName(run) {
		return nil
	}
	return &stopped
}

// saveFilesFirst delays the end of a failed attempt whose pod can still push its changes. It stores the outcome and stops
// the pod, whose push then runs in the grace period. Deleting the pod instead could lose the push's report.
func saveFilesFirst(pl planner, runStatus crds.TaskRunStatus, failed crds.Condition) (_ Plan, ok bool) {
	if !status.MaySaveFiles(pl.Pod) || pl.nodeProblem() != "" || len(registryFilesOf(pl, runStatus.TaskSpec).writable) == 0 {
		return Plan{}, false
	}
	ran := commandsMayHaveRun(&pl.Observation)
	switch {
	case !ran && !pl.PodFromServer:
		return Plan{Why: "the steps have changed no files, according to the cache", FindPod: true}, true
	case !ran && !status.PushStarted(pl.Pod): // if it has, a sidecar may have changed files
		return Plan{}, false
	}
	raw, err := json.Marshal(stoppedAttempt{
		Pod: pl.Pod.Name, Reason: crds.TaskRunReason(failed.Reason), Message: failed.Message, Cause: retryPolicyOf(&pl.Observation).cause(failed),
		CommandsRan: ran, Transfer: unfinishedTransfer(&pl.Observation).Container, Until: metav1.NewTime(pl.clock.now.Add(saveWait)),
		Results: runStatus.Results, Artifacts: runStatus.Artifacts,
	})
	if err != nil {
		panic(err) // unreachable: it has only strings, numbers and a time
	}
	runStatus.Results, runStatus.Artifacts = nil, nil
	runStatus.Annotations = pure.Merged(runStatus.Annotations, map[string]string{crds.StatusWorkspaceSaving: string(raw)})
	saving := status.InProgress(crds.TaskRunReasonRunning, "saving the workspace files of the stopped attempt: "+failed.Message)
	p := pl.patchStatus("the attempt ends once it has saved its files: "+failed.Reason, pl.withCondition(runStatus, saving))
	if status.NeedsStop(pl.Pod) {
		p.Actions = append(p.Actions, StopPod{pl.Pod.Name, pl.Pod.UID})
	}
	p.Requeue = pl.capDelayIfPodUncached(saveWait)
	return p, true
}

// awaitSavedFiles ends the attempt that saveFilesFirst stopped, once its push has ended or its time is up.
func awaitSavedFiles(pl planner) Plan {
	stopped, owned := stoppedAttemptOf(pl.Run), pl.OwnsPod()
	var stop Action
	if owned && status.NeedsStop(pl.Pod) {
		stop = StopPod{pl.Pod.Name, pl.Pod.UID}
	}
	if wait := stopped.Until.Sub(pl.clock.now); wait > 0 && owned && status.MaySaveFiles(pl.Pod) && pl.nodeProblem() == "" {
		p := Plan{Why: "the stopped pod saves its files", Requeue: pl.capDelayIfPodUncached(wait)}
		if stop != nil {
			p.Actions = []Action{stop}
		}
		return p
	}
	if owned && status.MaySaveFiles(pl.Pod) && !pl.PodFromServer {
		return Plan{Why: "the push has not ended in time, according to the cache", FindPod: true}
	}
	reason, message := stopped.Reason, stopped.Message
	if pl.Run.IsCancelled() && reason != crds.TaskRunReasonCancelled {
		reason, message = crds.TaskRunReasonCancelled, cancelMessage(pl.Run)+"\nPrevious status: ["+string(reason)+"] "+message
	}
	if reason == crds.TaskRunReasonTimedOut && stopped.Transfer == layout.PushContainer && owned && status.HasPushed(pl.Pod) &&
		!status.PodFailed(pl.Pod) && !pl.clock.timedOut(pl.Pod) {
		return pl.reportCompleted(pl.Run.Status) // the steps succeeded in time, as they would have on a PVC
	}
	runStatus := pl.Run.Status
	runStatus.Results, runStatus.Artifacts = stopped.Results, stopped.Artifacts
	var p Plan
	if reason == crds.TaskRunReasonCancelled || podOwnership(pl.Pod, pl.Run) == ownedByOther { // see stopAttempt
		p = pl.completeRun(runStatus, status.Failed(reason, message))
	} else {
		p = pl.completeAttempt(runStatus, status.Failed(reason, message), stop)
	}
	if owned && pl.Pod.DeletionTimestamp == nil && !pl.config.keepsPod(reason) { // last, because the pod holds the push's report
		p.Actions = append(p.Actions, DeletePod{Name: pl.Pod.Name, UID: pl.Pod.UID})
	}
	return p
}

// withFileOutcome records which files an attempt that ends has saved or lost. After a failed transfer, it gives the attempt
// a reason that onError does not ignore.
func withFileOutcome(pl planner, runStatus crds.TaskRunStatus, condition crds.Condition) (crds.TaskRunStatus, crds.Condition) {
	files := registryFilesOf(pl, runStatus.TaskSpec)
	if len(files.Workspaces) == 0 || pl.DecodeErr != nil || holdsFailedAttempt(pl.Run) {
		return runStatus, condition
	}
	ran, transfer := commandsMayHaveRun(&pl.Observation), unfinishedTransfer(&pl.Observation)
	if stopped := stoppedAttemptOf(pl.Run); stopped != nil {
		ran, transfer = stopped.CommandsRan, status.Transfer{Container: stopped.Transfer}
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
	transferFailed := !saved && (transfer.Error != "" || transfer.Container != "" && stopped)
	if transferFailed {
		condition = withTransferFailure(condition, transfer)
	}
	switch {
	case saved && (ran || condition.Status == corev1.ConditionTrue):
		problems.Lost = nil
	case ran && !saved && len(files.writable) > 0: // otherwise the loss of an earlier attempt remains
		if !strings.Contains(condition.Message, cause) {
			condition = status.Failed(crds.TaskRunReason(condition.Reason), condition.Message+"; its workspace files were not passed on: "+cause)
		}
		problems.Lost = workspacefiles.Lose(workspacefiles.Author(pl.Run), condition.Message, files.RegistryWorkspaces, files.writable)
	}
	if transferFailed || crds.IsWorkspaceFailure(condition.Reason) {
		problems.Failure = condition.Message
	}
	runStatus.Annotations = pure.Merged(runStatus.Annotations, nil)
	delete(runStatus.Annotations, crds.StatusWorkspaceSaving)
	if recorded || condition.Status != corev1.ConditionTrue { // even if empty, because an older release lost files without a record
		runStatus.Annotations[crds.StatusWorkspaceProblems] = problems.String()
	}
	return runStatus, condition
}

// withTransferFailure names a transfer that failed or was interrupted. A cancellation keeps its reason, and so do an
// eviction and a failed step without onError, because the run does not succeed after any of them.
func withTransferFailure(c crds.Condition, transfer status.Transfer) crds.Condition {
	reason := crds.TaskRunReason(c.Reason)
	switch {
	case reason == crds.TaskRunReasonCancelled, reason == crds.TaskRunReasonPodEvicted:
	case transfer.Container == layout.PullContainer:
		reason = crds.TaskRunReasonWorkspacePullFailed
	case reason == crds.TaskRunReasonTimedOut, reason == crds.TaskRunReasonFailureIgnored:
		reason = crds.TaskRunReasonWorkspacePushFailed
	}
	if !strings.Contains(c.Message, transfer.Error) {
		c.Message += "; " + transfer.Error
	}
	return status.Failed(reason, c.Message)
}
