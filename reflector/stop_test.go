package reflector

import (
	"context"
	"maps"
	"net"
	"net/http/httptest"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/client-go/rest"
)

// A blockingPoint is a situation in which the reflector may be waiting when its context is cancelled.
type blockingPoint struct {
	cfg        Config
	script     []response
	dialBlocks bool
	// The reflector has reached this blocking point when its state and its number of in-flight requests match these fields.
	state    State
	requests int
}

var (
	resourceNotFound = response{fail(404, status(404, "NotFound", "", ""))}
	tooManyRequests  = response{fail(429, status(429, "TooManyRequests", "", `{"retryAfterSeconds":200}`))}
	broken           = response{reset}
)

// blockingPoints returns every situation in which the reflector can be waiting, by name.
func blockingPoints() map[string]blockingPoint {
	pages := Config{PagedListOnly: true}
	return map[string]blockingPoint{
		"connecting":              {dialBlocks: true, state: WatchListing},
		"probing":                 {cfg: Config{ShardSelector: half}, script: []response{{hang}}, state: Probing, requests: 1},
		"reading a probe":         {cfg: Config{ShardSelector: half}, script: []response{{send("{"), open}}, state: Probing, requests: 1},
		"awaiting list headers":   {cfg: pages, script: []response{{hang}}, state: Listing, requests: 1},
		"awaiting list body":      {cfg: pages, script: []response{{open}}, state: Listing, requests: 1},
		"reading a list":          {cfg: pages, script: []response{{send(`{"kind":"PodList","items":[` + pod("a", "3")), open}}, state: Listing, requests: 1},
		"awaiting the next page":  {cfg: pages, script: []response{{list("9", "c1")}, {hang}}, state: Listing, requests: 1},
		"awaiting stream headers": {script: []response{{hang}}, state: WatchListing, requests: 1},
		"awaiting stream body":    {script: []response{{open}}, state: WatchListing, requests: 1},
		"reading initial events":  {script: []response{{event("ADDED", pod("a", "5")), open}}, state: WatchListing, requests: 1},
		"watching after a stream": {script: []response{synced("9", open)}, state: Watching, requests: 1},
		"awaiting watch headers":  {cfg: pages, script: []response{{list("9", "")}, {hang}}, state: Watching, requests: 1},
		"watching":                {cfg: pages, script: []response{{list("9", "")}, {open}}, state: Watching, requests: 1},
		"reading an event":        {script: []response{synced("9", send(`{"type":"ADDED","object":{`), open)}, state: Watching, requests: 1},
		"awaiting a refetch":      {script: []response{synced("9", event("ADDED", pod("bad", "10")), open), {hang}}, state: Watching, requests: 2},
		"reading a refetch": {script: []response{synced("9", event("ADDED", pod("bad", "10")), open), {send(`{"items":[`), open}},
			state: Watching, requests: 2},
		"backing off":          {script: slices.Repeat([]response{broken}, 20), state: BackingOff},
		"Retry-After response": {script: []response{tooManyRequests}, state: BackingOff},
		"Retry-After event": {script: []response{synced("9", event("ERROR", status(429, "TooManyRequests", "", `{"retryAfterSeconds":200}`)))},
			state: BackingOff},
		"suspended": {script: slices.Repeat([]response{resourceNotFound}, 20), state: Suspended},
	}
}

// Guarantee 9: Run stops promptly.
// synctest also fails the test if Run leaks a goroutine.
func TestRunStopsPromptlyInEveryState(t *testing.T) {
	states := map[State]bool{}
	for name, m := range blockingPoints() {
		states[m.state] = true
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := serve(t, m.script)
				s.dialBlocks, s.most = m.dialBlocks, m.requests
				m.cfg.ResyncPeriod = time.Hour
				s.begin(m.cfg)
				s.pass(5 * time.Second)
				if got, requests := s.r.State(), s.openRequests(); got != m.state || requests != m.requests {
					t.Errorf("state is %v with %d requests, want %v with %d", got, requests, m.state, m.requests)
				}
				s.end()
			})
		})
	}
	for state := range Probing + 1 {
		if state != Stopped && !states[state] {
			t.Errorf("no stop is tried in state %v", state)
		}
	}
}

// BenchmarkStop reports the longest time from cancellation until Run returns, across all states, with real
// connections.
func BenchmarkStop(b *testing.B) {
	var longest time.Duration
	all := blockingPoints()
	for b.Loop() {
		for _, name := range slices.Sorted(maps.Keys(all)) {
			longest = max(longest, stopIn(b, name, all[name]))
		}
	}
	b.ReportMetric(float64(longest)/float64(time.Millisecond), "ms-max")
	b.ReportMetric(0, "ns/op") // ns/op would mostly measure setup
}

// stopIn runs a reflector until it blocks as m describes. It then cancels the context, and measures how long Run takes to return.
func stopIn(b *testing.B, name string, m blockingPoint) time.Duration {
	b.Helper()
	s := newScenario(b, m.script)
	server := httptest.NewServer(s)
	defer server.Close()
	dial := new(net.Dialer).DialContext
	if s.dialBlocks = m.dialBlocks; s.dialBlocks {
		dial = s.dial
	}
	m.cfg.ResyncPeriod = time.Hour
	s.r = New(clientFor(b, &rest.Config{Host: server.URL, Dial: dial}), "pods", s, m.cfg)
	ctx, cancel := context.WithCancel(quietContext(b))
	defer cancel()
	go func() { s.stopped <- s.r.Run(ctx) }()
	if !s.reaches(m) {
		b.Fatalf("%s: state is %v with %d requests", name, s.r.State(), s.openRequests())
	}
	at := time.Now()
	cancel()
	if err := <-s.stopped; err != nil {
		b.Fatal(err)
	}
	return time.Since(at)
}

// reaches reports whether the reflector blocks at the given point and stays there for about 20 ms.
func (s *scenario) reaches(m blockingPoint) bool {
	const settled, timeout = 20, 5000 // milliseconds
	lasts := 0
	for range timeout {
		if lasts++; s.r.State() != m.state || s.openRequests() != m.requests {
			lasts = 0
		}
		if lasts == settled {
			return true
		}
		time.Sleep(time.Millisecond)
	}
	return false
}
