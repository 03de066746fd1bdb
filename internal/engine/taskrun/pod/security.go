package pod

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/taskrun/failure"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/podflag"
)

// NonRootUser is the UID that the entrypoint image runs as.
const NonRootUser int64 = 65532

func (b podBuilder) checkSecuritySettings() *failure.Error {
	if b.Config.RequireSPIRE {
		return failure.Invalid(`enforce-nonfalsifiability is "spire", but SPIRE is not supported: ` +
			`set it to "none" in the feature-flags ConfigMap to run without attestation`)
	}
	for _, c := range b.Credentials {
		if b.Config.RequireKnownHosts && c.NoKnownHosts {
			return failure.Invalid("SSH Secret %q has no known_hosts, which require-git-ssh-secret-known-hosts requires: add this key to the Secret", c.Secret)
		}
	}
	return nil
}

// hermeticMode disables the network in the steps of a run with the hermetic annotation. Unlike
// Tekton, it does not require enable-api-fields: alpha. An entrypoint that is too old for the
// -hermetic flag fails instead of running the step.
func (b podBuilder) hermeticMode() (a Addition) {
	if b.Run.Annotations[layout.AnnotationExecutionMode] == "hermetic" {
		step := StepAddition{Flags: []string{podflag.Hermetic}, Env: []corev1.EnvVar{{Name: "TEKTON_HERMETIC", Value: "1"}}}
		a.Steps = slices.Repeat([]StepAddition{step}, len(b.Spec.Steps))
	}
	return a
}

// securityContext returns the security context of the containers that the controller adds.
func (b podBuilder) securityContext(template crds.PodTemplate) *corev1.SecurityContext {
	context := RestrictedContext(template)
	if b.Config.SetSecurityContext && !*context.RunAsNonRoot {
		context.RunAsNonRoot, context.RunAsUser = new(true), new(NonRootUser)
	}
	return context
}

// RestrictedContext returns a security context that meets the restricted Pod Security Standard,
// except that it allows root if the pod template sets runAsUser to 0.
func RestrictedContext(template crds.PodTemplate) *corev1.SecurityContext {
	asRoot := template.SecurityContext != nil && template.SecurityContext.RunAsUser != nil && *template.SecurityContext.RunAsUser == 0
	return &corev1.SecurityContext{
		AllowPrivilegeEscalation: new(false),
		RunAsNonRoot:             new(!asRoot),
		ReadOnlyRootFilesystem:   new(true),
		Capabilities:             &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
		SeccompProfile:           &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
	}
}
