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

// annotationClaimsState in the status records that an earlier attempt may have written to the run's
// PVCs. Step states are not enough, because a pod can be deleted before they are stored.
const (
	annotationClaimsState = "millrace.dev/workspace-claims"
	claimsInUse           = "in-use"
)

// createdClaims returns the names of the PVCs that the run or its PipelineRun created.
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

// markClaimsUsed returns the status annotations for a run whose attempt has started.
func markClaimsUsed(run *crds.TaskRun, c workspace.Config) map[string]string {
	if len(taskspec.Claims(run, c)) == 0 {
		return run.Status.Annotations
	}
	return pure.Merged(run.Status.Annotations, map[string]string{annotationClaimsState: claimsInUse})
}

// ensureClaims creates the run's PVCs. Once an attempt has used them, it only checks that they
// exist: a retry must not continue on an empty volume.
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

// mountedClaims keeps the PVCs that the pod mounts; a nested pipeline lists others too.
func mountedClaims(pod *corev1.Pod, claims []string) []string {
	return slices.DeleteFunc(claims, func(name string) bool {
		return !slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
			return v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == name
		})
	})
}

const claimCheckInterval = 15 * time.Second

// awaitClaims adds checks for a pending pod's PVCs, and fails the attempt if one was deleted. The
// scheduler's message is not proof, because the scheduler may not have seen a new PVC yet.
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

// possiblyLostClaims returns the PVCs that the scheduler names. The scheduler may not report the
// deletion of an unbound PVC for minutes, so all PVCs are checked once the pod is overdue.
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
