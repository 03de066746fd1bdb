//go:build e2e

package e2e

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"millrace/test/util/audit"
)

// BenchmarkQueue measures the time from one TaskRun's completion until the next queued TaskRun in its concurrency group starts.
// It also counts the controller's API writes per run.
func BenchmarkQueue(b *testing.B) {
	needKwok(b)
	for _, queued := range []int{50, 5000} {
		b.Run(fmt.Sprint(queued), func(b *testing.B) { benchmarkQueue(b, queued) })
	}
}

func benchmarkQueue(b *testing.B, queued int) {
	b.Helper()
	const handovers = 20
	ns := fmt.Sprint("queue-", queued)
	must := func(stdin string, args ...string) string {
		out, err := kubectl(stdin, append([]string{"-n", ns}, args...)...)
		if err != nil {
			b.Fatal(err)
		}
		return out
	}
	must("", "create", "namespace", ns)
	b.Cleanup(func() { must("", "delete", "namespace", ns, "--wait=false") })
	runs := make([]string, queued+handovers)
	for i := range runs {
		runs[i] = fmt.Sprintf(`
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r%d, annotations: {millrace.dev/concurrency-group: g}}
spec: {%s, taskSpec: {steps: [{image: busybox, script: "true"}]}}`, i, onKwok)
	}
	for batch := range slices.Chunk(runs, 500) {
		must(strings.Join(batch, "\n---"), "create", "--validate=false", "-f", "-")
	}
	last := fmt.Sprint("taskrun/r", len(runs)-1)
	must("", "wait", last, "--for=jsonpath={.status.conditions[0].reason}=Queued", "--timeout="+patience.String())
	time.Sleep(5 * time.Second)
	until := watchTaskRuns(b, ns, must("", "get", last, "-o", "jsonpath={.metadata.resourceVersion}"))
	before := controllerWrites(b, ns)
	var delays []time.Duration
	for i := range handovers {
		go kubectl("", "-n", ns, "label", "pod", fmt.Sprintf("r%d-pod", i), "finish=now") //nolint:errcheck // a failure shows up as a watch timeout
		freed := until(fmt.Sprint("r", i), "Succeeded")
		delays = append(delays, until(fmt.Sprint("r", i+1), "").Sub(freed))
		until(fmt.Sprint("r", i+1), "Running")
	}
	time.Sleep(2 * time.Second)
	slices.Sort(delays)
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(delays[handovers/2].Seconds()*1000, "median-ms")
	b.ReportMetric(delays[handovers-1].Seconds()*1000, "max-ms")
	b.ReportMetric(float64(controllerWrites(b, ns)-before)/handovers, "writes/run")
}

// watchTaskRuns returns a function that waits until a TaskRun has the given condition reason. "" matches any reason except Queued.
func watchTaskRuns(b *testing.B, ns, version string) func(name, reason string) time.Time {
	b.Helper()
	next := taskRunEvents(b, ns, version)
	return func(name, reason string) time.Time {
		for {
			if r := next(); r.Metadata.Name == name && r.reason() != "Queued" && strings.HasPrefix(r.reason(), reason) {
				return time.Now()
			}
		}
	}
}

// taskRunEvents watches TaskRuns. The returned function blocks until the next watch event, and returns that event's TaskRun.
func taskRunEvents(b *testing.B, ns, version string) func() run {
	b.Helper()
	watch := exec.CommandContext(b.Context(), "kubectl", "get", "--raw",
		"/apis/tekton.dev/v1/namespaces/"+ns+"/taskruns?watch=true&timeoutSeconds=300&resourceVersion="+version)
	out, err := watch.StdoutPipe()
	if err == nil {
		err = watch.Start()
	}
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = watch.Wait() })
	time.Sleep(2 * time.Second) // let the watch connect first, or early events would arrive in one batch and distort the timings
	events := json.NewDecoder(out)
	return func() run {
		var event struct{ Object run }
		if err := events.Decode(&event); err != nil {
			b.Fatalf("watching TaskRuns: %v", err)
		}
		return event.Object
	}
}

// controllerWrites counts the controller's API writes in a namespace, excluding Events.
func controllerWrites(b *testing.B, ns string) (n int) {
	b.Helper()
	calls, err := audit.Calls(os.Getenv("AUDIT_LOG"), controller, ns)
	if err != nil {
		b.Fatal(err)
	}
	for call, count := range calls {
		if verb, resource, _ := strings.Cut(call, " "); verb != "get" && verb != "list" && resource != "events" {
			n += count
		}
	}
	return n
}
