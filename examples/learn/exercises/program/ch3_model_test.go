package main_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"

	program "millrace/examples/learn/exercises/program"
	"millrace/examples/learn/lab"
)

const stoppedReading = "your reflector stopped reading while the handler was blocked, so its version would expire. " +
	"In Add and in Replace, only queue the deltas, without a limit on their number."

// An informerModel is both the server and the handler of an informer. It rebuilds the server's state from the handler's calls.
type informerModel struct {
	*scenario

	informer *program.Informer
	running  *background
	source   scriptedSource
	watch    *scriptedWatch // nil while the informer is disconnected
	server   map[string]program.Object
	version  int
	quiet    bool // the run is too long to log
	busy     atomic.Bool
	blocked  atomic.Pointer[chan struct{}]

	mu          sync.Mutex
	handled     map[string]program.Object
	transformed map[int]bool    // by version
	unsynced    map[string]bool // the objects of the first list that are neither handled nor deleted; nil before that list
}

func (s *scenario) newInformerModel() *informerModel {
	m := &informerModel{scenario: s, source: s.newSource(), server: map[string]program.Object{}}
	m.handled, m.transformed = map[string]program.Object{}, map[int]bool{}
	s.Printf(startsOver)
	m.informer = program.NewInformer(m.source, m.transform, m.handle)
	m.running = s.run(m.informer.Run)
	return m
}

func (m *informerModel) transform(object program.Object) {
	m.requiref(object.GetGenerateName() == "", "you called transform twice on the same copy of %s. A second call could change it again. "+
		"Transform an object once, when it arrives from the server.", describe(object))
	object.SetGenerateName("transformed")
	m.mu.Lock()
	defer m.mu.Unlock()
	m.transformed[versionOf(object)] = true
}

func (m *informerModel) handle(old, current program.Object) {
	if !m.quiet {
		m.Printf("handler: %s → %s", describe(old), describe(current))
	}
	m.requiref(!m.busy.Swap(true), "your informer called the handler while an earlier call was running. Changes could then be handled out of order.")
	defer m.busy.Store(false)
	m.requiref(old != nil || current != nil, "the handler was called with two nil objects. Skip the deletion of an object that the cache does not have.")
	object := current
	if current == nil {
		object = old
	}
	key := program.Key(object)
	m.requiref(object.GetGenerateName() != "", "%s reached the handler without the transform. Apply it to every list and event.", describe(object))
	cached := m.informer.Cache.Get(key) // it may already have later changes
	m.requiref(cached == nil || versionOf(cached) > versionOf(object) || versionOf(cached) == versionOf(current),
		"the handler ran while the cache still had %s. Update the cache first.", describe(cached))
	if old != nil && current != nil {
		m.requiref(old.GetUID() == current.GetUID(), "%s was deleted and recreated, and the handler got an update. Deliver the deletion too.", key)
		m.requiref(versionOf(old) <= versionOf(current), "%s went back to an earlier version. Keep each object's changes in order.", key)
	}
	if blocked := m.blocked.Load(); blocked != nil {
		<-*blocked
	}
	lab.Pause()
	m.requireNoEarlySync()
	m.mu.Lock()
	defer m.mu.Unlock()
	m.requiref(versionOf(old) == versionOf(m.handled[key]), "the handler last saw %s as %s, but old is %s. "+
		"Pass what Cache.Apply returns as old, and keep each object's changes in order.", key, describe(m.handled[key]), describe(old))
	m.requiref(current != nil || m.server[key] == nil || m.server[key].GetUID() != old.GetUID(), "%s still exists, but the handler got its deletion. "+
		"Compare a list with the latest state of each object, even of one that has left the queue but is not yet in the cache.", key)
	if m.handled[key] = current; current == nil {
		delete(m.handled, key)
	}
	delete(m.unsynced, key)
}

func (m *informerModel) requireNoEarlySync() {
	synced := isClosed(m.informer.Synced())
	m.mu.Lock()
	defer m.mu.Unlock()
	m.requiref(!synced || m.unsynced != nil && len(m.unsynced) == 0, "your informer is synced, but the handler has not processed a whole first list. "+
		"Nothing else may close the channel: not an error, a later list or event, a timeout or a shutdown.")
}

func versionOf(object program.Object) (version int) {
	if object != nil {
		version, _ = strconv.Atoi(object.GetResourceVersion()) // the model uses numbers
	}
	return version
}

func (m *informerModel) block() {
	if m.blocked.CompareAndSwap(nil, new(make(chan struct{}))) {
		m.Printf("user: blocks the handler")
	}
}

func (m *informerModel) unblock() {
	if blocked := m.blocked.Swap(nil); blocked != nil {
		m.Printf("user: lets the handler continue")
		close(*blocked)
	}
}

// change creates a pod if it is missing, and otherwise updates or removes it.
func (m *informerModel) change(name string, remove bool) {
	m.version++
	pod, kind := newPod(name, fmt.Sprint("v", m.version)), watch.Added
	pod.ResourceVersion, pod.UID, pod.Generation = strconv.Itoa(m.version), types.UID(strconv.Itoa(m.version)), 1
	key := program.Key(pod)
	m.mu.Lock()
	if last := m.server[key]; last != nil {
		if pod.UID, pod.DeletionTimestamp, kind = last.GetUID(), last.GetDeletionTimestamp(), watch.Modified; m.version%7 == 0 {
			pod.DeletionTimestamp = new(metav1.Now())
		}
	}
	if m.server[key] = pod; remove && kind == watch.Modified {
		kind = watch.Deleted
		delete(m.server, key)
		delete(m.unsynced, key)
	}
	m.mu.Unlock()
	if !m.quiet {
		m.Printf("server: %s is %s as v%d", name, kind, m.version)
	}
	m.requiref(m.watch == nil || m.watch.send(kind, pod.DeepCopy()), stoppedReading)
}

// list ends the watch, if there is one, and answers the next list and watch. It calls meanwhile just before the list.
func (m *informerModel) list(meanwhile func()) {
	if m.watch != nil {
		m.Printf("server: ends the watch with 410 Gone")
		m.watch.send(watch.Error, statusOf(statusError(410, metav1.StatusReasonExpired)))
		m.watch = nil
	}
	r := m.source.next(stoppedReading)
	meanwhile()
	objects, keys := []program.Object{}, map[string]bool{}
	for _, key := range slices.Sorted(maps.Keys(m.server)) {
		objects, keys[key] = append(objects, m.server[key].(*corev1.Pod).DeepCopy()), true
	}
	m.requireNoEarlySync()
	m.mu.Lock()
	if m.unsynced == nil {
		m.unsynced = keys
	}
	m.mu.Unlock()
	m.version++
	m.Printf("server: answers the list")
	r.list(strconv.Itoa(m.version), objects...)
	m.watch = m.source.next(stoppedReading).open()
}

// verify lets the informer catch up. The cache and the handler must then agree with the server.
func (m *informerModel) verify() {
	m.wait(2 * polling)
	m.mu.Lock()
	transformed := maps.Clone(m.transformed)
	m.mu.Unlock()
	for key, pod := range m.server {
		m.requiref(transformed[versionOf(pod)], "%s is not transformed yet. Transform each object of a list or an event before you queue it.", key)
	}
	m.unblock()
	m.wait(2 * polling)
	cached, synced := m.informer.Cache.Snapshot(), isClosed(m.informer.Synced())
	m.mu.Lock()
	defer m.mu.Unlock()
	for key, pod := range m.server {
		m.requiref(versionOf(cached[key]) == versionOf(pod), "your cache has %s instead of %s. A delta was lost, is out of order, or is still queued. "+
			"Check what happens if one arrives just after your goroutine finds the queue empty or takes deltas from it.", describe(cached[key]), describe(pod))
		m.requiref(cached[key].GetGenerateName() != "", "%s reached the cache without the transform. Apply it to every list and event.", key)
	}
	for key := range cached {
		m.requiref(m.server[key] != nil, "%s was deleted, and your cache still has it. A list can arrive when an object has left the queue "+
			"but is not yet in the cache, so record an object as known when you queue it. Never drop a queued deletion.", key)
	}
	m.requiref(maps.Equal(versions(m.handled), versions(m.server)), "the handler last saw the versions %v, but the server has %v. Call it for every change.",
		versions(m.handled), versions(m.server))
	m.requiref(synced, "the first list has been processed, but the channel from Synced is not closed.")
}

// randomEvents runs many short-lived informers through changes, relists and a slow handler. It cancels some of them before they have caught up.
func randomEvents(s *scenario, random *rand.Rand) {
	for range 200 {
		m := s.newInformerModel()
		changes := func() {
			for range random.IntN(5) {
				m.change(pick(random, "web", "job", "other/web"), random.IntN(2) == 0)
				time.Sleep(pick(random, 0, microseconds(random)))
			}
		}
		if random.IntN(4) == 0 {
			s.Printf("server: fails the list")
			m.source.next("your informer did not list.").fail(pick(random, failures...))
		}
		for range random.IntN(6) {
			pick(random, m.block, m.block, m.unblock)()
			changes()
			m.list(func() {
				if changes(); random.IntN(2) == 0 {
					m.unblock()
					time.Sleep(microseconds(random))
				}
			})
			pick(random, changes, m.verify, func() { changes(); m.verify() })()
		}
		m.unblock()
		time.Sleep(microseconds(random))
		s.stop(m.running, "Informer.Run")
		m.requireNoEarlySync()
	}
}

// closeEvents sends events within microseconds of each other, so that one arrives at each point of the informer's loop.
func closeEvents(s *scenario) {
	defer lab.Shuffle(1)()
	m, random := s.newInformerModel(), rand.New(rand.NewPCG(1, 0))
	m.list(func() {})
	for range 1000 {
		for _, name := range []string{"web", "job", "db"} {
			m.change(name, false)
			time.Sleep(4 * microseconds(random))
		}
		m.verify()
	}
}

// listWhileQueueEmpties answers a list microseconds after the handler continues, so that one arrives at each point between the queue and the cache.
// The list lacks the last object in the queue.
func listWhileQueueEmpties(s *scenario) {
	defer lab.Shuffle(1)()
	random := rand.New(rand.NewPCG(1, 0))
	for range 300 {
		m := s.newInformerModel()
		m.list(func() {})
		m.block()
		for _, name := range []string{"web", "job"} {
			m.change(name, false)
			m.wait(2 * polling)
		}
		m.list(func() {
			m.change("job", true)
			m.unblock()
			time.Sleep(microseconds(random))
		})
		m.verify()
		s.stop(m.running, "Informer.Run")
	}
}

// longBacklog blocks the handler for a long time, during a large first list and many events.
func longBacklog(s *scenario) {
	const pods, updates = 1200, 12_000
	m := s.newInformerModel()
	m.quiet = true
	m.block()
	s.Printf("user: creates %d pods before the list, and updates them %d times after it", pods, updates)
	m.list(func() {
		for n := range pods {
			m.change(fmt.Sprint("pod-", n), false)
		}
	})
	for n := range updates {
		m.change(fmt.Sprint("pod-", n/20), false)
	}
	s.wait(4 * time.Minute)
	m.verify()
}

// queueOnlyTransformedObjects sends objects with a large field that the transform strips, while the handler is blocked.
func queueOnlyTransformedObjects(s *scenario) {
	source := s.newSource()
	s.run(program.NewInformer(source, func(o program.Object) { o.SetAnnotations(nil) }, func(_, _ program.Object) { <-s.ctx.Done() }).Run)
	source.next("your informer did not list.").list("1", newPod("web", "v1"))
	w, version := source.next(stoppedReading).open(), 1
	for _, kind := range []watch.EventType{watch.Added, watch.Modified, watch.Deleted} {
		s.Printf("server: sends %s events while the handler is blocked", kind)
		first := version
		s.requiref(!leaks(func(large string) {
			version++
			pod := newPod(fmt.Sprint("pod-", version-first), "v1")
			pod.ResourceVersion, pod.Annotations = strconv.Itoa(version), map[string]string{"large": large}
			s.requiref(w.send(kind, pod), stoppedReading)
			s.wait(time.Millisecond)
		}), "your queue holds the objects of %s events without the transform, which wastes memory. Only a tombstone's object is already transformed.", kind)
	}
}
