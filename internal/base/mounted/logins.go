package mounted

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// Logins is a kind that stands for the git and registry logins that a ServiceAccount gives to steps. They have the ServiceAccount's name.
const Logins = "Logins"

// Prefixes of the annotations that list the URLs a Secret applies to.
const (
	gitAnnotationPrefix    = "tekton.dev/git-"
	dockerAnnotationPrefix = "tekton.dev/docker-"
)

// SecretNames returns a ServiceAccount's Secret names, without duplicates or empty entries.
func SecretNames(account *corev1.ServiceAccount) []string {
	var names []string
	for _, listed := range account.Secrets {
		if listed.Name != "" && !slices.Contains(names, listed.Name) {
			names = append(names, listed.Name)
		}
	}
	return names
}

// LoginFlags returns the entrypoint flags for a ServiceAccount's Secret, or nil if steps cannot use it.
func LoginFlags(secret *corev1.Secret) []string {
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
		add("-basic-git", gitAnnotationPrefix)
		add("-basic-docker", dockerAnnotationPrefix)
	case corev1.SecretTypeSSHAuth:
		add("-ssh-git", gitAnnotationPrefix)
	case corev1.SecretTypeDockerConfigJson:
		flags = append(flags, "-docker-config", secret.Name)
	case corev1.SecretTypeDockercfg:
		flags = append(flags, "-docker-cfg", secret.Name)
	}
	return flags
}
