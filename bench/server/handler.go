package server

import (
	"context"
	"encoding/json"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"millrace/bench/objects"
	"millrace/wire"
)

// Count holds the number of requests of each type that the server has received.
type Count struct {
	Lists      int `json:"lists"`
	WatchLists int `json:"watchLists"`
	Watches    int `json:"watches"`
}

// handler serves pre-encoded responses.
type handler struct {
	spec  Spec
	bytes map[wire.Format]*encoded

	mu      sync.Mutex
	count   Count
	begun   chan struct{} // closed and replaced by each call to Begin
	expired chan struct{} // closed and replaced by each call to Expire
}

// encoded holds all responses in one format. The frames share a few large backing arrays.
type encoded struct {
	objects [][]byte // individually encoded objects
	initial [][]byte // the frames of a streaming list, ending with its bookmark
	events  [][]byte
	times   []time.Duration // when to send each event of a replay
	expiry  []byte          // the 410 event that ends a watch
}

func newHandler(spec Spec) (*handler, error) {
	h := &handler{spec: spec, bytes: map[wire.Format]*encoded{}, begun: make(chan struct{}), expired: make(chan struct{})}
	run, err := spec.maker()
	if err != nil {
		return nil, err
	}
	for _, f := range spec.Formats {
		h.bytes[f] = spec.encode(run, f)
	}
	if spec.Replay.Runs > 0 {
		err = h.encodeReplay()
	}
	return h, err
}

func (s Spec) encode(run func(int) objects.Run, f wire.Format) *encoded {
	e := &encoded{expiry: appendEvent(nil, f, "ERROR", expired(f))}
	runs := make([]objects.Run, s.Objects)
	var arena arena
	var raw, frame []byte // reused buffers
	for i := range runs {
		runs[i] = run(i)
		raw = s.append(raw[:0], runs[i], f, s.states(runs[i])-1, s.firstOf(i))
		frame = appendEvent(frame[:0], f, "ADDED", raw)
		kept := arena.keep(frame)
		e.initial = append(e.initial, kept)
		e.objects = append(e.objects, object(f, kept, len(raw)))
	}
	e.initial = append(e.initial, appendEvent(nil, f, "BOOKMARK", s.Resource.bookmark(f, s.Listed(), true)))
	for i := range s.Events {
		which, round := s.turn(i)
		raw = s.appendEvent(raw[:0], runs[which], f, round, s.listVersion()+uint64(i)+1)
		frame = appendEvent(frame[:0], f, "MODIFIED", raw)
		e.events = append(e.events, arena.keep(frame))
	}
	return e
}

// active is the number of objects whose updates are interleaved, like those of concurrently running pods.
const active = 250

// turn returns the index of the object that event i updates, and how many updates that object has had.
// Consecutive events are scattered across the store.
func (s Spec) turn(i int) (which, round int) {
	if s.Scattered {
		return i * 7919 % s.Objects, i
	}
	const rounds = 8 // a typical number of updates for a pod
	few := min(active, s.Objects)
	group := i / (few * rounds)
	return (group*few + i%few) * 7919 % s.Objects, i / few % rounds
}

// appendEvent appends the version of an object to send in a watch event. It skips versions that are smaller than the configured minimum.
func (s Spec) appendEvent(b []byte, r objects.Run, f wire.Format, round int, version uint64) []byte {
	n := s.states(r)
	from := len(b)
	for i := range n {
		b = s.append(b[:from], r, f, (round+i)%n, version)
		if len(b)-from >= s.Least {
			break
		}
	}
	return b
}

// An arena stores many small byte slices in a few large allocations.
type arena struct{ b []byte }

func (a *arena) keep(piece []byte) []byte {
	if cap(a.b)-len(a.b) < len(piece) {
		a.b = make([]byte, 0, max(16<<20, len(piece)))
	}
	from := len(a.b)
	a.b = append(a.b, piece...)
	return a.b[from:len(a.b):len(a.b)]
}

func (h *handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch {
	case r.URL.Path == "/begin":
		h.signal(&h.begun)
	case r.URL.Path == "/expire":
		h.signal(&h.expired)
	case r.URL.Path == "/count":
		h.serveCount(w)
	case r.URL.Path == h.spec.Resource.Path():
		h.serve(w, r)
	default:
		http.NotFound(w, r)
	}
}

// serveCount responds with the request counts as JSON.
func (h *handler) serveCount(w http.ResponseWriter) {
	h.mu.Lock()
	defer h.mu.Unlock()
	raw, err := json.Marshal(h.count)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	_, _ = w.Write(raw)
}

// signal notifies all waiters by closing the channel, and replaces it with a new one.
func (h *handler) signal(c *chan struct{}) {
	h.mu.Lock()
	defer h.mu.Unlock()
	close(*c)
	*c = make(chan struct{})
}

func (h *handler) serve(w http.ResponseWriter, r *http.Request) {
	f, accept, query := wire.JSON, "application/json", r.URL.Query()
	if strings.HasPrefix(r.Header.Get("Accept"), "application/vnd.kubernetes.protobuf") && h.bytes[wire.Protobuf] != nil {
		f, accept = wire.Protobuf, "application/vnd.kubernetes.protobuf"
	}
	responses := h.bytes[f]
	if responses == nil {
		http.Error(w, "not encoded in that format", http.StatusNotAcceptable)
		return
	}
	watch := query.Get("watch") == "true" || query.Get("watch") == "1"
	if watch && f == wire.Protobuf {
		accept += ";stream=watch"
	}
	w.Header().Set("Content-Type", accept)
	switch {
	case !watch:
		h.counted(func(c *Count) { c.Lists++ })
		h.list(w, f, responses, query.Get("limit"), query.Get("continue"))
	case query.Get("sendInitialEvents") == "true":
		h.counted(func(c *Count) { c.WatchLists++ })
		h.watch(w, r, responses, responses.initial)
	default:
		h.counted(func(c *Count) { c.Watches++ })
		h.watch(w, r, responses, nil)
	}
}

func (h *handler) counted(add func(*Count)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	add(&h.count)
}

// list serves one page. The continue token is the index of the page's first object.
func (h *handler) list(w http.ResponseWriter, f wire.Format, responses *encoded, limit, token string) {
	from, _ := strconv.Atoi(token)
	n, _ := strconv.Atoi(limit)
	shown, next := responses.objects[from:], ""
	if n > 0 && n < len(shown) {
		shown, next = shown[:n], strconv.Itoa(from+n)
	}
	_, _ = w.Write(h.spec.Resource.page(f, h.spec.Listed(), next, shown))
}

// watch sends the initial objects, and sends the update events once Server.Begin is called. It returns when Server.Expire is called or the client disconnects.
func (h *handler) watch(w http.ResponseWriter, r *http.Request, responses *encoded, initial [][]byte) {
	h.mu.Lock()
	begun, expired := h.begun, h.expired
	h.mu.Unlock()
	if send(w, initial) != nil {
		return
	}
	for {
		select {
		case <-begun:
			begun = nil
			if responses.sendEvents(r.Context(), w) != nil {
				return
			}
		case <-expired:
			_ = send(w, [][]byte{responses.expiry})
			return
		case <-r.Context().Done():
			return
		}
	}
}

func (e *encoded) sendEvents(ctx context.Context, w http.ResponseWriter) error {
	if e.times == nil {
		return send(w, e.events)
	}
	return Play(ctx, e.times, func(i int) error { return send(w, e.events[i:i+1]) })
}

// send writes the frames and flushes once, as kube-apiserver does for a burst of events.
func send(w http.ResponseWriter, frames [][]byte) error {
	for _, frame := range frames {
		if _, err := w.Write(frame); err != nil {
			return err
		}
	}
	return http.NewResponseController(w).Flush()
}
