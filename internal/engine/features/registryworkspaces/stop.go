package registryworkspaces

import (
	"cmp"
	"encoding/json"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/base/notes"
	"millrace/internal/engine/controls"
	"millrace/internal/engine/taskrun/layout"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/status"
)

// saveWait is how long the controller waits for a stopped pod to push its workspace files: the termination grace period plus 15 s.
const saveWait = (corev1.DefaultTerminationGracePeriodSeconds + 15) * time.Second

// startWait is how long the controller waits for the kubelet to report that a stopped pod had started. It is shorter than saveWait,
// because the kubelet reports nothing while it pulls an image or waits for a volume.
const startWait = 10 * time.Second

// A stoppedAttempt is the outcome of a failed attempt whose pod is still pushing its files. It is saved in the status
// annotation crds.StatusWorkspaceSaving, because the pod's status no longer shows the original failure once the pod is stopped.
type stoppedAttempt struct {
	Pod         string             `json:"pod"`
	Reason      crds.TaskRunReason `json:"reason"`
	Message     string             `json:"message"`
	Cause       controls.Cause     `json:"cause"`
	CommandsRan bool               `json:"commandsRan,omitempty"`
	Transfer    string             `json:"transfer,omitempty"` // the pull or push container that was unfinished when the attempt failed
	Until       metav1.Time        `json:"until"`

	// StartUnknown is set if the pod's status showed no running steps, but may have been out of date.
	StartUnknown bool `json:"startUnknown,omitempty"`

	// Results and Artifacts move to the status only when the attempt ends, because clients take them as a sign of completion.
	Results   []crds.TaskRunResult `json:"results,omitempty"`
	Artifacts *crds.Artifacts      `json:"artifacts,omitempty"`
}

// parseStoppedAttempt decodes the annotation crds.StatusWorkspaceSaving. It returns nil if text is invalid or describes another pod.
func parseStoppedAttempt(text, pod string) *stoppedAttempt {
	var stopped stoppedAttempt
	if json.Unmarshal([]byte(text), &stopped) != nil || stopped.Pod != pod {
		return nil
	}
	return &stopped
}

func (a stoppedAttempt) String() string {
	raw, err := json.Marshal(a)
	if err != nil {
		panic(err) // encoding strings, numbers and a time as JSON cannot fail
	}
	return string(raw)
}

// ran reports whether the attempt's steps may have changed files. pod is its pod, or nil.
func (a stoppedAttempt) ran(pod *corev1.Pod) bool {
	return a.CommandsRan || a.StartUnknown && pod != nil && status.AllStepsStarted(pod)
}

// deadline returns the time until which the controller waits for the pod's push.
func (a stoppedAttempt) deadline(pod *corev1.Pod) time.Time {
	if a.StartUnknown && !a.ran(pod) {
		return a.Until.Add(startWait - saveWait)
	}
	return a.Until.Time
}

// stopTransfer plans for an attempt that has been stopped while it saves its files, or that must end during a pull or push.
func stopTransfer(pl *planner.Planner) (planner.Plan, bool) {
	if stopped := stoppedAttemptOf(pl.Run); stopped != nil { // its timeout no longer applies
		return awaitSavedFiles(pl, stopped), true
	}
	if pl.State != planner.Cancelled && pl.State != planner.TimedOut {
		return planner.Plan{}, false
	}
	transfer := unfinishedTransfer(&pl.Observation)
	switch {
	case transfer.Container == "":
		return planner.Plan{}, false
	case transfer.Error == "" && !bool(notes.Get[logIsCurrent](pl.Notes)):
		return planner.Plan{Why: "the attempt ends while its files are moved", Actions: []planner.Action{readLog{transfer.Container}}}, true
	}
	reason, message := pl.StopReason()
	cause := cmp.Or(transfer.Error, notes.Get[transferLog](pl.Kept).WarningFor(transferID(pl.Pod, transfer.Container)))
	return pl.StopAttempt(reason, strings.TrimSuffix(message, ".")+transfer.Interrupted(cause)), true
}

// stoppedAttemptOf returns the failed attempt whose stopped pod is still pushing its workspace files, or nil.
func stoppedAttemptOf(run *crds.TaskRun) *stoppedAttempt {
	text, ok := run.Status.Annotations[crds.StatusWorkspaceSaving]
	if !ok {
		return nil
	}
	return parseStoppedAttempt(text, layout.PodName(run))
}

// saveFilesFirst delays the end of a failed attempt until its pod has pushed the workspace files. It records the failure and stops the pod,
// which pushes during its termination grace period. The pod is not deleted, because its status reports whether the push succeeded.
func saveFilesFirst(pl *planner.Planner, out planner.Outcome) (planner.Plan, bool) {
	runStatus, failed := out.Status, out.Condition
	if !maySaveFiles(pl.Pod) || pl.NodeProblem() != "" || len(registryFilesOf(pl, runStatus.TaskSpec).writable) == 0 {
		return planner.Plan{}, false
	}
	ran := commandsMayHaveRun(&pl.Observation)
	startUnknown := !ran && status.StartMayBeUnreported(pl.Pod)
	switch {
	case !ran && !pl.PodFromServer:
		return planner.Plan{Why: "the steps have changed no files, according to the cache", FindPod: true}, true
	case !ran && !startUnknown && !pushStarted(pl.Pod): // a push that has started must finish, because a sidecar may have written files
		return planner.Plan{}, false
	}
	stopped := stoppedAttempt{
		Pod: pl.Pod.Name, Reason: crds.TaskRunReason(failed.Reason), Message: failed.Message, Cause: pl.CauseOf(failed),
		CommandsRan: ran, Transfer: unfinishedTransfer(&pl.Observation).Container, Until: metav1.NewTime(pl.Clock.Now.Add(saveWait)),
		StartUnknown: startUnknown, Results: runStatus.Results, Artifacts: runStatus.Artifacts,
	}
	runStatus.Results, runStatus.Artifacts = nil, nil
	runStatus.Annotations = collect.Merged(runStatus.Annotations, map[string]string{crds.StatusWorkspaceSaving: stopped.String()})
	saving := status.InProgress(crds.TaskRunReasonRunning, "saving the workspace files of the stopped attempt: "+failed.Message)
	p := pl.PatchStatus("the attempt ends once it has saved its files: "+failed.Reason, pl.WithCondition(runStatus, saving))
	if status.NeedsStop(pl.Pod) {
		p.Actions = append(p.Actions, planner.StopPod{Name: pl.Pod.Name, UID: pl.Pod.UID})
	}
	p.Requeue = pl.CapDelayIfPodUncached(stopped.deadline(pl.Pod).Sub(pl.Clock.Now))
	return p, true
}

// awaitSavedFiles ends the attempt that saveFilesFirst stopped, once the workspace push has ended or saveWait has passed.
func awaitSavedFiles(pl *planner.Planner, stopped *stoppedAttempt) planner.Plan {
	owned := pl.OwnsPod()
	pl.Cause = &stopped.Cause
	var stop planner.Action
	if owned && status.NeedsStop(pl.Pod) {
		stop = planner.StopPod{Name: pl.Pod.Name, UID: pl.Pod.UID}
	}
	if wait := stopped.deadline(pl.Pod).Sub(pl.Clock.Now); wait > 0 && owned && mayReportPush(pl.Pod) && pl.NodeProblem() == "" {
		p := planner.Plan{Why: "the stopped pod saves its files", Requeue: pl.CapDelayIfPodUncached(wait)}
		if stop != nil {
			p.Actions = []planner.Action{stop}
		}
		return p
	}
	if owned && mayReportPush(pl.Pod) && !pl.PodFromServer {
		return planner.Plan{Why: "the push has not ended in time, according to the cache", FindPod: true}
	}
	reason, message := stopped.Reason, stopped.Message
	if pl.Run.IsCancelled() && reason != crds.TaskRunReasonCancelled {
		_, cancelled := pl.StopReason()
		reason, message = crds.TaskRunReasonCancelled, cancelled+"\nPrevious status: ["+string(reason)+"] "+message
	}
	if reason == crds.TaskRunReasonTimedOut && stopped.Transfer == layout.PushContainer && owned && hasPushed(pl.Pod) &&
		!status.PodFailed(pl.Pod) && !pl.Clock.TimedOut(pl.Pod) {
		return pl.ReportCompleted(pl.Run.Status) // only the push exceeded the timeout, so the run succeeds, as it would with a PVC
	}
	runStatus := pl.Run.Status
	runStatus.Results, runStatus.Artifacts = stopped.Results, stopped.Artifacts
	var p planner.Plan
	if reason == crds.TaskRunReasonCancelled || pl.PodHasOtherOwner() { // see StopAttempt
		p = pl.CompleteRun(runStatus, status.Failed(reason, message))
	} else {
		p = pl.CompleteAttempt(runStatus, status.Failed(reason, message), stop)
	}
	if owned && pl.Pod.DeletionTimestamp == nil && !pl.Config.KeepsPod(reason) { // delete the pod last, because its status holds the result of the push
		p.Actions = append(p.Actions, planner.DeletePod{Name: pl.Pod.Name, UID: pl.Pod.UID})
	}
	return p
}
