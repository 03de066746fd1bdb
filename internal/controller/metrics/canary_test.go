package metrics_test

import (
	"context"
	"encoding/base64"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/fifo"
	"millrace/handler"
	"millrace/indexer"
	"millrace/internal/controller/metrics"
	"millrace/internal/controller/stagemetrics"
	"millrace/internal/engine/features"
	"millrace/internal/engine/taskrun"
	"millrace/reconcile"
	"millrace/reflector"
	"millrace/test/util/reconciletest"
	"millrace/test/util/require"
	"millrace/wire"
	"millrace/workqueue"
)

const canary = "canary-7d21"

// A leakyServer is a fake API server that puts the canary string into its Secrets and error messages.
type leakyServer struct{ asked []string }

func (g *leakyServer) RoundTrip(r *http.Request) (*http.Response, error) {
	g.asked = append(g.asked, r.Method+" "+r.URL.Path)
	code, body := http.StatusOK, `{"kind":"TaskRun","apiVersion":"tekton.dev/v1","metadata":{"name":"run","namespace":"ci","uid":"u","resourceVersion":"5"}}`
	switch {
	case strings.Contains(r.URL.Path, "/secrets/"):
		body = `{"kind":"Secret","apiVersion":"v1","metadata":{"name":"git","annotations":{"tekton.dev/git-0":"https://` + canary +
			`.example"}},"type":"kubernetes.io/basic-auth","data":{"password":"` + base64.StdEncoding.EncodeToString([]byte(canary)) + `"}}`
	case r.Method == http.MethodPost:
		code, body = http.StatusForbidden, `{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"Forbidden","message":"admission webhook \"`+canary+
			`\" denied the request: `+canary+`","code":403}`
	}
	return &http.Response{StatusCode: code, Header: http.Header{"Content-Type": {"application/json"}},
		Body: io.NopCloser(strings.NewReader(body)), Request: r}, nil
}

// A canary string in a TaskRun's metadata and params, in a Secret and in API errors must never appear in /metrics.
func TestMetricsLeakNoSecrets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		registry := metrics.New()
		seen := registry.Chain(crds.ResourceTaskRuns)
		runs, pods := indexer.New(crds.ResourceTaskRuns), indexer.New("pods")
		runFIFO := fifo.New(runs, fifo.Config{Trace: seen.FIFO})
		source := reflector.New(nil, crds.ResourceTaskRuns, runFIFO, reflector.Config{Trace: seen.Source})
		seen.Watch(stagemetrics.Stages{Reflector: source, FIFO: runFIFO, Indexer: runs})
		seen.Source.Failed(reflector.Failure{Err: errors.New(canary)})
		queueTrace, watchQueue := registry.Queue("taskrun")
		queue := workqueue.New(workqueue.Config[types.NamespacedName]{Name: "taskrun", Trace: queueTrace})
		watchQueue(queue)
		server := &leakyServer{}
		transport := registry.Transport()(server)
		client := taskrun.NewAPIClient(reconciletest.TektonClient(transport, crds.Version), reconciletest.CoreClient(transport))
		gate := reconcile.NewGate()
		reconciler := taskrun.New(taskrun.Config{EntrypointImage: "entry", Mode: taskrun.ModeImageVolume}, taskrun.Parts{
			Caches: taskrun.Caches{
				TaskRun:     indexer.Read[crds.TaskRun](runs).Get,
				Head:        indexer.Read[taskrun.Head](runs).Get,
				Known:       runs.Known,
				Pod:         indexer.Read[corev1.Pod](pods).Get,
				KnownPod:    pods.Known,
				PodsVersion: pods.ResourceVersion,
				LimitRanges: func(string) ([]corev1.LimitRange, error) { return nil, nil },
				ServiceAccount: func(types.NamespacedName) (corev1.ServiceAccount, bool, error) {
					return corev1.ServiceAccount{Name: "default", Secrets: []corev1.ObjectReference{{Name: "git"}}}, true, nil
				},
				TaskRuns: runs,
				Pods:     pods,
			},
			Client: client, Gate: gate, Trace: registry.TaskRuns(metrics.CachedRuns(t, nil)),
		}, features.ForTaskRuns(features.Parts{}))
		pool := reconcile.NewPool("taskrun", queue, reconciler.Reconcile, reconcile.PoolConfig{Workers: 1, Gate: gate, Trace: registry.Pool("taskrun", 1)})
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error, 2)
		go func() { ended <- runs.Run(ctx, runFIFO, handler.Enqueue(crds.ResourceTaskRuns, queue)) }()
		go func() { ended <- pool.Run(ctx) }()
		o, err := wire.Scan(wire.JSON,
			[]byte(`{"metadata":{"namespace":"ci","name":"run","uid":"u","resourceVersion":"5","labels":{"l":"`+canary+`"},"annotations":{"a":"`+canary+`"}},
			"spec":{"params":[{"name":"p","value":"`+canary+`"}],"taskSpec":{"steps":[{"name":"a","image":"busybox","script":"echo $(params.p)"}]}}}`))
		require.NoError(t, err)
		runFIFO.Begin()
		require.NoError(t, runFIFO.Item(o))
		runFIFO.Commit("5")
		time.Sleep(time.Minute) // Let the failed reconcile retry.
		synctest.Wait()

		scraped := httptest.NewRecorder()
		registry.Handler().ServeHTTP(scraped, httptest.NewRequest(http.MethodGet, "/metrics", nil))
		if text := scraped.Body.String(); !strings.Contains(text, "controller_runtime_reconcile_total") || strings.Contains(text, canary) {
			t.Errorf("metrics:\n%s", text)
		}
		if asked := strings.Join(server.asked, ", "); !strings.Contains(asked, "/secrets/git") || !strings.Contains(asked, "POST /api/v1/namespaces/ci/pods") {
			t.Errorf("the server was asked only: %s", asked)
		}
		cancel()
		for range 2 {
			if err := <-ended; !errors.Is(err, context.Canceled) && err != nil {
				t.Error(err)
			}
		}
	})
}
