package reflector

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/types"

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
	m := newModel(seed)
	s := &scenario{t: t, dialed: make(chan net.Conn), closed: make(chan struct{})}
	server := &http.Server{Handler: m}
	go func() { _ = server.Serve(s) }()
	t.Cleanup(func() { _ = server.Close() })

	ctx, cancel := context.WithCancel(quietContext(t))
	mapSink := &mapSink{objects: map[string]string{}, restored: m.everRestored}
	if seed%3 == 0 {
		mapSink.refuses = m.refuses
	}
	r := New(s.client(), "pods", mapSink, Config{Rand: newRand(seed), PageSize: 3, PagedListOnly: seed%5 == 0})
	done := make(chan error, 1)
	go func() { done <- r.Run(ctx) }()

	timeout := 6 * time.Minute
	if m.corrupts || mapSink.refuses != nil {
		timeout += 6 * time.Minute // allow for the longest refetch backoff or watch timeout
	}
	m.live(30 * time.Minute)
	m.stopFaults()
	time.Sleep(timeout)
	synctest.Wait()
	m.mu.Lock()
	if diff := cmp.Diff(m.objects, mapSink.shown()); diff != "" {
		t.Errorf("server and sink (-server +sink), status %+v:\n%s", r.Status(), diff)
	}
	if most := m.busiest(); most > 90 {
		t.Errorf("%d requests in one minute", most)
	}
	m.mu.Unlock()
	if len(mapSink.faults) > 0 || mapSink.refuses != nil && mapSink.asked == 0 {
		t.Errorf("%d refetches, violations: %v", mapSink.asked, mapSink.faults)
	}
	if got := r.Quarantine(); len(got) > 0 {
		t.Errorf("Quarantine() = %+v", got)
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

// model is a fake API server for one resource. It keeps an event history and injects random faults.
type model struct {
	mu       sync.Mutex
	random   *rand.Rand
	faulty   bool
	corrupts bool // send some malformed objects
	version  int
	objects  map[string]string
	history  []change
	// compacted is the resourceVersion up to which the history is compacted.
	compacted int
	restored  int           // number of restores from backup
	changed   chan struct{} // closed with each change
	minutes   map[int]int   // requests in each minute
	began     time.Time
}

type change struct {
	version    int
	kind, name string
	before     string // the object's previous resourceVersion; empty if it did not exist
}

func newModel(seed uint64) *model {
	m := &model{random: rand.New(newRand(seed + 1000)), faulty: true, corrupts: seed%4 == 0, version: 1, objects: map[string]string{},
		changed: make(chan struct{}), minutes: map[int]int{}, began: time.Now()}
	for range 10 {
		m.change()
	}
	return m
}

// live randomly changes objects, compacts the history and restores from backup for the duration d.
func (m *model) live(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); {
		m.mu.Lock()
		for range m.random.IntN(5) {
			m.change()
		}
		if m.random.IntN(10) == 0 {
			m.compacted = m.version - m.random.IntN(3)
		}
		if m.random.IntN(100) == 0 {
			m.restore()
		}
		pause := time.Duration(m.random.ExpFloat64() * float64(3*time.Second))
		m.mu.Unlock()
		time.Sleep(pause)
	}
}

func (m *model) stopFaults() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.faulty = false
	m.change()
}

func (m *model) change() {
	m.version++
	name := fmt.Sprint("pod-", m.random.IntN(12))
	c := change{m.version, "MODIFIED", name, m.objects[name]}
	switch _, there := m.objects[name]; {
	case !there:
		c.kind = "ADDED"
	case m.random.IntN(3) == 0:
		c.kind = "DELETED"
	}
	m.objects[name] = strconv.Itoa(m.version)
	if c.kind == "DELETED" {
		delete(m.objects, name)
	}
	m.history = append(m.history, c)
	close(m.changed)
	m.changed = make(chan struct{})
}

// restore simulates restoring etcd from a backup: resourceVersions go backward and all watches drop. It goes back far enough that
// the reflector can notice the lower resourceVersion before new writes raise it again.
func (m *model) restore() {
	if m.version < 400 {
		return
	}
	m.version, m.history, m.objects = 1, nil, map[string]string{}
	m.restored++
	for range 8 {
		m.change()
	}
	m.compacted, m.history = m.version, nil
}

func (m *model) busiest() (most int) {
	for _, n := range m.minutes {
		most = max(most, n)
	}
	return most
}

// refuses randomly decides whether the sink rejects an object.
func (m *model) refuses() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.chance(10)
}

func (m *model) everRestored() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.restored > 0
}

// chance returns true with probability 1/n while faults are enabled.
func (m *model) chance(n int) bool { return m.faulty && m.random.IntN(n) == 0 }

func (m *model) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	q := r.URL.Query()
	m.mu.Lock()
	m.minutes[int(time.Since(m.began)/time.Minute)]++
	randomFault := m.randomFault()
	m.mu.Unlock()
	switch {
	case randomFault != nil:
		randomFault(w, r)
	case q.Has("sendInitialEvents"):
		m.watchList(w, r, q)
	case q.Has("watch"):
		m.watch(w, r, number(q.Get("resourceVersion")))
	default:
		m.list(w, r, q)
	}
}

// randomFault returns a faulty response, or nil if the request should be served normally.
func (m *model) randomFault() act {
	if !m.chance(4) {
		return nil
	}
	choices := []act{
		reset,
		headers,
		fail(410, expiredStatus),
		fail(500, status(500, "InternalError", "etcdserver: leader changed", "")),
		fail(503, "no"),
		fail(429, status(429, "TooManyRequests", "", `{"retryAfterSeconds":3}`)),
		fail(403, status(403, "Forbidden", "not now", "")),
		fail(404, status(404, "NotFound", "not now", "")),
		fail(422, noWatchList),
		send("<html>\n"),
		func(w http.ResponseWriter, r *http.Request) { event("ERROR", expiredStatus)(w, r) },
		func(w http.ResponseWriter, r *http.Request) {
			event("ERROR", status(500, "InternalError", "", ""))(w, r)
		},
		hang,
		open,
	}
	return choices[m.random.IntN(len(choices))]
}

func number(s string) int {
	n, _ := strconv.Atoi(s)
	return n
}

func (m *model) list(w http.ResponseWriter, r *http.Request, q url.Values) {
	m.mu.Lock()
	if q.Has("fieldSelector") {
		response := m.listOne(strings.TrimPrefix(q.Get("fieldSelector"), "metadata.name="), number(q.Get("resourceVersion")))
		m.mu.Unlock()
		response(w, r)
		return
	}
	version, after, _ := strings.Cut(q.Get("continue"), "/")
	response := m.page(q, version, after)
	if m.chance(10) {
		response = send(`{"kind":"PodList","metadata":{"resourceVersion":"1"},"items":[` + pod("pod-0", "1") + `,{`)
	}
	m.mu.Unlock()
	response(w, r)
}

func (m *model) page(q url.Values, version, after string) act {
	switch {
	case version != "" && number(version) != m.version:
		return fail(410, expiredStatus) // the model keeps no snapshots, so any change expires a continue token
	case number(q.Get("resourceVersion")) > m.version:
		return fail(504, tooLargeNow)
	}
	var items []string
	next := ""
	for _, name := range slices.Sorted(maps.Keys(m.objects)) {
		if name <= after {
			continue
		}
		if limit := number(q.Get("limit")); limit > 0 && len(items) == limit {
			next = fmt.Sprintf("%d/%s", m.version, after)
			break
		}
		items, after = append(items, m.shown(name)), name
	}
	return list(strconv.Itoa(m.version), next, items...)
}

// listOne returns a list with one object as of an exact resourceVersion.
func (m *model) listOne(name string, version int) act {
	switch {
	case version > m.version:
		return fail(504, tooLargeNow)
	case version < m.compacted:
		return fail(410, expiredStatus)
	}
	if m.chance(4) { // simulate a server that ignores resourceVersionMatch
		version = m.compacted + m.random.IntN(m.version-m.compacted+1)
	}
	now, there := m.objects[name]
	for _, c := range slices.Backward(m.since(version)) {
		if c.name == name {
			now, there = c.before, c.before != ""
		}
	}
	if !there {
		return list(strconv.Itoa(version), "")
	}
	return list(strconv.Itoa(version), "", m.maybeCorrupt(pod(name, now)))
}

// shown returns an object's JSON for a list response, possibly corrupted.
func (m *model) shown(name string) string {
	return m.maybeCorrupt(pod(name, m.objects[name]))
}

func (m *model) maybeCorrupt(o string) string {
	if m.corrupts && m.chance(10) {
		return strings.Replace(o, `"namespace"`, `"labels":7,"namespace"`, 1)
	}
	return o
}

func (m *model) watchList(w http.ResponseWriter, r *http.Request, q url.Values) {
	m.mu.Lock()
	version := m.version
	if number(q.Get("resourceVersion")) > version {
		m.mu.Unlock()
		fail(504, tooLargeNow)(w, r)
		return
	}
	objects := maps.Clone(m.objects)
	for name := range objects {
		objects[name] = m.shown(name)
	}
	early, silent := m.chance(8), m.chance(8)
	m.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(objects)) {
		event("ADDED", objects[name])(w, r)
	}
	switch {
	case early:
		return
	case silent:
		open(w, r)
		return
	}
	endOfInitial(strconv.Itoa(version))(w, r)
	m.watch(w, r, version)
}

// watch streams the events after version until a timeout or a random fault. Like the real API server, it accepts a
// future resourceVersion and then sends nothing.
func (m *model) watch(w http.ResponseWriter, r *http.Request, version int) {
	headers(w, r)
	m.mu.Lock()
	restored := m.restored
	m.mu.Unlock()
	bookmarks := time.NewTicker(time.Minute)
	defer bookmarks.Stop()
	over := time.NewTimer(time.Duration(number(r.URL.Query().Get("timeoutSeconds"))) * time.Second)
	defer over.Stop()
	for r.Context().Err() == nil {
		m.mu.Lock()
		if m.restored != restored {
			m.mu.Unlock()
			reset(w, r)
		}
		if version < m.compacted {
			m.mu.Unlock()
			event("ERROR", expiredStatus)(w, r)
			return
		}
		missed, now, changed := m.since(version), m.version, m.changed
		end := m.ending()
		m.mu.Unlock()
		for _, c := range missed {
			m.mu.Lock()
			object := m.maybeCorrupt(pod(c.name, strconv.Itoa(c.version)))
			m.mu.Unlock()
			event(c.kind, object)(w, r)
			version = c.version
		}
		if end != nil {
			end(w, r)
			return
		}
		select {
		case <-changed:
		case <-bookmarks.C:
			if version <= now {
				event("BOOKMARK", bookmark(strconv.Itoa(max(version, now))))(w, r)
				version = max(version, now)
			}
		case <-over.C:
			return
		case <-r.Context().Done():
		}
	}
}

func (m *model) since(version int) []change {
	i, _ := slices.BinarySearchFunc(m.history, version+1, func(c change, v int) int { return c.version - v })
	return slices.Clone(m.history[i:])
}

// ending returns a random way to end the watch, or nil to keep it running.
func (m *model) ending() act {
	if !m.chance(40) {
		return nil
	}
	ends := []act{
		func(http.ResponseWriter, *http.Request) {},
		reset,
		event("ERROR", expiredStatus),
		event("ERROR", status(500, "InternalError", "", "")),
		event("ERROR", status(429, "TooManyRequests", "", `{"retryAfterSeconds":2}`)),
		event("DELETED", `{"metadata":{"name":7}}`),
		send(`{"type":"ADDED","object":{"metadata":{"na`),
		open,
	}
	return ends[m.random.IntN(len(ends))]
}
