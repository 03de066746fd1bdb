package main_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"

	program "millrace/examples/learn/exercises/program"
	"millrace/examples/learn/lab"
)

const (
	waitsForHandler = "Give each handler its own goroutine and a buffer without a limit, and hold no lock while you call a handler."
	joinInOneStep   = "Hold one lock while you apply and buffer a change, and while you read the cache for a new handler and add that handler."
)

// A sharedModel is the server of a SharedInformer.
type sharedModel struct {
	*scenario

	informer *program.SharedInformer
	running  *background
	source   scriptedSource
	watch    *scriptedWatch
	server   map[string]program.Object
	version  int
	quiet    atomic.Bool // the run is too long to log
}

func (s *scenario) newSharedModel() *sharedModel {
	s.Printf(startsOver)
	m := &sharedModel{scenario: s, source: s.newSource(), server: map[string]program.Object{}}
	m.informer = program.NewSharedInformer(m.source, func(object program.Object) { object.SetGenerateName("transformed") })
	return m
}

// start runs the informer, and answers its list with the named pods.
func (m *sharedModel) start(names ...string) *sharedModel {
	if m.running == nil {
		m.running = m.run(m.informer.Run)
	}
	r := m.source.next("your shared informer did not list. Run must run an Informer.")
	var objects []program.Object
	for _, name := range names {
		objects = append(objects, m.store(name).DeepCopy())
	}
	m.Printf("server: lists %q", names)
	r.list(strconv.Itoa(m.version), objects...)
	r = m.source.next("your shared informer did not watch.")
	m.requiref(r.from != nil, "your shared informer listed twice. All handlers share one Informer.")
	m.watch = r.open()
	m.settle()
	return m
}

func (m *sharedModel) store(name string) *corev1.Pod {
	m.version++
	pod := newPod(name, fmt.Sprint("v", m.version))
	pod.ResourceVersion, pod.UID = strconv.Itoa(m.version), types.UID(strconv.Itoa(m.version))
	if last := m.server[program.Key(pod)]; last != nil {
		pod.UID = last.GetUID()
	}
	m.server[program.Key(pod)] = pod
	return pod
}

// change creates a pod if it is missing, and otherwise updates or removes it.
func (m *sharedModel) change(name string, remove bool) {
	key, kind := keyOf(name).String(), watch.Added
	if m.server[key] != nil {
		kind = watch.Modified
	}
	pod := m.store(name)
	if remove && kind == watch.Modified {
		kind = watch.Deleted
		delete(m.server, key)
	}
	if !m.quiet.Load() {
		m.Printf("server: %s is %s as v%d", name, kind, m.version)
	}
	m.requiref(m.watch.send(kind, pod.DeepCopy()), stoppedReading)
}

// update changes each pod and waits, so that the learner's DeltaFIFO has no reason to merge the changes.
func (m *sharedModel) update(names ...string) {
	for _, name := range names {
		m.change(name, false)
		m.settle()
	}
}

// returns calls f, and reports the problem unless f returns at once.
func (m *sharedModel) returns(problem string, f func()) {
	done := make(chan struct{})
	go func() { f(); close(done) }()
	select {
	case <-done:
	case <-time.After(time.Second):
		m.requiref(false, "%s", problem)
	}
}

// A sharedHandler rebuilds the server's state from its calls.
type sharedHandler struct {
	m      *sharedModel
	name   string
	period time.Duration
	synced <-chan struct{}
	remove func()
	busy   atomic.Bool
	permit chan struct{} // each call receives from it before it returns

	mu      sync.Mutex
	seen    map[string]program.Object
	calls   []string
	resyncs int
}

// addSlow adds a handler whose calls wait for step or unblock.
func (m *sharedModel) addSlow(name string, resync time.Duration) *sharedHandler {
	h := &sharedHandler{m: m, name: name, period: resync, permit: make(chan struct{}), seen: map[string]program.Object{}}
	m.Printf("user: adds the handler %s, with the resync interval %s", name, resync)
	m.returns("AddHandler waits for a handler. Put the cached objects in the new handler's buffer instead of calling it. "+waitsForHandler, func() {
		h.synced, h.remove = m.informer.AddHandler(h.handle, resync)
	})
	return h
}

func (m *sharedModel) add(name string, resync time.Duration) *sharedHandler {
	h := m.addSlow(name, resync)
	close(h.permit)
	return h
}

func (h *sharedHandler) unblock() {
	h.m.Printf("user: lets the handler %s continue", h.name)
	close(h.permit)
	h.m.settle()
}

// step lets the running call return.
func (h *sharedHandler) step() {
	h.m.Printf("user: lets one call of the handler %s return", h.name)
	h.m.returns("the handler "+h.name+" was not called for its next object.", func() { h.permit <- struct{}{} })
	h.m.settle()
}

func (h *sharedHandler) handle(old, current program.Object) {
	m, call := h.m, describe(old)+" → "+describe(current)
	if !m.quiet.Load() {
		m.Printf("handler %s: %s", h.name, call)
	}
	m.requiref(!h.busy.Swap(true), "two calls of the handler %s overlap, so changes can be handled out of order. "+
		"Make all its calls, including resyncs, from one goroutine.", h.name)
	defer h.busy.Store(false)
	m.requiref(old != nil || current != nil, "the handler %s was called with two nil objects. Do not pass a marker to the handler.", h.name)
	object := current
	if current == nil {
		object = old
	}
	m.requiref(object.GetGenerateName() != "", "%s reached a handler without the transform. Pass transform to your Informer.", describe(object))
	cached := m.informer.Cache.Get(program.Key(object))
	m.requiref(cached == nil || versionOf(cached) > versionOf(object) || versionOf(cached) == versionOf(current),
		"the handler %s ran while Cache still had %s. Apply each change to Cache before you buffer it.", h.name, describe(cached))
	h.record(program.Key(object), call, old, current)
	lab.Pause()
	<-h.permit
}

func (h *sharedHandler) record(key, call string, old, current program.Object) {
	h.mu.Lock()
	defer h.mu.Unlock()
	m, last := h.m, h.seen[key]
	if versionOf(old) == versionOf(current) {
		m.requiref(h.period > 0, "the handler %s got a resync, although it asked for none. Resync each handler at its own interval.", h.name)
		m.requiref(versionOf(last) == versionOf(old), "the handler %s last saw %s, and then got a resync of %s. A resync must stay in order with "+
			"the changes: read the cache and fill the buffer under the lock.", h.name, describe(last), describe(old))
		h.resyncs++
		return
	}
	m.requiref(current == nil || versionOf(current) != versionOf(last), "the handler %s got %s twice. For a resync, pass the object as both old and current. "+
		"For a new handler, do not read the Informer's cache, which has a change before you buffer it. %s", h.name, describe(current), joinInOneStep)
	m.requiref(versionOf(old) == versionOf(last), "the handler %s last saw %s, and then got %s. It missed a change, or got one twice or out of order. "+
		"Start with the cached objects, and never drop a buffered change. %s", h.name, describe(last), call, joinInOneStep)
	if h.seen[key], h.calls = current, append(h.calls, call); current == nil {
		delete(h.seen, key)
	}
}

// take returns the changes and the number of resyncs since the last take.
func (h *sharedHandler) take() (calls []string, resyncs int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	calls, resyncs, h.calls, h.resyncs = h.calls, h.resyncs, nil, 0
	return calls, resyncs
}

func (h *sharedHandler) expect(advice string, want ...string) {
	got, _ := h.take()
	h.m.requiref(slices.Equal(got, want), "the handler %s got the calls %q, want %q. %s", h.name, got, want, advice)
}

func (h *sharedHandler) requireUpToDate(advice string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for key, pod := range h.m.server {
		h.m.requiref(versionOf(h.seen[key]) == versionOf(pod),
			"the handler %s last saw %s instead of %s. %s", h.name, describe(h.seen[key]), describe(pod), advice)
	}
	for key := range h.seen {
		h.m.requiref(h.m.server[key] != nil, "the handler %s still knows %s, which was deleted. %s", h.name, key, advice)
	}
}

func (m *sharedModel) requireCache(advice string) {
	cached := versions(m.informer.Cache.Snapshot())
	m.requiref(maps.Equal(cached, versions(m.server)), "Cache has the versions %v instead of %v. %s", cached, versions(m.server), advice)
}

func TestChapter10(t *testing.T) {
	check(t, "serves two handlers from one watch", func(s *scenario) {
		m := s.newSharedModel()
		handlers := []*sharedHandler{m.add("first", 0), m.add("second", 0)}
		m.start("web").update("web")
		m.requireCache("Apply every change to it.")
		m.change("web", true)
		s.settle()
		m.requireCache("Apply deletions too: current is nil, and old has the key.")
		for _, h := range handlers {
			h.expect("Every handler gets every change.", "nil → web:v1", "web:v1 → web:v2", "web:v2 → nil")
		}
	})

	check(t, "does not wait for a slow handler", func(s *scenario) {
		m := s.newSharedModel()
		slow, quick := m.addSlow("slow", 0), m.add("quick", 0)
		m.start("web").update("web", "web")
		want := []string{"nil → web:v1", "web:v1 → web:v2", "web:v2 → web:v3"}
		quick.expect("It waits for the slow handler. "+waitsForHandler, want...)
		slow.unblock()
		slow.expect("Keep every change for a slow handler, and wake its goroutine for changes that arrive during a call.", want...)
	})

	check(t, "buffers any number of changes", func(s *scenario) {
		m := s.newSharedModel().start()
		slow, quick := m.addSlow("slow", 0), m.add("quick", 0)
		m.quiet.Store(true)
		s.Printf("user: creates 12000 pods")
		for n := range 12_000 {
			m.change(fmt.Sprint("pod-", n), false)
		}
		s.settle()
		quick.requireUpToDate("A full buffer would block the informer or drop a change, so the buffer must have no limit.")
		slow.unblock()
		slow.requireUpToDate("Its buffer dropped changes. A handler cannot recover a dropped change, so the buffer must have no limit.")
	})

	check(t, "gives a late handler the cached objects", func(s *scenario) {
		m := s.newSharedModel()
		early := m.add("early", 0)
		m.start("web", "job", "old").update("web")
		m.change("old", true)
		s.settle()
		early.take()
		late := m.add("late", 0)
		s.settle()
		late.requireUpToDate("A late handler must first get each cached object as a new object. Apply deletions to your second cache too.")
		early.expect("Only the new handler gets the cached objects.")
		m.update("job")
		late.requireUpToDate("After the cached objects, it must get every later change.")
	})

	check(t, "reports for each handler when it has synced", func(s *scenario) {
		const early = "the handler %s is synced before it has returned for its initial objects, so an index that it fills would be incomplete. " +
			"Each handler needs its own channel, closed by a marker in its buffer."
		m := s.newSharedModel()
		slow, quick := m.addSlow("slow", 0), m.add("quick", 0)
		m.running = s.run(m.informer.Run)
		listing := m.add("added-during-the-list", 0)
		s.settle()
		s.requiref(!isClosed(quick.synced) && !isClosed(listing.synced),
			"a handler is synced before the first list has arrived. An empty buffer is not enough.")
		m.start("web", "job")
		s.requiref(isClosed(quick.synced) && isClosed(listing.synced),
			"a quick handler has processed the first list, but is not synced. It must not wait for the slow handler.")
		late := m.addSlow("late", 0)
		s.settle()
		m.update("db")
		for _, h := range []*sharedHandler{slow, late} {
			for range 2 {
				s.requiref(!isClosed(h.synced), early, h.name)
				h.step()
			}
			s.requiref(isClosed(h.synced), "the handler %s has returned for its initial objects, but is not synced. A late handler needs the marker too, "+
				"and a busy handler's buffer may never be empty.", h.name)
		}
		empty := s.newSharedModel().start().add("late", 0)
		s.settle()
		s.requiref(isClosed(empty.synced), "the cache is empty, and a late handler never synced. Do not wait for an object to arrive.")
	})

	check(t, "resyncs each handler at its own interval", func(s *scenario) {
		m := s.newSharedModel().start("web", "job")
		handlers := map[int]*sharedHandler{0: m.add("never", 0), 12: m.add("often", time.Minute), 4: m.add("seldom", 3*time.Minute)}
		s.wait(6*time.Minute + 30*time.Second)
		for want, h := range handlers {
			_, got := h.take()
			s.requiref(got == want, "the handler %s got %d resync calls for two pods in 6.5 minutes, want %d. "+
				"Give each handler its own ticker, and resync every cached object.", h.name, got, want)
		}
	})

	check(t, "removes a handler", func(s *scenario) {
		m := s.newSharedModel()
		slow, other := m.addSlow("slow", time.Minute), m.add("other", 0)
		m.start("web").update("web", "job")
		s.wait(time.Minute)
		slow.take()
		s.Printf("user: removes the handler slow during its call")
		m.returns("remove waits for the running call, so a handler that removes itself would deadlock.", slow.remove)
		m.update("web")
		slow.unblock()
		s.wait(3 * time.Minute)
		calls, resyncs := slow.take()
		s.requiref(len(calls)+resyncs == 0, "the handler slow was called after its removal. Discard its buffer, and stop its goroutine and its resyncs.")
		s.Printf("user: removes the handler slow again, which must have no effect")
		slow.remove()
		m.update("web")
		other.requireUpToDate("Removing one handler must not affect another.")
	})

	check(t, "keeps nothing for a removed handler", func(s *scenario) {
		m := s.newSharedModel().start("web")
		send := func(large string) {
			pod := m.store("web")
			pod.Annotations = map[string]string{"large": large}
			m.watch.send(watch.Modified, pod.DeepCopy())
			s.wait(2 * polling)
		}
		_, remove := m.informer.AddHandler(func(_, _ program.Object) { <-s.ctx.Done() }, 0)
		s.settle()
		s.Printf("user: blocks a handler, updates web 100 times, and then removes the handler")
		s.requiref(!leaks(func(large string) {
			if send(large); m.version == 101 {
				remove()
				s.settle()
			}
		}), "a removed handler's buffer stays in memory while its last call runs. Discard the buffer in remove.")
		s.Printf("user: updates web 100 more times")
		s.requiref(!leaks(send), "a removed handler's buffer still grows. Delete the handler from the set that gets the changes.")
		s.Printf("user: adds and removes 100 handlers")
		s.requiref(!leaks(func(large string) {
			_, remove := m.informer.AddHandler(func(_, _ program.Object) { s.requiref(large != "", "the key is empty.") }, 0)
			remove()
			s.settle()
		}), "a removed handler stays in memory. End its goroutine, and delete it from the set of handlers.")
	})

	check(t, "stops", func(s *scenario) {
		m := s.newSharedModel().start("web")
		handlers := []*sharedHandler{m.add("first", time.Minute), m.add("second", time.Minute)}
		leaving := m.add("leaving", 0)
		time.AfterFunc(time.Millisecond, leaving.remove) // the race detector reports a shutdown without the lock
		s.stop(m.running, "SharedInformer.Run")
		for _, h := range handlers {
			h.take()
			s.wait(5 * time.Minute)
			_, resyncs := h.take()
			s.requiref(resyncs == 0, "the handler %s still gets resyncs after Run has returned. Remove every handler when ctx is done.", h.name)
			h.remove()
		}
		s.stop(s.run(s.newSharedModel().informer.Run), "SharedInformer.Run")
	})

	// This check has no resyncs, which would be the first to show a missed change and so blame the wrong code.
	check(t, "adds a handler while changes arrive", func(s *scenario) {
		defer lab.Shuffle(1)()
		randomHandlers(s, rand.New(rand.NewPCG(2, 0)), 150, 0)
	})
	checkRandom(t, func(s *scenario, random *rand.Rand) { randomHandlers(s, random, 40, time.Second) })
}

// randomHandlers adds, resyncs and removes handlers within microseconds of changes.
func randomHandlers(s *scenario, random *rand.Rand, rounds int, resync time.Duration) {
	for range rounds {
		m := s.newSharedModel().start("web")
		var handlers []*sharedHandler
		for n := range 4 {
			m.change(pick(random, "web", "job"), random.IntN(4) == 0)
			time.Sleep(4 * microseconds(random))
			handlers = append(handlers, m.add(fmt.Sprint(n), resync))
		}
		time.Sleep(time.Second - 500*time.Microsecond) // until shortly before the resyncs
		for range 8 {
			m.change(pick(random, "web", "job"), random.IntN(4) == 0)
			time.Sleep(8 * microseconds(random))
		}
		handlers[0].remove()
		s.wait(3 * polling)
		m.requireCache("Apply every change to it.")
		for _, h := range handlers[1:] {
			h.requireUpToDate("It missed a change, or its goroutine was not woken. " + joinInOneStep)
			s.requiref(isClosed(h.synced), "the handler %s has all objects, but is not synced.", h.name)
		}
		s.stop(m.running, "SharedInformer.Run")
	}
}
