package apiserver

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
)

// bookmarkEvery is the interval between bookmark events.
const bookmarkEvery = time.Minute

// bookmarkBeforeEnd is how long before its timeout a watch sends a final bookmark, so that the client can resume from
// there.
const bookmarkBeforeEnd = 2 * time.Second

// watcher serves one watch request.
type watcher struct {
	call

	server  *Server
	which   selection
	w       http.ResponseWriter
	r       *http.Request
	n       int // number of events so far
	began   uint64
	marks   bool                          // allowWatchBookmarks is set
	broken  *apierrors.StatusError        // if set, sent as the only event
	skipped map[types.NamespacedName]bool // objects whose ADDED event was dropped by an injected fault

	bookmarkNow atomic.Bool // set by SendBookmarks

	// Guarded by the server's lock:
	position uint64   // the last resourceVersion read from the history
	end      WatchEnd // how the watch must end, or StayOpen
	old      bool     // the store was restored, so this watch gets no more events
}

// watch serves a watch request until it ends.
func (s *Server) watch(w http.ResponseWriter, r *http.Request, a call) {
	f := &watcher{call: a, server: s, w: w, r: r, skipped: map[types.NamespacedName]bool{}}
	initial, version, refused := f.open()
	if refused != nil {
		s.reply(w, r, a, nil, refused)
		return
	}
	defer f.close()
	var reason metav1.StatusReason
	if f.broken != nil && (a.OnlyName != "" || a.Labels != "") {
		reason = f.broken.ErrStatus.Reason
	}
	s.note(a, http.StatusOK, string(reason))
	s.delayResponse(r, a)
	contentType := a.form.contentType()
	if a.form.binary {
		contentType += ";stream=watch"
	}
	w.Header().Set("Content-Type", contentType)
	// To reuse the connection, net/http would drain a stopped watch while it waits for a mutex, and synctest's clock would stand still.
	w.Header().Set("Connection", "close")
	f.flush()
	if f.broken != nil {
		f.send(f.framed("ERROR", f.form.status(f.broken.ErrStatus)))
		return
	}
	if a.verdict.End != StayOpen {
		f.endBy(a.verdict.End, f.framed("BOOKMARK", []byte("{}")))
		return
	}
	if a.verdict.Mute {
		f.staySilent()
		return
	}
	for _, o := range initial {
		if !f.sendEvent(Event{Type: "ADDED", Object: o, Initial: true}) {
			return
		}
	}
	if a.Initial && !f.bookmark(version, true) {
		return
	}
	f.stream()
}

// open registers the watch. It returns the objects for the initial events and the starting resourceVersion.
func (f *watcher) open() (initial []*Object, version uint64, refused *apierrors.StatusError) {
	s := f.server
	o, refused := s.listOptions(f.call)
	if refused != nil {
		return nil, 0, refused
	}
	f.which, f.marks = selected(f.call, o), o.AllowWatchBookmarks
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.removed[f.Resource] {
		return nil, 0, noResource()
	}
	from, refused := parseVersion(o.ResourceVersion)
	switch {
	case refused != nil:
		return nil, 0, asInternalError(refused)
	case from == 0 || f.Initial:
		floor, refused := s.floorLocked(o)
		if refused != nil {
			f.broken = refused
			return nil, 0, nil
		}
		from = s.lagLocked(f.call, floor)
		if f.verdict.Lag > 0 && from == s.version {
			f.verdict.Fault = "" // the injected staleness had no effect, so omit it from the fault statistics
		}
		initial = slices.DeleteFunc(s.sortedAsOfLocked(f.resource, f.Key.Namespace, from), func(o *Object) bool { return !f.which.has(o) })
	case from < s.compacted:
		f.broken = apierrors.NewResourceExpired(fmt.Sprintf("too old resource version: %d (%d)", from, s.compacted))
		return nil, 0, nil
	}
	f.position, f.began = from, from
	s.watches[f] = true
	return initial, from, nil
}

func (f *watcher) close() {
	f.server.mu.Lock()
	defer f.server.mu.Unlock()
	delete(f.server.watches, f)
}

// stream sends events and bookmarks until the watch ends.
func (f *watcher) stream() {
	due := f.deadlines()
	for {
		missed, changed, end := f.pending()
		for _, c := range missed {
			if !f.sendChange(c) {
				return
			}
		}
		if end != StayOpen {
			f.endBy(end, f.framed("BOOKMARK", []byte("{}")))
			return
		}
		if len(missed) > 0 {
			continue // more changes may have arrived while sending
		}
		if f.bookmarkNow.Swap(false) && !f.sendBookmark(f.bookmarked(), false) {
			return
		}
		if over, bookmark := due.take(time.Now(), f.pause()); over || bookmark && !f.bookmark(f.bookmarked(), false) {
			return
		} else if bookmark {
			continue
		}
		if !await(f.r.Context(), changed, due.next()) {
			return
		}
	}
}

// deadlines holds the times at which a watch must send bookmarks and time out. Unlike a select over timers,
// comparing these times gives a deterministic order when several are due at once.
type deadlines struct {
	minute, last, over time.Time // periodic bookmark, final bookmark (zero once sent) and timeout
}

func (f *watcher) deadlines() *deadlines {
	seconds, _ := strconv.Atoi(f.query.Get("timeoutSeconds"))
	if seconds == 0 {
		seconds = 1800
	}
	// Adding the request's random delays keeps the deadlines from coinciding with each other or with other timers.
	now, lasts := time.Now(), time.Duration(seconds)*time.Second+f.verdict.RequestDelay+f.verdict.ResponseDelay
	return &deadlines{
		minute: now.Add(f.pause() + f.verdict.RequestDelay),
		last:   now.Add(max(0, lasts-bookmarkBeforeEnd)),
		over:   now.Add(lasts),
	}
}

// take reports whether the watch must now time out or send a bookmark, and updates the deadlines. The argument pause is the time between periodic bookmarks.
func (a *deadlines) take(now time.Time, pause time.Duration) (over, bookmark bool) {
	if !now.Before(a.over) {
		return true, false
	}
	if !a.last.IsZero() && !now.Before(a.last) {
		a.last, bookmark = time.Time{}, true
	}
	if !now.Before(a.minute) {
		a.minute, bookmark = now.Add(pause), true
	}
	return false, bookmark
}

// next returns the earliest remaining deadline.
func (a *deadlines) next() time.Time {
	first := a.over
	for _, t := range []time.Time{a.minute, a.last} {
		if !t.IsZero() && t.Before(first) {
			first = t
		}
	}
	return first
}

// await waits for a change or the deadline. It returns false if ctx is cancelled.
func await(ctx context.Context, changed <-chan struct{}, then time.Time) bool {
	timer := time.NewTimer(time.Until(then))
	defer timer.Stop()
	select {
	case <-changed:
	case <-timer.C:
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}

// pending returns the store changes that this watch has not yet read, and marks them as read.
func (f *watcher) pending() (missed []change, changed <-chan struct{}, end WatchEnd) {
	s := f.server
	s.mu.Lock()
	defer s.mu.Unlock()
	if f.old {
		return nil, s.changedLocked(f.resource), f.end
	}
	i, _ := slices.BinarySearchFunc(s.history, f.position+1, func(c change, v uint64) int {
		return int(int64(c.version) - int64(v))
	})
	for _, c := range s.history[i:] {
		if c.object().resource == f.resource {
			missed = append(missed, c)
		}
	}
	f.position = max(f.position, s.version)
	return missed, s.changedLocked(f.resource), f.end
}

// pause returns the interval until the next periodic bookmark.
func (f *watcher) pause() time.Duration {
	if f.verdict.Bookmarks == LateBookmarks {
		return bookmarkEvery + 20*time.Second + 1600*f.verdict.RequestDelay
	}
	return bookmarkEvery
}

// staySilent keeps the connection open without sending anything until the client closes it.
func (f *watcher) staySilent() {
	since := time.Now()
	<-f.r.Context().Done()
	if !f.link.disruptedSince(since) { // OnSilentWatch measures how long the client waited, and a network fault would distort that time
		f.server.cfg.OnSilentWatch(f.Request, since)
	}
}

func (f *watcher) bookmarked() uint64 {
	if f.verdict.Bookmarks == OldBookmarks {
		return f.began
	}
	f.server.mu.Lock()
	defer f.server.mu.Unlock()
	return f.position
}

// sendChange sends the event, if any, that a change causes under this watch's selectors. It returns false if the watch
// ends.
func (f *watcher) sendChange(c change) bool {
	had, has := f.which.has(c.before), f.which.has(c.after)
	switch {
	case has && had:
		return f.sendEvent(Event{Type: "MODIFIED", Object: c.after, Before: c.before})
	case has:
		return f.sendEvent(Event{Type: "ADDED", Object: c.after})
	case had && c.after == nil:
		return f.sendEvent(Event{Type: "DELETED", Object: c.last})
	case had: // the object no longer matches the selectors
		last := c.before.withOwnMetadata()
		last.SetResourceVersion(fmt.Sprint(c.version))
		return f.sendEvent(Event{Type: "DELETED", Object: newObject(f.resource, last, c.version)})
	default:
		return true
	}
}

// sendEvent sends an event with any injected delay and fault. It returns false if the watch ends.
func (f *watcher) sendEvent(e Event) bool {
	f.n++
	e.Watch, e.N = f.Request, f.n
	key := e.Object.Key()
	if f.skipped[key] && e.Type == "MODIFIED" {
		e.Type = "ADDED"
	}
	v := f.server.cfg.Interference.Event(e)
	if !sleep(f.r.Context(), v.Delay) {
		return false
	}
	skipped := v.Skip && (e.Type == "ADDED" || e.Type == "MODIFIED") && f.server.superseded(e.Object)
	if skipped || f.skipped[key] && e.Type == "DELETED" {
		f.skipped[key] = e.Type == "ADDED"
		return true
	}
	delete(f.skipped, key)
	f.server.cfg.OnEvent(e, v)
	raw := f.corrupted(e.Object, v.Corrupt)
	if v.End != StayOpen {
		f.endBy(v.End, f.framed(e.Type, raw))
		return false
	}
	f.send(f.framed(e.Type, raw))
	if v.Twice {
		f.send(f.framed(e.Type, raw))
	}
	if v.Older && e.Before != nil {
		f.send(f.framed("MODIFIED", f.encoded(e.Before)))
	}
	return true
}

// superseded reports whether the object has since been updated or deleted.
func (s *Server) superseded(o *Object) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.objects[o.resource.Name()][o.Key()]
	return now == nil || now.version > o.version
}

// bookmark sends a bookmark event if the client allows them. It returns false if the watch ends.
func (f *watcher) bookmark(version uint64, initialEventsEnd bool) bool {
	if !f.marks || f.verdict.Bookmarks == NoBookmarks && !initialEventsEnd {
		return true
	}
	return f.sendBookmark(version, initialEventsEnd)
}

func (f *watcher) sendBookmark(version uint64, initialEventsEnd bool) bool {
	u := &unstructured.Unstructured{Object: map[string]any{}}
	u.SetAPIVersion(f.resource.apiVersion())
	u.SetKind(f.resource.Kind)
	u.SetResourceVersion(fmt.Sprint(version))
	if initialEventsEnd {
		u.SetAnnotations(map[string]string{metav1.InitialEventsAnnotationKey: "true"})
	}
	return f.sendEvent(Event{Type: "BOOKMARK", Object: newObject(f.resource, u, version), Initial: initialEventsEnd})
}

// endBy ends the watch in the given way. The argument due is the next encoded event. If how is CloseMidEvent, the watch sends half of that event first.
func (f *watcher) endBy(how WatchEnd, due []byte) {
	switch how {
	case Expire:
		f.send(f.framed("ERROR", f.form.status(apierrors.NewResourceExpired("too old resource version").ErrStatus)))
	case CloseMidEvent:
		f.send(due[:len(due)/2])
		panic(http.ErrAbortHandler)
	case Reset:
		panic(http.ErrAbortHandler)
	case StopSending:
		f.staySilent()
	case StayOpen, Close:
	}
}

func (f *watcher) encoded(o *Object) []byte { return f.form.encoded(f.inRequestedVersion(o)) }

// framed returns the bytes that the watch sends for one event.
func (f *watcher) framed(kind string, object []byte) []byte {
	if !f.form.binary {
		return fmt.Appendf(nil, `{"type":%q,"object":%s}`+"\n", kind, bytes.TrimSpace(object))
	}
	e := metav1.WatchEvent{Type: kind, Object: runtime.RawExtension{Raw: object}}
	raw := must(e.Marshal())
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(raw))), raw...)
}

func (f *watcher) send(frame []byte) {
	writeThrottled(f.w, f.r, frame, f.verdict)
	f.flush()
}

func (f *watcher) flush() { _ = http.NewResponseController(f.w).Flush() }
