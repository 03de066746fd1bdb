package oracle

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// server is a scripted fake API server for one resource and one client.
type server struct {
	serverConfig

	mu        sync.Mutex
	version   int
	created   int // number of objects created, used to generate UIDs
	objects   map[types.NamespacedName]object
	history   []change
	compacted int                          // history is compacted up to this resourceVersion
	snapshots map[string]snapshot          // unfinished paginated lists, by continue token
	failure   string                       // how every request fails; empty if the server is healthy
	sent      map[int]bool                 // resourceVersions sent as watch events
	played    int                          // number of recorded changes replayed
	toCorrupt map[int]bool                 // resourceVersions to corrupt in their first watch event
	toReject  map[int]bool                 // resourceVersions that the transform rejects once
	rejected  map[types.NamespacedName]int // each object's last resourceVersion that was made to fail decoding or the transform
	early     bool                         // close streaming lists before their final bookmark
	began     time.Time
	asked     []time.Time    // arrival time of each request
	responses map[string]int // number of responses of each kind

	changed chan struct{} // closed after each step to wake up the watches
	cuts    int           // incremented to end all watches
	cut     verb          // the step that last ended the watches
	marked  int           // incremented to send a bookmark on all watches

	pipes chan net.Conn
	over  chan struct{}
	once  sync.Once
}

// change is one event in the server's history.
type change struct {
	kind string
	object
}

// snapshot holds the remaining items of a paginated list.
type snapshot struct {
	version int
	items   []object
}

// latency delays each request so that script steps can run between the pages of a list.
const latency = 7 * time.Millisecond

// serve starts a fake server and stops it when the test ends.
func serve(t *testing.T, k serverConfig) *server {
	t.Helper()
	s := &server{
		serverConfig: k, version: 1, compacted: 1, objects: map[types.NamespacedName]object{},
		snapshots: map[string]snapshot{}, sent: map[int]bool{}, responses: map[string]int{},
		toCorrupt: map[int]bool{}, toReject: map[int]bool{}, rejected: map[types.NamespacedName]int{}, began: time.Now(),
		changed: make(chan struct{}), pipes: make(chan net.Conn), over: make(chan struct{}),
	}
	s.populateLocked()
	h := &http.Server{Handler: s}
	go func() { _ = h.Serve(s) }()
	t.Cleanup(func() { _ = h.Close() })
	return s
}

// populateLocked creates the initial objects.
func (s *server) populateLocked() {
	if s.Resource.recording != nil {
		s.version = s.Resource.recording.changes[0].version - 1
		s.compacted = s.version
		s.replayLocked(s.InitialObjects)
		return
	}
	for i := range s.InitialObjects {
		s.putLocked(types.NamespacedName{Namespace: string("ab"[i%2]), Name: fmt.Sprint("o", i/2)})
	}
}

// replayLocked applies the next n recorded changes.
func (s *server) replayLocked(n int) {
	left := s.Resource.recording.changes[s.played:]
	for _, c := range left[:min(n, len(left))] {
		s.played, s.version = s.played+1, c.version
		s.objects[c.key] = c.object
		s.history = append(s.history, c)
	}
}

// client returns an HTTP client that connects to this server through in-memory pipes.
func (s *server) client(t *testing.T) *http.Client {
	t.Helper()
	transport := &http.Transport{DialContext: s.dial, DisableCompression: true}
	t.Cleanup(transport.CloseIdleConnections)
	return &http.Client{Transport: transport}
}

func (s *server) dial(ctx context.Context, _, _ string) (net.Conn, error) {
	if s.failureMode() == "refused" {
		s.count("refused")
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)}
	}
	near, far := net.Pipe()
	select {
	case s.pipes <- far:
		return near, nil
	case <-s.over:
		return nil, net.ErrClosed
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// Accept, Close and Addr implement net.Listener.
func (s *server) Accept() (net.Conn, error) {
	select {
	case c := <-s.pipes:
		return c, nil
	case <-s.over:
		return nil, net.ErrClosed
	}
}

func (s *server) Close() error {
	s.once.Do(func() { close(s.over) })
	return nil
}

func (s *server) Addr() net.Addr { return &net.UnixAddr{Name: "api"} }

func (s *server) failureMode() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.failure
}

// play applies one script step to the server.
func (s *server) play(do step) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch do.do {
	case put:
		s.putLocked(do.key)
	case corrupt, reject:
		s.putLocked(do.key)
		s.markBadLocked(do)
	case replay:
		s.replayLocked(number(do.how))
	case early, late:
		s.early = do.do == early
	case remove:
		s.removeLocked(do.key)
	case recreate:
		s.removeLocked(do.key)
		s.putLocked(do.key)
	case bookmark:
		s.marked++
	case end, tear:
		s.cutLocked(do.do)
	case expire:
		s.compacted = s.version
		s.cutLocked(expire)
	case forget:
		clear(s.snapshots)
	case compact:
		s.compacted = s.version
		clear(s.snapshots)
	case down:
		s.failure = do.how
		s.cutLocked(down)
	case up:
		s.failure = ""
	case hold, release, moment, settle:
	}
	close(s.changed)
	s.changed = make(chan struct{})
}

func (s *server) cutLocked(how verb) { s.cuts, s.cut = s.cuts+1, how }

// markBadLocked injects a one-time fault for the current resourceVersion: a malformed watch event or a transform error.
func (s *server) markBadLocked(do step) {
	s.rejected[do.key] = s.version
	if do.do == corrupt {
		s.toCorrupt[s.version] = true
		return
	}
	s.toReject[s.version] = true
}

// rejects reports whether the transform should fail for a resourceVersion. It returns true at most once per
// version.
func (s *server) rejects(version string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	v := number(version)
	if !s.toReject[v] {
		return false
	}
	delete(s.toReject, v)
	s.responses["refused by the transform"]++
	return true
}

func (s *server) putLocked(key types.NamespacedName) {
	kind, uid := "MODIFIED", s.objects[key].uid
	if uid == "" {
		s.created++
		kind, uid = "ADDED", types.UID(fmt.Sprint("life-", s.created))
	}
	s.version++
	o := s.Resource.newObject(key, uid, s.version)
	s.objects[key] = o
	s.history = append(s.history, change{kind, o})
}

func (s *server) removeLocked(key types.NamespacedName) {
	o, there := s.objects[key]
	if !there {
		return
	}
	s.version++
	o.item, o.version = s.Resource.at(o.item, o.version, s.version), s.version
	delete(s.objects, key)
	s.history = append(s.history, change{"DELETED", o})
}

func (s *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	select {
	case <-time.After(latency):
	case <-r.Context().Done():
		return
	}
	q := r.URL.Query()
	s.mu.Lock()
	s.asked = append(s.asked, time.Now())
	s.mu.Unlock()
	switch failure := s.failureMode(); {
	case !strings.Contains(r.Header.Get("Accept"), s.Resource.contentType(false)):
		panic("the Accept header does not include " + s.Resource.contentType(false))
	case failure == "refused": // too late to refuse the connection, because the client reused an open one
		panic(http.ErrAbortHandler)
	case failure == "reset":
		s.count(failure)
		panic(http.ErrAbortHandler)
	case failure != "":
		s.count(failure)
		code, _ := strconv.Atoi(failure)
		s.fail(w, code, "", "not now")
	case q.Has("sendInitialEvents"):
		s.watchList(w, r)
	case q.Has("watch"):
		s.watch(w, r)
	case q.Has("fieldSelector"):
		s.listOne(w, r.URL)
	default:
		s.list(w, q)
	}
}

func (s *server) count(answer string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.responses[answer]++
}

func (s *server) fail(w http.ResponseWriter, code int, reason, message string) {
	w.Header().Set("Content-Type", s.Resource.contentType(false))
	w.WriteHeader(code)
	_, _ = w.Write(s.Resource.status(code, reason, message))
}

func (s *server) send(w http.ResponseWriter, stream bool, text []byte) {
	w.Header().Set("Content-Type", s.Resource.contentType(stream))
	_, _ = w.Write(text)
	_ = http.NewResponseController(w).Flush()
}

func (s *server) sendEvent(w http.ResponseWriter, kind string, object []byte) {
	s.send(w, true, s.Resource.event(kind, object))
}

// list serves a list request, paginated if PageCap is set.
func (s *server) list(w http.ResponseWriter, q url.Values) {
	s.mu.Lock()
	shown, next, ok := s.pageLocked(number(q.Get("limit")), q.Get("continue"))
	s.mu.Unlock()
	if !ok {
		s.count("410 on a page")
		s.fail(w, http.StatusGone, "Expired", "The provided continue parameter is too old")
		return
	}
	s.send(w, false, s.Resource.page(shown, next))
}

func (r resource) page(shown snapshot, next string) []byte {
	var items [][]byte
	for _, o := range shown.items {
		items = append(items, o.item)
	}
	return r.list(metav1.ListMeta{ResourceVersion: strconv.Itoa(shown.version), Continue: next}, items)
}

// listOne serves a list that selects one object by name at a given resourceVersion.
func (s *server) listOne(w http.ResponseWriter, u *url.URL) {
	path := strings.Split(u.Path, "/")
	key := types.NamespacedName{Namespace: path[len(path)-2], Name: strings.TrimPrefix(u.Query().Get("fieldSelector"), "metadata.name=")}
	at := number(u.Query().Get("resourceVersion"))
	s.mu.Lock()
	gone := at < s.compacted
	shown := snapshot{at, s.atLocked(key, at)}
	s.mu.Unlock()
	if gone {
		s.fail(w, http.StatusGone, "Expired", "too old resource version")
		return
	}
	s.count("a list of one")
	s.send(w, false, s.Resource.page(shown, ""))
}

// atLocked returns the object as of a resourceVersion, or nil if it did not exist then.
func (s *server) atLocked(key types.NamespacedName, at int) (was []object) {
	for _, c := range s.history {
		if c.key != key || c.version > at {
			continue
		}
		if was = nil; c.kind != "DELETED" {
			was = []object{c.object}
		}
	}
	return was
}

func (s *server) pageLocked(limit int, token string) (shown snapshot, next string, ok bool) {
	shown, ok = snapshot{s.version, s.sortedLocked()}, true
	if token != "" {
		shown, ok = s.snapshots[token]
	}
	if limit > 0 && s.PageCap > 0 && len(shown.items) > s.PageCap {
		next = fmt.Sprint("token-", len(s.snapshots), "-", s.version, "-", len(shown.items))
		s.snapshots[next] = snapshot{shown.version, shown.items[s.PageCap:]}
		shown.items = shown.items[:s.PageCap]
	}
	if token != "" && ok {
		s.responses["a page"]++
	}
	return shown, next, ok
}

func (s *server) sortedLocked() []object {
	return slices.SortedFunc(maps.Values(s.objects), func(a, b object) int {
		return cmp.Compare(a.key.String(), b.key.String())
	})
}

func number(s string) int {
	n, _ := strconv.Atoi(s)
	return n
}

// watchList serves a streaming list: the current objects, a bookmark, and then live events.
func (s *server) watchList(w http.ResponseWriter, r *http.Request) {
	if !s.WatchList {
		s.count("no watch-list")
		s.fail(w, http.StatusUnprocessableEntity, "Invalid",
			"sendInitialEvents: Forbidden: sendInitialEvents is forbidden for watch unless the WatchList feature gate is enabled")
		return
	}
	s.mu.Lock()
	v := s.viewLocked(s.version)
	objects, early := s.sortedLocked(), s.early
	s.mu.Unlock()
	for _, o := range objects {
		s.sendEvent(w, "ADDED", s.Resource.standalone(o.item))
	}
	if early {
		s.count("no end of a watch-list")
		return
	}
	s.count("a watch-list")
	s.sendEvent(w, "BOOKMARK", s.Resource.bookmark(v.version, true))
	s.streamEvents(w, r, v)
}

func (s *server) watch(w http.ResponseWriter, r *http.Request) {
	version := number(r.URL.Query().Get("resourceVersion"))
	s.mu.Lock()
	v, gone := s.viewLocked(version), version < s.compacted
	s.mu.Unlock()
	if gone {
		s.count("410 on a watch")
		s.fail(w, http.StatusGone, "Expired", "too old resource version")
		return
	}
	w.Header().Set("Content-Type", s.Resource.contentType(true))
	_ = http.NewResponseController(w).Flush()
	s.streamEvents(w, r, v)
}

// view holds one watch's position: the last resourceVersion sent, and how many of the test's disconnect and bookmark steps it has seen.
type view struct{ version, cuts, marked int }

func (s *server) viewLocked(version int) view { return view{version, s.cuts, s.marked} }

// streamEvents sends watch events until the watch times out or the script or client ends it.
func (s *server) streamEvents(w http.ResponseWriter, r *http.Request, v view) {
	over := time.After(time.Duration(number(r.URL.Query().Get("timeoutSeconds"))) * time.Second)
	minutes := time.NewTicker(time.Minute)
	defer minutes.Stop()
	for {
		s.mu.Lock()
		missed, now, changed := s.missedLocked(v.version), s.viewLocked(s.version), s.changed
		how := s.cut
		s.mu.Unlock()
		for _, c := range missed {
			s.sendEvent(w, c.kind, s.Resource.standalone(c.item))
		}
		if now.marked > v.marked {
			s.sendEvent(w, "BOOKMARK", s.Resource.bookmark(now.version, false))
		}
		if now.cuts > v.cuts {
			s.count(string(how))
			s.hangUp(w, how)
			return
		}
		v = now
		select {
		case <-changed:
		case <-minutes.C:
			if s.Bookmarks {
				s.sendEvent(w, "BOOKMARK", s.Resource.bookmark(v.version, false))
			}
		case <-over:
			return
		case <-r.Context().Done():
			return
		}
	}
}

// hangUp ends a watch in the way that the script step specifies.
func (s *server) hangUp(w http.ResponseWriter, how verb) {
	switch how {
	case expire:
		s.sendEvent(w, "ERROR", s.Resource.status(http.StatusGone, "Expired", "too old resource version"))
	case tear:
		s.send(w, true, s.Resource.truncatedEvent())
		panic(http.ErrAbortHandler)
	case down:
		panic(http.ErrAbortHandler)
	default:
	}
}

// missedLocked returns the events after the given resourceVersion and marks them as sent.
func (s *server) missedLocked(version int) []change {
	i, _ := slices.BinarySearchFunc(s.history, version+1, func(c change, v int) int { return cmp.Compare(c.version, v) })
	missed := slices.Clone(s.history[i:])
	for i, c := range missed {
		s.sent[c.version] = true
		if s.toCorrupt[c.version] {
			delete(s.toCorrupt, c.version)
			s.responses["spoilt"]++
			missed[i].item = s.Resource.corrupted(c.item)
		}
	}
	return missed
}

// sentAsEvent reports whether the object's last change was sent as a watch event.
func (s *server) sentAsEvent(key types.NamespacedName) (sent bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range s.history {
		if c.key == key {
			sent = s.sent[c.version]
		}
	}
	return sent
}

// rejectedVersion returns the object's latest resourceVersion if the test made that version fail to decode or transform, or else "".
func (s *server) rejectedVersion(key types.NamespacedName) (rejected string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range s.history {
		if c.key != key || c.kind == "DELETED" {
			continue
		}
		if rejected = ""; s.rejected[key] == c.version {
			rejected = strconv.Itoa(c.version)
		}
	}
	return rejected
}
