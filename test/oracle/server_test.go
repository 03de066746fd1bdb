package oracle

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"strconv"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"millrace/test/simulation/apiserver"
	"millrace/test/util/testserver"
	"millrace/wire"
)

// server plays a script's changes and faults on a model API server, for one resource and one client.
type server struct {
	serverConfig

	model    *testserver.Server
	began    time.Time
	replayed int // number of recorded changes that have been applied

	mu        sync.Mutex
	failure   string // the failure that every request gets, such as "503"; empty if the server is healthy
	early     bool   // close streaming lists before their final bookmark
	forgotten bool   // the continue token of the current list has expired
	compacted uint64 // the history is compacted up to this resourceVersion
	watches   int    // number of open watches

	unsent    map[types.NamespacedName]string // the resourceVersion of each object's last change, until a watch has sent that change
	rejected  map[types.NamespacedName]string // each object's last resourceVersion, if the test made that version fail to decode or transform
	toCorrupt map[string]bool                 // resourceVersions to corrupt in their first watch event
	toReject  map[string]bool                 // resourceVersions that the transform rejects once

	asked     []time.Time    // arrival time of each request
	responses map[string]int // number of responses of each kind
}

// latency delays each request so that script steps can run between the pages of a list.
const latency = 7 * time.Millisecond

// serve starts a server with its initial objects, and stops it when the test ends.
func serve(t *testing.T, k serverConfig) *server {
	t.Helper()
	s := &server{
		serverConfig: k, began: time.Now(), responses: map[string]int{}, toCorrupt: map[string]bool{}, toReject: map[string]bool{},
		unsent: map[types.NamespacedName]string{}, rejected: map[types.NamespacedName]string{},
	}
	s.model = testserver.Start(t, apiserver.Config{
		Interference: s, PageCap: k.PageCap, NoWatchList: !k.WatchList,
		Custom: []*apiserver.Resource{apiserver.Custom(things, "Thing", func() any { return new(map[string]any) })},
	})
	s.model.Handle("", s.answer)
	if k.Resource.recording != nil {
		rewind(s.model.Server)
		s.play(step{do: replay, how: strconv.Itoa(k.InitialObjects)})
		return s
	}
	for i := range k.InitialObjects {
		s.play(step{do: put, key: types.NamespacedName{Namespace: string("ab"[i%2]), Name: fmt.Sprint("o", i/2)}})
	}
	return s
}

// client returns an HTTP client that connects to this server and counts the refused connections.
func (s *server) client() *http.Client {
	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := s.model.Dial(ctx, network, address)
		if err != nil {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.responses["refused"]++
		}
		return conn, err
	}
	return &http.Client{Transport: &http.Transport{DialContext: dial, DisableCompression: true}}
}

// play applies one script step to the server.
func (s *server) play(do step) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch do.do {
	case put:
		s.putLocked(do.key)
	case corrupt:
		s.rejected[do.key] = s.putLocked(do.key)
		s.toCorrupt[s.rejected[do.key]] = true
	case reject:
		s.rejected[do.key] = s.putLocked(do.key)
		s.toReject[s.rejected[do.key]] = true
	case remove:
		s.removeLocked(do.key)
	case recreate:
		s.removeLocked(do.key)
		s.putLocked(do.key)
	case replay:
		s.replayLocked(number(do.how))
	case bookmark:
		s.model.SendBookmarks()
	case end:
		s.endWatchesLocked(end, apiserver.Close)
	case tear:
		s.endWatchesLocked(tear, apiserver.CloseMidEvent)
	case expire:
		s.compactLocked()
		s.endWatchesLocked(expire, apiserver.Expire)
	case early, late:
		s.early = do.do == early
	case forget:
		s.forgotten = true
	case compact:
		s.compactLocked()
		s.forgotten = true
	case down:
		s.failure = do.how
		s.model.SetDown(do.how == "refused")
		s.endWatchesLocked(down, apiserver.Reset)
	case up:
		s.failure = ""
		s.model.SetDown(false)
	case hold, release, moment, settle:
	}
}

// putLocked writes a generated object, and returns its resourceVersion.
func (s *server) putLocked(key types.NamespacedName) string {
	s.unsent[key] = s.model.Put(s.Resource.Resource, s.Resource.newObject(key, s.model.Version())).GetResourceVersion()
	delete(s.rejected, key)
	return s.unsent[key]
}

func (s *server) removeLocked(key types.NamespacedName) {
	if _, exists := s.model.Object(s.Resource.Resource, key); exists {
		s.model.Remove(s.Resource.Resource, key)
		s.unsent[key] = fmt.Sprint(s.model.Version())
	}
}

// replayLocked applies the next n recorded changes.
func (s *server) replayLocked(n int) {
	left := s.Resource.recording[s.replayed:]
	for _, o := range left[:min(n, len(left))] {
		s.model.Replay(o)
		s.unsent[o.Key()] = o.GetResourceVersion()
		s.replayed++
	}
}

func (s *server) compactLocked() {
	s.model.Compact()
	s.compacted = s.model.Version()
}

func (s *server) endWatchesLocked(do verb, how apiserver.WatchEnd) {
	s.responses[string(do)] += s.watches
	s.model.EndWatches(how)
}

// answer waits for the simulated network latency, and then serves the request or fails it with the currently injected fault.
func (s *server) answer(w http.ResponseWriter, r *http.Request) {
	select {
	case <-time.After(latency):
	case <-r.Context().Done():
		return
	}
	switch response := s.classify(r); response {
	case "refused", "reset": // the connection is already open, so it is too late to refuse it; abort it instead
		panic(http.ErrAbortHandler)
	case "429", "500", "503":
		testserver.WriteError(w, &apierrors.StatusError{ErrStatus: metav1.Status{Status: metav1.StatusFailure, Code: int32(number(response))}})
		return
	case "410 on a page":
		testserver.WriteError(w, apierrors.NewResourceExpired("The provided continue parameter is too old"))
		return
	case "410 on a watch":
		testserver.WriteError(w, apierrors.NewResourceExpired("too old resource version"))
		return
	case "a list": // Remove the resourceVersion, so that the list bypasses the watch cache, which does not paginate.
		query := r.URL.Query()
		query.Del("resourceVersion")
		query.Del("resourceVersionMatch")
		r.URL.RawQuery = query.Encode()
	case "a watch", "a watch-list":
		s.addWatches(1)
		defer s.addWatches(-1)
	}
	if s.Resource.format == wire.JSON {
		r.Header.Set("Accept", runtime.ContentTypeJSON)
	}
	if s.Resource.format == wire.JSON && !r.URL.Query().Has("watch") {
		s.answerJSONList(w, r)
		return
	}
	s.model.Model.ServeHTTP(w, r)
}

// answerJSONList gets a list page from the simulated API server, and sends it with the JSON fields in a real server's order.
// For a custom resource that order is alphabetical, so "items" comes before "kind" and "metadata".
func (s *server) answerJSONList(w http.ResponseWriter, r *http.Request) {
	var page any = &struct {
		APIVersion string          `json:"apiVersion"`
		Items      json.RawMessage `json:"items"`
		Kind       string          `json:"kind"`
		Metadata   map[string]any  `json:"metadata"`
	}{}
	if s.Resource.typed {
		page = &corev1.PodList{}
	}
	response := httptest.NewRecorder()
	s.model.Model.ServeHTTP(response, r)
	maps.Copy(w.Header(), response.Header())
	w.WriteHeader(response.Code)
	if response.Code != http.StatusOK {
		_, _ = response.Body.WriteTo(w) // ignore a write error: the client would report the incomplete response
		return
	}
	if err := errors.Join(json.Unmarshal(response.Body.Bytes(), page), json.NewEncoder(w).Encode(page)); err != nil {
		panic(http.ErrAbortHandler)
	}
}

// classify records a request, and returns the kind of response that it gets.
func (s *server) classify(r *http.Request) (response string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch query := r.URL.Query(); {
	case s.failure != "":
		response = s.failure
	case query.Has("sendInitialEvents") && !s.WatchList:
		response = "no watch-list"
	case query.Has("sendInitialEvents"):
		response = "a watch-list"
	case query.Has("watch") && uint64(number(query.Get("resourceVersion"))) < s.compacted:
		response = "410 on a watch"
		if s.compacted%2 == 0 { // Test both forms of a 410: as the HTTP status, and as an ERROR event in a 200 response.
			response = "410 as the first event"
		}
	case query.Has("watch"):
		response = "a watch"
	case query.Has("fieldSelector"):
		response = "a list of one"
	case query.Has("continue") && s.forgotten:
		response = "410 on a page"
	case query.Has("continue"):
		response = "a page"
	default:
		response, s.forgotten = "a list", false
	}
	s.asked = append(s.asked, time.Now())
	s.responses[response]++
	return response
}

func (s *server) addWatches(n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.watches += n
}

// Request implements apiserver.Interference.
func (s *server) Request(apiserver.Request) apiserver.Verdict {
	if !s.Bookmarks {
		return apiserver.Verdict{Bookmarks: apiserver.NoBookmarks}
	}
	return apiserver.Verdict{}
}

// Event implements apiserver.Interference.
func (s *server) Event(e apiserver.Event) (verdict apiserver.EventVerdict) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if e.Initial && e.Type == "BOOKMARK" && s.early {
		s.responses["no end of a watch-list"]++
		// Wait 2 ms per object before closing. client-go retries at once, so it would otherwise decode a large list hundreds of times.
		verdict.End, verdict.Delay = apiserver.Close, time.Duration(e.N)*2*time.Millisecond
	}
	if e.Initial || e.Type == "BOOKMARK" {
		return verdict
	}
	version := e.Object.GetResourceVersion()
	if s.unsent[e.Object.Key()] == version {
		delete(s.unsent, e.Object.Key())
	}
	if s.toCorrupt[version] {
		delete(s.toCorrupt, version)
		s.responses["spoilt"]++
		verdict.Corrupt = apiserver.Malformed
	}
	return verdict
}

// rejects reports whether the transform should fail for a resourceVersion. It returns true at most once per
// version.
func (s *server) rejects(version string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.toReject[version] {
		return false
	}
	delete(s.toReject, version)
	s.responses["refused by the transform"]++
	return true
}

// sentAsEvent reports whether the object's last change was sent as a watch event.
func (s *server) sentAsEvent(key types.NamespacedName) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.unsent[key] == ""
}

func number(s string) int {
	n, _ := strconv.Atoi(s)
	return n
}
