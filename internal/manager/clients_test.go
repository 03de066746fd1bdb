package manager

import (
	"net/http"
	"os"
	"strings"
	"testing"
)

// A service mesh puts its own container beside ours, or before it.
func TestEntrypointImageIgnoresInjectedContainers(t *testing.T) {
	for name, containers := range map[string]string{
		"alone":           `{"name":"controller","image":"ours"}`,
		"after a mesh's":  `{"name":"istio-proxy","image":"theirs"},{"name":"controller","image":"ours"}`,
		"named otherwise": `{"name":"millrace","image":"ours"},{"name":"istio-proxy","image":"theirs"}`,
	} {
		pod := reply{http.StatusOK, `{"kind":"Pod","apiVersion":"v1","spec":{"containers":[` + containers + `]}}`}
		nobody := refused(http.StatusNotFound, "NotFound") // for each ConfigMap
		api, start := starting(t, &script{troubles: []http.RoundTripper{nobody, nobody, nobody, nobody, pod}}, "--pod-name=millrace-1")
		if !start.run(t.Context()) || api.EntrypointImage != "ours" {
			t.Errorf("%s: %q", name, api.EntrypointImage)
		}
	}
	deployment, err := os.ReadFile("../../manifests/base/deployment.yaml")
	if err != nil || !strings.Contains(string(deployment), "      - name: "+controllerContainer+"\n") {
		t.Errorf("the Deployment has no container %s (%v)", controllerContainer, err)
	}
}
