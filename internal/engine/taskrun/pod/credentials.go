package pod

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/loginflags"
	"millrace/internal/formats/podflag"
)

// A Credential describes a Secret that steps mount. It holds no secret data, so it is safe to log.
type Credential struct {
	Secret string
	Flags  []string // the flags that tell the entrypoint how to use the Secret

	NoKnownHosts bool // the Secret is an SSH Secret that has no known_hosts key
}

// NewCredential describes a Secret without its data. ok is false if the pod can ignore the Secret.
func NewCredential(name string, secret *corev1.Secret, requireKnownHosts bool) (c Credential, ok bool) {
	c = Credential{name, loginflags.For(secret), lacksKnownHosts(secret)}
	return c, len(c.Flags) > 0 || c.NoKnownHosts && requireKnownHosts
}

const (
	secretVolumePrefix     = layout.VolumePrefix + "secret-"
	credentialVolumePrefix = "tekton-creds-init-home-" //nolint:gosec // a volume name prefix, not a credential
)

// credentialVolumes returns a volume per Secret, and an in-memory credentials directory per step.
func (b podBuilder) credentialVolumes() []corev1.Volume {
	var volumes []corev1.Volume
	for _, c := range b.Credentials {
		volumes = append(volumes, corev1.Volume{Name: secretVolumeName(c.Secret),
			Secret: &corev1.SecretVolumeSource{SecretName: c.Secret}})
	}
	if !b.Config.DisableCredentials {
		for i := range b.Spec.Steps {
			home := EmptyDir(credentialVolumePrefix + strconv.Itoa(i))
			home.EmptyDir.Medium = corev1.StorageMediumMemory
			volumes = append(volumes, home)
		}
	}
	return volumes
}

// SecretMounts mounts each of the ServiceAccount's Secrets read-only, where the flags from CredentialArgs expect it.
func (in Input) SecretMounts() (mounts []corev1.VolumeMount) {
	for _, c := range in.Credentials {
		mounts = append(mounts, corev1.VolumeMount{Name: secretVolumeName(c.Secret), MountPath: crds.PathCredentialSecrets + "/" + c.Secret, ReadOnly: true})
	}
	return mounts
}

func (b podBuilder) credentialMounts(step int) []corev1.VolumeMount {
	mounts := b.SecretMounts()
	if !b.Config.DisableCredentials {
		mounts = append(mounts, corev1.VolumeMount{Name: credentialVolumePrefix + strconv.Itoa(step), MountPath: crds.PathCredentials})
	}
	return mounts
}

// CredentialArgs returns the flags that tell a program how to use the SecretMounts.
func (in Input) CredentialArgs() (args []string) {
	for _, c := range in.Credentials {
		for _, flag := range c.Flags {
			args = append(args, EscapeDollars(flag))
		}
	}
	return args
}

// lastingDirFlags returns a -lasting_dir flag for each of the step's volumeMounts whose files may outlive the pod. The entrypoint does not create
// a HOME for git there, which would leave passwords behind. The entrypoint treats workspaces the same way without this flag.
func (b podBuilder) lastingDirFlags(inputs resolvedPodInputs, step crds.Step) (args []string) {
	if len(b.Credentials) == 0 {
		return nil
	}
	mounts, volumes := step.VolumeMounts, slices.Concat(b.Spec.Volumes, inputs.template.Volumes)
	if b.Spec.StepTemplate != nil {
		mounts = slices.Concat(b.Spec.StepTemplate.VolumeMounts, mounts)
	}
	for _, m := range mounts {
		temporary := slices.ContainsFunc(volumes, func(v corev1.Volume) bool { return v.Name == m.Name && (v.EmptyDir != nil || v.Ephemeral != nil) })
		if !temporary && !m.ReadOnly && !IsAlwaysReadOnly(m.Name, volumes) {
			args = append(args, podflag.LastingDir, EscapeDollars(validation.InContainer(m.MountPath)))
		}
	}
	return args
}

// secretVolumeName returns a Secret's volume name. It uses a hash, as Secret names can be too long.
func secretVolumeName(secret string) string {
	sum := sha256.Sum256([]byte(secret))
	return secretVolumePrefix + hex.EncodeToString(sum[:])[:10]
}

func lacksKnownHosts(secret *corev1.Secret) bool {
	_, found := secret.Data["known_hosts"]
	return secret.Type == corev1.SecretTypeSSHAuth && !found
}
