package complete_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"millrace/internal/cli/cluster"
	"millrace/internal/cli/complete"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/testserver"
)

// newCluster returns a client and its API server. The argument own is the kubeconfig's namespace. The server returns lists in pages of two objects.
func newCluster(t *testing.T, own string) (*cluster.Client, *testserver.Server) {
	t.Helper()
	server := testserver.Start(t, apiserver.Config{PageCap: 2})
	server.Handle("", func(w http.ResponseWriter, r *http.Request) {
		if accept := r.Header.Get("Accept"); !strings.Contains(accept, "as=PartialObjectMetadataList") || r.FormValue("limit") != "250" {
			t.Errorf("got the request %s for %s, want a list of only metadata with the limit 250", r.URL, accept)
		}
		server.Model.ServeHTTP(w, r)
	})
	return &cluster.Client{API: typedcorev1.NewForConfigOrDie(server.Config()).RESTClient(), Namespace: own}, server
}

func TestShellCompletionFiltersNamesByPrefix(t *testing.T) {
	c, server := newCluster(t, "default")
	for prefix, names := range map[string][]string{
		"namespaces/":      {"ci", "cinema", "default"},
		"taskruns/ci/":     {"build", "build-1", "build-2", "test", "both"},
		"pipelineruns/ci/": {"both", "bump"},
	} {
		for _, name := range names {
			server.Apply(prefix + name)
		}
	}
	for word, want := range map[string][]string{
		"":        {"taskrun/", "pipelinerun/", "ci/", "cinema/", "default/"},
		"ci":      {"ci/", "cinema/"},
		"ci/":     {"ci/both\tPipelineRun", "ci/build\tTaskRun", "ci/build-1\tTaskRun", "ci/build-2\tTaskRun", "ci/bump\tPipelineRun", "ci/test\tTaskRun"},
		"ci/bu":   {"ci/build\tTaskRun", "ci/build-1\tTaskRun", "ci/build-2\tTaskRun", "ci/bump\tPipelineRun"},
		"ci/x":    nil,
		"nowhere": nil,
	} {
		got, whole := complete.Runs(t.Context(), c, "", "", word)
		if !slices.Equal(got, want) || whole != (word != "" && word != "ci") {
			t.Errorf("%q becomes %q, %v; want %q", word, got, whole, want)
		}
	}
	if got := complete.Namespaces(t.Context(), c, "ci"); !slices.Equal(got, []string{"ci", "cinema"}) {
		t.Errorf("got the namespaces %q, want ci and cinema", got)
	}
}

// Most users cannot list namespaces, so completion falls back to the namespace in their kubeconfig.
func TestCompletionOffersKubeconfigNamespaceIfListingNamespacesIsForbidden(t *testing.T) {
	c, server := newCluster(t, "team-a")
	server.Forbid("")
	for word, want := range map[string][]string{"": {"taskrun/", "pipelinerun/", "team-a/"}, "te": {"team-a/"}, "x": nil} {
		if got, _ := complete.Runs(t.Context(), c, "", "", word); !slices.Equal(got, want) {
			t.Errorf("%q becomes %q, want %q", word, got, want)
		}
	}
}

func TestErrorsYieldNoCompletions(t *testing.T) {
	c, server := newCluster(t, "team-a")
	server.Forbid("")
	if got, _ := complete.Runs(t.Context(), c, "", "", "team-a/"); got != nil {
		t.Errorf("without permission: got %q, want no completions", got)
	}
}

func TestShellCompletionTimesOutOnASlowServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, server := newCluster(t, "own")
		server.Handle("", func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
		for _, word := range []string{"", "ci/b"} {
			begun := time.Now()
			complete.Runs(t.Context(), c, "", "", word)
			if took := time.Since(begun); took != complete.Patience {
				t.Errorf("completing %q took %s, want %s", word, took, complete.Patience)
			}
		}
	})
}
