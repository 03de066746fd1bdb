package registry

import (
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	corev1 "k8s.io/api/core/v1"
)

// Logins returns the credentials in pull secrets that match a repository. As in the kubelet, the
// most specific match comes first. Malformed secrets are skipped.
func Logins(secrets []corev1.Secret, repository name.Repository) []authn.AuthConfig {
	byLength := map[int][]authn.AuthConfig{}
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
		for _, key := range slices.Sorted(maps.Keys(config.Auths)) {
			if prefix := normalizeConfigKey(key); keyMatchesRepository(prefix, repository.String()) {
				byLength[len(prefix)] = append(byLength[len(prefix)], config.Auths[key])
			}
		}
	}
	var logins []authn.AuthConfig
	for _, length := range slices.Backward(slices.Sorted(maps.Keys(byLength))) {
		logins = append(logins, byLength[length]...)
	}
	return logins
}

// NameMissing appends the names of missing pull secrets to err. It returns nil if err is nil.
func NameMissing(err error, missing []string) error {
	if err == nil || len(missing) == 0 {
		return err
	}
	return fmt.Errorf("%w; pull Secret not found: %s", err, strings.Join(missing, ", "))
}

// normalizeConfigKey strips the scheme and API version from a key of a Docker config.
func normalizeConfigKey(key string) string {
	key = strings.TrimPrefix(strings.TrimPrefix(key, "https://"), "http://")
	key = strings.TrimSuffix(key, "/")
	key = strings.TrimSuffix(strings.TrimSuffix(key, "/v1"), "/v2")
	if host, rest, _ := strings.Cut(key, "/"); host == "docker.io" || host == "registry-1.docker.io" {
		key = strings.TrimSuffix("index.docker.io/"+rest, "/")
	}
	return key
}

func keyMatchesRepository(key, repository string) bool {
	keyHost, keyPath, _ := strings.Cut(key, "/")
	host, rest, _ := strings.Cut(repository, "/")
	if strings.Count(keyHost, ".") != strings.Count(host, ".") {
		return false
	}
	if ok, err := path.Match(keyHost, host); !ok || err != nil {
		return false
	}
	return keyPath == "" || rest == keyPath || strings.HasPrefix(rest, keyPath+"/")
}
