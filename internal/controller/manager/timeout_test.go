package manager

import (
	"context"
	"errors"
	"io"
	"net/http"
	"testing"
	"testing/synctest"
	"time"
)

// slowServer is a fake server with two delays: one before the response headers (answer), and one before the end of the response (body).
type slowServer struct{ answer, body time.Duration }

func (t slowServer) RoundTrip(req *http.Request) (*http.Response, error) {
	select {
	case <-time.After(t.answer):
	case <-req.Context().Done():
		return nil, req.Context().Err()
	}
	read, write := io.Pipe()
	go func() {
		select {
		case <-time.After(t.body):
			_ = write.Close()
		case <-req.Context().Done():
			write.CloseWithError(req.Context().Err())
		}
	}()
	return &http.Response{StatusCode: http.StatusOK, Body: read}, nil
}

func TestResponseHeaderTimeoutDoesNotAbortASlowResponseBody(t *testing.T) {
	for name, c := range map[string]struct {
		server slowServer
		want   error
		after  time.Duration
	}{
		"slow":       {slowServer{answer: 44 * time.Second}, nil, 44 * time.Second},
		"long body":  {slowServer{answer: time.Second, body: 5 * time.Minute}, nil, 5*time.Minute + time.Second},
		"no headers": {slowServer{answer: time.Hour}, errResponseTimeout, responseHeaderTimeout},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "https://server/", nil)
				must(t, err)
				from := time.Now()
				resp, err := withHeaderTimeout(c.server).RoundTrip(req)
				if err == nil {
					_, err = io.ReadAll(resp.Body)
					_ = resp.Body.Close()
				}
				if !errors.Is(err, c.want) || time.Since(from) != c.after {
					t.Errorf("after %v: %v; want %v after %v", time.Since(from), err, c.want, c.after)
				}
			})
		})
	}
}

func TestCallerCancellationIsNotReportedAsTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://server/", nil)
		must(t, err)
		resp, err := withHeaderTimeout(slowServer{answer: time.Hour}).RoundTrip(req)
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("a request whose context expired returned %v, want context.DeadlineExceeded", err)
		}
		if resp != nil {
			_ = resp.Body.Close()
		}
	})
}
