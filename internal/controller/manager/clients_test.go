package manager

import (
	"net/http"
	"os"
	"strings"
	"testing"

	"millrace/internal/controller/settings"
)

// A service mesh may inject its sidecar before or after the controller container.
func TestEntrypointImageIsTakenFromControllerContainerNotInjectedSidecars(t *testing.T) {
	for name, containers := range map[string]string{
		"alone":           `{"name":"controller","image":"ours"}`,
		"after a mesh's":  `{"name":"istio-proxy","image":"theirs"},{"name":"controller","image":"ours"}`,
		"named otherwise": `{"name":"millrace","image":"ours"},{"name":"istio-proxy","image":"theirs"}`,
	} {
		pod := reply{http.StatusOK, `{"kind":"Pod","apiVersion":"v1","spec":{"containers":[` + containers + `]}}`}
		api, start := newStartup(t, respondAfter(len(settings.Names()), pod), "--pod-name=millrace-1")
		if !start.run(t.Context()) || api.EntrypointImage != "ours" {
			t.Errorf("%s: startup chose the entrypoint image %q, want ours", name, api.EntrypointImage)
		}
	}
	deployment, err := os.ReadFile("../../../manifests/base/deployment.yaml")
	if err != nil || !strings.Contains(string(deployment), "      - name: "+controllerContainer+"\n") {
		t.Errorf("the Deployment has no container %s (%v)", controllerContainer, err)
	}
}
