package registry

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	corev1 "k8s.io/api/core/v1"

	"millrace/internal/network/logins"
)

// Logins returns the credentials in pull secrets that match a repository. As in the kubelet, the
// most specific match comes first. Malformed secrets are skipped.
func Logins(secrets []corev1.Secret, repository name.Repository) []authn.AuthConfig {
	configs := make([]map[string]authn.AuthConfig, 0, len(secrets))
	for _, secret := range secrets {
		var config struct {
			Auths map[string]authn.AuthConfig `json:"auths"`
		}
		switch secret.Type {
		case corev1.SecretTypeDockerConfigJson:
			_ = json.Unmarshal(secret.Data[corev1.DockerConfigJsonKey], &config)
		case corev1.SecretTypeDockercfg:
			_ = json.Unmarshal(secret.Data[corev1.DockerConfigKey], &config.Auths)
		}
		configs = append(configs, config.Auths)
	}
	return logins.For(repository, configs...)
}

// NameMissing appends the names of missing pull secrets to err. It returns nil if err is nil.
func NameMissing(err error, missing []string) error {
	if err == nil || len(missing) == 0 {
		return err
	}
	return fmt.Errorf("%w; pull Secret not found: %s", err, strings.Join(missing, ", "))
}
