package taskrun

import (
	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

const annotationExecutionMode = "experimental.tekton.dev/execution-mode"

// nonRootUser is the user of the entrypoint's image.
const nonRootUser int64 = 65532

// checkSecurity rejects a pod that would violate a security setting.
func (b blueprint) checkSecurity() *refusal {
	if b.config.RequireSPIRE {
		return invalid(`enforce-nonfalsifiability is "spire", but SPIRE is not supported: set it to "none" in the feature-flags ConfigMap to run without attestation`)
	}
	for _, c := range b.credentials {
		if b.config.RequireKnownHosts && c.NoKnownHosts {
			return invalid("SSH Secret %q has no known_hosts, which require-git-ssh-secret-known-hosts requires: add this key to the Secret", c.Secret)
		}
	}
	return nil
}

func lacksKnownHosts(secret *corev1.Secret) bool {
	_, has := secret.Data["known_hosts"]
	return secret.Type == corev1.SecretTypeSSHAuth && !has
}

// addHermetic removes the network from the steps of a hermetic run. Tekton ignores the
// annotation without enable-api-fields: alpha; here it always applies. An entrypoint
// that is too old for the flag fails instead of running the step.
func (b blueprint) addHermetic(pod *corev1.PodSpec) {
	if b.run.Annotations[annotationExecutionMode] != "hermetic" {
		return
	}
	for i := range b.spec.Steps {
		c := &pod.Containers[i]
		c.Args = withFlags(c.Args, "-hermetic")
		c.Env = append(c.Env, corev1.EnvVar{Name: "TEKTON_HERMETIC", Value: "1"})
	}
}

// securityContext is for the containers that the controller adds to a pod.
func (b blueprint) securityContext(template crds.PodTemplate) *corev1.SecurityContext {
	context := restricted(template)
	if b.config.SetSecurityContext && !*context.RunAsNonRoot {
		context.RunAsNonRoot, context.RunAsUser = new(true), new(nonRootUser)
	}
	return context
}
