package pod

import (
	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/reconcile/internal/registryworkspaces/transfer"
	"millrace/reconcile/taskrun/internal/layout"
)

const transferVolume = layout.VolumePrefix + "transfer"

// transferContainers returns the containers that pull and push the registry workspaces, or none if the run has no such workspace.
func (b podBuilder) transferContainers(inputs resolvedPodInputs) (pull, push []corev1.Container) {
	if len(inputs.workspaces.Registry.Workspaces) == 0 {
		return nil, nil
	}
	base := b.transferBase(inputs)
	first, last := transfer.Containers(transfer.Pod{
		Run: b.Run, Registry: inputs.workspaces.Registry, Access: b.registryAccess(), Base: base, SecurityContext: inputs.template.SecurityContext,
		StateVolume: transferVolume, WorkspaceVolume: inputs.workspaces.VolumeName, StepMounts: b.runVolumeMounts(),
	})
	last.Resources = b.Config.resourcesFor(last.Name, corev1.ResourceRequirements{})
	return []corev1.Container{first}, []corev1.Container{last}
}

func (b podBuilder) transferBase(inputs resolvedPodInputs) corev1.Container {
	base := corev1.Container{
		Image: b.Config.EntrypointImage, ImagePullPolicy: b.Config.EntrypointPullPolicy, SecurityContext: transferSecurityContext(b.Config, inputs),
	}
	for _, variable := range b.allowedEnv(inputs.template.Env) {
		if transfer.IsProxyVariable(variable.Name) {
			variable.Value = withMarker(variable.Value, "", nil, false)
			base.Env = append(base.Env, variable)
		}
	}
	return base
}

func (b podBuilder) registryAccess() transfer.Access {
	access := transfer.Access{
		Namespace: b.Run.Namespace, PlainHTTP: b.Config.WorkspacePlainHTTP, CACertificates: b.Config.RegistryCertificates, CredentialArgs: b.credentialArgs(),
	}
	for _, c := range b.Credentials {
		access.CredentialMounts = append(access.CredentialMounts,
			corev1.VolumeMount{Name: secretVolumeName(c.Secret), MountPath: crds.PathCredentialSecrets + "/" + c.Secret, ReadOnly: true})
	}
	return access
}

func transferSecurityContext(config Config, inputs resolvedPodInputs) *corev1.SecurityContext {
	users := transfer.Users{Pod: inputs.template.SecurityContext, ForbidRoot: config.SetSecurityContext, Fallback: nonRootUser}
	for _, step := range inputs.steps {
		users.Steps = append(users.Steps, step.container.SecurityContext)
	}
	return users.SecurityContext(restrictedContext(crds.PodTemplate{}))
}
