package cli

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
	"millrace/test/util/testserver"
)

func TestOIDCTokenIsRefreshedAndSavedInTheKubeconfig(t *testing.T) {
	token := func(expiry time.Time) string {
		return "e30." + base64.RawURLEncoding.EncodeToString(fmt.Appendf(nil, `{"exp":%d}`, expiry.Unix())) + ".c2ln"
	}
	expired, fresh := token(time.Now().Add(-time.Hour)), token(time.Now().Add(time.Hour))
	issuer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/.well-known/openid-configuration":
			testserver.WriteJSON(w, map[string]string{"token_endpoint": "http://" + r.Host + "/token"})
		case r.FormValue("refresh_token") == "first-refresh":
			testserver.WriteJSON(w, map[string]string{"access_token": "a", "id_token": fresh, "refresh_token": "second-refresh"})
		default:
			http.Error(w, "invalid grant", http.StatusBadRequest)
		}
	}))
	defer issuer.Close()
	server := testserver.Start(t, apiserver.Config{})
	server.Apply("taskruns/team/build", "spec: {}")
	api := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { // client-go sends credentials only over TLS
		if r.Header.Get("Authorization") != "Bearer "+fresh {
			http.Error(w, "wrong token", http.StatusUnauthorized)
			return
		}
		server.ServeHTTP(w, r)
	}))
	defer api.Close()
	kubeconfig := writeInput(t, fmt.Sprintf(`{current-context: a, contexts: [{name: a, context: {cluster: a, user: a, namespace: team}}],
  clusters: [{name: a, cluster: {server: %q, insecure-skip-tls-verify: true}}],
  users: [{name: a, user: {auth-provider: {name: oidc, config: {idp-issuer-url: %q, client-id: c, id-token: %q, refresh-token: first-refresh}}}}]}`,
		api.URL, issuer.URL, expired))

	code, out, errOut := runCLI(t, nil, "list", "--kubeconfig", kubeconfig)
	require.Contains(t, fmt.Sprint(code, errOut, out), "0RUN", "taskrun/build")
	require.Contains(t, require.ReadFile(t, kubeconfig), "id-token: "+fresh, "refresh-token: second-refresh")
}
