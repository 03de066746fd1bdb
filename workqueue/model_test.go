package workqueue_test

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"millrace/workqueue"
)

// model is a reference implementation of the queue. It keeps every enqueue request since a key's last reconcile
// and derives the key's state from that list. The real queue keeps one merged request, and must agree.
type model struct {
	t    *testing.T
	q    *workqueue.Queue[string]
	now  time.Duration // since the start
	keys map[string]*modelKey
	down bool

	nextRelease time.Duration

	lanes  [2]modelLane // normal priority, low priority
	passed int          // consecutive normal-priority Gets while a low-priority key was ready
	log    []string
}

type modelKey struct {
	held, ready   bool // held: a worker is processing the key; ready: the key is waiting for a worker
	urgent, plain bool // urgent: enqueued by AddUrgent; plain: enqueued by Add or AddLow
	delays        []modelDelay
	backoffs      []modelDelay
	asked, allLow bool
	ahead         bool // high priority: enqueued by AddUrgent, or retrying an urgent reconcile
	ranLow        bool
	ranAhead      bool
	ranReleased   bool // the current reconcile started because Queue.Release ended the key's backoff early
	renewed       bool // Reset was called during the in-flight reconcile
	failures      int
	events        []string // the events that the next Get must report, in order
}

// A modelDelay is the reference model's record of one requested delay or retry backoff.
type modelDelay struct {
	due   time.Duration
	event string

	troubled bool          // the backoff follows a server error, so Queue.Release may end it early
	pause    time.Duration // the end of the server's Retry-After period, before which the key must not be retried
	released bool          // Queue.Release has already shortened this backoff
}

// A modelLane holds the ready keys of one priority level, in order, for each namespace. To check fairness, it also records how often
// other namespaces were served first, and how many urgent keys were served ahead of non-urgent ones.
type modelLane struct {
	keys   map[string]map[bool][]string // by namespace, then by whether the key is urgent
	turns  map[string]map[string]int
	passed map[string]int
}

const (
	modelLowEvery   = 3
	modelPlainEvery = 3
	modelCauses     = 3
	modelGap        = 7 * time.Millisecond
)

var modelNames = []string{"a/1", "a/2", "a/3", "b/1", "b/2", "c/1"}

func modelLimiter(failures int, _ time.Duration) time.Duration {
	return time.Duration(failures+1) * 10 * time.Millisecond
}

func newModel(t *testing.T) *model {
	t.Helper()
	m := &model{t: t, keys: map[string]*modelKey{}}
	m.q = workqueue.New(workqueue.Config[string]{
		Limiter:    modelLimiter,
		LowEvery:   modelLowEvery,
		PlainEvery: modelPlainEvery,
		MaxCauses:  modelCauses,
		Namespace:  func(k string) string { return k[:1] },
	})
	for _, k := range modelNames {
		m.keys[k] = &modelKey{}
	}
	for i := range m.lanes {
		m.lanes[i] = modelLane{map[string]map[bool][]string{}, map[string]map[string]int{}, map[string]int{}}
		for _, k := range modelNames {
			m.lanes[i].keys[k[:1]] = map[bool][]string{}
		}
	}
	return m
}

// pending returns the delay or backoff that determines when the key becomes ready, or nil if there is none.
func (k *modelKey) pending() *modelDelay {
	switch {
	case k.urgent:
		return nil
	case len(k.backoffs) > 0:
		return earliest(k.backoffs)
	case k.plain || len(k.delays) == 0:
		return nil
	default:
		return earliest(k.delays)
	}
}

func earliest(delays []modelDelay) *modelDelay {
	first := &delays[0]
	for i := range delays {
		if delays[i].due < first.due {
			first = &delays[i]
		}
	}
	return first
}

// next returns when the key should become ready, and whether it is enqueued at all.
func (k *modelKey) next() (at time.Duration, asked bool) {
	if d := k.pending(); d != nil {
		return d.due, true
	}
	return 0, k.urgent || k.plain
}

// pass advances the model's clock for one key. If the key's requeue delay expires, the next Get must report the delay as a reconcile reason.
func (k *modelKey) pass(before, now time.Duration) {
	if d := k.pending(); d != nil && before < d.due && d.due <= now {
		k.events = append(k.events, d.event)
	}
}

// account formats the events that triggered a reconcile as the queue should report them. Events beyond the modelCauses limit are merged.
func account(events []string) string {
	var lines []string
	counts := map[string]int{}
	for _, event := range events {
		if counts[event] == 0 && len(lines) >= modelCauses-1 {
			event = workqueue.Others
		}
		if counts[event]++; counts[event] == 1 {
			lines = append(lines, event)
		}
	}
	for i, event := range lines {
		lines[i] = fmt.Sprint(event, "×", counts[event])
	}
	return strings.Join(lines, " ")
}

func accountOf(causes []workqueue.Cause) string {
	lines := make([]string, len(causes))
	for i, c := range causes {
		lines[i] = fmt.Sprint(c.Event, "×", c.Count)
	}
	return strings.Join(lines, " ")
}

// atOnce reports whether the key is enqueued without a delay.
func (k *modelKey) atOnce() bool { return k.urgent || k.plain && len(k.backoffs) == 0 }

func (k *modelKey) state() workqueue.State {
	_, asked := k.next()
	switch {
	case k.held && k.atOnce():
		return workqueue.Dirty
	case k.held:
		return workqueue.Processing
	case k.ready:
		return workqueue.Ready
	case !asked:
		return workqueue.Idle
	case len(k.backoffs) > 0:
		return workqueue.BackingOff
	default:
		return workqueue.Waiting
	}
}

func (k *modelKey) clear() {
	*k = modelKey{held: k.held, ranLow: k.ranLow, ranAhead: k.ranAhead, ranReleased: k.ranReleased, renewed: k.renewed, failures: k.failures}
}

// enqueueNow updates the reference model for an enqueue that has no delay. It records the event as a cause of the key's next reconcile.
func (m *model) enqueueNow(name, event string, low, ahead bool) *modelKey {
	k := m.ask(name, low, ahead)
	k.events = append(k.events, event)
	return k
}

// ask updates a key's priority in the reference model for one enqueue, and returns the key's state.
func (m *model) ask(name string, low, ahead bool) *modelKey {
	k := m.keys[name]
	moves := k.ready && (k.allLow && !low || !k.ahead && ahead)
	if moves {
		m.leave(name)
	}
	k.allLow = low && (k.allLow || !k.asked)
	k.ahead = k.ahead || ahead
	k.asked = true
	if moves {
		m.enter(name)
	}
	return k
}

// lane returns the key's index into model.lanes: 0 for normal priority, 1 for low.
func (k *modelKey) lane() int {
	if k.allLow {
		return 1
	}
	return 0
}

func (m *model) enter(name string) {
	k, ns := m.keys[name], name[:1]
	l := m.lanes[k.lane()]
	if l.of(ns) == 0 { // a namespace without ready keys has no history
		l.turns[ns], l.passed[ns] = map[string]int{}, 0
	}
	l.keys[ns][k.ahead] = append(l.keys[ns][k.ahead], name)
}

func (m *model) leave(name string) {
	k, ns := m.keys[name], name[:1]
	keys := m.lanes[k.lane()].keys[ns]
	i := slices.Index(keys[k.ahead], name)
	keys[k.ahead] = slices.Delete(keys[k.ahead], i, i+1)
}

// settle marks each key whose scheduled time has come as ready, earliest first.
func (m *model) settle() {
	for {
		first, at := "", time.Duration(0)
		for _, name := range modelNames {
			k := m.keys[name]
			if due, asked := k.next(); asked && !k.held && !k.ready && due <= m.now && (first == "" || due < at) {
				first, at = name, due
			}
		}
		if first == "" {
			return
		}
		m.keys[first].ready = true
		m.enter(first)
	}
}

// got checks the key and triggering events that Get returned against the model, and marks the key as being processed.
func (m *model) got(name string, causes []workqueue.Cause) {
	k := m.keys[name]
	if k == nil || !k.ready {
		m.fatalf("Get returned %q, which is not ready", name)
	}
	m.checkLane(k.lane())
	m.checkTurn(k.lane(), name)
	m.checkLine(k.lane(), name)
	m.leave(name)
	if got, want := accountOf(causes), account(k.events); got != want {
		m.fatalf("the causes of %s are %s; the model says %s", name, got, want)
	}
	for i := range causes[1:] {
		if causes[i+1].First.Before(causes[i].First) {
			m.fatalf("the causes of %s are not in the order of their times: %+v", name, causes)
		}
	}
	d := k.pending()
	k.held, k.ranLow, k.ranAhead, k.ranReleased, k.renewed = true, k.allLow, k.ahead, d != nil && d.released, false
	k.clear()
}

func (m *model) checkLane(lane int) {
	normal, low := m.lanes[0].len(), m.lanes[1].len()
	want := 0
	if normal == 0 || low > 0 && m.passed == modelLowEvery-1 {
		want = 1
	}
	if lane != want {
		m.fatalf("Get served priority level %d with %d normal and %d low keys ready, %d Gets after the last low key", lane, normal, low, m.passed)
	}
	switch {
	case lane == 1:
		m.passed = 0
	case low > 0:
		m.passed++
	}
}

func (m *model) checkTurn(lane int, name string) {
	l, ns := m.lanes[lane], name[:1]
	l.turns[ns] = map[string]int{}
	for other := range l.keys {
		if other == ns || l.of(other) == 0 {
			continue
		}
		if l.turns[other][ns]++; l.turns[other][ns] > 1 {
			m.fatalf("namespace %s had a second turn while %s waited", ns, other)
		}
	}
}

// checkLine checks the order within a namespace: urgent keys go first except on every third Get, and each group is
// served in FIFO order.
func (m *model) checkLine(lane int, name string) {
	l, ns, ahead := m.lanes[lane], name[:1], m.keys[name].ahead
	keys := l.keys[ns]
	if want := len(keys[true]) > 0 && (len(keys[false]) == 0 || l.passed[ns] < modelPlainEvery-1); ahead != want {
		m.fatalf("Get returned %s, ahead: %v, where %v are ahead and %v are not, and %d have passed", name, ahead, keys[true], keys[false], l.passed[ns])
	}
	if first := keys[ahead][0]; first != name {
		m.fatalf("Get returned %s before %s, which was there sooner", name, first)
	}
	switch {
	case !ahead:
		l.passed[ns] = 0
	case len(keys[false]) > 0:
		l.passed[ns]++
	}
}

func (l modelLane) len() (n int) {
	for ns := range l.keys {
		n += l.of(ns)
	}
	return n
}

// of returns the number of ready keys in a namespace.
func (l modelLane) of(ns string) int { return len(l.keys[ns][true]) + len(l.keys[ns][false]) }

func (m *model) done(name string) {
	k := m.keys[name]
	if !k.held {
		return
	}
	k.held = false
	if m.down && !k.atOnce() {
		k.clear()
	}
}

func (m *model) reset(name string) {
	k := m.keys[name]
	k.failures = 0
	k.renewed = k.held
	if !k.ready && !k.atOnce() {
		k.clear()
	}
}

func (m *model) shutDown() {
	m.down = true
	for _, k := range m.keys {
		if !k.held && !k.ready {
			k.clear()
		}
	}
}

// step applies one operation to both the queue and the model, and compares them.
func (m *model) step(op, arg int, name string) {
	m.sleep(time.Microsecond) // so that no two due times are the same
	d := time.Duration(arg) * 10 * time.Millisecond
	c := workqueue.Cause{Source: "test", Event: fmt.Sprint("event-", arg)}
	k := m.keys[name]
	ignored := m.down && (op <= 4 || op == 11)
	switch op {
	case 0:
		m.logf("Add %s", name)
		m.q.Add(name, c)
		if !ignored {
			m.enqueueNow(name, c.Event, false, false).plain = true
		}
	case 1:
		m.logf("AddLow %s", name)
		m.q.AddLow(name, c)
		if !ignored {
			m.enqueueNow(name, c.Event, true, false).plain = true
		}
	case 2:
		m.logf("AddUrgent %s", name)
		m.q.AddUrgent(name, c)
		if !ignored {
			m.enqueueNow(name, c.Event, false, true).urgent = true
		}
	case 3:
		m.logf("AddAfter %s %v", name, d)
		m.q.AddAfter(name, d, c)
		if !ignored && d == 0 {
			m.enqueueNow(name, c.Event, false, false).plain = true
		} else if !ignored {
			m.ask(name, false, false)
			k.delays = append(k.delays, modelDelay{due: m.now + d, event: c.Event})
		}
	case 4:
		m.logf("AddRateLimited %s", name)
		m.q.AddRateLimited(name, c)
		if !ignored {
			m.fail(name, true, modelDelay{due: m.now + modelLimiter(k.failures, 0), event: c.Event})
		}
	case 5:
		m.logf("Forget %s", name)
		m.q.Forget(name)
		k.failures = 0
	case 6:
		m.logf("Reset %s", name)
		m.q.Reset(name)
		m.reset(name)
	case 7:
		m.get()
	case 8:
		m.logf("Done %s", name)
		m.q.Done(name)
		m.done(name)
	case 9:
		m.logf("sleep %v", d)
		m.sleep(d)
	case 10:
		m.logf("ShutDown")
		m.q.ShutDown()
		m.shutDown()
	case 11:
		pause, longest := max(0, d-20*time.Millisecond), 100*time.Millisecond
		m.logf("AddTroubled %s %v", name, pause)
		m.q.AddTroubled(name, pause, longest, c)
		if !ignored {
			m.fail(name, modelLimiter(k.failures, 0) < longest, modelDelay{
				due: m.now + max(pause, min(modelLimiter(k.failures, 0), longest)), event: c.Event,
				troubled: !k.held || !k.ranReleased, pause: m.now + pause,
			})
		}
	case 12:
		m.release(arg)
	}
	m.settle()
	m.compare()
	m.compareCauses(name)
}

func (m *model) fail(name string, counts bool, backoff modelDelay) {
	k := m.keys[name]
	m.ask(name, k.held && k.ranLow, k.held && k.ranAhead)
	if !k.ready && !(k.renewed && k.atOnce()) {
		k.backoffs = append(k.backoffs, backoff)
	}
	if counts || k.failures == 0 {
		k.failures++
	}
}

// release calls Queue.Release to end up to n backoffs early. It checks that only eligible keys were rescheduled, and to the expected times.
func (m *model) release(n int) {
	before := map[string]time.Time{}
	for _, name := range modelNames {
		before[name] = m.q.Explain(name).Due
	}
	released := m.q.Release(n, modelGap)
	m.logf("Release %d = %d", n, released)
	if released > n {
		m.fatalf("released %d keys, which are more than %d", released, n)
	}
	type move struct {
		name string
		due  time.Duration
	}
	var moves []move
	start := time.Now().Add(-m.now)
	for _, name := range modelNames {
		if due := m.q.Explain(name).Due; !due.Equal(before[name]) {
			moves = append(moves, move{name, due.Sub(start)})
		}
	}
	slices.SortFunc(moves, func(a, b move) int { return cmp.Compare(a.due, b.due) })
	if len(moves) != released {
		m.fatalf("%d keys have moved: %v", len(moves), moves)
	}
	for _, moved := range moves {
		k := m.keys[moved.name]
		d := k.pending()
		if k.held || k.ready || d == nil || !d.troubled || d.pause > m.now || d.due <= moved.due {
			m.fatalf("%s was released, and is %+v with %+v", moved.name, k, d)
		}
		want := max(m.nextRelease, m.now)
		if moved.due != want {
			m.fatalf("%s was released to %v, want %v", moved.name, moved.due, want)
		}
		m.nextRelease = want + modelGap
		d.due, d.troubled, d.released = moved.due, false, true
		k.pass(m.now-1, m.now) // the first key whose backoff is shortened becomes ready immediately
	}
	synctest.Wait()
}

func (m *model) get() {
	if m.q.Len() == 0 {
		return
	}
	name, causes, err := m.q.Get(context.Background())
	m.logf("Get = %s %v", name, causes)
	if err != nil {
		m.fatalf("Get: %v", err)
	}
	m.got(name, causes)
}

func (m *model) sleep(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
	for _, k := range m.keys {
		k.pass(m.now, m.now+d)
	}
	m.now += d
	m.settle()
}

func (m *model) compare() {
	ready := 0
	for _, name := range modelNames {
		k := m.keys[name]
		x := m.q.Explain(name)
		if x.State != k.state() || x.Failures != k.failures || m.q.NumRequeues(name) != k.failures {
			m.fatalf("%s is %v with %d failures, the model says %v with %d", name, x.State, x.Failures, k.state(), k.failures)
		}
		if k.ready {
			ready++
		}
		if x.Low != k.allLow {
			m.fatalf("%s is of the low lane: %v, the model says %v", name, x.Low, k.allLow)
		}
		if x.Ahead != k.ahead {
			m.fatalf("%s is ahead: %v, the model says %v", name, x.Ahead, k.ahead)
		}
	}
	if got := m.q.Len(); got != ready {
		m.fatalf("Len = %d, the model says %d", got, ready)
	}
}

// compareCauses checks the enqueue reasons that Explain reports for a key, including its pending delay.
func (m *model) compareCauses(name string) {
	k := m.keys[name]
	want := account(k.events)
	if d := k.pending(); d != nil && m.now < d.due {
		want = strings.TrimSpace(want + " " + d.event + "×1")
	}
	if got := accountOf(m.q.Explain(name).Causes); got != want {
		m.fatalf("%s waits because of %s; the model says %s", name, got, want)
	}
}

// finish processes all remaining keys and checks that the queue becomes empty.
func (m *model) finish() {
	for range 1000 {
		for _, name := range modelNames {
			m.step(8, 0, name)
		}
		for m.q.Len() > 0 {
			m.step(7, 0, modelNames[0])
		}
		m.step(9, 100, modelNames[0])
		s := m.q.Stats()
		if s.Ready+s.Waiting+s.BackingOff+s.Processing+s.Dirty == 0 {
			return
		}
	}
	m.fatalf("the queue does not come to rest: %+v", m.q.Stats())
}

func (m *model) logf(format string, args ...any) {
	m.log = append(m.log, fmt.Sprintf("%12v  ", m.now)+fmt.Sprintf(format, args...))
}

func (m *model) fatalf(format string, args ...any) {
	m.t.Helper()
	for _, line := range m.log[max(0, len(m.log)-80):] {
		m.t.Log(line)
	}
	m.t.Fatalf(format, args...)
}

// weights lists operation codes in proportion to their frequency. Get and Done are frequent so that keys keep
// cycling. ShutDown is chosen separately.
var weights = []int{0, 0, 0, 1, 1, 2, 3, 3, 4, 4, 4, 5, 6, 7, 7, 7, 7, 7, 8, 8, 8, 8, 8, 9, 9, 9, 11, 11, 11, 11, 12, 12, 12}

// This test compares the queue with a reference model on random call sequences. It covers guarantees 1 to 12 and
// 15 to 17 of doc.go.
func TestQueueMatchesReferenceImplementationOnRandomCalls(t *testing.T) {
	const steps = 300
	seeds := uint64(150)
	if testing.Short() {
		seeds = 50
	}
	for seed := range seeds {
		synctest.Test(t, func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 0))
			m := newModel(t)
			m.logf("seed %d", seed)
			for range steps {
				op := weights[r.IntN(len(weights))]
				if r.IntN(2*steps) == 0 {
					op = 10
				}
				m.step(op, r.IntN(5), modelNames[r.IntN(len(modelNames))])
			}
			m.finish()
		})
		if t.Failed() {
			return
		}
	}
}

// FuzzQueueAgreesWithTheModel compares the queue with the reference model. Each pair of input bytes selects one
// operation.
func FuzzQueueAgreesWithTheModel(f *testing.F) {
	f.Add([]byte("\x00\x00\x07\x00\x00\x01\x04\x00\x08\x00\x09\x20\x07\x00\x08\x00"))
	f.Add([]byte("\x00\x00\x00\x01\x02\x02\x02\x01\x07\x00\x04\x02\x08\x02\x07\x00\x08\x01\x09\x20\x07\x00\x07\x00"))
	f.Add([]byte("\x00\x00\x07\x00\x06\x00\x00\x00\x04\x00\x08\x00\x07\x00\x08\x00"))
	f.Add([]byte("\x01\x00\x01\x03\x00\x05\x07\x00\x02\x01\x07\x00\x0a\x00\x08\x00"))
	f.Fuzz(func(t *testing.T, moves []byte) {
		synctest.Test(t, func(t *testing.T) {
			m := newModel(t)
			for ; len(moves) > 1 && len(m.log) < 1000; moves = moves[2:] {
				arg := int(moves[1])
				m.step(int(moves[0])%13, arg>>4%5, modelNames[arg%len(modelNames)])
			}
			m.finish()
		})
	})
}
