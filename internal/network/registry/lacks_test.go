package registry

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/internal/network/plainhttp"
	"millrace/test/util/hostedregistry"
)

func TestNotFoundMeansThatAManifestIsLacking(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch user, _, _ := r.BasicAuth(); {
		case user != "ci":
			w.Header().Set("WWW-Authenticate", "Basic")
			w.WriteHeader(http.StatusUnauthorized)
		case !strings.HasSuffix(r.URL.Path, "sha256:e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"):
			w.WriteHeader(http.StatusNotFound)
		}
	}))
	defer server.Close()
	host := server.Listener.Addr().String()
	login := []corev1.Secret{{Type: corev1.SecretTypeDockercfg, Data: map[string][]byte{
		corev1.DockerConfigKey: []byte(`{"` + host + `":{"username":"ci","password":"p"}}`),
	}}}
	digests := []string{"sha256:e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855", "sha256:" + strings.Repeat("0", 64)}
	for name, c := range map[string]struct {
		policy  string
		secrets []corev1.Secret
		digests []string
		want    bool
	}{
		"all exist": {host, login, digests[:1], false}, "one is gone": {host, login, digests, true},
		"no login": {host, nil, digests, false}, "TLS is required": {"none", login, digests, false},
	} {
		policy, err := plainhttp.Parse(c.policy)
		if got := Lacks(t.Context(), http.DefaultTransport, policy, c.secrets, host+"/files", c.digests); got != c.want || err != nil {
			t.Errorf("%s: got %t, want %t (%v)", name, got, c.want, err)
		}
	}
}

func TestDeletedRepositoryIsLackingOnlyForAValidLogin(t *testing.T) {
	for _, profile := range hostedregistry.Profiles() {
		r := hostedregistry.Start(t, profile)
		r.Enter(hostedregistry.Missing)
		policy, err := plainhttp.Parse("127.0.0.1")
		for password, want := range map[string]bool{hostedregistry.Password: true, "wrong": false} {
			login := []corev1.Secret{{Type: corev1.SecretTypeDockercfg, Data: map[string][]byte{
				corev1.DockerConfigKey: fmt.Appendf(nil, `{%q: {"username": %q, "password": %q}}`, r.Host, hostedregistry.User, password),
			}}}
			got := Lacks(t.Context(), http.DefaultTransport, policy, login, r.Host+"/"+hostedregistry.Path, []string{"sha256:" + strings.Repeat("0", 64)})
			if got != want || err != nil {
				t.Errorf("%s with the password %q: got %t, want %t (%v)", profile.Name, password, got, want, err)
			}
		}
	}
}
