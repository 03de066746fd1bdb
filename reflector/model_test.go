package reflector

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/types"

	"millrace/test/simulation/apiserver"
	"millrace/test/util/testserver"
	"millrace/wire"
)

func newRand(seed uint64) rand.Source { return rand.NewPCG(seed, seed) }

// Guarantee 10: the sink eventually matches the API server.
// The server injects random faults for 30 minutes and then recovers. The sink must soon match the server, and the
// request rate must stay bounded throughout.
func TestSinkEventuallyMatchesServerAfterRandomFaults(t *testing.T) {
	seeds := uint64(40)
	if testing.Short() {
		seeds = 10
	}
	for seed := range seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { simulate(t, seed) })
		})
	}
}

func simulate(t *testing.T, seed uint64) {
	t.Helper()
	m := startFaultyServer(t, seed)
	ctx, cancel := context.WithCancel(quietContext(t))
	mapSink := &mapSink{objects: map[string]string{}, restored: m.restored.Load}
	if seed%3 == 0 {
		mapSink.refuses = func() bool { return m.chance(10) }
	}
	r := New(clientFor(t, m.Config()), "pods", mapSink, Config{Rand: newRand(seed), PageSize: 3, PagedListOnly: seed%5 == 0})
	done := make(chan error, 1)
	go func() { done <- r.Run(ctx) }()

	timeout := 6 * time.Minute
	if m.corrupts || mapSink.refuses != nil {
		timeout += 6 * time.Minute // allow for the longest refetch backoff or watch timeout
	}
	m.live(30 * time.Minute)
	m.healthy.Store(true)
	m.change()
	time.Sleep(timeout)
	synctest.Wait()
	onServer := map[string]string{}
	for _, o := range m.Objects("pods") {
		onServer[o.GetName()] = o.GetResourceVersion()
	}
	if diff := cmp.Diff(onServer, mapSink.shown()); diff != "" {
		t.Errorf("server and sink (-server +sink), status %+v:\n%s", r.Status(), diff)
	}
	if most := m.busiestMinute(); most > 90 {
		t.Errorf("%d requests in one minute, want at most 90", most)
	}
	if len(mapSink.faults) > 0 || mapSink.refuses != nil && mapSink.asked == 0 {
		t.Errorf("got %d refetches and the violations %v, want no violation, and a refetch if the sink rejects objects", mapSink.asked, mapSink.faults)
	}
	if got := r.Quarantine(); len(got) > 0 {
		t.Errorf("Quarantine() = %+v after the faults ended, want it empty", got)
	}
	cancel()
	if err := <-done; err != nil {
		t.Error(err)
	}
}

// mapSink is a Sink that stores resourceVersions in a map, and can reject objects at random.
type mapSink struct {
	mu      sync.Mutex
	objects map[string]string // name to resourceVersion
	seen    map[string]bool   // objects in the current list; nil outside a list
	refuses func() bool

	restored func() bool // reports whether the server was ever restored from a backup
	faults   []string
	asked    int // number of refetch results received
}

func (v *mapSink) shown() map[string]string {
	v.mu.Lock()
	defer v.mu.Unlock()
	return maps.Clone(v.objects)
}

func (v *mapSink) Begin() { v.seen = map[string]bool{} }
func (v *mapSink) Abort() { v.seen = nil }
func (v *mapSink) Commit(string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	maps.DeleteFunc(v.objects, func(name, _ string) bool { return !v.seen[name] })
	v.seen = nil
}
func (v *mapSink) Bookmark(string)             {}
func (v *mapSink) Resync()                     {}
func (v *mapSink) Add(o *wire.Object) error    { return v.put(o) }
func (v *mapSink) Update(o *wire.Object) error { return v.put(o) }

// Found receives a refetched object. It records a test failure if a list is in progress, or if the object is older than the stored
// version. An older version is allowed once the server has been restored from a backup.
func (v *mapSink) Found(o *wire.Object) error {
	restored := v.restored()
	v.mu.Lock()
	v.asked++
	if was := v.objects[o.Key().Name]; !restored && number(was) > number(o.ResourceVersion()) || v.seen != nil {
		v.faults = append(v.faults, fmt.Sprintf("%s was at %s, found at %s; in a list: %v", o.Key().Name, was, o.ResourceVersion(), v.seen != nil))
	}
	v.mu.Unlock()
	return v.put(o)
}

func (v *mapSink) Gone(key types.NamespacedName) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.asked++
	delete(v.objects, key.Name)
}

func (v *mapSink) Keep(key types.NamespacedName) {
	v.seen[key.Name] = true
}

func (v *mapSink) Item(o *wire.Object) error {
	v.seen[o.Key().Name] = true
	return v.put(o)
}

func (v *mapSink) put(o *wire.Object) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.refuses != nil && v.refuses() {
		return errRefused
	}
	v.objects[o.Key().Name] = o.ResourceVersion()
	return nil
}

func (v *mapSink) Delete(o *wire.Object) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	delete(v.objects, o.Key().Name)
	delete(v.seen, o.Key().Name)
	return nil
}

// A faultyServer is a simulated API server whose pods keep changing. It injects random faults until the test sets healthy.
type faultyServer struct {
	*testserver.Server

	corrupts          bool // send some malformed objects
	healthy, restored atomic.Bool

	mu       sync.Mutex
	random   *rand.Rand
	requests map[int64]int // by minute
}

func startFaultyServer(t *testing.T, seed uint64) *faultyServer {
	t.Helper()
	m := &faultyServer{corrupts: seed%4 == 0, random: rand.New(newRand(seed + 1000)), requests: map[int64]int{}}
	m.Server = testserver.Start(t, apiserver.Config{Interference: m})
	m.Handle("", m.answer)
	for range 10 {
		m.change()
	}
	return m
}

func (m *faultyServer) intN(n int) int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.random.IntN(n)
}

// chance returns true with probability 1/n. It always returns false once the server is healthy.
func (m *faultyServer) chance(n int) bool { return !m.healthy.Load() && m.intN(n) == 0 }

// live simulates cluster activity for the duration d. At random, it changes pods, compacts the watch history and restores the server from a backup.
func (m *faultyServer) live(d time.Duration) {
	backup, version := m.Backup(), m.Version()
	for end := time.Now().Add(d); time.Now().Before(end); {
		if m.chance(10) {
			m.Compact()
		}
		for range m.intN(5) {
			m.change()
		}
		// A restore must lower the resourceVersion by more than 400. Otherwise new writes could raise it again before the reflector notices the drop.
		if m.chance(100) && m.Version() > version+400 {
			m.restored.Store(true)
			m.Restore(backup, 0)
		}
		time.Sleep(time.Duration(m.intN(6000)) * time.Millisecond)
	}
}

// change creates, updates or deletes a random pod.
func (m *faultyServer) change() {
	key := types.NamespacedName{Namespace: "default", Name: fmt.Sprint("pod-", m.intN(12))}
	if _, exists := m.Object("pods", key); exists && m.intN(3) == 0 {
		m.Remove("pods", key)
		return
	}
	m.Put("pods", map[string]any{"metadata": map[string]string{"namespace": key.Namespace, "name": key.Name}})
}

func (m *faultyServer) busiestMinute() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Max(slices.Collect(maps.Values(m.requests)))
}

var (
	// faultyResponses are the failures that the server may send instead of a correct response.
	faultyResponses = []act{
		reset, headers, hang, open,
		fail(410, expiredStatus),
		fail(500, status(500, "InternalError", "etcdserver: leader changed", "")),
		fail(503, "no"),
		fail(429, status(429, "TooManyRequests", "", `{"retryAfterSeconds":3}`)),
		fail(403, status(403, "Forbidden", "not now", "")),
		fail(404, status(404, "NotFound", "not now", "")),
		fail(422, noWatchList),
		send("<html>\n"),
		event("ERROR", expiredStatus),
		event("ERROR", status(500, "InternalError", "", "")),
	}
	// faultyEndings are the ways in which the server may end a watch response after the last valid event.
	faultyEndings = []act{
		headers, reset, open,
		event("ERROR", expiredStatus),
		event("ERROR", status(500, "InternalError", "", "")),
		event("ERROR", status(429, "TooManyRequests", "", `{"retryAfterSeconds":2}`)),
		event("DELETED", `{"metadata":{"name":7}}`),
		send(`{"type":"ADDED","object":{"metadata":{"na`),
	}
)

// answer serves a request. At random, it injects an HTTP-level fault, such as an error status, a reset connection or a truncated body.
func (m *faultyServer) answer(w http.ResponseWriter, r *http.Request) {
	m.mu.Lock()
	m.requests[time.Now().Unix()/60]++
	m.mu.Unlock()
	switch query := r.URL.Query(); {
	case m.chance(4):
		faultyResponses[m.intN(len(faultyResponses))](w, r)
	case query.Has("watch"):
		m.Model.ServeHTTP(w, r)
		if !m.healthy.Load() {
			faultyEndings[m.intN(len(faultyEndings))](w, r)
		}
	case query.Has("fieldSelector") && m.chance(4): // simulate a server that ignores resourceVersionMatch
		query.Set("resourceVersion", fmt.Sprint(m.Version()-uint64(m.intN(10))))
		r.URL.RawQuery = query.Encode()
		m.Model.ServeHTTP(w, r)
	case m.chance(10):
		send(`{"kind":"PodList","metadata":{"resourceVersion":"1"},"items":[`+pod("pod-0", "1")+`,{`)(w, r)
	default:
		m.Model.ServeHTTP(w, r)
	}
}

// Request implements apiserver.Interference.
func (m *faultyServer) Request(apiserver.Request) apiserver.Verdict {
	if m.corrupts && m.chance(4) {
		return apiserver.Verdict{Corrupt: apiserver.Malformed, Item: m.intN(3)}
	}
	return apiserver.Verdict{}
}

// Event implements apiserver.Interference.
func (m *faultyServer) Event(e apiserver.Event) (verdict apiserver.EventVerdict) {
	isBookmark := e.Type == "BOOKMARK"
	switch {
	case isBookmark && e.Object.Version() > m.Version(): // a real server sends nothing to a watch that is ahead of it, as after a restore
		verdict.End = apiserver.StopSending
	case isBookmark && e.Initial && m.chance(4):
		verdict.End = []apiserver.WatchEnd{apiserver.Close, apiserver.StopSending}[m.intN(2)]
	case !e.Initial && m.chance(80):
		verdict.End = apiserver.Close
	case !isBookmark && m.corrupts && m.chance(10):
		verdict.Corrupt = apiserver.Malformed
	}
	return verdict
}

func number(s string) int {
	n, _ := strconv.Atoi(s)
	return n
}
