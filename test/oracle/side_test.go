package oracle

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// side is one informer under comparison, with its own server.
type side struct {
	*server
	*eventRecorder

	snapshot func() cacheSnapshot // copies the cache contents
	stop     func()               // stops the informer and waits for its goroutines
}

// cacheSnapshot is the contents of an informer's cache in a comparable form.
type cacheSnapshot struct {
	Objects map[types.NamespacedName]map[string]any
	Found   map[string][]string // sorted keys returned by each index query
	Facets  map[types.NamespacedName][]string
}

func newCacheSnapshot() cacheSnapshot {
	return cacheSnapshot{map[types.NamespacedName]map[string]any{}, map[string][]string{}, map[types.NamespacedName][]string{}}
}

// A fieldsMemo memoizes decoded objects, because most objects do not change between two cache snapshots.
// The map key is the cached object itself for client-go, and the object's encoded bytes for Millrace.
type fieldsMemo[K comparable] map[K]map[string]any

// get returns a shallow copy of the decoded object for key. It calls decode only the first time that it sees the key.
func (m fieldsMemo[K]) get(key K, decode func() map[string]any) map[string]any {
	if m[key] == nil {
		m[key] = decode()
	}
	return maps.Clone(m[key])
}

// forget removes an object from the snapshot.
func (h cacheSnapshot) forget(key types.NamespacedName) {
	delete(h.Objects, key)
	delete(h.Facets, key)
	for asked, found := range h.Found {
		h.Found[asked] = slices.DeleteFunc(found, func(k string) bool { return k == key.String() })
	}
}

// owners returns the owner UIDs to look up in the owner index.
func (r resource) owners() []types.UID {
	if r.recording == nil {
		return []types.UID{"owner-0", "owner-1", "nobody"}
	}
	var all []types.UID
	for _, o := range r.recording[:min(9, len(r.recording))] {
		for _, owner := range o.GetOwnerReferences() {
			all = append(all, owner.UID)
		}
	}
	return all
}

// handlerEvent is a notification that an event handler received.
type handlerEvent struct {
	What    string // added, updated, deleted
	UID     types.UID
	Version string // resourceVersion; for a deletion, the last one observed
	Unknown bool   // the deleted object's final state was not observed
	Merged  bool   // several events were merged into this one (Millrace only)
}

// eventRecorder records the last handler event for each key.
type eventRecorder struct {
	mu    sync.Mutex
	last  map[types.NamespacedName]handlerEvent
	again map[types.NamespacedName]int // number of redeliveries of each unchanged object
	used  map[exception]int            // how often each allowed difference from client-go occurred
	wait  chan struct{}                // if not nil, handlers block until it is closed
}

func newEventRecorder() *eventRecorder {
	return &eventRecorder{last: map[types.NamespacedName]handlerEvent{}, again: map[types.NamespacedName]int{}, used: map[exception]int{}}
}

func (e *eventRecorder) recordEvent(key types.NamespacedName, t handlerEvent) {
	e.waitIfHeld()
	e.mu.Lock()
	defer e.mu.Unlock()
	e.last[key] = t
}

func (e *eventRecorder) recordRedelivery(key types.NamespacedName) {
	e.waitIfHeld()
	e.mu.Lock()
	defer e.mu.Unlock()
	e.again[key]++
}

// waitIfHeld blocks the calling event handler while the test scenario has paused the handlers.
func (e *eventRecorder) waitIfHeld() {
	e.mu.Lock()
	wait := e.wait
	e.mu.Unlock()
	if wait != nil {
		<-wait
	}
}

func (e *eventRecorder) hold() {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.wait == nil {
		e.wait = make(chan struct{})
	}
}

func (e *eventRecorder) release() {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.wait != nil {
		close(e.wait)
		e.wait = nil
	}
}

func (e *eventRecorder) recordException(x exception) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.used[x]++
}

// takeEvents returns and clears the recorded events.
func (e *eventRecorder) takeEvents() (last map[types.NamespacedName]handlerEvent, again map[types.NamespacedName]int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	last, again = maps.Clone(e.last), maps.Clone(e.again)
	clear(e.last)
	clear(e.again)
	return last, again
}

// informerPair runs client-go's informer and Millrace's informer on the same script.
type informerPair struct {
	theirs, ours *side
	used         map[exception]int
}

func startPair(t *testing.T, s script, resync time.Duration) *informerPair {
	t.Helper()
	return &informerPair{theirs: startClientGo(t, s.server, resync), ours: startMillrace(t, s, resync), used: map[exception]int{}}
}

func (b *informerPair) stop() {
	for _, s := range []*side{b.theirs, b.ours} {
		s.release()
		s.stop()
	}
}

// play applies one script step to both informers and advances the clock.
func (b *informerPair) play(do step) {
	for _, s := range []*side{b.theirs, b.ours} {
		s.play(do)
		switch do.do {
		case hold:
			s.hold()
		case release:
			s.release()
		default:
		}
	}
	time.Sleep(do.duration())
}

// duration returns how far the clock advances after the step.
func (s step) duration() time.Duration {
	switch s.do {
	case settle:
		return settling
	case moment:
		return time.Second
	default:
		return tick
	}
}

// keys returns the sorted union of the maps' keys.
func keys[V any](maps ...map[types.NamespacedName]V) []types.NamespacedName {
	var all []types.NamespacedName
	for _, m := range maps {
		for k := range m {
			all = append(all, k)
		}
	}
	slices.SortFunc(all, func(a, b types.NamespacedName) int { return strings.Compare(a.String(), b.String()) })
	return slices.Compact(all)
}

func (t handlerEvent) String() string {
	if t.What == "" {
		return "nothing"
	}
	s := fmt.Sprintf("%s %s@%s", t.What, t.UID, t.Version)
	if t.Unknown {
		s += ", final state unknown"
	}
	if t.Merged {
		s += ", merged"
	}
	return s
}
