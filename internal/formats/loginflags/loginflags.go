// Package loginflags turns a ServiceAccount's Secrets into flags for the entrypoint and for transfer. It is separate from package podflag,
// because the entrypoint must not link the Kubernetes API types.
package loginflags

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/internal/formats/podflag"
)

// Prefixes of the annotations that list the URLs a Secret applies to.
const (
	gitAnnotationPrefix    = "tekton.dev/git-"
	dockerAnnotationPrefix = "tekton.dev/docker-"
)

// For returns the entrypoint flags for a ServiceAccount's Secret, or nil if steps cannot use it.
func For(secret *corev1.Secret) []string {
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
		add(podflag.BasicGit, gitAnnotationPrefix)
		add(podflag.BasicDocker, dockerAnnotationPrefix)
	case corev1.SecretTypeSSHAuth:
		add(podflag.SSHGit, gitAnnotationPrefix)
	case corev1.SecretTypeDockerConfigJson:
		flags = append(flags, podflag.DockerConfig, secret.Name)
	case corev1.SecretTypeDockercfg:
		flags = append(flags, podflag.DockerCfg, secret.Name)
	}
	return flags
}
