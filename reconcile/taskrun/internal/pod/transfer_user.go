package pod

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

// transferSecurityContext lets the transfer run as root, which can read and restore every user's files, unless the pod
// asks to be non-root. It then runs as the steps' user, because the namespace's policy may be the reason.
func transferSecurityContext(config Config, inputs resolvedPodInputs) *corev1.SecurityContext {
	context, pod := restrictedContext(crds.PodTemplate{}), cmp.Or(inputs.template.SecurityContext, &corev1.PodSecurityContext{})
	isTrue := func(value *bool) bool { return value != nil && *value }
	nonRoot := config.SetSecurityContext || isTrue(pod.RunAsNonRoot)
	hasRootStep := false
	for _, step := range slices.Backward(inputs.steps) {
		if own := step.container.SecurityContext; own != nil {
			nonRoot = nonRoot || isTrue(own.RunAsNonRoot)
			context.RunAsUser = cmp.Or(own.RunAsUser, context.RunAsUser)
			hasRootStep = hasRootStep || own.RunAsUser != nil && *own.RunAsUser == 0 && (own.Capabilities == nil || len(own.Capabilities.Drop) == 0)
		}
	}
	switch user := cmp.Or(context.RunAsUser, pod.RunAsUser); {
	case !nonRoot:
		context.RunAsUser, context.RunAsNonRoot = new(int64), new(false)
		context.Capabilities.Add = []corev1.Capability{"CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID"}
	case hasRootStep && !config.SetSecurityContext: // a policy that admits that step admits root with the default capabilities
		context.RunAsUser, context.RunAsNonRoot, context.Capabilities = new(int64), new(false), nil
	case user != nil && *user == 0:
		context.RunAsUser = new(nonRootUser)
	}
	return context
}
