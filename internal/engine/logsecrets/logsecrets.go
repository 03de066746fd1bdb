// Package logsecrets decides, for the controller and the CLI, whether a log could show a secret that is not masked.
package logsecrets

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/secretfiles"
	"millrace/internal/formats/secretmarks"
)

// Withheld returns why a container's log could show a secret that masking cannot hide, or "". Such a log must not be copied, neither to the
// run's status nor to a report. p is nil if the pod could not be read.
func Withheld(run *crds.TaskRun, p *corev1.Pod, container string) string {
	switch why := UnknownSecrets(run); {
	case why != "" || !strings.HasPrefix(container, layout.SidecarPrefix):
		return why
	case p == nil:
		return "the pod, which shows whether the task has secrets, could not be read"
	case run.Status.TaskSpec == nil || hasSecrets(run, p):
		return "a sidecar does not mask the secrets that a step sends to it"
	default:
		return ""
	}
}

// UnknownSecrets returns why a run's workspaces may have secrets that it cannot mask, or "". The logs of such a run must not be copied,
// neither to its status nor to a report.
func UnknownSecrets(run *crds.TaskRun) string {
	list := run.Annotations[crds.AnnotationSecretFiles]
	if secretfiles.HasUnknown(list) {
		return "an earlier task or its sidecar could not report which secrets it left in the workspace"
	}
	if task := secretfiles.ParallelWriter(list); task != "" {
		return fmt.Sprintf("task %q may leave secrets in the workspace while this task runs (to prevent that, use runAfter, readOnly or another subPath)", task)
	}
	return ""
}

// Masks reports whether the pod's steps hide their secrets.
func Masks(p *corev1.Pod) bool {
	return slices.ContainsFunc(p.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == pod.MaskStateVolume })
}

// hasSecrets does not count the ServiceAccount's token and logins, because tools send each only to its own server.
func hasSecrets(run *crds.TaskRun, p *corev1.Pod) bool {
	hasVolume := slices.ContainsFunc(p.Spec.Volumes, func(v corev1.Volume) bool {
		return pod.HoldsSecrets(v) && !strings.HasPrefix(v.Name, layout.VolumePrefix) && !strings.HasPrefix(v.Name, "kube-api-access-")
	})
	hasEarlier := len(secretmarks.Parse(run.Annotations[crds.AnnotationSecretMarks]).Find(run.Spec)) > 0 || run.Annotations[crds.AnnotationSecretFiles] != ""
	hasVariables := slices.ContainsFunc(slices.Concat(p.Spec.InitContainers, p.Spec.Containers), pod.HasSecretVariables)
	registers := slices.ContainsFunc(run.Status.TaskSpec.Steps, pod.RegistersSecrets)
	isGivenSecrets := hasVolume || hasVariables || hasEarlier
	return isGivenSecrets || registers
}
