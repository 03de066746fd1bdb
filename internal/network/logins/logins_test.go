package logins

import (
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
)

// FuzzLogins checks that a Docker config credential is used only for the registry and repository in its key.
func FuzzLogins(f *testing.F) {
	f.Add("busybox", "docker.io")
	f.Add("ghcr.io/a/b@sha256:"+strings.Repeat("a", 64), "*.io/a")
	f.Add("registry.example.com:5000/x:latest", "https://registry.example.com:5000/v2/")
	f.Add("evil.com/docker.io/x", "docker.io")
	f.Add("a.b/c", "[/c")
	f.Fuzz(func(t *testing.T, image, key string) {
		ref, err := name.ParseReference(image, name.WeakValidation)
		if err != nil || len(For(ref.Context(), map[string]authn.AuthConfig{key: {Username: "me", Password: "secret"}})) == 0 {
			return
		}
		host := ref.Context().RegistryStr()
		keyHost, path, _ := strings.Cut(normalizeConfigKey(key), "/")
		if strings.ContainsAny(keyHost, `*?[\`) {
			if strings.Count(keyHost, ".") != strings.Count(host, ".") {
				t.Errorf("the login for %q goes to %s", key, host)
			}
		} else if keyHost != host || path != "" && !strings.HasPrefix(ref.Context().RepositoryStr()+"/", strings.TrimSuffix(path, "/")+"/") {
			t.Errorf("the login for %q goes to %s", key, ref.Context())
		}
	})
}
