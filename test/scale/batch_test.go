package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"sigs.k8s.io/yaml"

	"millrace/test/util/testcluster"
)

// serve returns a benchEnv whose API server is the given handler, which writes JSON.
func serve(t *testing.T, handler http.HandlerFunc) benchEnv {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		handler(w, r)
	}))
	t.Cleanup(server.Close)
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	const text = "current-context: c\ncontexts: [{name: c, context: {cluster: c}}]\nclusters: [{name: c, cluster: {server: %q}}]"
	if err := os.WriteFile(kubeconfig, fmt.Appendf(nil, text, server.URL), 0o600); err != nil {
		t.Fatal(err)
	}
	c, err := testcluster.Connect(kubeconfig, 0)
	if err != nil {
		t.Fatal(err)
	}
	return benchEnv{Cluster: c}
}

func TestBatchIsSpreadOverItsNamespaces(t *testing.T) {
	var mu sync.Mutex
	paths, names := map[string]bool{}, map[string]bool{}
	s := serve(t, func(_ http.ResponseWriter, r *http.Request) {
		var run testcluster.Run
		if err := json.NewDecoder(r.Body).Decode(&run); err != nil {
			t.Error(err)
		}
		mu.Lock()
		defer mu.Unlock()
		paths[r.URL.Path], names[run.Name] = true, true
	})
	if err := s.create(t.Context(), batch{name: "p", runs: 43}, spread("p")); err != nil || len(paths) != 20 || len(names) != 43 || !names["p-00007"] {
		t.Errorf("got the runs %v in %d namespaces, and the error %v; want p-00000 to p-00042 in 20", names, len(paths), err)
	}
}

func TestVerificationFailsUnlessEveryRunSucceeded(t *testing.T) {
	run := func(status string) string {
		return `{"status": {"conditions": [{"type": "Succeeded", "status": "` + status + `"}]}}`
	}
	for secondPage, want := range map[string]string{
		run("True"):    "<nil>",
		run("False"):   "1 of 2 taskruns have succeeded, want 2",
		run("Unknown"): "1 of 2 taskruns have succeeded, want 2",
		"":             "1 of 1 taskruns have succeeded, want 2",
	} {
		s := serve(t, func(w http.ResponseWriter, r *http.Request) {
			next, items := "more", run("True")
			if r.URL.Query().Get("continue") == next {
				next, items = "", secondPage
			}
			_, _ = fmt.Fprintf(w, `{"metadata": {"continue": %q}, "items": [%s]}`, next, items) // an error here also reaches the client under test
		})
		if got := fmt.Sprint(s.verify(t.Context(), batch{runs: 2}, []string{"ci"})); got != want {
			t.Errorf("with the second run %q: got %s, want %s", secondPage, got, want)
		}
	}
}

func TestGeneratedPipelineHasParallelTaskChains(t *testing.T) {
	text, err := batch{pipelines: true}.template()
	if err != nil {
		t.Fatal(err)
	}
	var run struct {
		Spec struct {
			PipelineSpec struct {
				Tasks []struct {
					Name     string
					TaskSpec struct{ Steps []struct{ Name string } }
					Params   []struct{ Name, Value string }
				}
			}
		}
	}
	if err := json.Unmarshal([]byte(text), &run); err != nil {
		t.Fatal(err)
	}
	tasks := run.Spec.PipelineSpec.Tasks
	if len(tasks) != pipelineTasks {
		t.Fatalf("got %d tasks, want %d", len(tasks), pipelineTasks)
	}
	for i, task := range tasks {
		before := fmt.Sprintf("$(tasks.t%02d.results.digest)", i-lanes)
		if waits := task.Params[0].Value == before; waits != (i >= lanes) || len(task.TaskSpec.Steps) != 2 {
			t.Errorf("task %d is %+v, want two steps, and from task %d on the param %s", i, task, lanes, before)
		}
	}
}

// kwok.yaml defines the pod statuses that the simulated nodes report. The controller must be able to read a task result and a
// start time from a succeeded pod's termination message.
func TestKwokPodsReportTerminationMessagesThatTheControllerCanParse(t *testing.T) {
	raw, err := os.ReadFile("kwok.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var succeeds string
	for document := range strings.SplitSeq(string(raw), "\n---\n") {
		var stage struct {
			Kind     string
			Metadata struct{ Name string }
			Spec     struct {
				Next struct{ StatusTemplate string }
			}
		}
		if err := yaml.Unmarshal([]byte(document), &stage); err != nil {
			t.Fatal(err)
		}
		if stage.Metadata.Name == "pod-succeeds" {
			succeeds = stage.Spec.Next.StatusTemplate
		}
	}
	_, rest, found := strings.Cut(succeeds, "message: '")
	message, _, ends := strings.Cut(rest, "'\n")
	if !found || !ends {
		t.Fatalf("no termination message in %q", succeeds)
	}
	var entries []struct {
		Key, Value string
		Type       int
	}
	const now = "2000-01-01T00:00:00.123456789Z"
	if err := json.Unmarshal([]byte(strings.ReplaceAll(message, "{{ $now | Quote }}", `"`+now+`"`)), &entries); err != nil {
		t.Fatal(err)
	}
	if len(entries) != 2 || entries[0].Key != "digest" || entries[0].Type != 1 || entries[1].Key != "StartedAt" || entries[1].Type != 3 {
		t.Errorf("unexpected termination message: %+v", entries)
	}
}

func TestWorkerPoolStopsAtTheFirstError(t *testing.T) {
	var done atomic.Int64
	err := inParallel(t.Context(), 10_000, func(ctx context.Context, n int) error {
		done.Add(1)
		if n == 40 {
			return fmt.Errorf("number %d", n)
		}
		if n > 40 { // block until the error cancels ctx, so that the other workers cannot run ahead
			<-ctx.Done()
		}
		return nil
	})
	if err == nil || err.Error() != "number 40" || done.Load() > 41+writers {
		t.Errorf("got the error %v after %d calls, want that of number 40, and at most one more call per writer", err, done.Load())
	}
}
