//go:build e2e

package e2e

import (
	"bufio"
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"millrace/test/util/audit"
	"millrace/test/util/cgroup"
	"millrace/test/util/remotes"
)

// Run the benchmarks in this file with -benchtime=1x, against a controller that has just started.

// BenchmarkLargeRepository resolves the last file of a 200 MB commit, from a server
// without partial clone.
func BenchmarkLargeRepository(b *testing.B) {
	host, files, blob := remotes.New(b), map[string]string{"task": remoteTask}, make([]byte, 100_000)
	for i := range 2000 {
		_, _ = rand.Read(blob)
		files[fmt.Sprint("data/", i)] = string(blob)
	}
	host.Git("config", "core.compression", "0")
	host.Git("config", "pack.window", "0") // disable git delta compression, which would dominate the measured time
	host.Commit(files)
	ref := resolverRef("git", "url=http://"+serveOnNode(b, host)+"/repo", "pathInRepo=task")
	idle := controllerMiB(b, "VmRSS")
	for b.Loop() {
		startRuns(b, 1, ref)
	}
	b.ReportMetric(idle, "idle-MiB")
	b.ReportMetric(controllerMiB(b, "VmHWM")-idle, "added-MiB")
}

// BenchmarkTwentyTasks compares resolving 20 Tasks from a 200 MB git repository with running git clone --depth=1 on it.
// The Tasks come last in the packfile, which is the worst case.
func BenchmarkTwentyTasks(b *testing.B) {
	const tasks, rounds = 20, 5
	host, files, blob := remotes.New(b), map[string]string{}, make([]byte, 100_000)
	for i := range 2000 {
		_, _ = rand.Read(blob)
		files[fmt.Sprint("data/", i)] = base64.StdEncoding.EncodeToString(blob) // use compressible data, so that clients pay for decompression
	}
	var packs atomic.Int32
	server := serveOnNode(b, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if remotes.RequestsPack(r) {
			packs.Add(1)
		}
		host.ServeHTTP(w, r)
	}))
	var pipelineTasks []string
	for i := range tasks {
		path := fmt.Sprint("tekton/t", i)
		files[path] = strings.Replace(remoteTask, "name: remote", fmt.Sprint("name: t", i), 1)
		pipelineTasks = append(pipelineTasks, fmt.Sprintf("{name: t%d, taskRef: %s}", i, resolverRef("git", "url=http://"+server+"/repo", "pathInRepo="+path)))
	}
	host.Git("config", "pack.window", "0") // disable git delta compression, which would dominate the measured time
	host.Commit(files)
	host.Git("repack", "-ad")
	loopback := httptest.NewServer(host)
	defer loopback.Close()
	run := runYAML("PipelineRun", "run",
		"taskRunTemplate: {podTemplate: {schedulerName: none}}, pipelineSpec: {tasks: ["+strings.Join(pipelineTasks, ", ")+"]}")
	idle, clone := controllerMiB(b, "VmRSS"), filepath.Join(b.TempDir(), "clone")
	var ratios []float64
	for b.Loop() {
		for range rounds {
			start := time.Now()
			host.Git("clone", "--quiet", "--depth=1", loopback.URL+"/repo", clone)
			cloned := time.Since(start)
			if err := os.RemoveAll(clone); err != nil {
				b.Fatal(err)
			}
			started := timeUntilPods(b, run, tasks)
			b.Logf("git clone: %.2f s, PipelineRun: %.2f s", cloned.Seconds(), started.Seconds())
			ratios = append(ratios, started.Seconds()/cloned.Seconds())
		}
	}
	slices.Sort(ratios)
	b.ReportMetric(ratios[len(ratios)/2], "median-start/clone")
	b.ReportMetric(float64(packs.Load())/float64(len(ratios)), "packs/run")
	b.ReportMetric(idle, "idle-MiB")
	b.ReportMetric(controllerMiB(b, "VmHWM"), "peak-MiB")
}

// timeUntilPods creates a run and returns the time until it has n pods. It uses a new
// namespace, so that no earlier download is reused.
func timeUntilPods(b *testing.B, run string, n int) time.Duration {
	b.Helper()
	namespace, kube := benchNamespace(b)
	ctx, cancel := context.WithTimeout(b.Context(), patience)
	watch := exec.CommandContext(ctx, "kubectl", "-n", namespace, "get", "pods", "--watch", "-o", "name")
	names, err := watch.StdoutPipe()
	if err = errors.Join(err, watch.Start()); err != nil {
		b.Fatal(err)
	}
	defer func() { cancel(); _ = watch.Wait() }()
	start, pods := time.Now(), map[string]bool{}
	kube(run, "create", "--validate=false", "-f", "-")
	for lines := bufio.NewScanner(names); len(pods) < n; pods[lines.Text()] = true {
		if !lines.Scan() {
			b.Fatal(kube("", "get", "pipelineruns", "-o", "jsonpath={.items[*].status.conditions}"))
		}
	}
	return time.Since(start)
}

// BenchmarkPinnedReference compares 200 TaskRuns that fetch their Task from a fixed git commit with 200 that use an in-cluster Task.
func BenchmarkPinnedReference(b *testing.B) {
	host := remotes.New(b)
	var fetches atomic.Int32
	server := serveOnNode(b, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if remotes.RequestsPack(r) {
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

// benchNamespace creates a namespace and returns a function that runs kubectl in it.
func benchNamespace(b *testing.B) (namespace string, run func(stdin string, args ...string) string) {
	b.Helper()
	namespace = "bench-" + strings.ToLower(rand.Text())
	run = func(stdin string, args ...string) string {
		out, err := kubectl(stdin, append(args, "-n", namespace)...)
		if err != nil {
			b.Fatal(err)
		}
		return out
	}
	run("", "create", "namespace", namespace)
	b.Cleanup(func() { run("", "delete", "namespace", namespace, "--wait=false") })
	run("", "wait", "--for=create", "serviceaccount/default")
	return namespace, run
}

// startRuns creates n TaskRuns whose pods are never scheduled. It returns the API calls that the controller made
// until every run had a pod.
func startRuns(b *testing.B, n int, ref string) map[string]int {
	b.Helper()
	namespace, run := benchNamespace(b)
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
