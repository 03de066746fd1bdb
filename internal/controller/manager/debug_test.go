package manager

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/client-go/rest"

	"millrace/internal/controller/config"
)

// The debug server must stop even while a client is streaming. A debug port that is already in use must not be fatal.
func TestDebugServerRunsUntilCancelled(t *testing.T) {
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	must(t, err)
	address := listener.Addr().String()
	host := Host{Listen: func(context.Context, string, string) (net.Listener, error) { return listener, nil }}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	begun := make(chan struct{})
	pages := http.NewServeMux()
	pages.HandleFunc("GET /debug/key", func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "because\n") })
	pages.HandleFunc("GET /debug/events", func(_ http.ResponseWriter, r *http.Request) { close(begun); <-r.Context().Done() })
	ended := make(chan error, 1)
	go func() {
		ended <- serveDebug(ctx, config.Config{DebugBind: address}, &rest.Config{Host: "https://server"}, host, pages)
	}()
	if got := get(t, "http://"+address+"/debug/key"); got != "200 because\n" {
		t.Errorf("GET /debug/key from loopback: got %q, want 200 because", got)
	}
	gone := make(chan struct{})
	go func() {
		defer close(gone)
		if response, err := http.Get("http://" + address + "/debug/events"); err == nil {
			defer response.Body.Close()
		}
	}()
	<-begun
	taken := config.Config{DebugBind: address}
	if err := serveDebug(ctx, taken, &rest.Config{Host: "https://server"}, Host{}.withDefaults(), pages); err != nil {
		t.Errorf("an address in use returned the error %v", err)
	}
	stop()
	if err := <-ended; err != nil {
		t.Error(err)
	}
	<-gone
}

// A flood of invalid tokens must cause a bounded number of TokenReviews, and every request must be denied.
func TestTokenReviewsAreRateLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var source, refused, shown atomic.Int64
		rejection := reply{http.StatusCreated, `{"kind":"TokenReview","apiVersion":"authentication.k8s.io/v1","status":{"authenticated":false}}`}
		server := roundTripper(func(r *http.Request) (*http.Response, error) {
			source.Add(1)
			return rejection.RoundTrip(r)
		})
		guarded, err := newDebugGuard(&rest.Config{Host: "https://server", Transport: server, QPS: -1}, "test")
		must(t, err)
		pages := guarded.Wrap(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { shown.Add(1) }))
		const requests = 1000
		var all sync.WaitGroup
		for i := range requests {
			all.Go(func() {
				time.Sleep(time.Duration(i) * 10 * time.Millisecond) // Spread the requests over ten seconds.
				request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/debug/key", nil)
				request.RemoteAddr = "10.0.0.1:1234"
				request.Header.Set("Authorization", fmt.Sprint("Bearer ", i))
				answer := httptest.NewRecorder()
				pages.ServeHTTP(answer, request)
				if answer.Code == http.StatusUnauthorized || answer.Code == http.StatusServiceUnavailable {
					refused.Add(1)
				}
			})
		}
		all.Wait()
		// Reviews can be sent for 20s: ten seconds of requests, plus the ten-second review timeout.
		if most := int64(tokenReviewBurst + 20*tokenReviewQPS); source.Load() > most || source.Load() < tokenReviewBurst {
			t.Errorf("the API server was asked %d times, want at most %d", source.Load(), most)
		}
		if refused.Load() != requests || shown.Load() != 0 {
			t.Errorf("%d were refused, %d saw the page", refused.Load(), shown.Load())
		}
	})
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }
