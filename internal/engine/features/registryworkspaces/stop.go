package registryworkspaces

import (
	"cmp"
	"strings"

	"millrace/internal/base/notes"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/status"
)

// stopTransfer plans for an attempt that must end during a pull or push.
func stopTransfer(pl *planner.Planner) (planner.Plan, bool) {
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

// saveFilesFirst delays the end of a failed attempt until its pod has pushed the workspace files, which a stopped pod does during its
// termination grace period. Only the kubelet's last report tells whether steps ran that the pod's status does not show.
func saveFilesFirst(pl *planner.Planner, out planner.Outcome) (planner.Plan, bool) {
	if !maySaveFiles(pl.Pod) || pl.NodeProblem() != "" {
		return planner.Plan{}, false
	}
	transfer := unfinishedTransfer(&pl.Observation).Container
	if transfer == "" && len(registryFilesOf(pl, out.Status.TaskSpec).writable) == 0 {
		return planner.Plan{}, false
	}
	ran := commandsRan(&pl.Observation)
	switch {
	case !ran && !pl.PodFromServer:
		return planner.Plan{Why: "the steps have changed no files, according to the cache", FindPod: true}, true
	case !ran && !status.MayBeAhead(pl.Pod) && !pushStarted(pl.Pod): // a push that has started must finish, because a sidecar may have written files
		return planner.Plan{}, false
	}
	return pl.StopAndAwaitReport(out, planner.StoppedAttempt{CommandsRan: ran, Transfer: transfer}), true
}
