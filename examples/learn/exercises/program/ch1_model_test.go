package main_test

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"

	program "millrace/examples/learn/exercises/program"
)

// A reflectorModel answers a reflector's requests. It knows which request must come next and when, and what the store must have received by then.
type reflectorModel struct {
	*scenario

	random  *rand.Rand
	source  scriptedSource
	store   *recordingStore
	running *background

	version  int            // the version to watch from; zero if the reflector must list
	last     string         // how the last request ended
	mustWait bool           // before the next request
	setbacks int            // errors and empty watches since the last healthy watch
	failed   *scriptedWatch // the last watch that sent an error
	calls    []string       // what the store must receive
}

func (s *scenario) newReflectorModel(random *rand.Rand) *reflectorModel {
	m := &reflectorModel{scenario: s, random: random, source: s.newSource(), store: &recordingStore{s: s}, last: "Run was called"}
	s.Printf(startsOver)
	m.running = s.run((&program.Reflector{Source: m.source, Store: m.store}).Run)
	return m
}

// request returns the next request, after comparing it with the model.
func (m *reflectorModel) request() *sourceRequest {
	start := time.Now()
	r := m.source.next(m.last + ", and your reflector sent no further request. Keep trying after every kind of error. " +
		"A request can time out or be cancelled on its own, so only ctx.Err() shows that Run must return.")
	waited := time.Since(start).Round(time.Millisecond)
	time.Sleep(10 * time.Millisecond)
	m.store.expect("Pass on every list, even an empty one, and every change, in order. A failed request changes nothing.", m.calls...)
	m.requireVerbAndVersion(r)
	m.requiref(!m.mustWait || waited >= time.Second/4, "%s, and the next request came after %s. "+
		"Wait about a second after every error and every watch without an event, or a lasting fault causes a hot loop.", m.last, waited)
	m.requiref(waited <= min(2*time.Second<<min(m.setbacks, 5), time.Minute), // a reflector may back off during an outage
		"%s, and the next request came after %s. Wait only about a second, because the cache is stale meanwhile.", m.last, waited)
	m.calls, m.mustWait = nil, false
	return r
}

func (m *reflectorModel) requireVerbAndVersion(r *sourceRequest) {
	if m.version == 0 {
		m.requiref(r.from == nil, "%s, and your reflector did not list again. List after every error: 410 is not the only answer to a bad version.", m.last)
		return
	}
	m.requiref(r.from != nil, "%s, and your reflector listed every pod again. Watch from version %d instead.", m.last, m.version)
	m.requiref(*r.from == strconv.Itoa(m.version), "%s, and your reflector did not resume from version %d. "+
		"Every list and every event replaces the version, including a deletion and a bookmark. "+
		"A watch without events keeps it. Do not compare versions.", m.last, m.version)
	m.requiref(m.failed == nil || isClosed(m.failed.done), "the watch that sent an error is still open. Call Stop on a watch that you abandon, or it leaks.")
}

func (m *reflectorModel) ended(how string, mustWait bool) {
	m.Printf("server: %s", how)
	if m.last, m.mustWait = how, mustWait; mustWait {
		m.setbacks++
	}
}

// pod returns a pod whose generation never changes. It may be terminating, which is not a deletion.
func (m *reflectorModel) pod(name string, version int) *corev1.Pod {
	pod := newPod(name, fmt.Sprint("v", version))
	pod.ResourceVersion, pod.Generation, pod.DeletionTimestamp = strconv.Itoa(version), 1, pick(m.random, nil, nil, new(metav1.Now()))
	return pod
}

// list answers a list, if one is due. Its version soon gains a digit, and can be lower than an earlier one, as after a restore from a backup.
func (m *reflectorModel) list() {
	if m.version != 0 {
		return
	}
	r, objects, names := m.request(), []program.Object(nil), []string{}
	for n, name := range []string{"job", "web", "other/web"}[:m.random.IntN(4)] {
		objects = append(objects, m.pod(name, n+1))
		names = append(names, describe(objects[n]))
	}
	m.version, m.calls = pick(m.random, 8, 9, 98, 999), []string{fmt.Sprintf("Replace(%v)", names)}
	m.ended(fmt.Sprint("List returned version ", m.version), false)
	r.list(strconv.Itoa(m.version), objects...)
}

// fail answers the next request with an error.
func (m *reflectorModel) fail(err error) {
	r := m.request()
	m.ended(fmt.Sprintf("%s returned the error %q", map[bool]string{true: "List", false: "Watch"}[r.from == nil], err), true)
	m.version = 0
	r.fail(err)
}

// open answers a watch, and sends events.
func (m *reflectorModel) open(events int) *scriptedWatch {
	m.list()
	w := m.request().open()
	for range events {
		m.version++
		kind, pod := pick(m.random, watch.Added, watch.Modified, watch.Deleted, watch.Bookmark), m.pod(pick(m.random, "web", "job"), m.version)
		switch kind {
		case watch.Bookmark:
			pod = &corev1.Pod{ResourceVersion: pod.ResourceVersion}
		case watch.Deleted:
			m.calls = append(m.calls, "Add(deleted "+describe(pod)+")")
		default:
			m.calls = append(m.calls, "Add("+describe(pod)+")")
		}
		m.Printf("server: sends %s with version %d", kind, m.version)
		m.requiref(w.send(kind, pod), "your reflector stopped reading an open watch.")
	}
	return w
}

// closeWatch answers a watch with events, and closes it after a quiet time.
func (m *reflectorModel) closeWatch(events int, quiet time.Duration) {
	w := m.open(events)
	if time.Sleep(quiet); events > 0 {
		m.setbacks = 0
	}
	m.ended(fmt.Sprintf("a watch closed after %d event(s)", events), events == 0 && !isClosed(w.done))
	close(w.sent)
}

// breakWatch answers a watch with events and then an error. The server may leave that watch open.
func (m *reflectorModel) breakWatch(events int, err error) {
	m.failed = m.open(events)
	m.ended(fmt.Sprintf("a watch sent the error %q", err), true)
	m.version = 0
	if m.failed.send(watch.Error, statusOf(err)); m.random.IntN(2) == 0 {
		close(m.failed.sent)
	}
}

func everyReflectorError(s *scenario) {
	random := rand.New(rand.NewPCG(1, 0))
	for _, err := range failures {
		m := s.newReflectorModel(random)
		m.fail(err)
		m.breakWatch(0, err)
		m.breakWatch(2, err)
		m.closeWatch(1, 0)
		m.fail(err)
		m.fail(err)
		m.list()
		m.fail(err)
		m.open(0)
		m.running.cancel()
	}
}

// reflectorSetbacks are the ways in which a request can end that require a wait.
var reflectorSetbacks = []func(*reflectorModel){
	func(m *reflectorModel) { m.fail(pick(m.random, failures...)) },
	func(m *reflectorModel) { m.list(); m.fail(pick(m.random, failures...)) },
	func(m *reflectorModel) { m.breakWatch(m.random.IntN(3), pick(m.random, failures...)) },
	func(m *reflectorModel) { m.closeWatch(0, 0) },
}

func longOutages(s *scenario) {
	m := s.newReflectorModel(rand.New(rand.NewPCG(1, 0)))
	for _, setback := range reflectorSetbacks {
		for range 120 {
			setback(m)
		}
		m.closeWatch(300, 0)
	}
	m.request()
}

func cancelReflectorInEveryState(s *scenario) {
	for _, reach := range append([]func(*reflectorModel){
		func(m *reflectorModel) { m.request() },
		func(m *reflectorModel) { m.list(); m.request() },
		func(m *reflectorModel) { m.open(0) },
		func(m *reflectorModel) { m.open(2) },
	}, reflectorSetbacks...) {
		m := s.newReflectorModel(rand.New(rand.NewPCG(1, 0)))
		reach(m)
		s.wait(10 * time.Millisecond)
		s.Printf("ctx is cancelled")
		m.running.cancel()
		s.wait(10 * time.Millisecond)
		s.requiref(m.running.returned.Load(), "Reflector.Run keeps waiting after ctx was cancelled, which delays a shutdown. "+
			"Pass ctx to List and Watch. To wait, select on a timer and ctx.Done().")
		m.store.expect("A cancelled request changes nothing.", m.calls...)
	}
}

func randomResponses(s *scenario, random *rand.Rand) {
	m := s.newReflectorModel(random)
	for range 200 {
		if random.IntN(2) == 0 {
			pick(random, reflectorSetbacks...)(m)
		} else {
			m.closeWatch(random.IntN(4), pick(random, 0, 0, 4*time.Minute))
		}
	}
	m.request()
}
