package imagelookup

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	corev1 "k8s.io/api/core/v1"

	"millrace/internal/base/imageconfig"
	"millrace/internal/network/registry"
	"millrace/test/util/fixture"
)

func dockerSecret(config string) corev1.Secret {
	return corev1.Secret{Type: corev1.SecretTypeDockerConfigJson, Data: map[string][]byte{corev1.DockerConfigJsonKey: []byte(config)}}
}

// A cached image config must not be returned to a run that lacks valid pull secrets for the image.
func TestRegistryUsesPullSecrets(t *testing.T) {
	s := newFakeRegistry(t)
	s.push(t, "team/tool:v1", []string{"/tool"}, nil)
	s.password = "canary-password"
	r := fixture.Must(NewRegistry(RegistryConfig{}))
	image := s.host() + "/team/tool:v1"
	right := dockerSecret(`{"auths":{"http://` + s.host() + `/v2/":{"username":"me","password":"canary-password"}}}`)
	got, err := r.Entrypoint(context.Background(), image, []corev1.Secret{right})
	if err != nil || len(got.Entrypoint) != 1 {
		t.Fatalf("with the secret: %+v %v", got, err)
	}
	for name, secrets := range map[string][]corev1.Secret{
		"none":           nil,
		"the wrong one":  {dockerSecret(`{"auths":{"` + s.host() + `":{"username":"me","password":"canary-guess"}}}`)},
		"other registry": {dockerSecret(`{"auths":{"other.example":{"username":"me","password":"canary-password"}}}`)},
		"malformed":      {dockerSecret(`canary-nonsense`), {Type: corev1.SecretTypeDockercfg}},
	} {
		_, err := r.Entrypoint(context.Background(), image, secrets)
		if !errors.Is(err, imageconfig.ErrNoImage) || strings.Contains(err.Error(), "canary") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// A registry's credentials must not be sent to its mirror.
func TestMirrorGetsNoPullSecrets(t *testing.T) {
	s := newFakeRegistry(t)
	s.push(t, "team/tool:v1", []string{"/tool"}, nil)
	s.password = "secret"
	r := fixture.Must(NewRegistry(RegistryConfig{Mirror: s.URL}))
	_, err := r.Entrypoint(context.Background(), s.host()+"/team/tool:v1",
		[]corev1.Secret{dockerSecret(`{"auths":{"` + s.host() + `":{"username":"me","password":"secret"}}}`)})
	if !errors.Is(err, imageconfig.ErrNoImage) {
		t.Errorf("got %v, want imageconfig.ErrNoImage because the mirror gets no credentials", err)
	}
}

func TestMostSpecificRegistryEntryOfAPullSecretIsUsed(t *testing.T) {
	secrets := []corev1.Secret{dockerSecret(`{"auths":{
		"https://index.docker.io/v1/": {"username":"hub"},
		"gcr.io": {"username":"gcr"}, "gcr.io/team": {"username":"team"}, "gcr.io/team/tool": {"username":"tool"},
		"*.example.com": {"username":"star"}}}`),
		{Type: corev1.SecretTypeDockercfg, Data: map[string][]byte{corev1.DockerConfigKey: []byte(`{"old.example":{"auth":"b2xkOng="}}`)}}}
	for image, want := range map[string]string{
		"busybox":                  "hub",
		"docker.io/team/x":         "hub",
		"gcr.io/x":                 "gcr",
		"gcr.io/team/x":            "team",
		"gcr.io/team/tool":         "tool",
		"gcr.io/teams/x":           "gcr",
		"a.example.com/x":          "star",
		"a.b.example.com/x":        "",
		"old.example/x":            "old",
		"evil.gcr.io/team/tool":    "",
		"gcr.io.evil.example/team": "",
	} {
		login := append(registry.Logins(secrets, fixture.Must(name.ParseReference(image)).Context()), authn.AuthConfig{})[0]
		if login.Username != want {
			t.Errorf("%s: as %q, want %q", image, login.Username, want)
		}
	}
	if none := registry.Logins(nil, fixture.Must(name.ParseReference("x")).Context()); len(none) > 0 {
		t.Errorf("without secrets: %v", none)
	}
}

func TestImageLookupByDigestIsCachedSeparatelyForEachCredential(t *testing.T) {
	s := newFakeRegistry(t)
	image := s.host() + "/tool@" + s.push(t, "tool:v1", []string{"/tool"}, nil).String()
	s.password = "right"
	var secrets []corev1.Secret
	for _, password := range []string{"expired", "right", "revoked"} {
		secrets = append(secrets, dockerSecret(`{"auths":{"`+s.host()+`":{"username":"me","password":"`+password+`"}}}`))
	}
	r := fixture.Must(NewRegistry(RegistryConfig{}))
	fixture.Must(r.Entrypoint(t.Context(), image, secrets))
	s.requests.Store(0)
	if got := fixture.Must(r.Entrypoint(t.Context(), image, secrets)); got.Pinned != image || len(got.Entrypoint) != 1 || s.requests.Load() != 0 {
		t.Errorf("got %+v after %d requests, want a cache hit", got, s.requests.Load())
	}
	if _, err := r.Entrypoint(t.Context(), image, secrets[:1]); !errors.Is(err, imageconfig.ErrNoImage) {
		t.Errorf("with other credentials: %v", err)
	}
}
