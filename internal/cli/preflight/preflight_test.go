package preflight

import (
	"encoding/json"
	"flag"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"
)

var update = flag.Bool("update", false, "rewrite testdata/report.txt")

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func readYAML(t *testing.T, file string, into any) {
	t.Helper()
	raw, err := os.ReadFile(file)
	must(t, err)
	must(t, yaml.Unmarshal(raw, into))
}

func TestReport(t *testing.T) {
	var responses map[string]any
	readYAML(t, "testdata/cluster.yaml", &responses)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet {
			t.Errorf("%s %s: want only GET", r.Method, r.URL)
		}
		switch response := responses[r.URL.Path+r.FormValue("continue")].(type) {
		case nil:
			http.NotFound(w, r)
		case float64:
			http.Error(w, http.StatusText(int(response)), int(response))
		default:
			if err := json.NewEncoder(w).Encode(response); err != nil {
				t.Error(err)
			}
		}
	}))
	defer server.Close()

	report, err := Check(t.Context(), &rest.Config{Host: server.URL, QPS: -1}, Options{Namespace: "tekton-pipelines", Resolvers: []string{"listed"}})
	must(t, err)
	var got strings.Builder
	must(t, report.Print(&got))
	if *update {
		must(t, os.WriteFile("testdata/report.txt", []byte(got.String()), 0o644))
	}
	want, err := os.ReadFile("testdata/report.txt")
	must(t, err)
	if diff := cmp.Diff(string(want), got.String()); diff != "" {
		t.Errorf("report (-want +got):\n%s", diff)
	}
}

func TestVersionsMatchTheCRDs(t *testing.T) {
	files, err := filepath.Glob("../../../crds/*.dev_*.yaml")
	must(t, err)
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
	if diff := cmp.Diff(want, crdVersions()); diff != "" {
		t.Errorf("crdVersions (-want +got):\n%s", diff)
	}
}
