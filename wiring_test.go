package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/fifo"
	"millrace/indexer"
	"millrace/internal/controller/manager"
	"millrace/internal/controller/runs"
	"millrace/internal/engine/pipelinerun"
	"millrace/test/util/configtest"
	"millrace/wire"
)

// newTestApp wires the informers and controllers for all namespaces, without starting them.
func newTestApp(t *testing.T, server http.RoundTripper, flags ...string) *app {
	t.Helper()
	cfg, err := configtest.FromFlags(append(flags, "--entrypoint-image=registry.example.com/millrace", "--pack-after=0"))
	if err != nil {
		t.Fatal(err)
	}
	scope, err := manager.NewTestScope(t.Context(), cfg, &rest.Config{Host: "http://api", Transport: server})
	if err != nil {
		t.Fatal(err)
	}
	return newApp(scope)
}

// Every informer must pause its initial list while its FIFO is full. Otherwise, on a fast network, the whole list would pile up in memory, uncompressed.
func TestInformerPausesInitialListWhenItsFIFOIsFull(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTestApp(t, bulkServer(2000))
		ctx, stop := context.WithCancel(t.Context())
		over := make(chan error)
		informers := s.Informers()
		for _, c := range informers {
			go func() { over <- c.Reflector.Run(ctx) }() // nothing drains the FIFO
		}
		synctest.Wait()
		for _, c := range informers {
			if n := c.FIFO.Len(); n != 512 {
				t.Errorf("the FIFO holds %d %s, want 512", n, c.Name())
			}
		}
		stop()
		for range informers {
			if err := <-over; err != nil {
				t.Error(err)
			}
		}
	})
}

// bulkServer is a fake API server that answers every watch with a burst of objects. For example, bulkServer(2000) sends 2000 objects.
type bulkServer int

func (n bulkServer) RoundTrip(r *http.Request) (*http.Response, error) {
	var b bytes.Buffer
	for i := range int(n) {
		fmt.Fprintf(&b, `{"type":"ADDED","object":{"metadata":{"namespace":"n","name":"it-%d","uid":"u%d","resourceVersion":"%d"}}}`+"\n", i, i, i+1)
	}
	body := io.MultiReader(&b, blockingReader(r.Context().Done()))
	return &http.Response{StatusCode: http.StatusOK, Header: http.Header{"Content-Type": {"application/json"}}, Body: io.NopCloser(body), Request: r}, nil
}

// blockingReader keeps a response body open until the channel is closed.
type blockingReader <-chan struct{}

func (u blockingReader) Read([]byte) (int, error) {
	<-u
	return 0, io.ErrUnexpectedEOF
}

// notify calls an informer's event handlers with a change.
func notify(c *manager.Informer, change indexer.Change) {
	for _, handle := range c.AllHandlers() {
		handle(change)
	}
}

// scanJSON builds JSON from a format string, and scans it into a wire.Object as a reflector would.
func scanJSON(t *testing.T, scanner *wire.Scanner, format string, args ...any) *wire.Object {
	t.Helper()
	o, err := scanner.Scan(wire.JSON, fmt.Appendf(nil, format, args...))
	if err != nil {
		t.Fatal(err)
	}
	return o
}

// runOf returns a run whose Succeeded condition has the given status. If parent is set, that PipelineRun owns the run. Each run's UID equals its name.
func runOf(t *testing.T, facets pipelinerun.Facets, name, succeeded, parent string) *wire.Object {
	t.Helper()
	owners := ""
	if parent != "" {
		owners = fmt.Sprintf(`{"apiVersion":"tekton.dev/v1","kind":"PipelineRun","name":%q,"uid":%q,"controller":true}`, parent, parent)
	}
	return scanJSON(t, wire.NewScanner(facets.List()...),
		`{"metadata":{"namespace":"ci","name":%q,"uid":%q,"resourceVersion":"1","ownerReferences":[%s]},
		"status":{"conditions":[{"type":"Succeeded","status":%q}]}}`, name, name, owners, succeeded)
}

// addToCache stores an object without calling any event handler.
func addToCache(x *indexer.Indexer, o *wire.Object) {
	x.Apply(fifo.Entry{Key: o.Key(), Deltas: []fifo.Delta{{Type: fifo.Added, Object: o, UID: o.UID()}}})
}

func created(o *wire.Object, initial bool) indexer.Change {
	return indexer.Change{Type: indexer.Created, Key: o.Key(), New: o, Initial: initial}
}

// next pops a key from the work queue and returns its name, or "" if the queue is empty.
func next(t *testing.T, q *manager.Queue) string {
	t.Helper()
	if q.Len() == 0 {
		return ""
	}
	key, _, err := q.Get(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	q.Done(key)
	return key.Name
}

func TestUnfinishedRunsAreDequeuedBeforeCompletedRuns(t *testing.T) {
	s := newTestApp(t, nil)
	s.TakeOver()
	for _, kind := range []struct {
		informer *manager.Informer
		facets   pipelinerun.Facets
		queue    *manager.Queue
	}{{s.taskRuns, s.taskRunFacets, s.taskRunController.queue}, {s.pipelineRuns, s.pipelineRunFacets, s.pipelineRunController.queue}} {
		for name, succeeded := range map[string]string{"ended": "True", "failed": "False"} {
			notify(kind.informer, created(runOf(t, kind.facets, name, succeeded, ""), true))
		}
		notify(kind.informer, created(runOf(t, kind.facets, "goes-on", "Unknown", ""), true))
		if first := next(t, kind.queue); first != "goes-on" || kind.queue.Len() != 2 {
			t.Errorf("%s: got %q first and %d more keys, want goes-on and 2", kind.informer.Name(), first, kind.queue.Len())
		}
	}
}

// podOf returns the pod of a TaskRun in the given phase.
func podOf(t *testing.T, run, phase string) *wire.Object {
	t.Helper()
	return scanJSON(t, wire.NewScanner(wire.NewFacetOf[corev1.Pod]("status.phase")),
		`{"metadata":{"namespace":"ci","name":"%[1]s-pod","uid":"%[1]s-pod","resourceVersion":"1",
		"ownerReferences":[{"apiVersion":"tekton.dev/v1","kind":"TaskRun","name":%[1]q,"uid":%[1]q,"controller":true}]},"status":{"phase":%[2]q}}`, run, phase)
}

// During a backlog, a run whose pod has just finished must not wait for all new runs to start. Other pod updates get
// no priority, so that several can coalesce into one reconcile.
func TestRunWithFinishedPodIsDequeuedBeforeNewRuns(t *testing.T) {
	s := newTestApp(t, nil)
	s.TakeOver()
	notify(s.taskRuns, created(runOf(t, s.taskRunFacets, "waits", "Unknown", ""), false))
	for _, pod := range []struct{ run, before, after string }{
		{"works", "Pending", "Running"},
		{"is-over", "Succeeded", "Succeeded"},
		{"succeeds", "Running", "Succeeded"},
		{"fails", "Pending", "Failed"},
	} {
		o := podOf(t, pod.run, pod.after)
		notify(s.pods, indexer.Change{Type: indexer.Updated, Key: o.Key(), Old: podOf(t, pod.run, pod.before), New: o})
	}
	for _, want := range []string{"succeeds", "fails", "waits", "works", "is-over"} {
		if got := next(t, s.taskRunController.queue); got != want {
			t.Errorf("dequeued %q, want %q", got, want)
		}
	}
}

// A PipelineRun can complete just as one of its children is created. The two watch events can arrive in either order, and both orders
// must enqueue the PipelineRun.
func TestCompletedPipelineRunIsEnqueuedIfAChildIsStillRunning(t *testing.T) {
	for _, kind := range []struct {
		name     string
		informer func(*app) *manager.Informer
		facets   func(*app) pipelinerun.Facets
	}{
		{"TaskRun", func(s *app) *manager.Informer { return s.taskRuns }, func(s *app) pipelinerun.Facets { return s.taskRunFacets }},
		{"CustomRun", func(s *app) *manager.Informer { return s.customRuns }, func(s *app) pipelinerun.Facets { return s.customRunFacets }},
		{"PipelineRun", func(s *app) *manager.Informer { return s.pipelineRuns }, func(s *app) pipelinerun.Facets { return s.pipelineRunFacets }},
	} {
		t.Run(kind.name, func(t *testing.T) {
			s := newTestApp(t, nil)
			s.TakeOver()
			children, child := kind.informer(s), runOf(t, kind.facets(s), "child", "Unknown", "parent")
			before, after := runOf(t, s.pipelineRunFacets, "parent", "Unknown", ""), runOf(t, s.pipelineRunFacets, "parent", "False", "")
			enqueued := func() (parent bool) {
				for name := next(t, s.pipelineRunController.queue); name != ""; name = next(t, s.pipelineRunController.queue) {
					parent = parent || name == "parent"
				}
				return parent
			}

			addToCache(s.pipelineRuns.Indexer, before)
			notify(children, created(child, false))
			if enqueued() {
				t.Error("the creation of a child enqueued its running parent")
			}
			addToCache(children.Indexer, child)
			notify(s.pipelineRuns, indexer.Change{Type: indexer.Updated, Key: after.Key(), Old: before, New: after})
			if !enqueued() {
				t.Error("a parent that completed with a running child was not enqueued")
			}
			addToCache(s.pipelineRuns.Indexer, after)
			notify(children, created(child, false))
			if !enqueued() {
				t.Error("a late child did not enqueue its completed parent")
			}
		})
	}
}

// A harness runs the controller without reflectors. Tests feed the FIFOs directly and expect no API requests.
type harness struct {
	*app

	t      *testing.T
	server countingServer
}

// countingServer counts API requests and fails each of them.
type countingServer struct{ asked atomic.Int64 }

func (c *countingServer) RoundTrip(*http.Request) (*http.Response, error) {
	c.asked.Add(1)
	return nil, errors.New("unexpected API request")
}

// runHarness starts the controller's workers. It calls fill to supply the informers' initial objects, waits until those are processed, and then calls test.
func runHarness(t *testing.T, fill, test func(w *harness)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w := &harness{t: t}
		w.app = newTestApp(t, &w.server)
		ctx, cancel := context.WithCancel(t.Context())
		parts, ctx := errgroup.WithContext(ctx)
		w.TakeOver()
		parts.Go(func() error { return w.runWorkers(ctx) })
		for _, c := range w.Informers() {
			parts.Go(func() error { return c.Run(ctx, c.FIFO, c.AllHandlers()...) })
			c.FIFO.Begin()
		}
		fill(w)
		for _, c := range w.Informers() {
			c.FIFO.Commit("100000")
		}
		synctest.Wait()
		test(w)
		cancel()
		if err := parts.Wait(); !errors.Is(err, context.Canceled) {
			w.check(err)
		}
	})
}

func (w *harness) check(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// triggers returns the value of reconcile_trigger_total for a controller and a cause.
func (w *harness) triggers(controller, cause string) int {
	w.t.Helper()
	return number(w.t, metricValue(metricsPage(w.app), fmt.Sprintf(`reconcile_trigger_total{cause=%q,controller=%q}`, cause, controller)))
}

func metricsPage(a *app) string {
	page := httptest.NewRecorder()
	a.Metrics.Handler().ServeHTTP(page, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	return page.Body.String()
}

// wantDecodes checks how many runs have been decoded so far, and that there were no pod decodes or API requests.
func (w *harness) wantDecodes(taskRuns, pipelineRuns int64) {
	w.t.Helper()
	for _, c := range []struct {
		*manager.Informer
		want int64
	}{{w.taskRuns, taskRuns}, {w.pipelineRuns, pipelineRuns}, {w.pods, 0}} {
		if got := c.Stats().Decodes; got != c.want {
			w.t.Errorf("%s: decoded %d objects, want %d", c.Name(), got, c.want)
		}
	}
	if n := w.server.asked.Load(); n > 0 {
		w.t.Errorf("got %d API requests, want 0", n)
	}
}

// taskRun returns completed TaskRun number i. If owned is true, PipelineRun number i owns it.
func (w *harness) taskRun(i, version int, owned bool) *wire.Object {
	w.t.Helper()
	owners := ""
	if owned {
		owners = fmt.Sprintf(`{"apiVersion":"tekton.dev/v1","kind":"PipelineRun","name":"run-%[1]d","uid":"uid-%[1]d","controller":true}`, i)
	}
	return scanJSON(w.t, wire.NewScanner(w.taskRunFacets.List()...),
		`{"apiVersion":"tekton.dev/v1","kind":"TaskRun",
		"metadata":{"namespace":"ci","name":"run-%[1]d-a","uid":"child-%[1]d","resourceVersion":"%[2]d","generation":1,`+
			`"creationTimestamp":"2026-01-01T00:00:00Z",
			"labels":{"tekton.dev/pipelineTask":"a"},"ownerReferences":[%[3]s]},
		"spec":{"taskSpec":{"steps":[{"name":"a","image":"busybox","script":"true"}]}},
		"status":{"podName":"run-%[1]d-a-pod","startTime":"2026-01-01T00:00:00Z","completionTime":"2026-01-01T00:00:05Z",
			"conditions":[{"type":"Succeeded","status":"True","reason":"Succeeded","lastTransitionTime":"2026-01-01T00:00:05Z"}],
			"steps":[{"name":"a","container":"step-a","terminated":{"exitCode":0,"reason":"Completed",`+
			`"startedAt":"2026-01-01T00:00:01Z","finishedAt":"2026-01-01T00:00:05Z"}}],
			"taskSpec":{"steps":[{"name":"a","image":"busybox","script":"true"}]}}}`, i, version, owners)
}

// pipelineRun returns completed PipelineRun number i.
func (w *harness) pipelineRun(i int) *wire.Object {
	w.t.Helper()
	return scanJSON(w.t, wire.NewScanner(w.pipelineRunFacets.List()...),
		`{"apiVersion":"tekton.dev/v1","kind":"PipelineRun",
		"metadata":{"namespace":"ci","name":"run-%[1]d","uid":"uid-%[1]d","resourceVersion":"%[1]d","generation":1,"creationTimestamp":"2026-01-01T00:00:00Z"},
		"spec":{"pipelineSpec":{"tasks":[{"name":"a","taskSpec":{"steps":[{"image":"busybox","script":"true"}]}}]}},
		"status":{"startTime":"2026-01-01T00:00:00Z","completionTime":"2026-01-01T00:00:05Z",
			"conditions":[{"type":"Succeeded","status":"True","reason":"Succeeded","lastTransitionTime":"2026-01-01T00:00:05Z"}],
			"childReferences":[{"apiVersion":"tekton.dev/v1","kind":"TaskRun","name":"run-%[1]d-a","pipelineTaskName":"a"}],
			"pipelineSpec":{"tasks":[{"name":"a","taskSpec":{"steps":[{"image":"busybox","script":"true"}]}}]}}}`, i)
}

// The first reconcile of a completed run decodes it. A resync then enqueues every run, but decodes none and sends no
// API request. Only an updated run is decoded again.
func TestResyncOfCompletedTaskRunsDecodesNothingAndSendsNoAPIRequests(t *testing.T) {
	const runs = 10_000
	runHarness(t, func(w *harness) {
		for i := range runs {
			w.check(w.taskRuns.FIFO.Item(w.taskRun(i, i+1, false)))
		}
	}, func(w *harness) {
		w.wantDecodes(runs, 0)
		w.taskRuns.FIFO.Resync()
		synctest.Wait()
		if n := w.triggers("taskrun", "taskruns resync"); n != runs {
			t.Errorf("the resync enqueued %d runs, want all", n)
		}
		w.wantDecodes(runs, 0)

		w.check(w.taskRuns.FIFO.Update(w.taskRun(7, 100_001, false)))
		synctest.Wait()
		w.wantDecodes(runs+1, 0)
	})
}

// This test also checks that a resync of the child TaskRuns does not enqueue the PipelineRuns.
func TestResyncOfCompletedPipelineRunsDecodesNothingAndSendsNoAPIRequests(t *testing.T) {
	const runs = 10_000
	runHarness(t, func(w *harness) {
		for i := range runs {
			w.check(w.taskRuns.FIFO.Item(w.taskRun(i, i+1, true)))
			w.check(w.pipelineRuns.FIFO.Item(w.pipelineRun(i)))
		}
	}, func(w *harness) {
		w.wantDecodes(runs, runs)
		byChildren := w.triggers("pipelinerun", "taskruns create")
		w.pipelineRuns.FIFO.Resync()
		w.taskRuns.FIFO.Resync()
		synctest.Wait()
		if n := w.triggers("pipelinerun", "pipelineruns resync"); n != runs {
			t.Errorf("the resync enqueued %d runs, want all", n)
		}
		if n := w.triggers("pipelinerun", "taskruns resync") + w.triggers("pipelinerun", "taskruns create") - byChildren; n > 0 {
			t.Errorf("the resync of TaskRuns enqueued %d PipelineRuns, want 0", n)
		}
		w.wantDecodes(runs, runs)
	})
}

func TestEventPredicatesDetectRunningTaskRunOfCompletedPipelineRun(t *testing.T) {
	facets := pipelinerun.TaskRunFacets()
	scan := func(name, parent, succeeded string) *wire.Object { return runOf(t, facets, name, succeeded, parent) }
	pipelineRuns, taskRuns := indexer.New(crds.ResourcePipelineRuns), indexer.New(crds.ResourceTaskRuns)
	s := &app{activePipelineRuns: runs.NewActive(pipelineRuns, wire.NewFacet("status.conditions[type=Succeeded].status"))}
	s.pipelineRunReconciler = pipelinerun.New(pipelinerun.Config{}, pipelinerun.Parts{Caches: pipelinerun.Caches{
		Children: []pipelinerun.Children{pipelinerun.TaskRunsOf(taskRuns, facets)},
	}}, nil)
	for name, status := range map[string]string{"ended": "False", "goes-on": "Unknown"} {
		addToCache(pipelineRuns, scan(name, "", status))
		addToCache(taskRuns, scan("goes-on-of-"+name, name, "Unknown"))
	}
	for _, name := range []string{"alone", "with-what-ended"} {
		addToCache(pipelineRuns, scan(name, "", "True"))
	}
	addToCache(taskRuns, scan("ended-of-it", "with-what-ended", "True"))

	for name, c := range map[string]struct {
		change indexer.Change
		late   bool
	}{
		"new child of a completed parent": {indexer.Change{New: scan("a", "ended", "Unknown")}, true},
		"completed child":                 {indexer.Change{New: scan("a", "ended", "True")}, false},
		"updated child":                   {indexer.Change{Old: scan("a", "ended", ""), New: scan("a", "ended", "Unknown")}, false},
		"deleted child":                   {indexer.Change{Old: scan("a", "ended", "")}, false},
		"child of a running parent":       {indexer.Change{New: scan("a", "goes-on", "Unknown")}, false},
		"child of an unknown parent":      {indexer.Change{New: scan("a", "unheard", "Unknown")}, false},
		"run without a parent":            {indexer.Change{New: scan("a", "", "Unknown")}, false},
	} {
		if got := s.activePipelineRuns.CreatedLate(c.change); got != c.late {
			t.Errorf("%s: CreatedLate = %t, want the opposite", name, got)
		}
	}
	for name, amid := range map[string]bool{"ended": true, "alone": false, "with-what-ended": false} {
		before, after := scan(name, "", "Unknown"), scan(name, "", "True")
		if got := s.completedWithRunningChild(indexer.Change{Old: before, New: after}); got != amid {
			t.Errorf("%s: completedWithRunningChild = %t, want the opposite", name, got)
		}
		for _, c := range []indexer.Change{{Old: after, New: after}, {New: after}, {Old: after}} {
			if s.completedWithRunningChild(c) {
				t.Errorf("%s: a change that is not a completion matched: %+v", name, c)
			}
		}
	}
}

// Nothing drains the CloudEvent queue in this test. If a standby replica queued events, the queue would overflow and the dropped metric would rise.
func TestStandbyReplicaDoesNotEnqueueCloudEvents(t *testing.T) {
	s := newTestApp(t, nil)
	s.API.Settings.Take("config-events", "1", map[string]string{"sink": "http://sink.example"})
	dropped := func(want string) {
		t.Helper()
		change := created(runOf(t, s.taskRunFacets, "run", "True", ""), false)
		for range 300 {
			notify(s.taskRuns, change)
			notify(s.pipelineRuns, change)
			notify(s.customRuns, change)
		}
		if got := metricValue(metricsPage(s), `cloudevents_total{result="dropped"}`); got != want {
			t.Errorf("got %q, want %s dropped", got, want)
		}
	}
	dropped("0")
	s.TakeOver()
	dropped("644") // the leader queues 900 events, of which only 256 fit
}

// waitingPodOf returns a running pod that the PipelineRun "parent" created ahead of the named TaskRun.
func waitingPodOf(t *testing.T, run string) *wire.Object {
	t.Helper()
	return scanJSON(t, wire.NewScanner(wire.NewFacetOf[corev1.Pod]("status.phase")),
		`{"metadata":{"namespace":"ci","name":"%[1]s-pod","uid":"%[1]s-pod","resourceVersion":"1",
		"labels":{%[2]q:"true","tekton.dev/taskRun":%[1]q,"tekton.dev/pipelineRun":"parent","tekton.dev/pipelineRunUID":"parent"},
		"ownerReferences":[{"apiVersion":"tekton.dev/v1","kind":"PipelineRun","name":"parent","uid":"parent","controller":true}]},`+
			`"status":{"phase":"Running"}}`, run, crds.LabelWaiting)
}

func TestPrestartedPodEventEnqueuesItsPipelineRunOnlyOnTheLeader(t *testing.T) {
	s := newTestApp(t, nil)
	for _, want := range []string{"", "parent"} {
		notify(s.pods, created(waitingPodOf(t, "child"), false))
		if got := next(t, s.pipelineRunController.queue); got != want {
			t.Errorf("enqueued %q, want %q", got, want)
		}
		s.TakeOver()
	}
}

func TestLatencyOfPrestartedPodIsNotRecordedUntilATaskRunOwnsThePod(t *testing.T) {
	left, waiting := podLeftPending(wire.NewFacetOf[corev1.Pod]("status.phase")), waitingPodOf(t, "child")
	if left(created(waiting, false)) {
		t.Error("recorded for a pod without a TaskRun")
	}
	if !left(indexer.Change{Type: indexer.Updated, Old: waiting, New: podOf(t, "child", "Running")}) {
		t.Error("not recorded at adoption")
	}
}
