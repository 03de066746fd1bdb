package cli

import (
	"fmt"
	"io"
	"net/http/httptest"
	"net/url"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/internal/controller/inspect"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
	"millrace/test/util/testserver"
	"millrace/workqueue"
)

// BenchmarkCommands runs each command that reads many objects or files, for 60 and for 600 runs of four tasks.
// The metric scanned counts all objects of a resource for each list, because an API server reads them all to apply a selector.
// The times include those of the simulated API server.
func BenchmarkCommands(b *testing.B) {
	for _, runs := range []int{60, 600} {
		server := testserver.Start(b, apiserver.Config{})
		port := httptest.NewServer(server)
		b.Cleanup(port.Close)
		b.Setenv("KUBECONFIG", require.TempFile(b, "kubeconfig", fmt.Sprintf(
			`{clusters: [{name: a, cluster: {server: %q}}], contexts: [{name: a, context: {cluster: a, namespace: team}}], current-context: a}`, port.URL)))
		storeRuns(server, runs)
		words := strings.NewReplacer("DIR", writePipelines(b, runs), "URL", serveKeys(b, runs))
		for _, line := range []string{
			"list", "list --limit=1000 -o json", "resources ci", "cancel --last", "cache list", "prune --dry-run", "preflight", "why ci-0 --server URL",
			"config", "lint DIR", "delete --all --yes",
		} {
			b.Run(fmt.Sprint(line, "/", runs), func(b *testing.B) {
				var requests, scanned int
				for b.Loop() {
					var errOut strings.Builder
					code := App{}.Execute(b.Context(), strings.Fields(words.Replace(line)), os.Getenv, io.Discard, &errOut)
					if code != 0 && errOut.Len() > 0 { // preflight finds blockers, and prints them on stdout
						b.Fatalf("exit code %d: %s", code, &errOut)
					}
					b.StopTimer()
					if strings.HasPrefix(line, "delete") {
						storeRuns(server, runs)
					}
					requests, scanned = countRequests(b, server)
					b.StartTimer()
				}
				b.ReportMetric(float64(requests), "requests")
				b.ReportMetric(float64(scanned), "scanned")
			})
		}
	}
}

func countRequests(b *testing.B, server *testserver.Server) (requests, scanned int) {
	b.Helper()
	for _, request := range server.TakeRequests() {
		target, err := url.Parse(strings.Fields(request)[1])
		require.NoError(b, err)
		if requests++; slices.Contains(server.Resources(), path.Base(target.Path)) && target.Query().Get("continue") == "" {
			scanned += len(server.Objects(path.Base(target.Path)))
		}
	}
	return requests, scanned
}

// storeRuns stores completed runs of the pipeline ci, each with four TaskRuns and a build cache.
func storeRuns(server *testserver.Server, runs int) {
	const task = `{steps: [{name: s, image: busybox, script: "true"}]}`
	pipeline := strings.ReplaceAll("{tasks: [{name: a, TASK}, {name: b, TASK}, {name: c, TASK}, {name: d, TASK}]}", "TASK", "taskSpec: "+task)
	var caches strings.Builder
	for i := range runs {
		name := fmt.Sprint("ci-", i)
		server.Apply("pipelineruns/team/"+name, ranAt(1, "True"), fmt.Sprintf(`{metadata: {uid: %s, labels: {tekton.dev/pipeline: ci}},
  spec: {pipelineSpec: %s}, status: {pipelineSpec: %[2]s, childReferences: [{kind: TaskRun, name: %[1]s-a}]}}`, name, pipeline))
		for _, t := range []string{"a", "b", "c", "d"} {
			server.Apply("taskruns/team/"+name+"-"+t, ranAt(1, "True"), fmt.Sprintf(`{metadata: {
  labels: {tekton.dev/pipelineRun: %s, tekton.dev/pipelineTask: %s},
  ownerReferences: [{apiVersion: tekton.dev/v1, kind: PipelineRun, name: %[1]s, uid: %[1]s, controller: true}]},
  spec: {taskSpec: %[3]s}, status: {taskSpec: %[3]s, annotations: {millrace.dev/step-usage: '[{"step":"s","memoryBytes":3000000}]'}}}`, name, t, task))
		}
		fmt.Fprintf(&caches, `%s: '{"name": %[1]q, "started": %q}',`, name, time.Now().Format(time.RFC3339))
	}
	server.Apply("resolutionrequests/team/millrace-caches", "status: {annotations: {"+caches.String()+"}}")
	server.Apply("configmaps/tekton-pipelines/tekton-pruner-default-spec", `data: {global-config: "successfulHistoryLimit: 5"}`)
}

// writePipelines returns a directory of services. Each has a Pipeline, and its own Task with the name that all of them use.
func writePipelines(b *testing.B, services int) string {
	b.Helper()
	dir := b.TempDir()
	for i := range services {
		require.WriteFile(b, fmt.Sprint(dir, "/", i, "/tasks/build.yaml"),
			fmt.Sprintf("{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: build}, spec: {steps: [{image: i%d}]}}", i))
		require.WriteFile(b, fmt.Sprint(dir, "/", i, "/ci.yaml"),
			"{apiVersion: tekton.dev/v1, kind: Pipeline, metadata: {name: ci}, spec: {tasks: [{name: a, taskRef: {name: build}}]}}")
	}
	return dir
}

// serveKeys returns the debug URL of a controller that has a key in its queue for each run.
func serveKeys(b *testing.B, runs int) string {
	b.Helper()
	inspector := inspect.New("v1", func() bool { return true })
	inspector.Controller("taskrun", "taskruns")
	shown := inspector.Controller("pipelinerun", "pipelineruns")
	queue := workqueue.New(workqueue.Config[types.NamespacedName]{Trace: shown.Queue(workqueue.Trace[types.NamespacedName]{})})
	shown.Attach(queue, nil)
	for i := range runs {
		queue.Add(types.NamespacedName{Namespace: "team", Name: fmt.Sprint("ci-", i)}, workqueue.Cause{Source: "taskruns", Event: "update"})
	}
	server := httptest.NewServer(inspector.Handler())
	b.Cleanup(server.Close)
	return server.URL
}
