package cli

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"path"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/test/simulation/apiserver"
	"millrace/test/util/testserver"
)

// startCluster starts an API server on a loopback port, and returns the path of a kubeconfig for it. The kubeconfig's only
// context is named "a", and has the namespace "team".
func startCluster(t *testing.T, cfg apiserver.Config) (server *testserver.Server, kubeconfig string) {
	t.Helper()
	server = testserver.Start(t, cfg)
	port := httptest.NewServer(server)
	t.Cleanup(port.Close)
	return server, writeInput(t, fmt.Sprintf(
		`{clusters: [{name: a, cluster: {server: %q}}], contexts: [{name: a, context: {cluster: a, namespace: team}}], current-context: a}`, port.URL))
}

// reconcileNewRuns stands in for the controller. When a client creates a run of the given resource, reconcileNewRuns merges the
// YAML documents into the stored run before the client gets its response.
func reconcileNewRuns(server *testserver.Server, resource string, documents ...string) {
	server.Handle("^POST .*/"+resource+"$", func(w http.ResponseWriter, r *http.Request) {
		response := httptest.NewRecorder()
		server.Model.ServeHTTP(response, r)
		var created metav1.PartialObjectMetadata
		if json.Unmarshal(response.Body.Bytes(), &created) == nil && response.Code == http.StatusCreated {
			server.Apply(path.Join(resource, created.Namespace, created.Name), documents...)
		}
		maps.Copy(w.Header(), response.Header())
		w.WriteHeader(response.Code)
		_, _ = response.Body.WriteTo(w)
	})
}
