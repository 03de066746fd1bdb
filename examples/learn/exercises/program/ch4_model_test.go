package main_test

import (
	"fmt"
	"math/rand/v2"
	"strings"

	program "millrace/examples/learn/exercises/program"
)

// A queueModel is a WorkQueue for one goroutine. Each string is a list of keys, with a space before each key. All keys have the same length.
type queueModel struct {
	waiting, held, dirty string
	shutDown             bool
}

func without(list, key string) string { return strings.Replace(list, " "+key, "", 1) }

func (m *queueModel) add(key string) {
	if !strings.Contains(m.dirty, key) {
		if m.dirty += " " + key; !strings.Contains(m.held, key) {
			m.waiting += " " + key
		}
	}
}

// get reports whether Get may return key. After ShutDown, a queue may drop keys.
func (m *queueModel) get(key string) bool {
	place := strings.Index(m.waiting+" ", " "+key+" ")
	m.waiting, m.dirty, m.held = without(m.waiting, key), without(m.dirty, key), m.held+" "+key
	return place == 0 || place > 0 && m.shutDown
}

func (m *queueModel) done(key string) {
	if m.held = without(m.held, key); strings.Contains(m.dirty, key) {
		m.waiting += " " + key
	}
}

// growAndShrinkQueue makes one call at a time, while the queue grows to several sizes and empties again.
func growAndShrinkQueue(s *scenario, q testQueue) {
	random, m := rand.New(rand.NewPCG(1, 0)), &queueModel{}
	for _, size := range []int{3, 3, 5, 5, 20, 300} {
		for step := 0; step < 100+5*size || m.dirty != ""; step++ {
			switch action := random.IntN(5); {
			case action == 0 && m.waiting != "":
				want := strings.Fields(m.waiting)[0]
				got := q.get()()
				s.requiref(m.get(got), "Get returned %s instead of %s, which has waited longest. "+
					"A key joins the end of the queue at its first Add or, if a worker holds it, at Done.", got, want)
			case action == 1 && m.held != "":
				key := pick(random, strings.Fields(m.held)...)
				q.done(key)
				m.done(key)
			case step < 100+5*size:
				key := fmt.Sprintf("pod-%03d", random.IntN(size))
				q.add(key)
				m.add(key)
			}
		}
	}
}

// overlappingQueueCalls has several handlers and workers use one queue at almost the same time, and shuts the queue down among them.
func overlappingQueueCalls(s *scenario, random *rand.Rand) {
	const calls = 24
	mayWait := map[string]effect[queueModel]{"Get": func(m *queueModel) bool { return m.waiting == "" && !m.shutDown }}
	for range 500 {
		queue, h, held := program.NewWorkQueue(), &history[queueModel]{s: s, random: random}, make(chan string, calls)
		keys, shutDownAt := []string{"web", "job", "api"}[:1+random.IntN(3)], pick(random, 1+random.IntN(calls-1), calls-1, 2)
		for n := range min(calls, shutDownAt+6) {
			switch key, action := pick(random, keys...), random.IntN(3); {
			case n == shutDownAt:
				h.start("ShutDown", func() (string, effect[queueModel]) {
					queue.ShutDown()
					return "", func(m *queueModel) bool { m.shutDown = true; return true }
				})
			case action == 0:
				h.start("Get", func() (string, effect[queueModel]) {
					key, ok := queue.Get()
					if !ok {
						return " false", func(m *queueModel) bool { return m.shutDown }
					}
					held <- key
					return fmt.Sprintf(" %q", key), func(m *queueModel) bool { return m.get(key) }
				})
			case action == 1 && len(held) > 0:
				key = <-held
				h.start(fmt.Sprintf("Done(%q)", key), func() (string, effect[queueModel]) {
					queue.Done(key)
					return "", func(m *queueModel) bool { m.done(key); return true }
				})
			default:
				h.start(fmt.Sprintf("Add(%q)", key), func() (string, effect[queueModel]) {
					queue.Add(key)
					return "", func(m *queueModel) bool { m.add(key); return true }
				})
			}
			if n%4 == 3 {
				h.settle(mayWait)
			}
		}
		h.settle(mayWait)
		h.verify("In every method, test and change the queue without unlocking in between, or a key is lost or two workers hold it. " +
			"Wake a worker for each key that you queue. " +
			"Another worker can take the key before a woken worker runs, so call cond.Wait in a for loop, not in an if.")
	}
}
