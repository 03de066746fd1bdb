package planner

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/base/kubetext"
	"millrace/internal/engine/taskrun/failure"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/engine/taskrun/taskspec"
	"millrace/internal/engine/taskrun/workspace"
	"millrace/internal/engine/timing"
)

// claimsInUse is the value of the status annotation crds.StatusWorkspaceClaims once a pod has used the run's PVCs.
// status.steps cannot replace the annotation, because the pod may be deleted before its step states are stored.
const claimsInUse = "in-use"

// createdClaimNames returns the names of the PVCs that the run or its PipelineRun created.
func createdClaimNames(run *crds.TaskRun, c workspace.Config) []string {
	names := parentPipelineClaims(run)
	for _, claim := range taskspec.Claims(run, c) {
		names = append(names, claim.Name)
	}
	return names
}

func parentPipelineClaims(run *crds.TaskRun) []string {
	return strings.FieldsFunc(run.Annotations[crds.AnnotationPipelineClaims], func(r rune) bool { return r == ',' })
}

// AnnotationsWithPVCsInUse returns status annotations, with the run's PVCs marked as used.
func AnnotationsWithPVCsInUse(run *crds.TaskRun, annotations map[string]string, c workspace.Config) map[string]string {
	if len(taskspec.Claims(run, c)) == 0 {
		return annotations
	}
	return collect.Merged(annotations, map[string]string{crds.StatusWorkspaceClaims: claimsInUse})
}

// ensureClaims creates the run's PVCs. Once an attempt has used them, it only checks that they
// exist: a retry must not continue on an empty volume.
func ensureClaims(run *crds.TaskRun, claims []*corev1.PersistentVolumeClaim) []Action {
	used := run.Status.Annotations[crds.StatusWorkspaceClaims] == claimsInUse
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

// mountedClaims filters claims to the PVCs that the pod mounts. In a nested pipeline, the parent
// also lists PVCs that this run does not use.
func mountedClaims(pod *corev1.Pod, claims []string) []string {
	return slices.DeleteFunc(claims, func(name string) bool {
		return !slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
			return v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == name
		})
	})
}

const claimCheckInterval = 15 * time.Second

// checkPendingPodClaims adds actions that check whether a pending pod's PVCs exist, and fails the
// attempt if one is gone. The scheduler's message is not enough, because its cache may be stale.
func (pl *Planner) checkPendingPodClaims(runStatus crds.TaskRunStatus, p Plan) Plan {
	if pl.LostClaim != "" {
		return pl.failUnstartablePod(runStatus, claimLostError(pl.Run, pl.LostClaim), false)
	}
	for _, name := range possiblyLostClaims(pl.Pod, pl.Clock, mountedClaims(pl.Pod, createdClaimNames(pl.Run, pl.Config.Task.Workspaces))) {
		p.Actions = append(p.Actions, FindClaim{name})
		p.Requeue = timing.Soonest(p.Requeue, claimCheckInterval)
	}
	return p
}

// possiblyLostClaims returns the PVCs that may have been deleted: those that the scheduler's
// message names. If the pod has waited too long for a volume, it returns all of them, because the
// scheduler can take minutes to notice a deleted PVC.
func possiblyLostClaims(pod *corev1.Pod, clock Clock, claims []string) []string {
	message := status.UnschedulableMessage(pod)
	awaitsVolume := pod.Spec.NodeName == "" && (message == "" || kubetext.AwaitsUnboundClaim(message))
	if awaitsVolume && !clock.Now.Before(clock.pendingReportTime(pod)) {
		return claims
	}
	return collect.Filter(claims, func(name string) bool { return kubetext.BlamesClaim(message, name) })
}

func claimLostError(run *crds.TaskRun, claim string) *failure.Error {
	owner := "this run"
	if slices.Contains(parentPipelineClaims(run), claim) {
		owner = "the parent PipelineRun"
	}
	return failure.Newf(crds.TaskRunReasonClaimLost,
		"the PersistentVolumeClaim %q, created for a workspace of %s, has been deleted and its data is lost; start a new run", claim, owner)
}
