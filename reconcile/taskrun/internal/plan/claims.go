package plan

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/reconcile/internal/pure"
	"millrace/reconcile/taskrun/internal/failure"
	"millrace/reconcile/taskrun/internal/status"
	"millrace/reconcile/taskrun/internal/taskspec"
	"millrace/reconcile/taskrun/internal/workspace"
)

// A claim that was made for a run may be deleted under it. What an attempt has left in
// it is lost then, and no later one is to work on an empty volume as if nothing had
// happened (docs/decisions.md). As long as no step has begun, there is nothing to lose.

// annotationClaimsState, in the status, says of an attempt that is over that it has begun,
// and may have written to the run's claims. Its steps do not always tell: they may have
// been seen to begin, and their pod be gone, before that could be written.
const (
	annotationClaimsState = "millrace.dev/workspace-claims"
	claimsInUse           = "in-use"
)

// createdClaims are the names of the claims that were there before the pod: those of the
// run itself, and those that its PipelineRun has made for it.
func createdClaims(run *crds.TaskRun, c workspace.Config) []string {
	names := pipelineClaims(run)
	for _, claim := range taskspec.Claims(run, c) {
		names = append(names, claim.Name)
	}
	return names
}

func pipelineClaims(run *crds.TaskRun) []string {
	return strings.FieldsFunc(run.Annotations[annotationPipelineClaims], func(r rune) bool { return r == ',' })
}

// markClaimsUsed are the annotations of the status of a run whose attempt has begun.
func markClaimsUsed(run *crds.TaskRun, c workspace.Config) map[string]string {
	if len(taskspec.Claims(run, c)) == 0 {
		return run.Status.Annotations
	}
	return pure.Merged(run.Status.Annotations, map[string]string{annotationClaimsState: claimsInUse})
}

// ensureClaims sees to it that the claims are there before the pod is.
func ensureClaims(run *crds.TaskRun, claims []*corev1.PersistentVolumeClaim) []Action {
	used := run.Status.Annotations[annotationClaimsState] == claimsInUse
	var actions []Action
	for _, claim := range claims {
		if used {
			actions = append(actions, FindClaim{claim.Name})
			continue
		}
		actions = append(actions, CreateClaim{claim})
	}
	return actions
}

// mountedClaims are the claims of those that the pod mounts. What tells of the others is an
// annotation that a pipeline within a pipeline hands on to all of its runs.
func mountedClaims(pod *corev1.Pod, claims []string) []string {
	return slices.DeleteFunc(claims, func(name string) bool {
		return !slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
			return v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == name
		})
	})
}

const claimCheckInterval = 15 * time.Second

// awaitClaims adds to what is done about a pending pod: a claim that was made for the run
// or its pipeline, and that the scheduler has something against, is looked for, and the
// attempt ends if it is gone. The scheduler alone is not believed: it may not have been
// told of a new claim yet. A claim of somebody else's may be yet to come.
func (pl planner) awaitClaims(runStatus crds.TaskRunStatus, p Plan) Plan {
	if pl.LostClaim != "" {
		return pl.abandonPod(runStatus, claimLostError(pl.Run, pl.LostClaim))
	}
	for _, name := range possiblyLostClaims(pl.Pod, pl.clock, mountedClaims(pl.Pod, createdClaims(pl.Run, pl.config.Task.Workspaces))) {
		p.Actions = append(p.Actions, FindClaim{name})
		p.Requeue = pure.Soonest(p.Requeue, claimCheckInterval)
	}
	return p
}

// possiblyLostClaims are the claims that may be gone: those that the scheduler names. Of one that
// goes while it has no volume yet the scheduler says nothing new, or not for minutes: it
// has said that some claim has none, or it says nothing, since it waits for the volume.
// Then all are suspected of a pod that has waited longer than is usual (seed 1109).
func possiblyLostClaims(pod *corev1.Pod, clock runClock, claims []string) []string {
	message := status.UnschedulableMessage(pod)
	awaitsVolume := pod.Spec.NodeName == "" && (message == "" || strings.Contains(message, "unbound immediate PersistentVolumeClaims"))
	if awaitsVolume && !clock.now.Before(clock.explainPendingAt(pod)) {
		return claims
	}
	return slices.DeleteFunc(claims, func(name string) bool {
		return !strings.Contains(message, fmt.Sprintf("persistentvolumeclaim %q", name))
	})
}

func claimLostError(run *crds.TaskRun, claim string) *failure.Error {
	owner := "this run"
	if slices.Contains(pipelineClaims(run), claim) {
		owner = "the parent PipelineRun"
	}
	return failure.Newf(crds.TaskRunReasonClaimLost, "the PersistentVolumeClaim %q, created for a workspace of %s, has been deleted and its data is lost; start a new run", claim, owner)
}

// annotationPipelineClaims lists the PVCs that the parent PipelineRun created for the run.
const annotationPipelineClaims = "millrace.dev/pipeline-claims"
