package simulation

import (
	"errors"
	"fmt"
	jitter "math/rand"
	"net"
	"net/http"
	"sync"
	"time"

	"millrace/test/simulation/schedule"
)

// reusedConnections imitates how net/http handles a connection that breaks before the response. If the connection was reused, net/http silently retries a GET.
// If the connection was new, it returns the error.
//
// Real connection reuse depends on goroutine scheduling. The simulation therefore sets DisableKeepAlives, which turns
// off net/http's retries, and uses the random seed to decide which connections to treat as reused.
type reusedConnections struct {
	next  http.RoundTripper
	seed  schedule.Seed
	actor string

	mu   sync.Mutex
	sent map[string]int // number of requests sent, by method and URL
}

func newReusedConnections(next http.RoundTripper, seed schedule.Seed, actor string) *reusedConnections {
	return &reusedConnections{next: next, seed: seed, actor: actor, sent: map[string]int{}}
}

// RoundTrip sends a request, and may retry a failed GET once.
func (o *reusedConnections) RoundTrip(req *http.Request) (*http.Response, error) {
	defer o.reseedJitter()
	url, nth := req.URL.String(), o.count(req)
	old := req.Method == http.MethodGet && o.seed.Happens(0.5, "by an old connection", o.actor, url, nth)
	resp, err := o.next.RoundTrip(req)
	if err != nil {
		// An outage fails all open requests at the same instant. Delay each error differently, so that workers see the errors in a reproducible order.
		select {
		case <-time.After(o.seed.Between(time.Microsecond, time.Millisecond, "broken", o.actor, req.Method, url, nth)):
		case <-req.Context().Done():
		}
	}
	if err == nil || !old || neverSent(err) || req.Context().Err() != nil {
		return resp, err
	}
	return o.next.RoundTrip(req)
}

// reseedJitter seeds the global random source from the virtual time, to make client-go's retry jitter reproducible. Seeding once is not enough,
// because an event recorder that is shutting down consumes an unpredictable number of random values.
func (o *reusedConnections) reseedJitter() {
	jitter.Seed(int64(o.seed.Draw("jitter", fmt.Sprint(time.Now().UnixNano())))) //nolint:staticcheck // client-go uses the global random source.
}

// count assigns the request a sequence number among the requests with the same method and URL.
func (o *reusedConnections) count(req *http.Request) string {
	key := req.Method + " " + req.URL.String()
	o.mu.Lock()
	defer o.mu.Unlock()
	o.sent[key]++
	return fmt.Sprint(o.sent[key])
}

// neverSent reports whether the request failed while dialing.
func neverSent(err error) bool {
	dial, ok := errors.AsType[*net.OpError](err)
	return ok && dial.Op == "dial"
}
