package cloudevents

import (
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/klog/v2"

	"millrace/crds"
	"millrace/indexer"
	"millrace/wire"
)

// A sink fakes the CloudEvents receiver and the event recorder. It returns the status codes in codes, then 202. Code 0 hangs.
type sink struct {
	mu                      sync.Mutex
	codes                   []int
	headers                 []http.Header
	bodies, states, reasons []string
	results                 map[Result]int
}

func (s *sink) RoundTrip(r *http.Request) (*http.Response, error) {
	body, err := io.ReadAll(r.Body)
	s.mu.Lock()
	s.headers, s.bodies = append(s.headers, r.Header), append(s.bodies, string(body))
	s.states = append(s.states, strings.Split(r.Header.Get("Ce-Type"), ".")[4])
	code := http.StatusAccepted
	if len(s.codes) > 0 {
		code, s.codes = s.codes[0], s.codes[1:]
	}
	s.mu.Unlock()
	if code == 0 {
		<-r.Context().Done()
		return nil, r.Context().Err()
	}
	return &http.Response{StatusCode: code, Body: http.NoBody}, err
}

func (s *sink) Event(_ runtime.Object, _, reason, _ string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reasons = append(s.reasons, reason)
}

// receive passes the cache changes to a new Sender, runs it for the given duration and shuts it down.
func (s *sink) receive(t *testing.T, lasts time.Duration, kind string, changes ...indexer.Change) {
	t.Helper()
	s.results = map[Result]int{}
	synctest.Test(t, func(t *testing.T) {
		sender := New(Config{
			Sink: func(string) string { return "http://sink.example" }, ManagedBy: []string{crds.ManagedBy}, Recorder: s, Transport: s,
			Count: func(r Result) {
				s.mu.Lock()
				defer s.mu.Unlock()
				s.results[r]++
			},
		})
		handle := sender.Handler(kind)
		for _, c := range changes {
			handle(c)
		}
		ctx, cancel := context.WithTimeout(klog.NewContext(t.Context(), klog.Logger{}), lasts)
		defer cancel()
		began := time.Now()
		if err := sender.Run(ctx); err != nil || sender.queuedBytes.Load() != 0 || time.Since(began) > lasts+flushTimeout {
			t.Errorf("Run returned %v after %v with %d bytes queued", err, time.Since(began), sender.queuedBytes.Load())
		}
	})
}

// history returns one cache change for each successive Succeeded condition of a run, given as "STATUS/REASON/MESSAGE".
func history(t *testing.T, kind, spec string, conditions ...string) (changes []indexer.Change) {
	t.Helper()
	var old *wire.Object
	for i, condition := range conditions {
		status := ""
		if c := strings.Split(condition+"//", "/"); condition != "" {
			status = fmt.Sprintf(`"startTime":"2026-01-01T00:00:00Z","conditions":[{"type":"Succeeded","status":%q,"reason":%q,"message":%q}]`,
				c[0], c[1], c[2])
		}
		o, err := wire.Scan(wire.JSON, fmt.Appendf(nil,
			`{"apiVersion":"tekton.dev/v1","kind":%q,"metadata":{"namespace":"ci","name":"build","uid":"u","resourceVersion":"%d"},"spec":{%s},"status":{%s}}`,
			kind, i+1, spec, status))
		if err != nil {
			t.Fatal(err)
		}
		changes, old = append(changes, indexer.Change{Old: old, New: o}), o
	}
	return changes
}

func TestRunStateChangesEmitCloudEvents(t *testing.T) {
	for _, c := range []struct {
		name, kind, spec, conditions, want string
		initial                            bool
	}{
		{"success", "TaskRun", "", ",,Unknown/Started,Unknown/Running,True,True", "queued started running successful", false},
		{"progress", "PipelineRun", "", ",Unknown/Running/1,Unknown/Running/2,False", "queued started running failed", false},
		{"retry", "TaskRun", "", "Unknown/Running,Unknown/Pending/a,Unknown/Pending/a,Unknown/Pending/b,Unknown/Running",
			"started running unknown unknown", false},
		{"custom", "CustomRun", "", ",Unknown/Waiting,Unknown/Other,True", "started running successful", false},
		{"finished before a restart", "TaskRun", "", "True,True", "", true},
		{"running during a restart", "TaskRun", "", "Unknown/Running/1,Unknown/Running/2,True", "successful", true},
		{"another controller", "TaskRun", `"managedBy":"other"`, ",True", "", false},
	} {
		changes := history(t, c.kind, c.spec, strings.Split(c.conditions, ",")...)
		changes[0].Initial = c.initial
		var s sink
		s.receive(t, 0, c.kind, append(changes, indexer.Change{Old: changes[0].New})...)
		if got := strings.Join(s.states, " "); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
		ids := map[string]bool{}
		for _, h := range s.headers {
			ids[h.Get("Ce-Id")] = true
		}
		if len(ids) != len(s.states) {
			t.Errorf("%s: %d IDs for %d events", c.name, len(ids), len(s.states))
		}
	}
}

func TestCloudEventHasExpectedHeadersAndV1beta1Body(t *testing.T) {
	var s sink
	s.receive(t, 0, "PipelineRun", history(t, "PipelineRun", `"taskRunTemplate":{"serviceAccountName":"robot"}`, "")...)
	for name, want := range map[string]string{
		"Ce-Specversion": "1.0", "Ce-Type": "dev.tekton.event.pipelinerun.queued.v1", "Ce-Subject": "build",
		"Ce-Source": "/apis/tekton.dev/v1/namespaces/ci/PipelineRun/build", "Content-Type": "application/json",
	} {
		if got := s.headers[0].Get(name); got != want {
			t.Errorf("%s = %q, want %q", name, got, want)
		}
	}
	if body := s.bodies[0]; !strings.HasPrefix(body, `{"pipelineRun":{"apiVersion":"tekton.dev/v1beta1"`) ||
		!strings.Contains(body, `"spec":{"serviceAccountName":"robot"}`) {
		t.Errorf("the body is not v1beta1: %s", body)
	}
}

func TestCloudEventIsRetriedOnlyOnTransientErrors(t *testing.T) {
	for _, c := range []struct {
		codes    []int
		requests int
		result   Result
		reason   string
	}{
		{[]int{503, 0, 429}, 4, Sent, "CloudEventSent"},
		{[]int{400}, 1, Failed, "CloudEventFailed"},
		{slices.Repeat([]int{503}, 20), 11, Failed, "CloudEventFailed"},
	} {
		s := sink{codes: c.codes}
		s.receive(t, time.Minute, "TaskRun", history(t, "TaskRun", "", "")...)
		if len(s.states) != c.requests || s.results[c.result] != 1 || !slices.Equal(s.reasons, []string{c.reason}) {
			t.Errorf("%+v: %d requests, results %v, Events %v", c, len(s.states), s.results, s.reasons)
		}
	}
}

func TestRedirectMayNotLeaveTLS(t *testing.T) {
	for schemes, allowed := range map[[2]string]bool{{"https", "http"}: false, {"https", "https"}: true, {"http", "http"}: true} {
		first, next := &http.Request{URL: &url.URL{Scheme: schemes[0]}}, &http.Request{URL: &url.URL{Scheme: schemes[1]}}
		if err := keepTLS(next, []*http.Request{first}); (err == nil) != allowed {
			t.Errorf("%s: got %v", schemes, err)
		}
	}
}

func TestDroppedCloudEventsAreCounted(t *testing.T) {
	changes := slices.Repeat(history(t, "TaskRun", "", "Unknown/Pending/a", "Unknown/Pending/b")[1:], queueLength+5)
	var full sink
	if full.receive(t, 0, "TaskRun", changes...); !maps.Equal(full.results, map[Result]int{Sent: queueLength, Dropped: 5}) {
		t.Errorf("a full queue counted %v, want %d sent and 5 dropped", full.results, queueLength)
	}
	hung := sink{codes: []int{0}}
	if hung.receive(t, 0, "TaskRun", changes[:3]...); !maps.Equal(hung.results, map[Result]int{Failed: 1, Dropped: 2}) {
		t.Errorf("shutdown with a hung sink: %v", hung.results)
	}
	dropped := 0
	sender := New(Config{Count: func(Result) { dropped++ }})
	large := history(t, "TaskRun", `"x":"`+strings.Repeat("x", 1<<20)+`"`, "")[0].New
	for range 40 {
		sender.enqueue(queuedEvent{run: large})
	}
	if dropped != 9 {
		t.Errorf("dropped %d of 40 runs of just over 1 MiB, want 9", dropped)
	}
}

func TestHandlerDoesNotAllocateWithoutASink(t *testing.T) {
	handle, change := New(Config{Sink: func(string) string { return "" }}).Handler("TaskRun"), history(t, "TaskRun", "", "", "True")[1]
	if n := testing.AllocsPerRun(100, func() { handle(change) }); n != 0 {
		t.Errorf("%v allocations per change", n)
	}
}
