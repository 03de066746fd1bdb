package simulation

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing/synctest"

	"millrace/test/simulation/schedule"
)

// sequenced is an http.RoundTripper that fixes the order of the requests that a process sends at one instant. It takes no virtual time.
// The simulated server assigns latencies and faults by order of arrival, which would otherwise depend on Go's scheduler, and so on the machine's load:
//
//   - One reconcile emits two Events, which have the same name because the clock has not advanced.
//   - A replica takes over, and all its workers send requests. The first one may make the simulation stop the process.
//   - A request is cancelled at the instant it is sent, and may or may not arrive.
type sequenced struct {
	next   http.RoundTripper
	agenda *schedule.Agenda

	mu      sync.Mutex
	waiting []heldRequest
}

type heldRequest struct {
	name     string
	released chan struct{}
}

// RoundTrip sends the request when its turn comes, unless it is cancelled first.
func (s *sequenced) RoundTrip(req *http.Request) (*http.Response, error) {
	held := heldRequest{strings.Join(identify(req), " "), make(chan struct{})}
	s.mu.Lock()
	s.waiting = append(s.waiting, held)
	s.mu.Unlock()
	s.agenda.After(0, s.releaseFirst)
	return sendAfter(held.released, s.next, req)
}

// releaseFirst waits until all goroutines are blocked. It then releases the request whose name sorts first, and waits for its arrival.
func (s *sequenced) releaseFirst() {
	synctest.Wait()
	defer synctest.Wait()
	s.mu.Lock()
	defer s.mu.Unlock()
	slices.SortStableFunc(s.waiting, func(a, b heldRequest) int { return strings.Compare(a.name, b.name) })
	close(s.waiting[0].released)
	s.waiting = s.waiting[1:]
}

// sendAfter sends a request once ready delivers, unless the request is cancelled first.
func sendAfter[T any](ready <-chan T, next http.RoundTripper, req *http.Request) (*http.Response, error) {
	select {
	case <-ready:
		return next.RoundTrip(req)
	case <-req.Context().Done():
		if req.Body != nil {
			_ = req.Body.Close()
		}
		return nil, context.Cause(req.Context())
	}
}
