// Package logins finds the credentials for an OCI repository in Docker config files. It has no Kubernetes dependency,
// because the program entrypoint/transfer, which runs in task pods, imports it.
package logins

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
)

// For returns the logins in configs that apply to repository. As in the kubelet, the most specific match comes first.
func For(repository name.Repository, configs ...map[string]authn.AuthConfig) []authn.AuthConfig {
	byLength := map[int][]authn.AuthConfig{}
	for _, auths := range configs {
		for _, key := range slices.Sorted(maps.Keys(auths)) {
			if prefix := normalizeConfigKey(key); keyMatchesRepository(prefix, repository.String()) {
				byLength[len(prefix)] = append(byLength[len(prefix)], auths[key])
			}
		}
	}
	var logins []authn.AuthConfig
	for _, length := range slices.Backward(slices.Sorted(maps.Keys(byLength))) {
		logins = append(logins, byLength[length]...)
	}
	return logins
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
