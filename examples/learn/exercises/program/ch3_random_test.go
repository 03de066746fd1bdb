package main_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"strconv"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/watch"

	program "millrace/examples/learn/exercises/program"
	"millrace/examples/learn/lab"
	"millrace/test/simulation/apiserver"
)

// A handlerModel rebuilds the server's state from the calls of a handler.
type handlerModel struct {
	s       *scenario
	mu      sync.Mutex
	objects map[string]program.Object
}

func (m *handlerModel) apply(old, current program.Object) {
	m.s.Printf("handler: %s → %s", describe(old), describe(current))
	m.s.requiref(old != nil || current != nil, "the handler was called with two nil objects.")
	object := current
	if current == nil {
		object = old
	}
	key := program.Key(object)
	m.mu.Lock()
	last := m.objects[key]
	if m.objects[key] = current; current == nil {
		delete(m.objects, key)
	}
	m.mu.Unlock()
	m.s.requiref(versionOf(old) == versionOf(last), "the handler last saw %s at version %d, but old has version %d (0 is nil). "+
		"Pass what Cache.Apply returns as old, and keep each object's changes in order.", key, versionOf(last), versionOf(old))
	if old != nil && current != nil {
		m.s.requiref(old.GetUID() == current.GetUID(), "%s was deleted and recreated, and the handler got an update. Deliver the deletion too.", key)
		m.s.requiref(versionOf(old) <= versionOf(current), "%s went back to an earlier version. Keep each object's changes in order.", key)
	}
}

func versionOf(object program.Object) (version int) {
	if object != nil {
		version, _ = strconv.Atoi(object.GetResourceVersion()) // the simulated server uses numbers
	}
	return version
}

// randomEvents changes pods and breaks watches while the handler is slow. After each round, the cache and the handler must agree with the server.
func randomEvents(s *scenario, random *rand.Rand) {
	model := &handlerModel{s: s, objects: map[string]program.Object{}}
	informer := program.NewInformer(s.pods(), func(program.Object) {}, func(old, current program.Object) {
		model.apply(old, current)
		time.Sleep([]time.Duration{0, 0, 5 * time.Microsecond, 3 * time.Second}[versionOf(current)%4])
	})
	s.run(informer.Run)
	for round := range 20 {
		for range 1 + random.IntN(8) {
			switch name := pick(random, "web", "job", "db"); {
			case s.pod(name) == nil:
				s.createPod(name, "")
			case random.IntN(3) == 0:
				s.Delete(name)
			default:
				s.changePod(name, "user: labels "+name, func(p *corev1.Pod) { p.Labels = map[string]string{"round": fmt.Sprint(round)} })
			}
			if random.IntN(6) == 0 {
				s.Printf("server: ends the watch with 410 Gone")
				s.Server.EndWatches(apiserver.Expire)
			}
			time.Sleep(pick(random, 0, microseconds(random), microseconds(random), time.Second))
		}
		s.wait(reconnectTime)
		want := map[string]string{}
		for _, pod := range s.Server.Objects("pods") {
			want[pod.Key().String()] = pod.GetResourceVersion()
		}
		cached := versions(informer.Cache.Snapshot())
		s.requiref(maps.Equal(cached, want), "your cache has the versions %v, but the server has %v. A delta was lost or applied out of order.", cached, want)
		model.mu.Lock()
		handled := versions(model.objects)
		model.mu.Unlock()
		s.requiref(maps.Equal(handled, want), "the handler last saw the versions %v, but the server has %v. Call it for every change.", handled, want)
	}
}

// relistWhileDequeuing lets a list arrive just as the informer moves a delta from its queue to its cache. The list lacks that delta's object.
func relistWhileDequeuing(s *scenario) {
	defer lab.Shuffle(1)()
	i := s.newInformer()
	s.Create("web")
	s.run(i.Run)
	for round := range 40 {
		unblock := i.block()
		s.SetImage("web", fmt.Sprint("v", round+2))
		s.Create("job")
		s.settle()
		release := s.Hold("list pods")
		s.Printf("server: ends the watch with 410 Gone, and is slow to list")
		s.Server.EndWatches(apiserver.Expire)
		s.wait(40 * time.Second)
		s.Delete("job")
		time.AfterFunc(time.Duration(round)*200, release)
		unblock()
		s.wait(reconnectTime)
		s.requiref(i.Cache.Get("learn/job") == nil, "job was deleted, and your cache still has it. The list arrived when job had left the queue, "+
			"but was not yet in the cache, so Replace found it in neither. Record an object as known when you queue it.")
	}
}

// closeEvents sends events within microseconds of each other, so that one arrives at each point of the informer's loop.
func closeEvents(s *scenario) {
	defer lab.Shuffle(1)()
	random, events := rand.New(rand.NewPCG(1, 0)), watch.NewRaceFreeFake()
	defer events.Stop()
	informer := program.NewInformer(fixedWatch{s.pods(), events}, func(program.Object) {}, func(_, _ program.Object) {})
	s.run(informer.Run)
	for round := range 500 {
		names, image := []string{"web", "job", "db"}, fmt.Sprint("v", round)
		s.Printf("user: updates %s to %s", names, image)
		for _, name := range names {
			pod := newPod(name, image)
			pod.ResourceVersion = fmt.Sprint(round + 2000)
			events.Modify(pod)
			time.Sleep(microseconds(random))
		}
		time.Sleep(time.Second / 2)
		for _, name := range names {
			s.requiref(describe(informer.Cache.Get("learn/"+name)) == name+":"+image, "the update of %s was lost, or is still queued. "+
				"Check what happens if a delta arrives just after your goroutine finds the queue empty or takes deltas from it.", name)
		}
	}
}
