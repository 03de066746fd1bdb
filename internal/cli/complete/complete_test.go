package complete_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"millrace/internal/cli/complete"
)

// fakeServer is an API server that maps each list path to the names of its objects.
type fakeServer map[string][]string

// ServeHTTP returns metadata-only lists in pages of two objects.
func (n fakeServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	all, there := n[r.URL.Path]
	if !there {
		http.Error(w, "forbidden", http.StatusForbidden)
		return
	}
	if accept := r.Header.Get("Accept"); !strings.Contains(accept, "as=PartialObjectMetadataList") {
		http.Error(w, "want a metadata-only list, got "+accept, http.StatusNotAcceptable)
		return
	}
	if limit := r.URL.Query().Get("limit"); limit != "500" {
		http.Error(w, "want limit 500, got "+limit, http.StatusRequestEntityTooLarge)
		return
	}
	list := metav1.PartialObjectMetadataList{TypeMeta: metav1.TypeMeta{APIVersion: "meta.k8s.io/v1", Kind: "PartialObjectMetadataList"}}
	from := 0
	if c := r.URL.Query().Get("continue"); c != "" {
		from = int(c[0] - '0')
	}
	for _, name := range all[from:min(from+2, len(all))] {
		item := metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "meta.k8s.io/v1", Kind: "PartialObjectMetadata"}}
		item.Name = name
		list.Items = append(list.Items, item)
	}
	if from+2 < len(all) {
		list.Continue = fmt.Sprint(from + 2)
	}
	w.Header().Set("Content-Type", "application/json")
	json.NewEncoder(w).Encode(list) //nolint:errcheck,errchkjson // the client reports an incomplete response
}

func newCluster(t *testing.T, handler http.Handler, own string) *complete.Cluster {
	t.Helper()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	c, err := complete.New(&rest.Config{Host: server.URL}, own)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

const runs = "/apis/tekton.dev/v1/namespaces/ci/"

func TestShellCompletionFiltersNamesByPrefix(t *testing.T) {
	c := newCluster(t, fakeServer{
		"/api/v1/namespaces":  {"ci", "cinema", "default"},
		runs + "taskruns":     {"build", "build-1", "build-2", "test", "both"},
		runs + "pipelineruns": {"both", "bump"},
	}, "default")
	for word, want := range map[string][]string{
		"":        {"taskrun/", "pipelinerun/", "ci/", "cinema/", "default/"},
		"ci":      {"ci/", "cinema/"},
		"ci/":     {"ci/both\tPipelineRun", "ci/build\tTaskRun", "ci/build-1\tTaskRun", "ci/build-2\tTaskRun", "ci/bump\tPipelineRun", "ci/test\tTaskRun"},
		"ci/bu":   {"ci/build\tTaskRun", "ci/build-1\tTaskRun", "ci/build-2\tTaskRun", "ci/bump\tPipelineRun"},
		"ci/x":    nil,
		"nowhere": nil,
	} {
		got, whole := c.Runs(t.Context(), complete.Scope{}, word)
		if !slices.Equal(got, want) || whole != (word != "" && word != "ci") {
			t.Errorf("%q becomes %q, %v; want %q", word, got, whole, want)
		}
	}
	if got := c.Namespaces(t.Context(), "ci"); !slices.Equal(got, []string{"ci", "cinema"}) {
		t.Errorf("namespaces: %q", got)
	}
}

// Most users cannot list namespaces, so completion falls back to the namespace in their kubeconfig.
func TestCompletionOffersKubeconfigNamespaceIfListingNamespacesIsForbidden(t *testing.T) {
	c := newCluster(t, fakeServer{}, "team-a")
	for word, want := range map[string][]string{"": {"taskrun/", "pipelinerun/", "team-a/"}, "te": {"team-a/"}, "x": nil} {
		if got, _ := c.Runs(t.Context(), complete.Scope{}, word); !slices.Equal(got, want) {
			t.Errorf("%q becomes %q, want %q", word, got, want)
		}
	}
}

func TestErrorsYieldNoCompletions(t *testing.T) {
	c := newCluster(t, fakeServer{}, "team-a")
	if got, _ := c.Runs(t.Context(), complete.Scope{}, "team-a/"); got != nil {
		t.Errorf("without permission: %q", got)
	}
	if _, err := complete.New(&rest.Config{Host: "::"}, ""); err == nil {
		t.Error("New accepted an invalid host")
	}
}

// hangingTransport blocks each request until its context is cancelled.
type hangingTransport struct{}

func (hangingTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	<-r.Context().Done()
	return nil, context.Cause(r.Context())
}

func TestShellCompletionTimesOutOnASlowServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, err := complete.New(&rest.Config{Host: "http://server", Transport: hangingTransport{}}, "own")
		if err != nil {
			t.Fatal(err)
		}
		for _, word := range []string{"", "ci/b"} {
			begun := time.Now()
			c.Runs(t.Context(), complete.Scope{}, word)
			if took := time.Since(begun); took != complete.Patience {
				t.Errorf("%q took %s", word, took)
			}
		}
	})
}
