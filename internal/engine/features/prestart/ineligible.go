package prestart

import (
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"millrace/crds"
	"millrace/internal/base/kubetext"
	"millrace/internal/engine/taskrun/pod"
)

// An IneligibleError says why a task gets no waiting pod, and then what would change that. Its text follows "because".
type IneligibleError string

func (e IneligibleError) Error() string { return string(e) }

// These are the reasons that do not depend on the pod's details.
const (
	errConcurrencyGroup IneligibleError = "it is in a concurrency group; move the group to the PipelineRun"
	errEarlyResult      IneligibleError = "it uses a result outside a step's command, args, script, env and when; pass the result only there"
	errFSGroup          IneligibleError = "its pod has an fsGroup and a PVC; set fsGroupChangePolicy: OnRootMismatch beside fsGroup"
	errOwnResources     IneligibleError = "its pod needs a volume or a device of its own; use a workspace of the pipeline instead"
	errPlacement        IneligibleError = "it mounts a PVC that it cannot share with a running task before it; give both tasks the workspace, " +
		"and keep coscheduling on, or use a ReadWriteMany PVC"
	errPriority IneligibleError = "its pod could preempt other pods, or has a scheduling gate; give its PriorityClass preemptionPolicy: Never, " +
		"and queue the PipelineRun instead of its pods"
	errStorageLimit IneligibleError = "a policy limits the storage for its caches; set that limit in the task or a LimitRange instead"
)

// rejectionReason explains a rejected waiting pod. The server's message may quote any part of the pod, so only its reason is shown.
func rejectionReason(err error) IneligibleError {
	if kubetext.IsPodSecurityViolation(err) { // only the TaskRun's own pod is tried again with transfer containers that are not root
		return "Pod Security or an SCC rejected its waiting pod; for a task with a cache or a registry workspace, set runAsNonRoot in the pod template"
	}
	return IneligibleError(fmt.Sprintf("the API server rejected its waiting pod as %s; check the namespace's quota and admission policies",
		apierrors.ReasonForError(err)))
}

// explanation returns the warning for a task that gets no waiting pod.
func explanation(task string, because error) string {
	text := fmt.Sprintf("task %q is not prestarted, because %v", task, because)
	if e, ok := errors.AsType[unverifiableError](because); ok {
		text += "; " + e.fix
	}
	return text
}

// whyIneligible returns the reason for which creating waiting, the waiting form of a pod, early could change what the task or its predecessors do.
// It returns nil if there is none. The caller must also check claimsWithFSGroup.
func whyIneligible(built pod.Output, waiting *corev1.Pod, mayShareFiles bool) error {
	predicted, shared := built.Pod, sharedVolumesOf(built)
	sharesFiles := len(built.Workspaces.Registry.Workspaces)+len(claimsWithFSGroup(predicted, built.Input.Config.OpenShift)) > 0 ||
		slices.ContainsFunc(stepsOf(predicted), shared.changedByStartOf)
	switch {
	case len(built.Claims) > 0 || slices.ContainsFunc(waiting.Spec.Volumes, isCreatedForPod):
		return errOwnResources
	case runsSidecars(predicted):
		return IneligibleError("it has a sidecar, which would start early; start that program in a step instead")
	case hasEarlyPlaceholder(waiting):
		return errEarlyResult
	case sharesFiles && !mayShareFiles:
		return IneligibleError(fmt.Sprintf("it shares files with earlier tasks; set %s to %s", crds.AnnotationPrestart, crds.PrestartSharedFiles))
	case shared.changedEarlyBy(waiting):
		return IneligibleError("starting its pod would create a directory in a shared volume; mount the whole volume, " +
			"and set runAsUser or runAsNonRoot for a step whose workingDir is in it")
	default:
		return nil
	}
}
