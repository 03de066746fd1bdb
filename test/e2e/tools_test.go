//go:build e2e

package e2e

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

// The test installs its own single-namespace controller, so that its CloudEvents sink and pruning policy do not affect other tests.
func TestMetricsCloudEventsPruneAndLintWork(t *testing.T) {
	s, cli := newSpace(t), program(t)
	var events sync.Map // the bodies of received CloudEvents, keyed by "TYPE SUBJECT"
	sink := serveOnNode(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if body, err := io.ReadAll(r.Body); err == nil {
			events.Store(r.Header.Get("Ce-Type")+" "+r.Header.Get("Ce-Subject"), string(body))
		}
	}))
	s.must("create", "configmap", "config-events", "--from-literal=sink=http://"+sink)
	s.must("create", "configmap", "config-observability", "--from-literal=metrics.count.enable-reason=true")
	// This installation cannot see whether the nodes have image volumes. If they do not, it would create a second pod, which the metrics count.
	s.installWith([]string{"pruning"}, "--prune-interval=1s",
		"    - {op: add, path: /spec/template/spec/containers/0/args/-, value: --entrypoint-mode=init-container}")

	const ours = "managedBy: " + localOwner + ", "
	s.create(runYAML("Pipeline", "release", "tasks: [{name: build, taskSpec: {steps: [{image: busybox, command: ['true']}]}}]") +
		runYAML("PipelineRun", "done", ours+"pipelineRef: {name: release}") +
		runYAML("PipelineRun", "pending", ours+"pipelineRef: {name: release}, status: PipelineRunPending") +
		runYAML("TaskRun", "held, finalizers: [example.com/hold]", ours+"taskRef: {name: missing}") +
		runYAML("TaskRun", "kept, labels: {keep: 'true'}", ours+"taskRef: {name: missing}"))
	t.Cleanup(func() { s.must("patch", "taskrun/held", "--type=merge", "-p", `{"metadata":{"finalizers":null}}`) })

	for _, want := range []string{"pipelinerun.started.v1 done", "pipelinerun.successful.v1 done", "taskrun.successful.v1 done-build",
		"taskrun.failed.v1 held", "taskrun.failed.v1 kept"} {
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

	// Give `millrace prune --dry-run` its policy in a separate namespace, so that the controller does not start deleting runs yet.
	policy := []string{"create", "configmap", "tekton-pruner-default-spec", "--from-literal=global-config=enforcedConfigLevel: namespace"}
	s.must("create", "configmap", "tekton-pruner-namespace-spec",
		"--from-literal=ns-config={ttlSecondsAfterFinished: 0, taskRuns: [{selector: [{matchLabels: {keep: 'true'}}], ttlSecondsAfterFinished: 86400}]}")
	preview := newNamedSpace(t, s.ns+"-preview")
	preview.must(policy...)
	out, err := millrace(t, cli, "prune", s.ns, "--dry-run", "--namespace", preview.ns)
	if err != nil || strings.Count(out, "ttlSecondsAfterFinished is 0 in ns-config") != 2 ||
		!strings.Contains(out, "pipelinerun/done ") || !strings.Contains(out, "taskrun/held ") {
		t.Errorf("dry run: %v\n%s", err, out)
	}

	s.must(policy...)
	exports(`prune_deleted_runs_total{resource="pipelineruns"} 1`)
	s.must("wait", "taskrun/held", "--for=jsonpath={.metadata.deletionTimestamp}", "--timeout="+patience.String())
	eventually(t, "only the unfinished, held and exempt runs", func() bool {
		return s.must("get", "pipelineruns,taskruns", "-o", "jsonpath={.items[*].metadata.name}") == "pending held kept"
	})

	preview.lintPredictsAFailedRun(cli) // tests `millrace lint` here to reuse the CLI binary
}

func TestMetricsAreServedUnderTektonsServiceName(t *testing.T) {
	eventually(t, "run metrics from Tekton's Service", func() bool {
		text, err := kubectl("", "get", "--raw", "/api/v1/namespaces/tekton-pipelines/services/tekton-pipelines-controller:http-metrics/proxy/metrics")
		return err == nil && strings.Contains(text, "\ntekton_pipelines_controller_running_taskruns_throttled_by_quota ")
	})
}

// copyAsDashboard copies a run in the same way as the Rerun button of the Tekton Dashboard.
func (s space) copyAsDashboard(source, name string) {
	var run struct {
		APIVersion string `json:"apiVersion"`
		Kind       string `json:"kind"`
		Metadata   struct {
			Name        string            `json:"name"`
			Labels      map[string]string `json:"labels"`
			Annotations map[string]string `json:"annotations"`
		} `json:"metadata"`
		Spec map[string]any `json:"spec"`
	}
	if err := json.Unmarshal([]byte(s.must("get", source, "-o", "json")), &run); err != nil {
		s.t.Fatal(err)
	}
	maps.DeleteFunc(run.Metadata.Labels, func(key, _ string) bool { return strings.HasPrefix(key, "tekton.dev/") })
	run.Metadata.Labels["dashboard.tekton.dev/rerunOf"], run.Metadata.Name = run.Metadata.Name, name
	delete(run.Spec, "status")
	raw, err := json.Marshal(run)
	if err != nil {
		s.t.Fatal(err)
	}
	s.create(string(raw))
}

func TestDashboardRerunAndTknCancelWorkInConcurrencyGroups(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	const (
		latest   = ", annotations: {millrace.dev/concurrency-group: g, millrace.dev/concurrency-policy: cancel-in-progress}"
		task     = "taskSpec: {steps: [{image: busybox, command: [sleep, '600']}]}"
		pipeline = "pipelineSpec: {tasks: [{name: a, " + task + "}]}"
	)
	cancel := func(name string) { // cancel with the same JSON patch that the tkn CLI sends
		s.must("patch", "pipelinerun", name, "--type=json", "-p", `[{"op":"replace","path":"/spec/status","value":"Cancelled"}]`)
		s.untilPipelineRun(name, "Cancelled")
		s.wantField("pipelinerun/"+name, ".status.conditions[0].message", fmt.Sprintf("PipelineRun %q was cancelled", name))
	}
	s.create(runYAML("TaskRun", "task"+latest, task))
	s.untilReason("task", "Running")
	s.create(runYAML("PipelineRun", "pipeline"+latest, pipeline))
	s.untilMessage("taskrun/task", `Superseded by "pipeline"`)
	s.untilCreated("pipeline-a")

	s.copyAsDashboard("taskrun/task", "task-copy")
	s.wantField("taskrun/task-copy", ".spec.statusMessage", "")
	s.untilMessage("taskrun/task-copy", "does not cancel the run of another commit")
	s.copyAsDashboard("pipelinerun/pipeline", "pipeline-copy")
	s.untilMessage("pipelinerun/pipeline", `Superseded by "pipeline-copy"`)
	s.untilReason("task-copy", "Running")
	s.must("patch", "taskrun", "task-copy", "--type=json", "-p", `[{"op":"replace","path":"/spec/status","value":"TaskRunCancelled"}]`)
	s.untilCreated("pipeline-copy-a")

	s.create(runYAML("PipelineRun", "queued, annotations: {millrace.dev/concurrency-group: g}", pipeline))
	s.untilPipelineRun("queued", "Queued")
	cancel("queued")
	cancel("pipeline-copy")
}

func (s space) lintPredictsAFailedRun(cli string) {
	t := s.t
	file := filepath.Join(t.TempDir(), "run.yaml")
	text := runYAML("Task", "t", "params: [{name: version}], steps: [{image: busybox, command: ['true']}]") + runYAML("TaskRun", "r", "taskRef: {name: t}")
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	if out, err := millrace(t, cli, "lint", file); err == nil || !strings.HasPrefix(out, file+`:4:65: spec.params: Task "t" requires the param "version"`) ||
		!strings.Contains(out, "[missing-param]\n") {
		t.Errorf("lint: %v\n%s", err, out)
	}
	s.create(text)
	s.completes("taskrun/r", "", "missing values", "[version]")
}
