package metrics

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"millrace/fifo"
	"millrace/indexer"
	"millrace/internal/controller/runs"
	"millrace/internal/controller/settings"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/taskrun"
	"millrace/test/util/require"
	"millrace/wire"
)

var succeeded = wire.NewFacet("status.conditions[type=Succeeded].status")

func scanned(tb testing.TB, text string) *wire.Object {
	tb.Helper()
	raw, err := yaml.YAMLToJSON([]byte(text))
	require.NoError(tb, err)
	o, err := wire.NewScanner(succeeded, wire.NewFacet(succeededReasonPath)).Scan(wire.JSON, raw)
	require.NoError(tb, err)
	return o
}

// CachedRuns returns a cache holding the given runs. config is the config-observability data, and is reread on every use.
func CachedRuns(tb testing.TB, config map[string]string, objects ...string) Runs {
	tb.Helper()
	store, s := indexer.New("runs"), settings.New(settings.Trace{})
	for _, text := range objects {
		o := scanned(tb, text)
		store.Apply(fifo.Entry{Key: o.Key(), Deltas: []fifo.Delta{{Type: fifo.Added, Object: o}}})
	}
	return Runs{runs.NewActive(store, succeeded), func() settings.Metrics {
		s.Take(settings.ConfigObservability, "1", config)
		return s.Now().Metrics
	}}
}

func inCI(name string) types.NamespacedName { return types.NamespacedName{Namespace: "ci", Name: name} }

func wantSeries(t *testing.T, r *Registry, containing string, want ...string) {
	t.Helper()
	var got []string
	for _, line := range scrape(t, r) {
		if series, ok := strings.CutPrefix(line, tektonMetricPrefix); ok && strings.Contains(series, containing) {
			got = append(got, series)
		}
	}
	slices.Sort(got)
	slices.Sort(want)
	require.Equal(t, got, want)
}

const scheduledPod = `
metadata: {name: p, namespace: ci, creationTimestamp: "2026-01-01T00:00:00Z", ownerReferences: [{name: build, controller: true}]}
status: {conditions: [{type: PodScheduled, status: "True", lastTransitionTime: "2026-01-01T00:00:02Z"}]}`

func TestTaskAndPipelineMetricLabelsAreDerivedFromTheRun(t *testing.T) {
	for _, c := range []struct{ metadata, spec, task, pipeline string }{
		{"labels: {tekton.dev/task: l, tekton.dev/pipeline: l}", "taskRef: {name: t}, pipelineRef: {name: p}", "t", "p"},
		{"labels: {tekton.dev/task: t, tekton.dev/pipeline: p}", "taskRef: {resolver: git}, pipelineRef: {resolver: git}", "t", "p"},
		{"labels: {tekton.dev/task: t, tekton.dev/pipeline: p}", "taskSpec: {}, pipelineSpec: {}", anonymousName, anonymousName},
		{"generateName: p-, labels: {tekton.dev/pipelineTask: t, tekton.dev/pipeline: p}", "taskSpec: {}, pipelineSpec: {}", "t", "p"},
		{"", "taskRef: {resolver: git}, pipelineRef: {resolver: git}", anonymousName, anonymousName},
	} {
		run := CachedRuns(t, nil, "{metadata: {name: a, namespace: ci, "+c.metadata+"}, spec: {"+c.spec+"}}").readLabelFields(inCI("a"))
		if run.taskName() != c.task || run.pipelineName() != c.pipeline {
			t.Errorf("%+v: got task %q and pipeline %q", c, run.taskName(), run.pipelineName())
		}
	}
}

func TestDurationMetricsFollowObservabilitySettings(t *testing.T) {
	r, config := New(), map[string]string{}
	in := CachedRuns(t, config, "{metadata: {name: build, namespace: ci, labels: {tekton.dev/pipeline: p}}, spec: {taskRef: {name: t}}}")
	tasks, pipelines, pods := r.TaskRuns(in), r.PipelineRuns(in), r.PodLatency(in)
	record := func() {
		tasks.Done(taskrun.Done{Key: inCI("build"), PipelineRun: "pr", Status: "True", Reason: "Succeeded", Duration: 10 * time.Second})
		pipelines.Done(pipelinerun.Done{Key: inCI("pr"), Pipeline: "p", Status: "False", Reason: "Cancelled", Duration: time.Minute})
		pods(indexer.Change{New: scanned(t, scheduledPod)})
	}
	record()
	wantSeries(t, r, `le="10"`,
		`pipelinerun_duration_seconds_bucket{namespace="ci",pipeline="p",status="cancelled",le="10"} 0`,
		`pipelinerun_taskrun_duration_seconds_bucket{namespace="ci",pipeline="p",status="success",task="t",le="10"} 1`,
		`taskruns_pod_latency_milliseconds_bucket{namespace="ci",task="t",le="10"} 0`)

	config["metrics.taskrun.level"], config["metrics.pipelinerun.level"], config["metrics.count.enable-reason"] = "taskrun", "pipelinerun", "true"
	record()
	wantSeries(t, r, "_sum",
		`pipelinerun_duration_seconds_sum{namespace="ci",pipeline="p",pipelinerun="pr",reason="Cancelled",status="cancelled"} 60`,
		`pipelinerun_taskrun_duration_seconds_sum{namespace="ci",pipeline="p",pipelinerun="pr",`+
			`reason="Succeeded",status="success",task="t",taskrun="build"} 10`,
		`taskruns_pod_latency_milliseconds_sum{namespace="ci",task="t",taskrun="build"} 2000`)

	config["metrics.taskrun.level"], config["metrics.pipelinerun.level"], config["metrics.count.enable-reason"] = "namespace", "namespace", "false"
	config["metrics.taskrun.duration-type"], config["metrics.pipelinerun.duration-type"] = "lastvalue", "lastvalue"
	record()
	record()
	wantSeries(t, r, "duration",
		`pipelinerun_duration_seconds{namespace="ci",status="cancelled"} 60`,
		`pipelinerun_taskrun_duration_seconds{namespace="ci",status="success"} 10`)
}

func TestGaugesCountRunningRunsByReason(t *testing.T) {
	var objects []string
	for i, reason := range []string{"ExceededResourceQuota", "ExceededResourceQuota", "ExceededNodeResources",
		"ResolvingTaskRef", "ResolvingPipelineRef", "ResolvingPipelineRef"} {
		objects = append(objects, fmt.Sprintf("{metadata: {name: r%d, namespace: ci}, spec: {pipelineRef: {name: p}}, "+
			"status: {conditions: [{type: Succeeded, status: Unknown, reason: %s}]}}", i, reason))
	}
	objects = append(objects,
		"{metadata: {name: done, namespace: ci}, status: {conditions: [{type: Succeeded, status: 'False', reason: ExceededResourceQuota}]}}")
	r, config := New(), map[string]string{}
	in := CachedRuns(t, config, objects...)
	r.TaskRuns(in)
	r.PipelineRuns(in)
	wantSeries(t, r, "running_", "running_pipelineruns 6", "running_taskruns 6",
		"running_pipelineruns_waiting_on_pipeline_resolution 2", "running_pipelineruns_waiting_on_task_resolution 1",
		"running_taskruns_throttled_by_node 1", "running_taskruns_throttled_by_quota 2", "running_taskruns_waiting_on_task_resolution_count 1")

	config["metrics.taskrun.throttle.enable-namespace"], config["metrics.running-pipelinerun.level"] = "true", "pipeline"
	wantSeries(t, r, "namespace", `running_pipelineruns{namespace="ci",pipeline="p"} 6`,
		`running_taskruns_throttled_by_node{namespace="ci"} 1`, `running_taskruns_throttled_by_quota{namespace="ci"} 2`)

	config["metrics.running-pipelinerun.level"], config["metrics.max-series"] = "pipelinerun", "1"
	wantSeries(t, r, "running_pipelineruns{", `running_pipelineruns{namespace="ci",pipeline="p",pipelinerun="r0"} 1`,
		`running_pipelineruns{otel_metric_overflow="true"} 5`)
}

func TestQuotaGaugeCountsOnlyRunsThatStillWait(t *testing.T) {
	run := func(name, status, message string) string {
		return fmt.Sprintf("{metadata: {name: %s, namespace: ci}, spec: {params: [{name: p, value: exceeded quota}]}, "+
			"status: {conditions: [{type: Succeeded, status: %q, message: %q}]}}", name, status, message)
	}
	const rejected = `r-a was rejected and will be retried: taskruns.tekton.dev "r-a" is forbidden: exceeded quota: counts`
	r := New()
	r.TaskRuns(CachedRuns(t, nil))
	r.PipelineRuns(CachedRuns(t, nil, run("waits", "Unknown", rejected), run("timed-out", "False", rejected), run("runs", "Unknown", "")))
	got := slices.DeleteFunc(scrape(t, r), func(line string) bool { return !strings.HasPrefix(line, "quota_") })
	require.Equal(t, got, []string{`quota_waiting_runs{resource="pipelineruns"} 1`, `quota_waiting_runs{resource="taskruns"} 0`})
}

func TestMetricSeriesAreCappedAndStaleOnesEvicted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := New()
		hooks := r.TaskRuns(CachedRuns(t, map[string]string{"metrics.max-series": "2"}))
		record := func(tasks ...string) {
			for _, task := range tasks {
				hooks.Done(taskrun.Done{Key: inCI("run"), Task: task, Status: "True"})
			}
		}
		const count = "taskrun_duration_seconds_count"
		const series = count + `{namespace="ci",status="success",task=`
		record("a", "b", "c", "d", "a")
		wantSeries(t, r, count, series+`"a"} 2`, series+`"b"} 1`, count+`{otel_metric_overflow="true",status="success"} 2`)
		time.Sleep(staleSeriesAge + time.Second)
		record("a")
		scrape(t, r)
		record("e")
		wantSeries(t, r, count, series+`"a"} 3`, series+`"e"} 1`)
	})
}

func BenchmarkScrape(b *testing.B) {
	for _, c := range []struct{ completed, series int }{{0, 1}, {50_000, 1}, {0, 2000}} {
		b.Run(fmt.Sprintf("completed=%d,series=%d", c.completed, c.series), func(b *testing.B) {
			objects := []string{"metadata: {name: running}"}
			for i := range c.completed {
				objects = append(objects, fmt.Sprintf("{metadata: {name: r%d}, status: {conditions: [{type: Succeeded, status: 'True'}]}}", i))
			}
			r := New().Part()
			hooks := r.TaskRuns(CachedRuns(b, nil, objects...))
			for i := range c.series {
				hooks.Done(taskrun.Done{Key: inCI("run"), Task: fmt.Sprint(i)})
			}
			b.ReportAllocs()
			for b.Loop() {
				if _, err := r.Prometheus.Gather(); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
