package transfer

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

// Users holds the settings that decide which user the pull and push containers run as.
type Users struct {
	Pod   *corev1.PodSecurityContext // may be nil
	Steps []*corev1.SecurityContext  // nil for a step that has none

	ForbidRoot bool  // the cluster has turned on set-security-context
	Fallback   int64 // the UID to use if the steps run as root, but root is forbidden for the pull and push containers
}

// SecurityContext fills in the user and capabilities of the pull and push containers. It modifies and returns its argument. The
// user is normally root, which can read and restore every user's files. If the pod or a step sets runAsNonRoot, the
// namespace may forbid root, so the steps' user is chosen instead.
func (u Users) SecurityContext(context *corev1.SecurityContext) *corev1.SecurityContext {
	pod := cmp.Or(u.Pod, &corev1.PodSecurityContext{})
	isTrue := func(value *bool) bool { return value != nil && *value }
	nonRoot := u.ForbidRoot || isTrue(pod.RunAsNonRoot)
	hasRootStep := false
	for _, step := range slices.Backward(u.Steps) {
		if step != nil {
			nonRoot = nonRoot || isTrue(step.RunAsNonRoot)
			context.RunAsUser = cmp.Or(step.RunAsUser, context.RunAsUser)
			hasRootStep = hasRootStep || step.RunAsUser != nil && *step.RunAsUser == 0 && (step.Capabilities == nil || len(step.Capabilities.Drop) == 0)
		}
	}
	switch user := cmp.Or(context.RunAsUser, pod.RunAsUser); {
	case !nonRoot:
		context.RunAsUser, context.RunAsNonRoot = new(int64), new(false)
		context.Capabilities.Add = []corev1.Capability{"CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID"}
	case hasRootStep && !u.ForbidRoot: // a step already runs as root, so admission allows root with the default capabilities
		context.RunAsUser, context.RunAsNonRoot, context.Capabilities = new(int64), new(false), nil
	case user != nil && *user == 0:
		context.RunAsUser = new(u.Fallback)
	}
	return context
}

// RootHint returns advice to append to the error if OpenShift rejects a pod because its pull and push containers run
// as root. For other errors it returns "".
func RootHint(run *crds.TaskRun, rejection error) string {
	registry, _ := crds.RegistryWorkspacesOf(run.Annotations, run.Spec.Workspaces) // the pod was built from these annotations, so they are valid
	if len(registry.Workspaces) == 0 || !strings.Contains(rejection.Error(), "runAsUser: Invalid value: 0") {
		return ""
	}
	return "; registry workspaces are transferred as root: use a ServiceAccount that may use pipelines-scc, " +
		"or set securityContext.runAsNonRoot in the pod template"
}
