// These tests are the course's checks. The command "make learn" runs them on the learner's files, which replace this package's solutions.
//
// A check prints one line for each event, and at most one line that starts with "problem:". It runs in a synctest
// bubble, so waiting for minutes takes no real time.
package main_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	typedv1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	program "millrace/examples/learn/exercises/program"
	"millrace/examples/learn/lab"
	"millrace/test/simulation/apiserver"
)

// reconnectTime is long enough for a reflector with exponential backoff to recover.
const reconnectTime = 2 * time.Minute

// polling is the longest interval at which a solution may poll instead of blocking.
const polling = 250 * time.Millisecond

// startsOver is the event that separates the cases of a check. The learner sees only the events of the case that failed.
const startsOver = "user: starts over"

// longestCheck is more time on the fake clock than any check needs.
const longestCheck = 24 * time.Hour

// A scenario is one check's API server and event log. Its methods take names such as "web" or "other/web".
type scenario struct {
	*lab.Lab

	t           *testing.T
	ctx         context.Context //nolint:containedctx // it ends with the scenario
	start       time.Time
	client      typedv1.CoreV1Interface                                        // the program's client
	controller  atomic.Pointer[program.Controller]                             // the one that started last
	lossy       atomic.Bool                                                    // if true, the server executes writes, but their responses are lost
	reads       atomic.Int32                                                   // how many gets and lists the program has sent
	beforeWrite atomic.Pointer[func(ctx context.Context, target string) error] // see fault
	over        atomic.Bool

	mu      sync.Mutex
	instant time.Time
	calls   int                               // at that instant
	cached  map[program.Object]runtime.Object // the server's copy of each object that has been seen in the controller's caches
}

// check runs one scenario.
func check(t *testing.T, name string, run func(*scenario)) {
	t.Helper()
	t.Run(name, func(t *testing.T) {
		defer startWatchdog()()
		s := &scenario{cached: map[program.Object]runtime.Object{}}
		defer func() {
			// synctest panics if goroutines are still blocked at the end. Ignore that if this check has finished: shutdown has its own checks.
			if r := recover(); r != nil && !strings.HasPrefix(fmt.Sprint(r), "deadlock:") {
				panic(r)
			} else if !s.over.Swap(true) {
				_, _ = fmt.Fprintln(t.Output(), "problem: a call into your code never returned.")
				t.Fail()
			}
		}()
		synctest.Test(t, func(t *testing.T) {
			s.t, s.start = t, time.Now()
			defer time.AfterFunc(longestCheck, func() { exitWith("a call into your code never returned.%s", mutexAdvice()) }).Stop()
			lab.Run(t.Context(), s, func(ctx context.Context, l *lab.Lab) {
				s.Lab, s.ctx = l, ctx
				transport := recorder{s, &http.Transport{DialContext: l.Server.Connect("learner").Dial}}
				s.client = typedv1.NewForConfigOrDie(&rest.Config{Host: "http://apiserver", Transport: transport, QPS: -1})
				run(s)
				s.over.Store(true)
			})
			time.Sleep(time.Second)
			if advice := mutexAdvice(); advice != "" {
				exitWith("your program is deadlocked.%s", advice)
			}
		})
	})
}

// Write prints one line of the scenario's event log, prefixed with the time since the scenario started.
func (s *scenario) Write(line []byte) (int, error) {
	if text := strings.ReplaceAll(strings.TrimSpace(string(line)), "\n", "; "); text != "" && !s.over.Load() {
		_, _ = fmt.Fprintf(s.t.Output(), "event: %s %s\n", time.Since(s.start).Round(time.Millisecond), text)
	}
	return len(line), nil
}

// requiref ends the calling goroutine and fails the check, unless ok is true.
func (s *scenario) requiref(ok bool, format string, args ...any) {
	if ok {
		return
	}
	if !s.over.Swap(true) {
		_, _ = fmt.Fprintf(s.t.Output(), "problem: %s%s\n", fmt.Sprintf(format, args...), mutexAdvice())
		s.t.FailNow()
	}
	if s.t.Failed() {
		s.t.FailNow()
	}
	select {} // the check has passed, and this goroutine is left over
}

// limitRate detects a hot loop. On the 200th call within a millisecond of the fake clock, it fails the check with the given message.
func (s *scenario) limitRate(problem string) {
	s.mu.Lock()
	if now := time.Now().Truncate(time.Millisecond); !now.Equal(s.instant) {
		s.instant, s.calls = now, 0
	}
	s.calls++
	calls := s.calls
	s.mu.Unlock()
	s.requiref(calls < 200, "%s", problem)
}

func (s *scenario) wait(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
	s.requireUnmodified()
}

// settle waits for one second on the fake clock, so that the learner's program can react.
func (s *scenario) settle() { s.wait(time.Second) }

// A background tracks a function that runs in its own goroutine until scenario.stop cancels it.
type background struct {
	cancel   context.CancelFunc
	returned atomic.Bool
}

func (s *scenario) run(f func(context.Context)) *background {
	b := &background{}
	var ctx context.Context
	ctx, b.cancel = context.WithCancel(s.ctx)
	go func() {
		f(ctx)
		b.returned.Store(true)
	}()
	s.settle()
	return b
}

// stop cancels the context of the background function b, and fails the check unless b then returns.
func (s *scenario) stop(b *background, name string) {
	s.requiref(!b.returned.Load(), "%s returned although ctx is not done. It must block until then.", name)
	s.Printf("ctx is cancelled")
	b.cancel()
	s.wait(time.Minute)
	s.requiref(b.returned.Load(), "%s did not return after ctx was cancelled. Every wait must also end on ctx.Done().", name)
}

// requireCancellation runs workers, whose reconcile must call block with its context. Cancelling the workers must then cancel that context.
func (s *scenario) requireCancellation(workers func(ctx context.Context, block func(context.Context))) {
	var blocked atomic.Int32
	running := s.run(func(ctx context.Context) {
		workers(ctx, func(ctx context.Context) {
			s.Printf("reconcile: waits for a request that is never answered")
			blocked.Add(1)
			defer blocked.Add(-1)
			<-ctx.Done()
		})
	})
	s.requiref(blocked.Load() > 0, "no reconcile is running. Its context must not end before ctx does.")
	s.Printf("ctx is cancelled")
	running.cancel()
	s.settle()
	s.requiref(blocked.Load() == 0, "ctx is done, but the running reconcile ignores that, so it delays the shutdown. "+
		"Pass ctx to reconcile and to every call in it, not context.Background() or another context that outlives ctx.")
}

// A recorder logs the program's requests.
type recorder struct {
	s    *scenario
	next http.RoundTripper
}

func (r recorder) RoundTrip(request *http.Request) (*http.Response, error) {
	r.s.limitRate("your program is in a hot loop of requests. Write only if something must change, because each write causes another reconcile.")
	path := strings.TrimPrefix(strings.TrimPrefix(request.URL.Path, "/api/v1/"), "namespaces/")
	path = strings.TrimPrefix(path, lab.Namespace+"/")
	verb := map[string]string{"GET": "gets", "POST": "creates", "PUT": "updates", "PATCH": "patches", "DELETE": "deletes"}[request.Method]
	switch query := request.URL.Query(); {
	case query.Has("watch"):
		r.s.Printf("program: watches %s from version %q", path, query.Get("resourceVersion"))
		return r.next.RoundTrip(request)
	case verb == "gets" && (strings.HasSuffix(path, "pods") || strings.HasSuffix(path, "configmaps")):
		verb = "lists"
	case verb != "gets":
		r.s.requireUnmodified() // after the write, its event would replace a modified object
	}
	response, err := r.send(request)
	if err != nil {
		r.s.Printf("program: %s %s → %.80v", verb, path, err)
		return nil, err
	}
	status := response.Status
	if verb == "creates" && response.StatusCode == http.StatusConflict {
		status = "409 AlreadyExists"
	}
	r.s.Printf("program: %s %s → %s", verb, path, status)
	return response, nil
}

// send sends a request, unless the check injects a fault.
func (r recorder) send(request *http.Request) (*http.Response, error) {
	if request.Method == http.MethodGet {
		r.s.reads.Add(1)
		return r.next.RoundTrip(request)
	}
	target := "pods"
	if strings.Contains(request.URL.Path, "/configmaps") {
		target = "configmaps"
	} else if strings.HasSuffix(request.URL.Path, "/status") {
		target = "pods/status"
	}
	fault := r.s.fault(request.Context(), target)
	if apierrors.ReasonForError(fault) != "" {
		body, err := json.Marshal(statusOf(fault))
		header := http.Header{"Content-Type": {"application/json"}}
		return &http.Response{StatusCode: int(statusOf(fault).Code), Status: fault.Error(), Header: header, Body: io.NopCloser(bytes.NewReader(body))}, err
	}
	if fault != nil && !errors.Is(fault, errResponseLost) {
		return nil, fault
	}
	response, err := r.next.RoundTrip(request)
	if err == nil && (fault != nil || r.s.lossy.Load()) {
		return nil, errors.Join(errResponseLost, response.Body.Close())
	}
	return response, err
}

// errResponseLost is the only fault after which a write has had its effect.
var errResponseLost = errors.New("the response is lost")

// fault returns the error that the check injects into a write, or nil.
func (s *scenario) fault(ctx context.Context, target string) error {
	if hook := s.beforeWrite.Load(); hook != nil {
		return (*hook)(ctx, target)
	}
	return nil
}

// disconnect closes the watches of pods, and delays the next ones until reconnect is called.
func (s *scenario) disconnect() (reconnect func()) {
	release := s.Hold("watch pods")
	s.Printf("server: closes the watch, and does not yet answer the next one")
	s.Server.EndWatches(apiserver.Close)
	s.settle()
	return func() {
		s.Printf("server: answers again")
		release()
		s.wait(reconnectTime)
	}
}

func keyOf(name string) types.NamespacedName {
	if namespace, name, qualified := strings.Cut(name, "/"); qualified {
		return types.NamespacedName{Namespace: namespace, Name: name}
	}
	return types.NamespacedName{Namespace: lab.Namespace, Name: name}
}

func must(_ *apiserver.Object, err error) { lab.Check(err) }

func newPod(name, image string) *corev1.Pod {
	return &corev1.Pod{
		Namespace: keyOf(name).Namespace, Name: keyOf(name).Name,
		Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "main", Image: image}}},
	}
}

// describe returns a pod's name and image, such as "web:v1".
func describe(object program.Object) string {
	switch pod, ok := object.(*corev1.Pod); {
	case object == nil:
		return "nil"
	case !ok || pod == nil || len(pod.Spec.Containers) == 0:
		return fmt.Sprintf("an empty %T", object)
	default:
		return pod.Name + ":" + pod.Spec.Containers[0].Image
	}
}
