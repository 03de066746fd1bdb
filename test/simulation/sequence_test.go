package simulation

import (
	"context"
	"io"
	"net/http"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"millrace/test/simulation/schedule"
)

// recordingTransport records the path of each request.
type recordingTransport struct{ paths []string }

func (r *recordingTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	r.paths = append(r.paths, req.URL.Path)
	return nil, io.EOF
}

func TestSimultaneousRequestsArriveInAFixedOrderUnlessCancelled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		next, agenda, start := &recordingTransport{}, schedule.NewAgenda(), time.Now()
		go agenda.Run(t.Context())
		transport := &sequenced{next: next, agenda: agenda}
		var callers sync.WaitGroup
		for _, path := range []string{"/c", "/cancelled", "/a", "/d", "/b"} {
			ctx, cancel := context.WithCancel(t.Context())
			callers.Go(func() {
				defer cancel()
				if path == "/cancelled" {
					go cancel()
				}
				req, _ := http.NewRequestWithContext(ctx, http.MethodGet, "http://apiserver"+path, nil)
				if resp, err := transport.RoundTrip(req); err == nil {
					_ = resp.Body.Close()
				}
			})
		}
		callers.Wait()
		if want := []string{"/a", "/b", "/c", "/d"}; !slices.Equal(next.paths, want) || time.Since(start) != 0 {
			t.Errorf("got %q after %v, want %q at once", next.paths, time.Since(start), want)
		}
	})
}
