package metrics

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"k8s.io/apimachinery/pkg/types"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"millrace/fifo"
	"millrace/indexer"
	"millrace/internal/controller/shard"
	"millrace/internal/controller/stagemetrics"
	"millrace/internal/controller/tracing"
	"millrace/internal/controller/webhook"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/taskrun"
	"millrace/reconcile"
	"millrace/reflector"
	"millrace/test/util/golden"
	"millrace/test/util/require"
	"millrace/test/util/testserver"
	"millrace/wire"
	"millrace/workqueue"
)

// wired returns a registry for one informer, workqueue and worker pool, with a sample recorded for every metric.
func wired(t *testing.T) *Registry {
	t.Helper()
	r := New()
	key := types.NamespacedName{Namespace: "ci", Name: "build"}

	trace, watchQueue := r.Queue("taskrun")
	queue := workqueue.New(workqueue.Config[types.NamespacedName]{Name: "taskrun", Trace: trace})
	watchQueue(queue)
	queue.Add(key, workqueue.Cause{Source: "pods", Event: "update"})

	seen := r.Chain("pods")
	pods := indexer.New("pods")
	podFIFO := fifo.New(pods, fifo.Config{Trace: seen.FIFO})
	seen.Watch(stagemetrics.Stages{Reflector: watched(t), FIFO: podFIFO, Indexer: pods})
	seen.Source.Event("ADDED")
	seen.Source.Listed(reflector.List{Cause: reflector.CauseStart})
	seen.Source.Failed(reflector.Failure{In: reflector.Watching, Err: errors.New("refused")})
	fill(t, podFIFO, pods)

	pool := r.Pool("taskrun", 16)
	pool.OnStart(key)
	pool.OnReconcile(reconcile.Reconciled{Key: key, Outcome: reconcile.Succeeded, Took: time.Millisecond,
		Causes: []workqueue.Cause{{Source: "pods", Event: "update", Count: 3}}})

	r.Alarms("taskrun", reconcile.NewPool("taskrun", queue, nil, reconcile.PoolConfig{}))

	cached := CachedRuns(t, nil)
	r.PodLatency(cached)(indexer.Change{New: scanned(t, scheduledPod)})
	r.CloudEvents()
	r.Pruner()
	r.Prestart()
	r.BuildCaches()
	runs := r.TaskRuns(cached)
	runs.Done(taskrun.Done{Key: key, Status: "True", Duration: time.Second})
	runs.FellBack(key, "no image volumes")
	pipelines := r.PipelineRuns(cached)
	pipelines.Done(pipelinerun.Done{Key: key, Status: "False", Reason: "Cancelled", Duration: time.Second})
	runs.Done(taskrun.Done{Key: key, Status: "True", Duration: time.Second, PipelineRun: "release"})
	r.Leader("millrace-controller")(true)
	r.Concurrency("taskruns", func() int { return 1 })(time.Second)
	sharing := r.Sharding()
	sharing.Looked(4, 2)
	sharing.Began(shard.Range{To: 1 << 62})
	hook := r.Webhook()
	hook.Answered(webhook.PathValidate, http.StatusOK, time.Millisecond)
	hook.HandshakeFailed()
	r.Certificate(func() time.Time { return time.Unix(1764500000, 0) })
	r.Events()("final", "sent")
	r.Settings()("config-defaults", "default-timeout-minutes", true)
	spans := r.Tracing()
	spans.Delivered(512)
	spans.Dropped(tracing.Full, 3)

	next := promhttp.RoundTripperFunc(func(*http.Request) (*http.Response, error) { return &http.Response{StatusCode: http.StatusOK}, nil })
	request := httptest.NewRequest(http.MethodGet, "https://server/api/v1/pods", nil)
	if _, err := r.Transport()(next).RoundTrip(request); err != nil { //nolint:bodyclose // the fake response has no body
		t.Fatal(err)
	}
	return r
}

// watched returns a reflector that has received a watch event.
func watched(t *testing.T) *reflector.Reflector {
	t.Helper()
	const events = `{"type":"BOOKMARK","object":{"apiVersion":"v1","kind":"Pod",` +
		`"metadata":{"resourceVersion":"7","annotations":{"k8s.io/initial-events-end":"true"}}}}
{"type":"ADDED","object":{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p","namespace":"ci","uid":"u","resourceVersion":"8"}}}
`
	server := testserver.Serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, events)
		w.(http.Flusher).Flush()
		<-r.Context().Done()
	}))
	client := typedcorev1.NewForConfigOrDie(server.Config()).RESTClient()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	store := indexer.New("pods")
	source := reflector.New(client, "pods", fifo.New(store, fifo.Config{}), reflector.Config{
		Trace: reflector.Trace{Event: func(wire.EventType) { cancel() }},
	})
	if err := source.Run(ctx); err != nil && ctx.Err() == nil {
		t.Fatal(err)
	}
	if source.Status().LastEvent.IsZero() {
		t.Fatal("no watch event arrived within a minute")
	}
	return source
}

// fill puts one pod through the FIFO into the store.
func fill(t *testing.T, f *fifo.FIFO, x *indexer.Indexer) {
	t.Helper()
	pod, err := wire.Scan(wire.JSON, []byte(`{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p","namespace":"ci","uid":"u","resourceVersion":"7"}}`))
	require.NoError(t, err)
	f.Begin()
	require.NoError(t, f.Item(pod))
	f.Commit("7")
	f.Close()
	require.NoError(t, x.Run(context.Background(), f))
}

func scrape(t *testing.T, r *Registry) []string {
	t.Helper()
	return strings.Split(strings.TrimSuffix(served(t, r), "\n"), "\n")
}

// Dashboards and alerts depend on the metric names and labels, so changes must be deliberate.
func TestNamesAndLabelsMatchGoldenFile(t *testing.T) {
	var series []string
	for _, line := range scrape(t, wired(t)) {
		name, _, _ := strings.Cut(line, " ")
		own := !strings.HasPrefix(name, "#") && !strings.HasPrefix(name, "go_") && !strings.HasPrefix(name, "process_") && !strings.HasPrefix(name, "promhttp_")
		if own && !strings.Contains(name, "_bucket{") {
			series = append(series, line[:strings.LastIndex(line, " ")])
		}
	}
	slices.Sort(series)
	golden.Compare(t, "testdata/series.txt", strings.Join(series, "\n")+"\n")
}

func TestMetricsReportTheRecordedValues(t *testing.T) {
	lines := scrape(t, wired(t))
	for _, want := range []string{
		`workqueue_depth{name="taskrun"} 1`,
		`workqueue_adds_total{name="taskrun"} 1`,
		`informer_store_objects{resource="pods",tier="plain"} 1`,
		`informer_store_resource_version{resource="pods"} 7`,
		`informer_processing_latency_seconds_count{resource="pods"} 1`,
		`controller_runtime_active_workers{controller="taskrun"} 0`,
		`controller_runtime_reconcile_total{controller="taskrun",result="success"} 1`,
		`controller_runtime_webhook_requests_total{code="200",webhook="/validate"} 1`,
		`webhook_tls_handshake_errors_total 1`,
		`webhook_certificate_expiry_timestamp_seconds 1.7645e+09`,
		`reconcile_trigger_total{cause="pods update",controller="taskrun"} 3`,
		`reconcile_hot_loop_keys{controller="taskrun"} 0`,
		`tekton_pipelines_controller_taskrun_total{status="success"} 2`,
		`leader_election_master_status{name="millrace-controller"} 1`,
		`rest_client_requests_total{code="200",host="server",method="GET"} 1`,
	} {
		if !slices.Contains(lines, want) {
			t.Errorf("/metrics lacks the line %s", want)
		}
	}
}

func TestMetricsPassPromlint(t *testing.T) {
	problems, err := testutil.GatherAndLint(wired(t).Prometheus)
	require.NoError(t, err)
	for _, p := range problems {
		// These two names violate Prometheus conventions, but must match Tekton's.
		if p.Metric != tektonMetricPrefix+"taskruns_pod_latency_milliseconds" &&
			p.Metric != tektonMetricPrefix+"running_taskruns_waiting_on_task_resolution_count" {
			t.Errorf("the linter reports for %s: %s", p.Metric, p.Text)
		}
	}
}

// Registry.Part creates a sub-registry and discards the previous sub-registry's metrics. Metrics on the root registry are kept.
func TestCreatingASubRegistryDiscardsMetricsOfThePreviousSubRegistry(t *testing.T) {
	r := New()
	r.Chain("secrets")
	for range 2 {
		part := r.Part()
		part.Chain("pods").Foreign()
		got := served(t, r)
		for _, want := range []string{`informer_foreign_objects_total{resource="pods"} 1`, `informer_foreign_objects_total{resource="secrets"} 0`} {
			if !strings.Contains(got, want+"\n") {
				t.Errorf("%s is missing", want)
			}
		}
	}
	r.Part()
	if got := served(t, r); strings.Contains(got, "pods") || !strings.Contains(got, "secrets") {
		t.Errorf("without a part, or with an empty one:\n%s", got)
	}
}

func served(t *testing.T, r *Registry) string {
	t.Helper()
	w := httptest.NewRecorder()
	r.Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	if w.Code != http.StatusOK {
		t.Fatalf("GET /metrics returned %d, want 200: %s", w.Code, w.Body)
	}
	return w.Body.String()
}
