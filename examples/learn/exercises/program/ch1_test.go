package main_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/watch"

	program "millrace/examples/learn/exercises/program"
	"millrace/examples/learn/lab"
)

// pods returns a Source for pods that fails the check if it is called in a hot loop. The scenario's HTTP transport also detects hot loops,
// but it never sees a request whose context is already cancelled.
func (s *scenario) pods() program.Source {
	return limitedSource{s, new(atomic.Int32), program.NewSource(s.client.RESTClient(), lab.Namespace, "pods")}
}

type limitedSource struct {
	s      *scenario
	calls  *atomic.Int32
	source program.Source
}

func (l limitedSource) limit(ctx context.Context) {
	l.s.requiref(l.calls.Add(1) < 2000, "your reflector has sent 1000 requests. After an error or an empty watch, wait about a second.")
	switch {
	case ctx.Err() != nil:
		l.s.limitRate("your reflector keeps sending requests after ctx was cancelled. Return when ctx is done.")
	case l.s.Count("discards its history") > 0:
		l.s.limitRate("the server answers each watch with 410 Gone, and your reflector keeps retrying it. After a watch.Error event, list again.")
	default:
		l.s.limitRate("your reflector sends requests in a hot loop. Wait after an error.")
	}
}

func (l limitedSource) List(ctx context.Context) ([]program.Object, string, error) {
	l.limit(ctx)
	l.limit(ctx) // count each call twice, so that a hot loop is detected here before the HTTP transport detects it
	return l.source.List(ctx)
}

func (l limitedSource) Watch(ctx context.Context, version string) (watch.Interface, error) {
	l.limit(ctx)
	l.limit(ctx)
	return l.source.Watch(ctx, version)
}

// A callLog records the calls that the learner's code makes to a store or a handler.
type callLog struct {
	s     *scenario
	mu    sync.Mutex
	calls []string
}

func (l *callLog) recordf(callee, format string, args ...any) {
	l.s.Printf(callee+": "+format, args...)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.calls = append(l.calls, fmt.Sprintf(format, args...))
}

// take returns the calls since the last take.
func (l *callLog) take() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	calls := l.calls
	l.calls = nil
	return calls
}

// expect fails the check unless the calls recorded since the last take or expect are exactly want.
func (l *callLog) expect(advice string, want ...string) {
	got := l.take()
	l.s.requiref(slices.Equal(got, want), "%s Got the calls %q, want %q.", advice, got, want)
}

type recordingStore struct {
	callLog

	busy atomic.Bool
}

// work takes a moment, so that it detects overlapping calls.
func (r *recordingStore) work() {
	r.s.requiref(!r.busy.Swap(true), "your reflector called the store while an earlier call was running, so an old state could replace a newer one.")
	time.Sleep(time.Nanosecond)
	r.busy.Store(false)
}

func (r *recordingStore) Add(d program.Delta) {
	r.s.requiref(d.Object != nil && d.Object.GetName() != "",
		"your reflector passed a bookmark to the store. A bookmark is not a change: keep only its version.")
	r.s.requiref(!d.Tombstone, "your reflector marked a watch event as a tombstone. A tombstone is only for a deletion that no event reported.")
	r.work()
	if d.Deleted {
		r.recordf("store", "Add(deleted %s)", describe(d.Object))
	} else {
		r.recordf("store", "Add(%s)", describe(d.Object))
	}
}

func (r *recordingStore) Replace(objects []program.Object) {
	r.work()
	names := []string{}
	for _, object := range objects {
		names = append(names, describe(object))
	}
	r.recordf("store", "Replace(%v)", names)
}

// startReflector creates a pod named "web", and then starts the learner's reflector.
func (s *scenario) startReflector() (*recordingStore, *background) {
	s.Create("web")
	store := &recordingStore{s: s}
	reflector := &program.Reflector{Source: s.pods(), Store: store}
	running := s.run(reflector.Run)
	s.requiref(slices.Index(store.take(), "Replace([web:v1])") == 0,
		"web existed before your reflector started. List first, and pass the whole list to Store.Replace.")
	return store, running
}

func TestChapter1(t *testing.T) {
	check(t, "lists the existing pods", func(s *scenario) { s.startReflector() })

	check(t, "watches from the version of the list", func(s *scenario) {
		s.Create("old")
		s.setTemplate("unrelated", "") // this write makes the list's resourceVersion newer than that of any pod
		version := s.Server.Version()
		release := s.Hold("watch pods")
		store := &recordingStore{s: s}
		s.run((&program.Reflector{Source: s.pods(), Store: store}).Run)
		store.take()
		s.requiref(s.Count("program: watches") > 0, "your reflector listed, but did not start a watch.")
		s.requiref(s.Count(fmt.Sprintf(`from version "%d"`, version)) > 0,
			"the list was a snapshot at version %d, but your watch starts elsewhere. It could miss or repeat changes.", version)
		s.SetImage("old", "v2")
		release()
		s.settle()
		store.expect("old changed between the list and the watch. Pass each event to Store.Add.", "Add(old:v2)")
	})

	check(t, "reports each change", func(s *scenario) {
		store, _ := s.startReflector()
		s.Create("job")
		s.SetImage("job", "v2")
		s.settle()
		store.expect("Pass watch.Added and watch.Modified events to Store.Add.", "Add(job:v1)", "Add(job:v2)")
		s.Delete("job")
		s.settle()
		store.expect("The server first marks a pod for deletion, and then removes it. Set Delta.Deleted for a watch.Deleted event.",
			"Add(job:v2)", "Add(deleted job:v2)")
		s.requiref(s.Count("program: watches") == 1, "your reflector started another watch although the first was open. Read a watch until it closes.")
	})

	check(t, "resumes a closed watch", func(s *scenario) {
		store, _ := s.startReflector()
		s.Create("job")
		s.settle()
		store.take()
		reconnect := s.disconnect()
		s.SetImage("web", "v2")
		reconnect()
		s.requiref(s.Count("program: lists") == 1, "the watch closed normally, and your reflector listed every pod again. Resume the watch instead.")
		s.requiref(s.Count("program: watches") > 1, "the server closed the watch, and your reflector never started another. Servers close watches routinely.")
		store.expect("Resume from the version of the last event, so that no change is repeated or missed.", "Add(web:v2)")
	})

	check(t, "resumes after each kind of event, and after none", func(s *scenario) {
		m := s.newReflectorModel(rand.New(rand.NewPCG(1, 0)))
		for n := range 30 {
			m.closeWatch(n%3, 0)
		}
	})

	check(t, "uses bookmarks", func(s *scenario) {
		s.startReflector()
		s.setTemplate("unrelated", "")
		s.wait(time.Minute)
		s.Printf("server: has sent a bookmark with version %d", s.Server.Version())
		s.Compact()
		s.disconnect()()
		s.requiref(s.Count("program: lists") == 1, "your reflector resumed from an expired version, although a bookmark had given it a newer one.")
	})

	check(t, "lists again after 410 Gone", func(s *scenario) {
		store, _ := s.startReflector()
		reconnect := s.disconnect()
		s.Delete("web")
		s.Compact()
		reconnect()
		s.requiref(s.Count("program: lists") > 1, "the server answered the watch with 410 Gone, and your reflector did not list again.")
		store.expect("Pass every list to Store.Replace, even an empty one.", "Replace([])")
	})

	check(t, "waits while the server is down", func(s *scenario) {
		store, _ := s.startReflector()
		s.Printf("server: goes down")
		s.Server.Down()
		s.wait(10 * time.Second)
		s.requiref(s.Count("program: ") < 150,
			"your reflector sent %d requests in 10 s to a server that is down. Wait longer after an error.", s.Count("program: "))
		s.requiref(s.Count("store: ") == 1, "a list failed, and your reflector called Store.Replace anyway. That would empty the cache.")
		s.Printf("server: is back")
		s.Server.Up()
		s.wait(reconnectTime)
		store.take()
		s.Create("job")
		s.settle()
		store.expect("Your reflector gave up after an error. It must keep trying until ctx is done.", "Add(job:v1)")
	})

	check(t, "stops", func(s *scenario) {
		_, running := s.startReflector()
		s.stop(running, "Reflector.Run")
	})

	check(t, "waits and lists again after every kind of error", everyReflectorError)
	check(t, "never gives up", longOutages)
	check(t, "stops during every request and every wait", cancelReflectorInEveryState)
	checkRandom(t, randomResponses)
}
