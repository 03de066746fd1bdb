package preflight

import (
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"

	"millrace/test/util/golden"
	"millrace/test/util/require"
	"millrace/test/util/testserver"
)

func readYAML(t *testing.T, file string, into any) {
	t.Helper()
	raw, err := os.ReadFile(file)
	require.NoError(t, err)
	require.NoError(t, yaml.Unmarshal(raw, into))
}

// serve answers GET requests from a file that maps paths to responses, status codes or denials. The simulated API server (test/simulation/apiserver) is
// not enough here. Preflight also reads Deployments, other projects' resources, and objects that Millrace's CRDs reject.
func serve(t *testing.T, file string) *rest.Config {
	t.Helper()
	var responses map[string]any
	readYAML(t, file, &responses)
	return serveResponses(t, responses)
}

func serveResponses(t *testing.T, responses map[string]any) *rest.Config {
	t.Helper()
	return testserver.Serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet && r.URL.Query().Get("dryRun") != "All" {
			t.Errorf("%s %s: want only reads and dry runs", r.Method, r.URL)
		}
		switch response := responses[r.URL.Path+r.FormValue("continue")].(type) {
		case nil:
			http.NotFound(w, r)
		case string:
			http.Error(w, response, http.StatusForbidden)
		case float64:
			http.Error(w, http.StatusText(int(response)), int(response))
		default:
			testserver.WriteJSON(w, response)
		}
	})).Config()
}

func TestPreflightReportMatchesGoldenFile(t *testing.T) {
	report, err := Check(t.Context(), typedcorev1.NewForConfigOrDie(serve(t, "testdata/cluster.yaml")).RESTClient(), Options{Resolvers: []string{"listed"}})
	require.NoError(t, err)
	var got strings.Builder
	require.NoError(t, report.Print(&got))
	golden.Compare(t, "testdata/report.txt", got.String())
}

func TestAPIVersionsKnownToPreflightMatchTheCRDManifests(t *testing.T) {
	files, err := filepath.Glob("../../../crds/*.dev_*.yaml")
	require.NoError(t, err)
	want := map[string][]string{}
	for _, file := range files {
		var crd struct {
			partialCRD
			Metadata struct{ Name string }
		}
		readYAML(t, file, &crd)
		for _, v := range crd.Spec.Versions {
			want[crd.Metadata.Name] = append(want[crd.Metadata.Name], v.Name)
		}
	}
	require.Equal(t, crdVersions(), want)
}

func TestRollbackWaitsForNamedMatricesAndArtifactBindings(t *testing.T) {
	report := check(t, `
/apis/tekton.dev/v1/pipelineruns:
  items:
  - {metadata: {namespace: ci, name: bound}, status: {pipelineSpec: {tasks: [{artifacts: {}}]}}}
  - {metadata: {namespace: ci, name: named}, status: {annotations: &named {millrace.dev/named-matrices: build}}}
  - {metadata: {namespace: ci, name: done}, status: {annotations: *named, completionTime: "2026-01-01T00:00:00Z"}}
  - {metadata: {namespace: ci, name: numbered}, status: {pipelineSpec: {tasks: [{matrix: {}}]}}}
`, Options{RollbackTo: "0.8.0"})
	require.Equal(t, report.Blockers, 2)
	require.Equal(t, slices.Concat(report.Findings[0].Objects, report.Findings[1].Objects), []string{"PipelineRun ci/bound", "PipelineRun ci/named"})
}
