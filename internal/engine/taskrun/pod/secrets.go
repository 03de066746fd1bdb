package pod

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/formats/layout"
)

// MaskStateVolume is the volume that a pod has if its steps are masked.
const MaskStateVolume = layout.VolumePrefix + "mask"

// IsSecretVariable reports whether a variable has a secretKeyRef. HasSecretVariables also covers envFrom.
func IsSecretVariable(v corev1.EnvVar) bool {
	return v.ValueFrom != nil && v.ValueFrom.SecretKeyRef != nil
}

// HasSecretVariables reports whether any of a container's variables comes from a Secret.
func HasSecretVariables(c corev1.Container) bool {
	return slices.ContainsFunc(c.Env, IsSecretVariable) || slices.ContainsFunc(c.EnvFrom, func(s corev1.EnvFromSource) bool { return s.SecretRef != nil })
}

// RegistersSecrets reports whether a step names the variable through which it can register a value for masking.
func RegistersSecrets(step crds.Step) bool {
	const variable = "MILLRACE_MASK"
	return strings.Contains(step.Script, variable) || strings.Contains(strings.Join(slices.Concat(step.Command, step.Args), " "), variable)
}
