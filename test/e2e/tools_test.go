//go:build e2e

package e2e

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

// A single-namespace installation keeps the sink and the cleanup policy away from other tests.
func TestMetricsCloudEventsCleanupAndLint(t *testing.T) {
	s, cli := newSpace(t), program(t)
	var events sync.Map // "TYPE SUBJECT" to body
	sink := serveOnNode(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if body, err := io.ReadAll(r.Body); err == nil {
			events.Store(r.Header.Get("Ce-Type")+" "+r.Header.Get("Ce-Subject"), string(body))
		}
	}))
	s.must("create", "configmap", "config-events", "--from-literal=sink=http://"+sink)
	s.must("create", "configmap", "config-observability", "--from-literal=metrics.count.enable-reason=true")
	s.installWith([]string{"pruning"}, "--prune-interval=1s")

	const ours = "managedBy: " + oneOnly + ", "
	s.create(runYAML("Pipeline", "release", "tasks: [{name: build, taskSpec: {steps: [{image: busybox, command: ['true']}]}}]") +
		runYAML("PipelineRun", "done", ours+"pipelineRef: {name: release}") +
		runYAML("PipelineRun", "pending", ours+"pipelineRef: {name: release}, status: PipelineRunPending") +
		runYAML("TaskRun", "held, finalizers: [example.com/hold]", ours+"taskRef: {name: missing}") +
		runYAML("TaskRun", "kept, labels: {keep: 'true'}", ours+"taskRef: {name: missing}"))
	t.Cleanup(func() { s.must("patch", "taskrun/held", "--type=merge", "-p", `{"metadata":{"finalizers":null}}`) })

	for _, want := range []string{"pipelinerun.started.v1 done", "pipelinerun.successful.v1 done", "taskrun.successful.v1 done-build", "taskrun.failed.v1 held", "taskrun.failed.v1 kept"} {
		eventually(t, "the CloudEvent "+want, func() bool {
			body, _ := events.Load("dev.tekton.event." + want)
			return strings.Contains(fmt.Sprint(body), `Run":{"apiVersion":"tekton.dev/v1beta1"`)
		})
	}
	exports := func(series string) {
		eventually(t, series, func() bool {
			text, err := kubectl("", "get", "--raw", "/api/v1/namespaces/"+s.ns+"/services/millrace-controller:metrics/proxy/metrics")
			return err == nil && strings.Contains(text, strings.ReplaceAll(series, "NS", s.ns)+"\n")
		})
	}
	exports(`pipelinerun_duration_seconds_count{namespace="NS",pipeline="release",reason="Succeeded",status="success"} 1`)
	exports(`pipelinerun_taskrun_duration_seconds_count{namespace="NS",pipeline="release",reason="Succeeded",status="success",task="build"} 1`)
	exports(`taskruns_pod_latency_milliseconds_count{namespace="NS",task="build"} 1`)

	// The preview reads a copy of the global policy from a namespace that has no controller.
	policy := []string{"create", "configmap", "tekton-pruner-default-spec", "--from-literal=global-config=enforcedConfigLevel: namespace"}
	s.must("create", "configmap", "tekton-pruner-namespace-spec",
		"--from-literal=ns-config={ttlSecondsAfterFinished: 0, taskRuns: [{selector: [{matchLabels: {keep: 'true'}}], ttlSecondsAfterFinished: 86400}]}")
	preview := space{t, s.ns + "-preview"}
	s.kubectl("create", "namespace", preview.ns)
	t.Cleanup(func() { s.kubectl("delete", "namespace", preview.ns, "--wait=false") })
	preview.must(policy...)
	out, err := millrace(t, cli, "prune", s.ns, "--dry-run", "--namespace", preview.ns)
	if err != nil || strings.Count(out, "ttlSecondsAfterFinished is 0 in ns-config") != 2 || !strings.Contains(out, "pipelinerun/done ") || !strings.Contains(out, "taskrun/held ") {
		t.Errorf("dry run: %v\n%s", err, out)
	}

	s.must(policy...)
	exports(`prune_deleted_runs_total{resource="pipelineruns"} 1`)
	s.must("wait", "taskrun/held", "--for=jsonpath={.metadata.deletionTimestamp}", "--timeout="+patience.String())
	eventually(t, "only the unfinished, held and exempt runs", func() bool {
		return s.must("get", "pipelineruns,taskruns", "-o", "jsonpath={.items[*].metadata.name}") == "pending held kept"
	})

	preview.lintPredictsAFailedRun(cli) // in this test, to build the binary only once
}

func TestTektonsMetricsServiceWorks(t *testing.T) {
	eventually(t, "run metrics from Tekton's Service", func() bool {
		text, err := kubectl("", "get", "--raw", "/api/v1/namespaces/tekton-pipelines/services/tekton-pipelines-controller:http-metrics/proxy/metrics")
		return err == nil && strings.Contains(text, "\ntekton_pipelines_controller_running_taskruns_throttled_by_quota ")
	})
}

func (s space) lintPredictsAFailedRun(cli string) {
	t := s.t
	file := filepath.Join(t.TempDir(), "run.yaml")
	text := runYAML("Task", "t", "params: [{name: version}], steps: [{image: busybox, command: ['true']}]") + runYAML("TaskRun", "r", "taskRef: {name: t}")
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	if out, err := millrace(t, cli, "lint", file); err == nil || !strings.HasPrefix(out, file+`:4:65: spec.params: Task "t" requires the param "version"`) || !strings.Contains(out, "[missing-param]\n") {
		t.Errorf("lint: %v\n%s", err, out)
	}
	s.create(text)
	s.completes("taskrun/r", "", "missing values", "[version]")
}
