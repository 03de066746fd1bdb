//go:build e2e

package e2e

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"millrace/internal/testing/audit"
	"millrace/internal/testing/cgroup"
	"millrace/internal/testing/remotes"
)

// Run these with -benchtime=1x, on a controller that has just started.

// BenchmarkLargeRepository resolves the last file of a 200 MB commit, from a server
// without partial clone.
func BenchmarkLargeRepository(b *testing.B) {
	host, files, blob := remotes.New(b), map[string]string{"task": remoteTask}, make([]byte, 100_000)
	for i := range 2000 {
		_, _ = rand.Read(blob)
		files[fmt.Sprint("data/", i)] = string(blob)
	}
	host.Git("config", "core.compression", "0")
	host.Git("config", "pack.window", "0") // a search for deltas would dominate the time
	host.Commit(files)
	ref := resolverRef("git", "url=http://"+serveOnNode(b, host)+"/repo", "pathInRepo=task")
	idle := controllerMiB(b, "VmRSS")
	for b.Loop() {
		startRuns(b, 1, ref)
	}
	b.ReportMetric(idle, "idle-MiB")
	b.ReportMetric(controllerMiB(b, "VmHWM")-idle, "added-MiB")
}

// BenchmarkPinnedReference compares 200 runs of one commit with 200 runs of a local Task.
func BenchmarkPinnedReference(b *testing.B) {
	host := remotes.New(b)
	var fetches atomic.Int32
	server := serveOnNode(b, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			fetches.Add(1)
		}
		host.ServeHTTP(w, r)
	}))
	ref := resolverRef("git", "url=http://"+server+"/repo", "pathInRepo=task", "revision="+host.Commit(map[string]string{"task": remoteTask}))
	for b.Loop() {
		b.Log("git:", startRuns(b, 200, ref))
		b.Log("local:", startRuns(b, 200, "{name: remote}"))
	}
	b.ReportMetric(float64(fetches.Load())/float64(b.N), "fetches/op")
}

// startRuns returns the controller's API calls until n TaskRuns report their pods,
// which are never scheduled.
func startRuns(b *testing.B, n int, ref string) map[string]int {
	b.Helper()
	namespace := "bench-" + strings.ToLower(rand.Text())
	run := func(stdin string, args ...string) string {
		out, err := kubectl(stdin, append(args, "-n", namespace)...)
		if err != nil {
			b.Fatal(err)
		}
		return out
	}
	run("", "create", "namespace", namespace)
	b.Cleanup(func() { run("", "delete", "namespace", namespace, "--wait=false") })
	run("", "wait", "--for=create", "serviceaccount/default")
	objects := []string{"---\n" + remoteTask + "\n"}
	for i := range n {
		objects = append(objects, runYAML("TaskRun", fmt.Sprint("run-", i), "podTemplate: {schedulerName: none}, taskRef: "+ref))
	}
	run(strings.Join(objects, ""), "create", "-f", "-")
	for start := time.Now(); len(strings.Fields(run("", "get", "taskruns", "-o", "jsonpath={.items[*].status.podName}"))) < n; time.Sleep(time.Second) {
		if time.Since(start) > patience {
			b.Fatal(run("", "get", "taskruns"))
		}
	}
	calls, err := audit.Calls(os.Getenv("AUDIT_LOG"), controller, namespace)
	if err != nil {
		b.Fatal(err)
	}
	return calls
}

func controllerMiB(b *testing.B, field string) float64 {
	b.Helper()
	uid, err := kubectl("", "-n", "tekton-pipelines", "get", "pods", "-l", "app.kubernetes.io/name=millrace", "-o", "jsonpath={.items[0].metadata.uid}")
	if err != nil {
		b.Fatal(err)
	}
	pids, err := cgroup.Find(uid, "millrace")
	if len(pids) != 1 {
		b.Fatal(pids, err)
	}
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pids[0]))
	if err != nil {
		b.Fatal(err)
	}
	_, value, _ := strings.Cut(string(status), field+":")
	var kib float64
	if _, err := fmt.Sscan(value, &kib); err != nil {
		b.Fatal(err)
	}
	return kib / 1024
}
