package tracing

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/taskrun"
	"millrace/reconcile"
	"millrace/reflector"
	"millrace/test/util/require"
	"millrace/test/util/tracetest"
	"millrace/wire"
	"millrace/workqueue"
)

type (
	result = reconcile.Result
	key    = types.NamespacedName
)

// Guarantee 4: the spans of a run's watch event, queue wait, reconcile and API requests all belong to one trace.
func TestAllSpansOfARunShareOneTrace(t *testing.T) {
	r := newFixture(t)
	r.setReconcile(func(ctx context.Context, key key) (result, error) {
		r.request(ctx, http.MethodPost, "/api/v1/namespaces/ci/pods")
		r.request(ctx, http.MethodPatch, "/apis/tekton.dev/v1/namespaces/ci/taskruns/build/status")
		r.ctl.TaskRuns(taskrun.Trace{}).Done(taskrun.Done{Key: key, Task: "compile", Status: "True", Reason: "Succeeded", Duration: time.Hour})
		return result{}, nil
	})
	r.runBuild(1)
	r.wantSpanTree(`taskrun
  deltafifo taskruns
    queue taskrun
      reconcile taskrun ← deltafifo taskruns
        POST pods
        PATCH taskruns/status
`)
	trace := r.only("taskrun").GetTraceId()
	for _, s := range r.collector.Spans() {
		if !bytes.Equal(s.GetTraceId(), trace) {
			t.Errorf("%s is in another trace", s.GetName())
		}
		if s.GetEndTimeUnixNano() < s.GetStartTimeUnixNano() {
			t.Errorf("%s ends before it begins", s.GetName())
		}
	}
	done := r.only("reconcile taskrun")
	for name, want := range map[string]string{
		"millrace.key": "ci/build", "millrace.outcome": "success", "millrace.causes": "taskruns create →11",
	} {
		if got := tracetest.Attribute(done, name); got != want {
			t.Errorf("%s of the reconcile is %q, want %q", name, got, want)
		}
	}
	if got := tracetest.Attribute(r.only("POST pods"), "http.response.status_code"); got != "200" {
		t.Errorf("the request's answer is %q", got)
	}
	for _, want := range []string{"service.name=millrace", "service.version=v1", "k8s.pod.name=millrace-0"} {
		if !slices.Contains(r.collector.Services(), want) {
			t.Errorf("the spans are from %v, want %s", r.collector.Services(), want)
		}
	}
}

// Deriving the trace ID from the run's UID lets replicas agree on it without coordination.
func TestTraceIDIsDerivedFromUID(t *testing.T) {
	one, other := newFixture(t).tracer, newFixture(t).tracer
	none := parseSpanAnnotation("")
	if a, b := one.traceForRun("uid", none), other.traceForRun("uid", none); !a.runSpanContext.Equal(b.runSpanContext) || !a.runSpanContext.IsSampled() {
		t.Errorf("%v and %v", a.runSpanContext, b.runSpanContext)
	}
	if a, b := one.traceForRun("uid", none), one.traceForRun("another", none); a.runSpanContext.TraceID() == b.runSpanContext.TraceID() {
		t.Error("two runs share a trace")
	}
}

// A UUID has fixed version and variant bits, which must not bias the sampling decision.
func TestFractionOfSampledRunsMatchesTheSamplingRate(t *testing.T) {
	tracer := newFixture(t, func(c *Config) { c.SamplingRatePerMillion = 100_000 }).tracer
	sampled := 0
	for n := range 20_000 {
		uid := fmt.Sprintf("%08x-0000-4000-8000-000000000000", n)
		if tracer.traceForRun(types.UID(uid), parseSpanAnnotation("")).runSpanContext.IsSampled() {
			sampled++
		}
	}
	if sampled < 1800 || sampled > 2200 { // Expect 10% of 20,000; the standard deviation is 42
		t.Errorf("%d of 20000 runs are sampled, want about 2000", sampled)
	}
}

// Guarantee 2: five watch events arrive during a reconcile, and the next reconcile's span links to each exactly once.
func TestReconcileSpanLinksToEveryWatchEventThatTriggeredIt(t *testing.T) {
	r := newFixture(t)
	begun, goOn := make(chan struct{}), make(chan struct{})
	r.setReconcile(func(context.Context, key) (result, error) {
		begun <- struct{}{}
		<-goOn
		return result{}, nil
	})
	changes := []workqueue.Cause{
		{Source: "pods", Event: "update", Name: "pod-0", OldRV: "21", NewRV: "22"},
		{Source: "pods", Event: "update", Name: "pod-1", OldRV: "18", NewRV: "23"},
		{Source: "pods", Event: "update", Name: "pod-1", OldRV: "23", NewRV: "24"},
		{Source: "pods", Event: "delete", Name: "pod-2", OldRV: "9", NewRV: "25"},
		{Source: "tasks", Event: "create", Name: "compile", NewRV: "26"},
	}
	r.while(func() {
		r.run(build, "")
		<-begun
		for _, c := range changes {
			c.First = time.Now()
			r.queue.Add(build, c)
		}
		goOn <- struct{}{}
		r.next()
		<-begun
		goOn <- struct{}{}
		r.next()
	})
	r.wantSpanTree(`deltafifo taskruns
  queue taskrun
    reconcile taskrun ← deltafifo taskruns
deltafifo pods
  queue taskrun
    reconcile taskrun ← deltafifo pods, deltafifo pods, deltafifo pods, deltafifo pods, deltafifo tasks
deltafifo pods
deltafifo pods
deltafifo pods
deltafifo tasks
`)
	linked := map[string]int{}
	for _, l := range r.collector.Named("reconcile taskrun")[1].GetLinks() {
		for _, s := range r.collector.Spans() {
			if bytes.Equal(l.GetSpanId(), s.GetSpanId()) && bytes.Equal(l.GetTraceId(), s.GetTraceId()) {
				linked[changeOf(s)]++
			}
		}
	}
	want := map[string]int{}
	for _, c := range changes {
		want[fmt.Sprint(c.Source, " ", c.Event, " ci/", c.Name, " ", c.OldRV, "→", c.NewRV)]++
	}
	require.Equal(t, linked, want)
}

// changeOf formats the watch event that a deltafifo span describes.
func changeOf(s *tracepb.Span) string {
	of := func(name string) string { return tracetest.Attribute(s, name) }
	return of("millrace.resource") + " " + of("millrace.event") + " " + of("k8s.namespace.name") + "/" + of("millrace.object") +
		" " + of("millrace.version.old") + "→" + of("millrace.version.new")
}

// Guarantee 2: an event that arrives during a reconcile is linked to the next reconcile's span, not the current one.
func TestEventDuringAReconcileIsLinkedToTheSpanOfTheNextReconcile(t *testing.T) {
	r := newFixture(t)
	r.setReconcile(func(context.Context, key) (result, error) {
		r.setReconcile(nil)
		r.queue.Add(build, workqueue.Cause{Source: "pods", Event: "update", First: time.Now()})
		return result{}, nil
	})
	r.runBuild(2)
	runs := r.collector.Named("reconcile taskrun")
	if len(runs) != 2 || len(runs[0].GetLinks()) != 1 || len(runs[1].GetLinks()) != 1 {
		t.Errorf("the collector has\n%s", r.collector.Tree())
	}
}

func TestSpanOfARetryLinksToTheSpanOfThePreviousReconcile(t *testing.T) {
	r := newFixture(t)
	r.setReconcile(func(context.Context, key) (result, error) {
		r.setReconcile(nil)
		return result{}, errors.New("not yet")
	})
	r.runBuild(2)
	r.wantSpanTree(`deltafifo taskruns
  queue taskrun
    reconcile taskrun ← deltafifo taskruns
queue taskrun
  reconcile taskrun ← reconcile taskrun
`)
	if s := r.collector.Named("reconcile taskrun")[0]; s.GetStatus().GetMessage() != "not yet" {
		t.Errorf("the reconcile that failed says %q", s.GetStatus().GetMessage())
	}
}

// Guarantee 2: if a watch event triggers a reconcile before a RequeueAfter timer fires, the span links only to the event.
func TestSpanDoesNotLinkToARequeueTimerThatDidNotFire(t *testing.T) {
	r := newFixture(t)
	r.setReconcile(func(context.Context, key) (result, error) { return result{RequeueAfter: time.Hour}, nil })
	r.while(func() {
		r.run(build, "")
		r.next()
		r.run(build, "")
		r.next()
	})
	for _, s := range r.collector.Named("reconcile taskrun") {
		if len(s.GetLinks()) != 1 || tracetest.Attribute(s, "millrace.outcome") != "requeue_after" {
			t.Errorf("a reconcile has %d links:\n%s", len(s.GetLinks()), r.collector.Tree())
		}
	}
}

// Guarantee 2: a reconcile's span has no link to a requeue timer that did not fire, even after a large burst of watch events.
func TestReconcileSpanHasNoLinkToATimerThatHasNotFired(t *testing.T) {
	r := newFixture(t)
	r.setReconcile(func(context.Context, key) (result, error) {
		r.setReconcile(nil)
		r.queue.AddAfter(build, time.Hour, workqueue.Cause{Source: "taskrun", Event: "requeue-after"})
		for n := range 10 {
			r.queue.Add(build, workqueue.Cause{Source: "pods", Name: fmt.Sprint(n), First: time.Now()})
		}
		return result{}, nil
	})
	r.runBuild(2)
	if got := len(r.collector.Named("reconcile taskrun")[1].GetLinks()); got != 10 || r.ctl.pendingLinkCount != 0 {
		t.Errorf("%d links, %d still counted:\n%s", got, r.ctl.pendingLinkCount, r.collector.Tree())
	}
}

// Guarantee 2: span links are kept when a reconcile is postponed because the cache has not caught up with an earlier write.
func TestSpanLinksSurviveWhenAReconcileIsPostponedForAStaleCache(t *testing.T) {
	for _, add := range []func(*workqueue.Queue[key], key, workqueue.Cause){(*workqueue.Queue[key]).Add, (*workqueue.Queue[key]).AddUrgent} {
		r, gate := newFixture(t), reconcile.NewGate()
		r.pool = reconcile.NewPool("taskrun", r.queue, r.ctl.Func(r.reconcile), reconcile.PoolConfig{
			Gate: gate, GateTimeout: time.Millisecond, Trace: r.ctl.Pool(reconcile.Trace{
				OnReconcile: func(done reconcile.Reconciled) { r.ran <- done },
				OnStaleWait: func(key, time.Duration, error) {
					gate.Drop(build)
					add(r.queue, build, workqueue.Cause{Source: "pods", Event: "delete", First: time.Now()})
				},
			}),
		})
		gate.Wrote(build, r.runs, "99")
		r.runBuild(1)
		r.wantSpanTree("deltafifo taskruns\n  queue taskrun\n    reconcile taskrun ← deltafifo taskruns, deltafifo pods\ndeltafifo pods\n")
		if got := tracetest.Attribute(r.only("queue taskrun"), "millrace.queue.stale"); got != "1" || r.ctl.pendingLinkCount != 0 {
			t.Errorf("%s stale waits, %d links still counted", got, r.ctl.pendingLinkCount)
		}
	}
}

// Guarantee 3: a watch event that enqueues two keys produces one span, and both reconciles link to it.
func TestWatchEventThatEnqueuesTwoKeysProducesOneSpan(t *testing.T) {
	r := newFixture(t)
	r.while(func() {
		r.run(build, "")
		r.run(wide, "")
		r.next()
		r.next()
		cause := workqueue.Cause{Source: "pods", Event: "update", Name: "pod", OldRV: "4", NewRV: "5", First: time.Now()}
		r.queue.Add(build, cause)
		r.queue.Add(wide, cause)
		r.next()
		r.next()
	})
	event := r.only("deltafifo pods")
	linked := 0
	for _, s := range r.collector.Named("reconcile taskrun") {
		for _, l := range s.GetLinks() {
			if bytes.Equal(l.GetSpanId(), event.GetSpanId()) {
				linked++
			}
		}
	}
	if linked != 2 {
		t.Errorf("%d reconciles have a link to the event, want 2:\n%s", linked, r.collector.Tree())
	}
}

const (
	theirTrace = "0f57e147e992b304d977436289d10628"
	theirSpan  = "73d5909e31793992"
)

// Guarantee 4: a span context in a run's annotation or status becomes the parent of the run's spans, even with a sampling rate of 0.
func TestSpanContextStoredOnARunBecomesTheParentOfItsSpans(t *testing.T) {
	const theirs = "00-" + theirTrace + "-" + theirSpan
	annotation := func(name, traceparent string) string {
		return `"annotations":{"tekton.dev/` + name + `":"{\"traceparent\":\"` + traceparent + `\"}"}`
	}
	for name, c := range map[string]struct {
		metadata, status string
		sampled          bool
	}{
		"sampled":                {metadata: annotation("taskrunSpanContext", theirs+"-01"), sampled: true},
		"not sampled":            {metadata: annotation("taskrunSpanContext", theirs+"-00")},
		"malformed":              {metadata: `"annotations":{"tekton.dev/taskrunSpanContext":"traceparent=1"}`},
		"no trace":               {metadata: annotation("taskrunSpanContext", "01")},
		"of a PipelineRun":       {metadata: annotation("pipelinerunSpanContext", theirs+"-01")},
		"none":                   {metadata: `"labels":{}`},
		"Tekton has begun":       {metadata: `"labels":{}`, status: `"spanContext":{"traceparent":"` + theirs + `-01"}`, sampled: true},
		"Tekton, not sampled":    {metadata: annotation("taskrunSpanContext", theirs+"-01"), status: `"spanContext":{"traceparent":"` + theirs + `-00"}`},
		"status is not readable": {metadata: annotation("taskrunSpanContext", theirs+"-01"), status: `"spanContext":{"traceparent":"0"}`, sampled: true},
	} {
		t.Run(name, func(t *testing.T) {
			r := newFixture(t, func(c *Config) { c.SamplingRatePerMillion = 0 })
			r.setReconcile(func(_ context.Context, key key) (result, error) {
				r.ctl.TaskRuns(taskrun.Trace{}).Done(taskrun.Done{Key: key, Status: "False", Reason: "Failed"})
				return result{}, nil
			})
			r.while(func() {
				r.sendUpdate(build, c.metadata, c.status)
				r.next()
			})
			if !c.sampled {
				r.wantSpanTree("")
				return
			}
			if s := r.only("taskrun"); fmt.Sprintf("%x %x", s.GetTraceId(), s.GetParentSpanId()) != theirTrace+" "+theirSpan {
				t.Errorf("the run is in trace %x below %x", s.GetTraceId(), s.GetParentSpanId())
			} else if s.GetStatus().GetMessage() != "Failed" {
				t.Errorf("the run's status is %v", s.GetStatus())
			}
		})
	}
}

func FuzzParseAnnotation(f *testing.F) {
	f.Add(`{"traceparent":"00-` + theirTrace + `-` + theirSpan + `-01"}`)
	f.Add(`{"traceparent":"00-0-0-01","tracestate":"a=b"}`)
	f.Add(`[]`)
	f.Fuzz(func(t *testing.T, text string) {
		span := parseSpanAnnotation(text)
		if !span.IsValid() {
			return
		}
		if again, ok := formatSpanAnnotation(span); !ok || !parseSpanAnnotation(again).Equal(span) {
			t.Errorf("%q is %v, and is written as %q", text, span, again)
		}
	})
}

// recordingClient records the child runs that it is asked to create.
type recordingClient struct {
	pipelinerun.Client
	taskRun     *crds.TaskRun
	pipelineRun *crds.PipelineRun
}

func (h *recordingClient) CreateTaskRun(_ context.Context, run *crds.TaskRun) (string, error) {
	h.taskRun = run
	return "1", nil
}

func (h *recordingClient) CreatePipelineRun(_ context.Context, run *crds.PipelineRun) (string, error) {
	h.pipelineRun = run
	return "1", nil
}

// Guarantee 5: child runs inherit their parent's trace and its sampling decision.
func TestChildRunsInheritTrace(t *testing.T) {
	for _, rate := range []int{0, 1e6} {
		r := newFixture(t, func(c *Config) { c.SamplingRatePerMillion = rate })
		made := &recordingClient{}
		r.setReconcile(func(ctx context.Context, _ key) (result, error) {
			children := r.tracer.Children(made)
			_, err := children.CreateTaskRun(ctx, &crds.TaskRun{})
			_, err2 := children.CreatePipelineRun(ctx, &crds.PipelineRun{})
			return result{}, errors.Join(err, err2)
		})
		r.runBuild(1)
		want := r.tracer.traceForRun("uid-of-build", parseSpanAnnotation("")).runSpanContext
		for _, got := range []string{
			made.taskRun.Annotations["tekton.dev/taskrunSpanContext"],
			made.pipelineRun.Annotations["tekton.dev/pipelinerunSpanContext"],
		} {
			if g := parseSpanAnnotation(got); g.TraceID() != want.TraceID() || g.SpanID() != want.SpanID() || g.IsSampled() != (rate > 0) {
				t.Errorf("at a rate of %d the child is given %q, want %v", rate, got, want)
			}
		}
	}
}

// Guarantee 6: API requests made during a reconcile carry the W3C traceparent header.
func TestRequestsCarryTraceparent(t *testing.T) {
	r := newFixture(t)
	r.setReconcile(func(ctx context.Context, _ key) (result, error) {
		r.request(ctx, http.MethodPost, "/api/v1/namespaces/ci/pods")
		return result{}, nil
	})
	r.runBuild(1)
	s := r.only("POST pods")
	if got, want := r.seen[0].Get("Traceparent"), fmt.Sprintf("00-%x-%x-01", s.GetTraceId(), s.GetSpanId()); got != want {
		t.Errorf("the server was given %q, want %q", got, want)
	}
	r.request(t.Context(), http.MethodGet, "/version")
	if got := r.seen[1].Get("Traceparent"); got != "" {
		t.Errorf("a request outside a reconcile has %q", got)
	}
}

// An informer's LIST has a span that records the error or the number of pages. The span of each listed object links to that span.
func TestInformerListHasItsOwnTrace(t *testing.T) {
	r := newFixture(t)
	source := r.tracer.Resource("taskruns").Source(reflector.Trace{})
	r.while(func() {
		source.Moved(reflector.Stopped, reflector.Listing)
		source.Failed(reflector.Failure{In: reflector.Listing, Err: errors.New("503")})
		source.Moved(reflector.Listing, reflector.BackingOff)
		source.Moved(reflector.BackingOff, reflector.WatchListing)
		r.run(build, "")
		r.next()
		source.Listed(reflector.List{Cause: reflector.CauseStart, Pages: 2, Items: 1})
		source.Moved(reflector.WatchListing, reflector.Watching)
		source.Event(wire.Added)
		source.Moved(reflector.Watching, reflector.Stopped)
	})
	lists := r.collector.Named("list taskruns")
	if len(lists) != 2 || lists[0].GetStatus().GetMessage() != "503" || tracetest.Attribute(lists[1], "millrace.list.pages") != "2" {
		t.Errorf("got the list spans %v, want one that failed with 503 and one with 2 pages", lists)
	}
	if got := tracetest.Attribute(r.only("watch taskruns"), "millrace.watch.events"); got != "1" {
		t.Errorf("the watch had %s events, want 1", got)
	}
	if links := r.only("deltafifo taskruns").GetLinks(); len(links) != 1 || !bytes.Equal(links[0].GetSpanId(), lists[1].GetSpanId()) {
		t.Errorf("the event's links: %v", links)
	}
}

func TestResourceNameIsParsedFromRequestPath(t *testing.T) {
	for path, want := range map[string]string{
		"/api/v1/namespaces/ci/pods":                                  "pods",
		"/api/v1/namespaces/ci/pods/a":                                "pods",
		"/api/v1/namespaces/ci/pods/a/log":                            "pods/log",
		"/api/v1/namespaces/ci":                                       "namespaces",
		"/api/v1/namespaces":                                          "namespaces",
		"/apis/tekton.dev/v1/taskruns":                                "taskruns",
		"/apis/tekton.dev/v1/namespaces/ci/taskruns/build/status":     "taskruns/status",
		"/apis/apiextensions.k8s.io/v1/customresourcedefinitions/a.b": "customresourcedefinitions",
		"/version": "", "/": "", "": "", "/apis": "", "/api/v1": "",
	} {
		if got := resourceFromPath(path); got != want {
			t.Errorf("%s is a request of %q, want %q", path, got, want)
		}
	}
}

// Guarantee 7: the tracer stores at most 32 span links for each key in the workqueue, and at most 16,384 for all keys together.
func TestNumberOfSpanLinksStoredForQueuedKeysIsLimited(t *testing.T) {
	r := newFixture(t)
	ask := func(name string) {
		r.queue.Add(key{Namespace: "ci", Name: name}, workqueue.Cause{Source: "s", Event: "e"})
	}
	for range 100 {
		ask("one")
	}
	for n := range 20_000 {
		ask(fmt.Sprint(n))
	}
	last := 1 + maxPendingLinks - maxLinksPerKey // the number of keys that get links, including the key "one"
	hasLinks := func(n int) bool {
		return r.queue.Explain(key{Namespace: "ci", Name: fmt.Sprint(n)}).Causes[0].Value != nil
	}
	if !hasLinks(last-2) || hasLinks(last-1) || r.ctl.pendingLinkCount != maxPendingLinks {
		t.Errorf("%d links are pending, want %d for %d keys", r.ctl.pendingLinkCount, maxPendingLinks, last)
	}
	if got, want := r.losses[Forgotten], 20_100-maxPendingLinks; got != want {
		t.Errorf("%d links were reported as dropped, want %d", got, want)
	}
	one, _, err := r.queue.Get(t.Context())
	r.queue.Done(one)
	if err != nil || r.ctl.pendingLinkCount != maxPendingLinks-maxLinksPerKey {
		t.Errorf("%d links are counted when one key is gone", r.ctl.pendingLinkCount)
	}
}

// Guarantee 1: disabled tracing installs no hooks or transport wrapper, and adds no allocations to a reconcile.
func TestDisabledTracingHasNoOverhead(t *testing.T) {
	synctest.Test(t, tracingThatIsOff) // synctest fails the test if a goroutine leaks.
}

func tracingThatIsOff(t *testing.T) {
	tracer, err := New(Config{})
	if err != nil || tracer != nil {
		t.Fatalf("New without an endpoint = %v, %v; want nil, nil", tracer, err)
	}
	ctl := tracer.Controller("taskrun")
	if q := ctl.Queue(workqueue.Trace[key]{}); q.OnCause != nil || q.OnRelease != nil || q.OnGet != nil {
		t.Error("the queue has hooks")
	}
	if p := ctl.Pool(reconcile.Trace{}); p.OnReconcile != nil || p.OnStaleWait != nil {
		t.Error("the pool has hooks")
	}
	if s := tracer.Resource("pods").Source(reflector.Trace{}); s.Moved != nil || s.Listed != nil || s.Failed != nil || s.Event != nil {
		t.Error("the reflector has hooks")
	}
	if ctl.TaskRuns(taskrun.Trace{}).Done != nil || ctl.PipelineRuns(pipelinerun.Trace{}).Done != nil {
		t.Error("the reconcilers have hooks")
	}
	if tracer.Transport() != nil || ctl.Facets() != nil {
		t.Error("there is a transport, or a facet")
	}
	if client := (&recordingClient{}); tracer.Children(client) != pipelinerun.Client(client) {
		t.Error("the client was wrapped")
	}
	ctl.Attach(nil)
	require.NoError(t, tracer.Run(t.Context()))
	ran := 0
	plain := func(context.Context, key) (result, error) { ran++; return result{}, nil }
	ctx := t.Context()
	allocations := func(trace workqueue.Trace[key], fn func(context.Context, key) (result, error)) float64 {
		q := workqueue.New(workqueue.Config[key]{Trace: trace})
		return testing.AllocsPerRun(1000, func() {
			q.Add(build, workqueue.Cause{Source: "pods", Event: "update"})
			k, _, err := q.Get(ctx)
			require.NoError(t, err)
			if _, err := fn(ctx, k); err != nil {
				t.Fatal(err)
			}
			q.Done(k)
		})
	}
	without := allocations(workqueue.Trace[key]{}, plain)
	if n := allocations(ctl.Queue(workqueue.Trace[key]{}), ctl.Func(plain)); n != without {
		t.Errorf("one enqueue and reconcile allocates %v times, and %v times without the tracer", n, without)
	}
	if ran < 1000 {
		t.Errorf("%d runs", ran)
	}
}

func TestInvalidConfigIsRejected(t *testing.T) {
	for want, cfg := range map[string]Config{
		`endpoint "collector:4318": want http://`: {Endpoint: "collector:4318"},
		`endpoint "ftp://x": want http://`:        {Endpoint: "ftp://x"},
		`headers for the collector: open`:         {Endpoint: "http://x", HeadersFile: "/nowhere"},
		`CA certificates for the collector: open`: {Endpoint: "http://x", CertificateFile: "/nowhere"},
		`endpoint "x/y": want http://`:            {Endpoint: "http://x", TracesEndpoint: "x/y"},
		`resource attributes: pair 2: want name=`: {Endpoint: "http://x", ResourceAttributes: "a=b,c"},
		`headers for the collector: pair 1: want`: {Endpoint: "http://x", Headers: "Bearer s3cret"},
	} {
		if _, err := New(cfg); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v gives %v, want %s", cfg, err, want)
		}
		ofFile := strings.HasSuffix(want, "open") // Check does not open files, so it misses these errors.
		if err := cfg.Check(); (err == nil) != ofFile || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%+v is checked, and gives %v, want %s", cfg, err, want)
		}
	}
}

// A user may put a bare token in the headers file. The parse error is logged, so it must not contain the token.
func TestHeaderErrorDoesNotLeakSecret(t *testing.T) {
	for text, place := range map[string]string{
		"s3cret":                               "pair 1",
		"Bearer s3cret":                        "pair 1",
		"s3cret=":                              "pair 1",
		"s3cret/with+padding==":                "pair 1",
		"=s3cret":                              "pair 1",
		"a=%zz-s3cret":                         "pair 1",
		"X-Tenant=ci,s3cret":                   "pair 2",
		"X-Tenant=ci\n\nAuthorization: s3cret": "pair 2",
	} {
		path := require.TempFile(t, "file", text)
		_, err := New(Config{Endpoint: "http://x", HeadersFile: path})
		if err == nil || !strings.Contains(err.Error(), path+": "+place+": want name=value") {
			t.Errorf("%q gives %v, want %s of %s", text, err, place, path)
			continue
		}
		if hooks := strings.ReplaceAll(err.Error(), path, ""); strings.Contains(hooks, "s3cret") ||
			strings.Contains(hooks, "Bearer") || strings.Contains(hooks, "padding") {
			t.Errorf("%q leaked into the error: %s", text, hooks)
		}
	}
}
