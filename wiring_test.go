package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strconv"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/fifo"
	"millrace/indexer"
	"millrace/internal/config"
	"millrace/internal/manager"
	"millrace/internal/runs"
	"millrace/reconcile/pipelinerun"
	"millrace/wire"
)

// wired is a share of everything, as the program wires it. Nothing of it runs.
func wired(t *testing.T, server http.RoundTripper) *app {
	t.Helper()
	cfg, err := config.Parse([]string{"--entrypoint-image=registry.example.com/millrace"}, func(string) string { return "" })
	if err != nil {
		t.Fatal(err)
	}
	var a *app
	if _, err := manager.NewTestScope(t.Context(), cfg, &rest.Config{Host: "http://api", Transport: server}, func(s *manager.Scope) { a = newApp(s) }); err != nil {
		t.Fatal(err)
	}
	return a
}

// Each chain takes its first list in as it has room for it: what the network brings faster
// would all be in memory, plain. One is wired by hand, and once was without.
func TestInitialListsWaitForFIFOCapacity(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := wired(t, plenty(2000))
		ctx, stop := context.WithCancel(t.Context())
		over := make(chan error)
		chains := s.Informers()
		for _, c := range chains {
			go func() { over <- c.Reflector.Run(ctx) }() // and nobody takes anything in
		}
		synctest.Wait()
		for _, c := range chains {
			if n := c.FIFO.Len(); n != 512 {
				t.Errorf("%d of %s wait", n, c.Name())
			}
		}
		stop()
		for range chains {
			if err := <-over; err != nil {
				t.Error(err)
			}
		}
	})
}

// plenty is an API server that has so many objects of everything, and sends them all at
// once.
type plenty int

func (n plenty) RoundTrip(r *http.Request) (*http.Response, error) {
	var b bytes.Buffer
	for i := range int(n) {
		fmt.Fprintf(&b, `{"type":"ADDED","object":{"metadata":{"namespace":"n","name":"it-%d","uid":"u%d","resourceVersion":"%d"}}}`+"\n", i, i, i+1)
	}
	body := io.MultiReader(&b, untilOver(r.Context().Done()))
	return &http.Response{StatusCode: http.StatusOK, Header: http.Header{"Content-Type": {"application/json"}}, Body: io.NopCloser(body), Request: r}, nil
}

// untilOver is the rest of an answer that says nothing more.
type untilOver <-chan struct{}

func (u untilOver) Read([]byte) (int, error) {
	<-u
	return 0, io.ErrUnexpectedEOF
}

// tell has the handlers of a chain hear of a change that the store has taken in.
func tell(c *manager.Informer, change indexer.Change) {
	for _, handle := range c.Handlers {
		handle(change)
	}
}

// runOf is a run with the facets of its chain; its UID is its name, and so is that of who
// has made it.
func runOf(t *testing.T, facets pipelinerun.Facets, name, succeeded, madeBy string) *wire.Object {
	t.Helper()
	owners := ""
	if madeBy != "" {
		owners = fmt.Sprintf(`{"apiVersion":"tekton.dev/v1","kind":"PipelineRun","name":%q,"uid":%q,"controller":true}`, madeBy, madeBy)
	}
	o, err := wire.NewScanner(facets.List()...).Scan(wire.JSON, fmt.Appendf(nil, `{"metadata":{"namespace":"ci","name":%q,"uid":%q,"resourceVersion":"1","ownerReferences":[%s]},
		"status":{"conditions":[{"type":"Succeeded","status":%q}]}}`, name, name, owners, succeeded))
	if err != nil {
		t.Fatal(err)
	}
	return o
}

// keep is what a store has before anybody is told of anything.
func keep(x *indexer.Indexer, o *wire.Object) {
	x.Apply(fifo.Entry{Key: o.Key(), Deltas: []fifo.Delta{{Type: fifo.Added, Object: o, UID: o.UID()}}})
}

func created(o *wire.Object, initial bool) indexer.Change {
	return indexer.Change{Type: indexer.Created, Key: o.Key(), New: o, Initial: initial}
}

// next is whose turn it is in a queue; "" if it is nobody's.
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

// TestRunsThatHaveNotEndedGoBeforeTheRest has it of a handler; this has it of each chain.
func TestUnfinishedRunsOfBothKindsGoFirst(t *testing.T) {
	s := wired(t, nil)
	s.TakeOver()
	for _, kind := range []struct {
		chain  *manager.Informer
		facets pipelinerun.Facets
		queue  *manager.Queue
	}{{s.taskRuns, s.taskRunFacets, s.taskRunController.queue}, {s.pipelineRuns, s.pipelineRunFacets, s.pipelineRunController.queue}} {
		for name, succeeded := range map[string]string{"ended": "True", "failed": "False"} {
			tell(kind.chain, created(runOf(t, kind.facets, name, succeeded, ""), true))
		}
		tell(kind.chain, created(runOf(t, kind.facets, "goes-on", "Unknown", ""), true))
		if first := next(t, kind.queue); first != "goes-on" || kind.queue.Len() != 2 {
			t.Errorf("%s: the first is %q, and %d are left", kind.chain.Name(), first, kind.queue.Len())
		}
	}
}

// podOf is the pod of a run, in a phase.
func podOf(t *testing.T, run, phase string) *wire.Object {
	t.Helper()
	o, err := wire.NewScanner(wire.NewFacetOf[corev1.Pod]("status.phase")).Scan(wire.JSON, fmt.Appendf(nil, `{"metadata":{"namespace":"ci","name":"%[1]s-pod","uid":"%[1]s-pod","resourceVersion":"1",
		"ownerReferences":[{"apiVersion":"tekton.dev/v1","kind":"TaskRun","name":%[1]q,"uid":%[1]q,"controller":true}]},"status":{"phase":%[2]q}}`, run, phase))
	if err != nil {
		t.Fatal(err)
	}
	return o
}

// In a flood a run whose pod has ended is not to wait for all others to begin. What else
// its pod tells can wait, so that it is one reconcile; and so can what is told again of a
// pod that has ended.
func TestRunWithFinishedPodGoesBeforeNewRuns(t *testing.T) {
	s := wired(t, nil)
	s.TakeOver()
	tell(s.taskRuns, created(runOf(t, s.taskRunFacets, "waits", "Unknown", ""), false))
	for _, pod := range []struct{ run, before, after string }{
		{"works", "Pending", "Running"},
		{"is-over", "Succeeded", "Succeeded"},
		{"succeeds", "Running", "Succeeded"},
		{"fails", "Pending", "Failed"},
	} {
		o := podOf(t, pod.run, pod.after)
		tell(s.pods, indexer.Change{Type: indexer.Updated, Key: o.Key(), Old: podOf(t, pod.run, pod.before), New: o})
	}
	for _, want := range []string{"succeeds", "fails", "waits", "works", "is-over"} {
		if got := next(t, s.taskRunController.queue); got != want {
			t.Errorf("the next is %q, want %q", got, want)
		}
	}
}

// Of whatever kind a child is, and whichever of the two caches is behind: a PipelineRun
// that has ended is looked at again when both its end and its child are there.
func TestLateChildEnqueuesCompletedPipelineRun(t *testing.T) {
	for _, kind := range []struct {
		name   string
		chain  func(*app) *manager.Informer
		facets func(*app) pipelinerun.Facets
	}{
		{"TaskRun", func(s *app) *manager.Informer { return s.taskRuns }, func(s *app) pipelinerun.Facets { return s.taskRunFacets }},
		{"CustomRun", func(s *app) *manager.Informer { return s.customRuns }, func(s *app) pipelinerun.Facets { return s.customRunFacets }},
		{"PipelineRun", func(s *app) *manager.Informer { return s.pipelineRuns }, func(s *app) pipelinerun.Facets { return s.pipelineRunFacets }},
	} {
		t.Run(kind.name, func(t *testing.T) {
			s := wired(t, nil)
			s.TakeOver()
			children, child := kind.chain(s), runOf(t, kind.facets(s), "child", "Unknown", "parent")
			before, after := runOf(t, s.pipelineRunFacets, "parent", "Unknown", ""), runOf(t, s.pipelineRunFacets, "parent", "False", "")
			woken := func() (parent bool) {
				for name := next(t, s.pipelineRunController.queue); name != ""; name = next(t, s.pipelineRunController.queue) {
					parent = parent || name == "parent"
				}
				return parent
			}

			keep(s.pipelineRuns.Indexer, before)
			tell(children, created(child, false))
			if woken() {
				t.Error("it has made the child itself, and is woken")
			}
			keep(children.Indexer, child)
			tell(s.pipelineRuns, indexer.Change{Type: indexer.Updated, Key: after.Key(), Old: before, New: after})
			if !woken() {
				t.Error("it ends amid its children, and is not woken")
			}
			keep(s.pipelineRuns.Indexer, after)
			tell(children, created(child, false))
			if !woken() {
				t.Error("the child comes after its end, and it is not woken")
			}
		})
	}
}

// A wheel is everything as it is wired, behind the reflectors and before a server that
// nobody should need.
type wheel struct {
	*app

	t      *testing.T
	server counting
}

// counting is a server that counts, and refuses.
type counting struct{ asked atomic.Int64 }

func (c *counting) RoundTrip(*http.Request) (*http.Response, error) {
	c.asked.Add(1)
	return nil, errors.New("nobody is here")
}

// turn has the first lists go through a wheel that works already, which fill fills; then
// tell does with it what it likes.
func turn(t *testing.T, fill, tell func(w *wheel)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w := &wheel{t: t}
		w.app = wired(t, &w.server)
		ctx, cancel := context.WithCancel(t.Context())
		parts, ctx := errgroup.WithContext(ctx)
		parts.Go(func() error { return w.Work(ctx) })
		synctest.Wait() // from here on handlers enqueue
		for _, c := range w.Informers() {
			parts.Go(func() error { return c.Run(ctx, c.FIFO, c.Handlers...) })
			c.FIFO.Begin()
		}
		fill(w)
		for _, c := range w.Informers() {
			c.FIFO.Commit("100000")
		}
		synctest.Wait()
		tell(w)
		cancel()
		if err := parts.Wait(); !errors.Is(err, context.Canceled) {
			w.check(err)
		}
	})
}

func (w *wheel) check(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// woken is for how many events of a kind the workers of a controller have been woken.
func (w *wheel) woken(controller, cause string) int {
	w.t.Helper()
	row := regexp.MustCompile(fmt.Sprintf(`(?m)^reconcile_trigger_total{cause="%s",controller="%s"} (\d+)$`, cause, controller))
	page := httptest.NewRecorder()
	w.Metrics.Handler().ServeHTTP(page, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	found := row.FindStringSubmatch(page.Body.String())
	if found == nil {
		return 0
	}
	n, err := strconv.Atoi(found[1])
	w.check(err)
	return n
}

// costs is what all has cost so far: who makes a plan decodes the run, and pods of runs
// that have ended are read too, if there are any; there are none.
func (w *wheel) costs(taskRuns, pipelineRuns int64) {
	w.t.Helper()
	for _, c := range []struct {
		*manager.Informer
		want int64
	}{{w.taskRuns, taskRuns}, {w.pipelineRuns, pipelineRuns}, {w.pods, 0}} {
		if got := c.Stats().Decodes; got != c.want {
			w.t.Errorf("of %s %d were decoded, want %d", c.Name(), got, c.want)
		}
	}
	if n := w.server.asked.Load(); n > 0 {
		w.t.Errorf("the server was asked %d times", n)
	}
}

// taskRun is the i-th, as Tekton or we left it when it had ended; of the i-th PipelineRun,
// or of nobody.
func (w *wheel) taskRun(i, version int, owned bool) *wire.Object {
	w.t.Helper()
	owners := ""
	if owned {
		owners = fmt.Sprintf(`{"apiVersion":"tekton.dev/v1","kind":"PipelineRun","name":"run-%[1]d","uid":"uid-%[1]d","controller":true}`, i)
	}
	o, err := wire.NewScanner(w.taskRunFacets.List()...).Scan(wire.JSON, fmt.Appendf(nil, `{"apiVersion":"tekton.dev/v1","kind":"TaskRun",
		"metadata":{"namespace":"ci","name":"run-%[1]d-a","uid":"child-%[1]d","resourceVersion":"%[2]d","generation":1,"creationTimestamp":"2026-01-01T00:00:00Z",
			"labels":{"tekton.dev/pipelineTask":"a"},"ownerReferences":[%[3]s]},
		"spec":{"taskSpec":{"steps":[{"name":"a","image":"busybox","script":"true"}]}},
		"status":{"podName":"run-%[1]d-a-pod","startTime":"2026-01-01T00:00:00Z","completionTime":"2026-01-01T00:00:05Z",
			"conditions":[{"type":"Succeeded","status":"True","reason":"Succeeded","lastTransitionTime":"2026-01-01T00:00:05Z"}],
			"steps":[{"name":"a","container":"step-a","terminated":{"exitCode":0,"reason":"Completed","startedAt":"2026-01-01T00:00:01Z","finishedAt":"2026-01-01T00:00:05Z"}}],
			"taskSpec":{"steps":[{"name":"a","image":"busybox","script":"true"}]}}}`, i, version, owners))
	w.check(err)
	return o
}

// pipelineRun is the i-th, as it was left when it had ended.
func (w *wheel) pipelineRun(i int) *wire.Object {
	w.t.Helper()
	o, err := wire.NewScanner(w.pipelineRunFacets.List()...).Scan(wire.JSON, fmt.Appendf(nil, `{"apiVersion":"tekton.dev/v1","kind":"PipelineRun",
		"metadata":{"namespace":"ci","name":"run-%[1]d","uid":"uid-%[1]d","resourceVersion":"%[1]d","generation":1,"creationTimestamp":"2026-01-01T00:00:00Z"},
		"spec":{"pipelineSpec":{"tasks":[{"name":"a","taskSpec":{"steps":[{"image":"busybox","script":"true"}]}}]}},
		"status":{"startTime":"2026-01-01T00:00:00Z","completionTime":"2026-01-01T00:00:05Z",
			"conditions":[{"type":"Succeeded","status":"True","reason":"Succeeded","lastTransitionTime":"2026-01-01T00:00:05Z"}],
			"childReferences":[{"apiVersion":"tekton.dev/v1","kind":"TaskRun","name":"run-%[1]d-a","pipelineTaskName":"a"}],
			"pipelineSpec":{"tasks":[{"name":"a","taskSpec":{"steps":[{"image":"busybox","script":"true"}]}}]}}}`, i))
	w.check(err)
	return o
}

// The first look at a run that has ended decodes it, once; after that a resync of
// ten thousand of them wakes each, and neither decodes one nor asks the server
// for anything. Only the one that was changed is looked at again.
func TestResyncOfCompletedTaskRunsDoesNoWork(t *testing.T) {
	const runs = 10_000
	turn(t, func(w *wheel) {
		for i := range runs {
			w.check(w.taskRuns.FIFO.Item(w.taskRun(i, i+1, false)))
		}
	}, func(w *wheel) {
		w.costs(runs, 0)
		w.taskRuns.FIFO.Resync()
		synctest.Wait()
		if n := w.woken("taskrun", "taskruns resync"); n != runs {
			t.Errorf("a resync has woken %d runs", n)
		}
		w.costs(runs, 0)

		w.check(w.taskRuns.FIFO.Update(w.taskRun(7, 100_001, false)))
		synctest.Wait()
		w.costs(runs+1, 0)
	})
}

// A resync of ten thousand PipelineRuns that have ended, each with a TaskRun, wakes
// each of them, and decodes none and asks the server for nothing, as that of TaskRuns;
// nor do the TaskRuns, which are told of too, wake a PipelineRun.
func TestResyncOfCompletedPipelineRunsDoesNoWork(t *testing.T) {
	const runs = 10_000
	turn(t, func(w *wheel) {
		for i := range runs {
			w.check(w.taskRuns.FIFO.Item(w.taskRun(i, i+1, true)))
			w.check(w.pipelineRuns.FIFO.Item(w.pipelineRun(i)))
		}
	}, func(w *wheel) {
		w.costs(runs, runs)
		byChildren := w.woken("pipelinerun", "taskruns create")
		w.pipelineRuns.FIFO.Resync()
		w.taskRuns.FIFO.Resync()
		synctest.Wait()
		if n := w.woken("pipelinerun", "pipelineruns resync"); n != runs {
			t.Errorf("a resync has woken %d runs", n)
		}
		if n := w.woken("pipelinerun", "taskruns resync") + w.woken("pipelinerun", "taskruns create") - byChildren; n > 0 {
			t.Errorf("their children have woken %d runs", n)
		}
		w.costs(runs, runs)
	})
}

// A PipelineRun that has ended is woken by a run that was made for it and comes only now,
// and by its own end, if one has come that this did not see; by nothing else that is new.
func TestLateChildPredicates(t *testing.T) {
	facets := pipelinerun.TaskRunFacets()
	scan := func(name, madeBy, succeeded string) *wire.Object { return runOf(t, facets, name, succeeded, madeBy) }
	pipelineRuns, taskRuns := indexer.New(crds.ResourcePipelineRuns), indexer.New(crds.ResourceTaskRuns)
	s := &app{activePipelineRuns: runs.NewActive(pipelineRuns, wire.NewFacet("status.conditions[type=Succeeded].status"))}
	s.pipelineRunReconciler = pipelinerun.New(pipelinerun.Config{}, pipelinerun.Parts{Caches: pipelinerun.Caches{
		Children: []pipelinerun.Children{pipelinerun.TaskRunsOf(taskRuns, facets)},
	}})
	for name, status := range map[string]string{"ended": "False", "goes-on": "Unknown"} {
		keep(pipelineRuns, scan(name, "", status))
		keep(taskRuns, scan("goes-on-of-"+name, name, "Unknown"))
	}
	for _, name := range []string{"alone", "with-what-ended"} {
		keep(pipelineRuns, scan(name, "", "True"))
	}
	keep(taskRuns, scan("ended-of-it", "with-what-ended", "True"))

	for name, c := range map[string]struct {
		change indexer.Change
		late   bool
	}{
		"made for one that has ended":    {indexer.Change{New: scan("a", "ended", "Unknown")}, true},
		"and has ended itself":           {indexer.Change{New: scan("a", "ended", "True")}, false},
		"and is known":                   {indexer.Change{Old: scan("a", "ended", ""), New: scan("a", "ended", "Unknown")}, false},
		"and is gone":                    {indexer.Change{Old: scan("a", "ended", "")}, false},
		"made for one that goes on":      {indexer.Change{New: scan("a", "goes-on", "Unknown")}, false},
		"made for one that is not known": {indexer.Change{New: scan("a", "unheard", "Unknown")}, false},
		"a user's":                       {indexer.Change{New: scan("a", "", "Unknown")}, false},
	} {
		if got := s.activePipelineRuns.CreatedLate(c.change); got != c.late {
			t.Errorf("%s: it comes late: %t", name, got)
		}
	}
	for name, amid := range map[string]bool{"ended": true, "alone": false, "with-what-ended": false} {
		before, after := scan(name, "", "Unknown"), scan(name, "", "True")
		if got := s.completedWithRunningChild(indexer.Change{Old: before, New: after}); got != amid {
			t.Errorf("%s: it ends amid its children: %t", name, got)
		}
		for _, c := range []indexer.Change{{Old: after, New: after}, {New: after}, {Old: after}} {
			if s.completedWithRunningChild(c) {
				t.Errorf("%s: that is no end: %+v", name, c)
			}
		}
	}
}

// Nothing drains the queue here, so an event that is queued often enough shows as dropped.
func TestStandbyQueuesNoCloudEvents(t *testing.T) {
	s := wired(t, nil)
	s.API.Settings.Take("config-events", "1", map[string]string{"sink": "http://sink.example"})
	dropped := func(want string) {
		t.Helper()
		change := created(runOf(t, s.taskRunFacets, "run", "True", ""), false)
		for range 300 {
			tell(s.taskRuns, change)
			tell(s.pipelineRuns, change)
			tell(s.customRuns, change)
		}
		w := httptest.NewRecorder()
		s.Metrics.Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/metrics", nil))
		if got := regexp.MustCompile(`cloudevents_total{result="dropped"} (\d+)`).FindStringSubmatch(w.Body.String()); got == nil || got[1] != want {
			t.Errorf("got %q, want %s dropped", got, want)
		}
	}
	dropped("0")
	s.TakeOver()
	dropped("644") // 900 events for a queue of 256
}

// waitingPodOf returns a running pod that waits for a TaskRun of the PipelineRun "parent".
func waitingPodOf(t *testing.T, run string) *wire.Object {
	t.Helper()
	o, err := wire.NewScanner(wire.NewFacetOf[corev1.Pod]("status.phase")).Scan(wire.JSON, fmt.Appendf(nil, `{"metadata":{"namespace":"ci","name":"%[1]s-pod","uid":"%[1]s-pod","resourceVersion":"1",
		"labels":{%[2]q:"true","tekton.dev/taskRun":%[1]q,"tekton.dev/pipelineRun":"parent","tekton.dev/pipelineRunUID":"parent"},
		"ownerReferences":[{"apiVersion":"tekton.dev/v1","kind":"PipelineRun","name":"parent","uid":"parent","controller":true}]},"status":{"phase":"Running"}}`, run, crds.LabelWaiting))
	if err != nil {
		t.Fatal(err)
	}
	return o
}

func TestWaitingPodEnqueuesItsPipelineRunOnTheLeader(t *testing.T) {
	s := wired(t, nil)
	for _, want := range []string{"", "parent"} {
		tell(s.pods, created(waitingPodOf(t, "child"), false))
		if got := next(t, s.pipelineRunController.queue); got != want {
			t.Errorf("enqueued %q, want %q", got, want)
		}
		s.TakeOver()
	}
}

func TestPodLatencyIsRecordedAtAdoption(t *testing.T) {
	left, waiting := podLeftPending(wire.NewFacetOf[corev1.Pod]("status.phase")), waitingPodOf(t, "child")
	if left(created(waiting, false)) {
		t.Error("recorded for a pod without a TaskRun")
	}
	if !left(indexer.Change{Type: indexer.Updated, Old: waiting, New: podOf(t, "child", "Running")}) {
		t.Error("not recorded at adoption")
	}
}
