package pod

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/layout"
)

// A credential is a secret of the ServiceAccount that the steps get: what it is for,
// and nothing of what is in it. Plans and logs never see that.
type Credential struct {
	Secret string
	Flags  []string // of the entrypoint

	NoKnownHosts bool // an SSH Secret without known_hosts
}

// NewCredential describes a Secret without keeping its data. ok is false if the pod has no use for
// the Secret.
func NewCredential(name string, secret *corev1.Secret, requireKnownHosts bool) (c Credential, ok bool) {
	c = Credential{name, credentialFlags(secret), lacksKnownHosts(secret)}
	return c, len(c.Flags) > 0 || c.NoKnownHosts && requireKnownHosts
}

// Annotations by which a secret says what it is for, each with a suffix that tells
// several apart.
const (
	annotationGit    = "tekton.dev/git-"
	annotationDocker = "tekton.dev/docker-"
)

const (
	secretVolume     = layout.VolumePrefix + "secret-"
	credentialVolume = "tekton-creds-init-home-" //nolint:gosec // a name; the number of the step follows
)

// SecretNames are the secrets that an account lists, each once. Entries may repeat, and
// need not have a name: nobody checks them.
func SecretNames(account *corev1.ServiceAccount) []string {
	var names []string
	for _, listed := range account.Secrets {
		if listed.Name != "" {
			names = appendOnce(names, listed.Name)
		}
	}
	return names
}

// credentialFlags tell the entrypoint what a secret is for; none if it is for
// nothing that steps know.
func credentialFlags(secret *corev1.Secret) []string {
	var flags []string
	add := func(flag, prefix string) {
		var urls []string
		for key, url := range secret.Annotations {
			if strings.HasPrefix(key, prefix) && url != "" {
				urls = append(urls, url)
			}
		}
		slices.Sort(urls)
		for _, url := range slices.Compact(urls) {
			flags = append(flags, flag, secret.Name+"="+url)
		}
	}
	switch secret.Type {
	case corev1.SecretTypeBasicAuth:
		add("-basic-git", annotationGit)
		add("-basic-docker", annotationDocker)
	case corev1.SecretTypeSSHAuth:
		add("-ssh-git", annotationGit)
	case corev1.SecretTypeDockerConfigJson:
		flags = append(flags, "-docker-config", secret.Name)
	case corev1.SecretTypeDockercfg:
		flags = append(flags, "-docker-cfg", secret.Name)
	}
	return flags
}

// credentialVolumes are the secrets, and for each step a place of its own in
// memory to lay them out in.
func (b builder) credentialVolumes() []corev1.Volume {
	var volumes []corev1.Volume
	for _, c := range b.Credentials {
		volumes = append(volumes, corev1.Volume{Name: secretVolumeName(c.Secret), VolumeSource: corev1.VolumeSource{
			Secret: &corev1.SecretVolumeSource{SecretName: c.Secret},
		}})
	}
	if !b.Config.DisableCredentials {
		for i := range b.Spec.Steps {
			home := emptyDir(credentialVolume + strconv.Itoa(i))
			home.EmptyDir.Medium = corev1.StorageMediumMemory
			volumes = append(volumes, home)
		}
	}
	return volumes
}

func (b builder) credentialMounts(step int) []corev1.VolumeMount {
	var mounts []corev1.VolumeMount
	for _, c := range b.Credentials {
		mounts = append(mounts, corev1.VolumeMount{Name: secretVolumeName(c.Secret), MountPath: crds.PathCredentialSecrets + "/" + c.Secret, ReadOnly: true})
	}
	if !b.Config.DisableCredentials {
		mounts = append(mounts, corev1.VolumeMount{Name: credentialVolume + strconv.Itoa(step), MountPath: crds.PathCredentials})
	}
	return mounts
}

func (b builder) credentialArgs() []string {
	var args []string
	for _, c := range b.Credentials {
		for _, flag := range c.Flags {
			args = append(args, escape(flag))
		}
	}
	return args
}

// secretVolumeName is short enough for any name of a secret.
func secretVolumeName(secret string) string {
	sum := sha256.Sum256([]byte(secret))
	return secretVolume + hex.EncodeToString(sum[:])[:10]
}

func lacksKnownHosts(secret *corev1.Secret) bool {
	_, found := secret.Data["known_hosts"]
	return secret.Type == corev1.SecretTypeSSHAuth && !found
}
